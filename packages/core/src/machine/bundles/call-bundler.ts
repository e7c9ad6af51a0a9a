/**
 * Proposes a burst of calls as *bundles*: commands that hold many calls. The overhead of
 * MessagePack encoding and of the proposal queue is then paid once per bundle. Each call still has
 * its own validation, context, result and error. See docs/decisions/0046.
 *
 * Before it is encoded, a call is flattened into *tokens*: primitive values and byte arrays.
 */
import type { Replica } from '../../api.ts';
import { commandChannel } from '../../diagnostics.ts';
import { OverloadedError, ResultGoneError } from '../../errors/errors.ts';
import { alwaysFitsBytes } from '../../limits.ts';
import { packTokens } from '../../values/tokens.ts';
import type { Invocation } from '../definition.ts';
import type { HandlerTable } from '../handler-table.ts';
import { bundleHeader, failedResult, type MachineCodec } from '../machine-codec.ts';
import type { CallFailures } from './bundle-results.ts';
import { TokenListWriter } from './token-lists.ts';

/**
 * A *burst* lasts from its first call until a microtask that the call schedules. This many calls of
 * each burst are proposed individually, so that bundles form only under heavy load.
 */
export const singleCallsPerBurst = 16;
/**
 * The maximum size of a bundle. Every replica can handle a command of this size, so a queued bundle
 * stays valid even if the group's size limit is lowered.
 */
const bundleBytesMax = alwaysFitsBytes;
/** An upper bound on the bytes of a token, not counting the contents of strings and binary data. */
const tokenBytesMax = 9;

/** A replica, as the bundler uses it. The methods declared here are not part of the public API. */
export interface BundleTarget extends Pick<Replica, 'limits' | 'proposeMany'> {
  /** Returns how many more commands the replica would accept now, and how large one may be. */
  proposalRoom(): { readonly commands: number; readonly bytes: number };
  /** Calls `flush` once, before the replica accepts any other command. */
  beforeNextProposal(flush: () => void): void;
}

type Settle = (outcome: unknown) => void;

interface Bundle {
  readonly target: BundleTarget;
  readonly tokenWriter: TokenListWriter;
  readonly resolves: Settle[];
  readonly rejects: Settle[];
  bytes: number;
}

export class CallBundler {
  readonly codec: MachineCodec;
  /** The errors of bundled calls in the slot being executed. Cleared before the next slot. */
  readonly failures: CallFailures = new Map();
  readonly #commands: HandlerTable;
  #openBundle: Bundle | undefined;
  #callsInBurst = 0;
  /** The number of bundled calls that await their results. */
  #pendingCalls = 0;
  /** The number of proposed bundles that await their results. */
  #pendingBundles = 0;
  /** The limit on `#pendingCalls`, computed each time that a bundle is opened. */
  #pendingCallsMax = 0;

  constructor(codec: MachineCodec, commands: HandlerTable) {
    this.codec = codec;
    this.#commands = commands;
  }

