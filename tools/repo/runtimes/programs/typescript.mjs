// Checks that the copy of a machine has the same imports and class fields as the program. Bun and
// Deno read their settings when they start, so each case runs in a process and a folder of its own.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const registering = (name) => `import { seen } from './seen.ts';
  seen.push('${name}');
  export const unused = 1;
  export type Shape = number;`;
const files = {
  'package.json': '{ "type": "module" }',
  'seen.ts': 'export const seen: string[] = [];',
  'unused.ts': registering('unused'),
  'inline.ts': registering('inline'),
  'machine.ts': `import { defineMachine } from '@rsl/node';
    import { seen } from './seen.ts';
    import { unused } from './unused.ts';
    import { type Shape } from './inline.ts';
    class Base { size = 1; }
    class Item extends Base { size!: number; }
    export const result = [...seen, new Item().size].join();
    export const machine = defineMachine({
      module: import.meta.url, state: () => ({}), commands: { run: () => result },
    });`,
  'main.ts': `import assert from 'node:assert/strict';
    import { startNode } from '@rsl/node';
    import { machine, result } from './machine.ts';
    const node = await startNode({ machine, dataDir: 'data', log: { segmentBytes: 262_144 } });
    assert.equal(await node.commands.run(), result);
    await node.close();`,
};
const verbatim = { verbatimModuleSyntax: true };
const cases = [
  {},
  { 'tsconfig.json': { ...verbatim, target: 'es2020' } },
  { 'tsconfig.json': { useDefineForClassFields: false, preserveValueImports: true } },
  { 'deno.jsonc': verbatim },
  { 'tsconfig.json': verbatim, 'deno.json': { strict: true } },
];
const args = 'deno' in process.versions ? ['run', '-A', '--node-modules-dir=manual'] : [];
for (const configs of cases) {
  const cwd = mkdtempSync(resolve('typescript-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  for (const [name, compilerOptions] of Object.entries(configs))
    writeFileSync(join(cwd, name), JSON.stringify({ compilerOptions }));
  execFileSync(process.execPath, [...args, 'main.ts'], { cwd, stdio: 'inherit' });
}
