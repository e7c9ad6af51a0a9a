/** A simulated IP network and its name service. Faults change the `Link` between two hosts. */
import type { SeededRandom } from '@rsl/testing';
import { systemError } from './errors.ts';
import { Bandwidth, Link, type NetworkHost } from './link.ts';
import type { TcpConnection, TcpListener, TcpNetwork, TcpOwner } from './tcp.ts';
import type { SimWorld } from './world.ts';

/** The answer to a lookup: an address, or else an error code, after `delayMs`. */
export interface NameAnswer {
  readonly ip: string | undefined;
  readonly code?: string;
  readonly delayMs: number;
}

export class SimNetwork implements TcpNetwork {
  readonly world: SimWorld;
  readonly random: SeededRandom;
  readonly hosts: NetworkHost[] = [];
  /** The servers that listen, by `ip:port` or by the file of their Unix domain socket. */
  readonly servers = new Map<unknown, TcpListener>();
  readonly connections = new Set<TcpConnection>();
  /** The name server's records. */
  readonly ipsByName = new Map<string, string>();
  readonly #links = new Map<NetworkHost, { shared: Bandwidth; to: Map<NetworkHost, Link> }>();
  #lastPort = 32_767;
  /** The bytes that the two kernels buffer for one direction of a connection. */
  socketBufferBytes = 4 * 1024 * 1024;
  /** The chance, in percent, that a read returns only a part of what has arrived. */
  splitReadPercent = 0;
  /** Returns the one-way latency of a packet that is sent now. */
  latencyMs: (from: NetworkHost) => number = () => 0.1;
  /** Lets a fault change what `host` is told about `name`. */
  distortAnswer: (host: NetworkHost, name: string, answer: NameAnswer) => NameAnswer = (_, __, a) =>
    a;

  constructor(world: SimWorld, random: SeededRandom) {
    this.world = world;
    this.random = random;
  }

  link(from: NetworkHost, to: NetworkHost): Link {
    let links = this.#links.get(from);
    if (links === undefined)
      this.#links.set(from, (links = { shared: new Bandwidth(), to: new Map() }));
    let link = links.to.get(to);
    if (link === undefined) links.to.set(to, (link = new Link(links.shared)));
    return link;
  }

  /** True if a small packet that is sent now would arrive. */
  reaches(from: NetworkHost, to: NetworkHost): boolean {
    return to.isPoweredOn && this.link(from, to).cutUntilMs <= this.world.nowMs;
  }

  /** Ends the faults of all links, except for changes of bandwidth. */
  healLinks(): void {
    for (const { to } of this.#links.values()) {
      for (const link of to.values()) {
        link.cutUntilMs = link.slowUntilMs = 0;
        link.dropsDialsUntilMs = link.dropsLargePacketsUntilMs = 0;
      }
    }
  }

  /** Lets the host's next write start at once, whatever bandwidth it has reserved. */
  cancelReservations(from: NetworkHost): void {
    const links = this.#links.get(from);
    links?.shared.cancelReservations();
    for (const { bandwidth } of links?.to.values() ?? []) bandwidth.cancelReservations();
  }

  nextEphemeralPort(): number {
    this.#lastPort = this.#lastPort === 60_999 ? 32_768 : this.#lastPort + 1;
    return this.#lastPort;
  }

  lookUp(process: TcpOwner, name: string, done: (error: Error | null, ip: string) => void): void {
    const correct = { ip: this.ipsByName.get(name), delayMs: 0.3 };
    const { code = 'ENOTFOUND', delayMs, ip } = this.distortAnswer(process.host, name, correct);
    process.schedule(delayMs, () =>
      done(ip === undefined ? systemError(code, 'getaddrinfo', name) : null, ip ?? ''),
    );
  }
}
