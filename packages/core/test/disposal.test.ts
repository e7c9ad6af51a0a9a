/** Tests `Symbol.asyncDispose`, which `await using` calls, and aborting `createGroup`. */
import { openSharedTransport, startReplica } from '@rsl/core';
import { bytesOf, Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import {
  DigestMachine,
  MemoryClientNetwork,
  memoryLog,
  MemoryNetwork,
  memoryTransport,
} from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';

function createCluster(replicas: number): Cluster {
  const cluster = new Cluster({ replicas, clientNetwork: new MemoryClientNetwork() });
  onTestFinished(() => cluster.close());
  return cluster;
}

test('disposing of a session ends it, and leaves its replica running', async () => {
  const replica = (await createCluster(1).createGroup()).replica(1);
  const session = await replica.openSession();
  await session[Symbol.asyncDispose]();
  expect(session.ended.aborted).toBe(true);
  await expect(session.propose(bytesOf('a'))).rejects.toMatchObject({
    code: 'RSL_SESSION_EXPIRED',
  });
  await replica.propose(bytesOf('a'));
});

test('disposing of a client or of its server closes the connection', async () => {
  const cluster = await createCluster(1).createGroup();
  const server = cluster.servers.get(1);
  const [first, second] = [cluster.client(), cluster.client()];
  onTestFinished(() => second.close());
  await until('both connections', () => server?.connections === 2);
  await first[Symbol.asyncDispose]();
  await expect(first.propose(bytesOf('a'))).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  await until('one connection', () => server?.connections === 1);
  await server?.[Symbol.asyncDispose]();
  await until('the disconnect', () => second.connectedTo === undefined);
  expect(server?.connections).toBe(0);
});

test('disposing of a shared transport stops its replicas', async () => {
  const transport = memoryTransport(new MemoryNetwork(), 'memory:1');
  const sharedTransport = await openSharedTransport({ transport, log: memoryLog() });
  const options = { sharedTransport, group: 'tested', self: 1, stateMachine: new DigestMachine() };
  const replica = await startReplica(options);
  await sharedTransport[Symbol.asyncDispose]();
  expect(replica.status().state).toBe('stopped');
  await expect(startReplica(options)).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('an aborted createGroup may still create the group, unless it had not begun', async () => {
  const cluster = createCluster(2);
  const replica = await cluster.start(1);
  const alone = cluster.members.slice(0, 1);
  await expect(replica.createGroup(alone, { signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'RSL_ABORTED',
  });
  const controller = new AbortController();
  const outcome = replica.createGroup(cluster.members, { signal: controller.signal });
  controller.abort('enough');
  await expect(outcome).rejects.toMatchObject({ code: 'RSL_OUTCOME_UNKNOWN', cause: 'enough' });
  await cluster.start(2);
  expect((await cluster.leader()).status().members).toHaveLength(2);
});
