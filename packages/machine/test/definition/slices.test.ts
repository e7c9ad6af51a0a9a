/** Tests that a machine of slices has the behavior and the types of a machine in one piece. */
import { errorWith } from '@rsl/fixtures/machine/machines.ts';
import {
  type Commands,
  defineMachine,
  defineSlice,
  effect,
  type EffectsOf,
  type Machine,
  type Queries,
  type State,
  testMachine,
  timer,
} from '@rsl/machine';
import { definitionOf } from '@rsl/machine/internal';
import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';

const state = () => ({ orders: new Map<string, bigint>(), paid: 0n });
const mail = effect<string>();
const charge = timer<string>();
const order = z.object({ id: z.string(), price: z.string().transform(BigInt) });

const orders = defineSlice(state, {
  schemas: { order },
  effects: { mail },
  timers: { charge },
  commands: {
    order(s, { id, price }, { effects, timers }) {
      s.orders.set(id, price);
      effects.mail(`ordered ${id}`);
      return timers.after(10).charge(id);
    },
  },
  queries: { price: (s, id: string) => s.orders.get(id) },
});

const payments = defineSlice(state, {
  effects: { mail, audit: effect<bigint>() },
  timers: { charge },
  roles: { charge: 'internal' },
  freesMemory: ['charge'],
  commands: {
    charge(s, id, { effects }) {
      s.paid += s.orders.get(id) ?? 0n;
      effects.audit(s.paid);
      return s.orders.delete(id);
    },
  },
});

const shop = defineMachine({
  state,
  slices: { orders, payments },
  roles: { chargeSoon: 'admin' },
  commands: { chargeSoon: (_s, id: string, { timers }) => timers.after(1).charge(id) },
  queries: { paid: (s) => s.paid },
  migrate: { 2: (s, { effects }) => effects.audit(s.paid) },
  sessionEnded: (_s, session, { effects }) => effects.mail(session),
});

test('slices share the state, and use the timers and effects of each other', async () => {
  const machine = await testMachine(shop);
  await machine.commands.order({ id: 'a', price: '5' });
  expect(await machine.queries.price('a')).toBe(5n);
  await machine.restart();
  await machine.advanceTime(10);
  expect(await machine.queries.paid()).toBe(5n);
  expect(machine.effects.map(({ payload }) => payload)).toEqual(['ordered a', 5n]);
});

test("a slice's schemas, roles and `freesMemory` apply to the machine", async () => {
  const { commands } = await testMachine(shop);
  // @ts-expect-error The caller passes the schema's input.
  const call = commands.order({ id: 'a', price: 5n });
  await expect(call).rejects.toMatchObject({ code: 'RSL_INVALID_ARGUMENT' });
  const { freesMemory, roles } = definitionOf(shop);
  expect(roles).toEqual({ charge: 'internal', chargeSoon: 'admin' });
  expect(freesMemory).toEqual(['charge']);
});

test('the types are those of the same machine in one piece', () => {
  const whole = defineMachine({
    state,
    schemas: { order },
    effects: { mail, audit: effect<bigint>() },
    commands: {
      order: (_s, _order) => 1,
      charge: (s, id: string) => s.orders.delete(id),
      chargeSoon: (_s, _id: string) => 1,
    },
    queries: { price: (s, id: string) => s.orders.get(id), paid: (s) => s.paid },
  });
  expectTypeOf<Commands<typeof shop>>().toEqualTypeOf<Commands<typeof whole>>();
  expectTypeOf<Queries<typeof shop>>().toEqualTypeOf<Queries<typeof whole>>();
  expectTypeOf<State<typeof shop>>().toEqualTypeOf<State<typeof whole>>();
  expectTypeOf<EffectsOf<typeof shop>>().toExtend<EffectsOf<typeof whole>>();
  expectTypeOf<keyof EffectsOf<typeof shop>>().toEqualTypeOf<'mail' | 'audit'>();
  expectTypeOf(shop).toExtend<Machine>();
});

