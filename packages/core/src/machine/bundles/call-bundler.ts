/**
 * Proposes a burst of calls as *bundles*: commands that hold many calls, so that the cost of
 * msgpackr and of the proposal queue is paid once for all of them. Each call still has its own
 * validation, context, result and error. See docs/decisions/0046.
 */
import type { Replica } from '../../api.ts';
import { commandChannel } from '../../diagnostics.ts';
import { OverloadedError, ResultGoneError } from '../../errors/errors.ts';
import { packTokens } from '../../values/tokens.ts';
import type { Invocation } from '../definition.ts';
import type { HandlerTable } from '../handler-table.ts';
import { bundleHeader, failedResult, type MachineCodec } from '../machine-codec.ts';
import type { CallFailures } from './bundle-results.ts';
import { TokenListWriter } from './token-lists.ts';

/** The first calls of a tick are proposed singly, so bundles arise only under heavy load. */
export const singleCallsPerTick = 16;
/** An upper bound on a bundle's size, far below the default size limit of a command. */
const bundleBytesMax = 16 * 1024;
/** An upper bound on the bytes of a token, not counting the contents of strings and binary data. */
const tokenBytesMax = 9;

export type BundleTarget = Pick<Replica, 'limits' | 'proposeMany'>;

interface Bundle {
  readonly target: BundleTarget;
  readonly lists: TokenListWriter;
  readonly resolves: ((result: unknown) => void)[];
  readonly rejects: ((error: unknown) => void)[];
  bytes: number;
}

export class CallBundler {
  readonly codec: MachineCodec;
  /** Filled while a slot executes, and read as its results are delivered, before the next slot. */
  readonly failures: CallFailures = new Map();
  readonly #commands: HandlerTable;
  #open: Bundle | undefined;
  #callsInTick = 0;
  /** The number of bundled calls that await their results. */
  #pendingCount = 0;

  constructor(codec: MachineCodec, commands: HandlerTable) {
    this.codec = codec;
    this.#commands = commands;
  }

  /**
   * Adds the call to a bundle, or returns undefined if the caller must propose it singly, after
   * `flush`. Throws if the call is invalid. `version` is one that the group has reached.
   */
  add(call: Invocation, target: BundleTarget, version: number): Promise<unknown> | undefined {
    if (this.#callsInTick === 0) queueMicrotask(this.#endTick);
    this.#callsInTick += 1;
    if (this.#callsInTick <= singleCallsPerTick || commandChannel.hasSubscribers) return undefined;
    // The group refuses a command as a whole, so a bundle must hold no call that it may refuse.
    if (this.#commands.get(call.name).version > version) return undefined;
    const { commandBytesMax, pendingCommandsMax } = target.limits;
    if (commandBytesMax < bundleBytesMax) return undefined;
    if (this.#pendingCount + singleCallsPerTick >= pendingCommandsMax)
      throw overloadedError(pendingCommandsMax);
    const tokens = this.codec.commandTokens(call);
    const bytes = bytesMaxOf(tokens);
    if (bytes > bundleBytesMax / 2) return undefined;
    const bundle = this.#bundleFor(target, bytes);
    bundle.lists.add(tokens);
    bundle.bytes += bytes;
    this.#pendingCount += 1;
    return new Promise((resolve, reject) => {
      bundle.resolves.push(resolve);
      bundle.rejects.push(reject);
    });
  }

  #bundleFor(target: BundleTarget, bytes: number): Bundle {
    const open = this.#open;
    if (open?.target === target && open.bytes + bytes <= bundleBytesMax) return open;
    this.flush();
    const lists = new TokenListWriter(bundleHeader);
    return (this.#open = { target, lists, resolves: [], rejects: [], bytes: tokenBytesMax });
  }

  readonly #endTick = (): void => {
    this.#callsInTick = 0;
    this.flush();
  };

  /** Proposes the open bundle, so that its calls execute before any command proposed later. */
  flush(): void {
    const bundle = this.#open;
    if (bundle === undefined) return;
    this.#open = undefined;
    const fail = (error: unknown): void => {
      this.#pendingCount -= bundle.rejects.length;
      for (const reject of bundle.rejects) reject(error);
    };
    try {
      bundle.target.proposeMany([packTokens(bundle.lists.tokens)], {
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
  }

  #settle({ rejects, resolves }: Bundle, bytes: Uint8Array): void {
    const { firstOffset, values } = this.codec.decodeBundleResult(bytes);
    this.#pendingCount -= resolves.length;
    for (let i = 0; i < resolves.length; i += 1) {
      const value = values[i];
      try {
        resolves[i]?.(value === failedResult ? this.#resultAt(firstOffset + i) : value);
      } catch (error) {
        rejects[i]?.(error);
      }
    }
  }

  /** Throws the error of the call at `offset`. */
  #resultAt(offset: number): unknown {
    const failure = this.failures.get(offset);
    if (failure instanceof Uint8Array) return this.codec.decodeResult(failure);
    throw failure ?? new ResultGoneError('the command failed, but its error is no longer known');
  }
}

function bytesMaxOf(tokens: readonly unknown[]): number {
  let bytes = tokenBytesMax * (tokens.length + 1);
  for (const token of tokens) {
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
