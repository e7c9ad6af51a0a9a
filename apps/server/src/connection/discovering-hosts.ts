/**
 * Recognizes the clients that can fail over. A server names only itself in reply to SENTINEL and
 * CLUSTER, so such a client connects just after its host has received that reply.
 *
 * These clients look for another server only when their connection closes. A server that is cut off
 * from its group therefore disconnects them instead of replying with errors.
 */
import { isRslError } from '@rsl/core';

/** How long after the reply a connection from the same host counts as its result. */
const windowMs = 5_000;
const hostsMax = 4_096;

export class DiscoveringHosts {
  /** When each host last received this server's address, oldest first. */
  readonly #repliedAtMs = new Map<string, number>();

  /** `address` is the client's `host:port`. */
  add(address: string): void {
    const host = hostOf(address);
    this.#repliedAtMs.delete(host);
    this.#repliedAtMs.set(host, performance.now());
    const [oldest = ''] = this.#repliedAtMs.keys();
    if (this.#repliedAtMs.size > hostsMax) this.#repliedAtMs.delete(oldest);
  }

  /** Whether a connection that opens now from `address` is the result of discovery. */
  has(address: string): boolean {
    return performance.now() - (this.#repliedAtMs.get(hostOf(address)) ?? -Infinity) < windowMs;
  }
}

const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));

const localFailures = ['RSL_NOT_LEADER', 'RSL_OUTCOME_UNKNOWN', 'RSL_CLOSED', 'RSL_DIVERGED'];

/** Whether the error concerns this server rather than the command, so another server may work. */
export const isLocalFailure = (error: unknown): boolean =>
  isRslError(error) && localFailures.includes(error.code);
