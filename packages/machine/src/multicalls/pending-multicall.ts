/** Holds the promises of the calls in one multicall, and settles each with its own outcome. */
import { errorCodes, RslError, type RslErrorCode } from '@rsl/core';
import type { Multicall, MulticallTarget } from '@rsl/core/internal';
import { messageOf } from '@rsl/core/protocol';
import { unpackCall } from '../codec/call-format.ts';
import { lostResultError, type MachineCodec } from '../codec/machine-codec.ts';
import { packTokens } from '../values/tokens.ts';
import { callOutcomes } from './multicall-results.ts';
import { type LabeledValues, removeValues } from '../codec/value-lists.ts';

type Settle = (outcome: unknown) => void;
type ExplainFailure = (error: unknown, callCount: number) => unknown;

interface CallWithOptions {
  index: number;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly multicall: PendingMulticall;
  cancel(reason: unknown): void;
}

/** Shared by all calls, so that none needs a closure. */
function cancel(this: CallWithOptions, reason: unknown): void {
  this.multicall.cancel(this.index, reason);
}

export class PendingMulticall implements Multicall {
  readonly #codec: MachineCodec;
  readonly #proposals: MulticallTarget['proposals'];
  readonly #explainFailure: ExplainFailure;
  /** These three are indexed like the calls in the multicall's bytes. */
  #resolves: Settle[] = [];
  #rejects: Settle[] = [];
  #options: (CallWithOptions | undefined)[] = [];
  /** The calls that have timed out or were aborted, but are still in the multicall's bytes. */
  readonly #givenUp = new Set<number>();
  /** The deadline of the calls without options. They share it, so that none reads the clock. */
  #defaultDeadlineMs = Infinity;
  nextDeadlineMs = Infinity;
  /** The multicall's number in the queue of commands, or 0 until it is proposed. */
  #sequence = 0;
  /**
   * The errors that a replica has reported for single calls, in any attempt. They only add detail:
   * the multicall's outcome decides which calls have failed, and with which codes.
   */
  #errors: Map<number, RslError> | undefined;

  constructor(
    codec: MachineCodec,
    proposals: MulticallTarget['proposals'],
    explainFailure: ExplainFailure,
  ) {
    this.#codec = codec;
    this.#proposals = proposals;
    this.#explainFailure = explainFailure;
  }

  get pendingCount(): number {
    return this.#rejects.length - this.#givenUp.size;
  }

  get givenUpCount(): number {
    return this.#givenUp.size;
  }

  /** Returns the promise of the next call. `deadlineMs` is undefined if it has no options. */
  add(deadlineMs: number | undefined, signal: AbortSignal | undefined): Promise<unknown> {
    if (deadlineMs !== undefined) {
      const call = { index: this.#rejects.length, deadlineMs, signal, multicall: this, cancel };
      this.#options[call.index] = call;
      this.#proposals.aborts.add(call, signal);
    }
    return new Promise(this.#addSettlers);
  }

  readonly #addSettlers = (resolve: Settle, reject: Settle): void => {
    this.#resolves.push(resolve);
    this.#rejects.push(reject);
  };

  propose(tokens: unknown[]): void {
    this.#defaultDeadlineMs = this.#proposals.computeDeadline();
    let lastDeadlineMs = -Infinity;
    // Without options, the first call stands for all.
    for (let i = this.#options.length === 0 ? 0 : this.#rejects.length - 1; i >= 0; i -= 1) {
      const deadlineMs = this.#deadlineMsOf(i);
      this.nextDeadlineMs = Math.min(this.nextDeadlineMs, deadlineMs);
      lastDeadlineMs = Math.max(lastDeadlineMs, deadlineMs);
    }
    try {
      this.#sequence = this.#proposals.proposeMulticall(packTokens(tokens), this, lastDeadlineMs);
    } catch (error) {
      this.error(0, error);
    }
  }

  #deadlineMsOf(call: number): number {
    return this.#options[call]?.deadlineMs ?? this.#defaultDeadlineMs;
  }

