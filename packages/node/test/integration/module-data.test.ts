/** Tests that a call cannot change the data of its module, unless that data is a cache. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { cache, testMachine, withReleases } from '@rsl/node';
import { transformSync } from 'esbuild';
import ts from 'typescript';
import { expect, test } from 'vitest';

const data = `
  import { imported } from './other.js';
  import * as other from './other.js';
  import table from './table.json' with { type: 'json' };
  const counters = { order: 0, nested: { list: [2, 1] } }, key = {};
  const list = [2, 1], map = new Map([['a', { list: [] }]]), set = new Set(), weak = new WeakMap();
  const bytes = new Uint8Array(4), buffer = Buffer.from('abcd'), date = new Date(0);
  const frozen = Object.freeze({ map: new Map() }), defaults = { isGift: false };
  const { assign } = Object, { push } = Array.prototype;
  const next = (() => { let n = 0; return () => ++n; })();
  const nextOf = ((n) => () => ([n] = [n + 1]))(0);
  const remember = (function () { const seen = []; return (x) => seen.push(x); })();
  const inLoop = [];
  for (const row of [{ n: 0 }].map((x) => ({ ...x }))) inLoop.push(() => row.n++);
  class Sequence {
    static all = []; static #n = 0; #last = 0; #items = [];
    static bump() { this.#n++; }
    next() { return ++this.#last; }
    keep(item) { this.#items.push(item); }
  }
  const sequence = new Sequence(), bound = sequence.next.bind(sequence);
  class Registry extends Map { set(k, v) { return super.set(k, v); } }
  const registry = new Registry();
  const ids = (function* () { for (let i = 0; ; i++) yield i; })();
  const bump = (object) => object.order++;
  const addToSet = set.add.bind(set), { tick } = new (class { n = 0; tick = () => ++this.n })();
  const boundArgument = bump.bind(null, { order: 0 }), link = new URL('https://example.com');
  const { take } = new (class {
    n = 0;
    constructor() { this.take = this.take.bind(this); }
    take() { return ++this.n; }
  })();
  const { count } = new (class { constructor() { this.n = 0; this.count = () => ++this.n; } })();
  function counted() { counted.calls = 1; }
  globalThis.shared = { n: 0 };`;
const files = {
  'other.js': 'export const imported = { n: 0 }, listed = []; export default new Set();',
  'table.json': '{ "rows": [] }',
};

const changes = [
  '++counters.order',
  'counters.order += 1',
  'counters.added ??= 1',
  'counters["nested"].list.length = 0',
  '[counters.order] = [1]',
  '({ a: counters.order } = { a: 1 })',
  'for (counters.order of [1]);',
  'delete counters.order',
  'delete counters?.nested.list',
  'bump(counters)',
  'list.sort()',
  'list["re" + "verse"]()',
  'counters?.nested.list.pop()',
  'map.get("a")?.list.push(...[1])',
  'map.get("a").list[0] = 1',
  'map.clear()',
  'set.add(1)',
  'weak.set(key, 1)',
  'frozen.map.set(1, 1)',
  'bytes[0] = 1',
  'bytes.subarray(1).fill(1)',
  'new DataView(bytes.buffer).setUint8(0, 1)',
  'const view = new Uint8Array(bytes.buffer); view[0] = 1',
  'buffer.writeUInt8(1)',
  'const source = Buffer.of(1); source.copy(buffer)',
  'date.setUTCFullYear(2000)',
  'Object.assign(counters, { order: 1 })',
  'assign(counters, { order: 1 })',
  'Object.defineProperty(counters, "a", { value: 1 })',
  'Reflect.set(counters, "order", 1)',
  'Array.prototype.push.apply(list, [1])',
  '[].push.call(list, 1)',
  'push.call(list, 1)',
  'next()',
  'nextOf()',
  'remember(1)',
  'inLoop[0]()',
  'Sequence.all.push(1)',
  'Sequence.bump()',
  'sequence.next()',
  'sequence.keep(1)',
  'bound()',
  'registry.set(1, 1)',
  'ids.next()',
  'counted()',
  'addToSet(1)',
  'tick()',
  'boundArgument()',
  'take()',
  'count()',
  'link.searchParams.append("a", "1")',
  'shared.n++',
  'imported.n++',
  'other.listed.push(1)',
  'other.default.add(1)',
  'table.rows.push(1)',
  'try { counters.order++ } catch {}',
];

/** Returns a machine in which `run(i)` and `change(i)` execute statement `i`. */
async function deploy(
  head: string,
  statements: readonly string[],
  others = {},
  app = new TestApp(),
) {
  const steps = `const steps = [${statements.map((text) => `(state) => { ${text} }`).join()}];`;
  const queries = `queries: { read: (state) => state.values, change: (_, i) => steps[i]() },`;
  const source = machineSource(
    '(state.values.push(0), steps[argument](state))',
    `import { cache } from '@rsl/node'; ${head}\n${steps}`,
    queries,
  );
  return { app, ...(await app.deploy(source, others)) };
}

