/**
 * Predicts how long commands take to execute, from the slots that this replica has timed. A command
 * consists of one or more *calls*, and calls of one *kind* are expected to take equally long. The
 * predictions affect only how commands are batched and paced, so they may differ between replicas.
 */
import { batchMsMax } from '../codec/sub-batch.ts';
import type { Batch, CommandCodec } from '../ports/state-machine.ts';

export type ForEachCall = NonNullable<CommandCodec<never, unknown>['forEachCall']>;

/** The time that recent calls of one kind have taken. Older calls weigh less. */
interface Cost {
  ms: number;
  calls: number;
  /** `ms / calls`. */
  callMs: number;
  /** The calls in the slot that `learn` is counting. */
  newCalls: number;
}

/** A kind starts as if one call had taken this long, so its batches start small and then grow. */
const initialCallMs = 5;
/** The same for bytes whose calls are unknown, and of which each 256 count as a call. */
const initialBytesMs = 1;
/** Each time that commands execute for this long, the weight of earlier calls is halved. */
const memoryMs = 20;
/** Copying and sending this many bytes of results counts as at least a millisecond. */
const resultBytesPerMs = 128 * 1024;

const initialCostOf = (ms: number): Cost => ({ ms, calls: 1, callMs: ms, newCalls: 0 });

/** Most encodings start with the type of the command, and larger commands tend to take longer. */
const byFirstByte: ForEachCall = (bytes, start, end, visit) =>
  visit(start < end ? (bytes[start] as number) : 0, 1 + ((end - start) >> 8));

export class CommandCosts {
  readonly #forEachCall: ForEachCall;
  /** What is assumed of a kind that has never been timed. */
  readonly #untimed: Readonly<Cost>;
  /** By kind. */
  readonly #costs: (Cost | undefined)[] = [];
  readonly #counted: Cost[] = [];
  /** The result of `estimate`. A call that returned it would allocate a number for each command. */
  estimatedMs = 0;

  constructor(forEachCall?: ForEachCall) {
    this.#forEachCall = forEachCall ?? byFirstByte;
    this.#untimed = initialCostOf(forEachCall === undefined ? initialBytesMs : initialCallMs);
  }

  callMsOf(kind: number): number {
    return (this.#costs[kind] ?? this.#untimed).callMs;
  }

  /** See `MulticallTarget.callShareOf`. */
  batchShareOf(kind: number): number | undefined {
    return this.#costs[kind] && this.callMsOf(kind) / batchMsMax;
  }

  /** Sets `estimatedMs` to the expected time of the command in the range [start, end). */
  readonly estimate = (bytes: Uint8Array, start: number, end: number): void => {
    this.estimatedMs = 0;
    this.#forEachCall(bytes, start, end, this.#addToSum);
  };

  /**
   * Returns the expected time of the executed commands between consecutive `offsets`. A kind that
   * has never been timed counts as nothing, because its calls must have been refused.
   */
  estimateAll(bytes: Uint8Array, offsets: Uint32Array): number {
    this.estimatedMs = 0;
    for (let i = 1; i < offsets.length; i += 1)
      this.#forEachCall(bytes, offsets[i - 1] as number, offsets[i] as number, this.#addIfTimed);
    return this.estimatedMs;
  }

  readonly #addIfTimed = (kind: number, calls: number): void => {
    if (this.#costs[kind] !== undefined) this.#addToSum(kind, calls);
  };

  readonly #addToSum = (kind: number, calls: number): void => {
    const cost = this.#costs[kind];
    this.estimatedMs += calls * (cost ?? this.#untimed).callMs;
    // Give the first calls of a handler a batch each, or a long link would hold many slow ones.
    if (cost === undefined && this.#forEachCall !== byFirstByte)
      this.estimatedMs = Math.max(this.estimatedMs, batchMsMax);
  };

  readonly #count = (kind: number, calls: number): void => {
    const cost = (this.#costs[kind] ??= initialCostOf(this.#untimed.callMs));
    if (cost.newCalls === 0) this.#counted.push(cost);
    cost.newCalls += calls;
  };

  /** Divides the time of a slot's commands among their kinds, in the expected proportions. */
  learn(batch: Pick<Batch, 'bytes' | 'count' | 'end' | 'start'>, tookMs: number, resultBytes = 0) {
    const { bytes, count } = batch;
    for (let i = 0; i < count; i += 1)
      this.#forEachCall(bytes, batch.start(i), batch.end(i), this.#count);
    this.#divide(Math.max(tookMs, resultBytes / resultBytesPerMs));
  }

  /** Learns from calls of one kind that have been timed by themselves. */
  learnCalls(kind: number, calls: number, tookMs: number): void {
    this.#count(kind, calls);
    this.#divide(tookMs);
  }

  #divide(ms: number): void {
    const counted = this.#counted;
    let expectedMs = 0;
    for (const { callMs, newCalls } of counted) expectedMs += newCalls * callMs;
    const weight = ms <= memoryMs ? memoryMs / (memoryMs + ms) : 2 ** (-ms / memoryMs);
    for (let cost; (cost = counted.pop()) !== undefined; cost.newCalls = 0) {
      cost.ms = weight * cost.ms + (ms * cost.newCalls * cost.callMs) / expectedMs;
      cost.calls = weight * cost.calls + cost.newCalls;
      // A kind whose expected time was 0 would never again get a share.
      cost.callMs = Math.max(1e-6, cost.ms / cost.calls);
    }
  }
}
