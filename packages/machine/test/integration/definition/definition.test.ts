/** Tests that mistakes in a definition fail when it is defined, or when a replica is created. */
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, onDisk } from '@rsl/machine';
import { expect, test } from 'vitest';
import { FakeStore, storeWith } from '../../fake-store.ts';

const define = (overrides: object) =>
  defineMachine({ state: () => ({}), commands: { add() {} }, ...overrides });
const stored = defineMachine({ state: onDisk(), commands: {} });
const invalid = (text: string): Error => errorWith('RSL_INVALID_OPTION', text);

test.each<[string, object]>([
  ['querys: unknown option; did you mean queries?', { querys: {} }],
  ['module: expected import.meta.url', { module: undefined }],
  ['state: expected a function', { state: {} }],
  ['state: must be synchronous', { state: async () => ({}) }],
  ['commands.add: must be synchronous', { commands: { async add() {} } }],
  ['commands.add: must be synchronous', { commands: { *add() {} } }],
  ['queries.get: must be synchronous', { queries: { get: async () => 1 } }],
  ['sessionEnded: must be synchronous', { async sessionEnded() {} }],
  ['migrate.2: must be synchronous', { migrate: { async 2() {} } }],
  [
    'commands: expected a plain object',
    {
      commands: new (class {
        add() {}
      })(),
    },
  ],
  ['commands.then: await would call it', { commands: { then() {} } }],
  ['queries.toJSON: JSON.stringify would call it', { queries: { toJSON() {} } }],
  ['exceeds 64 bytes', { commands: { ['é'.repeat(33)]() {} } }],
  ['schemas.ad: no handler has this name; did you mean add?', { schemas: { ad: {} } }],
  ['schemas.add: expected a Standard Schema', { schemas: { add: () => true } }],
  ['schemas: expected a plain object', { schemas: null }],
  ['freesMemory.ad: no handler has this name; did you mean add?', { freesMemory: ['ad'] }],
  ['freesMemory: expected names of commands', { freesMemory: { add: true } }],
  ['migrate.1', { migrate: { 1() {} } }],
  ['migrate: expected functions by version', { migrate() {} }],
])('refuses a definition with "%s"', (text, overrides) => {
  expect(() => define(overrides)).toThrow(invalid(text));
});

const synchronousMethods = ['begin', 'release', 'rollBack', 'isStoreFault', 'commit', 'save'];

test.each<[string, object]>([
  ['store: expected a function', {}],
  ['store: must return an object', { store() {} }],
  ['store: threw: locked', { store: () => expect.fail('locked') }],
  ...[...synchronousMethods, 'open', 'load'].map((name): [string, object] => [
    `store.${name}: expected a method`,
    storeWith({ [name]: undefined }),
  ]),
  ...synchronousMethods.map((name): [string, object] => [
    `store.${name}: cannot be async`,
    storeWith({ async [name]() {} }),
  ]),
  ['store.commit: cannot be a generator', storeWith({ *commit() {} })],
  ['store.load: cannot be a generator', storeWith({ *load() {} })],
  ['store.work: expected a WorkStore', storeWith({ work: undefined })],
  ['store.work: expected a WorkStore', storeWith({ work: [] })],
  ['store.close: expected a method', storeWith({ close: true })],
])('refuses a state on disk with "%s"', (text, options) => {
  expect(() => stored.create(options)).toThrow(invalid(text));
});

test('refuses a store for a state in memory', () => {
  expect(() => define({}).create(storeWith())).toThrow(invalid('store: needs `state: onDisk()`'));
});

test.each([
  ['open().slot', undefined],
  ['open().version', { slot: 5 }],
  ['open().version', { slot: 5, version: 0 }],
])('refuses a wrong %s', async (text, position) => {
  const machine = stored.create(storeWith({ open: () => position }));
  await expect(machine.open?.()).rejects.toEqual(invalid(text));
});

test('refuses an unknown option of create', () => {
  expect(() => define({}).create({ stor: true } as never)).toThrow(invalid('did you mean store?'));
});

let calls = 0;

test.each<[string, () => unknown]>([
  ['but state.id varies', () => ({ id: (calls += 1) })],
  ['must return an object', () => 0],
])('refuses to create a replica whose state() is wrong: %s', (text, state) => {
  expect(() => define({ state }).create()).toThrow(invalid(text));
});

test('accepts a frozen constant in the initial state', () => {
  const limits = Object.freeze({ sizes: Object.freeze([1, 2]) });
  expect(define({ state: () => ({ limits }) }).create().state).toEqual({ limits });
});

test('replicas whose state() returns a constant do not share it', async () => {
  const constant = { users: new Map<string, number>(), tags: Object.freeze(['a']) as string[] };
  const machine = defineMachine({
    state: () => constant,
    commands: { add: ({ tags, users }) => void users.set('b', tags.push('b')) },
  });
  const [changed, other] = [new Solo(machine.create()), new Solo(machine.create())];
  await changed.commands.add();
  expect(changed.machine.state).toEqual({ users: new Map([['b', 2]]), tags: ['a', 'b'] });
  for (const state of [other.machine.state, constant])
    expect(state).toEqual({ users: new Map(), tags: ['a'] });
});

test('refuses a store that another instance has', () => {
  const store = new FakeStore();
  stored.create({ store: () => store });
  expect(() => stored.create({ store: () => store })).toThrow(invalid('replicas would share it'));
});

test('names the path of an unsupported value in the initial state', () => {
  const machine = define({ state: () => ({ accounts: new Map([['alice', { onChange() {} }]]) }) });
  const text = 'state.accounts.get("alice").onChange is a function';
  expect(() => machine.create()).toThrow(errorWith('RSL_UNSUPPORTED_VALUE', text));
});

test('one definition serves the replicas of several groups', async () => {
  const counter = defineMachine({
    state: () => ({ total: 0 }),
    commands: { add: (state, n: number) => (state.total += n) },
  });
  const [a, b] = [new MachineGroup(counter), new MachineGroup(counter)];
  await Promise.all([a.createGroup(), b.createGroup()]);
  expect(await Promise.all([a.commands(1).add(1), b.commands(2).add(10)])).toEqual([1, 10]);
  expect(await a.states()).toEqual([{ total: 1 }, { total: 1 }, { total: 1 }]);
  expect(await b.states()).toEqual([{ total: 10 }, { total: 10 }, { total: 10 }]);
});

test('names of any length and those of Object.prototype are ordinary commands', async () => {
  const names = ['__proto__', 'constructor', 'toString', 'é'.repeat(32), 'a'.repeat(32), 'a'];
  const commands = Object.fromEntries(names.map((name) => [name, () => name]));
  const solo = new Solo(defineMachine({ state: () => ({}), commands }).create());
  for (const name of names) {
    expect(await solo.commands[name]?.()).toBe(name);
    const bytes = solo.machine.codec.encodeCommand({ name });
    expect(solo.machine.codec.validateCommand?.(bytes)).toBe(bytes);
  }
});