async function start(...args: Parameters<typeof deploy>) {
  const { app, machine } = await deploy(...args);
  return new Solo((await withReleases(machine, app.dataDir)).create());
}

const startInTest = async (...args: Parameters<typeof deploy>) =>
  testMachine((await deploy(...args)).machine);
const runners = [
  ['a copy', start],
  ['testMachine', startInTest],
] as const;

test('a command or a query that changes module data fails, and is undone', async () => {
  const { commands, queries } = await start(data, changes, files);
  for (const [i, text] of changes.entries()) {
    await expect.soft(commands.run(i), text).rejects.toThrow('cache(...)');
    await expect.soft(Reflect.get(queries, 'change')(i), text).rejects.toThrow('cache(...)');
  }
  expect(await queries.read()).toEqual([]);
});

test('testMachine fails such a call too, unless the change is hidden from it', async () => {
  const hidden = ['weak.set(key, 1)', 'ids.next()', 'shared.n++', 'tick()'];
  hidden.push('boundArgument()', 'take()', 'count()', 'link.searchParams.append("a", "1")');
  const visible = changes.filter((text) => !hidden.includes(text));
  const { commands, queries } = await startInTest(data, visible, files);
  for (const [i, text] of visible.entries())
    await expect.soft(commands.run(i), text).rejects.toThrow('cache(...)');
  await expect(Reflect.get(queries, 'change')(0)).rejects.toThrow('data in counters');
  expect(await queries.read()).toEqual([]);
});

test('testMachine keeps what the test itself has changed between two calls', async () => {
  const source = "export const rates = new Map([['a', 1]]), limits = { max: 1 };";
  const calls = ["return [rates.get('a'), limits.max]", "rates.set('a', 3); limits.max = 3"];
  const { file, machine } = await deploy(source, calls);
  const { limits, rates } = await createRequire(file)('../import.cjs')(pathToFileURL(file).href);
  const { commands } = await testMachine(machine);
  expect(await commands.run(0)).toEqual([1, 1]);
  rates.set('a', 2);
  limits.max = 2;
  await expect(commands.run(1)).rejects.toThrow('cache(...)');
  expect(await commands.run(0)).toEqual([2, 2]);
});

test.each(runners)('a stored constant changes only in the state: %s', async (_, run) => {
  const { commands } = await run('const defaults = { isGift: false, tags: [] };', [
    'state.a = defaults; state.a.isGift = true; state.a.tags.push(1); return state.a',
    'state.a.tags.push(2); return [state.a, defaults]',
    'const order = (state.b = {}); order.options = defaults; order.options.isGift = true',
    'return defaults',
  ]);
  const unchanged = { isGift: false, tags: [] };
  expect(await commands.run(0)).toEqual({ isGift: true, tags: [1] });
  expect(await commands.run(1)).toEqual([{ isGift: true, tags: [1, 2] }, unchanged]);
  await expect(commands.run(2)).rejects.toThrow('changed the module data in defaults');
  expect(await commands.run(3)).toEqual(unchanged);
});

const correct = `
  const rates = Object.freeze({ a: 1 }), list = [2, 1], options = { limit: 1 }, word = /\\w/g;
  const table = new Map(); const register = (key) => table.set(key, []); register('a');
  const memo = cache(new Map()), lazy = cache({ rows: [], value: undefined });
  function memoize(f) {
    const known = new Map(); let hits = 0;
    return (n) => (hits++, known.get(n) ?? known.set(n, f(n)).get(n));
  }
  const double = cache(memoize((n) => 2 * n));
  class Recent { #items = []; size = 0; add(x) { this.size++; this.#items.push(x); return x; } }
  const recent = cache(new Recent());
  const counter = (n) => () => ++n; counter(0)();
  const calendar = { add: (a, b) => a + b, set: (a) => a };
  export function run() {
    const next = counter(0), copy = structuredClone(options), own = Buffer.from('a');
    let sum = 0, none;
    list.forEach((n) => { sum += n; });
    copy.limit++; own[0] = 1; options.limit ??= 2; lazy.value ??= [1]; lazy.rows.push(1);
    memo.set('a', { n: 0 }).get('a').n++;
    none?.a.push(1); delete none?.a.b; table.get('b')?.list.push(1);
    return [
      next(), next(), sum, copy, [...list].sort(), double(2), recent.add(1), new Recent().add(2),
      calendar.add(1, 2), rates.a, word.exec('ab')[0], word.exec('ab')[0], word.test('abc'),
    ];
  }`;
