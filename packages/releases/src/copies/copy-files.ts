/** Keeps the copies of releases (see copy.ts) in `dataDir/releases`, as one JSON file each. */
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Logger } from '@rsl/core';
import { encodeCheckedJson, olderFormatError, parseCheckedJson } from '@rsl/core/protocol';
import { removeFileSync, replaceFile, syncDirectorySync } from '@rsl/platform';
import { createDirectory, withStorageErrors } from '@rsl/storage/data-files';
import type { Copy } from './copy.ts';

const formatVersion = 1;
/** A file's modification time says when its copy was last used. */
const copiesMax = 16;

/** What a start needs to know of each stored copy. */
type CopySummary = Pick<Copy, 'needs' | 'nodeMajor' | 'requests'>;

const summaryOf = ({ needs, nodeMajor, requests }: Copy): CopySummary => ({
  needs,
  nodeMajor,
  requests,
});

/**
 * An intact file of each release, which the groups of a host share through hard links. A copy can
 * take a megabyte, which a thousand groups should neither store nor read a thousand times.
 */
export type SharedCopyFiles = Map<string, SharedCopy>;

interface SharedCopy {
  readonly file: string;
  readonly summary: CopySummary;
  /** Is kept from the start, because a running node may lack a file descriptor to read it. */
  readonly packed?: Copy | undefined;
}

export class CopyFiles {
  readonly #directory: string;
  readonly #shared: SharedCopyFiles;

  constructor(dataDir: string, shared: SharedCopyFiles = new Map()) {
    this.#directory = resolve(dataDir, 'releases');
    this.#shared = shared;
  }

  /** Lists the intact copies. Throws RSL_INCOMPATIBLE for a newer format, or if all are too old. */
  list(logger: Logger): Map<string, CopySummary> {
    const intact = new Map<string, CopySummary>();
    const unreadable: string[] = [];
    for (const id of this.#withStorageErrors(() => this.#listIds())) {
      const file = this.#fileOf(id);
      const found = this.#isShared(id) ? this.#shared.get(id) : this.#readIntact(id);
      if (found === undefined) {
        unreadable.push(file);
        continue;
      }
      intact.set(id, found.summary);
      this.#shared.set(id, { ...found, file });
    }
    const older = unreadable.filter((file) => isOlderCopy(this.#readText(file)));
    // Next to a later copy, an older one is only left over.
    if (intact.size === 0 && older[0] !== undefined) throw olderFormatError(older[0]);
    for (const file of unreadable.filter((one) => !older.includes(one)))
      logger.warn({ event: 'corrupt-release', file }, 'ignoring a corrupt copy of a release');
    return intact;
  }

  /** Returns undefined if the copy is missing or corrupt. */
  read(id: string): Copy | undefined {
    const packed = this.#shared.get(id)?.packed ?? this.#readPacked(id);
    return packed && convert(packed, unpack);
  }

  #readIntact(id: string): SharedCopy | undefined {
    const packed = this.#readPacked(id);
    return packed && { file: this.#fileOf(id), summary: summaryOf(packed), packed };
  }

  #readPacked(id: string): Copy | undefined {
    const file = this.#fileOf(id);
    if (!fs.existsSync(file)) return undefined;
    const stored = parseCheckedJson(this.#readText(file), { file, version: formatVersion });
    const fields = stored && !('checks' in stored) ? { ...earlyFields, ...stored } : stored;
    return isCopy(fields) && fields.id === id ? fields : undefined;
  }

  #readText(file: string): string {
    return this.#withStorageErrors(() => fs.readFileSync(file, 'utf8'));
  }

  /** Makes `copy` durable, and marks it as the most recently used. */
  save(copy: Copy): void {
    const { id } = copy;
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
    this.#shared.set(id, { summary: summaryOf(copy), ...this.#shared.get(id), file });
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

  /** False if the whole data directory is gone, which must not be created again. */
  isDeleted(id: string): boolean {
    return !fs.existsSync(this.#fileOf(id)) && fs.existsSync(dirname(this.#directory));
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

/** Stands for the fields that commit 0fd7b2993 of RSL did not store. The file stays as it is. */
const earlyFields = { checks: pack(''), needs: [], nodeMajor: 0 };

/** True for a copy from before commit 0fd7b2993, which held neither packages nor `requests`. */
function isOlderCopy(text: string): boolean {
  try {
    const names = Object.keys(JSON.parse(text) as object).toSorted();
    return /^(checksum,)?code,format,index,map$/.test(names.join());
  } catch {
    return false;
  }
}

const convert = (copy: Copy, change: (text: string) => string): Copy => ({
  ...summaryOf(copy),
  id: copy.id,
  index: copy.index,
  code: change(copy.code),
  checks: change(copy.checks),
  map: change(copy.map),
});

function isCopy(fields: object | undefined): fields is Copy {
  const { checks, code, index, map, needs, nodeMajor, requests } = (fields ?? {}) as Record<
    string,
    unknown
  >;
  return (
    [checks, code, map].every((text) => typeof text === 'string') &&
    [index, nodeMajor].every((number) => typeof number === 'number') &&
    Array.isArray(needs) &&
    typeof requests === 'object' &&
    requests !== null
  );
}