  /**
   * Adds the call to a bundle and returns a promise of its result. Returns undefined if the call
   * must be proposed individually. Throws if the call is invalid. `version` is an application
   * version that the group is known to have reached.
   */
  add(call: Invocation, target: BundleTarget, version: number): Promise<unknown> | undefined {
    if (this.#callsInBurst === 0) queueMicrotask(this.#endBurst);
    this.#callsInBurst += 1;
    // Calls are not bundled while they are traced through the diagnostics channel.
    if (this.#callsInBurst <= singleCallsPerBurst || commandChannel.hasSubscribers)
      return undefined;
    // Do not bundle a call that needs a later version. The group may have to reject that call, and
    // it cannot reject only part of a bundle.
    if (this.#commands.get(call.name).version > version) return undefined;
    if (this.#openBundle?.target !== target && !this.#measureRoom(target)) return undefined;
    if (this.#pendingCalls >= this.#pendingCallsMax)
      throw overloadedError(target.limits.pendingCommandsMax);
    const tokens = this.codec.commandTokens(call);
    const bytes = bytesMaxOf(tokens);
    if (bytes > bundleBytesMax / 2) return undefined;
    const bundle = this.#bundleFor(target, bytes);
    if (bundle === undefined) return undefined;
    bundle.tokenWriter.add(tokens);
    bundle.bytes += bytes;
    this.#pendingCalls += 1;
    return new Promise(this.#addPromiseToBundle);
  }

  readonly #addPromiseToBundle = (resolve: Settle, reject: Settle): void => {
    this.#openBundle?.resolves.push(resolve);
    this.#openBundle?.rejects.push(reject);
  };

  /** Updates `#pendingCallsMax`, and returns whether `target` would accept a full-size bundle. */
  #measureRoom(target: BundleTarget): boolean {
    const { bytes, commands } = target.proposalRoom();
    // The replica has subtracted one from `commands` for each pending bundle. Undo that, because
    // `#pendingCalls` already includes the calls in those bundles.
    this.#pendingCallsMax = commands + this.#pendingBundles;
    return bytes >= bundleBytesMax;
  }

  #bundleFor(target: BundleTarget, bytes: number): Bundle | undefined {
    const open = this.#openBundle;
    if (open?.target === target && open.bytes + bytes <= bundleBytesMax) return open;
    this.#flush();
    target.beforeNextProposal(this.#flush);
    if (!this.#measureRoom(target)) return undefined;
    const tokenWriter = new TokenListWriter(bundleHeader);
    return (this.#openBundle = {
      target,
      tokenWriter,
      resolves: [],
      rejects: [],
      // So far, the bundle holds only its header token.
      bytes: tokenBytesMax,
    });
  }

  readonly #endBurst = (): void => {
    this.#callsInBurst = 0;
    this.#flush();
  };

  /** Proposes the open bundle, so that its calls execute before any command proposed later. */
  readonly #flush = (): void => {
    const bundle = this.#openBundle;
    if (bundle === undefined) return;
    this.#openBundle = undefined;
    this.#pendingBundles += 1;
    const fail = (error: unknown): void => {
      this.#pendingBundles -= 1;
      this.#pendingCalls -= bundle.rejects.length;
      for (const reject of bundle.rejects) reject(error);
    };
    try {
      bundle.target.proposeMany([packTokens(bundle.tokenWriter.tokens)], {
        result: (_, bytes) => {
          try {
            this.#settle(bundle, bytes);
          } catch (cause) {
            fail(
              new ResultGoneError('the command executed, but its result is unusable', { cause }),
            );
          }
        },
        error: (_, error) => fail(error),
      });
    } catch (error) {
      fail(error);
    }
  };

  #settle({ rejects, resolves }: Bundle, bytes: Uint8Array): void {
    const { firstIndex, values } = this.codec.decodeBundleResult(bytes);
    this.#pendingBundles -= 1;
    this.#pendingCalls -= resolves.length;
    for (let i = 0; i < resolves.length; i += 1) {
      const value = values[i];
      try {
        resolves[i]?.(value === failedResult ? this.#throwFailureAt(firstIndex + i) : value);
      } catch (error) {
        rejects[i]?.(error);
      }
    }
  }

  /** Throws the error of the call at `offset`. An encoded error is thrown by `decodeResult`. */
  #throwFailureAt(offset: number): unknown {
    const failure = this.failures.get(offset);
    if (failure instanceof Uint8Array) return this.codec.decodeResult(failure);
    throw failure ?? new ResultGoneError('the command failed, but its error is no longer known');
  }
}

function bytesMaxOf(tokens: readonly unknown[]): number {
  let bytes = tokenBytesMax * (tokens.length + 1);
  for (let i = 0; i < tokens.length; i += 1) {
    const token = tokens[i];
    // A UTF-16 code unit takes at most 3 bytes in UTF-8.
    if (typeof token === 'string') bytes += 3 * token.length;
    else if (typeof token === 'object' && token !== null) bytes += (token as Uint8Array).length;
  }
  return bytes;
}

const overloadedError = (max: number): OverloadedError =>
  new OverloadedError(
    'pendingCommandsMax',
    `too many pending commands (pendingCommandsMax = ${max}); retry with backoff`,
  );
