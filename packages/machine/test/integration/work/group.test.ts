/** Pending work in a group: crashing, hanging and failing effects, and leaders that come and go. */
import { type Heap, type Logger, silentLogger } from '@rsl/core';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import {
  defineMachine,
  effect,
  type EffectContext,
  type EffectOptions,
  type EffectRunner,
  timer,
} from '@rsl/machine';
import { expect, test } from 'vitest';
import { workOf } from '../../../src/work/pending-work.ts';
import { proposeReport, updateKinds } from '../../../src/work/work-commands.ts';

type Send = (to: string, context: EffectContext, node: number) => unknown;

const never = (): Promise<void> => new Promise(() => {});

async function startGroup(send: Send, options: EffectOptions<string> = {}, heap?: () => Heap) {
  const machine = defineMachine({
    state: () => ({ fired: 0 }),
    effects: { send: effect<string>(options) },
    timers: { fire: timer<boolean>() },
    roles: { fire: 'internal' },
    commands: {
      send(_, { count = 1, to }: { to: string; count?: number }, { effects }) {
        for (let i = 0; i < count; i += 1) effects.send(count === 1 ? to : `${to} ${i}`);
      },
      schedule: (_, { fails, ms }: { fails: boolean; ms: number }, { timers }) =>
        timers.after(ms).fire(fails),
      fire(state, fails: boolean) {
        if (fails) throw new TypeError('no such order');
        state.fired += 1;
      },
    },
  });
  const group = await new MachineGroup(machine, {
    ...(heap && { heap }),
  }).createGroup();
  const errors: object[] = [];
  const logger: Logger = { ...silentLogger, error: (fields) => void errors.push(fields) };
  const runners = new Map<number, EffectRunner>();
  const run = (id: number): void => {
    const handlers = { send: (to: string, context: EffectContext) => send(to, context, id) };
    runners.set(id, group.machine(id).runEffects(group.replica(id), { handlers, clock, logger }));
  };
  group.cluster.ids.forEach(run);
  /** Ends a node without letting it report anything, and starts it again. */
  const crash = async (id: number): Promise<void> => {
    await group.cluster.stop(id);
    await group.cluster.start(id);
    run(id);
    await group.cluster.leader();
  };
  const leader = async (): Promise<number> => (await group.cluster.leader()).id;
  const backlog = () => group.replica(1).status().effects[0];
  const setAside = () => group.machine(1).setAside(group.replica(1));
  return { backlog, crash, errors, group, leader, runners, setAside };
}

test('an effect that kills leaders is set aside after running alone at two deaths', async () => {
  const running = new Set<string>();
  const companyAtDeaths: number[] = [];
  let victim: number | undefined;
  let isFixed = false;
  const { backlog, crash, errors, group, setAside } = await startGroup(async (to, _, node) => {
    running.add(to);
    await wait(to === 'bad' ? 10 : 20);
    if (to === 'bad' && !isFixed) victim = node;
    if (victim !== undefined) await never();
    running.delete(to);
  });
  await Promise.all([
    group.commands().send({ to: 'good', count: 5 }),
    group.commands().send({ to: 'bad' }),
  ]);
  for (;;) {
    await until('a death, or a verdict', () => victim !== undefined || backlog()?.setAside === 1);
    if (victim === undefined) break;
    companyAtDeaths.push(running.size - 1);
    const dead = victim;
    await wait(20); // The other attempts now hang too, as if the process had died.
    running.clear();
    victim = undefined;
    await crash(dead);
  }
  expect(companyAtDeaths).toEqual([5, 5, 5, 0, 0]);
  await until('the others to finish', () => backlog()?.pending === 0);
  const listed = await setAside().list();
  expect(listed).toMatchObject([{ kind: 'effect', args: 'bad', error: 'leader-died' }]);
  expect(errors).toMatchObject([{ event: 'effect-set-aside', effect: 'send' }]);
  expect(group.replica(1).status().alarms).toMatchObject([{ kind: 'work-set-aside' }]);

  isFixed = true;
  expect(await setAside().retry(listed.map(({ id }) => id))).toBe(1);
  await until('the retry', () => backlog()?.pending === 0 && backlog()?.setAside === 0);
  expect(group.replica(1).status().alarms).toEqual([]);
});

