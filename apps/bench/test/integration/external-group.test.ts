// A group that somebody else has started, with keys of its own.
import { type Client, connectClient } from '@rsl/core/client';
import { type Command, type Reply, textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { WorkloadSummary } from '../../src/summary.ts';
import { runBenchForJson, quickRunFlags } from './program.ts';
import { SingleNodeServer } from './server.ts';

let server: SingleNodeServer;
let client: Client<Command, Reply>;

beforeAll(async () => {
  server = await SingleNodeServer.start();
  const addresses = [server.address];
  client = connectClient({
    group: 'default',
    addresses,
    connector: tcpConnector(),
    codec: textCodec,
  });
  await client.propose(['SET', 'greeting', 'hello']);
}, 60_000);

afterAll(async () => {
  await client.close();
  await server.stop();
});

const measured = async (...given: readonly string[]): Promise<WorkloadSummary> =>
  (await runBenchForJson(
    ...quickRunFlags,
    '--runs',
    '1',
    '--group',
    server.address,
    ...given,
  )) as WorkloadSummary;

test.each(['--in-flight 64', '--reads linearizable', '--reads at-least', '--rate 1000'])(
  'is measured from outside, and left as it was: %s',
  async (given) => {
    const summary = await measured(...given.split(' '));
    expect(summary).toMatchObject({ errors: 0, baseline: [] });
    expect(summary).not.toHaveProperty('baselineRatio');
    expect(summary.commandsPerSecond).toBeGreaterThan(0);
    expect(await client.query(['DBSIZE'])).toBe(1);
    expect(await client.query(['GET', 'greeting'])).toBe('hello');
  },
  60_000,
);

test('what is about replicas of our own is refused', async () => {
  await expect(measured('--store', 'memory')).rejects.toThrow(/--group .* cannot be used with/);
  await expect(measured('--ratio-min', '0.1')).rejects.toThrow(/--group .* cannot be used with/);
  const explain = runBenchForJson('explain', '--group', server.address);
  await expect(explain).rejects.toThrow(/--group: only own replicas are seen/);
}, 60_000);

test('a group of another name is not there', async () => {
  const other = measured('--group-name', 'other');
  await expect(other).rejects.toThrow(/--group takes what rsl-server has as --session-listen/);
}, 60_000);
