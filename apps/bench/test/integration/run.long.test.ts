/** Runs the built program on small workloads, in which every command must succeed. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { WorkloadSummary } from '../../src/summary.ts';
import { parseLastJsonLine, quickRunFlags, runBench, runBenchForJson } from './program.ts';

const measure = async (...flags: readonly string[]): Promise<WorkloadSummary> =>
  (await runBenchForJson(...quickRunFlags, '--runs', '1', ...flags)) as WorkloadSummary;

test('measures three replicas with file logs in a closed loop', async () => {
  const summary = await measure('--in-flight', '256');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
  expect(summary.p50Us).toBeGreaterThan(0);
  expect(summary.p99Us).toBeGreaterThanOrEqual(summary.p50Us);
  expect(summary.baseline.every(({ commandsPerSecond }) => commandsPerSecond > 0)).toBe(true);
  const { clientCpuUs, followerCpuUs, leaderCpuUs } = summary;
  for (const us of [leaderCpuUs, followerCpuUs, clientCpuUs]) expect(us).toBeGreaterThan(0);
}, 120_000);

test.each(['--in-flight 1', '--preset peak', '--in-flight 64 --isolation thread'])(
  'the stages add up to the mean latency, and are written to the trace: %s',
  async (flags) => {
    const folder = mkdtempSync(join(tmpdir(), 'rsl-trace-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'trace.json');
    const { breakdown, threadCores } = await measure(
      ...flags.split(' '),
      '--seconds',
      '1',
      '--trace',
      file,
    );
    expect(breakdown.stages).toHaveLength(9);
    expect(Math.abs(breakdown.sumUs / breakdown.latencyMeanUs - 1)).toBeLessThan(0.1);
    expect(readFileSync(file, 'utf8')).toContain(`"name":"followers' round trip"`);
    const engine = flags.endsWith('thread') ? ['engine'] : [];
    const threads =
      process.platform === 'linux'
        ? ['V8 and libuv', ...engine, 'log-writer', 'main']
        : ['all threads'];
    expect(Object.keys(threadCores['leader'] ?? {}).toSorted()).toEqual(threads);
  },
  120_000,
);

test('measures one in-memory replica at a fixed rate', async () => {
  const summary = await measure('--replicas', '1', '--store', 'memory', '--rate', '2000');
  expect(summary.errors).toBe(0);
  expect(summary.runs[0]?.offeredPerSecond).toBeGreaterThan(1_000);
  expect(summary.runs[0]?.offeredPerSecond).toBeLessThanOrEqual(2_000);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
}, 60_000);

test('splits the rate among several client processes', async () => {
  const flags = ['--replicas', '1', '--store', 'memory', '--clients', '4'];
  const summary = await measure(...flags, '--rate', '2000');
  expect(summary.errors).toBe(0);
  // The bounds exclude both a single process's share and the full rate in every process.
  expect(summary.runs[0]?.offeredPerSecond).toBeGreaterThan(1_000);
  expect(summary.runs[0]?.offeredPerSecond).toBeLessThanOrEqual(2_000);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
  await expect(measure(...flags, '--in-flight', '3')).rejects.toThrow(/--clients must not exceed/);
}, 60_000);

test('measures file logs without fsync', async () => {
  const summary = await measure('--store', 'unsynced', '--in-flight', '64');
  expect(summary.workload.store).toBe('unsynced');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
}, 60_000);

test('reports a missing RDMA device without a stack trace', async () => {
  // This address is reserved for documentation (RFC 5737), so no device has it.
  const flags = ['--transport', 'rdma', '--rdma-address', '192.0.2.1'];
  await expect(measure(...flags)).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^error: .* \(RSL_[A-Z_]+\)\n$/) as string,
  });
  await expect(measure('--transport', 'rdma')).rejects.toThrow(
    /--rdma-address must be used together/,
  );
}, 60_000);

const isLong = process.env['RSL_LONG'] === '1';

test.each(isLong ? ['linearizable', 'at-least', 'local'] : ['linearizable'])(
  'measures %s reads',
  async (level) => {
    const summary = await measure('--store', 'memory', '--reads', level, '--in-flight', '300');
    expect(summary.errors).toBe(0);
    expect(summary.commandsPerSecond).toBeGreaterThan(0);
    expect(summary.breakdown.commandsPerBatch).toBeUndefined();
    expect(summary.breakdown.stages.map(({ name }) => name)).toContain('read barrier');
  },
  60_000,
);

test('exits with code 3 if throughput is below --ratio-min', async () => {
  const flags = ['--runs', '1', '--store', 'memory', '--in-flight', '1', '--ratio-min', '1'];
  const { code, stderr, stdout } = await runBench(...quickRunFlags, ...flags);
  // The ratio is almost always below 1, but a stall in the baseline must not fail the test.
  const isSlow = ((parseLastJsonLine(stdout) as WorkloadSummary).baselineRatio ?? NaN) < 1;
  expect(code).toBe(isSlow ? 3 : 0);
  expect(stderr).toMatch(isSlow ? /of the baseline, below --ratio-min 1/ : /^$/);
}, 60_000);

test('rejects an out-of-range value and names the option', async () => {
  await expect(measure('--payload', '4')).rejects.toThrow(/--payload .* from 8 to 1048576/);
  const tooMany = measure('--payload', '1048576');
  await expect(tooMany).rejects.toThrow(/--in-flight must be at most 16 with --payload 1048576/);
}, 60_000);
