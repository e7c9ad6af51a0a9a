/** Every slot runs the release that the group had then, whatever each member starts with. */
import { until, wait } from '@rsl/fixtures/core/cluster.ts';
import { DeployedGroup } from '@rsl/fixtures/node/deployed-group.ts';
import { defineMachine, effect, type Schema, timer } from '@rsl/machine';
import { describe, expect, test } from 'vitest';

const base = (fee: number) =>
  ({
    state: () => ({ log: [] as unknown[] }),
    commands: {
      charge: ({ log }: { log: unknown[] }, n: number) => (log.push([n, fee]), fee),
    },
    queries: { log: ({ log }: { log: unknown[] }) => log, fee: () => fee },
  }) as const;
const withSchema = (fee: number, transform: (n: number) => number) => {
  const validate = (n: unknown) =>
    n === 0 ? { issues: [{ message: 'zero' }] } : { value: transform(n as number) };
  const charge: Schema<number, number> = { '~standard': { validate } };
  return defineMachine({ ...base(fee), schemas: { charge } });
};
const withTimer = (fee: number) =>
  defineMachine({
    ...base(fee),
    timers: { charge: timer<number>() },
    commands: {
      ...base(fee).commands,
      plan: (_, n: number, { timers }) => timers.after(5_000).charge(n),
    },
  });
const withSeeds = (seeds: Record<string, number>) =>
  defineMachine({
    state: () => seeds,
    commands: { remove: (state, name: string) => delete state[name] },
  });

const releases = {
  a: defineMachine(base(1)),
  b: defineMachine(base(2)),
  c: defineMachine(base(3)),
  doubling: withSchema(1, (n) => 2 * n),
  negating: withSchema(2, (n) => -n),
  extended: defineMachine({
    state: () => ({ log: [] as unknown[], total: 7 }),
    commands: { add: (state, n: number) => (state.total += n) },
  }),
  seeded: withSeeds({ admin: 1 }),
  reseeded: withSeeds({ admin: 1, guest: 2 }),
  migrated: defineMachine({ ...base(4), migrate: { 2: ({ log }) => void log.push('migrated') } }),
  broken: defineMachine({
    ...base(5),
    migrate: {
      2: ({ log }) => void log.push('half'),
      3() {
        throw new TypeError('no such field');
      },
    },
  }),
  scheduling: defineMachine({
    state: () => ({ log: [] as unknown[] }),
    timers: { old: timer<number>(), gone: timer() },
    effects: { mail: effect<string>() },
    commands: {
      plan(_, __: undefined, { effects, timers }) {
        effects.mail('ann');
        return [timers.after(9e5).old(1), timers.after(9e5).old(2), timers.after(9e5).gone()];
      },
      old() {},
      gone() {},
    },
  }),
  rescheduling: defineMachine({
    state: () => ({ log: [] as unknown[] }),
    timers: { renamed: timer<string>() },
    commands: { renamed: ({ log }, text: string) => void log.push(text) },
    migrate: {
      2(_, { pendingWork }) {
        for (const { args, id, name } of pendingWork.timers()) {
          if (args === 1) pendingWork.cancel(id);
          else if (name === 'old')
            pendingWork.rewrite(id, { name: 'renamed', args: `n${String(args)}` });
        }
      },
    },
  }),
};

const alarmsOf = (group: DeployedGroup<string>, id: number) =>
  group.status(id).alarms.map(({ kind }) => kind);

