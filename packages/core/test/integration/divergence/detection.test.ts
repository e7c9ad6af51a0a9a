/** Tests that running replicas find a divergence within seconds, and react as a quorum decides. */
import { ApplicationError, type DivergedError } from '@rsl/core';
import { clock, type Cluster } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine } from '@rsl/machine';
import { SeededRandom } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { sealValue } from '../../../src/codec/checksum.ts';
import {
  at,
  codeOf,
  conditionsOf,
  counters,
  diverged,
  fault,
  fine,
  type GroupOptions,
  pass,
  reach,
  run,
  startGroup,
  stateless,
} from '../../divergence/fixture.ts';

interface Load extends GroupOptions {
  readonly commandBytes?: number;
  /** The number of commands that are proposed together. */
  readonly burst?: number;
  readonly useSession?: boolean;
}

/** Proposes 100 commands per second until `isDone`, and fails if that takes more than 5 seconds. */
async function runLoad(cluster: Cluster, load: Load, isDone: () => boolean): Promise<void> {
  const { burst = 1, commandBytes = 8, useSession = false } = load;
  const proposer = useSession ? await at(cluster, 1).openSession() : at(cluster, 1);
  const command = run(new Uint8Array(commandBytes));
  const stop = clock.everyMs(10 * burst, () => {
    for (let i = 0; i < burst; i += 1) void codeOf(proposer.propose(command));
  });
  await clock.until('a verdict', isDone, 5_000).finally(stop);
}

/** `Math.random` throws in a handler of the development build, so each replica has a generator. */
const randomOn = (isRandom: (id: number) => boolean) => (id: number) => {
  const random = new SeededRandom(id);
  return stateless(() => (isRandom(id) ? random.nextInt(2 ** 30) : 0));
};

describe.each<[string, Load]>([
  ['default options', {}],
  ['large commands', { commandBytes: 70_000, burst: 10 }],
  ['one large batch per second', { burst: 100 }],
  ['a session', { useSession: true }],
  ['an engine thread', { useWorker: true }],
  ['five members', { replicas: 5 }],
])('a random number in a result, with %s', (_, load) => {
  test('stops the one replica that has it, which names the slot', async () => {
    const cluster = await startGroup(
      randomOn((id) => id === 3),
      load,
    );
    let error: DivergedError | undefined;
    cluster.replica(3).on('stopped', (event) => void (error = event.error as DivergedError));
    await runLoad(cluster, load, () => error !== undefined);
    expect(error?.message).toMatch(
      new RegExp(`commands differ (in|at or before) slot ${error?.slot}[,;]`),
    );
    expect(error?.slot).toBeLessThanOrEqual(cluster.replica(3).executedThrough);
    await pass(2_000);
    expect(conditionsOf(cluster)).toEqual(cluster.ids.map((i) => (i === 3 ? diverged : 'serving')));
    expect(await codeOf(at(cluster, 1).barrier('linearizable'))).toBe('ok');
  });

  test('makes all replicas refuse reads and commands if all have it', async () => {
    const cluster = await startGroup(
      randomOn(() => true),
      load,
    );
    await runLoad(cluster, load, () => conditionsOf(cluster).every((c) => c === 'refusing'));
    for (const id of cluster.ids) {
      const replica = at(cluster, id);
      const levels = ['local', 'linearizable', { atLeast: 1 }] as const;
      const calls = [replica.propose(run()), ...levels.map((level) => replica.barrier(level))];
      expect(new Set(await Promise.all(calls.map(codeOf)))).toEqual(new Set(['RSL_DIVERGED']));
    }
  });
});

const faultyThird = counters((id) => id === 3);

test('names the exact slot under light load', async () => {
  const cluster = await startGroup(faultyThird);
  await at(cluster, 1).propose(fine);
  await at(cluster, 1).propose(fault);
  const slot = at(cluster, 1).executedThrough;
  await at(cluster, 1).propose(fine);
  await reach(cluster, 'serving', 'serving', diverged);
  expect(cluster.replica(3).status().reason?.message).toMatch(`in slot ${slot}, after it ran `);
});

test('compares the last slot before quiescing', async () => {
  const timings = { quiesceAfterMs: 1_000, statusIntervalMs: 60_000 };
  const cluster = await startGroup(faultyThird, { timings });
  await clock.until('quiescence', () => cluster.replica(3).status().isQuiescent);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'serving', 'serving', diverged);
});

test('stays awake until it has refused reads', async () => {
  const timings = { quiesceAfterMs: 1_000, statusIntervalMs: 2_000 };
  const cluster = await startGroup(
    counters(() => true),
    { timings },
  );
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'refusing', 'refusing', 'refusing');
});

