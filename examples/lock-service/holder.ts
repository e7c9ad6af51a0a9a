/** A client process that acquires the lock, prints its fencing token and never releases it. */
import { connectClient } from '@rsl/core/client';
import { tcpConnector } from '@rsl/transport-tcp';
import { type Command, createLockService } from './locks.ts';

const client = connectClient<Command, number | undefined>({
  group: 'locks',
  addresses: process.argv.slice(2),
  connector: tcpConnector(),
  codec: createLockService().codec,
  sessionTtlMs: 3_000,
});
const token = await client.propose({ kind: 'acquire', name: 'printer' });
process.stdout.write(`${token}\n`);
