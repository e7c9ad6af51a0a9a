/** Gives stored and plain values to the comparing, cloning and set functions of real packages. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { npmInstall, run, versionsOf } from '@rsl/fixtures/node/popular-packages.ts';
import { type AppMachine, type Files, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { testMachine } from '@rsl/node';
import { expect, test } from 'vitest';

const dependencies = {
  ...versionsOf(['es-toolkit', 'lodash', 'ramda', 'remeda']),
  'core-js': '3.51.0',
  'core-js-pure': '3.51.0',
  'fast-deep-equal': '3.1.3',
};

const setMethods =
  'union intersection difference symmetricDifference isSubsetOf isSupersetOf isDisjointFrom';

/** Expressions on `a` and `b`, which are values of the same kind. */
const expressions = [
  ...['util.isDeepStrictEqual', 'assert.deepEqual', 'assert.deepStrictEqual'].flatMap(both),
  ...['_.isEqual', '_.isMatch', 'remeda.isDeepEqual', 'remeda.isShallowEqual'].flatMap(both),
  ...['toolkit.isEqual', 'R.equals', 'fastEqual', 'fastEqualEs6'].flatMap(both),
  ...['structuredClone', 'pureClone', '_.clone', '_.cloneDeep', 'remeda.clone'].map(one),
  ...['toolkit.clone', 'toolkit.cloneDeep', 'R.clone'].map(one),
  ...['_.size', '_.isEmpty', '_.toArray', '_.toPairs', 'R.isEmpty', 'remeda.isEmptyish'].map(one),
  ...['new Set', 'Array.from', 'util.inspect'].map(one),
  ...['_.union', '_.intersection', '_.difference', 'R.union', 'R.intersection'].flatMap(both),
  ...['remeda.intersection', 'toolkit.intersection', 'toolkit.isSubset'].flatMap(both),
  ...setMethods.split(' ').flatMap((name) => [`a.${name}(b)`, `b.${name}(a)`]),
  ...setMethods.split(' ').flatMap((name) => both(`pureSet.${name}`)),
  ...setMethods.split(' ').flatMap((name) => both(`Set.prototype.${name}.call`)),
  ...setMethods.split(' ').flatMap((name) => both(`boundSet.${name}`)),
  'boundSome(a, (value) => value === 2)',
  'a.filter((value) => value !== 1)',
  'Set.prototype.filter.call(a, (value) => value !== 1)',
  'Map.prototype.mapValues.call(a, (value) => [value])',
  'a.mapValues((value) => [value])',
  '_.uniqWith([a, b], _.isEqual).length',
  'R.uniq([a, b]).length',
];

function one(name: string): string {
  return `${name}(a)`;
}

function both(name: string): string[] {
  return [`${name}(a, b)`, `${name}(b, a)`];
}

const fileOf = (name: string): string => `${name.replace(/[A-Z]/g, '-$&').toLowerCase()}.js`;
const pureImports = setMethods
  .split(' ')
  .map((name) => `import ${name} from 'core-js-pure/actual/set/${fileOf(name)}';`);
const boundImports = setMethods
  .split(' ')
  .map((name) => `import ${name}Bound from 'core-js/actual/set/${fileOf(name)}';`);

const source = `
  import assert from 'node:assert';
  import util from 'node:util';
  import { defineMachine } from '@rsl/node';
  import './first-machine.js';
  import 'core-js/full/map/index.js';
  import 'core-js/full/set/index.js';
  import pureClone from 'core-js-pure/actual/structured-clone.js';
  ${pureImports.join('\n')}
  ${boundImports.join('\n')}
  import boundSome from 'core-js/full/set/some.js';
  import * as toolkit from 'es-toolkit';
  import fastEqual from 'fast-deep-equal';
  import fastEqualEs6 from 'fast-deep-equal/es6/index.js';
  import _ from 'lodash';
  import * as R from 'ramda';
  import * as remeda from 'remeda';

  const pureSet = { ${setMethods.replaceAll(' ', ', ')} };
  const boundSet = { ${setMethods.replaceAll(/\w+/g, '$&: $&Bound,')} };
  const createKinds = () => ({
    sets: [new Set(), new Set([1]), new Set([2]), new Set([1, 2]), new Set([{ n: 1 }])],
    maps: [new Map(), new Map([['a', 1]]), new Map([['a', 2]]), new Map([['a', { n: 1 }]])],
    arrays: [[], [1], [1, 2], [new Set([1])], [new Set([2])]],
    objects: [{}, { at: new Date(1) }, ...[1, 2].map((n) => ({ rows: new Map([[1, [n]]]) }))],
  });
  const functions = [${expressions.map((expression) => `(a, b) => ${expression}`).join(',\n')}];

  function answerOf(use, a, b) {
    try {
      return util.inspect(use(a, b), { depth: 9 });
    } catch (error) {
      return error.name;
    }
  }

  /** Returns how many answers are no errors, and those that differ for stored values. */
  function compare(state, index) {
    const [use, differences] = [functions[index], []];
    let answerCount = 0;
    for (const [kind, values] of Object.entries(createKinds()))
      for (const i of values.keys())
        for (const j of values.keys()) {
          const [stored, other] = [state[kind], createKinds()[kind][j]];
          for (const [plainB, b] of [[other, other], [values[j], stored[j]]]) {
            const expected = answerOf(use, values[i], plainB);
            const actual = answerOf(use, stored[i], b);
            if (!expected.endsWith('Error')) answerCount += 1;
            if (actual !== expected) differences.push({ kind, i, j, actual, expected });
          }
        }
    return { answerCount, differences: differences.slice(0, 1) };
  }

  export const machine = defineMachine({
    module: import.meta.url,
    state: createKinds,
    commands: { run: compare },
    queries: { read: compare },
  });`;

