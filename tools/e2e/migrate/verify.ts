/** Reads the state of a server after a membership change. */
import { connectAndSend } from '../../cluster/connection.ts';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';

const keysPerRequest = 1_000;

/** Counts the keys that are missing or wrong. Each key is expected to hold its own name. */
export async function countMissingKeys(
  server: ServerProcess,
  keys: readonly string[],
): Promise<number> {
  let missing = 0;
  for (let offset = 0; offset < keys.length; offset += keysPerRequest) {
    const batch = keys.slice(offset, offset + keysPerRequest);
    const values = await connectAndSend(server.endpoint, ['MGET', ...batch], hangTimeoutMs);
    if (!Array.isArray(values)) throw new Error(`unexpected MGET reply: ${JSON.stringify(values)}`);
    missing += batch.filter((key, i) => values[i] !== key).length;
  }
  return missing;
}

/** Saves a snapshot and returns its slot and digest, which covers all replicated state. */
export async function fetchSnapshotDigest(
  server: ServerProcess,
): Promise<{ slot: number; digest: string }> {
  return (await server.call('snapshot.save')).meta;
}
