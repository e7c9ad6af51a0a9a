/** Adds promises, abort signals, deadlines and encoding on top of a `ProposalSink`. */
import type { CallOptions, CommandList, ResultListener } from '../api.ts';
import { AbortedError } from '../errors/errors.ts';
import { checkInteger } from '../options.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { commandCountOf } from './command-list.ts';
import { GuardedResultListener, type LatencySampler } from './guarded-results.ts';
import type { controlMarker, SessionRef } from './proposal-ring.ts';

const defaultTimeoutMs = 10_000;
const timeoutMsMax = 2 ** 31 - 1;

/** The client session that commands belong to, or `controlMarker` if they manage a session. */
export interface SessionTag {
  readonly session: SessionRef | typeof controlMarker;
  readonly firstSessionSequence?: number;
}

/** Accepts encoded commands and reports their results. Implemented by replicas and clients. */
export interface ProposalSink {
  /** Returns the first command's sequence number, which `cancel` accepts. */
  propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    session?: SessionRef | typeof controlMarker,
    firstSessionSequence?: number,
  ): number;
  cancel(sequence: number, reason: unknown): void;
}

export interface ProposalApiOptions<C, R> {
  readonly target: ProposalSink;
  readonly codec: CommandCodec<C, R>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Starts a latency measurement for `count` commands. Returns undefined to take none. */
  readonly startSample?: (count: number) => LatencySampler | undefined;
}

export class ProposalApi<C, R> {
  readonly #target: ProposalSink;
  readonly #codec: CommandCodec<C, R>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #startSample: (count: number) => LatencySampler | undefined;

  constructor({ target, codec, clock, logger, startSample }: ProposalApiOptions<C, R>) {
    this.#target = target;
    this.#codec = codec;
    this.#clock = clock;
    this.#logger = logger;
    this.#startSample = startSample ?? (() => undefined);
  }

  propose(command: C, options: CallOptions, tag?: () => SessionTag): Promise<R> {
    const encode = (): Uint8Array => this.#codec.encodeCommand(command);
    return this.proposeEncoded(encode, (bytes) => this.#codec.decodeResult(bytes), options, tag);
  }

  /** Calls `tag()` only once nothing can fail, because it consumes a session sequence number. */
  proposeEncoded<T>(
    encode: () => Uint8Array,
    decode: (result: Uint8Array) => T,
    { signal, timeoutMs }: CallOptions,
    tag?: () => SessionTag,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) throw new AbortedError(signal.reason);
      const deadlineMs = this.computeDeadline(timeoutMs);
      const bytes = encode();
      const sample = this.#startSample(1);
      const listener: ResultListener = {
        result: (_, result) => {
          sample?.onResult(0);
          settle(() => resolve(decode(result)));
        },
        error: (_, error) => settle(() => reject(error)),
      };
      const sequence = this.#propose([bytes], listener, deadlineMs, tag?.());
      const onAbort = (): void => this.#target.cancel(sequence, signal?.reason);
      signal?.addEventListener('abort', onAbort, { once: true });
      const settle = (run: () => void): void => {
        signal?.removeEventListener('abort', onAbort);
        try {
          run();
        } catch (error) {
          reject(error);
        }
      };
    });
  }

  proposeMany(
    commands: CommandList,
    results: ResultListener,
    { timeoutMs }: { readonly timeoutMs?: number },
    tag?: SessionTag,
  ): void {
    const deadlineMs = this.computeDeadline(timeoutMs);
    const listener = new GuardedResultListener(
      results,
      this.#startSample(commandCountOf(commands)),
      this.#logger,
    );
    this.#propose(commands, listener, deadlineMs, tag);
  }

  /** Wraps a caller's listener, so that its exceptions are logged instead of thrown. */
  guard(results: ResultListener): Required<ResultListener> {
    return new GuardedResultListener(results, undefined, this.#logger);
  }

  computeDeadline(timeoutMs = defaultTimeoutMs): number {
    checkInteger('timeoutMs', timeoutMs, 1, timeoutMsMax);
    return this.#clock.nowMs() + timeoutMs;
  }

  #propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: SessionTag,
  ): number {
    const firstSequence = tag?.firstSessionSequence;
    return this.#target.propose(commands, listener, deadlineMs, tag?.session, firstSequence);
  }
}
