/**
 * Finds out whether Node itself strips the types of a program's files, because their copy
 * (see copy.ts) must read them in the same way. Node ignores tsconfig.json, and keeps every import
 * that is not an `import type`. A compiler such as tsx drops the imports that no code uses.
 */
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import Module, { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { importFrom } from './imports.ts';

export class TypeStripping {
  /** The URL of the machine's module, if Node has run that file as an ES module. */
  readonly #moduleUrl: string | undefined;
  /** False for Bun and Deno, and for a tool with a loader of its own, such as vitest or Jest. */
  readonly #isLoadedByNode: boolean;
  /** A compiler has registered itself for `require`, which the hooks of `import` do not show. */
  readonly #isRequireCompiled: boolean;
  readonly #answers = new Map<string, Promise<boolean>>();

  /** `module` is a real path. `callers` has the scripts on the stack of its `defineMachine`. */
  constructor(module: string, callers: readonly string[]) {
    const at = callers.findLastIndex((script) => realPathOf(script) === module);
    const script = callers[at];
    this.#moduleUrl = script?.startsWith('file:') ? script : undefined;
    const isRequired = at >= 0 && callers[at + 1] === 'node:internal/modules/cjs/loader';
    const isNode = !('bun' in process.versions || 'deno' in process.versions);
    this.#isLoadedByNode = isNode && (this.#moduleUrl !== undefined || isRequired);
    this.#isRequireCompiled = this.#isLoadedByNode && '.ts' in createRequire(module).extensions;
  }

  /** Resolves with false for JavaScript, and for TypeScript that a compiler reads. */
  appliesTo(file: string): Promise<boolean> {
    const answer = this.#answers.get(file) ?? this.#check(file);
    this.#answers.set(file, answer);
    return answer;
  }

  async #check(file: string): Promise<boolean> {
    if (!this.#isLoadedByNode || !/\.[cm]?ts$/.test(file)) return false;
    // `tsImport` of tsx compiles only the files whose URL has its query.
    const query = this.#moduleUrl === undefined ? '' : new URL(this.#moduleUrl).search;
    const format = await findUncompiledFormat(file, query);
    if (format?.endsWith('typescript') !== true) return false;
    const isImported = this.#moduleUrl !== undefined && format === 'module-typescript';
    return isImported || !this.#isRequireCompiled;
  }
}

function realPathOf(script: string): string | undefined {
  try {
    return fs.realpathSync(script.startsWith('file:') ? fileURLToPath(script) : script);
  } catch {
    return undefined; // The script is not a file.
  }
}

/**
 * Passes `file` through the program's module hooks, without running it. Resolves with the format
 * that they report, or with undefined if they change or refuse the file.
 */
async function findUncompiledFormat(file: string, query: string): Promise<string | undefined> {
  // Node calls hooks only to load a module, so import an empty one that it cannot have cached.
  const emptyModule = `data:text/javascript,//${randomUUID()}`;
  let found: string | undefined;
  const hooks = Module.registerHooks({
    resolve: (specifier, context, next) =>
      specifier === emptyModule ? { url: specifier, shortCircuit: true } : next(specifier, context),
    load(url, context, next) {
      if (url !== emptyModule) return next(url, context);
      try {
        const { format, source } = next(pathToFileURL(file).href + query, context);
        // With asynchronous hooks, Node leaves the reading of a CommonJS file to `require`.
        const isUnchanged = !source || fs.readFileSync(file).equals(Buffer.from(source as string));
        if (isUnchanged) found = format ?? undefined;
      } catch {
        // The program cannot import the file as it is, so Node does not strip its types.
      }
      return { format: 'module', source: '', shortCircuit: true };
    },
  });
  await importFrom(file, emptyModule).finally(() => hooks.deregister());
  return found;
}
