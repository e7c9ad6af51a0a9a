/** Tests the types of `defineMachine`. `npm run typecheck` checks them. */
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import {
  type Commands,
  defineMachine,
  effect,
  type EffectsOf,
  type Machine,
  type Queries,
  type State,
  timer,
  type TimerId,
} from '@rsl/machine';
import * as v from 'valibot';
import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';

const state = () => ({ total: 0n, names: new Map<string, number>() });

const bank = defineMachine({
  state,
  schemas: {
    zod: z.object({ amount: z.string().transform(BigInt), times: z.number().default(1) }),
    valibot: v.pipe(v.string(), v.transform(Number)),
  },
  commands: {
    deposit: (s, { amount }: { id: string; amount: bigint }) => (s.total += amount),
    noArgument: (s) => s.names.size,
    noParameters: () => 'text' as const,
    onlyContext: (_s, _, { now }) => now,
    optional: (_s, n?: number) => n,
    // oxlint-disable-next-line typescript/no-useless-default-assignment -- A caller may omit `n`.
    withDefault: (_s, n: number = 1) => n,
    nothing(_s, _id: string) {},
    zod(_s, args) {
      expectTypeOf(args).toEqualTypeOf<{ amount: bigint; times: number }>();
      return args.amount;
    },
    valibot: (_s, n) => n + 1,
  },
  queries: {
    find: (s, name: string) => s.names.get(name),
    total: (s) => s.total,
  },
});

test('each call has the result type of its handler', () => {
  type Results<T> = { [K in keyof T]: T[K] extends (...args: never) => Promise<infer R> ? R : 0 };
  expectTypeOf<Results<Commands<typeof bank>>>().toEqualTypeOf<{
    readonly deposit: bigint;
    readonly noArgument: number;
    readonly noParameters: 'text';
    readonly onlyContext: Date;
    readonly optional: number | undefined;
    readonly withDefault: number;
    readonly nothing: void;
    readonly zod: bigint;
    readonly valibot: number;
  }>();
  expectTypeOf<Results<Queries<typeof bank>>>().toEqualTypeOf<{
    readonly find: number | undefined;
    readonly total: bigint;
  }>();
  expectTypeOf<State<typeof bank>>().toEqualTypeOf<ReturnType<typeof state>>();
  expectTypeOf(bank).toExtend<Machine>();
});

test('correct calls compile and run', async () => {
  const { commands, queries } = new Solo(bank.create());
  await commands.deposit({ id: 'a', amount: 1n }, { timeoutMs: 5 });
  await Promise.all([commands.noArgument(), commands.noParameters(), commands.onlyContext()]);
  await Promise.all([commands.optional(), commands.optional(1), commands.withDefault()]);
  expect([await commands.zod({ amount: '5' }), await commands.valibot('1')]).toEqual([5n, 2]);
  expect(await queries.total(undefined, { consistency: 'local' })).toBe(1n);
});

test('wrong calls do not compile', () => {
  expectTypeOf((commands: Commands<typeof bank>, queries: Queries<typeof bank>) => [
    // @ts-expect-error The amount must be a bigint.
    commands.deposit({ id: 'a', amount: 1 }),
    // @ts-expect-error The argument is required.
    commands.deposit(),
    // @ts-expect-error The command takes no argument.
    commands.noArgument(1),
    // @ts-expect-error Options come second.
    commands.onlyContext({ timeoutMs: 5 }),
    // @ts-expect-error A command has no consistency level.
    commands.nothing('a', { consistency: 'local' }),
    // @ts-expect-error The caller passes the schema's input, not its output.
    commands.zod({ amount: 5n }),
    // @ts-expect-error The same holds for valibot.
    commands.valibot(1),
    // @ts-expect-error There is no such command.
    commands.withdraw(),
    // @ts-expect-error A query is not a command.
    commands.total(),
    // @ts-expect-error Options come second.
    queries.total({ consistency: 'local' }),
    // @ts-expect-error There is no such level.
    queries.find('a', { consistency: 'lokal' }),
  ]).toBeFunction();
});

test('a machine without queries has none', () => {
  const machine = defineMachine({ state, commands: { size: (s) => s.names.size } });
  expectTypeOf<keyof Queries<typeof machine>>().toBeNever();
  expectTypeOf<keyof Commands<typeof machine>>().toEqualTypeOf<'size'>();
});

test('wrong definitions do not compile', () => {
  const commands = { run() {} };
  expectTypeOf(() => [
    // @ts-expect-error A command cannot be async.
    defineMachine({ state, commands: { run: async (s) => s.total } }),
    // @ts-expect-error A command cannot return a promise, even sometimes.
    defineMachine({ state, commands: { run: (_, n: number) => n || Promise.resolve(n) } }),
    // @ts-expect-error A query cannot be async.
    defineMachine({ state, commands, queries: { get: async (s) => s.total } }),
    // @ts-expect-error A hook cannot be async.
    defineMachine({ state, commands, async sessionEnded() {} }),
    // @ts-expect-error A migration cannot be async.
    defineMachine({ state, commands, migrate: { async 2() {} } }),
    // @ts-expect-error The state has no such field.
    defineMachine({ state, commands: { run: (s) => s.missing } }),
    // @ts-expect-error A query has no context.
    defineMachine({ state, commands, queries: { get: (_s, _n: number, _c: object) => 0 } }),
    // @ts-expect-error No command has this name.
    defineMachine({ state, commands, freesMemory: ['rum'] }),
    // @ts-expect-error No command has this name.
    defineMachine({ state, commands, schemas: { rum: z.string() } }),
    // @ts-expect-error The handler does not accept the schema's output.
    defineMachine({ state, schemas: { run: z.string() }, commands: { run(_s, _n: 1) {} } }),
    // @ts-expect-error There is no such option.
    defineMachine({ state, commands, querys: {} }),
  ]).toBeFunction();
});

