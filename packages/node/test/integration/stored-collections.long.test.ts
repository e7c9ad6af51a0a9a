/** Gives stored maps, sets and dates to built-in methods, to real packages and to loggers. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { npmInstall, run, versionsOf } from '@rsl/fixtures/node/popular-packages.ts';
import { type Files, TestApp } from '@rsl/fixtures/node/test-app.ts';
import type { Machine } from '@rsl/node';
import { withReadOnlyCopies } from '@rsl/releases/internal';
import { expect, test } from 'vitest';

type Calls<Name extends string> = Record<Name, (argument?: unknown) => Promise<unknown>>;
type Commands = Calls<'run' | 'close' | 'write' | 'writeOne' | 'fill' | 'scan' | 'addPart'>;
interface Exports {
  machine: Machine<unknown, Commands, Calls<'read' | 'all'>>;
  onPlainData: (index: number) => [answer: string, state: object];
}

async function install(dependencies: object, files: Files) {
  const app = new TestApp();
  const folder = join(app.folder, 'app');
  app.write({ 'package.json': JSON.stringify({ type: 'module', dependencies }), ...files }, folder);
  await run(folder, 'npm', ...npmInstall);
  const load = createRequire(join(folder, 'x.js'))('../import.cjs') as (
    url: string,
  ) => Promise<Exports>;
  return (file: string) => load(pathToFileURL(join(folder, file)).href);
}

const parts = ['s', 's.tags', 's.rows', 's.counts', 's.at', 's.bytes', 's.row'];
const onParts = (template: string) => parts.map((part) => template.replaceAll('$', part));
const comparisons = (name: string, options = '') => [
  ...parts.flatMap((part) => [
    `${name}(${part}, create()${part.slice(1)}${options})`,
    `${name}(create()${part.slice(1)}, ${part}${options})`,
  ]),
  `${name}(s.tags, s.others${options})`,
];
const setMethods = 'union intersection difference isSubsetOf isSupersetOf isDisjointFrom'
  .split(' ')
  .filter((name) => name in Set.prototype);

const reads = [
  `Set.prototype.has.call(s.tags, 'x')`,
  `Set.prototype.has.apply(s.tags, ['x'])`,
  `Set.prototype.has.bind(s.tags)('x')`,
  `Reflect.apply(Map.prototype.get, s.rows, ['a']) === s.rows.get('a')`,
  `Function.prototype.call.bind(Set.prototype.has)(s.tags, 'x')`,
  `keptGet.call(s.counts, 'k')`,
  `Object.getOwnPropertyDescriptor(Map.prototype, 'size').get.call(s.counts)`,
  '[...Map.prototype.entries.call(s.rows), ...Set.prototype.keys.call(s.tags)]',
  '[...Map.prototype[Symbol.iterator].call(s.rows)]',
  '((all) => (Set.prototype.forEach.call(s.tags, (tag) => all.push(tag)), all))([])',
  'Date.prototype.getTime.call(s.at)',
  '[new Map(s.rows), new Set(s.tags), new Date(s.at), Buffer.concat([s.bytes])]',
  `new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format(s.at)`,
  `new Intl.ListFormat('en').format(s.tags)`,
  '[util.types.isSet(s.tags), util.types.isMap(s.rows), util.types.isDate(s.at)]',
  '[fns.addDays(s.at, 1), dayjs(s.at).valueOf(), DateTime.fromJSDate(s.at).toMillis()]',
  'z.object({ tags: z.set(z.string()), counts: z.map(z.string(), z.number()) }).parse(s)',
  'produce(s.counts, (draft) => void draft.set(1, 2))',
  'clone({ at: new Date(7) })',
  ...setMethods.flatMap((name) => [
    `s.tags.${name}(s.others)`,
    `new Set(['x']).${name}(s.tags)`,
    `Set.prototype.${name}.call(s.tags, s.others)`,
  ]),
  ...['structuredClone', 'clone', 'klona', 'klonaFull', '_.cloneDeep', 'R.clone']
    .concat('superjson.stringify', 'devalue.stringify', 'devalue.uneval')
    .flatMap((name) => onParts(`${name}($)`)),
  ...onParts('v8.deserialize(v8.serialize($))'),
  ...onParts('_.merge({}, { value: $ })'),
  ...['util.isDeepStrictEqual', 'fastEqual', 'dequal', '_.isEqual', 'R.equals']
    .concat('passes(assert.deepEqual)', 'passes(assert.deepStrictEqual)')
    .concat('passes(assert.partialDeepStrictEqual ?? assert.deepEqual)')
    .flatMap((name) => comparisons(name)),
];

const writes = [
  `(Set.prototype.add.call(s.tags, 'z'), s.tags)`,
  `(Map.prototype.set.apply(s.counts, ['z', { n: 1 }]), s.counts)`,
  `[Reflect.apply(Map.prototype.delete, s.counts, ['k']), s.counts]`,
  '(Set.prototype.clear.call(s.tags), s.tags)',
  '(Date.prototype.setTime.call(s.at, 9), s.at)',
  '(s.row = clone(s.row))',
];

/** Only a copy sees a module bind the built-in methods. */
const bound = {
  reads: [...comparisons('deepEqual'), ...comparisons('deepEqual', ', { strict: true }')],
  writes: [`(boundAdd(s.tags, 'z'), s.tags)`],
};