test.each([
  ['hang', 16, never],
  ['throw', 16, () => wait(10).then(() => Promise.reject(new Error('down')))],
  ['are slow', 16, () => wait(300)],
  ['all hang at once', 10_000, never],
])('failovers set aside none of 10,000 effects that %s', async (_, concurrencyMax, send) => {
  let running: { now: number; most: number } = { now: 0, most: 0 };
  const { backlog, crash, group, leader } = await startGroup(
    async () => {
      const counts = running;
      counts.most = Math.max(counts.most, (counts.now += 1));
      await send().finally(() => (counts.now -= 1));
    },
    { concurrencyMax },
  );
  await group.commands().send({ to: 'one of', count: 10_000 });
  for (let failovers = 0; failovers < 5; failovers += 1) {
    await until('many effects to run at once', () => running.most >= 16);
    const id = await leader();
    running = { now: 0, most: 0 };
    await crash(id);
  }
  await wait(500);
  expect(backlog()?.setAside).toBe(0);
});

test('closing leaders in turn never makes a suspect of a long effect', async () => {
  const attempts: number[] = [];
  const { crash, group, leader, runners } = await startGroup((_, { attempt }) => {
    attempts.push(attempt);
    return never();
  });
  await group.commands().send({ to: 'long' });
  for (let count = 1; count <= 6; count += 1) {
    await until('the next attempt', () => attempts.length === count);
    const id = await leader();
    await Promise.all([runners.get(id)?.drain(), wait(1_500)]);
    await crash(id);
  }
  await until('the last attempt', () => attempts.length === 7);
  expect(attempts).toEqual([1, 2, 3, 4, 5, 6, 7]);
});

/** Starts a group whose leader has inherited 3,000 effects, of which only the first 200 finish. */
async function startStalledBacklog(durationMs = 0) {
  let count = -Infinity;
  const started = await startGroup(() =>
    (count += 1) > 0 && count <= 200 ? wait(durationMs) : never(),
  );
  const { crash, group, leader } = started;
  await group.commands().send({ to: 'one of', count: 3_000 });
  await crash(await leader());
  count = 0;
  while (count < 216) await wait(100);
  await wait(100);
  const id = await leader();
  /** Counts the effects with at least `min` attempts that have started and not ended. */
  const countOpen = (min: number): number =>
    [...workOf(group.machine(id)).items.values()].filter(
      ({ status }) => status.started - status.ended >= min,
    ).length;
  return { ...started, countOpen, id, resume: () => void (count = 0) };
}

test.each([
  [0, 500, 1_024],
  [300, 16, 16],
])(
  'a leader reports the starts of effects that take %i ms only so far ahead',
  async (ms, min, max) => {
    const { countOpen } = await startStalledBacklog(ms);
    expect(countOpen(1)).toBeGreaterThanOrEqual(min);
    expect(countOpen(1)).toBeLessThanOrEqual(max);
  },
);

test.each(['closes', 'hands over'])(
  'a leader that %s withdraws the starts that it reported ahead',
  async (how) => {
    const { backlog, countOpen, group, id, runners } = await startStalledBacklog();
    expect(countOpen(1)).toBeGreaterThan(500);
    if (how === 'closes') await Promise.all([runners.get(id)?.drain(), wait(1_500)]);
    else await Promise.all([group.replica(id).transferLeadership((id % 3) + 1), wait(300)]);
    // Only the attempts that were running have failed.
    expect([countOpen(1), backlog()?.failing]).toEqual([0, 16]);
    await group.cluster.stop(id);
    await group.cluster.start(id);
    await until('the restarted node', () => group.replica(id).status().effects[0]?.failing === 16);
  },
);

