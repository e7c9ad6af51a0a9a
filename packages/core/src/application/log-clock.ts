/** Follows a group's replicated time through its slots, without executing them. */
import { BatchReader } from '../codec/batch.ts';
import { type Ballot, compareBallots } from '../paxos/ballot.ts';
import { type Value, valueKindOf } from '../paxos/value.ts';
import { decodeControl } from '../sessions/control.ts';

/** The replicated time after a slot, and the highest ballot of any batch up to that slot. */
export interface LogTime {
  readonly timeMs: number;
  readonly ballot: Ballot;
}

/** Applies the same rules as `StateMachineRunner.execute`. */
export class LogClock {
  readonly #reader = new BatchReader();
  #timeMs: number;
  #ballot: Ballot;

  constructor({ ballot, timeMs }: LogTime) {
    [this.#timeMs, this.#ballot] = [timeMs, ballot];
  }

  get timeMs(): number {
    return this.#timeMs;
  }

  get time(): LogTime {
    return { timeMs: this.#timeMs, ballot: this.#ballot };
  }

  /** Takes the value of the next slot, and returns the time after that slot. */
  advance(value: Value): number {
    if (valueKindOf(value) !== 'batch') return this.#timeMs;
    const reader = this.#reader;
    reader.open(value);
    // Every replica ignores a batch from a superseded leader.
    if (compareBallots(reader.ballot, this.#ballot) < 0) return this.#timeMs;
    this.#ballot = reader.ballot;
    if (reader.timestampMs > this.#timeMs || this.#resetsTime()) this.#timeMs = reader.timestampMs;
    return this.#timeMs;
  }

  #resetsTime(): boolean {
    const reader = this.#reader;
    if (reader.isTimeDisputed) return false;
    let first = 0;
    for (const { count, isControl } of reader.subBatches) {
      for (let i = first; isControl && i < first + count; i += 1) {
        const bytes = reader.bytes.subarray(reader.start(i), reader.end(i));
        if (decodeControl(bytes).kind === 'reset-time') return true;
      }
      first += count;
    }
    return false;
  }
}
