/**
 * Proposes a burst of calls as *multicalls*: commands that hold many calls. The overhead of
 * MessagePack encoding, of the proposal queue and of a session is then paid once per multicall.
 * Each call still has its own validation, timeout, signal, context, result and error.
 *
 * Before it is encoded, a call is flattened into *tokens*: primitive values and byte arrays.
 */
import { tracingChannel } from 'node:diagnostics_channel';
import { isRslError, type ProposeOptions, RslError } from '@rsl/core';
import { canShareDeadline, type MulticallTarget, timeoutOf } from '@rsl/core/internal';
import type { ActiveRelease } from '../releases/active-release.ts';
import type { Invocation } from '../definition/definition.ts';
import type { Handler } from '../definition/handler-table.ts';
import { type MachineCodec, ValidatedCall } from '../codec/machine-codec.ts';
import { validateArgument } from '../codec/schemas.ts';
import { kindOf, multicallHeader } from '../codec/multicall-format.ts';
import { shapeTokensMax } from '../codec/shape.ts';
import { PendingMulticall } from './pending-multicall.ts';
import { bytesMaxOfTokens, ValueListWriter } from '../codec/value-lists.ts';

/**
 * After a burst of this many times the target's `singleCallsPerBurst`, the next burst is coalesced
 * from its first call.
 */
const largeBurstFactor = 8;

/**
 * A replica cannot split a multicall. So a multicall holds at most this fraction of its burst, if
 * it is not known yet how long the calls take.
 */
const untimedFractionMax = 1 / 512;

const commandChannel = tracingChannel('rsl:command');

interface OpenMulticall {
  readonly writer: ValueListWriter;
  readonly calls: PendingMulticall;
  readonly callsMax: number;
  /** The sum of `MulticallTarget.callShareOf` over its calls. */
  share: number;
  /** The range of its calls' timeouts. */
  timeoutMsMin: number;
  timeoutMsMax: number;
}

const defaultTimeoutMs = timeoutOf();

/** A multicall travels with one deadline, and an overloaded group refuses it as a whole. */
const mayJoin = ({ timeoutMsMax, timeoutMsMin }: OpenMulticall, timeoutMs: number): boolean =>
  canShareDeadline(Math.min(timeoutMsMin, timeoutMs), Math.max(timeoutMsMax, timeoutMs));

export class CallCoalescer {
  readonly #target: MulticallTarget;
  readonly #codec: MachineCodec;
  /** Undefined in a client, which does not have the machine's definition. */
  readonly #active: ActiveRelease | undefined;
  #open: OpenMulticall | undefined;
  readonly #kinds = new Map<string, number>();
  /** The name of the last call in the open multicall, and the share that such a call takes. */
  #lastName: string | undefined;
  #lastShare = 0;
  #callsInBurst = 0;
  /** How many calls at the start of the current burst are proposed individually. */
  #singleCallsMax: number;
  /** Set once a multicall has proved too large, although each of its calls may fit. */
  #isDisabled = false;

  constructor(target: MulticallTarget, codec: MachineCodec, active?: ActiveRelease) {
    this.#target = target;
    this.#codec = codec;
    this.#active = active;
    this.#singleCallsMax = target.singleCallsPerBurst;
  }

