/** Adds promises, abort signals, deadlines and encoding on top of a `ProposalSink`. */
import type { CallOptions, CommandList, ProposeOptions, ResultListener } from '../api/api.ts';
import type { Placement } from '../codec/sub-batch.ts';
import { commandChannel, type DiagnosticSource, nameOfCall, trace } from '../api/diagnostics.ts';
import { abortedError } from '../errors/errors.ts';
import { checkInteger } from '../options/check-integer.ts';
import {
  checkCallOptions,
  placementFromOptions,
  proposeManyOptionNames,
} from '../options/options.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { AwaitedResult } from './awaited-result.ts';
import { commandCountOf } from './command-list.ts';
import { GuardedResultListener, type LatencySampler } from './guarded-results.ts';
import type { controlMarker, SessionRef } from './proposal-ring.ts';

const defaultTimeoutMs = 10_000;
const timeoutMsMax = 2 ** 31 - 1;

/** Returns `timeoutMs` or the default. Throws RSL_INVALID_OPTION if it is invalid. */
export function timeoutOf(timeoutMs = defaultTimeoutMs): number {
  checkInteger('timeoutMs', timeoutMs, 1, timeoutMsMax);
  return timeoutMs;
}

/** The client session that a proposal belongs to. */
export interface SessionTag {
  /** The session, or `controlMarker` for a built-in command such as opening a session. */
  readonly session: SessionRef | typeof controlMarker;
  readonly firstSessionSequence?: number;
  /** Set if a remote client asked for its command to be the only one in its slot. */
  readonly placement?: Placement | undefined;
}

/** Accepts encoded commands and reports their results. Implemented by replicas and clients. */
export interface ProposalSink {
  /** Proposes the commands. Returns the first command's sequence number, for use with `cancel`. */
  propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    session?: SessionRef | typeof controlMarker,
    firstSessionSequence?: number,
  ): number;
  /** Gives the command that was just proposed as `sequence` a slot of its own. */
  setPlacement(sequence: number, placement: Placement): void;
  cancel(sequence: number, reason: unknown): void;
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

export class ProposalApi<C, R> {
  readonly #target: ProposalSink;
  readonly #codec: CommandCodec<C, R>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #source: DiagnosticSource;
  readonly #startSample: (count: number) => LatencySampler | undefined;
  #flushHeldCommands: (() => void) | undefined;

  constructor({ target, codec, clock, logger, source, startSample }: ProposalApiOptions<C, R>) {
    this.#target = target;
    this.#codec = codec;
    this.#clock = clock;
    this.#logger = logger;
    this.#source = source;
    this.#startSample = startSample ?? (() => undefined);
  }

  /** Proposes one command. In a session, `tag()` assigns the command its number in that session. */
  propose(command: C, options: ProposeOptions, tag?: () => SessionTag): Promise<R> {
    return commandChannel.hasSubscribers
      ? this.#proposeTraced(command, options, tag)
      : this.#proposeCommand(command, options, tag);
  }

  /** A separate method, because a closure in `propose` would allocate even when tracing is off. */
  #proposeTraced(command: C, options: ProposeOptions, tag?: () => SessionTag): Promise<R> {
    const message = { ...this.#source, name: nameOfCall(command), command };
    return trace(commandChannel, message, () => this.#proposeCommand(command, options, tag));
  }

  #proposeCommand(command: C, options: ProposeOptions, tag?: () => SessionTag): Promise<R> {
    return this.#proposeWithCodec(command, this.#codec, options, tag);
  }

  proposeEncoded<T>(
    encode: () => Uint8Array,
    decode: (result: Uint8Array) => T,
    options: CallOptions,
    tag?: () => SessionTag,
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
    tag?: () => SessionTag,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const placement = placementFromOptions(options);
      const { signal, timeoutMs } = options;
      if (signal?.aborted) throw abortedError(signal.reason);
      const deadlineMs = this.computeDeadline(timeoutMs);
      const bytes = codec.encodeCommand(command);
      const listener = new AwaitedResult(codec, this.#startSample(1), resolve, reject);
      const sequence = this.#propose([bytes], listener, deadlineMs, tag?.());
      if (placement !== undefined) this.#target.setPlacement(sequence, placement);
      if (signal) listener.cancelOn(signal, this.#target, sequence);
    });
  }

  proposeMany(
    commands: CommandList,
    results: ResultListener,
    options: { readonly timeoutMs?: number },
    tag?: SessionTag,
  ): void {
    checkCallOptions(options, proposeManyOptionNames);
    const deadlineMs = this.computeDeadline(options.timeoutMs);
    const listener = new GuardedResultListener(
      results,
      this.#startSample(commandCountOf(commands)),
      this.#logger,
    );
    const sequence = this.#propose(commands, listener, deadlineMs, tag);
    if (tag?.placement !== undefined) this.#target.setPlacement(sequence, tag.placement);
  }

  /** Wraps a caller's listener, so that its exceptions are logged instead of thrown. */
  guardListener(results: ResultListener): Required<ResultListener> {
    return new GuardedResultListener(results, undefined, this.#logger);
  }

  /**
   * Registers `flush` to run before the next proposal. A caller that batches commands uses this to
   * propose its batch first, which keeps commands in order. Any previous `flush` runs now.
   */
  beforeNextProposal(flush: () => void): void {
    this.#runPendingFlush();
    this.#flushHeldCommands = flush;
  }

  #runPendingFlush(): void {
    const flush = this.#flushHeldCommands;
    this.#flushHeldCommands = undefined;
    flush?.();
  }

  computeDeadline(timeoutMs?: number): number {
    return this.#clock.nowMs() + timeoutOf(timeoutMs);
  }

  #propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: SessionTag,
  ): number {
    if (this.#flushHeldCommands !== undefined) this.#runPendingFlush();
    const firstSequence = tag?.firstSessionSequence;
    return this.#target.propose(commands, listener, deadlineMs, tag?.session, firstSequence);
  }
}
