/**
 * Manages a transport's links. A link is a pair of connections (lanes) to another process, one for
 * votes and one for bulk data. There is one Dialer per address and one RemoteProcess per process.
 */
import { formatAddress, type HostPort } from '../address.ts';
import type { IncomingJoin } from './channel.ts';
import type { Connection } from '../connection/connection.ts';
import type { Handshake } from '../connection/handshake.ts';
import type { LinkDeps } from './admission.ts';
import type { Link } from './link.ts';
import { LinkRenewal } from './link-renewal.ts';
import { RemoteProcess, type RemoteProcessOwner } from './remote-process.ts';
import { Dialer, type DialerOwner, type DialerSubscriber } from './dialer.ts';

export interface Tickable {
  tick(): 'idle' | 'active';
}

/** The reconnect backoff is reset after a connection that stayed up for this long. */
export const stableAfterMs = 1_000;

/**
 * Returns the map key for a remote process. The key includes the certificate's fingerprint, so that
 * a peer with a false process ID cannot disturb a link that uses another certificate.
 */
const processKeyOf = (processId: string, { security }: Connection): string =>
  `${processId} ${security?.fingerprint}`;

export class LinkManager implements RemoteProcessOwner, DialerOwner {
  readonly linkDeps: LinkDeps;
  readonly onIncomingJoin: (join: IncomingJoin) => void;
  readonly tlsRenewal: LinkRenewal;
  readonly #processes = new Map<string, RemoteProcess>();
  readonly #dialers = new Map<string, Dialer>();
  readonly #ticking = new Set<Tickable>();

  constructor(linkDeps: LinkDeps, onIncomingJoin: (join: IncomingJoin) => void) {
    this.linkDeps = linkDeps;
    this.onIncomingJoin = onIncomingJoin;
    this.tlsRenewal = new LinkRenewal(linkDeps.context, this.#processes);
  }

  /** Returns the shared dialer for an address. Call its `unsubscribe` when done with it. */
  acquireDialer(address: HostPort, subscriber: DialerSubscriber): Dialer {
    const key = formatAddress(address);
    const dialer = this.#dialers.get(key) ?? new Dialer(address, this);
    this.#dialers.set(key, dialer);
    dialer.subscribe(subscriber);
    return dialer;
  }

  /** Takes over an inbound connection whose first handshake message (`hello`) is valid. */
  onHello(connection: Connection, hello: Handshake): void {
    this.#getOrAddProcess(hello.processId, connection).onHello(connection, hello);
  }

  /** Calls `target.tick()` on every tick, until it returns 'idle'. */
  scheduleTicks(target: Tickable): void {
    this.#ticking.add(target);
  }

  tick(): void {
    for (const [key, dialer] of this.#dialers) {
      if (dialer.isInUse) dialer.tick();
      else this.#dialers.delete(key);
    }
    for (const [key, remote] of this.#processes) {
      remote.tick();
      if (remote.isUnused) this.#processes.delete(key);
    }
    this.tlsRenewal.tick();
    for (const target of this.#ticking) if (target.tick() === 'idle') this.#ticking.delete(target);
  }

  /** Closes every link after sending its queued data. */
  close(): void {
    for (const dialer of this.#dialers.values()) dialer.cancelAttempt();
    for (const remote of this.#processes.values()) remote.close();
    this.tlsRenewal.stop();
    this.#dialers.clear();
    this.#processes.clear();
  }

  // The callbacks of `DialerOwner` and `RemoteProcessOwner`.

  /** Takes over an outbound connection whose `hello` was answered with a valid `welcome`. */
  onWelcome(voteLane: Connection, welcome: Handshake, address: HostPort): Link {
    return this.#getOrAddProcess(welcome.processId, voteLane).onWelcome(voteLane, welcome, address);
  }

  findLinkTo(processId: string, connection: Connection): Link | undefined {
    return this.#processes.get(processKeyOf(processId, connection))?.link;
  }

  onLinkUp(link: Link): void {
    for (const dialer of this.#dialers.values()) dialer.onLinkUp(link);
  }

  onLinkClosed(link: Link, reason: string): void {
    const uptimeMs = link.uptimeMs(this.linkDeps.context.time.nowMs);
    const outcome = uptimeMs >= stableAfterMs ? 'stable' : 'failed';
    for (const dialer of this.#dialers.values()) dialer.onLinkClosed(link, outcome, reason);
  }

  #getOrAddProcess(processId: string, connection: Connection): RemoteProcess {
    const key = processKeyOf(processId, connection);
    const existing = this.#processes.get(key);
    if (existing !== undefined) return existing;
    const remote = new RemoteProcess(processId, this);
    this.#processes.set(key, remote);
    return remote;
  }
}
