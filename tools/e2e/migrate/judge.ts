import { RespConnection } from '../../cluster/resp-connection.ts';
import type { Server } from '../../cluster/servers.ts';

const answerMs = 30_000;
const keysAtATime = 1_000;

/** How many of these keys the server does not have, each with itself as its value. */
export async function missingAt(server: Server, keys: readonly string[]): Promise<number> {
  const connection = await RespConnection.open(server.endpoint, answerMs);
  let missing = 0;
  for (let at = 0; at < keys.length; at += keysAtATime) {
    const some = keys.slice(at, at + keysAtATime);
    const found = await connection.call(['MGET', ...some], answerMs);
    if (!Array.isArray(found)) throw new Error(`MGET: ${JSON.stringify(found)}`);
    missing += some.filter((key, i) => found[i] !== key).length;
  }
  connection.close();
  return missing;
}

/** The slot that it has come to, and the digest of everything that executing has made. */
export async function digestOf(server: Server): Promise<{ slot: number; digest: string }> {
  const connection = await RespConnection.open(server.endpoint, answerMs);
  try {
    const saved = await connection.call(['RSL.SNAPSHOT', 'SAVE'], answerMs);
    if (typeof saved !== 'string') throw new Error(`SAVE: ${JSON.stringify(saved)}`);
    const { meta } = JSON.parse(saved) as { meta: { slot: number; digest: string } };
    return meta;
  } finally {
    connection.close();
  }
}