describe.each([false, true])('with a worker: %s', (usesWorker) => {
  const createGroup = (release: keyof typeof releases) =>
    new DeployedGroup(releases, { usesWorker }).create(release);

  test('an upgraded member runs the old release until the connected voters follow', async () => {
    const group = await createGroup('a');
    await group.restart(1, 'b');
    await group.stop(2);
    await group.member(1).commands['charge']?.(0);
    await group.start(2, 'b');
    expect(await group.member(2).commands['charge']?.(1)).toBe(1);
    expect(await group.member(1).queries['fee']?.()).toBe(1);
    await wait(1_000);
    expect(group.status(1).release).toMatchObject({ active: 'a', next: 'b', waitsFor: [3] });
    expect(group.status(3).members.map(({ release }) => release)).toEqual(['b', 'b', 'a']);

    await group.stop(3); // A dead member does not block the switch.
    await group.untilActive('b');
    expect(await group.member(1).commands['charge']?.(2)).toBe(2);
    await group.start(3, 'b');
    await group.deploy('a'); // A rollback.
    await group.untilActive('a');
    await group.member(3).commands['charge']?.(3);
    for (const id of group.ids)
      expect(await group.member(id).queries['log']?.()).toEqual([
        [0, 1],
        [1, 1],
        [2, 2],
        [3, 1],
      ]);
  });

  test.each(['local', 'remote'])(
    '%s calls that a switch overtakes are checked again, in order and once',
    async (origin) => {
      const group = await createGroup('doubling');
      await group.restart(1, 'negating');
      await group.restart(2, 'negating');
      // The loop below lets almost no time pass, so it could not wait for an election.
      await group.member(1).queries['log']?.();
      await group.member(1).replica.transferLeadership(1);
      const { charge } =
        origin === 'local' ? group.member(1).commands : group.connect([1]).commands;
      await charge?.(1);
      const stopping = group.stop(3);
      const calls: Promise<unknown>[] = [];
      for (let n = 1; group.status(1).release?.active === 'doubling' || n % 40 !== 1; n += 1) {
        calls.push(Promise.resolve(charge?.(n)).catch((error) => error));
        if (n % 40 === 0) await wait(usesWorker ? 0 : 0.01);
      }
      await stopping;
      const fees = await Promise.all(calls);
      expect(fees).toContain(2);
      expect(fees).toEqual(fees.toSorted((a, b) => Number(a) - Number(b)));
      const expected = fees.map((fee, i) => [fee === 1 ? 2 * (i + 1) : -(i + 1), fee]);
      expect(await group.member(2).queries['log']?.()).toEqual([[2, 1], ...expected]);
      await expect(charge?.(0)).rejects.toMatchObject({ code: 'RSL_INVALID_ARGUMENT' });
    },
  );

  test('a new command fails before the switch, and a new field needs no migration', async () => {
    const group = await createGroup('a');
    await group.restart(1, 'extended');
    const refused = { code: 'RSL_VERSION_NOT_ACTIVE', message: expect.stringContaining('add') };
    await expect(group.member(1).commands['add']?.(1)).rejects.toMatchObject(refused);
    await expect(group.connect([1]).commands['add']?.(1)).rejects.toMatchObject(refused);
    await group.stop(1, 2, 3);
    await group.start(1, 'extended');
    const early = group.member(1).commands['add']?.(1);
    await group.start(2, 'extended');
    expect(await early).toBe(8);
  });

  test('a failed migration is undone, is not tried again, and the fix deploys', async () => {
    const group = await createGroup('a');
    await group.deploy('broken');
    await until('the failure', () => group.status(3).release?.failed === 'broken');
    expect(await group.member(3).commands['charge']?.(0)).toBe(1);
    expect(group.status(3).alarms).toMatchObject([
      { kind: 'release-failed', message: expect.stringContaining('3 failed: no such field') },
    ]);
    const { release } = group.status(3).settings;
    await group.deploy('broken');
    await group.member(1).commands['charge']?.(1);
    expect(group.status(1).settings.release).toEqual(release);
    await group.restart(2, 'migrated');
    await group.member(2).queries['log']?.();
    expect(alarmsOf(group, 2)).not.toContain('release-failed');
    await group.deploy('migrated');
    await group.untilActive('migrated');
    expect(await group.member(2).queries['log']?.()).toEqual([[0, 1], [1, 1], 'migrated']);
    expect(alarmsOf(group, 2)).toEqual([]);

    await group.deploy('a');
    await until('the refusal', () => group.status(3).release?.failed === 'a');
    expect(group.status(3).alarms[0]?.message).toContain('has run migration 2');
    expect(await group.member(3).commands['charge']?.(2)).toBe(4);
  });

  test('canStop says which stop would trigger a migration, and its advice aborts it', async () => {
    const group = await createGroup('a');
    const ask = (id: number, asked = id) => group.member(asked).replica.canStop(id);
    const upgrade = async (id: number, release: keyof typeof releases) => {
      await group.restart(id, release);
      await wait(2_000);
    };
    for (const id of [1, 2]) await upgrade(id, 'b');
    for (const id of [1, 2]) {
      expect(await ask(3)).not.toHaveProperty('migration');
      await upgrade(id, 'migrated');
    }
    for (const asked of group.ids)
      expect(await ask(3, asked)).toEqual({
        canStop: true,
        message: expect.stringMatching(/runs migration 2.*restart members 1, 2/),
        migration: { release: 'migrated', version: 2, members: [1, 2] },
      });
    for (const id of [1, 2]) {
      expect(await ask(id)).not.toHaveProperty('migration');
      await upgrade(id, 'a');
    }
    expect(await group.member(3).queries['log']?.()).toEqual([]);
  });

  test('canStop on a member that lacks a release names no migration that has run', async () => {
    const edited = defineMachine({ ...base(7), migrate: { 2() {} } });
    const group = await new DeployedGroup({ ...releases, edited }, { usesWorker }).create('a');
    await group.deploy('migrated');
    await group.untilActive('migrated');
    await group.loseDisk(1);
    await group.start(1, 'edited');
    await group.restart(2, 'edited');
    await wait(2_000);
    expect(alarmsOf(group, 1)).toContain('release-missing');
    expect(await group.member(1).replica.canStop(3)).not.toHaveProperty('migration');
  });

  test('a member that slept through a release catches up from a snapshot', async () => {
    const group = await createGroup('a');
    await group.stop(3);
    for (const release of ['b', 'c'] as const) {
      await group.restart(1, release);
      await group.restart(2, release);
      await group.untilActive(release);
      await group.member(1).commands['charge']?.(0);
    }
    await group.start(3, 'c');
    await group.untilActive('c');
    expect(await group.member(3).queries['log']?.()).toEqual([
      [0, 2],
      [0, 3],
    ]);
  });

  test('a new disk in mid-deploy votes, but leads and serves only after the switch', async () => {
    const group = await createGroup('a');
    await group.member(1).commands['charge']?.(0);
    await group.loseDisk(3);
    await group.start(3, 'b');
    await until('the alarm', () => alarmsOf(group, 3).includes('release-missing'));
    const missing = { code: 'RSL_RELEASE_MISSING', message: expect.stringContaining('release a') };
    await expect(group.member(3).commands['charge']?.(0)).rejects.toMatchObject(missing);
    await expect(group.member(3).queries['fee']?.()).rejects.toMatchObject(missing);
    expect(await group.connect([3, 1]).commands['charge']?.(1)).toBe(1);

    await until('a margin', () => group.status(2).health.members[0]?.canStop === true);
    expect(group.status(2).health.message).toContain('Member 3 lacks release a');
    await group.stop(1);
    expect(await group.member(2).commands['charge']?.(2)).toBe(1);
    await group.start(1, 'b');
    await until('a margin', () => group.status(1).health.members[1]?.canStop === true);
    await group.restart(2, 'b');
    await group.untilActive('b');
    expect(await group.member(3).commands['charge']?.(3)).toBe(2);
    expect(await group.member(3).queries['log']?.()).toHaveLength(4);
  });

  test('a migration can cancel and rewrite timers, and other old work is set aside', async () => {
    const group = await createGroup('scheduling');
    const [, , gone] = ((await group.member(1).commands['plan']?.()) ?? []) as number[];
    await group.deploy('rescheduling');
    await group.untilActive('rescheduling');
    const { instance, replica } = group.member(1);
    expect(await instance.setAside(replica).list()).toMatchObject([
      { name: 'mail', error: 'RSL_VERSION_NOT_ACTIVE' },
      { id: gone, name: 'gone', error: 'RSL_VERSION_NOT_ACTIVE' },
    ]);
    expect(group.status(1).timers).toContainEqual(
      expect.objectContaining({ name: 'renamed', pending: 1 }),
    );
  });
});

