import { invariant } from '@rsl/contracts';
import { formatAddress, type HostPort } from '../address.ts';
import { Backoff } from '../backoff.ts';
import type { Connection } from '../connection/connection.ts';
import type { ConnectionOwner } from '../connection/connection-owner.ts';
import {
  encodeHandshake,
  type Handshake,
  HandshakeReader,
  refusalReasonOf,
} from '../connection/handshake.ts';
import { createHandshake, type LinkDeps, reportRefusedByPeer, checkWelcome } from './admission.ts';
import type { Link } from './link.ts';

/** A votes lane of ours that the other side has not welcomed yet. */
interface Attempt {
  readonly number: number;
  readonly connection: Connection;
  readonly deadlineMs: number;
}

/** Somebody who wants to reach whoever is at an address. */
export interface DialerSubscriber {
  /** There is a link that leads there; told once for each `need`. */
  onLinkReady(link: Link): void;
}

/** What a way needs to know of its transport, and tells it. */
export interface DialerOwner {
  readonly linkDeps: LinkDeps;
  /** Our hello was welcomed; gives the link that leads there from now on. */
  onWelcome(votes: Connection, welcome: Handshake, address: HostPort): Link | undefined;
  /** The link to a process, if one stands. */
  linkTo(process: string): Link | undefined;
}

/**
 * The way to one address, for all groups that name it: when to dial, the attempt under way, and the
 * link that leads there. It is dialed while somebody needs it.
 */
export class Dialer implements ConnectionOwner<Connection> {
  readonly address: HostPort;
  readonly #host: DialerOwner;
  readonly #backoff: Backoff;
  readonly #users = new Set<DialerSubscriber>();
  /** Users who have no link yet. */
  readonly #needy = new Set<DialerSubscriber>();
  #attempt: Attempt | undefined;
  #link: Link | undefined;
  #dueMs: number;

  constructor(address: HostPort, host: DialerOwner) {
    this.address = address;
    this.#host = host;
    const { settings, random, time } = host.linkDeps.context;
    const { reconnectDelayMsMin, reconnectDelayMsMax } = settings;
    this.#backoff = new Backoff(reconnectDelayMsMin, reconnectDelayMsMax, random);
    this.#dueMs = time.nowMs;
  }

  /** From now on the way is kept. */
  retain(user: DialerSubscriber): void {
    this.#users.add(user);
  }

  release(user: DialerSubscriber): void {
    this.#users.delete(user);
    this.#needy.delete(user);
    if (this.#users.size === 0) this.close();
  }

  get isInUse(): boolean {
    return this.#users.size > 0;
  }

  /** Tells the user as soon as there is a link. */
  requestLink(user: DialerSubscriber): void {
    this.#needy.add(user);
    if (this.#link?.isUp === true) this.#tell();
    else this.#tryIfDue();
  }

  tick(): void {
    const endsMs = this.#attempt?.deadlineMs ?? Infinity;
    if (this.#nowMs >= endsMs) this.#failed('no answer in time');
    this.#tryIfDue();
  }

  /** A link has both its lanes now. */
  onLinkUp(link: Link): void {
    if (link === this.#link) this.#tell();
  }

  onLinkClosed(link: Link, lasted: 'stable' | 'failed'): void {
    if (link !== this.#link) return;
    this.#link = undefined;
    if (lasted === 'stable') this.#backoff.reset();
    this.#dueMs = this.#nowMs + this.#backoff.nextDelayMs();
  }

  /** Drops its attempt. A link goes on as long as somebody uses it. */
  close(): void {
    this.#attempt?.connection.close();
    this.#attempt = undefined;
  }

  // What the connection of an attempt says to its owner.

  onHandshake(connection: Connection, greeting: Handshake): void {
    const attempt = this.#attempt;
    if (attempt?.connection !== connection) return;
    if (greeting.kind === 'refusal') {
      this.#refused(connection, greeting);
      return;
    }
    const fault = checkWelcome(greeting, { lane: 'votes', number: attempt.number });
    if (fault !== undefined) {
      reportRefusedByPeer(connection.remote, fault, this.#host.linkDeps.context);
      this.#failed(`it answered: ${fault}`);
      return;
    }
    this.#attempt = undefined;
    this.#leadsTo(this.#host.onWelcome(connection, greeting, this.address));
  }

  onFrame(): void {}

  onAlive(): void {}

  onClose(connection: Connection, why: string): void {
    if (this.#attempt?.connection === connection) this.#failed(why);
  }

  #tryIfDue(): void {
    const { context } = this.#host.linkDeps;
    if (this.#needy.size === 0 || this.#attempt !== undefined || this.#link !== undefined) return;
    if (this.#nowMs < this.#dueMs) return;
    const number = context.nextLinkNumber();
    const deadlineMs = this.#nowMs + context.settings.handshakeTimeoutMs;
    const connection = dialLane(this.address, 'votes', number, this.#host.linkDeps, this);
    invariant(() => this.#attempt === undefined, 'peering-12 one attempt at a time');
    this.#attempt = { number, connection, deadlineMs };
    context.counters.increment('dials');
  }

  #refused(connection: Connection, { reason, processId }: Handshake): void {
    const name = refusalReasonOf(reason) ?? `reason ${reason}`;
    const { context } = this.#host.linkDeps;
    reportRefusedByPeer(connection.remote, name, context);
    const link = name === 'connected' ? this.#host.linkTo(processId) : undefined;
    if (link === undefined) {
      this.#failed(`refused: ${name}`);
      return;
    }
    // Another address of that process, or it dialed us: now it is known that this way leads there.
    this.close();
    this.#leadsTo(link);
  }

  #leadsTo(link: Link | undefined): void {
    this.#link = link;
    if (link?.isUp === true) this.#tell();
  }

  #tell(): void {
    const link = this.#link;
    if (link === undefined) return;
    const needy = [...this.#needy];
    this.#needy.clear();
    for (const user of needy) user.onLinkReady(link);
  }

  #failed(why: string): void {
    const attempt = this.#attempt;
    if (attempt === undefined) return;
    this.close();
    this.#dueMs = this.#nowMs + this.#backoff.nextDelayMs();
    const { log } = this.#host.linkDeps.context;
    const { remote } = attempt.connection;
    log.rateLimited('info', `${remote} dial`, { remote, why }, 'could not connect; trying again');
  }

  get #nowMs(): number {
    return this.#host.linkDeps.context.time.nowMs;
  }
}

/** Connects and says hello. A name is resolved anew each time, so that whoever has it may move. */
export function dialLane(
  address: HostPort,
  lane: 'votes' | 'bulk',
  link: number,
  { backend, context, limits }: LinkDeps,
  owner: ConnectionOwner<Connection>,
): Connection {
  const hello = createHandshake(context, limits, { kind: 'hello', lane, link });
  const speech = { limits, createReader: () => new HandshakeReader() };
  return backend.dial(address, speech, context, owner, (connection) => {
    connection.sendHandshake(encodeHandshake(hello));
  });
}

export const dialerKeyOf = (address: HostPort): string => formatAddress(address);
