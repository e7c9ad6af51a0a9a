/**
 * Emits the declarations of an application that exports values with inferred types. As under pnpm,
 * it sees only the packages that it has installed, so they must export every type that is named.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../tarballs.ts';

const options: ts.CompilerOptions = {
  strict: true,
  target: ts.ScriptTarget.ES2023,
  lib: ['lib.es2023.d.ts'],
  types: ['node'],
  typeRoots: [join(root, 'node_modules/@types')],
  module: ts.ModuleKind.NodeNext,
  customConditions: ['@rsl/source'],
  allowImportingTsExtensions: true,
  declaration: true,
  emitDeclarationOnly: true,
};

const parsed = new Map<string, ts.SourceFile | undefined>();

/** Returns the compiler's errors, each `any`, and each type that no installed package exports. */
function problemsOf(installed: readonly string[], source: string): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-declarations-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'node_modules/@rsl'), { recursive: true });
  for (const name of installed)
    symlinkSync(join(root, 'packages', name), join(folder, 'node_modules/@rsl', name), 'junction');
  const path = join(folder, 'application.mts');
  writeFileSync(path, source);
  const host = ts.createCompilerHost(options);
  const parse = host.getSourceFile.bind(host);
  host.getSourceFile = (name, version) => {
    if (!parsed.has(name)) parsed.set(name, parse(name, version));
    return parsed.get(name);
  };
  const program = ts.createProgram([path], options, host);
  const file = program.getSourceFile(path);
  let declaration = '';
  const { diagnostics } = program.emit(file, (_, text) => (declaration = text));
  const errors = [...program.getSemanticDiagnostics(file), ...diagnostics];
  if (errors.length > 0)
    return errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'));
  expect(declaration).toContain('export declare const');
  const foreign = new RegExp(
    `import\\("(?!@rsl/(${installed.join('|')})").*?\\)\\.\\w+|.*\\bany\\b.*`,
    'g',
  );
  return [...new Set(declaration.match(foreign))];
}

/** Exports the result of each function and class of a package. */
async function resultsOf(name: string): Promise<string> {
  const entryPoint = (await import(join(root, 'packages', name, 'src/index.ts'))) as object;
  return `
    import * as library from '@rsl/${name}';
    type Result<F> = F extends (...args: never) => infer R ? Awaited<R>
      : F extends { prototype: infer P } ? P : F;
    declare function resultOf<F>(value: F): Result<F>;
    // Node's own types declare these two with \`any\`.
    type Own<K> = Exclude<K, 'listeners' | 'rawListeners'>;
    declare function membersOf<X>(value: X): { [K in keyof X as Own<K>]: Result<X[K]> };
    ${Object.keys(entryPoint)
      .map((key) => `export const ${key}Result = resultOf(library.${key});`)
      .join('\n')}`;
}

const machineIn = (name: string): string => `
  import { defineMachine, defineSlice, effect, testMachine, timer } from '@rsl/${name}';
  declare const schema: { '~standard': { validate(value: unknown): { value: string } } };
  export const state = () => ({ owners: new Map<string, bigint>() });
  export const effects = { mail: effect<string>() };
  export const timers = { expire: timer<string>() };
  export const slice = defineSlice(state, {
    effects,
    timers,
    schemas: { open: schema },
    commands: {
      open: (_state, id, { timers }) => timers.after(1).expire(id),
      expire: (_state, _id, { session, slot }) => ({ session, slot }),
    },
    queries: { size: ({ owners }) => owners.size },
  });
  export const split = defineMachine({ state, slices: { slice } });
  export const whole = defineMachine({
    state,
    commands: { clear: (_state, _, context) => context.session },
    queries: { has: ({ owners }, id: string) => owners.has(id) },
  });
  export const sliceFor = <S extends { n: number }>(state: () => S) =>
    defineSlice(state, { commands: { add: (s) => ++s.n } });
  export const machineFor = <S extends { n: number }>(state: () => S) =>
    defineMachine({ state, commands: { add: (s) => ++s.n } });
  export const tested = await testMachine(split);
  export const testedMembers = membersOf(tested);
  export const wholeMembers = { ...membersOf(await testMachine(whole)), ...membersOf(whole) };
  export const calls = { ...tested.commands, ...tested.queries };`;

test('@rsl/machine', async () => {
  expect(problemsOf(['machine'], (await resultsOf('machine')) + machineIn('machine'))).toEqual([]);
});

test('@rsl/node', async () => {
  const source = `${await resultsOf('node')}${machineIn('node')}
    export const stored = defineMachine({ state: library.onDisk<library.Store>(), commands: {} });
    export const node = await library.startNode({ machine: whole, dataDir: '' });
    export const client = await library.connect<typeof split>({ addresses: [] });
    export const members = [membersOf(node), membersOf(client), membersOf(client.watch)] as const;
    export const operations = [membersOf(connectAdminResult), membersOf(startHostResult)] as const;
    export const functions = { ...node.commands, ...node.queries, ...node.watch };`;
  expect(problemsOf(['node'], source)).toEqual([]);
});

test('@rsl/testing', async () => {
  expect(problemsOf(['testing'], await resultsOf('testing'))).toEqual([]);
});

test('@rsl/state-sqlite, next to @rsl/node', () => {
  const source = `
    import { defineMachine, defineSlice, onDisk } from '@rsl/node';
    import { SqliteStore } from '@rsl/state-sqlite';
    export const state = onDisk<SqliteStore>();
    export const slice = defineSlice(state, { queries: { rows: (db) => db.all('SELECT 1') } });
    export const machine = defineMachine({ state, slices: { slice } });
    export const store = new SqliteStore('');
    export const members = [store.facade, store.work, store.open()] as const;`;
  expect(problemsOf(['node', 'state-sqlite'], source)).toEqual([]);
});
