// The whole program, on small workloads: every command answered, each with its own result.
import { expect, test } from 'vitest';
import type { Comparison } from '../src/compare/compare.ts';
import type { Explanation } from '../src/microscope/explain.ts';
import type { Summary } from '../src/summary.ts';
import { lastLine } from './program.ts';

const quick = ['--warm-up', '0', '--seconds', '1', '--json'];

const measured = async (...given: readonly string[]): Promise<Summary> =>
  (await lastLine(...quick, '--runs', '1', ...given)) as Summary;

test('a group of three on files, with a number of commands on their way', async () => {
  const summary = await measured('--in-flight', '256');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
  expect(summary.p50Us).toBeGreaterThan(0);
  expect(summary.p99Us).toBeGreaterThanOrEqual(summary.p50Us);
  expect(summary.yardstick.every(({ commandsPerSecond }) => commandsPerSecond > 0)).toBe(true);
  expect(summary.runs[0]?.cores).toHaveLength(3);
  expect(summary.leader?.decideUs.count).toBeGreaterThan(0);
}, 120_000);

test('one replica in memory, with commands that are due at a rate', async () => {
  const summary = await measured('--replicas', '1', '--store', 'memory', '--rate', '2000');
  expect(summary.errors).toBe(0);
  // What is due is done, however slow the machine: half of it within that very second at least.
  expect(summary.commandsPerSecond).toBeGreaterThan(1_000);
  expect(summary.commandsPerSecond).toBeLessThan(4_000);
}, 60_000);

test('clients in several processes share a rate', async () => {
  const given = ['--replicas', '1', '--store', 'memory', '--clients', '4'];
  const summary = await measured(...given, '--rate', '2000');
  expect(summary.errors).toBe(0);
  // Neither the share of one of them, nor all of it for each.
  expect(summary.commandsPerSecond).toBeGreaterThan(1_000);
  expect(summary.commandsPerSecond).toBeLessThan(4_000);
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
    expect(summary.commandsPerSecond).toBeGreaterThan(100);
    expect(summary.leader?.batchCommands.count).toBe(0);
  },
  60_000,
);

test('slower than it must be is a failure', async () => {
  const slow = measured('--store', 'memory', '--in-flight', '1', '--ratio-min', '1');
  await expect(slow).rejects.toThrow(/of the yardstick, less than 1/);
}, 60_000);

test('a number that cannot be meant is refused by its name', async () => {
  await expect(measured('--payload', '4')).rejects.toThrow(/--payload .* from 8 to 1048576/);
  const tooMany = measured('--payload', '1048576');
  await expect(tooMany).rejects.toThrow(/--in-flight: with this --payload 16 at most/);
}, 60_000);

test('every stage is seen, on every replica, and what looking costs', async () => {
  const wanted = ['explain', ...quick, '--in-flight', '1', '--cost', '2'];
  const { cost, gauges, longest, stages } = (await lastLine(...wanted)) as Explanation;
  const command = stages.filter(({ of }) => of === 'a command');
  expect(command.map(({ name }) => name).at(-1)).toBe('all of it');
  expect(new Set(command.map(({ count }) => count)).size).toBe(1);
  const replicas = new Set(stages.map(({ of }) => of));
  expect([...replicas].filter((of) => of.startsWith('follower'))).toHaveLength(2);
  // Frames that are read wrongly name no slot that a log has seen.
  const unseen = stages.filter(({ count, name }) => count === 0 && !name.startsWith('garbage'));
  expect(unseen).toEqual([]);
  expect(gauges.filter(({ count }) => count === 0)).toEqual([]);
  expect(gauges.find(({ name }) => name === 'slots in flight')?.p50).toBe(1);
  expect(longest?.name).toMatch(/proposed|decided|result/);
  expect(cost).toMatchObject({ pairs: 2, percent: expect.any(Number) as number });
  await expect(lastLine(...wanted, '--rate', '10')).rejects.toThrow(/--cost: not with --rate/);
}, 60_000);

/** Another program, which says this at its end. */
const saying = (...lines: readonly string[]): readonly string[] => {
  const said = lines.map((line) => `console.log(${JSON.stringify(line)});`);
  return [process.execPath, '-e', said.join('')];
};
const turns = ['compare', ...quick, '--store', 'memory', '--in-flight', '16'];

test('another program is measured in turn, by what it says itself', async () => {
  const theirs = '{"ops_per_s":10,"p50_us":1,"p99_us":2}';
  const other = saying('it has begun', theirs, '{"event":"end"}');
  const found = (await lastLine(...turns, '--rounds', '2', ...other)) as Comparison;
  expect(found.errors).toBe(0);
  expect(found.rounds.map((round) => round.theirs)).toEqual([
    { commandsPerSecond: 10, p50Us: 1, p99Us: 2 },
    { commandsPerSecond: 10, p50Us: 1, p99Us: 2 },
  ]);
  const [first, second] = found.rounds.map(({ ours }) => ours.commandsPerSecond / 10);
  const middle = ((first ?? NaN) + (second ?? NaN)) / 2;
  expect(found.throughputRatio).toBeCloseTo(middle, 2);
  expect(found.p50Ratio).toBeGreaterThan(1);
}, 60_000);

test('a program that says nothing of itself is no measure', async () => {
  const silent = lastLine(...turns, '--rounds', '1', ...saying('{"ops_per_s":10}'));
  await expect(silent).rejects.toThrow(/printed no line of JSON with commandsPerSecond/);
}, 60_000);
