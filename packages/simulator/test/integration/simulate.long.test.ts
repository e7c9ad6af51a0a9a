/** Tests of the simulator itself, such as its determinism and what a default run covers. */
import { ApplicationError, type Batch, type BatchResults, type StateMachine } from '@rsl/core';
import { defineMachine, machineCodec } from '@rsl/machine';
import { CheckFailedError } from '@rsl/simulator';
import { Simulation } from '@rsl/simulator/internal';
import { DigestMachine } from '@rsl/testing';
import { expect, test } from 'vitest';

const shortRun = { durationMs: 1, faultPhaseMs: 2_000, replicas: 3, safetyOnly: false };

test('a seed produces the same report, even while other simulations run', async () => {
  const run = (seed: number) => new Simulation({ seed, ...shortRun }).run();
  const alone = await run(15);
  const [concurrent] = await Promise.all([run(15), run(16)]);
  expect(concurrent).toEqual(alone);
});

test('a default run covers at least 10 s, 200 commands and 5 faults', async () => {
  const { simulatedMs, executed, faults } = await new Simulation({
    seed: 3,
    replicas: 3,
    safetyOnly: false,
    boundaryLimits: false,
    finiteBandwidth: false,
  }).run();
  expect(simulatedMs).toBeGreaterThanOrEqual(10_000);
  expect(executed).toBeGreaterThanOrEqual(200);
  expect(Object.values(faults).reduce((a, b) => a + b)).toBeGreaterThanOrEqual(5);
});

test('injects no faults with faults "none"', async () => {
  const report = await new Simulation({ seed: 1, ...shortRun, faults: 'none' }).run();
  expect(report.faults).toEqual({});
  expect(report.acknowledged).toBeGreaterThan(10);
});

test('groups quiesce during the idle phase if quiescence is enabled', async () => {
  const samplesWith = async (quiesceAfterMs: number, durationMs: number): Promise<number> => {
    const timings = { electionTimeoutMsMin: 300, heartbeatMs: 50, quiesceAfterMs };
    const options = { ...shortRun, seed: 1, faults: 'none', faultPhaseMs: 100 } as const;
    const ample = { boundaryLimits: false, finiteBandwidth: false };
    const report = await new Simulation({ ...options, ...ample, timings, durationMs }).run();
    return report.quiescentSamples;
  };
  expect(await samplesWith(1_000, 40_000)).toBeGreaterThanOrEqual(3);
  expect(await samplesWith(0, 1)).toBe(0);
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

  override async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    let text = '';
    for await (const chunk of chunks) text += Buffer.from(chunk).toString();
    this.count = Number(text);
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

test('remote clients send the commands of `remoteWorkload`, and accept rejections', async () => {
  const senders = new Set<string>();
  const machine = defineMachine({
    state: () => ({}),
    commands: {
      reject(_, sender: string) {
        senders.add(sender);
        throw new ApplicationError('refused', 'refused');
      },
    },
  });
  const commandOf = (args: string) => machineCodec().encodeCommand({ name: 'reject', args });
  await new Simulation({
    seed: 5,
    ...shortRun,
    faults: 'none',
    stateMachine: () => machine.create(),
    workload: async (turn) => {
      await turn.propose(commandOf('local'));
    },
    remoteWorkload: { command: () => commandOf('remote') },
  }).run();
  expect(senders).toEqual(new Set(['local', 'remote']));
});

test('fails if replicas diverge without an injected fault', async () => {
  let created = 0;
  const stateMachine = (): StateMachine => new Counter((created += 1) % 2);
  const simulation = new Simulation({ seed: 5, ...shortRun, faults: 'none', stateMachine });
  await expect(simulation.run()).rejects.toThrow(
    /has diverged|diverged from|has two results|differs/,
  );
});

test('fails if the states differ although the results agree', async () => {
  let created = 0;
  const stateMachine = (): StateMachine => {
    const state = Buffer.from(`${(created += 1)}`);
    return Object.assign(new DigestMachine(), { save: () => [state] });
  };
  const options = { faults: 'none', durationMs: 1, faultPhaseMs: 500, stateMachine } as const;
  const snapshots = () => ({ compareEverySlots: 0, compareEveryMs: 0 });
  const simulation = new Simulation({ seed: 5, ...options, snapshots });
  await expect(simulation.run()).rejects.toThrow(/the state (of|that) replica \d .*differs/);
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
