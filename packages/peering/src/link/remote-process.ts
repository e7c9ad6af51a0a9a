import { invariant } from '@rsl/contracts';
import type { HostPort } from '../address.ts';
import type { IncomingJoin, ProbeOwner } from './channel.ts';
import type { Connection } from '../connection/connection.ts';
import type { ConnectionOwner } from '../connection/connection-owner.ts';
import { encodeHandshake, type Handshake, refusalReasonOf } from '../connection/handshake.ts';
import { createHandshake, type LinkDeps, refuseConnection, checkWelcome } from './admission.ts';
import { Link, type LinkOwner } from './link.ts';
import type { TransportContext } from '../connection/context.ts';
import { dialLane } from './dialer.ts';

/** A hello that waits until it is clear whether the link lives. */
interface Candidate {
  readonly connection: Connection;
  readonly hello: Handshake;
  readonly deadlineMs: number;
}

/** What a neighbour tells its transport. */
export interface RemoteProcessOwner {
  readonly linkDeps: LinkDeps;
  onLinkUp(link: Link): void;
  onLinkClosed(link: Link): void;
  onIncomingJoin(offer: IncomingJoin): void;
}

/**
 * Another process, and the link to it. One stands between two processes, whoever dials, and
 * carries all groups that both have:
 *
 * 1. Each side dials every address that one of its groups needs and that is not known to lead to
 *    a link, at once and then after growing waits. Frames go both ways over any link.
 * 2. The side that dials opens the votes lane, and once that is welcomed, the bulk lane. A link is
 *    decided by its votes lane alone; the bulk lane follows it or dies with it.
 * 3. A hello is welcomed if there is no link to its process. Nobody knows whom an address leads to
 *    before the answer, so two who dial at once may welcome each other. Then both know both
 *    processes, and that of the greater name wins: the lesser drops its own, which has no bulk
 *    lane yet, and the greater drops the other's.
 * 4. A hello that comes while a link stands means that its process has another address of ours, or
 *    has lost the link and we have not noticed. It waits, and the link is asked for a sign of
 *    life: if it answers, the hello is refused as connected, and whoever said it knows now where
 *    its address leads; if it does not, in `probeTimeoutMs`, or breaks, the hello is welcomed.
 */
export class RemoteProcess implements ConnectionOwner<Connection>, LinkOwner, ProbeOwner {
  /** The name of its life. */
  readonly processId: string;
  readonly #host: RemoteProcessOwner;
  #link: Link | undefined;
  #candidate: Candidate | undefined;

  constructor(process: string, host: RemoteProcessOwner) {
    this.processId = process;
    this.#host = host;
  }

  get context(): TransportContext {
    return this.#host.linkDeps.context;
  }

  get link(): Link | undefined {
    return this.#link;
  }

  /** Nothing is known of it that is worth keeping. */
  get isUnused(): boolean {
    return this.#link === undefined && this.#candidate === undefined;
  }

