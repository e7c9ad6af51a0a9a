/** Skips a test if the machine lacks the loopback address that it needs. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { TestContext } from 'vitest';

/** macOS has no 127.0.0.2 by default, and many containers have no ::1. */
export async function skipUnlessAddressAvailable(
  host: string,
  { skip }: TestContext,
): Promise<void> {
  const server = createServer().listen(0, host);
  await once(server, 'listening').catch(() => skip(`this machine cannot listen on ${host}`));
  await once(server.close(), 'close');
}