const expressions = [...reads, ...writes, ...bound.reads, ...bound.writes];

const source = `
  import assert from 'node:assert';
  import util from 'node:util';
  import v8 from 'node:v8';
  import * as fns from 'date-fns';
  import dayjs from 'dayjs';
  import deepEqual from 'deep-equal';
  import { dequal } from 'dequal';
  import * as devalue from 'devalue';
  import fastEqual from 'fast-deep-equal/es6/index.js';
  import { enableMapSet, produce } from 'immer';
  import { klona } from 'klona';
  import { klona as klonaFull } from 'klona/full';
  import _ from 'lodash';
  import { DateTime } from 'luxon';
  import * as R from 'ramda';
  import rfdc from 'rfdc';
  import superjson from 'superjson';
  import { z } from 'zod';
  import { defineMachine } from '@rsl/node';

  enableMapSet();
  const clone = rfdc();
  const keptGet = Map.prototype.get;
  const boundAdd = Function.prototype.call.bind(Set.prototype.add);
  const passes = (check) => (a, b) => {
    try {
      return check(a, b) ?? true;
    } catch (error) {
      return error.code;
    }
  };
  const create = () => ({
    tags: new Set(['x', 'y']), others: new Set(['x', 'w']), counts: new Map([['k', 1], ['l', 2]]),
    rows: new Map([['a', { n: 1, tags: new Set([{ n: 2 }]) }]]),
    at: new Date(5), bytes: Uint8Array.of(1, 2), row: { at: new Date(6) },
  });
  const functions = [${expressions.map((expression) => `(s) => ${expression}`).join(',\n')}];
  const answer = (s, index) => util.inspect(structuredClone(functions[index](s)), { depth: 9 });
  export const onPlainData = (index, state = create()) => [answer(state, index), state];
  export const machine = defineMachine({
    module: import.meta.url,
    state: create,
    commands: { run: answer },
    queries: { read: answer, all: (state) => state },
  });`;

test('methods and packages give the answers of plain data, or advice', async () => {
  const names = 'date-fns dayjs dequal immer klona lodash luxon ramda rfdc zod'.split(' ');
  const others = {
    'deep-equal': '2.2.3',
    devalue: '6.0.4',
    'fast-deep-equal': '3.1.3',
    superjson: '2.2.7',
  };
  const load = await install({ ...versionsOf(names), ...others }, { 'machine.js': source });
  const { machine, onPlainData } = await load('machine.js');
  const places = { imported: machine, copy: await withReadOnlyCopies(machine) };
  for (const [place, code] of Object.entries(places))
    for (const [index, expression] of expressions.entries()) {
      const { commands, queries } = new Solo(code.create());
      const [expected, state] = onPlainData(index);
      const mayFail = place === 'imported' && index >= reads.length + writes.length;
      const isWrite = [...writes, ...bound.writes].includes(expression);
      for (const call of isWrite ? [commands.run] : [queries.read, commands.run]) {
        const actual = await call(index).catch(({ message }) => message);
        if (mayFail && /pass it a `structuredClone`|call its own method/.test(String(actual)))
          continue;
        expect.soft(actual, `${expression} in ${place}`).toBe(expected);
        expect.soft(await queries.all(), `${expression} in ${place}`).toEqual(state);
      }
    }
});

