/**
 * Proposes a burst of calls as *multicalls*: commands that hold many calls. The overhead of
 * MessagePack encoding, of the proposal queue and of a session is then paid once per multicall.
 * Each call still has its own validation, context, result and error. See docs/decisions/0046.
 *
 * Before it is encoded, a call is flattened into *tokens*: primitive values and byte arrays.
 */
import { tracingChannel } from 'node:diagnostics_channel';
import { isRslError, RslError } from '@rsl/core';
import type { MulticallTarget } from '@rsl/core/internal';
import type { ActiveRelease } from '../releases/active-release.ts';
import type { Invocation } from '../definition/definition.ts';
import { type MachineCodec, ValidatedCall } from '../codec/machine-codec.ts';
import { validateArgument } from '../codec/schemas.ts';
import { packTokens } from '../values/tokens.ts';
import { kindOf, multicallHeader } from './multicall-format.ts';
import { PendingMulticall } from './pending-multicall.ts';
import { bytesMaxOfEntry, ValueListWriter } from './value-lists.ts';

/**
 * After a burst of this many times the target's `singleCallsPerBurst`, the next burst is coalesced
 * from its first call.
 */
const largeBurstFactor = 8;

const commandChannel = tracingChannel('rsl:command');

interface OpenMulticall {
  readonly writer: ValueListWriter;
  readonly calls: PendingMulticall;
  readonly callsMax: number;
  readonly bytesMax: number;
  /** The sum of `MulticallTarget.callShareOf` over its calls. */
  share: number;
}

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

  /** Returns a promise of the call's result, or undefined if the caller must propose the call. */
  add({ args, name }: Invocation): Promise<unknown> | undefined {
    if (this.#callsInBurst === 0) this.#target.afterBurst(this.#endBurst);
    this.#callsInBurst += 1;
    if (this.#callsInBurst <= this.#singleCallsMax || this.#isDisabled) return undefined;
    // Calls are not coalesced while they are traced through the diagnostics channel.
    if (commandChannel.hasSubscribers) return undefined;
    // The codec keeps only single calls for a check by the next release.
    if (this.#active?.awaitsSwitch === true) return undefined;
    try {
      const handler = this.#active?.commands.get(name);
      if (handler === undefined) return this.#addValid(name, args);
      // A replica accepts or rejects its own multicall as a whole. So do not coalesce a call that
      // frees memory, which may be accepted alone.
      if (handler.freesMemory) return undefined;
      return this.#addValid(name, validateArgument(handler, args));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #addValid(name: string, args: unknown): Promise<unknown> {
    const share = name === this.#lastName ? this.#lastShare : this.#lookUpShare(name);
    if (this.#open !== undefined && this.#open.share + share > 1) this.#flush();
    let multicall = this.#open;
    if (multicall?.writer.tryAddToRun(name, args) !== true) {
      const tokens = this.#codec.tokenizeCall(name, args);
      multicall = this.#multicallFor(bytesMaxOfEntry(tokens));
      if (multicall === undefined) return this.#target.propose(new ValidatedCall(name, args));
      multicall.writer.add(tokens);
    }
    multicall.share += share;
    const promise = new Promise(multicall.calls.addCall);
    if (multicall.writer.count >= multicall.callsMax) this.#flush();
    return promise;
  }

  #lookUpShare(name: string): number {
    let kind = this.#kinds.get(name);
    if (kind === undefined) this.#kinds.set(name, (kind = kindOf(name)));
    this.#lastName = name;
    return (this.#lastShare = this.#target.callShareOf(kind));
  }

  /** Returns a multicall with room for `bytes`, or undefined if the call should go alone. */
  #multicallFor(bytes: number): OpenMulticall | undefined {
    const open = this.#open;
    if (open !== undefined && bytes > open.bytesMax / 2) return undefined;
    if (open !== undefined && bytes <= open.writer.freeBytes) return open;
    this.#flush();
    this.#target.beforeNextProposal(this.#flush);
    const { bytes: bytesMax, calls: callsMax } = this.#target.multicallCapacity();
    const writer = new ValueListWriter(multicallHeader, bytesMax);
    if (callsMax === 0 || bytes > Math.min(bytesMax / 2, writer.freeBytes)) return undefined;
    const calls = new PendingMulticall(this.#codec);
    return (this.#open = { writer, calls, callsMax, bytesMax, share: 0 });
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
    const fail = (error: unknown): void => calls.reject(this.#explainFailure(error, writer.count));
    try {
      this.#target.proposeMulticall(packTokens(writer.end()), writer.count, {
        result: (_, bytes) => calls.resolve(bytes),
        error: (_, error) => fail(error),
        callFailed: (call, error) => calls.onCallFailed(call, error),
      });
    } catch (error) {
      fail(error);
    }
  };

  /** Returns the error for each call of a multicall that has failed as a whole. */
  #explainFailure(error: unknown, count: number): unknown {
    if (count === 1 || !isRslError(error, 'RSL_COMMAND_TOO_LARGE')) return error;
    // A schema has enlarged the calls enormously, or a limit has been lowered.
    this.#isDisabled = true;
    const problem = `the call was too large together with the ${count - 1} that were sent with it`;
    const advice = 'retry the call, which is sent alone from now on';
    return new RslError(error.code, `${problem}; ${advice}`, { cause: error });
  }
}
