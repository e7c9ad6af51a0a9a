/** Establishes a link (a pair of connections) to one address, for all groups that use it. */
import { invariant } from '@rsl/contracts';
import type { HostPort } from '../address.ts';
import { Backoff } from '../backoff.ts';
import type { Connection, ConnectionOwner } from '../connection/connection.ts';
import { describeDialError, describeDialTimeout } from '../connection/dial-failure.ts';
import {
  encodeHandshake,
  type Handshake,
  HandshakeReader,
  refusalReasonOf,
} from '../connection/handshake.ts';
import {
  createHandshake,
  describeRefusal,
  describeVersions,
  type LinkDeps,
  reportRefusedByPeer,
  checkWelcome,
} from './admission.ts';
import type { Link } from './link.ts';

/**
 * An attempt to open a link. It ends when the peer answers our first handshake message (*hello*)
 * with a *welcome* or a refusal.
 */
interface Attempt {
  readonly linkNumber: number;
  readonly connection: Connection;
}

export interface DialerSubscriber {
  /** Called once per `requestLink`. */
  onLinkReady(link: Link): void;
  /** Called for each attempt that fails while the subscriber is waiting. */
  onDialFailed?(): void;
}

export interface DialerOwner {
  readonly linkDeps: LinkDeps;
  /**
   * Called when the peer accepts our hello on a link's first connection, which carries the votes.
   * Returns the link to use.
   */
  onWelcome(connection: Connection, welcome: Handshake, address: HostPort): Link;
  /** Returns the link to the process that answered on `connection`, if there is one. */
  findLinkTo(processId: string, connection: Connection): Link | undefined;
}

/** How long joins must keep failing on a link before its address is dialed again. */
const redialAfterMs = 5_000;

/**
 * Dials only while a subscriber is waiting for a link or cannot use the link, with backoff between
 * attempts.
 */
export class Dialer implements ConnectionOwner {
  readonly address: HostPort;
  readonly #owner: DialerOwner;
  readonly #backoff: Backoff;
  readonly #subscribers = new Set<DialerSubscriber>();
  /** The subscribers that are waiting for `onLinkReady`. */
  readonly #waiters = new Set<DialerSubscriber>();
  #attempt: Attempt | undefined;
  #link: Link | undefined;
  #nextDialMs: number;
  #lastError: string | undefined;
  /** The times of the first and the last failure in the latest series of failed joins. */
  readonly #failedJoins = { firstAtMs: -Infinity, lastAtMs: -Infinity };

  constructor(address: HostPort, owner: DialerOwner) {
    this.address = address;
    this.#owner = owner;
    const { settings, random, time } = owner.linkDeps.context;
    const { reconnectDelayMsMin, reconnectDelayMsMax } = settings;
    this.#backoff = new Backoff(reconnectDelayMsMin, reconnectDelayMsMax, random);
    this.#nextDialMs = time.nowMs;
  }

  subscribe(subscriber: DialerSubscriber): void {
    this.#subscribers.add(subscriber);
  }

