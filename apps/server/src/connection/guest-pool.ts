/**
 * Limits the number and the lifetime of *guests*: connections that have not yet authenticated.
 * Guests do not count towards `--max-connections`, so they cannot crowd out other clients.
 */
import type { Socket } from 'node:net';
import type { ClientLimits } from '../client-limits.ts';

type GuestLimits = Pick<ClientLimits, 'guestMsMax' | 'guestsMax'>;

/** The server also keeps its surplus connections, those beyond its limits, in such pools. */
export class GuestPool {
  readonly #limits: GuestLimits;
  readonly #onExpelled: (socket: Socket, reason: string) => void;
  readonly #guests = new Map<Socket, { readonly host: string; readonly timer: NodeJS.Timeout }>();
  /** Each set is in the order of arrival. */
  readonly #byHost = new Map<string, Set<Socket>>();

  /** `onExpelled` must close the socket. */
  constructor(limits: GuestLimits, onExpelled: (socket: Socket, reason: string) => void) {
    this.#limits = limits;
    this.#onExpelled = onExpelled;
  }

  /** A socket that is already a guest keeps its deadline. */
  add(socket: Socket): void {
    if (this.#guests.has(socket)) return;
    const { guestMsMax, guestsMax } = this.#limits;
    const host = socket.remoteAddress ?? '';
    const reason = `it did not authenticate within ${guestMsMax} ms`;
    const timer = setTimeout(() => this.#expel(socket, reason), guestMsMax);
    this.#guests.set(socket, { host, timer });
    this.#byHost.set(host, (this.#byHost.get(host) ?? new Set<Socket>()).add(socket));
    if (this.#guests.size > guestsMax) this.#expelOneOfBusiestHost();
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

  /** Refusing the newest guest instead would let idle connections lock out every new client. */
  #expelOneOfBusiestHost(): void {
    let busiest = new Set<Socket>();
    for (const sockets of this.#byHost.values()) if (sockets.size > busiest.size) busiest = sockets;
    const [oldest] = busiest;
    const reason = `more than ${this.#limits.guestsMax} clients are waiting to authenticate`;
    if (oldest !== undefined) this.#expel(oldest, reason);
  }

  #expel(socket: Socket, reason: string): void {
    this.delete(socket);
    this.#onExpelled(socket, reason);
  }
}
