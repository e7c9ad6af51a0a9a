/**
 * A session for local callers: it numbers their commands and sends keep-alives while idle.
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import type { RelayLoad } from '../../api/relay-types.ts';
import { ensures } from '@rsl/contracts';
import type {
  CallOptions,
  ProposeOptions,
  ResultListener,
  SessionRelay,
  Session,
} from '../../api/api.ts';
import { InvalidOptionError, OverloadedError, RslError } from '../../errors/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import { sessionLimits } from '../../sessions/session-limits.ts';
import { type SessionId, type SessionKey, parseSessionId } from '../../sessions/session-key.ts';
import type { ProposalApi } from '../../proposals/proposal-api.ts';
import type { ProposalTag, SessionRef } from '../../proposals/proposal-ring.ts';

const { sessionWindowMax } = sessionLimits;

export class LocalSession<C, R> implements Session<C, R> {
  readonly id: SessionId;
  readonly #session: SessionRef;
  readonly #api: ProposalApi<C, R>;
  readonly #relay: Pick<SessionRelay, 'close' | 'keepAlive'>;
  readonly #clock: Clock;
  readonly #onRefused: RelayLoad['onRefused'];
  readonly #endedController = new AbortController();
  readonly #stopTicks: () => void;
  readonly #ttlMs: number;
  /**
   * The sequence numbers of commands that finished out of order. Acknowledgements are cumulative,
   * so these commands cannot be acknowledged until all earlier commands have finished.
   */
  readonly #finished = new Set<number>();
  #nextSequence = 1;
  #lastUsedMs: number;
  #closing: Promise<void> | undefined;

  constructor(
    id: SessionId,
    ttlMs: number,
    api: ProposalApi<C, R>,
    relay: Pick<SessionRelay, 'close' | 'keepAlive'>,
    clock: Clock,
    onRefused: RelayLoad['onRefused'] = () => {},
  ) {
    this.#onRefused = onRefused;
    this.id = id;
    this.#session = { ...(parseSessionId(id) as SessionKey), acknowledged: 0 };
    this.#api = api;
    this.#relay = relay;
    this.#clock = clock;
    this.#ttlMs = ttlMs;
    this.#lastUsedMs = clock.nowMs();
    const idleCheckIntervalMs = Math.floor(ttlMs / 6);
    this.#stopTicks = clock.everyMs(idleCheckIntervalMs, () => this.#onTick());
  }

  get ended(): AbortSignal {
    return this.#endedController.signal;
  }

  async propose(command: C, options?: ProposeOptions): Promise<R> {
    let sequence = 0;
    const reserve = (): ProposalTag => {
      sequence = this.#reserve(1);
      return { session: this.#session, firstSessionSequence: sequence };
    };
    try {
      return await this.#api.propose(command, options, reserve);
    } catch (error) {
      this.#onError(error);
      throw error;
    } finally {
      if (sequence > 0) this.#finish(sequence);
    }
  }

  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void {
    if (!Array.isArray(commands as unknown))
      throw new InvalidOptionError('commands', 'expected an array of Uint8Array');
    const firstSessionSequence = this.#reserve(commands.length);
    const listener: ResultListener = {
      result: (i, bytes) => {
        this.#finish(firstSessionSequence + i);
        results.result(i, bytes);
      },
      error: (i, error) => {
        this.#finish(firstSessionSequence + i);
        this.#onError(error);
        results.error(i, error);
      },
    };
    try {
      const tag = { session: this.#session, firstSessionSequence };
      this.#api.proposeMany(commands, listener, options, tag);
    } catch (error) {
      for (let i = 0; i < commands.length; i += 1) this.#finish(firstSessionSequence + i);
      throw error;
    }
  }

  close(options: CallOptions = {}): Promise<void> {
    this.#closing ??= this.#close(options);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Ends the session on this replica only, without proposing a command to close it. */
  end(reason: RslError): void {
    this.#stopTicks();
    this.#endedController.abort(reason);
  }

  async #close(options: CallOptions): Promise<void> {
    if (this.ended.aborted) return;
    try {
      await this.#relay.close(this.id, options);
    } catch (error) {
      // A session that has already expired counts as closed.
      if (!isExpired(error)) {
        this.#closing = undefined;
        throw error;
      }
    }
    this.end(new RslError('RSL_SESSION_EXPIRED', 'the session was closed'));
  }

  /** Reserves `count` sequence numbers and returns the first. A number is never reused. */
  #reserve(count: number): number {
    if (this.ended.aborted) {
      const cause: unknown = this.ended.reason;
      throw new RslError('RSL_SESSION_EXPIRED', 'the session has ended; open a new one', { cause });
    }
    const first = this.#nextSequence;
    if (first + count - 1 - this.#session.acknowledged > sessionWindowMax) {
      const reason = `too many pending session commands (sessionWindowMax = ${sessionWindowMax})`;
      const error = new OverloadedError('sessionWindowMax', `${reason}; retry with backoff`);
      this.#onRefused(count, error);
      throw error;
    }
    this.#nextSequence += count;
    this.#lastUsedMs = this.#clock.nowMs();
    return first;
  }

  /** Records that the caller has the command's outcome, so the group can discard the result. */
  #finish(sequence: number): void {
    this.#finished.add(sequence);
    while (this.#finished.delete(this.#session.acknowledged + 1)) this.#session.acknowledged += 1;
    ensures(
      () => this.#session.acknowledged < this.#nextSequence,
      'local-session-1: only proposed sequences are acknowledged (P9)',
    );
  }

  #onError(error: unknown): void {
    if (isExpired(error)) this.end(error as RslError);
  }

  /** Sends a keep-alive if the session has been idle for a third of its TTL. */
  #onTick(): void {
    if (this.#clock.nowMs() - this.#lastUsedMs < this.#ttlMs / 3) return;
    this.#lastUsedMs = this.#clock.nowMs();
    const { acknowledged } = this.#session;
    const timeoutMs = this.#ttlMs;
    this.#relay
      .keepAlive(this.id, acknowledged, { timeoutMs })
      .catch((error: unknown) => this.#onError(error));
  }
}

const isExpired = (error: unknown): boolean =>
  error instanceof RslError && error.code === 'RSL_SESSION_EXPIRED';