test('withdrawn attempts do not lengthen the wait after a failure', async () => {
  const timesMs: number[] = [];
  const { crash, group, leader } = await startGroup((_, { attempt }) => {
    if (attempt === 1) return never();
    timesMs.push(clock.nowMs());
    throw new Error('down');
  });
  await group.commands().send({ to: 'late' });
  const id = await leader();
  const [effectId = 0] = workOf(group.machine(id)).items.keys();
  await proposeReport(
    group.replica(id),
    [1, 2, 3, 4, 5].map((attempt) => [updateKinds.withdrawn, effectId, attempt]),
  );
  await crash(id);
  await until('two attempts', () => timesMs.length >= 2);
  expect((timesMs[1] as number) - (timesMs[0] as number)).toBeLessThan(200);
});

test('crashes make no more suspects than can run at a time', async () => {
  const { backlog, countOpen, crash, leader, resume } = await startStalledBacklog();
  await crash(await leader());
  resume();
  await wait(2_000);
  expect(countOpen(1)).toBeGreaterThan(500);
  expect(countOpen(2)).toBeLessThanOrEqual(16);
  expect(backlog()?.failing).toBe(0);
});

test('an effect that kills leaders amid a fast backlog costs five leaders', async () => {
  let deaths = 0;
  let victim: number | undefined;
  const { backlog, crash, group, setAside } = await startGroup((to, _, node) => {
    // The first death leaves a large backlog to the next leader.
    if (to === (deaths === 0 ? 'mail 10' : 'mail 1000')) victim = node;
    return victim === undefined || never();
  });
  await group.commands().send({ to: 'mail', count: 3_000 });
  for (; ; deaths += 1) {
    await until('a death, or a verdict', () => victim !== undefined || backlog()?.setAside === 1);
    if (victim === undefined) break;
    const crashed = crash(victim);
    victim = undefined;
    await crashed;
  }
  await until('the others to finish', () => backlog()?.pending === 0);
  expect([deaths, await setAside().list()]).toMatchObject([5, [{ args: 'mail 1000' }]]);
});

test('a leader that hands over during the last trial does not convict the effect', async () => {
  const attempts: number[] = [];
  const { backlog, crash, group, leader } = await startGroup((_, { attempt }) => {
    attempts.push(attempt);
    return never();
  });
  await group.commands().send({ to: 'long' });
  for (let count = 1; count <= 4; count += 1) {
    await until('the next attempt', () => attempts.length === count);
    await crash(await leader());
  }
  await until('the second attempt that runs alone', () => attempts.length === 5);
  const id = await leader();
  await wait(2_000);
  await group.replica(id).transferLeadership((id % 3) + 1);
  await wait(2_000);
  expect([backlog()?.setAside, attempts]).toEqual([0, [1, 1, 2, 3, 4, 5]]);
});

test('the count of attempts survives a crash, and a first attempt needs no slot', async () => {
  const seen: [attempt: number, slot: number][] = [];
  const { crash, group, leader } = await startGroup((_, { attempt }, node) => {
    seen.push([attempt, group.replica(node).executedThrough]);
    throw new Error('down');
  });
  const id = await leader();
  await group.commands(id).send({ to: 'ann' });
  const slot = group.replica(id).executedThrough;
  await until('three attempts', () => seen.length === 3);
  await crash(id);
  await until('a fourth', () => seen.length === 4);
  expect(seen.map(([attempt]) => attempt)).toEqual([1, 2, 3, 4]);
  expect(seen[0]).toEqual([1, slot]);
});

