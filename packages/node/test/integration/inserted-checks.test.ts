/** Tests that the checks in a copy leave correct programs alone, and their less obvious cases. */
import { writeFileSync } from 'node:fs';
import inspector from 'node:inspector';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { testMachine, withReleases } from '@rsl/node';
import { simulateMachine } from '@rsl/simulator';
import { transformSync } from 'esbuild';
import ts from 'typescript';
import { expect, onTestFinished, test, vi } from 'vitest';

const importCache = "import { cache } from '@rsl/node';";

const program = `
  let total = 0
  const add = (n) => total += n
  add(1);[2].forEach(add)
  const tag = (parts, n) => parts.join('|') + n
  const ready = async () => { for await (const n of []) await n }
  const curried = (a) => (b) => {}
  [1].map(curried)
  class Money { static key = 'a'; static zero() { return new Money() } }
  function* count(n) { outer: for (let i = 0; ; i++) do if (i < n) yield i; else break outer
    while (false) }
  export function run(word = 'constructor', none) {
    const own = Object.create(null), classes = { all: { Money } }, key = 'Money', rows = [[1, 2]]
    own[word] = (own[word] ?? 0) + 1
    const plain = {}; plain[word] = 1; plain[word]++
    let i = 0, push = 'push'
    ;[rows[i][i], rows[i][++i]] = [rows[i][i + 1], rows[i][i]]
    rows[push]([]); rows[push].call(rows, [])
    const { [Money.key]: picked } = { a: 1 }
    { let total; for (total of [1]) total++ }
    return [
      total, tag\`a\${i}b\`, { ...own, ...plain }, rows, Array.from(count(2)),
      (() => () => ({}))()(),
      new classes.all[key]() instanceof Money, none?.a[none.b], none?.a?.[none.b],
      (0, rows)[(0, i)], Money.zero().constructor.name[0], typeof ready, picked,
    ]
  }`;

const compile = (target: ts.ScriptTarget): string =>
  ts.transpile(program, { target, module: ts.ModuleKind.CommonJS, downlevelIteration: true });
const commonJs = (options: object): string =>
  transformSync(program, { format: 'cjs', ...options }).code;

test.each([
  ['as written', 'js', () => program],
  ['compiled by TypeScript', 'cjs', () => compile(ts.ScriptTarget.ES2017)],
  ['compiled to ES5', 'cjs', () => compile(ts.ScriptTarget.ES5)],
  ['compiled by esbuild', 'cjs', () => commonJs({ target: 'es2015', platform: 'node' })],
  ['minified', 'cjs', () => commonJs({ minify: true, platform: 'node' })],
])('a correct program gives the same result in a copy: %s', async (_, extension, create) => {
  const app = new TestApp();
  const source = machineSource('run()', `import { run } from './program.${extension}';`);
  const { machine } = await app.deploy(source, { [`program.${extension}`]: create() });
  const expected = await (await testMachine(machine)).commands.run();
  expect(await (await app.startMachine(machine)).commands.run()).toEqual(expected);
});

test('an index reads and writes the same element of a stored array as of a plain one', async () => {
  const head = `function use(holder) {
    holder.a[holder.a.length] = { n: 1 };
    const { a, b } = holder, seen = [], [one, two] = [1, 2];
    for (const i of [0, 1, -0, 1.5, -1, NaN, 9, 2 ** 32, '1']) seen.push(a[i], b[i], holder.a[i]);
    a[one] += a[two];
    a[a[one - 1]]++;
    [a[one - 1], b[one]] = [b[one], a[one - 1]];
    ({ n: b[two] } = a[one + two]);
    delete b?.[one - 1];
    a[one + two].n += a[one];
    return [seen, holder, a[one + two] === a.at(-1)];
  }`;
  const plain = '{ a: [2, 3, 5], b: [7, 11, 13] }';
  const expression = `argument ? use(state.values[0]) : [use(${plain})]`;
  const node = await new TestApp().start(
    machineSource(`state.values.length === 0 ? ${plain} : ${expression}`, head),
  );
  await node.commands.run();
  expect([await node.commands.run(true)]).toEqual(await node.commands.run(false));
});