  /** Only the queue knows whether the call may execute, so an open multicall is proposed first. */
  cancel(call: number, reason: unknown): void {
    if (this.#sequence === 0) this.#proposals.flushHeldCommands();
    this.#proposals.cancel(this.#sequence, reason, call);
  }

  takeOverdue(nowMs: number): number[] {
    const overdue: number[] = [];
    if (nowMs < this.nextDeadlineMs) return overdue;
    this.nextDeadlineMs = Infinity;
    for (const call of this.#rejects.keys()) {
      if (this.#givenUp.has(call)) continue;
      if (this.#deadlineMsOf(call) <= nowMs) overdue.push(call);
      else this.nextDeadlineMs = Math.min(this.nextDeadlineMs, this.#deadlineMsOf(call));
    }
    return overdue;
  }

  giveUp(call: number, error: RslError): void {
    this.#givenUp.add(call);
    this.#removeAbortListener(this.#options[call]);
    this.#rejects[call]?.(error);
  }

  removeGivenUp(command: Uint8Array): Uint8Array {
    const tokens = removeValues(unpackCall(command, 0, command.length), this.#givenUp);
    const kept = [...this.#rejects.keys()].filter((call) => !this.#givenUp.has(call));
    this.#resolves = kept.map((call) => this.#resolves[call] as Settle);
    this.#rejects = kept.map((call) => this.#rejects[call] as Settle);
    this.#options = kept.map((call) => this.#options[call]);
    for (const [index, call] of this.#options.entries()) if (call !== undefined) call.index = index;
    this.#givenUp.clear();
    this.#errors = undefined; // A replica reports them again for the next attempt.
    return packTokens(tokens);
  }

  #removeAbortListener(call: CallWithOptions | undefined): void {
    if (call !== undefined) this.#proposals.aborts.delete(call, call.signal);
  }

  onCallFailed(call: number, error: RslError): void {
    if (call < this.#rejects.length) (this.#errors ??= new Map()).set(call, error);
  }

  /** Fails every call, because the multicall has no result. */
  error(_: number, failure: unknown): void {
    for (const call of this.#options) this.#removeAbortListener(call);
    const cause = this.#explainFailure(failure, this.#rejects.length);
    const outcome = cause instanceof RslError ? cause.outcome : undefined;
    // Only the result says which calls a replica has left out of the attempt that has executed.
    const error = outcome === 'executed' ? lostOutcomesError(cause) : cause;
    const details = outcome === 'not-executed' ? this.#errors : undefined;
    for (const [i, reject] of this.#rejects.entries()) reject(details?.get(i) ?? error);
  }

  /** Settles each call, given the result of the multicall. */
  result(_: number, bytes: Uint8Array): void {
    for (const call of this.#options) this.#removeAbortListener(call);
    try {
      const resolves = this.#resolves;
      const results = this.#codec.decodeMulticallResult(bytes);
      for (const [call, error] of this.#codec.callErrorsOf(bytes)) this.onCallFailed(call, error);
      let i = 0;
      for (const outcome of results) {
        const hasSucceeded = outcome.label === callOutcomes.succeeded && !outcome.isUndecodable;
        for (const value of outcome.values) {
          if (hasSucceeded) resolves[i]?.(value);
          else this.#settle(i, outcome, value);
          i += 1;
        }
      }
      if (i < resolves.length) throw new Error(`it has ${i} of ${resolves.length} values`);
    } catch (cause) {
      this.error(
        0,
        cause instanceof RslError ? cause : lostResultError(messageOf(cause), { cause }),
      );
    }
  }

  #withDetail(call: number, error: unknown): unknown {
    const detailed = this.#errors?.get(call);
    return error instanceof RslError && detailed?.code === error.code ? detailed : error;
  }

  #settle(call: number, { isUndecodable, label }: LabeledValues, value: unknown): void {
    try {
      if (isUndecodable) throw lostResultError(messageOf(value), { cause: value });
      if (label === callOutcomes.refused) throw lostRefusalError(String(value));
      this.#resolves[call]?.(this.#codec.decodeResult(value as Uint8Array));
    } catch (error) {
      this.#rejects[call]?.(this.#withDetail(call, error));
    }
  }
}

const lostOutcomesError = (cause: unknown): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    'the call was sent together with others, and their results are gone; check whether it took ' +
      'effect before sending it again',
    { cause },
  );

/** For a call that was refused in an attempt whose connection broke before the error arrived. */
const lostRefusalError = (code: string): RslError =>
  new RslError(
    Object.hasOwn(errorCodes, code) ? (code as RslErrorCode) : 'RSL_INTERNAL',
    `a replica refused the call with ${code}, and the details were lost with the connection; ` +
      'repeat the call to get them',
    { outcome: 'not-executed' },
  );
