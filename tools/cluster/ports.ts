/** Finds free ports on localhost, so that several clusters can run at the same time. */
import { randomInt } from 'node:crypto';
import getPort from 'get-port';

// Below the ephemeral range: an outgoing connection must not take the port of a killed server.
const [portMin, portMax] = [10_000, 32_000];
const attemptsMax = 100;

/** Returns the first of `count` consecutive free ports. */
export async function freePortRange(count: number): Promise<number> {
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const first = randomInt(portMin, portMax - count);
    if (await areFree(first, count)) return first;
  }
  throw new Error(`Cannot find ${count} consecutive free ports between ${portMin} and ${portMax}.`);
}

/** Returns a function that replaces each fixed port of the examples `texts` with a free one. */
export async function createPortReplacer(
  texts: Iterable<string>,
): Promise<(text: string) => string> {
  const port = /(?<=127\.0\.0\.1:)\d{4,5}\b|(?<=\.listen\()\d{4,5}(?=,)/g;
  const ports = [...new Set([...texts].join('\n').match(port))];
  const first = await freePortRange(ports.length);
  return (text) => text.replace(port, (written) => String(first + ports.indexOf(written)));
}

async function areFree(first: number, count: number): Promise<boolean> {
  for (let port = first; port < first + count; port += 1) {
    if ((await getPort({ port, host: '127.0.0.1', reserve: true })) !== port) return false;
  }
  return true;
}