test('a logger that reads the rows of a long loop changes no checksum', async () => {
  const head = `import { log } from 'logger';
    function change({ values: [rows] }, isLogging) {
      const shared = [...rows][199];
      if (isLogging) log(shared);
      rows[0].part.n += 1;
      ({ ...shared }).part.n += 1;
    }
    function createRows(part = { n: 0 }) {
      return Array.from({ length: 200 }, (_, i) => (i % 199 === 0 ? { part } : {}));
    }`;
  const expression = 'state.values.length === 0 ? createRows() : change(state, argument)';
  const app = new TestApp();
  app.write({ 'node_modules/logger/index.js': 'exports.log = (row) => JSON.stringify(row);' });
  const { machine } = await app.deploy(machineSource(expression, head, "external: ['logger'],"));
  const checksums: number[] = [];
  for (const isLogging of [false, true]) {
    const solo = new Solo((await withReleases(machine, app.dataDir)).create());
    solo.switchTo();
    await solo.commands.run();
    await solo.commands.run(isLogging);
    checksums.push(solo.machine.releases.slotChecksum);
  }
  expect(checksums[1]).toBe(checksums[0]);
});

test.each([
  ['Order.#count += 1', 'Order.#count'],
  ['[Order.#count] = [1]', 'Order.#count'],
  ['({ a: Order.last = 1, b: total } = {})', 'Order.last'],
  ['({ ...Order.last } = {})', 'Order.last'],
  ['for (Order.last of [1]);', 'Order.last'],
  ["Order['last'] = 1", "Order['last']"],
  ['Order[key]++', 'Order[key]'],
  ['globalThis[key] ??= 1', 'globalThis[key]'],
])('the refusal of `%s` names its target', async (statement, target) => {
  const head = `let total; class Order { static #count = 0; static add(key) { ${statement} } }`;
  const node = await new TestApp().start(machineSource("Order.add('last')", head));
  await expect(node.commands.run()).rejects.toThrow(`top-level variable ${target}, which`);
});

test.each([
  'new [{}][0][argument]()',
  '({ [{}[argument]]: state.found } = {})',
  'String({}[argument].call)',
  'state?.values[argument]',
  "Object . assign({}, { ['__proto__']: 1 })",
])('an inherited key is refused in `%s`', async (expression) => {
  const node = await new TestApp().start(machineSource(expression));
  await expect(node.commands.run('constructor')).rejects.toThrow('as a key');
});

test("the synchronous parts of Node's modules work", async () => {
  const head = `import net from 'node:net'; import { STATUS_CODES } from 'node:http';
    import zlib from 'node:zlib'; import { createHash } from 'node:crypto';
    import EventEmitter from 'node:events'; import { format } from 'node:util';`;
  const results = `[net.isIP('::1'), STATUS_CODES[200], String(zlib.unzipSync(zlib.gzipSync('a'))),
    createHash('md5').digest().length, new EventEmitter().once('a', () => {}).emit('a'),
    format('%d', 1), new Blob(['é']).size, state instanceof Promise]`;
  const { value } = await new TestApp().runOnce(machineSource(results, head));
  expect(value).toEqual([6, 'OK', 'a', 16, true, '1', 2, false]);
});

test("a package's change of a built-in object is undone, and fails the call", async () => {
  const app = new TestApp();
  app.write({
    'node_modules/set/package.json': '{}',
    'node_modules/set/index.js': `'use strict'; module.exports = (object, [first, second]) => {
      (object[first] ??= {})[second] = 1;
    };`,
  });
  const queries = 'queries: { read: (_, path) => set({}, path) },';
  const source = machineSource('set(state, argument)', "import set from 'set';", queries);
  const { machine } = await app.deploy(source);
  const { toString } = Object.prototype as { toString: object };
  const contents = () =>
    [Object, Object.prototype, toString].map((one) => Object.getOwnPropertyDescriptors(one));
  const before = contents();
  const node = await app.startMachine(machine);
  const paths = '__proto__.get __proto__.valueOf constructor.keys constructor.a toString.call';
  for (const call of [
    node.commands.run,
    node.queries.read,
    (await testMachine(machine)).commands.run,
  ]) {
    for (const path of paths.split(' ')) {
      await expect(call(path.split('.')), path).rejects.toThrow(/use a Map|not extensible/);
      expect(contents()).toEqual(before);
    }
  }
});

