/**
 * Chooses how many calls a remote client puts into a *multicall*, a command that holds many calls.
 * A replica cannot split a multicall, so it must neither take long nor have large results.
 */
import type { ResultListener } from '../api/api.ts';
import type { Multicall } from '../api/multicall-target.ts';
import type { Clock } from '../ports/clock.ts';
import type { ForEachCall } from './command-costs.ts';

/** A multicall holds this many calls of a kind that is not yet known to be fast. */
const initialCalls = 16;
const multicallMs = 50;
const multicallResultBytes = 256 * 1024;

interface KindRecord {
  finishedCalls: number;
  /** The least time per finished call during any multicall. No call takes longer on average. */
  callMsMax: number;
  /** The average size of a result in the last multicall. */
  resultBytes: number;
}

export class MulticallSizer {
  readonly #clock: Clock;
  readonly #forEachCall: ForEachCall | undefined;
  /** By kind. */
  readonly #records: (KindRecord | undefined)[] = [];

  constructor(clock: Clock, forEachCall: ForEachCall | undefined) {
    this.#clock = clock;
    this.#forEachCall = forEachCall;
  }

  /** See `MulticallTarget.callShareOf`. */
  callShareOf(kind: number): number {
    const { callMsMax = Infinity, resultBytes = 0 } = this.#records[kind] ?? {};
    const timeShare = Math.min(1 / initialCalls, callMsMax / multicallMs);
    return Math.max(timeShare, resultBytes / multicallResultBytes);
  }

  /** Returns the listener for a multicall that is about to be sent. */
  observe(command: Uint8Array, multicall: Multicall): ResultListener {
    const weight = multicall.pendingCount;
    const startMs = this.#clock.nowMs();
    const parts = new Map<KindRecord, { readonly finishedBefore: number; calls: number }>();
    this.#forEachCall?.(command, 0, command.length, (kind, calls) => {
      this.#records[kind] ??= { finishedCalls: 0, callMsMax: Infinity, resultBytes: 0 };
      const record = this.#records[kind];
      const part = parts.get(record);
      if (part === undefined) parts.set(record, { finishedBefore: record.finishedCalls, calls });
      else part.calls += calls;
    });
    const result = (i: number, bytes: Uint8Array): void => {
      // Calls that were given up may not have executed, and would make the others look faster.
      if (multicall.pendingCount < weight) parts.clear();
      const tookMs = this.#clock.nowMs() - startMs;
      for (const [record, { calls, finishedBefore }] of parts) {
        record.finishedCalls += calls;
        const callMs = tookMs / (record.finishedCalls - finishedBefore);
        record.callMsMax = Math.min(record.callMsMax, callMs);
        record.resultBytes = bytes.length / weight;
      }
      multicall.result(i, bytes);
    };
    return { result, error: (i, error) => multicall.error(i, error) };
  }
}
