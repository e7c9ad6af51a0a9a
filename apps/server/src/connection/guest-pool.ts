/**
 * Limits the number and the lifetime of *guests*: connections that do not count towards
 * `--max-connections`, such as those that have not yet authenticated.
 */
import type { Socket } from 'node:net';
import { descriptorBudget } from '@rsl/transport-tcp';
import type { ClientLimits } from '../client-limits.ts';

type GuestLimits = Pick<ClientLimits, 'guestMsMax' | 'guestsMax'>;

/** A set of guest sockets, with limits on its size and on how long each socket may stay. */
export class SocketPool {
  readonly #limits: GuestLimits;
  readonly #onExpelled: (socket: Socket, reason: string) => void;
  readonly #guests = new Map<Socket, { readonly host: string; readonly timer: NodeJS.Timeout }>();
  /** The sockets from each remote host, oldest first. */
  readonly #byHost = new Map<string, Set<Socket>>();
  readonly #loggingIn = new WeakSet<Socket>();

  /** `onExpelled` must close the socket. */
  constructor(limits: GuestLimits, onExpelled: (socket: Socket, reason: string) => void) {
    this.#limits = limits;
    this.#onExpelled = onExpelled;
  }

  /** Adds a socket and starts its timeout. Does nothing if the socket is already in the pool. */
  add(socket: Socket): void {
    if (this.#guests.has(socket)) return;
    const { guestMsMax, guestsMax } = this.#limits;
    const host = socket.remoteAddress ?? '';
    this.#guests.set(socket, { host, timer: this.#expelAfter(socket, guestMsMax) });
    this.#byHost.set(host, (this.#byHost.get(host) ?? new Set<Socket>()).add(socket));
    if (this.#guests.size > guestsMax) this.#expelFromBusiestHost();
  }

  /** Notes that the socket awaits the check of its password or account, which may take seconds. */
  markLoggingIn(socket: Socket): void {
    this.#loggingIn.add(socket);
    descriptorBudget.markLoggingIn(socket);
  }

  delete(socket: Socket): void {
    const guest = this.#guests.get(socket);
    if (guest === undefined) return;
    clearTimeout(guest.timer);
    this.#guests.delete(socket);
    const sockets = this.#byHost.get(guest.host);
    sockets?.delete(socket);
    if (sockets?.size === 0) this.#byHost.delete(guest.host);
  }

  /**
   * Expels the oldest guest from the host with the most guests. Refusing the newest guest instead
   * would let idle connections lock out every new client. Guests that are logging in are skipped,
   * but at most half of the host's guests, so that wrong passwords cannot fill the pool.
   */
  #expelFromBusiestHost(): void {
    let busiest = new Set<Socket>();
    for (const sockets of this.#byHost.values()) if (sockets.size > busiest.size) busiest = sockets;
    const reason = `more than ${this.#limits.guestsMax} clients are waiting to authenticate`;
    let skipsLeft = Math.floor(busiest.size / 2);
    for (const socket of busiest)
      if (!this.#loggingIn.has(socket) || skipsLeft-- === 0) return this.#expel(socket, reason);
  }

  #expelAfter(socket: Socket, timeoutMs: number): NodeJS.Timeout {
    const reason = `it did not authenticate within ${timeoutMs} ms`;
    return setTimeout(() => this.#expel(socket, reason), timeoutMs);
  }

  #expel(socket: Socket, reason: string): void {
    this.delete(socket);
    this.#onExpelled(socket, reason);
  }
}