test('a leader that returns counts the attempts that others have made meanwhile', async () => {
  const attempts: number[] = [];
  const { group, leader } = await startGroup(
    (_, { attempt }) =>
      attempts.push(attempt) === 2 ? never() : Promise.reject(new Error('down')),
    { timeoutMs: 5_000 },
  );
  const first = await leader();
  const second = (first % 3) + 1;
  await group.commands().send({ to: 'ann' });
  await until('the attempt that hangs', () => attempts.length === 2);
  await group.replica(first).transferLeadership(second);
  await until('two more attempts', () => attempts.length === 4);
  await group.replica(second).transferLeadership(first);
  await until('the attempt after the timeout', () => attempts.length === 5);
  expect(attempts).toEqual([1, 2, 3, 4, 5]);
});

test('a leader does not run an attempt whose number a former leader has used up', async () => {
  // The log ignores the start of an attempt that has ended, so it would not count a death in it.
  const attempts: number[] = [];
  const { group, leader } = await startGroup((_, { attempt }) =>
    attempts.push(attempt) === 1 ? Promise.reject(new Error('down')) : never(),
  );
  const id = await leader();
  await group.commands(id).send({ to: 'ann' });
  await until('the first attempt', () => attempts.length === 1);
  await proposeReport(group.replica(id), [
    [updateKinds.started, /* id */ 1, /* attempt */ 2],
    [updateKinds.failed, /* id */ 1, /* attempt */ 2],
  ]);
  await until('the retry', () => attempts.length === 2);
  expect(attempts).toEqual([1, 3]);
});

test('one key takes a quarter of the concurrency, and all of its effects still run', async () => {
  const started: string[] = [];
  const resolves: (() => void)[] = [];
  const { backlog, group } = await startGroup(
    (to) => {
      started.push(to);
      return to === 'sound' || new Promise<void>((resolve) => resolves.push(resolve));
    },
    { key: (to) => to.split(' ')[0] as string },
  );
  await group.commands().send({ to: 'dead', count: 50 });
  await group.commands().send({ to: 'sound' });
  await until('the sound delivery', () => started.includes('sound'));
  expect(started).toEqual(['dead 0', 'dead 1', 'dead 2', 'dead 3', 'sound']);
  await until('all deliveries', () => {
    for (const resolve of resolves.splice(0)) resolve();
    return backlog()?.pending === 0;
  });
  expect(started).toHaveLength(51);
});

test('untried effects go before retries, and retries that have hung leave room', async () => {
  const started: string[] = [];
  const { group } = await startGroup(
    (to, { attempt }) => {
      started.push(`${to}: ${attempt}`);
      return to === 'sound' || never();
    },
    { concurrencyMax: 2, timeoutMs: 1_000 },
  );
  await group.commands().send({ to: 'dead', count: 6 });
  await until('a retry', () => started.length > 6);
  expect(started.findIndex((text) => text.endsWith(': 2'))).toBe(6);
  await wait(300);
  await group.commands().send({ to: 'sound' });
  await until('the sound delivery', () => started.includes('sound: 1'));
  expect(started.slice(6)).toEqual(['dead 0: 2', 'sound: 1']);
});

test('a group proposes no slot until a timer is due, and keeps its error message', async () => {
  const { errors, group, leader } = await startGroup(() => {});
  await group.commands().schedule({ fails: false, ms: 5_000 });
  await group.commands().schedule({ fails: true, ms: 5_000 });
  const replica = group.replica(await leader());
  await wait(500);
  const slot = replica.executedThrough;
  await wait(4_000);
  expect(replica.executedThrough).toBe(slot);
  await wait(1_000);
  expect(await group.states()).toEqual([{ fired: 1 }, { fired: 1 }, { fired: 1 }]);
  expect(errors[0]).toMatchObject({ event: 'timer-set-aside', command: 'fire' });
  const saved = Buffer.concat([...(group.machine(2).save(1) as Iterable<Uint8Array>)]);
  expect(saved.includes('no such order')).toBe(true);
  const degraded = { kind: 'degraded', message: expect.stringContaining('work-set-aside') };
  expect(replica.status().health).toMatchObject(degraded);
  expect(await replica.checkHealth()).toMatchObject(degraded);
});

