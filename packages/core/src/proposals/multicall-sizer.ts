/**
 * Chooses how many calls a remote client puts into a *multicall*, a command that holds many calls.
 * A replica cannot split a multicall, so it must neither take long nor have large results. The
 * client times nothing: each frame of results states what the replica's `CommandCosts` expects.
 */
import { batchMsMax } from '../codec/sub-batch.ts';
import type { ForEachCall } from './command-costs.ts';
import type { PendingCommands } from './pending-commands.ts';

const multicallResultBytes = 256 * 1024;
/** Single commands that take less time than this together are not worth decoding. */
const notableMs = 1;

export interface ResultsCost {
  readonly executionMs: number;
  readonly resultBytes: number;
}

export class MulticallSizer {
  readonly #forEachCall: ForEachCall | undefined;
  /** By kind. */
  readonly #shares: (number | undefined)[] = [];

  constructor(forEachCall: ForEachCall | undefined) {
    this.#forEachCall = forEachCall;
  }

  /** See `MulticallTarget.callShareOf`. */
  callShareOf(kind: number): number | undefined {
    return this.#shares[kind];
  }

  /** Call before resolving the commands [first, first + count), which have had this cost. */
  onResults(pending: PendingCommands, first: number, count: number, cost: ResultsCost): void {
    const forEachCall = this.#forEachCall;
    // Of several frames that a replica sends together, only the first states a time.
    if (forEachCall === undefined || cost.executionMs === 0) return;
    const { ring } = pending;
    const last = first + count - 1;
    const hasMulticall = pending.isPending(last) && ring.callOf(last).multicall !== undefined;
    if (!hasMulticall && cost.executionMs < notableMs) return;
    const callsByKind = new Map<number, number>();
    let total = 0;
    const add = (kind: number, calls: number): void => {
      callsByKind.set(kind, (callsByKind.get(kind) ?? 0) + calls);
      total += calls;
    };
    for (let s = first; s <= last; s += 1) {
      if (!pending.isPending(s)) continue;
      const command = ring.commandAt(s);
      forEachCall(command, 0, command.length, add);
    }
    const bytesShare = cost.resultBytes / total / multicallResultBytes;
    // Any one kind may have taken all of the time.
    for (const [kind, calls] of callsByKind)
      this.#shares[kind] = Math.max(cost.executionMs / calls / batchMsMax, bytesShare);
  }
}