/** Installs the packages beside `files`, and loads machine.js without Vitest's loader. */
async function installMachine(app: TestApp, packages: object, files: Files): Promise<AppMachine> {
  const folder = join(app.folder, 'app');
  const manifest = JSON.stringify({ type: 'module', dependencies: packages });
  app.write({ 'package.json': manifest, ...files }, folder);
  await run(folder, 'npm', ...npmInstall);
  const load = createRequire(join(folder, 'x.js'))('../import.cjs') as (
    url: string,
  ) => Promise<{ machine: AppMachine }>;
  return (await load(pathToFileURL(join(folder, 'machine.js')).href)).machine;
}

test('libraries give the same answers for stored and plain values, wherever they run', async () => {
  const app = new TestApp();
  // The polyfills load after RSL has first seen the built-in methods.
  const first = `import { defineMachine } from '@rsl/node';
    defineMachine({ state: () => ({}), commands: { ping() {} } });`;
  const files = { 'machine.js': source, 'first-machine.js': first };
  const machine = await installMachine(app, dependencies, files);
  const places = { node: await app.startMachine(machine), testMachine: await testMachine(machine) };
  for (const [place, { commands, queries }] of Object.entries(places))
    for (const [index, expression] of expressions.entries()) {
      // These bind their methods as they load, which only a copy can adapt.
      if (place === 'testMachine' && expression.startsWith('bound')) continue;
      for (const outcome of [await commands.run(index), await queries.read(index)]) {
        const { answerCount, differences } = outcome as { answerCount: number; differences: [] };
        expect.soft(differences, `${expression} in ${place}`).toEqual([]);
        expect.soft(answerCount, `${expression} in ${place}`).toBeGreaterThan(0);
      }
    }
});

const refusedWrites = [
  "map.upsert('a', (n) => n + 1, () => 0)",
  "map.emplace('b', { insert: () => 2 })",
  "map.update('a', (n) => n + 1)",
  "map.merge([['b', 2]])",
  "map.deleteAll('a')",
  'set.addAll(2, 3)',
  'set.deleteAll(1)',
  'Set.prototype.deleteAll.call(set, 1)',
];
const acceptedWrites = [
  "upsert(map, 'a', (n) => n + 1, () => 0)",
  "Map.prototype.upsert.call(map, 'b', (n) => n + 1, () => 0)",
  "Map.prototype.update.call(map, 'a', (n) => n + 1)",
  "Map.prototype.emplace.call(map, 'c', { insert: () => 4 })",
  "Map.prototype.merge.call(map, [['d', 5]])",
  'Set.prototype.addAll.call(set, 2)',
];
const allWrites = [...refusedWrites, ...acceptedWrites];

const writerSource = `
  import { defineMachine } from '@rsl/node';
  import 'core-js/full/map/index.js';
  import 'core-js/full/set/index.js';
  import upsert from 'core-js/full/map/upsert.js';

  const writes = [${allWrites.map((write) => `({ map, set }) => ${write}`).join(',\n')}];

  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ map: new Map([['a', 1]]), set: new Set([1]) }),
    commands: { run: (state, index) => void writes[index](state) },
    queries: { read: ({ map, set }) => [[...map], [...set]] },
  });`;

test("core-js's non-standard writes work, or fail with advice and change nothing", async () => {
  const app = new TestApp();
  const packages = { 'core-js': dependencies['core-js'] };
  const machine = await installMachine(app, packages, { 'machine.js': writerSource });
  const { commands, queries } = await app.startMachine(machine);
  for (const [index, write] of refusedWrites.entries()) {
    await expect(commands.run(index), write).rejects.toThrow(
      /cannot be changed with \w+; use (set|add) and delete/,
    );
    expect(await queries.read(), write).toEqual([[['a', 1]], [1]]);
  }
  for (const index of acceptedWrites.keys()) await commands.run(refusedWrites.length + index);
  expect(await queries.read()).toEqual([Object.entries({ a: 3, b: 0, c: 4, d: 5 }), [1, 2]]);
});
