/** Checks that no code of a node can bypass the simulator's replacements of system calls. */
import { listReplacements } from '@rsl/simulator/src/system/system-calls.ts';
import ts from 'typescript';
import { expect, test } from 'vitest';
import * as source from '../source-files.ts';

const simulatedCode = [
  /^packages\/(node|releases|peering|platform|storage|log-file|snapshot|config-change)\/src\//,
  /^packages\/transport-tcp\/src\/(?!tls\/)/,
];

/** A replacement changes a module's default export, which a named import does not follow. */
async function bypassesIn(path: string): Promise<string[]> {
  const found: string[] = [];
  for (const statement of source.parse(path).statements) {
    if (!ts.isImportDeclaration(statement) || statement.importClause?.isTypeOnly) continue;
    const module = (statement.moduleSpecifier as ts.StringLiteral).text;
    const bindings = statement.importClause?.namedBindings;
    if (!module.startsWith('node:') || bindings === undefined) continue;
    // The simulator replaces only the global forms of the functions in `node:timers`.
    const owner: unknown = module === 'node:timers' ? globalThis : (await import(module)).default;
    const replaced = listReplacements()
      .filter((set) => set.owner === owner)
      .flatMap(({ calls }) => Object.keys(calls));
    const imported = ts.isNamespaceImport(bindings)
      ? replaced
      : bindings.elements.flatMap((e) => (e.isTypeOnly ? [] : (e.propertyName ?? e.name).text));
    found.push(...imported.filter((name) => replaced.includes(name)));
  }
  return found.map((name) => `${path}: ${name}`);
}

test('simulated code calls replaced functions through the default export', async () => {
  const files = source
    .allFiles()
    .filter((path) => path.endsWith('.ts') && !source.isTest(path))
    .filter((path) => simulatedCode.some((folder) => folder.test(path)));
  expect(files).not.toEqual([]);
  expect((await Promise.all(files.map(bypassesIn))).flat()).toEqual([]);
});

test('a named import of a replaced function is detected', async () => {
  const path = 'packages/core/src/system/system-random.ts';
  expect(await bypassesIn(path)).toEqual([`${path}: randomInt`]);
});
