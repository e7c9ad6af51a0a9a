/** Tests the queries that get frozen copies of rows in place of views. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { processHeap } from '@rsl/core';
import { type Files, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';
import { type Calls, checkScans, deploy } from '../scan-model.ts';

test('queries agree with plain data and with testMachine after any commands', async () => {
  const app = new TestApp();
  app.link('node_modules/zod', dirname(createRequire(import.meta.url).resolve('zod/package.json')));
  const reads = ['z.array(z.object({ id: z.int(), at: z.date().optional() })).parse(rows)'];
  const uses = { imports: "import { z } from 'zod';", reads, writes: [] };
  await checkScans(app, uses, /* firstSeed */ 1, /* steps */ 100);
});

function start(source: string, files: Files = {}) {
  const app = new TestApp();
  app.write(files);
  return deploy(app, source);
}

const scanning = (query: string, head = '', fields = '', length = 600): string => `${head}
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ rows: Array.from({ length: ${length} }, (_, n) => ({ n, tags: [n] })) }),
    commands: { set(s, n) { s.rows[n].tags[0] = -1; } },
    queries: { run: ({ rows }, n) => { const row = [...rows][n]; ${query} } },
    ${fields}
  });`;

const sloppy = {
  'node_modules/sloppy/package.json': '{}',
  'node_modules/sloppy/index.js': 'module.exports = (row) => { row.n = 1; };',
};

test.each([
  ['generated code', scanning("new Function('row', 'row.n = 1')(row)")],
  ['an indirect eval', scanning("(0, eval)('(row) => { row.n = 1 }')(row)")],
  ['Reflect.set', scanning("set(row, 'n', 1)", 'const { set } = Reflect;')],
  ['a copied package', scanning('write(row)', "import write from 'sloppy';")],
  [
    'an external one',
    scanning('write(row)', "import write from 'sloppy';", "external: ['sloppy']"),
  ],
])('a write through %s is refused', async (_, text) => {
  const { solo } = await start(text, sloppy);
  await expect(solo.queries['run']?.(500)).rejects.toThrow('cannot change state.rows[500]');
});

test.each([
  ['a catch', 'try { return run(); } catch (error) { return error.code; }', 'RSL_INVALID_MACHINE'],
  ['a pattern', 'try { return run(); } catch ({ code }) { return code; }', 'RSL_INVALID_MACHINE'],
  ['a bare catch', "try { return run(); } catch { return 'failed'; }", 'failed'],
  [
    'a finally',
    "let result = 'failed'; try { result = run(); } finally { return result; }",
    'failed',
  ],
])('a package that hides an error with %s gets the answer of views', async (_, body, expected) => {
  // An object that inherits from a frozen one cannot override its properties.
  const query = `if (n === 0) return attempt(() => types.isProxy(row));
    return [attempt(() => (Object.create(row).n = 7)), attempt(() => (row.n = 1))]`;
  const { solo } = await start(scanning(query, "import attempt from 'attempt';"), {
    'node_modules/attempt/package.json': '{}',
    'node_modules/attempt/index.js': `module.exports = (run) => { ${body} };`,
  });
  expect(await solo.queries['run']?.(0)).toBe(false);
  expect(await solo.queries['run']?.(500)).toEqual([7, expected]);
});

test.each(['assert', 'with'])('a package that imports JSON using `%s` is checked', async (word) => {
  // Only the copy loads the package, because Node 22 refuses `assert`.
  const query = "return require('attempt').default(() => (row.n = 1))";
  const { solo } = await start(scanning(query), {
    'node_modules/attempt/package.json': '{ "main": "index.mjs" }',
    'node_modules/attempt/one.json': '1',
    'node_modules/attempt/index.mjs': `import one from './one.json' ${word} { type: 'json' };
      export default (run) => { try { return run(); } catch ({ code }) { return [one, code]; } };`,
  });
  expect(await solo.queries['run']?.(500)).toEqual([1, 'RSL_INVALID_MACHINE']);
});

test('a file that a scan loads leaves the built-in functions as they were', async () => {
  const { freeze } = Object;
  const { solo } = await start(scanning("return require('lazy')(row)"), {
    'node_modules/lazy/package.json': '{}',
    'node_modules/lazy/index.js': 'module.exports = Object.isFrozen;',
  });
  expect(await solo.queries['run']?.(500)).toBe(false);
  expect(Object.freeze).toBe(freeze);
});

test('a watch that scans sees a change of any row', async () => {
  const app = new TestApp();
  const head = "import { defineMachine } from '@rsl/node';";
  const query = 'return rows.filter((r) => r.tags[0] < 0).length';
  const node = await app.start(scanning(query, head, /* fields */ '', /* length */ 20_000));
  const { commands, watch } = node as unknown as {
    commands: Calls;
    watch: { run(n: number): AsyncIterator<number> };
  };
  const results = watch.run(0);
  for (const [count, n] of [19_999, 0, 10_000].entries()) {
    expect((await results.next()).value).toBe(count);
    await commands['set']?.(n);
  }
  await results.return?.();
});

test('a query makes its copies again after the heap has dropped them', async () => {
  const { solo } = await start(scanning('return [types.isProxy(row), row.tags[0]]'));
  const caches = processHeap()?.caches ?? new Set();
  expect(await solo.queries['run']?.(7)).toEqual([false, 7]);
  expect(caches.size).toBeGreaterThan(0);
  for (const cache of caches) cache.drop();
  expect(caches.size).toBe(0);
  await solo.commands['set']?.(7);
  expect(await solo.queries['run']?.(7)).toEqual([false, -1]);
});

test('a resent query, whose time limit cannot be extended, spends no time on copies', async () => {
  const { solo } = await start(scanning('return rows.filter((r) => !types.isProxy(r)).length'));
  const { codec } = solo.machine;
  const query = codec.encodeQuery?.({ name: 'run', args: 0 }) as Uint8Array;
  const runResent = () =>
    solo.machine
      .runResent((index) => (index === 0 ? { query } : undefined))
      .map((outcome) => codec.decodeResult(outcome()));
  expect(runResent()).toEqual([0]);
  await solo.queries['run']?.(0);
  expect(runResent()).toEqual([600]);
});