  /** Like `Replica.propose`. Every call passes through here, even if it then travels alone. */
  readonly propose = (call: Invocation, options?: ProposeOptions): Promise<unknown> => {
    const target = this.#target;
    if (this.#callsInBurst === 0) target.afterBurst(this.#endBurst);
    this.#callsInBurst += 1;
    try {
      const { args, name } = call;
      const active = this.#active;
      const handler = active?.commands.find(name);
      if (this.#mustGoAlone(handler, options)) return target.propose(call, options);
      const deadlineMs = options === undefined ? undefined : target.proposals.checkCall(options);
      const validArgs = active && handler ? validateArgument(handler, args, active) : args;
      const timeoutMs = options === undefined ? defaultTimeoutMs : timeoutOf(options.timeoutMs);
      if (this.#open !== undefined && !mayJoin(this.#open, timeoutMs)) this.#flush();
      const multicall = this.#write(name, validArgs);
      if (multicall instanceof ValidatedCall) return target.propose(multicall, options);
      if (timeoutMs < multicall.timeoutMsMin) multicall.timeoutMsMin = timeoutMs;
      if (timeoutMs > multicall.timeoutMsMax) multicall.timeoutMsMax = timeoutMs;
      const promise = multicall.calls.add(deadlineMs, options?.signal);
      if (multicall.writer.count >= multicall.callsMax) this.#flush();
      return promise;
    } catch (error) {
      return Promise.reject(error);
    }
  };

  #mustGoAlone(handler: Handler | undefined, options: ProposeOptions | undefined): boolean {
    if (this.#callsInBurst <= this.#singleCallsMax || this.#isDisabled) return true;
    if (options?.exclusive === true || options?.last === true) return true;
    // Calls are not coalesced while they are traced through the diagnostics channel.
    if (commandChannel.hasSubscribers) return true;
    if (this.#active === undefined) return false;
    // The codec keeps only single calls for a check by the next release. And a replica accepts or
    // rejects its own multicall as a whole, while a call that frees memory may be accepted alone.
    return handler === undefined || this.#active.awaitsSwitch || handler.freesMemory;
  }

  /** Writes a call into a multicall and returns that, or returns the call if it should go alone. */
  #write(name: string, args: unknown): OpenMulticall | ValidatedCall {
    const share = name === this.#lastName ? this.#lastShare : this.#lookUpShare(name);
    if (this.#open !== undefined && this.#open.share + share > 1) this.#flush();
    let multicall = this.#open;
    if (multicall?.writer.tryAddToRun(name, args) !== true) {
      const tokens = this.#codec.tokenizeCall(name, args);
      const fits = tokens.length <= shapeTokensMax && this.#open?.writer.add(tokens) === true;
      multicall = fits ? this.#open : this.#openWith(tokens);
      if (multicall === undefined) return new ValidatedCall(name, args, tokens);
    }
    multicall.share += share;
    return multicall;
  }

  #lookUpShare(name: string): number {
    let kind = this.#kinds.get(name);
    if (kind === undefined) this.#kinds.set(name, (kind = kindOf(name)));
    this.#lastName = name;
    // One such call always fits, and leaves some room for calls that have been timed.
    const untimedCallsMax = Math.max(1.5, untimedFractionMax * this.#callsInBurst);
    return (this.#lastShare = this.#target.callShareOf(kind) ?? 1 / untimedCallsMax);
  }

  /** Returns a new multicall that holds the call, or undefined if the call should go alone. */
  #openWith(tokens: readonly unknown[]): OpenMulticall | undefined {
    this.#flush();
    // So large a call shares no shape with others, and a multicall would only add copying.
    if (tokens.length > shapeTokensMax) return undefined;
    this.#target.proposals.beforeNextProposal(this.#flush);
    const { bytes: bytesMax, calls: callsMax } = this.#target.multicallCapacity();
    const writer = new ValueListWriter(multicallHeader, bytesMax);
    if (callsMax === 0 || bytesMaxOfTokens(tokens) > bytesMax / 2 || !writer.add(tokens))
      return undefined;
    const calls = new PendingMulticall(this.#codec, this.#target.proposals, this.#explainFailure);
    this.#open = { writer, calls, callsMax, share: 0, timeoutMsMin: Infinity, timeoutMsMax: 0 };
    return this.#open;
  }

  readonly #endBurst = (): void => {
    const { singleCallsPerBurst } = this.#target;
    const isLarge = this.#callsInBurst >= largeBurstFactor * singleCallsPerBurst;
    this.#singleCallsMax = isLarge ? 0 : singleCallsPerBurst;
    this.#callsInBurst = 0;
    this.#flush();
  };

  /** Proposes the open multicall, so that its calls execute before any command proposed later. */
  readonly #flush = (): void => {
    this.#lastName = undefined;
    if (this.#open === undefined) return;
    const { calls, writer } = this.#open;
    this.#open = undefined;
    calls.propose(writer.end());
  };

  /** Returns the error for each call of a multicall that has failed as a whole. */
  readonly #explainFailure = (error: unknown, count: number): unknown => {
    if (count === 1 || !isRslError(error, 'RSL_COMMAND_TOO_LARGE')) return error;
    // A schema has enlarged the calls enormously, or a limit has been lowered.
    this.#isDisabled = true;
    const problem = `the call was too large together with the ${count - 1} that were sent with it`;
    const advice = 'retry the call, which is sent alone from now on';
    return new RslError(error.code, `${problem}; ${advice}`, { cause: error });
  };
}
