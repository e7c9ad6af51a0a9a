/** Keeps the copies of releases (see copy.ts) in `dataDir/releases`, as one JSON file each. */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import type { Logger } from '@rsl/core';
import { encodeCheckedJson, parseCheckedJson } from '@rsl/core/protocol';
import { removeFileSync, syncDirectorySync } from '@rsl/platform';
import { createDirectory, replaceFile, withStorageErrors } from '../storage/replace-file.ts';
import { type Copy, releaseIdOf } from './copy.ts';

const formatVersion = 1;
/** A file's modification time says when its copy was last used. */
const copiesMax = 16;

export class CopyFiles {
  readonly #directory: string;

  constructor(dataDir: string) {
    this.#directory = resolve(dataDir, 'releases');
  }

  /** Returns the intact copies by release ID. Throws RSL_INCOMPATIBLE for a newer format. */
  readAll(logger: Logger): Map<string, Copy> {
    const copies = new Map<string, Copy>();
    for (const id of this.#withStorageErrors(() => this.#listIds())) {
      const file = this.#fileOf(id);
      const copy = parse(
        file,
        this.#withStorageErrors(() => fs.readFileSync(file, 'utf8')),
      );
      if (copy !== undefined && releaseIdOf(copy) === id) copies.set(id, copy);
      else logger.warn({ event: 'corrupt-release', file }, 'ignoring a corrupt copy of a release');
    }
    return copies;
  }

  /** Makes `copy` durable, and marks it as the most recently used. */
  save(id: string, copy: Copy): void {
    const file = this.#fileOf(id);
    const text = encodeCheckedJson({ format: formatVersion, ...copy });
    this.#withStorageErrors(() => {
      createDirectory(this.#directory);
      // An intact copy is not written again, so that a node can restart on a full disk.
      if (!fs.existsSync(file) || fs.readFileSync(file, 'utf8') !== text) replaceFile(file, text);
      // An earlier process may have crashed between its rename and its flush.
      else syncDirectorySync(this.#directory);
      const now = new Date();
      fs.utimesSync(file, now, now);
    });
  }

  /** Deletes the least recently used copies beyond the limit, except for those in `inUse`. */
  prune(inUse: ReadonlySet<string>): void {
    this.#withStorageErrors(() => {
      const unused = this.#listIds()
        .filter((id) => !inUse.has(id))
        .map((id) => ({ id, usedAtMs: this.usedAtMs(id) }))
        .sort((a, b) => b.usedAtMs - a.usedAtMs);
      for (const { id } of unused.slice(Math.max(0, copiesMax - inUse.size)))
        removeFileSync(this.#fileOf(id));
    });
  }

  usedAtMs(id: string): number {
    return fs.statSync(this.#fileOf(id)).mtimeMs;
  }

  #fileOf(id: string): string {
    return join(this.#directory, `${id}.json`);
  }

  #listIds(): string[] {
    const names = fs.existsSync(this.#directory) ? fs.readdirSync(this.#directory) : [];
    return names.flatMap((name) => /^([0-9a-f]{16})\.json$/.exec(name)?.[1] ?? []);
  }

  #withStorageErrors<T>(work: () => T): T {
    return withStorageErrors(`use ${this.#directory}`, work);
  }
}

function parse(file: string, text: string): Copy | undefined {
  const { code, index, map } = parseCheckedJson(text, { file, version: formatVersion }) ?? {};
  const isValid = typeof code === 'string' && typeof index === 'number' && typeof map === 'string';
  return isValid ? { code, index, map } : undefined;
}
