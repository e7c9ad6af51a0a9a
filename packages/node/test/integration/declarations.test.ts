/** Compiles an application that installs only @rsl/node, and checks the declarations it emits. */
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';

const source = `
import { connect, defineMachine, effect, onDisk, startHost, startNode, timer } from '@rsl/node';
import type { Store } from '@rsl/node';

export const shop = defineMachine({
  state: () => ({ orders: new Map<string, { paid: boolean }>() }),
  effects: { mail: effect<{ to: string }>() },
  timers: { expire: timer<string>() },
  commands: {
    order(state, id: string, { effects, timers, session, slot }) {
      state.orders.set(id, { paid: false });
      effects.mail({ to: id });
      return { timer: timers.after(1_000).expire(id), session, slot };
    },
    expire: (state, id) => state.orders.delete(id),
  },
  queries: { order: (state, id: string) => state.orders.get(id) },
  migrate: { 2(_state, { pendingWork }) { void pendingWork; } },
  sessionEnded(_state, _session, { now }) { void now; },
});
export const stored = defineMachine({ state: onDisk<Store>(), commands: { noop() {} } });

export const node = await startNode({ machine: shop, dataDir: 'data', effects: { mail() {} } });
export const host = await startHost({ id: 1, members: {}, dataDir: 'data' });
export const client = connect<typeof shop>({ addresses: [] });
`;

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

test('exported machines, nodes and clients are declared with names from @rsl/node only', () => {
  const file = pathOf('shop.ts');
  const options: ts.CompilerOptions = {
    strict: true,
    target: ts.ScriptTarget.ES2023,
    lib: ['lib.es2023.d.ts'],
    types: ['node'],
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@rsl/source'],
    allowImportingTsExtensions: true,
    declaration: true,
    emitDeclarationOnly: true,
  };
  const host = ts.createCompilerHost(options);
  host.readFile = (name) => (name === file ? source : ts.sys.readFile(name));
  const program = ts.createProgram([file], options, host);
  const shop = program.getSourceFile(file);
  let declaration = '';
  const { diagnostics } = program.emit(shop, (_, text) => (declaration = text));
  const problems = [...program.getSemanticDiagnostics(shop), ...diagnostics];
  expect(problems.map(({ messageText }) => messageText)).toEqual([]);

  // The compiler can reach every package from here, so compare the names instead of their modules.
  const checker = program.getTypeChecker();
  const entry = program.getSourceFile(pathOf('../../src/index.ts'));
  const module = entry && checker.getSymbolAtLocation(entry);
  const exported = module && checker.getExportsOfModule(module).map(({ name }) => name);
  const used = new Set(declaration.match(/(?<=import\(.+?\)\.)\w+/g));
  expect(used).toContain('CommandContext');
  expect([...used].filter((name) => !exported?.includes(name))).toEqual([]);
});