test('a timer that was pending during a deploy runs with the new code', async () => {
  const group = await new DeployedGroup({ old: withTimer(1), new: withTimer(2) }).create('old');
  await group.member(1).commands['plan']?.(7);
  await group.deploy('new');
  await wait(6_000);
  expect(await group.member(1).queries['log']?.()).toEqual([[7, 2]]);
});

test('a switch does not bring back a top-level field that a command has deleted', async () => {
  const group = await new DeployedGroup(releases).create('seeded');
  await group.member(1).commands['remove']?.('admin');
  await group.deploy('reseeded');
  await group.untilActive('reseeded');
  expect(group.member(1).instance.state).toEqual({ guest: 2 });
});

test('a switch warns of a renamed field that has data', async () => {
  const renamed = defineMachine({ state: () => ({ entries: [] }), commands: { touch() {} } });
  const group = await new DeployedGroup({ ...releases, renamed }).create('a');
  await group.member(1).commands['charge']?.(0);
  await group.deploy('renamed');
  await group.untilActive('renamed');
  const warnings = group.warnings.filter((warning) => 'fields' in warning);
  expect(warnings).toMatchObject(group.ids.map(() => ({ fields: ['log'], release: 'renamed' })));
});

test('a migration that lacked memory runs once every member has more', async () => {
  const large = defineMachine({
    ...base(6),
    migrate: {
      2({ log }) {
        for (let n = 0; n < 140_000; n += 1) log.push(n);
      },
    },
  });
  const group = new DeployedGroup({ ...releases, large });
  group.memoryBytesMax = 2 ** 25;
  await group.create('a');
  await group.deploy('large');
  await until('the failure', () => group.status(3).release?.failed === 'large');
  expect(group.status(3).alarms[0]?.message).toContain('give every member a larger heap');
  group.memoryBytesMax = 2 ** 27;
  await group.deploy('large');
  await group.untilActive('large');
  expect(alarmsOf(group, 3)).toEqual([]);
});