const withCache = `import { cache } from '@rsl/node';${correct}`;

test.each([
  ['as written', 'js', () => withCache],
  ['minified', 'js', () => transformSync(withCache, { minify: true }).code],
  [
    'with private fields in weak maps',
    'js',
    () => ts.transpile(withCache, { target: ts.ScriptTarget.ES2019, module: ts.ModuleKind.ES2020 }),
  ],
  ['compiled by esbuild', 'js', () => transformSync(withCache, { target: 'es2019' }).code],
])('correct code gives the same result in each call: %s', async (_, extension, create) => {
  const head = `import { run } from './program.${extension}';`;
  const expected = [1, 2, 3, { limit: 2 }, [1, 2], 4, 1, 2, 3, 1, 'a', 'b', true];
  for (const [, run] of runners) {
    const { commands } = await run(head, ['return run()'], { [`program.${extension}`]: create() });
    expect([await commands.run(0), await commands.run(0)]).toEqual([expected, expected]);
  }
});

test.each(runners)("a package's lazy data is not refused: %s", async (_, run) => {
  const app = new TestApp();
  app.link('node_modules/zod', dirname(createRequire(import.meta.url).resolve('zod/package.json')));
  const head = `import { z } from 'zod';
    const tree = z.object({
      tags: z.array(z.string()).default([]), get child() { return tree.optional() },
    });`;
  const step = 'const value = tree.parse({ child: {} }); value.tags.push("a"); return value.tags';
  const { commands } = await run(head, [step], {}, app);
  expect([await commands.run(0), await commands.run(0)]).toEqual([['a'], ['a']]);
});

test("lodash's writers cannot change module data", async () => {
  const app = new TestApp();
  app.write({
    'node_modules/lodash/package.json': '{}',
    'node_modules/lodash/index.js': 'exports.merge = Object.assign;',
    'node_modules/lodash/merge.js': 'module.exports = Object.assign;',
  });
  const head = `import _, { merge as a } from 'lodash'; import b from 'lodash/merge.js';
    const defaults = { n: 0 };`;
  const steps = ['_.merge', 'a', 'b'].map((merge) => `${merge}(defaults, { n: 1 })`);
  const { commands } = await start(head, [...steps, 'return a({}, defaults)'], {}, app);
  for (const i of steps.keys()) await expect(commands.run(i)).rejects.toThrow('data in defaults');
  expect(await commands.run(steps.length)).toEqual({ n: 0 });
});

test('a file that a call loads may set itself up, and is protected from then on', async () => {
  const others = {
    'first.cjs': "exports.load = () => require('./lazy.cjs');",
    'lazy.cjs': 'const add = (n) => exports.rows.push(n); exports.rows = []; add(1);',
  };
  const steps = ['return load().rows', 'load().rows.push(2)'];
  const { commands } = await start("import { load } from './first.cjs';", steps, others);
  await expect(commands.run(1)).rejects.toThrow('cache(...)');
  expect(await commands.run(0)).toEqual([1]);
});

test('a start warns of an undeclared cache, but not of a table filled at once', async () => {
  const head = `const seen = new Map(), table = new Map();
    function register(key) { table.set(key, 1); } register('a');
    ['b'].forEach((key) => table.set(key, 2));
    const money = { add: (a, b) => a + b };`;
  const app = new TestApp();
  const found: unknown[] = [];
  const logger = { ...app.logger, warn: (fields: object) => void found.push(fields) };
  await app.startMachine(
    (await app.deploy(machineSource('seen.set(1, money.add(1, 2))', head))).machine,
    {
      logger,
    },
  );
  expect(found).toContainEqual({ event: 'undeclared-cache', variables: ['seen in index.js'] });
});

test('`cache` refuses a primitive', () => {
  expect(() => cache(0 as never)).toThrow('cache({ value })');
});

test('finding the module data fails no call, even if the module is evaluated again', async () => {
  const head = "import { env } from 'node:process'; const home = () => env.HOME;";
  const app = new TestApp();
  const source = machineSource('argument === 1 ? performance.now() : argument ?? home()', head);
  const node = await app.startMachine((await app.deploy(source)).machine);
  // This mistake makes the next call evaluate the module again.
  await expect(node.commands.run(1)).rejects.toThrow('performance.now()');
  expect(await node.commands.run(2)).toBe(2);
});