test('a slice can be defined in place, and for a part of the state', async () => {
  const machine = defineMachine({
    state,
    slices: {
      totals: defineSlice(() => ({ paid: 0n }), { queries: { paid: (s) => s.paid } }),
      tips: defineSlice(state, { commands: { tip: (s, amount: bigint) => (s.paid += amount) } }),
    },
  });
  const { commands, queries } = await testMachine(machine);
  expectTypeOf(commands.tip).returns.resolves.toEqualTypeOf<bigint>();
  await commands.tip(2n);
  expect(await queries.paid()).toBe(2n);
});

const sliceOf = (definition: object) => defineSlice(state, definition);
const run = () => {};

test.each<[string, object, object]>([
  [
    'commands.order: both the slice orders and the slice other have',
    {},
    { commands: { order: run } },
  ],
  [
    'queries.price: both the slice orders and the slice other have',
    {},
    { queries: { price: run } },
  ],
  [
    'queries.order: both the slice orders and the slice other have',
    {},
    { queries: { order: run } },
  ],
  ['commands.order: both the machine and the slice orders have', { commands: { order: run } }, {}],
  ['queries.price: both the machine and the slice orders have', { commands: { price: run } }, {}],
  [
    'effects.mail: both the slice orders and the slice other declare',
    {},
    { effects: { mail: effect() } },
  ],
  [
    'timers.charge: both the machine and the slice orders declare',
    { timers: { charge: timer() } },
    {},
  ],
  ['timers.order: the slice orders has the command', {}, { timers: { order: timer() } }],
  ['timers.ordr: no handler has this name; did you mean order?', {}, { timers: { ordr: timer() } }],
  ['move this entry next to it', { roles: { order: 'admin' } }, {}],
  ['schemas.charge: no handler has this name', {}, { schemas: { charge: order } }],
  ['commands.run: must be synchronous', {}, { commands: { async run() {} } }],
  ['migrate: unknown option', {}, { migrate: {} }],
  ['slices: expected a plain object with one slice for each name', { slices: [orders] }, {}],
  ['slices.other: expected the result of defineSlice', { slices: { other: { commands: {} } } }, {}],
])('refuses a machine with "%s"', (text, own, other) => {
  const define = () =>
    defineMachine({ state, slices: { orders, payments, other: sliceOf(other) }, ...own });
  expect(define).toThrow(errorWith('RSL_INVALID_OPTION', text));
});

test('inherited options are merged too', () => {
  const inheriting = (inherited: object, own: object) =>
    Object.assign(Object.create(inherited), own);
  const other = sliceOf(inheriting({ roles: { run: 'admin' } }, { commands: { run } }));
  const definition = inheriting({ migrate: { 2: run } }, { state, slices: { other } });
  const expected = { roles: { run: 'admin' }, migrate: { 2: run } };
  expect(definitionOf(defineMachine(definition))).toMatchObject(expected);
});

test('a handler can call another one through `this`', async () => {
  type Shop = ReturnType<typeof state>;
  const tips = defineSlice(state, {
    commands: {
      tip: (s: Shop, amount: bigint) => (s.paid += amount),
      tipTwice(s: Shop, amount: bigint): bigint {
        this.tip(s, amount);
        return this.tip(s, amount);
      },
    },
  });
  const { commands } = await testMachine(defineMachine({ state, slices: { tips } }));
  expect(await commands.tipTwice(2n)).toBe(4n);
});

test('a role for the handler of a slice does not compile on the machine', () => {
  // @ts-expect-error The role belongs in the slice.
  const define = () => defineMachine({ state, slices: { payments }, roles: { charge: 'admin' } });
  expect(define).toThrow('move this entry next to it');
});

test('refuses a slice without the state', () => {
  // @ts-expect-error The state comes first.
  const define = () => defineSlice({ commands: {} });
  expect(define).toThrow(errorWith('RSL_INVALID_OPTION', 'state: expected a function'));
});
