/** Compiles a machine as a user's library would, and checks the declarations that it emits. */
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';

const source = `
import { ApplicationError } from '@rsl/core';
import { defineMachine } from '@rsl/machine';

interface Account {
  balance: bigint;
  tags: Set<string>;
  readonly openedAt: Date;
}

export const bank = defineMachine({
  state: () => ({ accounts: new Map<string, Account>() }),
  commands: {
    open(state, id: string, { now }) {
      state.accounts.set(id, { balance: 0n, tags: new Set(), openedAt: now });
    },
    deposit(state, { id, amount }: { id: string; amount: bigint }) {
      const account = state.accounts.get(id);
      if (!account) throw new ApplicationError('no-such-account', \`no account \${id}\`);
      return (account.balance += amount);
    },
  },
  queries: {
    balance: (state, id: string) => state.accounts.get(id)?.balance,
  },
});

export const deposit = (commands: import('@rsl/machine').Commands<typeof bank>): Promise<bigint> =>
  commands.deposit({ id: 'alice', amount: 5n });
`;

test('an exported machine compiles under strict, and declares only public types', () => {
  const file = fileURLToPath(new URL('bank.ts', import.meta.url));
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
  const bank = program.getSourceFile(file);
  let declaration = '';
  const { diagnostics } = program.emit(bank, (_, text) => (declaration = text));
  const problems = [...program.getSemanticDiagnostics(bank), ...diagnostics];
  expect(problems.map(({ messageText }) => messageText)).toEqual([]);

  expect(declaration).toContain('export declare const bank');
  expect(declaration).not.toMatch(/\bany\b/);
  // This file is inside the package, so the compiler may name the entry point by its path.
  const isEntryPoint = /^@rsl\/(core|machine)$|\/src\/index\.ts$/;
  const imports = [...declaration.matchAll(/import\(["'](.+?)["']\)/g)].map(([, name]) => name);
  expect(imports.filter((name) => !isEntryPoint.test(name ?? ''))).toEqual([]);
});
