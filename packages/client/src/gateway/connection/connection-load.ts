/**
 * Charges one connection's buffers and pending calls to the memory that all clients share, and
 * pauses reading from the connection while it holds more than its part.
 */
import type { Principal } from '../access/access-control.ts';
import type { MemoryAccount } from '../budgets/memory-budget.ts';
import type { ConnectionWatches } from '../watches/connection-watches.ts';
import type { GatewayContext } from './gateway-context.ts';
import type { Inbox } from './inbox.ts';
import { type Outbox, slowReaderBytes } from './outbox.ts';

/** The heap that a connection takes, with its socket. */
export const connectionBytes = 12 * 1024;

interface ConnectionParts {
  readonly inbox: Inbox;
  readonly outbox: Outbox;
  /** Each returns undefined unless the client is being served. */
  readonly queries: () => { resume(): void } | undefined;
  readonly watches: () => ConnectionWatches | undefined;
  /** Closes the connection. */
  readonly end: () => void;
}

export class ConnectionLoad {
  readonly account: MemoryAccount;
  readonly #context: GatewayContext;
  readonly #parts: ConnectionParts;
  /** A closed connection is cleaned up once its queries and watches have ended. */
  #state: 'open' | 'closed' | 'cleaned-up' = 'open';
  /** The user who is charged. Undefined until the login. */
  principal: Principal | undefined;
  /** The pending requests, except queries. */
  requestCount = 0;
  /** The pending calls' memory, and its part on the heap. The replica keeps it after a close. */
  #pendingBytes = 0;
  #pendingHeapBytes = 0;
  #isReadingPaused = false;
  #hasPaused = false;
  /** Whether the last flush left results in the outbox. */
  #hasUnsentResults = false;

  constructor(context: GatewayContext, parts: ConnectionParts) {
    this.#context = context;
    this.#parts = parts;
    this.account = context.budget.open({
      measure: () => this.#measureMemory(),
      measureHeap: () => this.#measureHeap(),
      measureLargeMessage: () => this.#measureLargeMessage(),
      measureResults: () => parts.outbox.measureResults(),
      evict: (reason) => this.#evict(reason),
    });
  }

  get isClosed(): boolean {
    return this.#state !== 'open';
  }

  /** Whose turns to take: the connection's own without authentication. Undefined until login. */
  get user(): unknown {
    return this.principal && (this.principal.name ?? this);
  }

  /** Throws RSL_OVERLOADED if the user has no memory left for the connection. */
  logIn(principal: Principal): void {
    this.account.logIn(principal.name ?? '', connectionBytes);
    this.principal = principal;
  }

  /** Measures the buffers, which may close any connection, and pauses or resumes this one. */
  update(): void {
    this.account.update();
    this.pauseOrResumeReading();
    this.#parts.queries()?.resume();
  }

  onFlushed(): void {
    const { outbox } = this.#parts;
    this.#hasUnsentResults = !outbox.results.isEmpty;
    const isSent = !this.#hasUnsentResults && !outbox.hasMessages && outbox.largeBytes === 0;
    if (isSent && this.#context.connection.queuedBytes < slowReaderBytes) this.account.onProgress();
    this.update();
  }

  addPendingBytes(bytes: number, heapBytes: number): void {
    this.#pendingBytes += bytes;
    this.#pendingHeapBytes += heapBytes;
    if (this.isClosed) this.account.abandon(bytes, heapBytes);
    if (this.#state === 'cleaned-up' && this.#pendingBytes === 0) this.account.close();
  }

  pauseOrResumeReading(): void {
    if (this.isClosed) return;
    const { connection } = this.#context;
    const { inbox, outbox } = this.#parts;
    const hasPendingWork =
      this.#pendingBytes > 0 || connection.queuedBytes + outbox.bytes > slowReaderBytes;
    const shouldPause =
      (hasPendingWork && this.account.isOverShare()) ||
      inbox.isHolding ||
      outbox.hasMessages ||
      (this.#hasUnsentResults && outbox.sendsResultsAtOnce);
    if (shouldPause === this.#isReadingPaused) return;
    this.#isReadingPaused = shouldPause;
    this.#hasPaused = true;
    if (shouldPause) connection.pause();
    else connection.resume();
  }

  /** Returns true if reading has been paused at any time since the last call. */
  takeHasPaused(): boolean {
    const hasPaused = this.#hasPaused;
    this.#hasPaused = this.#isReadingPaused;
    return hasPaused;
  }

  /** Drops the buffers. The pending calls stay charged until they end. */
  close(): void {
    this.#state = 'closed';
    this.#parts.inbox.close();
    this.#parts.outbox.clear();
    this.account.update();
    this.account.abandon(this.#pendingBytes, this.#pendingHeapBytes);
  }

  /** The account stays open until its memory is free, or reconnecting would evade the budget. */
  onCleanedUp(): void {
    this.#state = 'cleaned-up';
    if (this.#pendingBytes === 0) this.account.close();
  }

  #measureMemory(): number {
    if (this.isClosed) return 0;
    const { inbox, outbox, watches } = this.#parts;
    const { queuedBytes, receiveBufferBytes = 0 } = this.#context.connection;
    const socketBytes = receiveBufferBytes + (watches()?.measureQueuedBytes() ?? queuedBytes);
    const heldBytes = inbox.bytes + outbox.bytes + this.#pendingBytes;
    return socketBytes + heldBytes + this.#otherHeapBytes;
  }

  /** A command can be in the receive buffer, in the inbox and pending, all at once. */
  #measureLargeMessage(): number {
    const { connection, replica } = this.#context;
    const { inbox, outbox } = this.#parts;
    const outputBytes = outbox.largestBytes > slowReaderBytes ? outbox.largestBytes : 0;
    const bytes = (connection.receiveBufferBytes ?? 0) + inbox.bytes + this.#pendingBytes;
    if (bytes <= slowReaderBytes || this.principal === undefined) return outputBytes;
    return outputBytes + Math.min(bytes, 3 * replica.limits.commandBytesMax);
  }

  #measureHeap(): number {
    if (this.isClosed) return 0;
    const { inbox, outbox } = this.#parts;
    return inbox.heapBytes + outbox.heapBytes + this.#pendingHeapBytes + this.#otherHeapBytes;
  }

  /** From the login on, the connection itself is a reservation. */
  get #otherHeapBytes(): number {
    return this.principal === undefined
      ? connectionBytes
      : (this.#parts.watches()?.failureBytes ?? 0);
  }

  /**
   * Closes the connection to free memory. The client then reconnects and resends its commands, and
   * its session prevents duplicates.
   */
  #evict(reason: string): void {
    const { access, connection } = this.#context;
    access.logRefusal('buffers-full', connection.remote, { user: this.principal?.name, reason });
    connection.destroy?.();
    this.#parts.end();
  }
}
