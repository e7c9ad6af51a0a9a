import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { CheckFailedError, Simulation } from '@rsl/core/simulator';
import { DigestMachine } from '@rsl/core/testing';
import { expect, test } from 'vitest';

const short = { durationMs: 10_000, faultPhaseMs: 4_000 };

test('one seed gives one trace', async () => {
  const once = await new Simulation({ seed: 7, ...short }).run();
  const again = await new Simulation({ seed: 7, ...short }).run();
  expect(again).toEqual(once);
});

test('what waits for a promise goes on between two events', async () => {
  // A turn of the real event loop is made only where it is needed, and that changes nothing.
  const asNeeded = await new Simulation({ seed: 15, ...short }).run();
  const always = await new Simulation({ seed: 15, ...short, settle: 'always' }).run();
  expect(always).toEqual(asNeeded);
});

test('a whole seed is at least 60 s, 500 commands and 5 faults', async () => {
  const { simulatedMs, executed, faults } = await new Simulation({ seed: 3 }).run();
  expect(simulatedMs).toBeGreaterThanOrEqual(60_000);
  expect(executed).toBeGreaterThanOrEqual(500);
  expect(Object.values(faults).reduce((a, b) => a + b)).toBeGreaterThanOrEqual(5);
});

test('good weather has no faults', async () => {
  const report = await new Simulation({ seed: 1, faults: 'none', durationMs: 5_000 }).run();
  expect(report.faults).toEqual({});
  expect(report.acknowledged).toBeGreaterThan(50);
});

test('at night, when clients want nothing, whole groups sleep', async () => {
  const timings = { electionTimeoutMsMin: 300, heartbeatMs: 50, quiesceAfterMs: 1_000 };
  const weather = { faults: 'none', durationMs: 20_000, faultPhaseMs: 2_000, replicas: 3 } as const;
  const report = await new Simulation({ seed: 1, timings, ...weather }).run();
  expect(report.quiescentSamples).toBeGreaterThanOrEqual(6);
  const awake = await new Simulation({ seed: 1, timings: { quiesceAfterMs: 0 }, ...weather }).run();
  expect(awake.quiescentSamples).toBe(0);
});

/** Counts what it is given; `differs` makes it count more on some replicas. */
class Counter extends DigestMachine {
  readonly #more: number;
  count = 0;

  constructor(more = 0) {
    super();
    this.#more = more;
  }

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      this.count += 1 + this.#more;
      results.push(Buffer.from(`${this.count}`));
    }
  }

  override query(): Uint8Array {
    throw new Error('it answers no queries');
  }

  override save(): Uint8Array[] {
    return [Buffer.from(`${this.count}`)];
  }
}

test('users test their state machines and clients in it', async () => {
  const counts: number[] = [];
  const simulation = new Simulation({
    seed: 5,
    ...short,
    stateMachine: () => new Counter(),
    workload: async (turn) => {
      counts.push(Number(Buffer.from(await turn.propose(Buffer.from('count'))).toString()));
    },
  });
  const { acknowledged } = await simulation.run();
  // Every caller got another number: nothing was executed twice, and nothing forgotten.
  expect(new Set(counts).size).toBe(counts.length);
  expect(counts).toHaveLength(acknowledged);
});

test('state machines that go different ways are found out', async () => {
  let made = 0;
  const stateMachine = (): StateMachine => new Counter((made += 1) % 2);
  const simulation = new Simulation({ seed: 5, ...short, faults: 'none', stateMachine });
  await expect(simulation.run()).rejects.toThrow(/the state of replica \d differs|has two results/);
});

test('a state machine that throws fails the seed', async () => {
  const stateMachine = (): StateMachine =>
    Object.assign(new DigestMachine(), {
      execute: () => {
        throw new Error('not today');
      },
    });
  const simulation = new Simulation({ seed: 5, ...short, faults: 'none', stateMachine });
  await expect(simulation.run()).rejects.toThrow(CheckFailedError);
});
