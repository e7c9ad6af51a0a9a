/** Checks that each mode really runs the code that it names, under the faults that concern it. */
import { budgetOf } from '@rsl/client/internal';
import { shareOf } from '@rsl/core/internal';
import { Simulation } from '@rsl/simulator/internal';
import { expect, test, vi } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

test('the seeds choose every mode, with a state in memory and on disk', () => {
  const modes = Array.from({ length: 60 }, (_, seed) => new Simulation({ seed, spares: 0 }).modes);
  expect(new Set(modes.map(({ mode, stateOnDisk }) => `${mode} ${stateOnDisk}`)).size).toBe(6);
});

test.each([
  ['inline', false, /^file/],
  ['thread', true, /^file/],
  ['host', false, /^shared file/],
] as const)('the mode %s runs its own engine and log', async (mode, hasThread, logMode) => {
  const options = { seed: 1, mode, faults: 'none', replicas: 3, clients: 1 } as const;
  const short = { durationMs: 1, faultPhaseMs: 100, boundaryLimits: false, finiteBandwidth: false };
  const simulation = new Simulation({ ...options, ...short });
  await simulation.run();
  const status = simulation.processes[0]?.replica?.status();
  // Only an engine behind the bridge has this counter.
  expect(status?.counters['subBatchesDropped'] !== undefined).toBe(hasThread);
  expect(status?.log.mode).toMatch(logMode);
});

test.each(['inline', 'thread', 'host'] as const)(
  "the mode %s leaves the real process's budgets for clients alone",
  async (mode) => {
    // These outlive a run, so whatever a killed node left in them would change the next run.
    const { background, requests } = shareOf();
    const spies = [
      vi.spyOn(budgetOf(), 'open'),
      vi.spyOn(background, 'charge'),
      vi.spyOn(requests, 'charge'),
    ];
    const options = { seed: 1, mode, faults: 'none', replicas: 3, watches: true } as const;
    await new Simulation({ ...options, durationMs: 1, faultPhaseMs: 100 }).run();
    expect(spies.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0]);
  },
);

test('on a host, the group quiesces and a second group executes commands', () =>
  simulateUntil(
    { crash: 2 },
    [({ neighborSlots }) => neighborSlots > 0, ({ quiescentSamples }) => quiescentSamples > 0],
    { mode: 'host', timings: { tickMs: 25, heartbeatMs: 100, electionTimeoutMsMin: 400 } },
  ));

test('a state on disk commits no slot that replays differently', () =>
  // A restart after such a commit would resume from it, which the fault's checker detects.
  simulateUntil({ carelessDeploy: 3 }, [(report) => report.replayMismatches > 1], {
    stateOnDisk: true,
  }));
