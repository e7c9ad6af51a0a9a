/** Opens a client's session when a command needs one, keeps it alive, and handles its expiry. */
import { type Clock, type Logger, RslError, type SessionId } from '@rsl/core';
import type { SessionSender } from '@rsl/core/internal';
import { internalTimeoutMs } from '../protocol/client-messages.ts';
import type { ReplicaConnection } from './connection/replica-connection.ts';
import type { PendingRequests } from './pending-requests.ts';
import type { SendBackoff } from './send-backoff.ts';

export interface ClientSessionParts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly ttlMs: number;
  readonly backoff: SendBackoff;
  readonly connection: ReplicaConnection;
  readonly requests: PendingRequests;
  readonly sender: Pick<
    SessionSender<unknown, unknown>,
    'onSessionExpired' | 'onSessionOpened' | 'pending' | 'session'
  >;
  readonly scheduleSend: () => void;
  readonly onExpired: () => void;
}

const closeTimeoutMs = 1_000;

export class ClientSession {
  /** When the group last renewed the session, or a keep-alive was queued. */
  usedAtMs = 0;
  readonly #parts: ClientSessionParts;
  #isOpening = false;

  constructor(parts: ClientSessionParts) {
    this.#parts = parts;
  }

  get id(): SessionId | undefined {
    return this.#parts.sender.session;
  }

  openIfNeeded(): void {
    const { clock, requests, scheduleSend, sender, ttlMs } = this.#parts;
    if (this.id !== undefined || sender.pending.count === 0 || this.#isOpening) return;
    this.#isOpening = true;
    requests.add({ what: 'open', ttlMs }, clock.nowMs() + internalTimeoutMs).then(
      ({ bytes }) => {
        this.#isOpening = false;
        sender.onSessionOpened(bytes);
        this.usedAtMs = clock.nowMs();
        scheduleSend();
      },
      (error: RslError) => this.#onOpenFailed(error),
    );
  }

  #onOpenFailed(error: RslError): void {
    const { backoff, connection, scheduleSend, sender } = this.#parts;
    this.#isOpening = false;
    if (error.code === 'RSL_PERMISSION_DENIED') {
      sender.pending.rejectEach(() => error); // None of them has been sent yet.
      return scheduleSend();
    }
    // The client reports its own timeouts as RSL_NOT_LEADER: no leader has answered in time.
    const isFromReplica = connection.isUp && error.code !== 'RSL_NOT_LEADER';
    // Remember the replica's error, to report it if a command times out.
    if (isFromReplica) connection.onRetryableError(error);
    // Back off, or a group with a full disk would be flooded with requests to open a session.
    backoff.pause();
  }

  keepAliveIfDue(nowMs: number): void {
    const { requests, sender, ttlMs } = this.#parts;
    if (nowMs - this.usedAtMs < ttlMs / 3) return;
    const { id: session } = this;
    if (session === undefined) return;
    this.usedAtMs = nowMs;
    const body = { what: 'use', session, acknowledged: sender.pending.doneThrough } as const;
    requests.add(body, nowMs + ttlMs).catch((error: unknown) => {
      const isExpired = error instanceof RslError && error.code === 'RSL_SESSION_EXPIRED';
      if (isExpired && this.id === session) this.onExpired(error);
    });
  }

  onExpired(error: RslError): void {
    const { logger, onExpired, scheduleSend, sender } = this.#parts;
    // Log the expiry too, because there may be no pending command through which to report it.
    logger.warn(
      { event: 'session-expired', session: this.id },
      'the session has expired, which releases anything tied to it, such as locks; the next ' +
        'command opens a new session',
    );
    onExpired();
    sender.onSessionExpired(error);
    scheduleSend();
  }

  /** Never rejects. */
  async close(session: SessionId): Promise<void> {
    const { clock, requests, scheduleSend } = this.#parts;
    const closed = requests.add({ what: 'close', session }, clock.nowMs() + closeTimeoutMs);
    scheduleSend();
    await closed.catch(() => undefined);
  }
}
