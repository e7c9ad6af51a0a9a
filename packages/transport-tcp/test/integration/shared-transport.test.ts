/** Real replicas of many groups that share a TCP transport. */
import { openSharedTransport, type Replica, type SharedTransport, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { Endpoint, LogStore } from '@rsl/core/protocol';
import { DigestMachine, MemoryDisk, memoryLog } from '@rsl/testing';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { type TcpTransport, tcp } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { storeOf, until } from '../peer-helpers.ts';

const opened: SharedTransport[] = [];

afterEach(async () => {
  await Promise.all(opened.splice(0).map((sharedTransport) => sharedTransport.close()));
});

const ids = [1, 2, 3];
const command = Buffer.from('a command');

interface Process {
  readonly sharedTransport: SharedTransport<TcpTransport>;
  readonly disks: Map<string, MemoryDisk>;
  readonly replicas: Map<string, Replica>;
}

/** Opens a shared TCP transport, with an in-memory log for each group. */
async function openProcess(
  listen: string,
  disks = new Map<string, MemoryDisk>(),
): Promise<Process> {
  const sharedTransport = await openSharedTransport({
    transport: tcp(withInternalOptions({ listen, reconnectDelayMsMax: 100 })),
    log: {
      open: (context): Promise<LogStore> => {
        const disk = disks.get(context.group) ?? new MemoryDisk();
        disks.set(context.group, disk);
        return memoryLog({ disk }).open(context);
      },
    },
  });
  opened.push(sharedTransport);
  return { sharedTransport, disks, replicas: new Map() };
}

test('groups share links between processes, and survive the restart of one process', async () => {
  const groups = Array.from({ length: 20 }, (_, i) => `group ${i}`);
  const processes = await Promise.all(ids.map(() => openProcess('127.0.0.1:0')));
  const processOf = (id: number): Process => processes[id - 1] ?? expect.unreachable();
  const addresses = ids.map((id) => processOf(id).sharedTransport.address);
  const members = ids.map((id, i) => ({ id, addresses: { tcp: addresses[i] ?? '' } }));
  const start = async (id: number): Promise<void> => {
    const { sharedTransport, replicas } = processOf(id);
    const stateMachine = () => new DigestMachine();
    for (const group of groups) {
      const options = {
        sharedTransport,
        group,
        self: id,
        stateMachine: stateMachine(),
        peers: members,
      };
      replicas.set(group, await startReplica(options));
    }
  };
  const proposeOn = (processIds: readonly number[]): Promise<unknown> =>
    Promise.all(
      processIds.flatMap((id) =>
        [...processOf(id).replicas.values()].map((replica) =>
          replica.propose(command, { timeoutMs: 20_000 }),
        ),
      ),
    );
  await Promise.all(ids.map(start));
  const initialReplicas = [...processOf(1).replicas.values()];
  await Promise.all(initialReplicas.map((replica) => replica.createGroup(members)));
  await proposeOn(ids);
  // Each pair of processes has one link, whichever side dialed. Both ends count it.
  const links = processes.map(
    ({ sharedTransport }) => sharedTransport.transport.counters()['links'] ?? 0,
  );
  expect(links).toEqual([2, 2, 2]);

  const leaderCount = (id: number): number =>
    [...processOf(id).replicas.values()].filter((replica) => replica.status().state === 'leader')
      .length;
  const victim = ids.toSorted((a, b) => leaderCount(b) - leaderCount(a))[0] ?? 1;
  const survivors = ids.filter((id) => id !== victim);
  expect(leaderCount(victim)).toBeGreaterThan(0);
  await processOf(victim).sharedTransport.close();
  await proposeOn(survivors);
  expect(survivors.reduce((sum, id) => sum + leaderCount(id), 0)).toBe(groups.length);

  processes[victim - 1] = await openProcess(addresses[victim - 1] ?? '', processOf(victim).disks);
  await start(victim);
  await proposeOn(ids);
  const executedBy = (group: string): number[] =>
    ids.map((id) => processOf(id).replicas.get(group)?.status().executedThrough ?? -1);
  await until(
    () => groups.every((group) => new Set(executedBy(group)).size === 1),
    'all replicas of each group have executed the same slots',
  );
});

test('groups that share a link see the same connection in their `peer` events', async () => {
  const transports = await Promise.all(
    [1, 2].map(() => tcp('127.0.0.1:0').open(createPortContext())),
  );
  for (const transport of transports) onTestFinished(() => transport.close());
  const members = transports.map(({ address }, i) => ({ id: i + 1, addresses: { tcp: address } }));
  const seen: (object | undefined)[] = [];
  for (const group of ['one', 'two']) {
    for (const [i, transport] of transports.entries()) {
      const local = { group, id: i + 1, store: storeOf(i + 1), instance: 1 };
      const peer = (): void => {
        if (local.id === 1) seen.push(endpoint.connectionOf?.(2));
      };
      const endpoint: Endpoint = transport.open(local, { frame() {}, drain() {}, peer });
      // Only one side dials, so that there is never a second link.
      endpoint.setPeers(local.id === 1 ? members.slice(1) : [{ id: 1, addresses: {} }]);
    }
  }
  await until(() => seen.length === 2, 'both groups are connected');
  expect(seen[0]).toBeDefined();
  expect(seen[1]).toBe(seen[0]);
});
