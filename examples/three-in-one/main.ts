/** Runs three file-backed replicas in one process, stops the leader and restarts it. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Replica, startReplica, typed } from '@rsl/core';
import { MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import { fileLog } from '@rsl/log-file';

type Put = { readonly key: string; readonly value: string };

const folder = await mkdtemp(join(tmpdir(), 'rsl-three-in-one-'));
const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `replica-${id}` } }));
const states = new Map<number, Map<string, string>>();
const running = new Map<number, Replica<Put, number>>();

/** In production, each process starts one replica like this, but with a TCP transport. */
async function start(id: number): Promise<Replica<Put, number>> {
  const state = new Map<string, string>();
  states.set(id, state);
  const stateMachine = typed<Put, number, [string, string][]>({
    execute: ({ key, value }) => state.set(key, value).size,
    snapshot: () => [...state],
    restore: (saved) => {
      state.clear();
      for (const [key, value] of saved) state.set(key, value);
    },
  });
  const transport = memoryTransport(network, `replica-${id}`);
  const log = fileLog(join(folder, `${id}`));
  const replica = await startReplica({ group: 'three', self: id, stateMachine, log, transport });
  running.set(id, replica);
  return replica;
}

/** Waits until a leader is elected. A linearizable barrier completes only when there is one. */
async function findLeader(): Promise<Replica<Put, number>> {
  const [anyReplica] = running.values();
  await anyReplica?.barrier('linearizable');
  for (const replica of running.values()) if (replica.status().state === 'leader') return replica;
  return findLeader();
}

await Promise.all(members.map(({ id }) => start(id)));
await running.get(1)?.bootstrap(members);
const oldLeader = await findLeader();
assert.equal(await oldLeader.propose({ key: 'a', value: 'from the first leader' }), 1);

// Stop the leader. The other two replicas still form a majority and elect a new one.
await oldLeader.close();
running.delete(oldLeader.id);
const newLeader = await findLeader();
assert.notEqual(newLeader.id, oldLeader.id);
assert.equal(await newLeader.propose({ key: 'b', value: 'from the second leader' }), 2);

// Restart the old leader. It replays its log and fetches the command that it missed.
const restarted = await start(oldLeader.id);
await restarted.barrier('linearizable');
assert.deepEqual(Object.fromEntries(states.get(oldLeader.id) ?? []), {
  a: 'from the first leader',
  b: 'from the second leader',
});
console.log(
  `replica ${newLeader.id} took over from replica ${oldLeader.id}, which has caught up again`,
);
await Promise.all([...running.values()].map((replica) => replica.close()));
await rm(folder, { recursive: true });
