/** Tests the transaction in which a release takes over the state and the pending work. */
import { Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import {
  defineMachine,
  effect,
  type Machine,
  type MigrationContext,
  onDisk,
  timer,
} from '@rsl/machine';
import { payloadOf, workOf } from '@rsl/machine/internal';
import { describe, expect, test } from 'vitest';
import { createDisk, type Disk, type MailStore, storeOn } from '../stored-mailer.ts';

type State = { log: unknown[] } & Record<string, unknown>;
type Context = MigrationContext<{ mail: string }, { note: string }>;
type Migration = (state: State, context: Context) => unknown;

const note = ({ log }: State, text: unknown): number => log.push(text);

function plan(_: State, __: void, { effects, timers }: Context): void {
  timers.after(10).note('first'); // These get the IDs 1 to 3.
  timers.after(20).note('second');
  effects.mail('ann');
}

const release = (overrides: object = {}): Machine =>
  defineMachine({
    state: () => ({ log: [] }),
    timers: { note: timer() },
    effects: { mail: effect() },
    commands: { note, plan },
    ...overrides,
  } as never);
const migrating = (migration: Migration, overrides: object = {}): Machine =>
  release({ migrate: { 2: migration }, ...overrides });
const noting = (...versions: number[]): Machine =>
  release({ migrate: Object.fromEntries(versions.map((v) => [v, (s: State) => note(s, v)])) });

/** Starts a group with the first of `releases`. Their indexes are their IDs. */
function start(...releases: [...Machine[], Machine]) {
  const solo = new Solo(withReleases(...releases).create()) as Solo<State, unknown, unknown>;
  solo.switchTo(0);
  return solo;
}

const itemsOf = ({ machine }: { machine: object }) =>
  Array.from(workOf(machine).items.values(), (item) => [
    item.id,
    item.name,
    payloadOf(item),
    ...(item.status.error === null ? [] : [item.status.error]),
  ]);

describe('the state', () => {
  test('of a new group is that of state(), at the version of the last migration', () => {
    const solo = start(noting(2, 3), noting(2, 3, 4));
    expect(solo.machine.state).toEqual({ log: [] });
    solo.switchTo(1);
    expect(solo.machine.state).toEqual({ log: [4] });
  });

  test('of a new group counts in the checksum, because it may differ between nodes', () => {
    const checksumOf = (limit: number) =>
      start(release({ state: () => ({ limit }) })).machine.releases.slotChecksum;
    expect(checksumOf(1)).toBe(checksumOf(1));
    expect(checksumOf(1)).not.toBe(checksumOf(2));
  });

  test('gets the new top-level fields before the migrations, and keeps the others', () => {
    const first = release({ state: () => ({ log: [], limits: { daily: 1 }, gone: undefined }) });
    const state = () => ({ added: [1], gone: 1, limits: { daily: 2, weekly: 2 }, log: ['new'] });
    const next = migrating((s) => void (s['added'] as number[]).push(2), { state });
    const solo = start(first, next);
    expect(solo.switchTo(1)).toBeUndefined();
    expect(Object.entries(solo.machine.state)).toEqual([
      ['log', []],
      ['limits', { daily: 1 }],
      ['gone', undefined],
      ['added', [1, 2]],
    ]);
  });

  test.each<[string, (...items: number[]) => object]>([
    ['an array', (...items) => items],
    ['a map', (...items) => new Map(items.entries())],
  ])('that is %s gets no elements from state()', (_, create) => {
    const solo = start(release({ state: () => create() }), release({ state: () => create(1) }));
    expect([solo.switchTo(1), solo.machine.state]).toEqual([undefined, create()]);
  });

  test('runs each migration once and in order, also after a snapshot', async () => {
    const releases = [release(), noting(2), noting(2, 3, 4), noting(2, 3, 4)] as const;
    const live = start(...releases);
    live.switchTo(1);
    const restored = await start(...releases).restoreFrom(live);
    for (const solo of [live, restored]) {
      expect([solo.switchTo(2), solo.switchTo(3)]).toEqual([undefined, undefined]);
      expect(solo.machine.state.log).toEqual([2, 3, 4]);
    }
  });

  test('needs no migration that it has already run', () => {
    const solo = start(noting(2, 3), noting(4));
    expect([solo.switchTo(1), solo.machine.state.log]).toEqual([undefined, [4]]);
  });

  test.each<[string, Migration]>([
    ['the state', (state) => Object.assign(state, { backup: {} })],
    ['a new field', (state) => (state['backup'] = { ...state })],
    ['a nested part', (state) => (state['folders'] = [{ log: [] }])[0]],
  ])('may be changed by a migration that returns %s', (_, migration) => {
    expect(start(release(), migrating(migration)).switchTo(1)).toBeUndefined();
  });
});

test.each<[boolean, unknown, unknown]>([
  [true, new Set(), new Set([1])],
  [true, 0, 5],
  [true, {}, { ann: null }],
  [true, { ids: [] }, { ids: [1] }],
  [false, new Map(), new Map()],
  [false, { ids: [], next: 1 }, { ids: [], next: 1 }],
])('a dropped field counts as unused data (%s) if it went from %o to %o', (isUnused, old, args) => {
  const set = (state: State, value: unknown) => void (state['old'] = state['dynamic'] = value);
  const first = release({ state: () => ({ log: [], old }), commands: { note, set } });
  const unusedAfter = (next: Machine) => {
    const solo = start(first, next);
    solo.execute({ name: 'set', args });
    expect(solo.switchTo(1)).toBeUndefined();
    return solo.machine.releases.unusedFields;
  };
  expect(unusedAfter(release())).toEqual(isUnused ? ['old'] : []);
  expect(unusedAfter(migrating((state) => delete state['old']))).toEqual([]);
});

test('a backup runs migrations that only fit the limit separately, or else none of them', () => {
  const large: Migration = (state, context) => {
    try {
      for (let n = 0; n < 80_000; n += 1) state['count'] = n;
    } catch (cause) {
      throw new Error('cannot convert the count', { cause });
    }
    plan(state, undefined, context);
    note(state, 'ran');
  };
  const failing = release({ migrate: { 2: large, 3: large, 4: () => expect.fail('broken') } });
  const solo = start(release(), failing, release({ migrate: { 2: large, 3: large } }));
  solo.execute({ name: 'plan' });
  const { releases } = solo.machine;
  const context = { ...solo.context, memoryBytesMax: 2 ** 25 };
  const items = itemsOf(solo);
  releases.activate(undefined);
  expect(releases.switchTo('1', context)).toContain('migration 4 failed: broken');
  expect([solo.machine.state, itemsOf(solo)]).toEqual([{ log: [] }, items]);
  expect(releases.switchTo('2', context)).toBeUndefined();
  expect([solo.machine.state.log, itemsOf(solo).length]).toEqual([['ran', 'ran'], 9]);
});

test.each([
  ['0', { log: [] }, 1],
  [undefined, { log: [], code: 1 }, 0], // As in a group that an earlier version has restored.
])('a backup saved by release %s is taken over as %o, with %i blocks', (savedBy, state, count) => {
  const drop = (s: State) => delete s['code'];
  const solo = start(release({ state: () => ({ log: [], code: 1 }), commands: { drop, note } }));
  solo.execute({ name: 'drop' });
  const { blocklist } = workOf(solo.machine);
  blocklist.blocks = [
    { kind: 'call', name: 'note', slot: 1, digests: [], isNarrowed: false, isGuilty: false },
  ];
  solo.machine.releases.activate(undefined);
  solo.machine.releases.switchTo('0', { ...solo.context, savedBy });
  expect([solo.machine.state, blocklist.blocks.length]).toEqual([state, count]);
});

describe('a switch that fails', () => {
  const changeAll: Migration = (state, context) => {
    note(state, 'half');
    plan(state, undefined, context);
    context.pendingWork.cancel(1);
    context.pendingWork.rewrite(3, { args: 'bob' });
  };
  const failing = (migration: Migration): Machine =>
    release({
      state: () => ({ log: [], added: 0 }),
      commands: { note() {} },
      migrate: { 3: changeAll, 4: migration },
    });
  const throwing = (exception: unknown): Machine =>
    failing(() => {
      throw exception;
    });
  const revoked = Proxy.revocable({}, {});
  revoked.revoke();
  const packageError = new Error('in a package');
  packageError.stack = `Error: in a package
    at JSON.parse (<anonymous>)
    at new URL (node:internal/url:806:29)
    at Big (C:\\app\\node_modules\\big.js\\big.mjs:90:11)
    at SqliteStore.run (file:///app/node_modules/@rsl/state-sqlite/index.js:81:12)
    at toCents (/app/shop.js:7:3)
    at migrate (/app/shop.js:20:5)`;

  test.each<[string, Machine]>([
    ['has run migration 2, which this release lacks', release()],
    ['needs migration 3, which this release lacks', noting(2, 4)],
    ['migration 4 failed: broken (at ', throwing(new TypeError('broken'))],
    ['failed: in a package (at toCents (/app/shop.js:7:3))', throwing(packageError)],
    ['migration 4 failed: a value that cannot be printed', throwing(revoked.proxy)],
    ['state.bad is a function', failing((state) => (state['bad'] = Date))],
    // The reason is logged, and keys and values may be the arguments of earlier calls.
    ['state.bad… is a function', failing((state) => void (state['bad'] = { f() {} }))],
    ['expression: /…/: Unterminated group', failing(() => RegExp('(ann'.trim()))],
    ['returned a promise', failing(() => Promise.reject(new Error('late')))],
    ['migrate.4: returned a new state', failing((state) => ({ ...state, backup: {} }))],
    ['migrate.4: returned a new state', failing(({ log }) => ({ renamed: log }))],
    ['has ID 1', failing((_, { pendingWork }) => pendingWork.rewrite(1, { args: '' }))],
    ['no timer named mail', failing((_, c) => c.pendingWork.rewrite(2, { name: 'mail', args: 0 }))],
    ['`state()` failed', release({ state: () => ({ at: Date.now() }), migrate: { 2() {} } })],
  ])('changes nothing, and keeps the release: %s', (reason, next) => {
    const [solo, untouched] = [
      start(noting(2), next, noting(2, 3)),
      start(noting(2), noting(2, 3)),
    ];
    for (const one of [solo, untouched]) one.execute({ name: 'plan' });
    expect(solo.switchTo(1)).toContain(reason);
    expect(solo.save()).toEqual(untouched.save());
    expect(solo.execute({ name: 'note', args: 'old' })).toEqual([1]);
    expect([solo.switchTo(2), solo.machine.state.log]).toEqual([undefined, ['old', 3]]);
    expect(itemsOf(solo)).toEqual(itemsOf(untouched));
  });
});

describe('pending work', () => {
  function switchTo(next: Machine) {
    const solo = start(release(), next);
    solo.execute({ name: 'plan' });
    expect(solo.switchTo(1)).toBeUndefined();
    return solo;
  }

  test('is listed as the transaction sees it, without what a loop adds', () => {
    const { log } = switchTo(
      migrating((state, { effects, pendingWork, timers }) => {
        for (const { args } of pendingWork.timers()) timers.after(5).note(String(args));
        effects.mail('bob');
        note(
          state,
          [1, 1, 5, 99].map((id) => pendingWork.cancel(id)),
        );
        pendingWork.rewrite(4, { args: 'rewritten' });
        note(state, [...pendingWork.timers()]);
        note(state, [...pendingWork.effects()]);
      }),
    ).machine.state;
    expect(log).toEqual([
      [true, false, true, false],
      [
        { id: 2, name: 'note', args: 'second' },
        { id: 4, name: 'note', args: 'rewritten' },
      ],
      [
        { id: 3, name: 'mail', args: 'ann' },
        { id: 6, name: 'mail', args: 'bob' },
      ],
    ]);
  });

  test('that is rewritten keeps its ID and its time, and is not checked by a schema', () => {
    const rename: Migration = (_, { pendingWork }) => {
      pendingWork.cancel(1);
      pendingWork.rewrite(2, { name: 'add', args: { text: 'second' } });
      pendingWork.rewrite(3, { name: 'send', args: ['ann'] });
    };
    const schemas = { add: { '~standard': { validate: () => expect.unreachable() } } };
    const renamed = { commands: { add: note }, schemas, timers: {}, effects: { send: effect() } };
    const solo = switchTo(migrating(rename, renamed));
    expect(itemsOf(solo)).toEqual([
      [2, 'add', { text: 'second' }],
      [3, 'send', ['ann']],
    ]);
    expect(solo.machine.backlogs?.()).toMatchObject({
      timers: [{ name: 'add', pending: 1, dueAtMs: solo.timeMs + 20 }],
      effects: [{ name: 'send', pending: 1 }],
    });
    solo.timeMs += 20;
    solo.execute();
    expect(solo.machine.state.log).toEqual([{ text: 'second' }]);
  });

  test('that a migration changes counts in the checksum', () => {
    const edits: Migration[] = [
      () => {},
      (_, { pendingWork }) => pendingWork.cancel(1),
      (_, { pendingWork }) => pendingWork.rewrite(1, { args: 'a' }),
      (_, { pendingWork }) => pendingWork.rewrite(1, { args: 'b' }),
    ];
    const checksums = edits.map((edit) => switchTo(migrating(edit)).machine.releases.slotChecksum);
    expect(new Set(checksums).size).toBe(edits.length);
  });

  test('that a migration adds may exceed a backlog', () => {
    const effects = { mail: effect({ backlogMax: 1 }) };
    const next = migrating((_, context) => context.effects.mail('bob'), { effects });
    const solo = start(release({ effects }), next);
    solo.execute({ name: 'plan' });
    expect([solo.switchTo(1), itemsOf(solo).at(-1)]).toEqual([undefined, [4, 'mail', 'bob']]);
  });

  test('that the release lacks is set aside, and a rollback does not run it', () => {
    const solo = switchTo(release({ commands: {}, timers: {}, effects: {} }));
    const setAside = [
      [1, 'note', 'first', 'RSL_VERSION_NOT_ACTIVE'],
      [2, 'note', 'second', 'RSL_VERSION_NOT_ACTIVE'],
      [3, 'mail', 'ann', 'RSL_VERSION_NOT_ACTIVE'],
    ];
    expect(itemsOf(solo)).toEqual(setAside);
    expect(solo.machine.alarms).toMatchObject([{ kind: 'work-set-aside' }]);
    solo.timeMs += 20;
    solo.switchTo(0);
    expect([itemsOf(solo), solo.machine.state.log]).toEqual([setAside, []]);
  });

  test('cannot be edited after the migration has returned', () => {
    let kept: Context | undefined;
    switchTo(migrating((_, context) => void (kept = context)));
    expect(() => kept?.pendingWork.cancel(1)).toThrow('had returned');
  });

  test('holds a session that has ended before the group had a release', () => {
    const solo = new Solo(release({ sessionEnded: note }).create());
    solo.machine.releases.activate(undefined);
    solo.machine.sessionEnded?.('1.0', solo.context);
    solo.execute();
    expect([solo.machine.wakeAtMs?.(), solo.machine.state]).toEqual([undefined, { log: [] }]);
    solo.switchTo();
    expect([itemsOf(solo), solo.machine.state]).toEqual([[], { log: ['1.0'] }]);
  });
});

describe('a state on disk', () => {
  type StoreMigration = (store: MailStore, context: MigrationContext<{ send: string }>) => void;
  const append =
    (digit: number): StoreMigration =>
    (store, { effects }) => {
      store.sent = 10 * store.sent + digit;
      effects.send(String(digit));
    };
  const stored = (migrate: Record<number, StoreMigration>) =>
    defineMachine({
      state: onDisk<MailStore>(),
      effects: { send: effect<string>() },
      commands: {},
      migrate,
    });
  const machine = withReleases(
    stored({ 2: append(2), 3: append(3) }),
    stored({ 4: append(4), 5: () => expect.fail('broken') }),
    stored({ 4: append(4) }),
  );

  async function open(disk: Disk) {
    const solo = new Solo(machine.create(storeOn(disk)));
    await solo.machine.open?.();
    solo.slot = disk.position.slot;
    return solo;
  }

  test('runs all migrations, and commits them with their version and their work', async () => {
    const disk = createDisk();
    (await open(disk)).switchTo(0);
    expect(disk).toMatchObject({ position: { slot: 1, version: 3 }, data: { sent: 23 } });
    const restarted = await open(disk);
    restarted.switchTo(2);
    expect(disk).toMatchObject({ position: { slot: 2, version: 4 }, data: { sent: 234 } });
    expect(itemsOf(await open(disk)).map(([, , text]) => text)).toEqual(['2', '3', '4']);
  });

  test('commits the slot of a failed switch, but none of its migrations', async () => {
    const disk = createDisk();
    const solo = await open(disk);
    solo.switchTo(0);
    const { data } = disk;
    expect(solo.switchTo(1)).toContain('migration 5 failed: broken');
    expect([disk.position, disk.data]).toEqual([{ slot: 2, version: 3 }, data]);
  });

  test('that is new needs every migration', async () => {
    expect((await open(createDisk())).switchTo(2)).toContain('needs migration 2');
  });

  test('cannot be taken over by a release whose state is in memory', () => {
    const { releases } = withReleases(stored({}), release()).create();
    expect(() => releases.check('0')).toThrow('differ in whether the state is on disk');
  });
});