test('no client can call an internal command, alone or among many calls', async () => {
  const { group } = await startGroup(() => {});
  const { commands } = group.connect();
  const denied = errorWith('RSL_PERMISSION_DENIED', 'fire is internal');
  await expect(commands.fire(false)).rejects.toEqual(denied);
  const calls = Array.from({ length: 100 }, () => commands.fire(false).catch((error) => error));
  expect(await Promise.all(calls)).toEqual(calls.map(() => denied));
  await group.commands().fire(false);
  expect((await group.states())[0]).toEqual({ fired: 1 });
});

test('timers and the commands of effects run while the heap is full', async () => {
  let oldBytes = 0;
  const { backlog, group } = await startGroup(
    async (_, { commands }) => {
      await wait(10_000);
      await (commands as { fire(fails: boolean): Promise<void> }).fire(false);
    },
    {},
    () => ({
      sizeBytes: 2 ** 30,
      measure: () => ({ oldBytes, youngBytes: 0 }),
      collectGarbage: () => wait(0),
    }),
  );
  await group.commands().send({ to: 'ann' });
  await group.commands().schedule({ fails: false, ms: 10_000 });
  oldBytes = 0.9 * 2 ** 30;
  await wait(9_000);
  await expect(group.commands().fire(false)).rejects.toMatchObject({ code: 'RSL_HEAP_FULL' });
  await until('the effect', () => backlog()?.pending === 0);
  expect((await group.states())[0]).toEqual({ fired: 2 });
});

test('effects that keep failing raise an alarm until they succeed or are dropped', async () => {
  let isFixed = false;
  const tried: string[] = [];
  const { backlog, crash, group, leader } = await startGroup((to) => {
    tried.push(to);
    if (!isFixed) throw new Error('fetch failed', { cause: new Error('no route') });
  });
  const { ids } = group.cluster;
  const alarms = () => ids.flatMap((id) => group.replica(id).status().alarms);
  const failing = (id = 1) => group.machine(id).failingEffects(group.replica(id));
  await group.commands().send({ to: 'ann', count: 2 });
  await wait(5_000);
  expect([backlog()?.failing, alarms()]).toEqual([2, []]);
  await wait(10_000);
  expect(alarms()).toMatchObject(ids.map(() => ({ kind: 'effects-failing' })));
  const first = { id: 1, args: 'ann 0', failures: 8, message: 'fetch failed: no route' };
  for (const id of ids) expect(await failing(id).list({ limit: 1 })).toMatchObject([first]);

  await expect(failing().drop([1])).rejects.toThrow('would never run (1 of send)');
  const item = { id: 1, name: 'send' };
  await expect(failing().drop(item, { force: true })).rejects.toThrow('expected an array');
  expect(await failing().drop([1], { force: true })).toBe(1);
  tried.length = 0;
  await wait(15_000);
  isFixed = true;
  await crash(await leader());
  await until('the alarms to end', () => backlog()?.pending === 0 && alarms().length === 0);
  expect([tried, backlog()?.failing]).toEqual([['ann 1', 'ann 1'], 0]);
});

test('effects that wait raise an alarm, and untried ones are not dropped', async () => {
  const { backlog, group } = await startGroup(never, { concurrencyMax: 1 });
  const replica = group.replica(1);
  await group.commands().send({ to: 'ann', count: 5 });
  await wait(55_000);
  expect(replica.status().alarms).toEqual([]);
  await wait(10_000);
  expect(replica.status().alarms).toMatchObject([{ kind: 'effects-behind' }]);
  const failing = group.machine(1).failingEffects(replica);
  expect((await failing.list())[0]?.message).toContain('timeoutMs');
  expect(await failing.drop('all', { force: true })).toBe(2);
  await proposeReport(replica, [[updateKinds.droppedFailing, /* id */ 5, 0]]);
  expect(backlog()).toMatchObject({ pending: 3, failing: 0 });
});
