/** Tests `--group` against a running rsl-server that already holds other data. */
import { type Client, connectClient } from '@rsl/client';
import { type Command, type Reply, textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { WorkloadSummary } from '../../src/summary.ts';
import { quickRunFlags, runBenchForJson } from './program.ts';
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

async function measure(...flags: readonly string[]): Promise<WorkloadSummary> {
  const args = [...quickRunFlags, '--runs', '1', '--group', server.address, ...flags];
  return (await runBenchForJson(...args)) as WorkloadSummary;
}

test.each(['--in-flight 64', '--reads linearizable', '--reads at-least', '--rate 1000'])(
  'measures an external group without changing its data: %s',
  async (flags) => {
    const summary = await measure(...flags.split(' '));
    expect(summary).toMatchObject({ errors: 0, baseline: [] });
    expect(summary).not.toHaveProperty('baselineRatio');
    expect(summary.commandsPerSecond).toBeGreaterThan(0);
    const stages = summary.breakdown.stages.map(({ name }) => name);
    expect(stages).toEqual(["client's queue", 'network and group', 'result handling']);
    expect(await client.query(['DBSIZE'])).toBe(1);
    expect(await client.query(['GET', 'greeting'])).toBe('hello');
  },
  60_000,
);

test('rejects options that apply only to a local group', async () => {
  await expect(measure('--store', 'memory')).rejects.toThrow(/--group .* cannot be used with/);
  await expect(measure('--ratio-min', '0.1')).rejects.toThrow(/--group .* cannot be used with/);
}, 60_000);

test('fails with a hint if the group name is wrong', async () => {
  const other = measure('--group-name', 'other');
  await expect(other).rejects.toThrow(/--group must list the servers' --members/);
}, 60_000);
