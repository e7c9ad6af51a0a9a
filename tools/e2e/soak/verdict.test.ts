/** Shows which leaks the soak test finds in an hour. */
import { expect, test } from 'vitest';
import type { Usage } from './measure.ts';
import { findStalledActivities, judgeGrowth, type Sample, type Subject } from './verdict.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** What the member that is never restarted sees per second, from the rates of the activities. */
const machine = { commands: 22, connections: 2, sessions: 3 };
const server = { commands: 32, connections: 5 / 3, sessions: 5 };
/** A fault follows a pause of 30 s, and takes about 10 s. */
const faults = 1 / 40;
const keptSnapshots = 2;

const sampleAnHour = (at: (seconds: number) => Pick<Sample, 'counts' | 'usage'>): Sample[] =>
  Array.from({ length: 360 }, (_, i) => ({
    seconds: 10 * i,
    phase: i < 240 ? 'faults' : 'calm',
    ...at(10 * i),
  }));

function problemsOf(subject: Subject, metric: keyof Usage, perSecond: number): string[] {
  const usageAt = (seconds: number) => ({ [metric]: 100 * MiB + Math.floor(perSecond * seconds) });
  const samples = sampleAnHour((seconds) => ({
    usage: { [subject]: usageAt(seconds) },
    counts: {},
  }));
  return judgeGrowth(samples).problems;
}

test.each<[Subject, keyof Usage, string, number]>([
  ['machine survivor', 'heap', '80 bytes per command', 80 * machine.commands],
  ['machine survivor', 'heap', '900 bytes per connection', 900 * machine.connections],
  ['machine survivor', 'heap', '70 KiB per fault', 70 * KiB * faults],
  ['machine survivor', 'external', '40 bytes per command', 40 * machine.commands],
  ['machine survivor', 'rss', '1,300 bytes per command', 1_300 * machine.commands],
  ['machine survivor', 'descriptors', '1 in 300 connections', machine.connections / 300],
  ['machine survivor', 'descriptors', '1 in 4 faults', faults / 4],
  ['machine restarted', 'log', '80 bytes per command', 80 * machine.commands],
  ['machine restarted', 'files', '1 in 7 faults', faults / 7],
  ['machine restarted', 'other', '3 bytes per connection', 3 * keptSnapshots * machine.sessions],
  ['server survivor', 'heap', '100 bytes per command', 100 * server.commands],
  ['server survivor', 'heap', '1,600 bytes per connection', 1_600 * server.connections],
  ['server survivor', 'heap', '110 KiB per fault', 110 * KiB * faults],
  ['server survivor', 'descriptors', '1 in 250 connections', server.connections / 250],
  ['server survivor', 'log', 'a sixth of what is written', (384 * KiB) / 6],
  ['server survivor', 'other', '300 bytes per connection', 300 * keptSnapshots * server.sessions],
  ['clients', 'heap', '900 bytes per connection', 900 * machine.connections],
])('%s: %s grows with a leak of %s, but not with half of that', (subject, metric, _, perSecond) => {
  expect(problemsOf(subject, metric, perSecond)).toEqual([
    expect.stringContaining(`${subject}: ${metric} grew in the faults phase`),
  ]);
  expect(problemsOf(subject, metric, perSecond / 2)).toEqual([]);
});

test('a single thread that starts late is growth', () => {
  expect(problemsOf('machine survivor', 'threads', 1 / 3_000)).toEqual([
    expect.stringContaining('threads grew in the calm phase'),
  ]);
});

test('a log that is not truncated for a quarter of a phase has stalled', () => {
  const samples = sampleAnHour((seconds) => ({
    usage: {},
    counts: { 'server log truncations': Math.min(seconds, 3_250) / 10 },
  }));
  expect(findStalledActivities(samples)).toEqual([
    'server log truncations stalled in the calm phase.',
  ]);
});
