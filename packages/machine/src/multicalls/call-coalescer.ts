/**
 * Proposes a burst of calls as *multicalls*: commands that hold many calls. The overhead of
 * MessagePack encoding and of the proposal queue is then paid once per multicall. Each call still
 * has its own validation, context, result and error. See docs/decisions/0046.
 *
 * Before it is encoded, a call is flattened into *tokens*: primitive values and byte arrays.
 */
import { tracingChannel } from 'node:diagnostics_channel';
import { OverloadedError, RslError } from '@rsl/core';
import type { MulticallTarget } from '@rsl/core/internal';
import type { Invocation } from '../definition.ts';
import type { HandlerTable } from '../handler-table.ts';
import {
  multicallHeader,
  type MachineCodec,
  resultKinds,
  ValidatedCall,
} from '../machine-codec.ts';
import { validateArgument } from '../schemas.ts';
import type { CallFailures } from './multicall-results.ts';
import { bytesMaxOfEntry, ValueListWriter } from './value-lists.ts';

/**
 * A *burst* lasts from its first call until a microtask that the call schedules. This many calls of
 * each burst are proposed individually, so that multicalls form only under heavy load.
 */
export const singleCallsPerBurst = 16;
/** After a burst of this many calls, the next burst is coalesced from its first call. */
const largeBurstCalls = 128;

const commandChannel = tracingChannel('rsl:command');

type Settle = (outcome: unknown) => void;

interface Multicall {
  readonly target: MulticallTarget;
  readonly writer: ValueListWriter;
  readonly resolves: Settle[];
  readonly rejects: Settle[];
}

export class CallCoalescer {
  readonly codec: MachineCodec;
  /** The errors of coalesced calls, kept while their results may yet be delivered. */
  readonly failures: CallFailures = new Map();
  readonly #commands: HandlerTable;
  #openMulticall: Multicall | undefined;
  #callsInBurst = 0;
  /** How many calls at the start of the current burst are proposed individually. */
  #singleCallsMax = singleCallsPerBurst;
  /** The number of coalesced calls that await their results. */
  #pendingCalls = 0;
  /** The number of proposed multicalls that await their results. */
  #pendingMulticalls = 0;
  /** The limit on `#pendingCalls`, computed each time that a multicall is opened. */
  #pendingCallsMax = 0;

  constructor(codec: MachineCodec, commands: HandlerTable) {
    this.codec = codec;
    this.#commands = commands;
  }