// `timers` comes last, to show that the order does not matter for inference.
const shop = defineMachine({
  state,
  schemas: { charge: z.string().transform(BigInt) },
  effects: { mail: effect<{ customer: string }>({ key: (mail) => mail.customer }) },
  commands: {
    hold(_s, id: string, { effects, timers }) {
      effects.mail({ customer: id });
      timers.at(new Date(0)).sweep();
      timers.at(0).charge(1n);
      timers.after(1).note('a');
      expectTypeOf(timers.cancel(undefined)).toBeBoolean();
      // @ts-expect-error The argument must be a string.
      timers.after(1).release(1);
      // @ts-expect-error The argument is required.
      timers.after(1).release();
      // @ts-expect-error No schema runs, so a timer takes the schema's output.
      timers.after(1).charge('1');
      // @ts-expect-error The command is not among the timers.
      timers.after(1).hold(id);
      return timers.after(1).release(id);
    },
    release(s, id) {
      expectTypeOf(id).toBeString();
      return s.names.delete(id);
    },
    sweep: (s) => s.names.size,
    repeat: (_s, _, { timers }) => timers.after(1).repeat(),
    charge: (s, amount) => (s.total += amount),
    note: (_s, text: number | string) => text,
  },
  roles: { release: 'internal' },
  migrate: { 2: (_s, { timers }) => timers.after(1).sweep() },
  sessionEnded: (_s, session, { timers }) => timers.after(1).release(session),
  timers: {
    release: timer<string>(),
    sweep: timer(),
    repeat: timer(),
    charge: timer<bigint>(),
    note: timer<string>(),
  },
});

test('timers and keys change no types of calls or effects', () => {
  type Signatures<T> = {
    [K in keyof T]: T[K] extends (...args: infer A) => Promise<infer R> ? [A[0], R] : 0;
  };
  expectTypeOf<Signatures<Commands<typeof shop>>>().toEqualTypeOf<{
    readonly hold: [string, TimerId];
    readonly release: [string, boolean];
    readonly sweep: [undefined, number];
    readonly repeat: [void | undefined, TimerId];
    readonly charge: [string, bigint];
    readonly note: [number | string, number | string];
  }>();
  expectTypeOf<EffectsOf<typeof shop>['mail']>().parameter(0).toEqualTypeOf<{ customer: string }>();
  expectTypeOf(shop).toExtend<Machine>();
});

test('wrong timers and keys do not compile', () => {
  const timers = { run: timer<string>() };
  const schemas = { run: z.int() };
  expectTypeOf(() => [
    // @ts-expect-error No command has this name.
    defineMachine({ state, timers, commands: { rum() {} } }),
    // @ts-expect-error The handler does not accept the timer's argument.
    defineMachine({ state, timers, commands: { run(_s, _n: number) {} } }),
    // @ts-expect-error The handler accepts the schema's output, but not the timer's argument.
    defineMachine({ state, timers, schemas, commands: { run(_s, _n: number) {} } }),
    // @ts-expect-error The machine has no timers.
    defineMachine({ state, commands: { run: (_s, _, context) => context.timers.at(0).run() } }),
    // @ts-expect-error A declaration must come from `timer`.
    defineMachine({ state, timers: { run: effect() }, commands: { run() {} } }),
    // @ts-expect-error The payload has no such field.
    effect<{ customer: string }>({ key: (mail) => mail.host }),
    // @ts-expect-error A key cannot be an object.
    effect<{ customer: string }>({ key: (mail) => mail }),
  ]).toBeFunction();
});

test("a query takes its schema's input, and its handler gets the output", () => {
  const schemas = { find: z.string().transform(BigInt) };
  const inferred = defineMachine({
    state,
    schemas: { ...schemas, run: z.number() },
    commands: { run: (_s, n) => n },
    queries: { find: (_s, id) => id },
  });
  expectTypeOf<Queries<typeof inferred>['find']>().parameter(0).toEqualTypeOf<string>();
  expectTypeOf<Queries<typeof inferred>['find']>().returns.resolves.toEqualTypeOf<bigint>();
  expectTypeOf<Commands<typeof inferred>['run']>().returns.resolves.toEqualTypeOf<number>();
  expectTypeOf(() => [
    defineMachine({ state, schemas, commands: {}, queries: { find: (_s, id) => id + 1n } }),
    // @ts-expect-error The handler does not accept the schema's output.
    defineMachine({ state, schemas, commands: {}, queries: { find: (_s, id: string) => id } }),
  ]).toBeFunction();
});
