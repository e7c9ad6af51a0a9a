/** The imports between the files of a copy, as esbuild has resolved them. */
import { relative, resolve, sep } from 'node:path';
import type { Metafile } from 'esbuild';
import { packageNameOf, type Sources } from './sources.ts';

export interface Import {
  readonly importer: string;
  readonly specifier: string;
  readonly kind: string;
  readonly file: string;
}

export class ImportGraph {
  readonly #sources: Sources;
  /** The imports of each file. The files are ordered by their distance from the module. */
  readonly #imports = new Map<string, Import[]>();
  /** The last import of the shortest chain from the module to each file. */
  readonly #reachedBy = new Map<string, Import>();

  constructor(sources: Sources, { inputs }: Metafile) {
    this.#sources = sources;
    const fileOf = (path: string): string => resolve(sources.folder, path);
    const byFile = new Map(Object.entries(inputs).map(([path, input]) => [fileOf(path), input]));
    this.#imports.set(sources.module, []);
    for (const [importer, imports] of this.#imports) {
      for (const { external, kind, original, path } of byFile.get(importer)?.imports ?? []) {
        const found = { importer, specifier: original ?? path, kind, file: fileOf(path) };
        if (external === true || !sources.texts.has(found.file)) continue;
        imports.push(found);
        if (this.#imports.has(found.file)) continue;
        this.#imports.set(found.file, []);
        this.#reachedBy.set(found.file, found);
      }
    }
  }

  has(file: string): boolean {
    return this.#imports.has(file);
  }

  get imports(): Import[] {
    return [...this.#imports.values()].flat();
  }

  /** Says how the module imports `file`, and how to leave it out. The text continues an error. */
  explain(file: string, external: readonly string[]): string {
    const sources = this.#sources;
    const chain: Import[] = [];
    for (let step = this.#reachedBy.get(file); step; step = this.#reachedBy.get(step.importer))
      chain.unshift(step);
    if (chain.length === 0) return '';
    const names = [relative(sources.folder, sources.module), ...chain.map((one) => one.specifier)];
    const entries = chain.filter(
      (one) => sources.packageOf(one.importer) !== sources.packageOf(one.file),
    );
    // Leave out as little of the application's own code as possible.
    const entry = entries.find((one) => !sources.isOwn(one.file)) ?? entries.at(-1);
    const imports = `\nThe chain of imports is ${names.join(' > ')}.`;
    const ofTypes = chain.find((one) =>
      importsOnlyTypes(sources.read(one.importer), one.specifier),
    );
    if (ofTypes !== undefined) {
      const advice = 'write `type { X }` instead';
      return `${imports} \`{ type X }\` still runs ${ofTypes.specifier}; ${advice}.`;
    }
    if (entry === undefined) return imports;
    const name = packageNameOf(entry.specifier) ?? sources.packageOf(entry.file).name;
    const list = [...external, name].map((one) => `'${one}'`).join(', ');
    return (
      `${imports} If ${name} is a logger or an addon, or does not affect the state, add this ` +
      `line to defineMachine:\n  external: [${list}],`
    );
  }

  /**
   * npm may install one version of a package several times, where pnpm installs it once. Returns
   * the imports of such duplicates, each with the `file` of the first instance instead.
   */
  redirectDuplicates(): Import[] {
    const sources = this.#sources;
    let firsts = this.#groupBy((file) => {
      const { folder, name, version } = sources.packageOf(file);
      return [name, version, relative(folder, file).replaceAll(sep, '/')].join('\0');
    });
    // Split each group until its files have the same text, and import the same groups.
    for (let count = this.#imports.size; count !== new Set(firsts.values()).size;) {
      const before = firsts;
      count = new Set(before.values()).size;
      firsts = this.#groupBy((file, imports) => {
        const first = before.get(file) ?? file;
        const group = sources.read(file) === sources.read(first) ? first : file;
        return [group, ...imports.map((one) => before.get(one.file))].join('\0');
      });
    }
    return this.imports
      .filter(
        ({ file, importer }) => firsts.get(importer) === importer && firsts.get(file) !== file,
      )
      .map((one) => ({ ...one, file: firsts.get(one.file) ?? one.file }));
  }

  /** Maps each file to the first file with the same key. */
  #groupBy(keyOf: (file: string, imports: Import[]) => string): Map<string, string> {
    const firstByKey = new Map<string, string>();
    return new Map(
      Array.from(this.#imports, ([file, imports]) => {
        const key = keyOf(file, imports);
        const first = firstByKey.get(key) ?? file;
        firstByKey.set(key, first);
        return [file, first];
      }),
    );
  }
}

/** True if `text` names `specifier` once, in a statement such as `import { type X } from`. */
function importsOnlyTypes(text: string, specifier: string): boolean {
  const [before = '', ...rest] = text.split(new RegExp(`['"]${RegExp.escape(specifier)}['"]`));
  const names = /\b(?:import|export)\s*\{([^{}]+)\}\s*from\s*$/.exec(before)?.[1]?.split(',');
  return rest.length === 1 && names?.every((name) => /^\s*(type\s|$)/.test(name)) === true;
}
