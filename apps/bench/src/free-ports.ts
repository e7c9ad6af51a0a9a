/** Finds free TCP ports for processes that will listen on them later. */
import { randomInt } from 'node:crypto';
import getPort, { portNumbers } from 'get-port';

/** The range is below the ephemeral ports, so no outgoing connection can take a chosen port. */
const firstPort = 10_000;
const lastPort = 32_767;

/** Returns `count` free ports. Never returns the same port twice in one process. */
export async function findFreePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    ports.push(await getPort({ host: '127.0.0.1', port: candidates(), reserve: true }));
  }
  return ports;
}

export async function findFreeAddresses(count: number, host = '127.0.0.1'): Promise<string[]> {
  return (await findFreePorts(count)).map((port) => `${host}:${port}`);
}

/** Yields all ports from a random start, so that concurrent processes rarely pick the same port. */
function* candidates(): Generator<number> {
  const start = randomInt(firstPort, lastPort);
  yield* portNumbers(start, lastPort);
  yield* portNumbers(firstPort, start);
}
