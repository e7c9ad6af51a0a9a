/**
 * Kills the holder of a lock. Its session expires, another client acquires the lock, and a late
 * write with the old fencing token is rejected.
 */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, startNode } from '@rsl/node';
import getPort from 'get-port';
import { lockService } from './locks.ts';

// In production, each node is a separate process.
const folder = await mkdtemp(join(tmpdir(), 'rsl-lock-service-'));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;
const members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
const start = (id: number) =>
  startNode({ machine: lockService, id, members, dataDir: join(folder, `${id}`) });
const nodes = await Promise.all([start(1), start(2), start(3)]);
const [node] = nodes;
await node.createGroup();
const addresses = Object.values(members);

/** The resource that the lock protects. It checks the fencing token of every request. */
const printer = {
  highestToken: 0,
  print(token: number, text: string): void {
    if (token < this.highestToken) throw new Error(`stale token ${token}`);
    this.highestToken = token;
    console.log(text);
  },
};

// Another process acquires the lock, so this client cannot.
const holder = fork(join(import.meta.dirname, 'holder.js'), addresses);
const [{ token: staleToken }] = (await once(holder, 'message')) as [{ token: number }];
const client = connect<typeof lockService>({ addresses });
assert.equal(await client.commands.acquire('printer'), undefined);

// The lock is released in the slot in which the session of the killed holder expires.
holder.kill('SIGKILL');
for await (const isHeld of client.watch.isHeld('printer')) if (!isHeld) break;

const token = await client.commands.acquire('printer');
assert.ok(token !== undefined && token > staleToken);
printer.print(token, `printed with token ${token}; the holder of token ${staleToken} was killed`);
assert.throws(() => printer.print(staleToken, 'never printed'), /stale token/);

// Closing a client ends its session, which releases its locks immediately.
await client.close();
assert.equal(await node.queries.isHeld('printer'), false);

await Promise.all(nodes.map((member) => member.close()));
await rm(folder, { recursive: true });