const loggers = [
  'log.info({ state })',
  'log.info(state)',
  'log.info(state.orders[1])',
  'log.info(state.orders)',
  `log.info('%j %o', state, state)`,
  'log.child({ state }).info(state.cycle)',
  'JSON.stringify(state)',
  'JSON.stringify(state, (_, value) => (value instanceof Set ? [...value] : value))',
  `util.format('%j %o %O', state, state, state)`,
  'util.inspect(state, { getters: true, showHidden: true, showProxy: true, depth: 5 })',
  'output.log(state)',
  'output.dir(state)',
  'output.table(state.orders)',
];

const loggingSource = `
  import util from 'node:util';
  import { defineMachine } from '@rsl/node';
  import { log, output } from 'output';

  const loggers = [${loggers.map((logger) => `(state) => ${logger}`).join(',\n')}];
  function print(state, index) {
    try {
      if (index >= 0) loggers[index](state);
    } catch (error) {
      if (!/circular/.test(error.message)) throw error;
    }
  }
  export const machine = defineMachine({
    module: import.meta.url,
    external: ['output'],
    state() {
      const customer = { n: 0, address: { n: 0 }, at: new Date(0) };
      const cycle = { customer };
      const orders = [{ customer }, { customer }];
      const members = new Set([{ n: 0 }, { n: 0 }]);
      return { first: customer, orders, members, last: customer, cycle, rows: [] };
    },
    commands: {
      close: ({ cycle }) => void (cycle.self = cycle),
      write(state, [before, between]) {
        print(state, before);
        const { customer } = state.orders[0];
        print(state, between);
        customer.n += 1;
        state.last.address.n += 1;
        customer.at.setTime(1);
        state.members.delete(state.members.values().next().value);
        for (const member of state.members) member.n += 1;
      },
      writeOne: ({ orders }, index) => void (JSON.stringify(orders), (orders[index].n = 1)),
      fill: ({ rows }) => void rows.push(...Array.from({ length: 30_000 }, () => ({ n: 0 }))),
      scan(state, [index, count]) {
        print(state.part, index);
        for (let i = 0; i < count; i += 1) state.rows[i];
      },
      addPart: (state) => void (state.part = { orders: [{}, { a: {} }], cycle: { a: {} } }),
    },
  });`;

async function loadLoggingMachine() {
  const output = `import { Console } from 'node:console';
    import { Writable } from 'node:stream';
    import pino from 'pino';
    const sink = new Writable({ write: (_, __, done) => done() });
    export const log = pino({}, sink);
    export const output = new Console(sink);`;
  const load = await install(
    { ...versionsOf(['pino']), output: 'file:output' },
    {
      'machine.js': loggingSource,
      'output/package.json': '{ "name": "output", "type": "module", "main": "index.js" }',
      'output/index.js': output,
    },
  );
  return withReadOnlyCopies((await load('machine.js')).machine);
}

test('a logger changes neither the checksum of a command nor its limit', async () => {
  const machine = await loadLoggingMachine();
  async function checksumOf(name: keyof Commands, argument: unknown, hasCycle = false) {
    const solo = new Solo(machine.create());
    if (hasCycle) await solo.commands.close();
    await solo.commands[name](argument);
    return solo.machine.releases.slotChecksum;
  }
  expect(await checksumOf('writeOne', 0)).not.toBe(await checksumOf('writeOne', 1));
  const expected = await checksumOf('write', [-1, -1]);
  for (const [i, logger] of loggers.entries())
    for (const hasCycle of [false, true])
      for (const places of [
        [i, -1],
        [-1, i],
        [i, i],
      ])
        expect.soft(await checksumOf('write', places, hasCycle), logger).toBe(expected);

  const solo = new Solo(machine.create());
  for (let i = 0; i < 8; i += 1) await solo.commands.fill();
  await solo.commands.addPart();
  solo.memoryBytesMax = 2 ** 25;
  // The rest of the limit is for the root, `part` and `rows`.
  const countMax = Math.floor((2 ** 25 - 144 - 144 - 256) / 144);
  await expect(solo.commands.scan([-1, countMax + 1])).rejects.toThrow('takes more memory');
  for (const index of [-1, 0, 1, 6, 8, 10]) await solo.commands.scan([index, countMax]);
});
