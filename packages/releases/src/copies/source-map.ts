/**
 * Maps the positions in a copy's script to its source files. The paths in the map are
 * relative to the module's folder, and `ignoreList` marks the packages.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { EncodedSourceMap, TraceMap } from '@jridgewell/trace-mapping';
import type { Copy } from './copy.ts';
import { loadDependency } from './dependencies.ts';

/** The start of the file name of each copy's script. */
const copyScriptPrefix = 'rsl-release-';

export interface SourcePosition {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** False in an installed package. */
  readonly isOwn: boolean;
}

function fileOf(folder: string, source: string | null): string {
  try {
    return join(folder, decodeURI(source ?? ''));
  } catch {
    return join(folder, source ?? ''); // The name contains a percent sign.
  }
}

export function completeSourceMap(json: string, folder: string, isOwn: (file: string) => boolean) {
  const map = JSON.parse(json) as EncodedSourceMap;
  const ignoreList = map.sources.flatMap((source, i) => (isOwn(fileOf(folder, source)) ? [] : i));
  // The script has one line before the copy's code.
  return JSON.stringify({ ...map, mappings: `;${map.mappings}`, ignoreList });
}

/** Returns the ID of the release whose copy runs under this file name, if any. */
export const releaseOfScript = (name: string): string | undefined =>
  name.startsWith(copyScriptPrefix)
    ? name.slice(copyScriptPrefix.length, -'.js'.length)
    : undefined;

export class CopySourceMap {
  /** The script's name, next to the module, because debuggers ignore maps of other folders. */
  readonly script: string;
  readonly #folder: string;
  readonly #json: string;
  /** A decoded map takes many megabytes. */
  #decoded: WeakRef<TraceMap> | undefined;
  #packageFiles: ReadonlySet<string> | undefined;

  constructor({ id, map }: Copy, folder: string) {
    this.script = join(folder, `${copyScriptPrefix}${id}.js`);
    this.#folder = folder;
    this.#json = map;
  }

  /** Returns the comment from which a debugger reads the map. */
  createComment(): string {
    const map = this.#parse();
    const sources = map.sources.map((source) => pathToFileURL(fileOf(this.#folder, source)).href);
    const data = Buffer.from(JSON.stringify({ ...map, sources })).toString('base64');
    return ['//#', `sourceMappingURL=data:application/json;base64,${data}`].join(' ');
  }

  /** `path` is relative to the module's folder. */
  isPackageFile(path: string): boolean {
    if (this.#packageFiles === undefined) {
      const { ignoreList = [], sources } = this.#parse();
      this.#packageFiles = new Set(ignoreList.map((i) => fileOf(this.#folder, sources[i] ?? null)));
    }
    return this.#packageFiles.has(join(this.#folder, path));
  }

  /** Lines and columns count from 1. Returns undefined for code that the bundler has added. */
  find(line: number, column: number): SourcePosition | undefined {
    const { TraceMap, traceSegment } = loadDependency('@jridgewell/trace-mapping');
    const map = this.#decoded?.deref() ?? new TraceMap(this.#parse());
    this.#decoded = new WeakRef(map);
    const segment = traceSegment(map, line - 1, column - 1);
    if (segment === null || segment.length === 1) return undefined;
    const [, source, sourceLine, sourceColumn] = segment;
    const file = fileOf(this.#folder, map.sources[source] ?? null);
    const isOwn = map.ignoreList?.includes(source) !== true;
    return { file, line: sourceLine + 1, column: sourceColumn + 1, isOwn };
  }

  /**
   * Points the stacks of an error and its causes to the source files. Returns the positions that it
   * has found, innermost first. Never throws.
   */
  mapStack(error: unknown): SourcePosition[] {
    const positions: SourcePosition[] = [];
    const pattern = new RegExp(`${this.script.replaceAll(/\W/g, '\\$&')}:(\\d+):(\\d+)`, 'g');
    const toSource = (text: string, line: string, column: string): string => {
      const position = this.find(Number(line), Number(column));
      if (position === undefined) return text;
      positions.push(position);
      return `${position.file}:${position.line}:${position.column}`;
    };
    try {
      const seen = new Set<Error>();
      for (let next = error; next instanceof Error && !seen.has(next); next = next.cause) {
        seen.add(next);
        if (next.stack?.includes(this.script)) next.stack = next.stack.replace(pattern, toSource);
      }
    } catch {
      // The error may be frozen. An unmapped stack must not hide it.
    }
    return positions;
  }

  #parse(): EncodedSourceMap {
    return JSON.parse(this.#json);
  }
}