  unsubscribe(subscriber: DialerSubscriber): void {
    this.#subscribers.delete(subscriber);
    this.#waiters.delete(subscriber);
    if (this.#subscribers.size === 0) this.cancelAttempt();
  }

  get isInUse(): boolean {
    return this.#subscribers.size > 0;
  }

  /** Why the last attempt failed. Undefined once an attempt has succeeded. */
  get lastError(): string | undefined {
    return this.#link?.isUp === true ? undefined : this.#lastError;
  }

  /** Calls `onLinkReady` as soon as a link is up, possibly synchronously. */
  requestLink(subscriber: DialerSubscriber): void {
    this.#waiters.add(subscriber);
    if (this.#link?.isUp === true) this.#notifyWaiters();
    else this.#dialIfDue();
  }

  /**
   * Called when a subscriber could not open a channel on the link. If that keeps happening, dials
   * the address again, because an outdated DNS record may have led to the wrong process. That link
   * would never close by itself while another peer uses it. It is kept until the dial succeeds.
   */
  onJoinFailed(): void {
    const [failed, nowMs] = [this.#failedJoins, this.#nowMs];
    const { handshakeTimeoutMs, reconnectDelayMsMax } = this.#owner.linkDeps.context.settings;
    // Unanswered joins fail this far apart, and must still count as one series.
    const retryMsMax = reconnectDelayMsMax + handshakeTimeoutMs;
    if (nowMs - failed.lastAtMs > retryMsMax + redialAfterMs) failed.firstAtMs = nowMs;
    failed.lastAtMs = nowMs;
    if (nowMs - failed.firstAtMs < redialAfterMs) return;
    failed.firstAtMs = nowMs;
    if (this.#link?.isUp === true && this.#attempt === undefined) this.#dial();
  }

  tick(): void {
    const connection = this.#attempt?.connection;
    const { handshakeTimeoutMs } = this.#owner.linkDeps.context.settings;
    if (connection?.pollDialStall(handshakeTimeoutMs) === true)
      this.#failAttempt(describeDialTimeout(connection.dialPhase, handshakeTimeoutMs).description);
    this.#dialIfDue();
  }

  onLinkUp(link: Link): void {
    if (link === this.#link) this.#notifyWaiters();
  }

  /**
   * Schedules the next dial. `outcome` is 'stable' if the link stayed up long enough to reset the
   * backoff.
   */
  onLinkClosed(link: Link, outcome: 'stable' | 'failed', reason: string): void {
    if (link !== this.#link) return;
    this.#lastError = link.wasUp ? undefined : `the handshake failed (${reason})`;
    if (!link.wasUp) for (const subscriber of this.#waiters) subscriber.onDialFailed?.();
    this.#link = undefined;
    if (outcome === 'stable') this.#backoff.reset();
    this.#nextDialMs = this.#nowMs + this.#backoff.nextDelayMs();
  }

  /** Cancels the current attempt. An established link stays open while any group uses it. */
  cancelAttempt(): void {
    this.#attempt?.connection.close();
    this.#attempt = undefined;
  }

  // The ConnectionOwner callbacks, which receive the events of the current attempt's connection.

  onHandshake(connection: Connection, reply: Handshake): void {
    const attempt = this.#attempt;
    if (attempt?.connection !== connection) return;
    if (reply.kind === 'refusal') {
      this.#onRefusal(connection, reply);
      return;
    }
    const problem = checkWelcome(reply, { lane: 'votes', number: attempt.linkNumber });
    if (problem === 'version') return this.#onOtherVersion(connection, reply);
    if (problem !== undefined) {
      reportRefusedByPeer(connection.remote, problem, this.#owner.linkDeps.context);
      this.#failAttempt(`invalid handshake reply: ${problem}`);
      return;
    }
    this.#attempt = undefined;
    this.#setLink(this.#owner.onWelcome(connection, reply, this.address));
  }

  onFrame(): void {}

  onProbeAnswered(): void {}

  onClose(connection: Connection, _reason: string, error?: Error): void {
    if (this.#attempt?.connection !== connection) return;
    this.#failAttempt(describeDialError(error).description);
  }

  #dialIfDue(): void {
    if (this.#waiters.size === 0 || this.#attempt !== undefined || this.#link !== undefined) return;
    if (this.#nowMs >= this.#nextDialMs) this.#dial();
  }

  #dial(): void {
    const { context } = this.#owner.linkDeps;
    const linkNumber = context.nextLinkNumber();
    const connection = dialLane(this.address, 'votes', linkNumber, this.#owner.linkDeps, this);
    invariant(
      () => this.#attempt === undefined,
      'peering-12: a dialer makes one attempt at a time',
    );
    this.#attempt = { linkNumber, connection };
    context.counters.increment('dials');
  }

  #onOtherVersion({ remote }: Connection, reply: Handshake): void {
    const description = describeVersions(reply);
    reportRefusedByPeer(remote, 'version', this.#owner.linkDeps.context, { description });
    this.#failAttempt(description);
  }

  #onRefusal(connection: Connection, reply: Handshake): void {
    const { reason, processId } = reply;
    const reasonName = refusalReasonOf(reason) ?? `reason ${reason}`;
    if (reasonName === 'version') return this.#onOtherVersion(connection, reply);
    const { context } = this.#owner.linkDeps;
    reportRefusedByPeer(connection.remote, reasonName, context);
    // The refusal `connected` means that the peer already has a link to this process.
    const link =
      reasonName === 'connected' ? this.#owner.findLinkTo(processId, connection) : undefined;
    if (link === undefined) {
      this.#failAttempt(describeRefusal(reasonName));
      return;
    }
    // Reuse the existing link. Either the peer dialed us, or we dialed it at another address.
    this.cancelAttempt();
    this.#setLink(link);
  }

  #setLink(link: Link): void {
    this.#link = link;
    if (link.isUp) this.#notifyWaiters();
  }

  #notifyWaiters(): void {
    const link = this.#link;
    if (link === undefined) return;
    const waiting = [...this.#waiters];
    this.#waiters.clear();
    for (const subscriber of waiting) subscriber.onLinkReady(link);
  }

  #failAttempt(reason: string): void {
    const attempt = this.#attempt;
    if (attempt === undefined) return;
    this.cancelAttempt();
    this.#lastError = reason;
    for (const subscriber of this.#waiters) subscriber.onDialFailed?.();
    this.#nextDialMs = this.#nowMs + this.#backoff.nextDelayMs();
    const { log } = this.#owner.linkDeps.context;
    const { remote } = attempt.connection;
    log.writeLimited(
      'info',
      `${remote} dial`,
      { remote, reason },
      'could not connect; trying again',
    );
  }

  get #nowMs(): number {
    return this.#owner.linkDeps.context.time.nowMs;
  }
}

/** Opens one of a link's two connections, for votes or for bulk data, and sends its hello. */
export function dialLane(
  address: HostPort,
  lane: 'votes' | 'bulk',
  linkNumber: number,
  { backend, context, limits }: LinkDeps,
  owner: ConnectionOwner,
): Connection {
  const hello = createHandshake(context, limits, { kind: 'hello', lane, link: linkNumber });
  const protocol = { limits, createReader: () => new HandshakeReader() };
  return backend.dial(address, protocol, context, owner, (connection) => {
    connection.sendHandshake(encodeHandshake(hello));
  });
}
