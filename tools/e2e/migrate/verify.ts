// Reads the state of a server after a membership change.
import { connectAndSend } from '../../cluster/connection.ts';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';

const keysAtATime = 1_000;

/** How many of these keys the server does not have, each with itself as its value. */
export async function countMissingKeys(
  server: ServerProcess,
  keys: readonly string[],
): Promise<number> {
  let missing = 0;
  for (let at = 0; at < keys.length; at += keysAtATime) {
    const some = keys.slice(at, at + keysAtATime);
    const found = await connectAndSend(server.endpoint, ['MGET', ...some], hangTimeoutMs);
    if (!Array.isArray(found)) throw new Error(`MGET: ${JSON.stringify(found)}`);
    missing += some.filter((key, i) => found[i] !== key).length;
  }
  return missing;
}

/** The slot that it has come to, and the digest of everything that executing has made. */
export async function fetchSnapshotDigest(
  server: ServerProcess,
): Promise<{ slot: number; digest: string }> {
  const saved = await connectAndSend(server.endpoint, ['RSL.SNAPSHOT', 'SAVE'], hangTimeoutMs);
  if (typeof saved !== 'string') throw new Error(`SAVE: ${JSON.stringify(saved)}`);
  return (JSON.parse(saved) as { meta: { slot: number; digest: string } }).meta;
}
