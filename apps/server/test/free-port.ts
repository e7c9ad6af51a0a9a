/** Ports for servers that must know their own and their peers' ports before they listen. */
import { randomInt } from 'node:crypto';
import getPort, { portNumbers } from 'get-port';

/**
 * Stays below the ephemeral range, where an outgoing connection could take the port first. Up to
 * eight test workers get separate ranges, because a port is unbound while its owner restarts.
 */
export function freePort(): Promise<number> {
  const first = 10_000 + 2_800 * (Number(process.env['VITEST_POOL_ID'] ?? 0) % 8);
  const port = portNumbers(randomInt(first, first + 2_700), first + 2_799);
  return getPort({ host: '127.0.0.1', port });
}
