import { crc32 as crc32OfText } from 'node:zlib';
import { u32At } from '../codec/bytes.ts';
import { crc32 } from '../codec/crc32.ts';
import type { Batch, BatchResults, SlotContext, StateMachine } from '../ports/state-machine.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { ExecutedBatch } from './checkers/agreement.ts';

/** Every simulated command begins with its number, so that each is told from every other. */
export const commandIdBytes = 4;

export function withCommandId(number: number, command: Uint8Array): Uint8Array {
  const bytes = Buffer.alloc(commandIdBytes + command.length);
  bytes.writeUInt32LE(number);
  bytes.set(command, commandIdBytes);
  return bytes;
}

export type OnExecuted = (executed: ExecutedBatch, commands: readonly number[]) => void;

/** A whole state, as it is saved and loaded. */
export interface StateSummary {
  /** The last slot with a batch, and the digest of all up to it. */
  readonly slot: number;
  readonly digest: number;
  /** CRC-32 of what the state machine saves. */
  readonly stateChecksum: number;
}

export type OnState = (what: 'saved' | 'loaded', state: StateSummary) => void;

/** Stands before the state machine under test, and says what it is given. */
export class RecordingStateMachine implements StateMachine {
  readonly #machine: StateMachine;
  readonly #onExecuted: OnExecuted;
  readonly #onState: OnState;
  readonly #batch = new ShiftedBatch();
  /** The last slot with a batch. */
  slot = 0;
  /** Of everything so far. */
  digest = 0;

  constructor(machine: StateMachine, onExecuted: OnExecuted, onState: OnState = () => {}) {
    this.#machine = machine;
    this.#onExecuted = onExecuted;
    this.#onState = onState;
  }

  execute(batch: Batch, results: BatchResults): void {
    const { slot, timeMs } = batch;
    const checksum = crc32(batch.bytes);
    this.slot = slot;
    this.digest = crc32OfText(`${slot} ${timeMs} ${checksum}`, this.digest);
    const commands: number[] = [];
    for (let i = 0; i < batch.count; i += 1) commands.push(u32At(batch.bytes, batch.start(i)));
    this.#onExecuted({ slot, timeMs, checksum, digest: this.digest }, commands);
    this.#batch.inner = batch;
    this.#machine.execute(this.#batch, results);
  }

  sessionEnded(session: SessionId, at: SlotContext): void {
    this.digest = crc32OfText(`${session} ends in ${at.slot} at ${at.timeMs}`, this.digest);
    this.#machine.sessionEnded?.(session, at);
  }

  query(question: Uint8Array): Uint8Array {
    if (this.#machine.query === undefined) throw new Error('it answers no queries');
    return this.#machine.query(question);
  }

  wakeAtMs(): number | undefined {
    return this.#machine.wakeAtMs?.();
  }

  /** What it has seen goes with the state: whoever loads it goes on as if it had seen it. */
  save(): Iterable<Uint8Array> | AsyncIterable<Uint8Array> {
    const seen = Buffer.alloc(seenBytes);
    seen.writeDoubleLE(this.slot);
    seen.writeUInt32LE(this.digest, 8);
    const { digest, slot } = this;
    const told = (stateChecksum: number): void =>
      this.#onState('saved', { slot, digest, stateChecksum });
    const saved = this.#machine.save();
    if (Symbol.asyncIterator in saved) return seenAndSummedAsync(seen, saved, told);
    return seenAndSummed(seen, saved, told);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const iterator = chunks[Symbol.asyncIterator]();
    let head = Buffer.alloc(0);
    while (head.length < seenBytes) {
      const next = await iterator.next();
      if (next.done === true) throw new Error('a state that no witness has saved');
      head = Buffer.concat([head, next.value]);
    }
    const rest = { [Symbol.asyncIterator]: () => iterator };
    let stateChecksum = 0;
    const told = (sum: number): void => void (stateChecksum = sum);
    await this.#machine.load(summed(joined(head.subarray(seenBytes), rest), told));
    this.slot = head.readDoubleLE();
    this.digest = head.readUInt32LE(8);
    this.#onState('loaded', { slot: this.slot, digest: this.digest, stateChecksum });
  }
}

const seenBytes = 12;

/** Tells the checksum of all once they have been taken. */
async function* summed(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  told: (sum: number) => void,
): AsyncGenerator<Uint8Array> {
  let sum = 0;
  for await (const chunk of chunks) {
    sum = crc32(chunk, sum);
    yield chunk;
  }
  told(sum);
}

/**
 * Yields `seen`, then the chunks, and reports their checksum. The first chunk is requested before
 * `seen` is yielded, because a replica's first request must reach the wrapped state machine.
 */
function* seenAndSummed(
  seen: Uint8Array,
  chunks: Iterable<Uint8Array>,
  told: (sum: number) => void,
): Generator<Uint8Array> {
  const header = [seen];
  let sum = 0;
  for (const chunk of chunks) {
    yield* header.splice(0);
    sum = crc32(chunk, sum);
    yield chunk;
  }
  yield* header;
  told(sum);
}

async function* seenAndSummedAsync(
  seen: Uint8Array,
  chunks: AsyncIterable<Uint8Array>,
  told: (sum: number) => void,
): AsyncGenerator<Uint8Array> {
  const header = [seen];
  for await (const chunk of summed(chunks, told)) yield* [...header.splice(0), chunk];
  yield* header;
}

async function* joined(
  first: Uint8Array,
  rest: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (first.length > 0) yield first;
  yield* rest;
}

/** A batch whose commands begin behind their numbers. */
class ShiftedBatch implements Batch {
  inner: Batch | undefined;

  get slot(): number {
    return this.#given().slot;
  }

  get timeMs(): number {
    return this.#given().timeMs;
  }

  get live(): boolean {
    return this.#given().live;
  }

  get count(): number {
    return this.#given().count;
  }

  get bytes(): Uint8Array {
    return this.#given().bytes;
  }

  start(i: number): number {
    return this.#given().start(i) + commandIdBytes;
  }

  end(i: number): number {
    return this.#given().end(i);
  }

  session(i: number): SessionId | undefined {
    return this.#given().session(i);
  }

  #given(): Batch {
    if (this.inner === undefined) throw new Error('no batch is being executed');
    return this.inner;
  }
}
