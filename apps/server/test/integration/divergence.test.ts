/** Servers whose states differ, and commands that throw, with real replicas in this process. */
import { stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Cluster } from '../cluster.ts';

let cluster: Cluster;

beforeEach(async () => {
  cluster = await Cluster.start();
});

afterEach(async () => {
  vi.restoreAllMocks();
  await cluster.destroy();
});

test('servers that disagree without a quorum refuse every read and write', async () => {
  await cluster.stopOne(3);
  const client = await cluster.client(1);
  await client.call('SET', 'n', 1);
  await cluster.node(2).replica.barrier('linearizable');
  cluster.node(2).machine.keyspace.put('n', '41');
  await client.call('INCR', 'n');
  await expect.poll(() => client.call('INFO', 'rsl')).toContain('rsl_alarm_0:kind=diverged');

  for (const level of ['LINEARIZABLE', 'LOCAL', 'AT-LEAST']) {
    expect(await client.call('CLIENT', 'RSL-READ', level)).toBe('OK');
    for (const line of ['GET n', 'TTL n', 'DBSIZE', 'WATCH n', 'RSL.SLOT', 'INCR n']) {
      const reply = JSON.stringify(await client.call(...line.split(' ')));
      expect(reply, `${line} at ${level}`).toMatch(/RSL_DIVERGED .* no quorum agrees/);
    }
  }
});

test('a command that throws on every server fails, and the group keeps running', async () => {
  vi.spyOn(stateCommandNamed('append'), 'execute').mockImplementation(() => {
    throw new TypeError('a bug in the command');
  });
  const client = await cluster.client(1);
  const [failure, count] = await client.pipeline(['APPEND', 'a', 'x'], ['INCR', 'n']);
  expect(JSON.stringify(failure)).toContain('RSL_COMMAND_EXCEPTION');
  expect(count).toBe(1);
  for (const id of cluster.ids) {
    expect(await (await cluster.client(id)).call('GET', 'n')).toBe('1');
    expect(cluster.node(id).replica.status().counters['commandExceptions']).toBe(1);
  }
});
