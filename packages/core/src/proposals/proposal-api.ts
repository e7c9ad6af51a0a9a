/** Adds promises, abort signals, deadlines and encoding on top of a `ProposalSink`. */
import type { CallOptions, CommandList, ProposeOptions, ResultListener } from '../api/api.ts';
import { commandChannel, type DiagnosticSource } from '../api/diagnostics.ts';
import type { Cancelable, Multicall, MulticallProposals } from '../api/multicall-target.ts';
import { abortedError } from '../errors/errors.ts';
import { checkInteger } from '../options/check-integer.ts';
import {
  checkCallOptions,
  noOptions,
  placementFromOptions,
  proposeManyOptionNames,
} from '../options/options.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { AbortListeners } from '../system/abort-listeners.ts';
import { AwaitedResult } from './awaited-result.ts';
import { checkCommandList, commandCountOf } from './command-list.ts';
import { GuardedResultListener, type LatencySampler } from './guarded-results.ts';
import type { ProposalTag } from './proposal-ring.ts';

const defaultTimeoutMs = 10_000;
const timeoutMsMax = 2 ** 31 - 1;

/** Returns `timeoutMs` or the default. Throws RSL_INVALID_OPTION if it is invalid. */
export function timeoutOf(timeoutMs = defaultTimeoutMs): number {
  checkInteger('timeoutMs', timeoutMs, 1, timeoutMsMax);
  return timeoutMs;
}

/** Accepts encoded commands and reports their results. Implemented by replicas and clients. */
export interface ProposalSink {
  /** Proposes the commands. Returns the first command's sequence number, for use with `cancel`. */
  propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: ProposalTag,
  ): number;
  /** With `call`, cancels only that call of a multicall. */
  cancel(sequence: number, reason: unknown, call?: number): void;
}

export interface ProposalApiOptions<C, R> {
  readonly target: ProposalSink;
  readonly codec: CommandCodec<C, R>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly source: DiagnosticSource;
  /** Starts a latency measurement for `count` commands, or returns undefined to skip it. */
  readonly startSample?: (count: number) => LatencySampler | undefined;
}

export class ProposalApi<C, R> implements MulticallProposals {
  readonly aborts = new AbortListeners<Cancelable>((call, { cause }) => call.cancel(cause));
  readonly #options: ProposalApiOptions<C, R>;
  #flushHeldCommands: (() => void) | undefined;

  constructor(options: ProposalApiOptions<C, R>) {
    this.#options = options;
  }

  /** Proposes one command. In a session, `tag()` assigns the command its number in that session. */
  propose(command: C, options: ProposeOptions = noOptions, tag?: () => ProposalTag): Promise<R> {
    return commandChannel.hasSubscribers
      ? this.#proposeTraced(command, options, tag)
      : this.#proposeWithCodec(command, this.#options.codec, options, tag);
  }

  /** A separate method, because a closure in `propose` would allocate even when tracing is off. */
  #proposeTraced(command: C, options: ProposeOptions, tag?: () => ProposalTag): Promise<R> {
    const message = { ...this.describeCall(command), command };
    const run = (): Promise<R> =>
      this.#proposeWithCodec(command, this.#options.codec, options, tag);
    return commandChannel.tracePromise(run, message);
  }

  /** Returns the fields that identify a command or query on a diagnostics channel. */
  describeCall(call: unknown): DiagnosticSource & { readonly name: string | undefined } {
    const name = (call as { readonly name?: unknown } | null | undefined)?.name;
    return { ...this.#options.source, name: typeof name === 'string' ? name : undefined };
  }

  proposeEncoded<T>(
    encode: () => Uint8Array,
    decode: (result: Uint8Array) => T,
    options: CallOptions,
    tag?: () => ProposalTag,
  ): Promise<T> {
    checkCallOptions(options);
    const codec = { encodeCommand: encode, decodeResult: decode };
    return this.#proposeWithCodec(undefined, codec, options, tag);
  }

  /**
   * Proposes one command and resolves with its result. `tag()` consumes a session sequence number,
   * so it is called only after validation and encoding have succeeded.
   */
  #proposeWithCodec<A, T>(
    command: A,
    codec: CommandCodec<A, T>,
    options: ProposeOptions,
    tag?: () => ProposalTag,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const placement = placementFromOptions(options);
      const deadlineMs = this.#deadlineUnlessAborted(options);
      const bytes = codec.encodeCommand(command);
      const listener = new AwaitedResult(codec, this.#options.startSample?.(1), resolve, reject);
      const fullTag = placement === undefined ? tag?.() : { ...tag?.(), placement };
      const sequence = this.#propose([bytes], listener, deadlineMs, fullTag);
      if (options.signal === undefined) return;
      const cancel = (reason: unknown): void => this.cancel(sequence, reason);
      listener.cancelOn(options.signal, this.aborts, { cancel });
    });
  }

  checkCall(options: ProposeOptions): number {
    placementFromOptions(options);
    return this.#deadlineUnlessAborted(options);
  }

  #deadlineUnlessAborted({ signal, timeoutMs }: CallOptions): number {
    if (signal?.aborted) throw abortedError(signal.reason);
    return this.computeDeadline(timeoutMs);
  }

  cancel(sequence: number, reason: unknown, call?: number): void {
    this.#options.target.cancel(sequence, reason, call);
  }

  proposeMulticall(command: Uint8Array, multicall: Multicall, deadlineMs: number): number {
    const { logger, startSample } = this.#options;
    const listener = new GuardedResultListener(multicall, startSample?.(1), logger);
    const tag = { multicall, weight: multicall.pendingCount };
    return this.#propose([command], listener, deadlineMs, tag);
  }

  proposeMany(
    commands: CommandList,
    results: ResultListener,
    options: { readonly timeoutMs?: number } = noOptions,
    tag?: ProposalTag,
  ): void {
    checkCommandList(commands);
    checkCallOptions(options, proposeManyOptionNames);
    const deadlineMs = this.computeDeadline(options.timeoutMs);
    const listener = new GuardedResultListener(
      results,
      this.#options.startSample?.(commandCountOf(commands)),
      this.#options.logger,
    );
    this.#propose(commands, listener, deadlineMs, tag);
  }

  /** Wraps a caller's listener, so that its exceptions are logged instead of thrown. */
  guardListener(results: ResultListener): Required<ResultListener> {
    return new GuardedResultListener(results, undefined, this.#options.logger);
  }

  /**
   * Registers `flush` to run before the next proposal. A caller that batches commands uses this to
   * propose its batch first, which keeps commands in order. Any previous `flush` runs now.
   */
  beforeNextProposal(flush: () => void): void {
    this.flushHeldCommands();
    this.#flushHeldCommands = flush;
  }

  /** Runs the function that was passed to `beforeNextProposal`, unless it has already run. */
  flushHeldCommands(): void {
    const flush = this.#flushHeldCommands;
    this.#flushHeldCommands = undefined;
    flush?.();
  }

  computeDeadline(timeoutMs?: number): number {
    return this.#options.clock.nowMs() + timeoutOf(timeoutMs);
  }

  #propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: ProposalTag,
  ): number {
    if (this.#flushHeldCommands !== undefined) this.flushHeldCommands();
    return this.#options.target.propose(commands, listener, deadlineMs, tag);
  }
}
