/** Tests replicas of several groups that share a runtime and its transport. */
import { until } from '../real-time.ts';
import {
  type RuntimeReplicaOptions,
  openRuntime,
  type Factory,
  type Replica,
  type Runtime,
  startReplica,
} from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import { DigestMachine, MemoryDisk, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

const opened: Runtime[] = [];

afterEach(async () => {
  await Promise.all(opened.splice(0).map((runtime) => runtime.close()));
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

async function openTestRuntime(network: MemoryNetwork, id: number): Promise<Runtime> {
  const transport = memoryTransport(network, `memory:${id}`);
  const runtime = await openRuntime({ transport, log: createLogPort() });
  opened.push(runtime);
  return runtime;
}

const startOn = (
  runtime: Runtime,
  self: number,
  group: string,
  overrides: Partial<RuntimeReplicaOptions<Uint8Array, Uint8Array>> = {},
): Promise<Replica> =>
  startReplica({ runtime, group, self, stateMachine: new DigestMachine(), ...overrides });

test('twenty groups on three runtimes fail over when one runtime closes', async () => {
  const network = new MemoryNetwork();
  const runtimes = await Promise.all(ids.map((id) => openTestRuntime(network, id)));
  const groups = Array.from({ length: 20 }, (_, i) => groupNameOf(i));
  const replicas = new Map<string, Replica[]>();
  for (const group of groups) {
    const peers = members;
    const starting = ids.map((id, i) => startOn(runtimes[i] as Runtime, id, group, { peers }));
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
  expect(runtimes[0]?.groups).toEqual(groups);

  const groupsLedBy = (id: number) =>
    groups.filter((group) => replicaOf(group, id).status().state === 'leader');
  const victim = ids.toSorted((a, b) => groupsLedBy(b).length - groupsLedBy(a).length)[0] ?? 1;
  const failedOver = groupsLedBy(victim);
  expect(failedOver.length).toBeGreaterThan(0);
  await runtimes[victim - 1]?.close();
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

test('a replica can close and restart without affecting others on its runtime', async () => {
  const network = new MemoryNetwork();
  const runtime = await openTestRuntime(network, 1);
  const singleMember = members.slice(0, 1);
  const stable = await startOn(runtime, 1, 'stays');
  await stable.createGroup(singleMember);
  for (let incarnation = 1; incarnation <= 3; incarnation++) {
    const restarted = await startOn(runtime, 1, 'goes');
    if (incarnation === 1) await restarted.createGroup(singleMember);
    await restarted.propose(Buffer.from('x'));
    expect(runtime.groups).toEqual(['stays', 'goes']);
    await restarted.close();
    expect(runtime.groups).toEqual(['stays']);
    expect(network.transports.size).toBe(1);
  }
  await stable.propose(Buffer.from('still here'));
});

test('a replica can use its own log instead of the one from the runtime', async () => {
  const runtime = await openTestRuntime(new MemoryNetwork(), 1);
  const disk = new MemoryDisk();
  const log = memoryLog({ disk });
  const first = await startOn(runtime, 1, 'own', { log });
  await first.createGroup(members.slice(0, 1));
  await first.propose(Buffer.from('durable'));
  const { executedThrough } = first.status();
  await first.close();
  const second = await startOn(runtime, 1, 'own', { log });
  await until('the log is replayed', () => second.status().executedThrough >= executedThrough);
});

test('closing a runtime closes its replicas, including those still starting', async () => {
  const network = new MemoryNetwork();
  const runtime = await openTestRuntime(network, 1);
  const running = await startOn(runtime, 1, 'runs');
  const events: string[] = [];
  running.on('stopped', () => events.push('stopped'));
  const starting = startOn(runtime, 1, 'starts');
  await Promise.all([runtime.close(), runtime.close()]);
  expect(running.status().state).toBe('stopped');
  expect((await starting).status().state).toBe('stopped');
  expect(network.transports.size).toBe(0);
  expect(runtime.groups).toEqual([]);
  await until('the stopped event is emitted', () => events.length === 1);
  await expect(startOn(runtime, 1, 'late')).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('rejects a duplicate group, and options that conflict with the shared transport', async () => {
  const runtime = await openTestRuntime(new MemoryNetwork(), 1);
  await startOn(runtime, 1, 'one');
  await expect(startOn(runtime, 2, 'one')).rejects.toEqual(invalidOption('group'));
  const transport = memoryTransport(new MemoryNetwork(), 'another');
  const overrides = { transport } as Partial<RuntimeReplicaOptions<Uint8Array, Uint8Array>>;
  await expect(startOn(runtime, 1, 'two', overrides)).rejects.toEqual(invalidOption('transport'));
  const ownLimits = { limits: { membersMax: 5 } };
  expect((await startOn(runtime, 1, 'two', ownLimits)).limits.membersMax).toBe(5);
});

test('rejects a replica with isolation "thread"', async () => {
  const runtime = await openTestRuntime(new MemoryNetwork(), 1);
  const starting = startOn(runtime, 1, 'own thread', { isolation: 'thread' });
  await expect(starting).rejects.toEqual(invalidOption('isolation'));
});

test('a failed start releases the group name and keeps the runtime usable', async () => {
  const runtime = await openTestRuntime(new MemoryNetwork(), 1);
  const log = { open: () => Promise.reject(new Error('no disk')) };
  await expect(startOn(runtime, 1, 'one', { log })).rejects.toThrow('no disk');
  expect(runtime.groups).toEqual([]);
  expect((await startOn(runtime, 1, 'one')).status().state).toBe('waiting');
});

test('requires a transport, valid limits, and a log for each replica', async () => {
  const options = {} as Parameters<typeof openRuntime>[0];
  await expect(openRuntime(options)).rejects.toEqual(invalidOption('transport'));
  const transport = memoryTransport(new MemoryNetwork(), 'memory:1');
  const limits = { commandBytesMax: 0 };
  await expect(openRuntime({ transport, limits })).rejects.toEqual(
    invalidOption('limits.commandBytesMax'),
  );
  const withoutLog = await openRuntime({ transport });
  opened.push(withoutLog);
  await expect(startOn(withoutLog, 1, 'one')).rejects.toEqual(invalidOption('log'));
});