describe('the snapshot and the log from before a migration', () => {
  async function migrateAndRollBack(options: DeployedGroup<string>['snapshotOptions']) {
    const group = new DeployedGroup(releases);
    group.snapshotOptions = { retainSlots: 0, ...options };
    await group.create('a');
    const save = async (): Promise<number> => {
      await group.member(1).commands['charge']?.(0);
      return (await group.member(1).snapshots.saveNow()).meta.slot;
    };
    const slot = await save();
    await group.deploy('migrated');
    await group.untilActive('migrated');
    await group.deploy('a');
    const findRetained = async () => {
      for (let i = 0; i < 3; i += 1) await save();
      await wait(2_000);
      const { list } = group.member(1).snapshots;
      const hasLog = group.status(1).firstSlot <= slot + 1;
      return { count: list.length, hasSnapshot: list.at(-1)?.slot === slot, hasLog };
    };
    expect(await findRetained()).toEqual({ count: 3, hasSnapshot: true, hasLog: true });
    const countWarnings = () => group.warnings.filter((w) => w.message.includes('undoing')).length;
    return { countWarnings, findRetained, group };
  }

  test('outlast restarts and switches, until retainMigrationMs has passed', async () => {
    const { countWarnings, findRetained } = await migrateAndRollBack({ retainMigrationMs: 20_000 });
    await wait(20_000);
    expect(await findRetained()).toEqual({ count: 2, hasSnapshot: false, hasLog: false });
    expect(countWarnings()).toBe(0);
  });

  test('are given up with a warning if the log exceeds its budget', async () => {
    const { countWarnings, findRetained, group } = await migrateAndRollBack({ retainSlotsMax: 30 });
    for (let i = 0; i < 30; i += 1) await group.member(1).commands['charge']?.(0);
    expect(await findRetained()).toMatchObject({ hasLog: false });
    expect(countWarnings()).toBe(1);
  });
});
