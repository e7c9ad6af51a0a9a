/** Holds the promises of the calls in one multicall, and settles each with its own outcome. */
import { errorCodes, RslError, type RslErrorCode } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { lostResultError, type MachineCodec } from '../codec/machine-codec.ts';
import { callOutcomes } from './multicall-results.ts';
import type { LabeledValues } from './value-lists.ts';

type Settle = (outcome: unknown) => void;

export class PendingMulticall {
  readonly #codec: MachineCodec;
  readonly #resolves: Settle[] = [];
  readonly #rejects: Settle[] = [];
  /**
   * The errors that a replica has reported for single calls, in any attempt. They only add detail:
   * the multicall's outcome decides which calls have failed, and with which codes.
   */
  #errors: Map<number, RslError> | undefined;

  constructor(codec: MachineCodec) {
    this.#codec = codec;
  }

  /** The executor of the next call's promise. */
  readonly addCall = (resolve: Settle, reject: Settle): void => {
    this.#resolves.push(resolve);
    this.#rejects.push(reject);
  };

  onCallFailed(call: number, error: RslError): void {
    if (call < this.#rejects.length) (this.#errors ??= new Map()).set(call, error);
  }

  /** Fails every call, because the multicall has no result. */
  reject(cause: unknown): void {
    const outcome = cause instanceof RslError ? cause.outcome : undefined;
    // Only the result says which calls a replica has left out of the attempt that has executed.
    const error = outcome === 'executed' ? lostOutcomesError(cause) : cause;
    const details = outcome === 'not-executed' ? this.#errors : undefined;
    for (const [i, reject] of this.#rejects.entries()) reject(details?.get(i) ?? error);
  }

  /** Settles each call, given the result of the multicall. */
  resolve(bytes: Uint8Array): void {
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
      this.reject(cause instanceof RslError ? cause : lostResultError(messageOf(cause), { cause }));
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