  /** It has dialed us. */
  onHello(connection: Connection, hello: Handshake): void {
    connection.owner = this;
    if (hello.lane === 'bulk') this.#offeredBulk(connection, hello);
    else if (this.#link === undefined) this.#welcome(connection, hello);
    else this.#wait(connection, hello);
  }

  /** It has welcomed our votes lane; gives the link that stands now. */
  onWelcome(votes: Connection, welcome: Handshake, address: HostPort): Link {
    const standing = this.#link;
    if (
      standing !== undefined &&
      !standing.isOutbound &&
      this.context.processId() < this.processId
    ) {
      votes.close();
      if (standing.isUp) standing.probe(this);
      return standing;
    }
    // What waits goes on waiting, for the new one.
    const candidate = this.#candidate;
    this.#candidate = undefined;
    standing?.abort('its other side has welcomed another one');
    this.#candidate = candidate;
    // The other side is up before we are; what it sends on this lane has to wait for the other.
    const link = this.#begin('outbound', votes, welcome.link);
    votes.startFrames(welcome.frameBytesMax, link.onControl);
    votes.pause();
    link.bulk = dialLane(address, 'bulk', link.number, this.#host.linkDeps, link);
    return link;
  }

  tick(): void {
    const { nowMs } = this.context.time;
    this.#link?.tick(nowMs);
    if (this.#candidate !== undefined && nowMs >= this.#candidate.deadlineMs) {
      this.#dropCandidate()?.closeGracefully();
    }
  }

  /** Sends what is queued, then closes. */
  close(): void {
    this.#candidate?.connection.close();
    this.#link?.closeGracefully();
    this.#candidate = this.#link = undefined;
  }

  // What a connection that waits says to its owner.

  onHandshake(): void {}

  onFrame(): void {}

  onClose(connection: Connection): void {
    if (connection === this.#candidate?.connection) this.#dropCandidate();
  }

  // What a link says.

  /** Of the link: it lives. */
  onAlive(): void {
    const candidate = this.#candidate;
    if (candidate === undefined) return;
    this.#candidate = undefined;
    refuseConnection(candidate.connection, candidate.hello, 'connected', this.#host.linkDeps);
  }

  onLinkUp(link: Link): void {
    const { counters, log } = this.context;
    counters.increment('links');
    log.debug({ remote: link.votes.remote, dialed: link.isOutbound }, 'a link is up');
    this.#host.onLinkUp(link);
    if (this.#candidate !== undefined && this.#link === link) link.probe(this);
  }

  onLinkClosed(link: Link, why: string): void {
    if (link !== this.#link) return;
    this.#link = undefined;
    this.context.log.debug({ remote: link.votes.remote, why }, 'a link has ended');
    this.#host.onLinkClosed(link);
    const candidate = this.#candidate;
    if (candidate === undefined) return;
    this.#candidate = undefined;
    this.#welcome(candidate.connection, candidate.hello);
  }

  checkBulkHandshake(link: Link, bulk: Connection, greeting: Handshake): string | undefined {
    if (greeting.kind === 'refusal') {
      return `${bulk.remote} refused: ${refusalReasonOf(greeting.reason) ?? greeting.reason}`;
    }
    if (greeting.processId !== this.processId) return 'another process answered on the bulk lane';
    return checkWelcome(greeting, { lane: 'bulk', number: link.number });
  }

  onIncomingJoin(offer: IncomingJoin): void {
    this.#host.onIncomingJoin(offer);
  }

  // Being dialed.

  #offeredBulk(connection: Connection, hello: Handshake): void {
    const link = this.#link;
    const fits = link?.isOutbound === false && link.isAwaitingBulk && link.number === hello.link;
    if (link === undefined || !fits) {
      refuseConnection(connection, hello, 'no-such-link', this.#host.linkDeps);
      return;
    }
    link.bulk = connection;
    this.#sayWelcome(connection, hello, link);
    link.markUp();
  }

  #wait(connection: Connection, hello: Handshake): void {
    this.#candidate?.connection.close();
    const { time, settings } = this.context;
    const deadlineMs = time.nowMs + settings.handshakeTimeoutMs;
    this.#candidate = { connection, hello, deadlineMs };
    if (this.#link?.isUp === true) this.#link.probe(this);
  }

  #welcome(votes: Connection, hello: Handshake): void {
    this.#sayWelcome(votes, hello, this.#begin('inbound', votes, hello.link));
  }

  #begin(whose: 'outbound' | 'inbound', votes: Connection, number: number): Link {
    invariant(() => this.#link === undefined, 'peering-6 one link to a process');
    const { time, settings } = this.context;
    const link = new Link(whose, votes, number, this, time.nowMs + settings.handshakeTimeoutMs);
    this.#link = link;
    return link;
  }

  /** Says yes; frames may follow. */
  #sayWelcome(connection: Connection, hello: Handshake, link: Link): void {
    const { lane, link: number, frameBytesMax } = hello;
    const { limits } = this.#host.linkDeps;
    const answer = createHandshake(this.context, limits, { kind: 'welcome', lane, link: number });
    connection.sendHandshake(encodeHandshake(answer));
    connection.startFrames(frameBytesMax, link.onControl);
  }

  #dropCandidate(): Connection | undefined {
    const connection = this.#candidate?.connection;
    this.#candidate = undefined;
    this.#link?.cancelProbe(this);
    return connection;
  }
}