test.each([
  ['let rate; (async () => { rate = await 2; })();', 'waited for a promise'],
  ['setInterval(() => {}, 1e6).unref();', 'called setInterval()'],
  ["import fs from 'fs'; fs.existsSync('rates');", 'called fs.existsSync()'],
])("the application's top-level code cannot run %s", async (head, problem) => {
  const start = new TestApp().start(machineSource('1', head));
  await expect(start).rejects.toThrow(`index.js:1: its top-level code ${problem}`);
});

test('what a package schedules while it loads never runs', async () => {
  const files = {
    'node_modules/lib/package.json': '{}',
    'node_modules/lib/index.js': `const add = () => module.exports.push(1);
      module.exports = [];
      (async () => add(await 0))(); process.nextTick(add); setTimeout(add).unref();`,
  };
  const source = machineSource('lib.length', "import lib from 'lib';");
  expect((await new TestApp().runOnce(source, files)).value).toBe(0);
});

test('a command does not see what an endless query has failed to clean up', async () => {
  const head = `${importCache} const modes = cache([]); const leave = () => modes.pop();`;
  const loop = 'for (;;) state.values.includes(new Date(0))';
  const queries = `queries: { read(state) { modes.push(1); try { ${loop} } finally { leave() } } }`;
  const node = await new TestApp().start(machineSource('modes.length', head, queries));
  await expect(node.queries.read(0, patiently)).rejects.toThrow('every loop ends');
  expect(await node.commands.run(0, patiently)).toBe(0);
});

test.each(['schema', 'query'])('a %s that is interrupted leaves no trace', async (kind) => {
  const head = `${importCache} const modes = cache([]);
    function match(value) {
      modes.push(1);
      try { return { value: /^(a+)+$/.test(value) }; } finally { modes.pop(); }
    }`;
  const fields = `schemas: { schema: { '~standard': { validate: match } } },
    queries: { schema: () => 0, query: (_, text) => match(text), modes: () => modes.length },`;
  const app = new TestApp();
  const { machine } = await app.deploy(machineSource('modes.length', head, fields));
  const instance = (await withReleases(machine, app.dataDir)).create({ queryTimeoutMs: 50 });
  const { commands, queries } = new Solo(instance);
  const before = [Date, Math.random];
  const query = instance.codec.encodeQuery?.({ name: kind, args: `${'a'.repeat(60)}!` });
  const [outcome] = instance.runResent((i) => [{ query: query as Uint8Array }][i]);
  expect(outcome).toThrow('than 50 ms');
  expect([Date, Math.random]).toEqual(before);
  expect([await commands.run(0), await Reflect.get(queries, 'modes')()]).toEqual([0, 0]);
});

test('a refusal names the right line of TypeScript', async () => {
  const app = new TestApp();
  const steps = ['.map((a) => a)', '.map((a) => ({})[a])', '.map((a) => a)', '.map((a) => a)'];
  const files = { 'chain.ts': `export default (key: string) => [key]\n${steps.join('\n')};` };
  const { file, machine } = await app.deploy(machineSource('1'), files);
  writeFileSync(file, machineSource('chain(argument)', "import chain from './chain.ts';"));
  const node = await app.startMachine(machine);
  await expect(node.commands.run('valueOf')).rejects.toThrow('chain.ts:3: run used "valueOf"');
});

test('the simulator finds a cache that affects a result', async () => {
  const head = `${importCache} const seen = cache(new Map());`;
  const id = '`${context.slot} ${context.offset}`';
  const source = machineSource(`seen.get(${id}) ?? seen.set(${id}, seen.size).get(${id})`, head);
  const { machine } = await new TestApp().deploy(source);
  const options = { seed: 1, command: () => ({ name: 'run' as const }) };
  await expect(simulateMachine(machine, options)).rejects.toThrow('does not survive a snapshot');
});