test('finds an error that one replica has, even in a slot that is not sampled', async () => {
  const cluster = await startGroup((id) =>
    stateless((args) => {
      if (args === 'fault') throw new ApplicationError(id === 3 ? 'B' : 'A', 'rejected');
    }),
  );
  const replica = at(cluster, 1);
  await replica.propose(run('starts the sampling interval'));
  await Promise.all([
    replica.propose(run(new Uint8Array(70_000))),
    codeOf(replica.propose(run('fault'))),
  ]);
  await reach(cluster, 'serving', 'serving', diverged);
});

test('ignores the messages of errors, which may change between versions', async () => {
  const cluster = await startGroup((id) =>
    stateless((args) => {
      throw args === 1 ? new TypeError(`on ${id}`) : new ApplicationError('A', `on ${id}`);
    }),
  );
  expect(await codeOf(at(cluster, 1).propose(run(1)))).toBe('RSL_COMMAND_EXCEPTION');
  expect(await codeOf(at(cluster, 1).propose(run(2)))).toBe('A');
  await pass(3_000);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'serving']);
});

test('stops an old member that rejects a command which upgraded members execute', async () => {
  const cluster = await startGroup((id) =>
    defineMachine({
      state: () => ({ total: 1 }),
      commands: {
        double(state) {
          if (id === 3) throw new ApplicationError('UNKNOWN', 'no such command');
          return (state.total *= 2);
        },
      },
    }),
  );
  expect(await codeOf(at(cluster, 3).propose({ name: 'double' }))).toBe('UNKNOWN');
  await reach(cluster, 'serving', 'serving', diverged);
  expect(await codeOf(at(cluster, 3).barrier('linearizable'))).toBe('RSL_CLOSED');
});

test('both members of a group of two refuse reads', async () => {
  const cluster = await startGroup(
    counters((id) => id === 2),
    { replicas: 2 },
  );
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'refusing', 'refusing');
});

test('stops two of five members that have the same fault', async () => {
  const cluster = await startGroup((id) => stateless(() => id > 3), { replicas: 5 });
  await at(cluster, 1).propose(run());
  await reach(cluster, 'serving', 'serving', 'serving', diverged, diverged);
});

test('stops a non-voter that differs', async () => {
  const cluster = await startGroup(faultyThird);
  await cluster.stop(3);
  cluster.disks.delete(3);
  await cluster.start(3);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'serving', 'serving', diverged);
});

test.each([false, true])('the alarm ends when a quorum agrees (worker: %s)', async (useWorker) => {
  const cluster = await startGroup(faultyThird, { useWorker });
  await cluster.stop(2);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'refusing', 'refusing');
  await cluster.start(2);
  await reach(cluster, 'serving', 'serving', diverged);
  expect(await at(cluster, 1).propose(fine)).toBe(2);
  expect(cluster.replica(1).status().alarms).toMatchObject([{ kind: 'diverged', member: 3 }]);
});

test('stops a replica that skips a slot which the others execute', async () => {
  const cluster = await startGroup(counters(() => false));
  await at(cluster, 1).propose(fine);
  const slot = at(cluster, 1).executedThrough;
  await at(cluster, 2).barrier({ atLeast: slot });
  await cluster.stop(3);
  cluster.disks.get(3)?.persist([{ kind: 'skipped-slots', slots: [slot] }]);
  cluster.acceptMismatchAt = slot;
  await cluster.start(3);
  await reach(cluster, 'serving', 'serving', diverged);
});

test('stops a replica whose log holds a different decided value', async () => {
  const cluster = await startGroup(() => stateless(() => 0));
  await at(cluster, 1).propose(run('original'));
  await at(cluster, 3).barrier('linearizable');
  await cluster.stop(3);
  const slot = at(cluster, 1).executedThrough;
  const disk = cluster.disks.get(3);
  const bytes = Buffer.from(disk?.values.get(slot)?.value.bytes ?? []);
  bytes.write('replaced', bytes.indexOf('original'));
  const value = sealValue(Uint8Array.from(bytes));
  disk?.persist([
    { kind: 'decided', slot, value },
    { kind: 'decided-through', slot },
  ]);
  await cluster.start(3);
  await reach(cluster, 'serving', 'serving', diverged);
  expect(cluster.replica(3).status().reason?.message).toMatch('the decided values differ');
});

test('a NaN with other bits, as another processor computes it, is no divergence', async () => {
  const nanOf = (high: number) => new Float64Array(Uint32Array.of(0, high).buffer)[0];
  // The bytes are those of an encoded NaN, and must stay as they are.
  const bytes = Uint8Array.of(0xcb, 0xff, 0xf8, 0, 0, 0, 0, 0, 1);
  const others = {
    bytes,
    low: -Infinity,
    high: Number.MAX_VALUE,
    date: new Date(5),
    none: undefined,
  };
  const cluster = await startGroup((id) =>
    stateless(() => ({ ...others, mean: nanOf(id === 3 ? 0xfff8_0000 : 0x7ff8_0000) })),
  );
  expect(await at(cluster, 3).propose(run())).toEqual({ ...others, mean: NaN });
  await pass(2_000);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'serving']);
});
