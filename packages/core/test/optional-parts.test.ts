/** Tests how a replica connects the wrapper and the service of an optional part. */
import { bytesOf, Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';
import { fakeSnapshots, FakeSnapshotsService, type ServiceEvent } from './fake-snapshots.ts';

let cluster: Cluster;
let applications: Map<number, FakeSnapshotsService>;

afterEach(async () => {
  await cluster.close();
});

async function startCluster(): Promise<void> {
  applications = new Map();
  const snapshots = (id: number): ReturnType<typeof fakeSnapshots> => {
    const application = new FakeSnapshotsService();
    applications.set(id, application);
    return fakeSnapshots(application);
  };
  cluster = await new Cluster({ snapshots }).createGroup();
}

const serviceOf = (id: number): FakeSnapshotsService =>
  applications.get(id) as FakeSnapshotsService;

const eventsOf = (id: number, kind: ServiceEvent['kind']): ServiceEvent[] =>
  serviceOf(id).events.filter((event) => event.kind === kind);

const hasReceived = (id: number, from: number, text: string): boolean =>
  eventsOf(id, 'received').some((e) => 'from' in e && e.from === from && e.text === text);

test('a wrapper’s message reaches the wrappers on the other replicas', async () => {
  await startCluster();
  serviceOf(2).broadcast('hello');
  await until(
    'both peers to receive it',
    () => hasReceived(1, 2, 'hello') && hasReceived(3, 2, 'hello'),
  );
  expect(hasReceived(2, 2, 'hello')).toBe(false);
});

test('a response that the service sends during startup is not lost', async () => {
  await startCluster();
  await cluster.stop(3);
  await cluster.start(3);
  await until('the startup message of replica 3', () => {
    const messages = eventsOf(1, 'received').filter((e) => 'from' in e && e.from === 3);
    return messages.length >= 1;
  });
});

test('a wrapper is notified when peers connect and disconnect', async () => {
  await startCluster();
  await until('both peers to connect', () => {
    return new Set(eventsOf(1, 'connection').map((e) => 'peer' in e && e.peer)).size === 2;
  });
  await cluster.stop(3);
  await until('replica 3 to disconnect', () => {
    const last = eventsOf(1, 'connection').findLast((e) => 'peer' in e && e.peer === 3);
    return last?.kind === 'connection' && !last.up;
  });
});

test('the service is notified of every executed slot, in order', async () => {
  await startCluster();
  for (let i = 0; i < 5; i += 1) await cluster.replica(2).propose(bytesOf(`command ${i}`));
  await cluster.replica(3).barrier('linearizable');
  const slots = eventsOf(3, 'executed').map((event) => ('slot' in event ? event.slot : 0));
  expect(slots.length).toBeGreaterThan(0);
  expect(slots).toEqual(slots.map((_, i) => (slots[0] as number) + i));
  expect(slots.at(-1)).toBe(cluster.replica(3).status().executedThrough);
});

test('a service failure stops the replica, which closes the service', async () => {
  await startCluster();
  serviceOf(2).fail(new Error('injected service failure'));
  await until('replica 2 to stop', () => cluster.replica(2).status().state === 'stopped');
  expect(cluster.replica(2).status().reason?.message).toMatch('injected service failure');
  await until('the service to close', () => serviceOf(2).isClosed);
});

test('the log is closed even if the service fails to close', async () => {
  await startCluster();
  serviceOf(3).close = () => Promise.reject(new Error('EIO'));
  await cluster.stop(3);
  // The restart would fail if the log were still locked.
  await cluster.start(3);
  expect(cluster.replica(3).status().state).not.toBe('stopped');
});

test('refuses a `snapshots` option that snapshots() did not create', async () => {
  cluster = new Cluster({ snapshots: () => ({ everySlots: 10 }) as never });
  await expect(cluster.start(1)).rejects.toThrow('expected the result of snapshots()');
});
