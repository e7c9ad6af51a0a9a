/** Runs groups over a grid of round trips and write times, and prints the table of the guide. */
import { afterAll, expect, test } from 'vitest';
import {
  type DelayResults,
  fastFailoverMsMax,
  runWithDelaysFromStart,
  runWithSuddenDelays,
} from './delay-scenario.ts';

const roundTripsMs = [0.1, 50, 450, 1_000, 2_000];
const writesMs = [0.1, 100, 500, 3_000];
const grid = roundTripsMs.flatMap((roundTripMs) =>
  writesMs.map((writeMs) => ({ roundTripMs, writeMs })),
);
const rows: string[] = [];

test.for(grid)('a leader is elected and stays: %j', async (delays) => {
  const seed = grid.indexOf(delays);
  const runs: DelayResults[] = [];
  for (const members of [3, 5]) runs.push(await runWithSuddenDelays(delays, members, seed));
  await runWithDelaysFromStart(delays, 3, seed);
  for (const run of runs) expect(run.laterFailoverMs).toBeLessThan(fastFailoverMsMax);
  const seconds = (ms: number): string => (ms / 1_000).toFixed(1);
  const cells = [
    runs.map((run) => run.onsetElections),
    runs.map((run) => seconds(run.failoverMs)),
    runs.map((run) => seconds(run.laterFailoverMs)),
  ].map((values) => values.join(' / '));
  rows.push(`| ${[delays.roundTripMs, delays.writeMs, ...cells].join(' | ')} |`);
});

afterAll(() => void process.stdout.write(`${rows.join('\n')}\n`));
