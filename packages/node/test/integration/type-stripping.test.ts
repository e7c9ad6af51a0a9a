/** Tests that a copy reads TypeScript as the program does, whichever tool runs that program. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Files, log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

const tsx = ['--import', pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href];
const tsconfig = (compilerOptions: object): Files => ({
  'tsconfig.json': JSON.stringify({ compilerOptions }),
});

const registering = (name: string): string => `import { seen } from './seen.ts';
  seen.push('${name}');
  export const unused = 1;
  export type Shape = number;`;
const fields = `class Base { size = 1; }
  class Item extends Base { size!: number; }`;
const files = {
  'seen.ts': 'export const seen: string[] = [];',
  'unused.ts': registering('unused'),
  'inline.ts': registering('inline'),
  'exported.ts': registering('exported'),
  'erased.ts': registering('erased'),
  'result.ts': `import { seen } from './seen.ts';
    import { unused } from './unused.ts';
    import { type Shape } from './inline.ts';
    import type { Shape as Erased } from './erased.ts';
    export { type Shape as Exported } from './exported.ts';
    ${fields}
    export const result: unknown = [...seen, new Item().size ?? 'reset'];`,
};
const head = "import { result } from './result.ts'; export { result };";
const stripped = ['unused', 'inline', 'exported', 'reset'];
const unmarkedType = {
  'result.ts': files['result.ts'].replace('{ type Shape }', '{ Shape }'),
};

/** Returns the `result` of the program, after checking that the copy has the same. */
async function run(more: Files, flags: string[] = [], module = 'machine.ts') {
  const app = new TestApp();
  app.write({
    ...files,
    [module]: machineSource('result', head),
    'main.js': `import { startNode } from '@rsl/node';
      import * as namespace from './${module}';
      const { machine, result } = namespace.default ?? namespace;
      const node = await startNode({ machine, dataDir: 'data', log: ${JSON.stringify(log)} });
      console.log(JSON.stringify([result, await node.commands.run(), node.status().release.own]));
      await node.close();`,
    ...more,
  });
  const { stdout, stderr } = await app.exec(...flags, 'main.js');
  const [result, copied, id] = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
  expect(copied).toEqual(result);
  expect(stderr).not.toContain('Warning');
  return { result, id };
}

test('under Node, a copy keeps imports and class fields, whatever tsconfig.json says', async () => {
  const without = await run({});
  expect(without.result).toEqual(stripped);
  expect(await run(tsconfig({ target: 'es2020', verbatimModuleSyntax: false }))).toEqual(without);
});

test('under Node, so does the copy of a module in JavaScript', async () => {
  expect((await run({}, [], 'machine.js')).result).toEqual(stripped);
});

test('under Node, so does a copy in a program whose hooks compile nothing', async () => {
  const hooks = `import { registerHooks } from 'node:module';
    registerHooks({
      resolve: (name, context, next) => next(name.replace('~/', './'), context),
      load: (url, context, next) => next(url, context),
    });`;
  const more = {
    ...tsconfig({ paths: { '~/*': ['./*'] } }),
    'hooks.js': hooks,
    'machine.ts': machineSource('result', head.replace('./', '~/')),
  };
  expect((await run(more, ['--import', './hooks.js'])).result).toEqual(stripped);
});

test('under Node, the paths of tsconfig.json do not replace an installed package', async () => {
  const { result } = await run({
    ...tsconfig({ paths: { lib: ['./stub.ts'] } }),
    'node_modules/lib/package.json': '{}',
    'node_modules/lib/index.js': "exports.result = 'installed';",
    'stub.ts': "export const result = 'stub';",
    'result.ts': "export { result } from 'lib';",
  });
  expect(result).toBe('installed');
});

test('under Node, a copy runs an unused package that claims to have no side effects', async () => {
  const { result } = await run({
    'node_modules/lib/package.json': '{ "type": "module", "main": "a.js", "sideEffects": false }',
    'node_modules/lib/a.js': 'globalThis.isLoaded = true; export default 0;',
    'result.ts': "import unused from 'lib'; export const result = globalThis.isLoaded;",
  });
  expect(result).toBe(true);
});

test('the refusal of a file that is imported for its types says how to leave it out', async () => {
  const more = { 'inline.ts': 'export type Shape = number; await 0;' };
  await expect(run(more)).rejects.toThrow('still runs ./inline.ts; write `type { X }` instead');
});

const commonJs = {
  ...tsconfig({ useDefineForClassFields: false }),
  'machine.cts': `${machineSource('result', `${fields} const result = new Item().size ?? 'reset';`)
    .replace(/import (.*) from (.*);/, 'const $1 = require($2);')
    .replace('import.meta.url', '__filename')
    .replace('export const', 'const')} module.exports = { machine, result };`,
};

test.each([
  ['Node', [], 'reset'],
  ['tsx', tsx, 1],
])('under %s, a copy of CommonJS has the same class fields', async (_, flags, expected) => {
  expect((await run(commonJs, flags, 'machine.cts')).result).toBe(expected);
});

test.each(['machine.ts', 'machine.js'])(
  'under tsx, the copy of %s drops unused imports, and follows tsconfig.json',
  async (module) => {
    const more = { ...unmarkedType, ...tsconfig({ useDefineForClassFields: false }) };
    expect((await run(more, tsx, module)).result).toEqual([1]);
  },
);

test('Node and tsx give the same release to files that they read alike', async () => {
  const more = { ...tsconfig({ strict: true }), 'result.ts': 'export const result: number = 1;' };
  expect(await run(more, tsx)).toEqual(await run(more));
});

test('under vitest, a copy drops unused imports', async () => {
  const app = new TestApp();
  app.write({ ...files, ...unmarkedType, 'machine.ts': machineSource('result', head) });
  const { machine, result } = await import(join(app.folder, 'machine.ts'));
  const node = await app.startMachine(machine);
  expect(result).toEqual(['reset']);
  expect(await node.commands.run()).toEqual(result);
});
