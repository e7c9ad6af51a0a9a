import type { SessionId } from '../sessions/session-key.ts';
import { check } from './checkers/check.ts';

/** A command that was sent and is not answered. */
export interface UnansweredCommand {
  readonly sequence: number;
  /** Of the command, in the whole simulation. */
  readonly commandId: number;
  readonly bytes: Uint8Array;
  /** How often it was sent. */
  attempts: number;
}

/** What a client with a session remembers from turn to turn, whichever replicas it asks. */
export class SimSession {
  id: SessionId | undefined;
  readonly #waiting = new Map<number, UnansweredCommand>();
  readonly #answers = new Map<number, Uint8Array>();
  #next = 1;
  #acknowledged = 0;
  /** Commands that were answered after they had been sent more than once. */
  retried = 0;

  get unanswered(): readonly UnansweredCommand[] {
    return [...this.#waiting.values()];
  }

  /** It has all answers up to here. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Another session: what waited in the last one is given up. */
  begin(id: SessionId): void {
    this.id = id;
    this.#waiting.clear();
    this.#answers.clear();
    this.#next = 1;
    this.#acknowledged = 0;
  }

  enqueue(commandId: number, bytes: Uint8Array): void {
    const sequence = this.#next++;
    this.#waiting.set(sequence, { sequence, commandId, bytes, attempts: 0 });
  }

  /** True for the first answer; each other one has to be the same (P9). */
  onResult({ commandId, sequence, attempts }: UnansweredCommand, result: Uint8Array): boolean {
    const known = this.#answers.get(commandId);
    if (known !== undefined) {
      check(Buffer.compare(known, result) === 0, () => {
        return `command ${commandId} has two results: ${hex(known)} and ${hex(result)} (P9)`;
      });
      return false;
    }
    this.#answers.set(commandId, result);
    this.#waiting.delete(sequence);
    if (attempts > 1) this.retried += 1;
    const [first] = this.#waiting.keys();
    this.#acknowledged = (first ?? this.#next) - 1;
    return true;
  }
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
