import type { CallOptions, CommandList, ResultListener } from '../api.ts';
import { AbortedError } from '../errors/errors.ts';
import { checkInteger } from '../options.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { commandCountOf } from './command-list.ts';
import { GuardedResults, type LatencySample } from './guarded-results.ts';
import type { controlMarker, SessionRef } from './proposal-ring.ts';

const defaultTimeoutMs = 10_000;
const timeoutMsMax = 2 ** 31 - 1;

/** Where commands come from: a session with a number in it, words about sessions, or neither. */
export interface ProposalOrigin {
  readonly session: SessionRef | typeof controlMarker;
  readonly firstSessionSequence?: number;
}

/** Takes commands in, and gives their results to the sink: a replica's host, or a client. */
export interface ProposalSink {
  propose(
    commands: CommandList,
    sink: ResultListener,
    deadlineMs: number,
    under?: SessionRef | typeof controlMarker,
    firstNumber?: number,
  ): number;
  cancel(sequence: number, reason: unknown): void;
}

export interface ProposalApiOptions<C, R> {
  readonly target: ProposalSink;
  readonly codec: CommandCodec<C, R>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** What measures a call of so many commands, if anything does. */
  readonly sample?: (count: number) => LatencySample | undefined;
}

/** The callers' edge: promises, signals, deadlines and encodings. */
export class ProposalApi<C, R> {
  readonly #host: ProposalSink;
  readonly #codec: CommandCodec<C, R>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #sample: (count: number) => LatencySample | undefined;

  constructor({ target, codec, clock, logger, sample }: ProposalApiOptions<C, R>) {
    this.#host = target;
    this.#codec = codec;
    this.#clock = clock;
    this.#logger = logger;
    this.#sample = sample ?? (() => undefined);
  }

  propose(command: C, options: CallOptions, from?: () => ProposalOrigin): Promise<R> {
    const encode = (): Uint8Array => this.#codec.encodeCommand(command);
    return this.proposeEncoded(encode, (bytes) => this.#codec.decodeResult(bytes), options, from);
  }

  /** One command of bytes; nothing is numbered or sent before its options are checked. */
  proposeEncoded<T>(
    encode: () => Uint8Array,
    decode: (result: Uint8Array) => T,
    { signal, timeoutMs }: CallOptions,
    from?: () => ProposalOrigin,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) throw new AbortedError(signal.reason);
      const deadlineMs = this.computeDeadline(timeoutMs);
      const bytes = encode();
      const sample = this.#sample(1);
      const sink: ResultListener = {
        result: (_, result) => {
          sample?.onResult(0);
          settle(() => resolve(decode(result)));
        },
        error: (_, error) => settle(() => reject(error)),
      };
      const sequence = this.#propose([bytes], sink, deadlineMs, from?.());
      const onAbort = (): void => this.#host.cancel(sequence, signal?.reason);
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
    from?: ProposalOrigin,
  ): void {
    const deadlineMs = this.computeDeadline(timeoutMs);
    const sink = new GuardedResults(results, this.#sample(commandCountOf(commands)), this.#logger);
    this.#propose(commands, sink, deadlineMs, from);
  }

  computeDeadline(timeoutMs = defaultTimeoutMs): number {
    checkInteger('timeoutMs', timeoutMs, 1, timeoutMsMax);
    return this.#clock.nowMs() + timeoutMs;
  }

  #propose(
    commands: CommandList,
    sink: ResultListener,
    deadlineMs: number,
    from?: ProposalOrigin,
  ): number {
    return this.#host.propose(
      commands,
      sink,
      deadlineMs,
      from?.session,
      from?.firstSessionSequence,
    );
  }
}