/** Returns an instance that runs a copy, in which each call loops `argument` times. */
async function startLooping() {
  const head = 'function count(n) { let i = 0; while (i < n) i += 1; return i; }';
  const queries = 'queries: { read: (_, n) => count(n) },';
  const app = new TestApp();
  const { machine } = await app.deploy(machineSource('count(argument)', head, queries));
  return new Solo((await withReleases(machine, app.dataDir)).create());
}

/** Makes a minute pass between any two readings of the time. */
function speedUpTime({ usesCpu }: { usesCpu: boolean }): void {
  let nowMs = 0;
  const cpu = { user: usesCpu ? 60e6 : 0, system: 0 };
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 60_000));
  vi.spyOn(process, 'cpuUsage').mockReturnValue(cpu);
  onTestFinished(() => void vi.restoreAllMocks());
}

test('time ends a query, but never a command, however many iterations it takes', async () => {
  const { commands, queries } = await startLooping();
  speedUpTime({ usesCpu: true });
  await expect(queries.read(1_000)).rejects.toThrow('read ran for more than 1500 ms');
  expect(await commands.run(1e9)).toBe(1e9);
});

test('time does not end a query in a process that was paused', async () => {
  const { queries } = await startLooping();
  speedUpTime({ usesCpu: false });
  expect(await queries.read(1_000)).toBe(1_000);
});

test('time does not end a query in a process that is being debugged', async () => {
  const { queries } = await startLooping();
  speedUpTime({ usesCpu: true });
  vi.spyOn(inspector, 'url').mockReturnValue('ws://127.0.0.1:9229');
  expect(await queries.read(1_000)).toBe(1_000);
});

test('a replay with an empty cache gives the result that a warm one has acknowledged', async () => {
  const head = `${importCache} const costs = cache(new Map());
    function cost(n) {
      if (!costs.has(n)) { let i = 0; while (i < n) i += 1; costs.set(n, i); }
      return costs.get(n);
    }`;
  const source = machineSource('cost(6e8)', head);
  const app = new TestApp();
  const warm = await app.start(source);
  await warm.commands.run(0, patiently);
  await warm.snapshots.saveNow();
  expect(await warm.commands.run(0, patiently)).toBe(6e8);
  await warm.close();
  // The start verifies that its replay has the recorded outcomes.
  const cold = await app.start(source);
  expect(await cold.commands.run(0, patiently)).toBe(6e8);
});

test.each([
  ["import { isDeepStrictEqual as equal } from 'node:util';", true],
  [
    "import { deepEqual } from 'node:assert/strict'; const equal = (a, b) => !deepEqual(a, b);",
    true,
  ],
  ['const equal = (a, b) => Object.getPrototypeOf(a) === Object.getPrototypeOf(b);', true],
  ["const equal = (a) => Object.hasOwn(a, 'add');", false],
])('a stored set has the native prototype only if the code can tell: %s', async (head, result) => {
  const app = new TestApp();
  const { machine } = await app.deploy(
    machineSource('argument ?? equal(state.values[0], new Set([1]))', head),
  );
  const { commands } = await app.startMachine(machine);
  await commands.run(new Set([1]));
  expect(await commands.run()).toBe(result);
});

test('a copy is not evaluated again under the timeout of resent queries', async () => {
  const head = 'for (let i = 0; i < 5e8; i += 1);';
  const queries = "queries: { read: (_, count) => 'x'.repeat(count).length },";
  const app = new TestApp();
  const { machine } = await app.deploy(machineSource('Date.now()', head, queries));
  const instance = (await withReleases(machine, app.dataDir)).create({ queryTimeoutMs: 50 });
  const solo = new Solo(instance);
  // The first query exceeds a limit of the runtime, after which the copy must be evaluated again.
  const calls = [2 ** 40, 1].map((args) => ({
    query: instance.codec.encodeQuery?.({ name: 'read', args }) as Uint8Array,
  }));
  const outcomes = instance.runResent((i) => calls[i]);
  expect(await solo.commands.run()).toBe(solo.timeMs);
  expect(outcomes).toHaveLength(1);
});
