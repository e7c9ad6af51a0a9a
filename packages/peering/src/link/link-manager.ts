import type { HostPort } from '../address.ts';
import type { IncomingJoin } from './channel.ts';
import type { Connection } from '../connection/connection.ts';
import type { Handshake } from '../connection/handshake.ts';
import type { LinkDeps } from './admission.ts';
import type { Link } from './link.ts';
import { RemoteProcess, type RemoteProcessOwner } from './remote-process.ts';
import { Dialer, type DialerOwner, type DialerSubscriber, dialerKeyOf } from './dialer.ts';

/** Whoever may have something to do as time passes. */
export interface Tickable {
  tick(): 'idle' | 'active';
}

/** A link that lasted so long is no failure when it breaks. */
export const stableAfterMs = 1_000;

/** All other processes that a transport has links with, and the ways to them. */
export class LinkManager implements RemoteProcessOwner, DialerOwner {
  readonly linkDeps: LinkDeps;
  readonly onIncomingJoin: (offer: IncomingJoin) => void;
  readonly #neighbours = new Map<string, RemoteProcess>();
  readonly #ways = new Map<string, Dialer>();
  readonly #restless = new Set<Tickable>();

  constructor(linking: LinkDeps, offered: (offer: IncomingJoin) => void) {
    this.linkDeps = linking;
    this.onIncomingJoin = offered;
  }

  /** The way to an address, the same for all who name it alike; it is kept for its user. */
  acquireDialer(address: HostPort, user: DialerSubscriber): Dialer {
    const name = dialerKeyOf(address);
    const way = this.#ways.get(name) ?? new Dialer(address, this);
    this.#ways.set(name, way);
    way.retain(user);
    return way;
  }

  /** A process has dialed us, and may. */
  onHello(connection: Connection, hello: Handshake): void {
    this.#neighbour(hello.processId).onHello(connection, hello);
  }

  /** Ticks it from now on, until it has nothing more to do. */
  scheduleTicks(ticked: Tickable): void {
    this.#restless.add(ticked);
  }

  tick(): void {
    for (const [name, way] of this.#ways) {
      if (way.isInUse) way.tick();
      else this.#ways.delete(name);
    }
    for (const [process, neighbour] of this.#neighbours) {
      neighbour.tick();
      if (neighbour.isUnused) this.#neighbours.delete(process);
    }
    for (const ticked of this.#restless)
      if (ticked.tick() === 'idle') this.#restless.delete(ticked);
  }

  /** Sends what is queued, then closes every link. */
  close(): void {
    for (const way of this.#ways.values()) way.close();
    for (const neighbour of this.#neighbours.values()) neighbour.close();
    this.#ways.clear();
    this.#neighbours.clear();
  }

  // What ways and neighbours say.

  onWelcome(votes: Connection, welcome: Handshake, address: HostPort): Link {
    return this.#neighbour(welcome.processId).onWelcome(votes, welcome, address);
  }

  linkTo(process: string): Link | undefined {
    return this.#neighbours.get(process)?.link;
  }

  onLinkUp(link: Link): void {
    for (const way of this.#ways.values()) way.onLinkUp(link);
  }

  onLinkClosed(link: Link): void {
    const lasted =
      link.uptimeMs(this.linkDeps.context.time.nowMs) >= stableAfterMs ? 'stable' : 'failed';
    for (const way of this.#ways.values()) way.onLinkClosed(link, lasted);
  }

  #neighbour(process: string): RemoteProcess {
    const known = this.#neighbours.get(process);
    if (known !== undefined) return known;
    const neighbour = new RemoteProcess(process, this);
    this.#neighbours.set(process, neighbour);
    return neighbour;
  }
}
