/** Smoke tests of the simulator. Longer runs are in integration/simulate-seeds.test.ts. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { CheckFailedError, Simulation } from '@rsl/simulator';
import { DigestMachine } from '@rsl/testing';
import { expect, test } from 'vitest';

const shortRun = { durationMs: 10_000, faultPhaseMs: 4_000 };

test('the same seed produces the same report, in both settle modes', async () => {
  // `as-needed` skips turns of the real event loop, yet promises must still settle between events.
  const asNeeded = await new Simulation({ seed: 15, ...shortRun }).run();
  const always = await new Simulation({ seed: 15, ...shortRun, settle: 'always' }).run();
  expect(always).toEqual(asNeeded);
});

test('a default run covers at least 60 s, 500 commands and 5 faults', async () => {
  const { simulatedMs, executed, faults } = await new Simulation({
    seed: 3,
    boundaryLimits: false,
    finiteBandwidth: false,
  }).run();
  expect(simulatedMs).toBeGreaterThanOrEqual(60_000);
  expect(executed).toBeGreaterThanOrEqual(500);
  expect(Object.values(faults).reduce((a, b) => a + b)).toBeGreaterThanOrEqual(5);
});

test('injects no faults with faults "none"', async () => {
  const report = await new Simulation({ seed: 1, faults: 'none', durationMs: 5_000 }).run();
  expect(report.faults).toEqual({});
  expect(report.acknowledged).toBeGreaterThan(50);
});

test('groups quiesce during the idle phase if quiescence is enabled', async () => {
  const timings = { electionTimeoutMsMin: 300, heartbeatMs: 50, quiesceAfterMs: 1_000 };
  const options = { faults: 'none', durationMs: 20_000, faultPhaseMs: 2_000, replicas: 3 } as const;
  const ample = { boundaryLimits: false, finiteBandwidth: false };
  const report = await new Simulation({ seed: 1, timings, ...options, ...ample }).run();
  expect(report.quiescentSamples).toBeGreaterThanOrEqual(6);
  const disabled = await new Simulation({
    seed: 1,
    timings: { quiesceAfterMs: 0 },
    ...options,
  }).run();
  expect(disabled.quiescentSamples).toBe(0);
});

/** Counts commands. A non-zero `skew` makes it diverge from other instances. */
class Counter extends DigestMachine {
  readonly #skew: number;
  count = 0;

  constructor(skew = 0) {
    super();
    this.#skew = skew;
  }

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      this.count += 1 + this.#skew;
      results.push(Buffer.from(`${this.count}`));
    }
  }

  override query(): Uint8Array {
    throw new Error('queries are not supported');
  }

  override save(): Uint8Array[] {
    return [Buffer.from(`${this.count}`)];
  }
}

test('runs a custom state machine and workload', async () => {
  const counts: number[] = [];
  const simulation = new Simulation({
    seed: 5,
    ...shortRun,
    stateMachine: () => new Counter(),
    workload: async (turn) => {
      counts.push(Number(Buffer.from(await turn.propose(Buffer.from('count'))).toString()));
    },
  });
  const { acknowledged } = await simulation.run();
  // Distinct results show that no acknowledged increment was lost.
  expect(new Set(counts).size).toBe(counts.length);
  expect(counts).toHaveLength(acknowledged);
});

test('fails if replicas diverge without an injected fault', async () => {
  let created = 0;
  const stateMachine = (): StateMachine => new Counter((created += 1) % 2);
  const simulation = new Simulation({ seed: 5, ...shortRun, faults: 'none', stateMachine });
  await expect(simulation.run()).rejects.toThrow(/has diverged|diverged from|has two results/);
});

test('fails if the states differ although the results agree', async () => {
  let created = 0;
  const stateMachine = (): StateMachine => {
    const state = Buffer.from(`${(created += 1)}`);
    return Object.assign(new DigestMachine(), { save: () => [state] });
  };
  const options = { faults: 'none', durationMs: 1, faultPhaseMs: 500, stateMachine } as const;
  const simulation = new Simulation({ seed: 5, ...options });
  await expect(simulation.run()).rejects.toThrow(/the state of replica \d differs/);
});

test('fails if the state machine throws', async () => {
  const stateMachine = (): StateMachine =>
    Object.assign(new DigestMachine(), {
      execute: () => {
        throw new Error('injected failure');
      },
    });
  const simulation = new Simulation({ seed: 5, ...shortRun, faults: 'none', stateMachine });
  await expect(simulation.run()).rejects.toThrow(CheckFailedError);
});
