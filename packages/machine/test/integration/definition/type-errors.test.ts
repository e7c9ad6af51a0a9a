/** Tests where the compiler reports a mistake in a machine, and how much work checking takes. */
import { describe, expect, test } from 'vitest';
import { compile } from '../compiler.ts';
import { largeMachine } from '../large-machine.ts';

const imports = `
import { defineMachine, defineSlice, effect, testMachine, timer } from '@rsl/machine';
import { z } from 'zod';`;

const shared = `${imports}
export const state = () => ({ prices: new Map<string, number>(), paid: new Set<string>() });
export const mail = effect<{ to: string }>();
export const remind = timer<string>();`;

const tables = `
  schemas: {
    order: z.object({ id: z.string(), price: z.number() }),
    price: z.string(),
  },
  effects: { mail },
  timers: { expire: timer<string>(), remind },
  roles: { expire: 'internal' },
  commands: {
    order({ prices }, { id, price }, { effects, timers }) {
      prices.set(id, price);
      effects.mail({ to: id });
      timers.after(1).remind(id);
      return timers.after(2).expire(id);
    },
    expire: ({ prices }, id) => prices.delete(id),
    //more
  },
  queries: {
    price: ({ prices }, id) => prices.get(id),
  },`;
const remind = 'remind: (s, id, { effects }) => effects.mail({ to: id + s.paid.size }),';
const header = `${imports}\nimport { mail, remind, state } from './shared.ts';`;

const caller = `${imports}
import { shop } from './shop.ts';
const { commands, effects, queries } = await testMachine(shop);
export const id: number = await commands.order({ id: 'a', price: 1 });
export const price: number | undefined = await queries.price('a');
export const recipients: string[] = effects.map(({ payload }) => payload.to);
await Promise.all([commands.expire('a'), commands.remind('a')]);`;

const oneFile = {
  'shared.ts': shared,
  'shop.ts': `${header}
export const shop = defineMachine({ state, ${tables.replace('//more', remind)}
});`,
  'caller.ts': caller,
};

const split = {
  'shared.ts': shared,
  'orders.ts': `${header}\nexport const orders = defineSlice(state, {${tables}\n});`,
  'billing.ts': `${header}
export const billing = defineSlice(state, {
  effects: { mail },
  timers: { remind },
  commands: { ${remind} },
});`,
  'shop.ts': `${header}
import { billing } from './billing.ts';
import { orders } from './orders.ts';
export const shop = defineMachine({
  state,
  slices: {
    billing,
    orders,
  },
});`,
  'caller.ts': caller,
};

function problemsAfter(files: Record<string, string>, file: string, old: string, edit: string) {
  expect(files[file]).toContain(old);
  return compile({ ...files, [file]: files[file]?.replace(old, edit) ?? '' }).problems;
}

describe.each([
  { layout: 'one file', files: oneFile, file: 'shop.ts' },
  { layout: 'slices', files: split, file: 'orders.ts' },
])('a machine in $layout', ({ file, files }) => {
  test('compiles', () => expect(compile(files).problems).toEqual([]));

  // Each row has the mistake, the correct code, the wrong code, and a part of the message.
  test.each([
    [
      'an argument that its schema contradicts',
      '}, id) => prices.get(id)',
      '}, id: 1) => id',
      "'1'",
    ],
    [
      'an argument that its timer contradicts',
      '}, id) => prices.delete(id)',
      '}, id: 1) => id',
      "'1'",
    ],
    ['an unknown argument', '{ id, price }', '{ id, price, count }', "'count'"],
    ['a value that is no schema', 'price: z.string()', 'price: z.string', 'Schema'],
    ['a schema without a handler', 'schemas: {', 'schemas: { odrer: z.int(),', 'no command or'],
    ['a role without a handler', "expire: 'internal'", "expier: 'internal'", "'expier'"],
    ['an unknown field of the state', 'order({ prices }', 'order({ prices, stock }', "'stock'"],
    ['an unknown timer', '.remind(id)', '.remnid(id)', "'remnid'"],
    ['a wrong argument of a timer', '.remind(id)', '.remind(price)', "'number'"],
    ['an unknown effect', 'mail({ to: id })', 'mial({ to: id })', "'mial'"],
    ['a wrong payload of an effect', '{ to: id }', '{ to: price }', "'number'"],
    ['an async handler', 'order({', 'async order({', 'must be synchronous'],
  ])('has one short error at %s', (_, old, edit, message) => {
    const problems = problemsAfter(files, file, old, edit);
    expect(problems).toEqual([
      { file, code: expect.stringContaining(edit), message: expect.stringContaining(message) },
    ]);
    expect(problems[0]?.message.split('\n').length).toBeLessThanOrEqual(3);
    expect(problems[0]?.message.length).toBeLessThan(700);
  });

  test('reports a wrong schema at the handler that contradicts it, and not at callers', () => {
    const annotated = files[file as 'shop.ts'].replace(
      'id) => prices.get',
      'id: string) => prices.get',
    );
    const edited = { ...files, [file]: annotated };
    expect(problemsAfter(edited, file, 'price: z.string()', 'price: z.int()')).toMatchObject([
      { file, code: expect.stringMatching(/^price: \(/) },
    ]);
  });
});

test.each([
  [
    'a handler of two slices',
    'billing.ts',
    'commands: {',
    'commands: { price() {},',
    'name: price',
  ],
  [
    'a handler of a slice and the machine',
    'shop.ts',
    '  state,',
    'state, queries: { order() {} },',
    'name: order',
  ],
  [
    'a timer that its command does not list',
    'billing.ts',
    'timers: { remind }',
    'timers: {}',
    'command: remind',
  ],
  ['a state that lacks a field', 'shop.ts', '  state,', 'state: () => ({}),', 'different state'],
])('%s is an error at the slice in the machine', (_, file, old, edit, message) => {
  const problems = problemsAfter(split, file, old, edit);
  expect(problems).toContainEqual({
    file: 'shop.ts',
    code: 'orders,',
    message: expect.stringContaining(message),
  });
});

test('checking 200 commands in 20 slices takes a bounded number of instantiations', () => {
  const { instantiations, problems } = compile(largeMachine('@rsl/machine'));
  expect(problems).toEqual([]);
  expect(instantiations).toBeLessThan(400_000);
});
