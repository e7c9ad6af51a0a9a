/** Maintains exactly one link (a pair of connections) to another process, whichever side dials. */
import { invariant } from '@rsl/contracts';
import type { HostPort } from '../address.ts';
import type { IncomingJoin, ProbeOwner } from './channel.ts';
import type { Connection, ConnectionOwner } from '../connection/connection.ts';
import { encodeHandshake, type Handshake, refusalReasonOf } from '../connection/handshake.ts';
import { createHandshake, type LinkDeps, refuseConnection, checkWelcome } from './admission.ts';
import { Link, type LinkOwner } from './link.ts';
import type { TransportContext } from '../connection/context.ts';
import { dialLane } from './dialer.ts';

/** A hello (handshake request) that we answer once we know whether the existing link is alive. */
interface HeldHello {
  readonly connection: Connection;
  readonly hello: Handshake;
  readonly deadlineMs: number;
}

export interface RemoteProcessOwner {
  readonly linkDeps: LinkDeps;
  onLinkUp(link: Link): void;
  onLinkClosed(link: Link, reason: string): void;
  onIncomingJoin(join: IncomingJoin): void;
}

/**
 * The link carries frames in both directions for all groups that the two processes share. Its two
 * connections are called *lanes*: `votes` for small messages and `bulk` for large ones.
 *
 * 1. If a group needs an address that has no known link, the process dials it, with backoff. It
 *    also dials if joins keep failing on the known link, in case the address now leads elsewhere.
 * 2. The dialer sends a *hello* on the votes lane, and opens the bulk lane if the reply is a
 *    *welcome* rather than a refusal. Rules 3 and 4 apply only to hellos on the votes lane.
 * 3. A hello is welcomed if there is no link to its sender. A dialer learns the remote process ID
 *    only from the reply, so two processes that dial simultaneously may welcome each other. Both
 *    sides then keep the link that the process with the higher ID dialed, and drop the other link.
 * 4. If a hello arrives while a link exists, the peer either dialed a second address of ours, or
 *    lost the link without our noticing. We *hold* the hello and probe the link. If the peer
 *    answers, we refuse the hello, and the peer uses the existing link for that address too.
 *    If the link closes or stays silent for `probeTimeoutMs`, we welcome the hello.
 */
export class RemoteProcess implements ConnectionOwner, LinkOwner, ProbeOwner {
  readonly processId: string;
  readonly #owner: RemoteProcessOwner;
  #link: Link | undefined;
  #heldHello: HeldHello | undefined;

  constructor(processId: string, owner: RemoteProcessOwner) {
    this.processId = processId;
    this.#owner = owner;
  }

  get context(): TransportContext {
    return this.#owner.linkDeps.context;
  }

  get link(): Link | undefined {
    return this.#link;
  }

  get isUnused(): boolean {
    return this.#link === undefined && this.#heldHello === undefined;
  }

