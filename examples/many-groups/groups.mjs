// Counters, sharded by key over eight groups. Three hosts each run a member of every group.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { connect, startHost } from '@rsl/node';
import { counters } from './counters.mjs';

// The number of shards decides where each key lives, so it cannot change without moving keys.
const shards = Array.from({ length: 8 }, (_, i) => `shard-${i}`);
const members = { 1: '127.0.0.1:7101', 2: '127.0.0.1:7102', 3: '127.0.0.1:7103' };
const folder = mkdtempSync(join(tmpdir(), 'many-groups-'));

// In production, each host is a process on its own machine.
const hosts = await Promise.all(
  [1, 2, 3].map((id) => startHost({ id, members, dataDir: join(folder, `${id}`) })),
);

// Create each group once: start its node on every host, and call createGroup on one of them.
await Promise.all(
  shards.map(async (group) => {
    const nodes = await Promise.all(
      hosts.map((host) => host.startNode({ group, machine: counters })),
    );
    await nodes[0].createGroup();
  }),
);

// An application has one client for each shard, and picks one by a hash of the key.
const addresses = Object.values(members);
const clients = shards.map((group) => connect({ addresses, group }));
const clientOf = (key) => clients[crc32(key) % clients.length];

const keys = Array.from({ length: 100 }, (_, i) => `page-${i}`);
await Promise.all([...keys, 'page-7'].map((key) => clientOf(key).commands.increment(key)));
const keyCounts = await Promise.all(clients.map(({ queries }) => queries.keyCount()));
console.log('keys per shard:', keyCounts.join(' '));

// A host that restarts lists its groups, and starts their nodes again.
await hosts[0].close();
hosts[0] = await startHost({ id: 1, members, dataDir: join(folder, '1') });
await Promise.all(
  hosts[0].listGroups().map((group) => hosts[0].startNode({ group, machine: counters })),
);
assert.equal(await clientOf('page-7').queries.total('page-7'), 2);
await Promise.all(clients.map((client) => client.close()));

// Deleting a group on every host frees its memory and its disk space.
await Promise.all(hosts.map((host) => host.deleteGroup('shard-0')));
assert.deepEqual(hosts[0].listGroups(), shards.slice(1));
console.log('groups left:', hosts[0].listGroups().length);

await Promise.all(hosts.map((host) => host.close()));
rmSync(folder, { recursive: true });
