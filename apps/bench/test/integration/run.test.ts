// The whole program, on small workloads: every command answered, each with its own result.
import { expect, test } from 'vitest';
import type { WorkloadSummary } from '../../src/summary.ts';
import { parseLastJsonLine, runBenchForJson, runBench, quickRunFlags } from './program.ts';

const measured = async (...given: readonly string[]): Promise<WorkloadSummary> =>
  (await runBenchForJson(...quickRunFlags, '--runs', '1', ...given)) as WorkloadSummary;

test('a group of three on files, with a number of commands on their way', async () => {
  const summary = await measured('--in-flight', '256');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
  expect(summary.p50Us).toBeGreaterThan(0);
  expect(summary.p99Us).toBeGreaterThanOrEqual(summary.p50Us);
  expect(summary.baseline.every(({ commandsPerSecond }) => commandsPerSecond > 0)).toBe(true);
  expect(summary.runs[0]?.cores).toHaveLength(3);
  expect(summary.leader?.decideUs.count).toBeGreaterThan(0);
}, 120_000);

test('one replica in memory, with commands that are due at a rate', async () => {
  const summary = await measured('--replicas', '1', '--store', 'memory', '--rate', '2000');
  expect(summary.errors).toBe(0);
  expect(summary.runs[0]?.offeredPerSecond).toBeGreaterThan(1_000);
  expect(summary.runs[0]?.offeredPerSecond).toBeLessThanOrEqual(2_000);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
}, 60_000);

test('clients in several processes share a rate', async () => {
  const given = ['--replicas', '1', '--store', 'memory', '--clients', '4'];
  const summary = await measured(...given, '--rate', '2000');
  expect(summary.errors).toBe(0);
  // Neither the share of one of them, nor all of it for each.
  expect(summary.runs[0]?.offeredPerSecond).toBeGreaterThan(1_000);
  expect(summary.runs[0]?.offeredPerSecond).toBeLessThanOrEqual(2_000);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
  await expect(measured(...given, '--in-flight', '3')).rejects.toThrow(/--clients: more than/);
}, 60_000);

test('logs in files that are not synced', async () => {
  const summary = await measured('--store', 'unsynced', '--in-flight', '64');
  expect(summary.workload.store).toBe('unsynced');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
}, 60_000);

test('all replicas in one process', async () => {
  const summary = await measured('--processes', 'one', '--store', 'memory', '--in-flight', '64');
  expect(summary.errors).toBe(0);
  expect(summary.runs[0]?.cores).toHaveLength(1);
  expect(summary.leader?.decideUs.count).toBeGreaterThan(0);
}, 60_000);

test('replicas that hand frames to each other in memory', async () => {
  const given = ['--transport', 'memory', '--processes', 'one', '--store', 'memory'];
  const summary = await measured(...given, '--in-flight', '64');
  expect(summary.errors).toBe(0);
  expect(summary.leader?.decideUs.count).toBeGreaterThan(0);
  await expect(measured('--transport', 'memory')).rejects.toThrow(/memory needs --processes one/);
  const thread = measured(...given, '--isolation', 'thread');
  await expect(thread).rejects.toThrow(/memory needs --isolation inline/);
}, 60_000);

test('a device for RDMA that is not there is said in words', async () => {
  // An address that no device has: kept for documents.
  const given = ['--transport', 'rdma', '--rdma-address', '192.0.2.1'];
  await expect(measured(...given)).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^error: .* \(RSL_[A-Z_]+\)\n$/) as string,
  });
  await expect(measured('--transport', 'rdma')).rejects.toThrow(/--rdma-address go together/);
}, 60_000);

test.each(['linearizable', 'at-least', 'local'])(
  'reads that are %s',
  async (level) => {
    const summary = await measured('--store', 'memory', '--reads', level, '--in-flight', '300');
    expect(summary.errors).toBe(0);
    expect(summary.commandsPerSecond).toBeGreaterThan(0);
    expect(summary.leader?.batchCommands.count).toBe(0);
  },
  60_000,
);

test('slower than it must be is a failure', async () => {
  const given = ['--runs', '1', '--store', 'memory', '--in-flight', '1', '--ratio-min', '1'];
  const { code, stderr, stdout } = await runBench(...quickRunFlags, ...given);
  // The ratio is almost always below 1, but a stall of the bare pipeline must not fail the test.
  const isSlow = ((parseLastJsonLine(stdout) as WorkloadSummary).baselineRatio ?? NaN) < 1;
  expect(code).toBe(isSlow ? 3 : 0);
  expect(stderr).toMatch(isSlow ? /of the bare pipeline, below --ratio-min 1/ : /^$/);
}, 60_000);

test('a number that cannot be meant is refused by its name', async () => {
  await expect(measured('--payload', '4')).rejects.toThrow(/--payload .* from 8 to 1048576/);
  const tooMany = measured('--payload', '1048576');
  await expect(tooMany).rejects.toThrow(/--in-flight: with this --payload 16 at most/);
}, 60_000);