  onHello(connection: Connection, hello: Handshake): void {
    connection.owner = this;
    if (hello.lane === 'bulk') this.#onBulkHello(connection, hello);
    else if (this.#link === undefined) this.#acceptLink(connection, hello);
    else this.#holdHello(connection, hello);
  }

  /** Called when the peer welcomes our hello. Returns the link to keep, new or existing. */
  onWelcome(votes: Connection, welcome: Handshake, address: HostPort): Link {
    const existing = this.#link;
    // If both sides dialed, keep the link dialed by the process with the higher ID (rule 3 above).
    const isPeerIdHigher = this.context.processId < this.processId;
    if (existing?.isOutbound === false && isPeerIdHigher) {
      votes.close();
      if (existing.isUp) existing.probe(this);
      return existing;
    }
    // Unset the held hello while `abort` runs. Otherwise `onLinkClosed` would accept that hello.
    const held = this.#heldHello;
    this.#heldHello = undefined;
    existing?.abort('replaced by a new link');
    this.#heldHello = held;
    const link = this.#createLink('outbound', votes, welcome.link);
    votes.startFraming(welcome.frameBytesMax, link.channelEvents);
    // Pause reading until the bulk lane's welcome arrives. The peer's first frames may overtake
    // that welcome, and the link rejects frames until both lanes are up.
    votes.pause();
    link.attachBulk(dialLane(address, 'bulk', link.number, this.#owner.linkDeps, link));
    return link;
  }

  tick(): void {
    const { nowMs } = this.context.time;
    this.#link?.tick(nowMs);
    if (this.#heldHello !== undefined && nowMs >= this.#heldHello.deadlineMs) {
      this.#dropHeldHello()?.closeGracefully();
    }
  }

  /** Closes the link after sending its queued data. */
  close(): void {
    this.#heldHello?.connection.close();
    this.#link?.closeGracefully();
    this.#heldHello = this.#link = undefined;
  }

  // The ConnectionOwner callbacks, which receive the events of the held hello's connection.

  onHandshake(): void {}

  onFrame(): void {}

  onClose(connection: Connection): void {
    if (connection === this.#heldHello?.connection) this.#dropHeldHello();
  }

  // The ProbeOwner and LinkOwner callbacks.

  onProbeAnswered(): void {
    const held = this.#heldHello;
    if (held === undefined) return;
    this.#heldHello = undefined;
    refuseConnection(held.connection, held.hello, 'connected', this.#owner.linkDeps);
  }

  onLinkUp(link: Link): void {
    const { counters, log } = this.context;
    counters.increment('links');
    log.debug({ remote: link.votesLane.remote, dialed: link.isOutbound }, 'link established');
    this.#owner.onLinkUp(link);
    if (this.#heldHello !== undefined && this.#link === link) link.probe(this);
  }

  onLinkClosed(link: Link, reason: string): void {
    if (link !== this.#link) return;
    this.#link = undefined;
    this.context.log.debug({ remote: link.votesLane.remote, reason }, 'link closed');
    this.#owner.onLinkClosed(link, reason);
    const held = this.#heldHello;
    if (held === undefined) return;
    this.#heldHello = undefined;
    this.#acceptLink(held.connection, held.hello);
  }

  checkBulkHandshake(link: Link, bulk: Connection, reply: Handshake): string | undefined {
    if (reply.kind === 'refusal') {
      return `refused by ${bulk.remote}: ${refusalReasonOf(reply.reason) ?? reply.reason}`;
    }
    if (reply.processId !== this.processId) return 'the bulk lane reached a different process';
    if (bulk.security?.fingerprint !== link.votesLane.security?.fingerprint)
      return 'the two lanes have different certificates';
    return checkWelcome(reply, { lane: 'bulk', number: link.number });
  }

  onIncomingJoin(join: IncomingJoin): void {
    this.#owner.onIncomingJoin(join);
  }

  // Inbound connections.

  #onBulkHello(connection: Connection, hello: Handshake): void {
    const link = this.#link;
    const matches = link?.isOutbound === false && link.isAwaitingBulk && link.number === hello.link;
    if (link === undefined || !matches) {
      refuseConnection(connection, hello, 'no-such-link', this.#owner.linkDeps);
      return;
    }
    link.attachBulk(connection);
    this.#sendWelcome(connection, hello, link);
    link.markUp();
  }

  #holdHello(connection: Connection, hello: Handshake): void {
    this.#heldHello?.connection.close();
    const deadlineMs = connection.openedAtMs + this.context.settings.handshakeTimeoutMs;
    this.#heldHello = { connection, hello, deadlineMs };
    if (this.#link?.isUp === true) this.#link.probe(this);
  }

  #acceptLink(votes: Connection, hello: Handshake): void {
    this.#sendWelcome(votes, hello, this.#createLink('inbound', votes, hello.link));
  }

  #createLink(direction: 'outbound' | 'inbound', votes: Connection, number: number): Link {
    invariant(() => this.#link === undefined, 'peering-6: there is at most one link to a process');
    const link = new Link(direction, votes, number, this);
    this.#link = link;
    return link;
  }

  #sendWelcome(connection: Connection, hello: Handshake, link: Link): void {
    const { lane, link: number, frameBytesMax } = hello;
    const { limits } = this.#owner.linkDeps;
    const reply = createHandshake(this.context, limits, { kind: 'welcome', lane, link: number });
    connection.sendHandshake(encodeHandshake(reply));
    connection.startFraming(frameBytesMax, link.channelEvents);
  }

  #dropHeldHello(): Connection | undefined {
    const connection = this.#heldHello?.connection;
    this.#heldHello = undefined;
    this.#link?.cancelProbe(this);
    return connection;
  }
}
