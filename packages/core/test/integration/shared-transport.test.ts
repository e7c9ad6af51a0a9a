/** Tests replicas of several groups that share a transport. */
import { until } from '../real-time.ts';
import {
  type SharedTransportReplicaOptions,
  openSharedTransport,
  type Factory,
  type Replica,
  type SharedTransport,
  startReplica,
} from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import { DigestMachine, MemoryDisk, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

const opened: SharedTransport[] = [];

afterEach(async () => {
  await Promise.all(opened.splice(0).map((shared) => shared.close()));
});

const ids = [1, 2, 3];
const members = ids.map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
const groupNameOf = (i: number): string => `group ${i}`;
const invalidOption = (option: string) =>
  expect.objectContaining({ code: 'RSL_INVALID_OPTION', option });

/** Returns a log port that has a separate disk for each group. */
function createLogPort(): Factory<LogStore> {
  const disks = new Map<string, MemoryDisk>();
  return {
    open: (context) => {
      const disk = disks.get(context.group) ?? new MemoryDisk();
      disks.set(context.group, disk);
      return memoryLog({ disk }).open(context);
    },
  };
}

async function openTestTransport(network: MemoryNetwork, id: number): Promise<SharedTransport> {
  const transport = memoryTransport(network, `memory:${id}`);
  const shared = await openSharedTransport({ transport, log: createLogPort() });
  opened.push(shared);
  return shared;
}

const startOn = (
  shared: SharedTransport,
  self: number,
  group: string,
  overrides: Partial<SharedTransportReplicaOptions<Uint8Array, Uint8Array>> = {},
): Promise<Replica> =>
  startReplica({
    sharedTransport: shared,
    group,
    self,
    stateMachine: new DigestMachine(),
    ...overrides,
  });

test('twenty groups on three shared transports fail over when one of them closes', async () => {
  const network = new MemoryNetwork();
  const transports = await Promise.all(ids.map((id) => openTestTransport(network, id)));
  const groups = Array.from({ length: 20 }, (_, i) => groupNameOf(i));
  const replicas = new Map<string, Replica[]>();
  for (const group of groups) {
    const peers = members;
    const starting = ids.map((id, i) =>
      startOn(transports[i] as SharedTransport, id, group, { peers }),
    );
    replicas.set(group, await Promise.all(starting));
  }
  const replicaOf = (group: string, id: number): Replica =>
    replicas.get(group)?.[id - 1] ?? expect.unreachable();
  await Promise.all(groups.map((group) => replicaOf(group, 1).createGroup(members)));
  const command = Buffer.from('a command');
  const longTimeout = { timeoutMs: 20_000 };
  await Promise.all(
    groups.flatMap((group) => ids.map((id) => replicaOf(group, id).propose(command, longTimeout))),
  );
  expect(network.transports.size).toBe(3);
  expect(transports[0]?.groups).toEqual(groups);

  const groupsLedBy = (id: number) =>
    groups.filter((group) => replicaOf(group, id).status().state === 'leader');
  const victim = ids.toSorted((a, b) => groupsLedBy(b).length - groupsLedBy(a).length)[0] ?? 1;
  const failedOver = groupsLedBy(victim);
  expect(failedOver.length).toBeGreaterThan(0);
  await transports[victim - 1]?.close();
  for (const group of groups) expect(replicaOf(group, victim).status().state).toBe('stopped');

  const alive = ids.filter((id) => id !== victim);
  await Promise.all(
    groups.flatMap((group) =>
      alive.map((id) => replicaOf(group, id).propose(command, longTimeout)),
    ),
  );
  for (const group of failedOver) {
    const states = alive.map((id) => replicaOf(group, id).status().state);
    expect(new Set(states)).toEqual(new Set(['follower', 'leader']));
  }
});

test('a replica can close and restart without affecting others on its transport', async () => {
  const network = new MemoryNetwork();
  const shared = await openTestTransport(network, 1);
  const singleMember = members.slice(0, 1);
  const stable = await startOn(shared, 1, 'stays');
  await stable.createGroup(singleMember);
  for (let incarnation = 1; incarnation <= 3; incarnation++) {
    const restarted = await startOn(shared, 1, 'goes');
    if (incarnation === 1) await restarted.createGroup(singleMember);
    await restarted.propose(Buffer.from('x'));
    expect(shared.groups).toEqual(['stays', 'goes']);
    await restarted.close();
    expect(shared.groups).toEqual(['stays']);
    expect(network.transports.size).toBe(1);
  }
  await stable.propose(Buffer.from('still here'));
});

test('a replica can use its own log instead of the default one', async () => {
  const shared = await openTestTransport(new MemoryNetwork(), 1);
  const disk = new MemoryDisk();
  const log = memoryLog({ disk });
  const first = await startOn(shared, 1, 'own', { log });
  await first.createGroup(members.slice(0, 1));
  await first.propose(Buffer.from('durable'));
  const { executedThrough } = first.status();
  await first.close();
  const second = await startOn(shared, 1, 'own', { log });
  await until('the log is replayed', () => second.status().executedThrough >= executedThrough);
});

test('closing a shared transport closes its replicas, including those still starting', async () => {
  const network = new MemoryNetwork();
  const shared = await openTestTransport(network, 1);
  const running = await startOn(shared, 1, 'runs');
  const events: string[] = [];
  running.on('stopped', () => events.push('stopped'));
  const starting = startOn(shared, 1, 'starts');
  await Promise.all([shared.close(), shared.close()]);
  expect(running.status().state).toBe('stopped');
  expect((await starting).status().state).toBe('stopped');
  expect(network.transports.size).toBe(0);
  expect(shared.groups).toEqual([]);
  await until('the stopped event is emitted', () => events.length === 1);
  await expect(startOn(shared, 1, 'late')).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('rejects a duplicate group, and options that conflict with the shared transport', async () => {
  const shared = await openTestTransport(new MemoryNetwork(), 1);
  await startOn(shared, 1, 'one');
  await expect(startOn(shared, 2, 'one')).rejects.toEqual(invalidOption('group'));
  const transport = memoryTransport(new MemoryNetwork(), 'another');
  const overrides = { transport } as Partial<SharedTransportReplicaOptions<Uint8Array, Uint8Array>>;
  await expect(startOn(shared, 1, 'two', overrides)).rejects.toEqual(invalidOption('transport'));
  const ownLimits = { limits: { membersMax: 5 } };
  expect((await startOn(shared, 1, 'two', ownLimits)).limits.membersMax).toBe(5);
});

test('rejects a replica with isolation "thread"', async () => {
  const shared = await openTestTransport(new MemoryNetwork(), 1);
  const starting = startOn(shared, 1, 'own thread', { isolation: 'thread' });
  await expect(starting).rejects.toEqual(invalidOption('isolation'));
});

test('a failed start releases the group name and keeps the transport usable', async () => {
  const shared = await openTestTransport(new MemoryNetwork(), 1);
  const log = { open: () => Promise.reject(new Error('no disk')) };
  await expect(startOn(shared, 1, 'one', { log })).rejects.toThrow('no disk');
  expect(shared.groups).toEqual([]);
  expect((await startOn(shared, 1, 'one')).status().state).toBe('waiting');
});

test('requires a transport, valid limits, and a log for each replica', async () => {
  const options = {} as Parameters<typeof openSharedTransport>[0];
  await expect(openSharedTransport(options)).rejects.toEqual(invalidOption('transport'));
  const transport = memoryTransport(new MemoryNetwork(), 'memory:1');
  const limits = { commandBytesMax: 0 };
  await expect(openSharedTransport({ transport, limits })).rejects.toEqual(
    invalidOption('limits.commandBytesMax'),
  );
  const withoutLog = await openSharedTransport({ transport });
  opened.push(withoutLog);
  await expect(startOn(withoutLog, 1, 'one')).rejects.toEqual(invalidOption('log'));
});