  /**
   * Adds the call to a multicall, or proposes it alone if it is too large, and returns a promise of
   * its result. Returns undefined if the caller must propose the call. Throws if the call is
   * invalid.
   */
  add(call: Invocation, target: MulticallTarget): Promise<unknown> | undefined {
    if (this.#callsInBurst === 0) queueMicrotask(this.#endBurst);
    this.#callsInBurst += 1;
    // Calls are not coalesced while they are traced through the diagnostics channel.
    if (this.#callsInBurst <= this.#singleCallsMax || commandChannel.hasSubscribers)
      return undefined;
    const handler = this.#commands.get(call.name);
    // A multicall is accepted or rejected as a whole. So do not coalesce a call that the group
    // lacks, which may be rejected alone, or one that frees memory, which may be accepted alone.
    if (!handler.isActive || handler.freesMemory) return undefined;
    if (handler.auditsLeft > 0) return undefined; // The codec marks the calls to audit.
    if (this.#openMulticall?.target !== target && !this.#measureRoom(target)) return undefined;
    if (this.#pendingCalls >= this.#pendingCallsMax)
      throw overloadedError(target.limits.pendingCommandsMax);
    const args = validateArgument(handler, call.args);
    const open = this.#openMulticall;
    const isAdded = open?.target === target && open.writer.tryAddToRun(call.name, args);
    if (!isAdded && !this.#addEntry(this.codec.tokenizeCall(call.name, args), target))
      return target.propose(new ValidatedCall(call.name, args));
    this.#pendingCalls += 1;
    return new Promise(this.#addPromiseToMulticall);
  }

  /** Call before each slot. */
  forgetFailures(): void {
    if (this.#pendingMulticalls === 0 && this.failures.size > 0) this.failures.clear();
  }

  /** Adds the tokens of a call to a multicall. Returns false if no multicall can take them. */
  #addEntry(tokens: readonly unknown[], target: MulticallTarget): boolean {
    const bytes = bytesMaxOfEntry(tokens);
    if (bytes > target.multicallBytesMax / 2) return false;
    const multicall = this.#multicallFor(target, bytes);
    multicall?.writer.add(tokens);
    return multicall !== undefined;
  }

  readonly #addPromiseToMulticall = (resolve: Settle, reject: Settle): void => {
    this.#openMulticall?.resolves.push(resolve);
    this.#openMulticall?.rejects.push(reject);
  };

  /** Updates `#pendingCallsMax`, and returns whether `target` would accept a full multicall. */
  #measureRoom(target: MulticallTarget): boolean {
    const { bytes, commands } = target.remainingCapacity();
    // The replica has subtracted one from `commands` for each pending multicall. Undo that, because
    // `#pendingCalls` already includes the calls in those multicalls.
    this.#pendingCallsMax = commands + this.#pendingMulticalls;
    return bytes >= target.multicallBytesMax;
  }

  #multicallFor(target: MulticallTarget, bytes: number): Multicall | undefined {
    const open = this.#openMulticall;
    if (open?.target === target && bytes <= open.writer.freeBytes) return open;
    this.#flush();
    target.beforeNextProposal(this.#flush);
    if (!this.#measureRoom(target)) return undefined;
    const writer = new ValueListWriter(multicallHeader, target.multicallBytesMax);
    return (this.#openMulticall = { target, writer, resolves: [], rejects: [] });
  }

  readonly #endBurst = (): void => {
    this.#singleCallsMax = this.#callsInBurst >= largeBurstCalls ? 0 : singleCallsPerBurst;
    this.#callsInBurst = 0;
    this.#flush();
  };

  /** Proposes the open multicall, so that its calls execute before any command proposed later. */
  readonly #flush = (): void => {
    const multicall = this.#openMulticall;
    if (multicall === undefined) return;
    this.#openMulticall = undefined;
    this.#pendingMulticalls += 1;
    const fail = (error: unknown): void => {
      this.#pendingMulticalls -= 1;
      this.#pendingCalls -= multicall.rejects.length;
      for (const reject of multicall.rejects) reject(error);
    };
    try {
      multicall.target.proposeMany([multicall.writer.end()], {
        result: (_, bytes) => {
          try {
            this.#settle(multicall, bytes);
          } catch (cause) {
            fail(
              new RslError('RSL_RESULT_GONE', 'the command executed, but its result is unusable', {
                cause,
              }),
            );
          }
        },
        error: (_, error) => fail(error),
      });
    } catch (error) {
      fail(error);
    }
  };

  #settle({ rejects, resolves }: Multicall, bytes: Uint8Array): void {
    const { firstIndex, results, slot } = this.codec.decodeMulticallResult(bytes);
    // Results are delivered in the order of their slots.
    for (const earlier of this.failures.keys()) if (earlier < slot) this.failures.delete(earlier);
    this.#pendingMulticalls -= 1;
    this.#pendingCalls -= resolves.length;
    let i = 0;
    for (const { label, values } of results) {
      for (const value of values) {
        if (label === resultKinds.value) resolves[i]?.(value);
        else rejects[i]?.(this.#errorAt(slot, firstIndex + i));
        i += 1;
      }
    }
  }

  /** Returns the error of the call that has this index within `slot`. */
  #errorAt(slot: number, index: number): unknown {
    const failure = this.failures.get(slot)?.get(index);
    if (!(failure instanceof Uint8Array))
      return (
        failure ??
        new RslError('RSL_RESULT_GONE', 'the command failed, but its error is no longer known')
      );
    try {
      return this.codec.decodeResult(failure); // Throws the encoded error.
    } catch (error) {
      return error;
    }
  }
}

const overloadedError = (max: number): OverloadedError =>
  new OverloadedError(
    'pendingCommandsMax',
    `too many pending commands (pendingCommandsMax = ${max}); retry with backoff`,
  );
