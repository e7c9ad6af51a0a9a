/** Tests that the errors of a client say what it tried and what answered. */
import type { RslError } from '@rsl/core';
import { type Client, type ClientOptions, connectClient } from '@rsl/client';
import { bytesOf, Cluster, clock, until } from '@rsl/fixtures/core/cluster.ts';
import { MemoryClientNetwork } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';

function createGroup() {
  const network = new MemoryClientNetwork();
  const cluster = new Cluster({ clientNetwork: network });
  const clients: Client[] = [];
  onTestFinished(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await cluster.close();
  });
  const connect = (options: Partial<ClientOptions> = {}): Client => {
    clients.push(cluster.client(options));
    return clients.at(-1) as Client;
  };
  return { cluster, connect, network };
}

/** Makes a command and a query, both of which must fail. */
const errorsOf = (client: Client, timeoutMs = 1_000): Promise<RslError[]> =>
  Promise.all(
    [client.propose(bytesOf('a'), { timeoutMs }), client.query(bytesOf('a'), { timeoutMs })].map(
      (call) =>
        call.then(
          () => expect.unreachable('the call succeeded'),
          (error: RslError) => error,
        ),
    ),
  );

test('lists every address and its error if no replica was reached', async () => {
  for (const error of await errorsOf(createGroup().connect())) {
    expect(error).toHaveProperty('code', 'RSL_UNREACHABLE');
    for (const id of [1, 2, 3])
      expect(error.message).toContain(`  client:${id}: connection refused`);
    expect((error.cause as AggregateError).errors).toHaveLength(3);
  }
});

test('fails calls without waiting if every address serves another group', async () => {
  const { cluster, connect } = createGroup();
  await cluster.createGroup();
  const client = connect({ group: 'another' });
  for (let attempt = 0; attempt < 3; attempt += 1) {
    const startMs = clock.nowMs();
    for (const error of await errorsOf(client, 10_000)) {
      expect(error).toHaveProperty('code', 'RSL_CLIENT_REFUSED');
      expect(error.message).toContain('client:2: a replica of group "tested", not "another"');
    }
    expect(clock.nowMs() - startMs).toBeLessThan(500);
    const idleUntilMs = clock.nowMs() + 1_000;
    await until('the client to be idle', () => clock.nowMs() >= idleUntilMs);
  }
});

test('keeps trying if only some addresses serve another group', async () => {
  const { cluster, connect } = createGroup();
  await cluster.start(1);
  for (const error of await errorsOf(connect({ group: 'another' }))) {
    expect(error).toHaveProperty('code', 'RSL_UNREACHABLE');
    expect(error.message).toMatch(/client:1: a replica of group.*\n.*client:2: connection refused/);
  }
});

test('says that the replica has no group yet', async () => {
  const { cluster, connect } = createGroup();
  await cluster.start(1);
  for (const error of await errorsOf(connect(), 3_000)) {
    expect(error).toHaveProperty('code', 'RSL_NOT_LEADER');
    expect(error.message).toContain('client:1: reached replica 1, which has no group yet');
  }
});

test('says that the replica knows no leader', async () => {
  const { cluster, connect } = createGroup();
  await cluster.createGroup();
  const leader = await cluster.leader();
  for (const id of cluster.ids) if (id !== leader.id) await cluster.stop(id);
  await until('the leader to step down', () => leader.status().leader === undefined);
  for (const error of await errorsOf(connect())) {
    expect(error).toHaveProperty('code', 'RSL_NOT_LEADER');
    expect(error.message).toContain(`reached replica ${leader.id}, which knows no leader`);
  }
});

test('close names the client in its errors, and stops its timer', async () => {
  let timers = 0;
  const client = connectClient({
    group: 'tested',
    addresses: ['nowhere'],
    connector: new MemoryClientNetwork().connector(clock),
    clock: {
      nowMs: () => 0,
      wallMs: () => 0,
      defer: (run) => clock.defer(run),
      everyMs: () => {
        timers += 1;
        return () => void (timers -= 1);
      },
    },
  });
  const pending = errorsOf(client);
  expect(timers).toBe(1);
  const closed = client.close();
  for (const error of [...(await errorsOf(client)), ...(await pending)])
    expect([error.code, error.message]).toEqual(['RSL_CLOSED', 'the client was closed']);
  await closed;
  expect(timers).toBe(0);
});
