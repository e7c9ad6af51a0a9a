/**
 * Kills the holder of a lock. Its session expires, another client acquires the lock, and a late
 * write with the old fencing token is rejected.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startReplica } from '@rsl/core';
import { type Client, connectClient, serveClients } from '@rsl/core/client';
import { MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';
import { tcpConnector, tcpListener } from '@rsl/transport-tcp';
import { type Command, createLockService } from './locks.ts';

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({
  id,
  addresses: { memory: `replica-${id}`, client: `127.0.0.1:${7300 + id}` },
}));
const replicas = await Promise.all(
  members.map(({ id, addresses }) =>
    startReplica({
      group: 'locks',
      self: id,
      stateMachine: createLockService(),
      log: memoryLog(),
      transport: memoryTransport(network, addresses.memory),
    }),
  ),
);
await replicas[0]?.bootstrap(members);
const addresses = members.map(({ addresses: { client } }) => client);
const servers = await Promise.all(
  replicas.map((replica, i) => serveClients(replica, { listen: tcpListener(addresses[i] ?? '') })),
);

/** The resource that the lock protects. It checks the fencing token of every request. */
const printer = {
  highestToken: 0,
  print(token: number, text: string): void {
    if (token < this.highestToken) throw new Error(`stale token ${token}`);
    this.highestToken = token;
    console.log(text);
  },
};

const connect = (): Client<Command, number | undefined> =>
  connectClient({
    group: 'locks',
    addresses,
    connector: tcpConnector(),
    codec: createLockService().codec,
  });

/** Polls until the lock is free. A real service would queue the waiters in the state machine. */
async function acquire(client: Client<Command, number | undefined>): Promise<number> {
  for (;;) {
    const token = await client.propose({ kind: 'acquire', name: 'printer' });
    if (token !== undefined) return token;
    await setTimeout(50);
  }
}

// Another process acquires the lock, so this client cannot.
const holder = spawn(process.execPath, [
  fileURLToPath(import.meta.resolve('./holder.js')),
  ...addresses,
]);
const [output] = (await once(holder.stdout, 'data')) as [Buffer];
const staleToken = Number(output.toString());
const client = connect();
assert.equal(await client.propose({ kind: 'acquire', name: 'printer' }), undefined);

// The lock is released when the session of the killed holder expires.
holder.kill('SIGKILL');
const token = await acquire(client);
assert.ok(token > staleToken);
printer.print(
  token,
  `printed with token ${token} after the holder of token ${staleToken} was killed`,
);
assert.throws(() => printer.print(staleToken, 'never printed'), /stale token/);

// Closing a client ends its session, which releases its locks immediately.
await client.close();
const nextClient = connect();
assert.ok((await acquire(nextClient)) > token);
await nextClient.close();
await Promise.all(servers.map((server) => server.close()));
await Promise.all(replicas.map((replica) => replica.close()));
