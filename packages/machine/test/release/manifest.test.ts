/** Tests how a definition is checked against the manifest of a group. */
import { defineMachine, type Machine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { until, wait } from '../../../core/test/cluster.ts';
import { noSavepoints } from '../../../core/test/no-savepoints.ts';
import { errorWith, MachineGroup, Solo } from '../fixture.ts';

type State = Record<string, unknown>;
const define = (definition: object): Machine =>
  defineMachine({ state: () => ({}), commands: {}, ...definition } as never);
const initial = () => ({ total: 0, limits: { daily: 10 }, names: ['a'] });
const onDisk = { open() {}, savepoints: noSavepoints, commit() {}, save() {}, load() {} };
const addNote = { version: 2, migrate: { 2: (state: State) => void (state['note'] = '') } };

/** Checks `next` against a group that runs `previous`, in its first slot or after a snapshot. */
function check(previous: object, next: object, isFirstSlot = true): void {
  const { release, version: applicationVersion = 1 } = define(previous).create();
  const manifest = release.manifestAt(applicationVersion);
  const settings = { protocolVersion: 1, applicationVersion, payloadBytesMax: 1, manifest };
  const solo = new Solo(define(next).create({ checks: false }));
  solo.machine.release.onGroupSettings(settings);
  if (isFirstSlot) Object.assign(solo, { version: applicationVersion }).execute();
}

test.each<[string, () => object]>([
  ['state.note is new, and no new migration adds it', () => ({ ...initial(), note: '' })],
  ['state.limits.weekly is new', () => ({ ...initial(), limits: { daily: 10, weekly: 1 } })],
  ['state.limits.daily is missing', () => ({ ...initial(), limits: {} })],
  ['state.total has changed from number to bigint', () => ({ ...initial(), total: 0n })],
  ['state.names has changed from Array to Set', () => ({ ...initial(), names: new Set('a') })],
  ['state.limits has changed from Object to Map', () => ({ ...initial(), limits: new Map() })],
])('refuses a changed state(): %s', (message, state) => {
  expect(() => check({ state: initial }, { state, version: 2 })).toThrow(
    errorWith('RSL_INCOMPATIBLE', message),
  );
});

test.each<[string, object, object]>([
  ['the group runs the hook sessionEnded, which', { sessionEnded() {} }, {}],
  ['the group has run migration 2, which', addNote, { version: 2 }],
  ['this code has migration 2, but the group reached', { version: 2 }, addNote],
  ['moves the state between memory and disk', {}, onDisk],
  ['moves the state between memory and disk', onDisk, {}],
  [
    'an earlier migration has changed since the group reached version 2: state.note',
    addNote,
    { version: 2, migrate: { 2: (state: State) => void (state['note'] = 'edited') } },
  ],
])('refuses: %s', (message, previous, next) => {
  expect(() => check(previous, next)).toThrow(errorWith('RSL_INCOMPATIBLE', message));
});

test('another initial value is refused only if the replica starts from the initial state', () => {
  const next = { state: () => ({ ...initial(), limits: { daily: 20 } }) };
  expect(() => check({ state: initial }, next)).toThrow('state.limits.daily has another value');
  expect(() => check({ state: initial }, next, /* isFirstSlot */ false)).not.toThrow();
});

test('names a new field that a migration uses without creating it', () => {
  const migrate = { 2: (state: { stats: { n: number } }) => void (state.stats.n = 1) };
  const next = { state: () => ({ ...initial(), stats: { n: 0 } }), version: 2, migrate };
  expect(() => check({ state: initial }, next)).toThrow(
    errorWith('RSL_INCOMPATIBLE', 'state.stats is new, and a new migration fails without it'),
  );
});

test('a migration that reads the clock is refused, even without the development checks', () => {
  const migrate = { 2: (state: State) => void (state['at'] = Date.now()) };
  const { release } = define({ version: 2, migrate }).create({ checks: false });
  expect(() => release.manifestAt(2)).toThrow(errorWith('RSL_INVALID_OPTION', 'Date.now()'));
});

test('describes a large initial state within the limit, and still finds a change in it', () => {
  const table = (last: number) =>
    Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`key ${i}`, i < 4_999 ? 0 : last]));
  const withTable = (last: number) => ({ state: () => ({ table: table(last) }) });
  expect(define(withTable(0)).create().release.manifestAt(1).requirements).toHaveLength(2);
  expect(() => check(withTable(0), withTable(1))).toThrow('state.table has another value');
});

const counter = { commands: { add: (state: { total: number }) => (state.total += 1) } };
type Counter = Machine<State, { add(): Promise<number> }, object>;

async function startCounter(definition: object = {}) {
  const machine = define({ state: initial, ...counter, ...definition }) as Counter;
  const group = await new MachineGroup(machine, { checks: false }).bootstrap();
  await group.commands().add();
  await wait(100); // Lets every replica record the command as decided.
  return group;
}

test('state() may reorder its fields, and have one that a new migration adds too', async () => {
  const group = await startCounter();
  const state = () => ({ note: '', names: ['a'], limits: { daily: 10 }, total: 0 });
  const next = define({ state, ...counter, ...addNote });
  await group.restart(3, next);
  await group.commands(3).add();
  const keysOf = async () => (await group.states()).map((one) => Object.keys(one).join());
  expect(await keysOf()).toEqual(Array(3).fill('total,limits,names'));
  for (const id of [2, 1]) await group.restart(id, next);
  await until('version 2', () => group.replica(1).status().settings.applicationVersion === 2);
  expect(await keysOf()).toEqual(Array(3).fill('total,limits,names,note'));
});

test('a new group keeps a key that a migration derives from its context', async () => {
  const migrate = { 2: (state: State, { slot }: State) => void (state[`at${String(slot)}`] = 1) };
  const group = await startCounter({ version: 2, migrate });
  for (const state of await group.states()) expect(state).toHaveProperty('at1', 1);
});

test('a new hook runs from the same slot on, once every voter has it', async () => {
  const group = await startCounter();
  const sessionEnded = (state: { names: string[] }): number => state.names.push('hook');
  const next = define({ state: initial, ...counter, sessionEnded });
  const endSession = async (id: number) => (await group.replica(id).openSession()).close();
  for (const id of [3, 2]) await group.restart(id, next);
  await endSession(3);
  for (const { names } of await group.states()) expect(names).toEqual(['a']);
  await group.restart(1, next);
  await group.commands(1).add();
  await endSession(1);
  await group.restart(2);
  const [first, ...others] = await group.states();
  expect(first?.['names']).toEqual(['a', 'hook']);
  expect(others).toEqual([first, first]);
});

const failOnData = (state: { total: number }): void => {
  if (state.total > 0) throw new TypeError('unexpected data');
};

test.each<[string, object]>([
  ['migration 2', { version: 2, migrate: { 2: failOnData } }],
  ['Math.random', { version: 2, migrate: { 2: (s: State) => void (s['total'] && Math.random()) } }],
  ['state.bad', { version: 2, migrate: { 2: (s: State) => void (s['bad'] = s['total'] && Date) } }],
])('a replica does not start if %s would stop the group', async (name, change) => {
  const group = await startCounter();
  await expect(group.restart(3, define({ state: initial, ...counter, ...change }))).rejects.toEqual(
    errorWith('RSL_UPGRADE_FAILED', name),
  );
});
