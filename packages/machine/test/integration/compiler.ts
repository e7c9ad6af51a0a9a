/** Compiles files in memory, as those of an application that imports this package. */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const options: ts.CompilerOptions = {
  strict: true,
  noUncheckedIndexedAccess: true,
  target: ts.ScriptTarget.ES2023,
  lib: ['lib.es2023.d.ts'],
  types: ['node'],
  module: ts.ModuleKind.NodeNext,
  customConditions: ['@rsl/source'],
  allowImportingTsExtensions: true,
  noEmit: true,
};

/** The libraries, which are parsed only once. */
const parsed = new Map<string, ts.SourceFile | undefined>();

export interface Problem {
  readonly file: string;
  /** The line of code that the error points at. */
  readonly code: string;
  readonly message: string;
}

/** Type-checks `files`, which maps names to texts, but not the libraries that they import. */
export function compile(files: Readonly<Record<string, string>>) {
  const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
  const texts = new Map(Object.entries(files).map(([name, text]) => [pathOf(name), text]));
  const host = ts.createCompilerHost(options);
  const getSourceFile = host.getSourceFile.bind(host);
  host.fileExists = (path) => texts.has(path) || ts.sys.fileExists(path);
  host.getSourceFile = (path, version) => {
    const text = texts.get(path);
    if (text !== undefined) return ts.createSourceFile(path, text, version);
    if (!parsed.has(path)) parsed.set(path, getSourceFile(path, version));
    return parsed.get(path);
  };
  const program = ts.createProgram([...texts.keys()], options, host);
  const problems = [...texts].flatMap(([path, text]) =>
    program.getSemanticDiagnostics(program.getSourceFile(path)).map(
      ({ messageText, start }): Problem => ({
        file: basename(path),
        code: text.split('\n')[text.slice(0, start).split('\n').length - 1]?.trim() ?? '',
        message: ts.flattenDiagnosticMessageText(messageText, '\n'),
      }),
    ),
  );
  return { problems, instantiations: program.getInstantiationCount() };
}
