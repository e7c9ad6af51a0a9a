/** Tests SENTINEL and CLUSTER. `npm run e2e -- faults client-failover` tests the failover. */
import { createUsers, hashPassword } from '@rsl/client';
import { Redis } from 'ioredis';
import { createCluster, createSentinel } from 'redis';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../cluster.ts';
import { ServerUnderTest } from '../server-under-test.ts';

test('a server names itself as the master only while it can reach a majority', async () => {
  const cluster = await Cluster.start();
  onTestFinished(() => cluster.destroy());
  const call = async (id: number, command: string): Promise<unknown> => {
    const [name = '', ...args] = command.split(' ');
    const client = new Redis(`redis://${cluster.node(id).server.address}`, { protocol: 2 });
    return await client.call(name, args).finally(() => client.disconnect());
  };
  for (const id of cluster.ids) {
    await call(id, 'SET a 1');
    await expect.poll(() => call(id, 'INFO rsl')).toContain('rsl_health:healthy');
    const { address } = cluster.node(id).server;
    const [host, port] = address.split(':');
    const node = [host, Number(port), await call(id, 'CLUSTER MYID'), []];
    expect(await call(id, 'SENTINEL get-master-addr-by-name any')).toEqual([host, port]);
    expect(await call(id, 'CLUSTER SLOTS')).toEqual([[0, 16_383, node]]);
    expect(await call(id, 'CLUSTER NODES')).toContain(`${address}@0 myself,master`);
    expect(await call(id, 'CLUSTER SHARDS')).toEqual([
      ['slots', [0, 16_383], 'nodes', [expect.arrayContaining(['port', Number(port)])]],
    ]);
    expect(await call(id, 'INFO replication')).toContain('role:master');
  }

  await Promise.all([cluster.stopOne(2), cluster.stopOne(3)]);
  await Promise.all(
    ['SENTINEL get-master-addr-by-name any', 'SENTINEL MASTER any', 'CLUSTER SLOTS'].map((text) =>
      expect(call(1, text)).rejects.toThrow('RSL_NOT_LEADER'),
    ),
  );
  expect(await call(1, 'CLUSTER KEYSLOT {foo}bar')).toBe(12_182);
  await expect(call(1, 'CLUSTER KEYSLOT')).rejects.toThrow("arguments for 'cluster|keyslot'");
  await expect(call(1, 'CLUSTER constructor')).rejects.toThrow('unknown subcommand');
});

test('Sentinel and Cluster clients connect with a password', async () => {
  const password = 'a long test password';
  const users = createUsers(`default read-write ${await hashPassword(password, { cost: 10 })}`);
  const server = await ServerUnderTest.start({}, undefined, { users });
  onTestFinished(() => server.close());
  const node = { host: '127.0.0.1', port: server.port };
  const a = new Redis({ sentinels: [node], name: 'rsl', password, sentinelPassword: password });
  const b = new Redis.Cluster([node], { redisOptions: { password }, slotsRefreshTimeout: 60_000 });
  const c = createSentinel({
    name: 'rsl',
    sentinelRootNodes: [node],
    nodeClientOptions: { password },
    sentinelClientOptions: { password },
  });
  const d = createCluster({ rootNodes: [{ socket: node }], defaults: { password } });
  onTestFinished(async () => {
    a.disconnect();
    b.disconnect();
    await c.destroy();
    d.destroy();
  });
  await Promise.all([c.connect(), d.connect()]);
  for (const [i, client] of [a, b, c, d].entries()) expect(await client.incr('n')).toBe(i + 1);
});
