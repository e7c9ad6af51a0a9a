/** Ports for servers that must know their own and their peers' ports before they listen. */
import { randomInt } from 'node:crypto';
import getPort, { portNumbers } from 'get-port';

/**
 * Stays below the ephemeral range, where an outgoing connection could take the port first. The
 * random start makes collisions between concurrent test processes unlikely.
 */
export const freePort = (): Promise<number> =>
  getPort({ host: '127.0.0.1', port: portNumbers(randomInt(10_000, 32_000), 32_767) });
