/** Keeps the copies of releases (see copy.ts) in `dataDir/releases`, as one JSON file each. */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Logger } from '@rsl/core';
import { encodeCheckedJson, parseCheckedJson } from '@rsl/core/protocol';
import { removeFileSync, replaceFile, syncDirectorySync } from '@rsl/platform';
import { createDirectory, withStorageErrors } from '@rsl/storage/data-files';
import type { Copy } from './copy.ts';

const formatVersion = 1;
/** A file's modification time says when its copy was last used. */
const copiesMax = 16;

/**
 * An intact file of each release, which the groups of a host share through hard links. A copy can
 * take a megabyte, which a thousand groups should neither store nor read a thousand times.
 */
export type SharedCopyFiles = Map<string, { file: string; requests: Copy['requests'] }>;

export class CopyFiles {
  readonly #directory: string;
  readonly #shared: SharedCopyFiles;

  constructor(dataDir: string, shared: SharedCopyFiles = new Map()) {
    this.#directory = resolve(dataDir, 'releases');
    this.#shared = shared;
  }

  /** Returns the `requests` of each intact copy. Throws RSL_INCOMPATIBLE for a newer format. */
  list(logger: Logger): Map<string, Copy['requests']> {
    const intact = new Map<string, Copy['requests']>();
    for (const id of this.#withStorageErrors(() => this.#listIds())) {
      const file = this.#fileOf(id);
      const { requests } = (this.#isShared(id) ? this.#shared.get(id) : this.#readPacked(id)) ?? {};
      if (requests === undefined) {
        logger.warn({ event: 'corrupt-release', file }, 'ignoring a corrupt copy of a release');
        continue;
      }
      intact.set(id, requests);
      this.#shared.set(id, { file, requests });
    }
    return intact;
  }

  /** Returns undefined if the copy is missing or corrupt. */
  read(id: string): Copy | undefined {
    const packed = this.#readPacked(id);
    return packed && convert(packed, unpack);
  }

  #readPacked(id: string): Copy | undefined {
    const file = this.#fileOf(id);
    if (!fs.existsSync(file)) return undefined;
    const text = this.#withStorageErrors(() => fs.readFileSync(file, 'utf8'));
    const fields = parseCheckedJson(text, { file, version: formatVersion });
    return isCopy(fields) && fields.id === id ? fields : undefined;
  }

  /** Makes `copy` durable, and marks it as the most recently used. */
  save(copy: Copy): void {
    const { id, requests } = copy;
    const file = this.#fileOf(id);
    this.#withStorageErrors(() => {
      createDirectory(this.#directory);
      // An intact copy is not written again, so that a node can restart on a full disk. An earlier
      // process may have crashed between its rename and its flush.
      if (this.#isShared(id) || this.#tryLink(id) || this.#readPacked(id))
        syncDirectorySync(this.#directory);
      else replaceFile(file, encodeCheckedJson({ format: formatVersion, ...convert(copy, pack) }));
      const now = new Date();
      fs.utimesSync(file, now, now);
    });
    this.#shared.set(id, { file, requests });
  }

  /** Deletes and returns the least recently used copies beyond the limit, except for `inUse`. */
  prune(inUse: ReadonlySet<string>): Copy[] {
    return this.#withStorageErrors(() => {
      const unused = this.#listIds()
        .filter((id) => !inUse.has(id))
        .map((id) => ({ id, usedAtMs: this.usedAtMs(id) }))
        .sort((a, b) => b.usedAtMs - a.usedAtMs);
      return unused.slice(Math.max(0, copiesMax - inUse.size)).flatMap(({ id }) => {
        const copy = this.read(id);
        removeFileSync(this.#fileOf(id));
        return copy ?? [];
      });
    });
  }

  /** True if this group's file is the one that another group has found intact. */
  #isShared(id: string): boolean {
    const [file, other = file] = [this.#fileOf(id), this.#shared.get(id)?.file];
    if (other === file) return false;
    const [own, shared] = this.#withStorageErrors(() =>
      [file, other].map((path) => fs.statSync(path, { bigint: true, throwIfNoEntry: false })),
    );
    return own !== undefined && own.nlink > 1n && own.ino === shared?.ino && own.dev === shared.dev;
  }

  #tryLink(id: string): boolean {
    const shared = this.#shared.get(id);
    if (shared === undefined) return false;
    try {
      fs.linkSync(shared.file, this.#fileOf(id));
      return true;
    } catch {
      return false; // The file exists, the other group is gone, or there can be no more links.
    }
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

/** The texts are compressed, because every start reads and checks all files. */
const pack = (text: string): string => deflateRawSync(text, { level: 1 }).toString('base64');
const unpack = (text: string): string => String(inflateRawSync(Buffer.from(text, 'base64')));

const convert = (
  { code, id, index, map, requests }: Copy,
  change: (text: string) => string,
): Copy => ({
  id,
  index,
  requests,
  code: change(code),
  map: change(map),
});

function isCopy(fields: object | undefined): fields is Copy {
  const { code, index, map, requests } = (fields ?? {}) as Record<string, unknown>;
  const hasRequests = typeof requests === 'object' && requests !== null;
  return (
    typeof code === 'string' && typeof index === 'number' && typeof map === 'string' && hasRequests
  );
}
