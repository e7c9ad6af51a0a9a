/**
 * Lists an archive, and finds the file of each slot by the names alone. Files may overlap, because
 * a merged file exists for a while beside its parts, and stays so in a copy without deletions.
 */
import { basename, join } from 'node:path';
import { type GroupId, InvalidOptionError, type RslError, type Slot } from '@rsl/core';
import { isCommittedFileName } from '../store/file-names.ts';
import { damageError, foreignFileError, isDamage } from './archive-errors.ts';
import {
  type FileContent,
  type FileHeader,
  isManifestName,
  listNames,
  type LogFile,
  logFileName,
  type Manifest,
  parseLogFileName,
  readFileHeader,
  readLogFile,
  readManifest,
  type SlotRange,
  stopBefore,
} from './archive-files.ts';

/** The group that an archive belongs to. */
export interface ArchiveIdentity {
  readonly group: GroupId;
  readonly name: string;
}

/** Slots that one file holds. Without `file`, they are a *hole*: their file is missing. */
export interface Segment extends SlotRange {
  readonly file: LogFile | undefined;
}

export class ArchiveIndex {
  readonly directory: string;
  readonly logDirectory: string;
  readonly snapshotsDirectory: string;
  readonly releasesDirectory: string;
  /** Undefined while the archive has no readable file. */
  identity: ArchiveIdentity | undefined;
  /** Sorted by first slot. */
  files: readonly LogFile[] = [];
  /** The paths of the manifests, oldest first. */
  manifests: readonly string[] = [];
  /** The newest intact manifest. */
  manifest: Manifest | undefined;
  /** The slots of the snapshot files, oldest first. */
  snapshots: readonly Slot[] = [];
  /** The highest last slot of the files up to each position in `files`. */
  #reach: Slot[] = [];
  #filesByName = new Map<string, LogFile>();
  readonly #headers = new WeakMap<LogFile, FileHeader>();

  constructor(directory: string) {
    this.directory = directory;
    this.logDirectory = join(directory, 'log');
    this.snapshotsDirectory = join(directory, 'snapshots');
    this.releasesDirectory = join(directory, 'releases');
    this.update();
  }

  /** Lists the folders again. */
  update(): void {
    const [files, manifests] = [new Map<string, LogFile>(), [] as string[]];
    for (const name of listNames(this.logDirectory)) {
      const file = this.#filesByName.get(name) ?? parseLogFileName(this.logDirectory, name);
      if (file !== undefined) files.set(name, file);
      else if (isManifestName(name)) manifests.push(join(this.logDirectory, name));
    }
    let reach = 0;
    this.#filesByName = files;
    this.files = [...files.values()];
    this.#reach = this.files.map(({ lastSlot }) => (reach = Math.max(reach, lastSlot)));
    this.manifests = manifests;
    this.identity ??= this.#findIdentity();
    this.manifest = undefined;
    for (let i = manifests.length - 1; i >= 0 && this.manifest === undefined; i -= 1)
      this.manifest = unlessDamaged(() => this.readManifest(manifests[i] as string));
    const snapshots = listNames(this.snapshotsDirectory).filter(isCommittedFileName);
    this.snapshots = snapshots.map((name) => Number.parseInt(name, 10)).filter((slot) => slot > 0);
  }

  /** Takes a vote among a few files, so that an error blames the foreign file, not the others. */
  #findIdentity(): ArchiveIdentity | undefined {
    const sample = <T>(all: readonly T[]): T[] =>
      [...new Set([0, 1, all.length >> 1, all.length - 1])].flatMap((i) => all[i] ?? []);
    const votes: ArchiveIdentity[] = [
      ...sample(this.manifests).map((path) => unlessDamaged(() => readManifest(path))),
      ...sample(this.files).map((file) => unlessDamaged(() => readFileHeader(file))),
    ].filter((vote) => vote !== undefined);
    const count = ({ group }: ArchiveIdentity) => votes.filter((one) => one.group === group).length;
    const [winner] = votes.toSorted((a, b) => count(b) - count(a));
    return winner && { group: winner.group, name: winner.name };
  }

  /** Throws the reason why the archive has no identity, if it has none. */
  requireIdentity(): ArchiveIdentity {
    if (this.identity !== undefined) return this.identity;
    for (const file of this.files) readFileHeader(file);
    for (const path of this.manifests) readManifest(path);
    throw this.#noArchiveError();
  }

  /** Throws if the archive has gone, so that a follower does not take that for an idle group. */
  requireFiles(): void {
    if (this.files.length === 0 && this.manifests.length === 0) throw this.#noArchiveError();
  }

  #noArchiveError(): RslError {
    const problem = `${this.logDirectory} is missing, or has no files of an archive`;
    const advice = 'pass the folder that `rsl backup --follow` writes, or a copy of it';
    return new InvalidOptionError('archive', `${problem}; ${advice}`);
  }

  /** The last slot that the archive should have. */
  get lastSlot(): Slot {
    return Math.max(this.#reach.at(-1) ?? 0, this.manifest?.lastSlot ?? 0, this.keptSlot);
  }

  /** The slot of the oldest state that the archive should have. */
  get keptSlot(): Slot {
    if (this.manifest !== undefined && this.manifest.lastSlot > 0) return this.manifest.startSlot;
    const beforeFiles = this.files[0] && this.files[0].firstSlot - 1;
    return beforeFiles === 0 ? 0 : (this.snapshots[0] ?? beforeFiles ?? 0);
  }

  /** Like `keptSlot`, but earlier if expired files still lead up to it, as in some copies. */
  get startSlot(): Slot {
    const { keptSlot } = this;
    const lastBreak = [...this.segments(1, keptSlot)].findLast(({ file }) => file?.isGap !== false);
    if (lastBreak === undefined) return 0;
    return Math.min(keptSlot, ...this.snapshots.filter((slot) => slot >= lastBreak.lastSlot));
  }

  /** The slots of the snapshots that the archive has or should have, oldest first. */
  get expectedSnapshots(): Slot[] {
    const { keptSlot, startSlot } = this;
    const slots = new Set([keptSlot, ...this.snapshots, ...(this.manifest?.snapshots ?? [])]);
    return [...slots].filter((slot) => slot > 0 && slot >= startSlot).sort((a, b) => a - b);
  }

  /** The last file whose header is intact. */
  get lastHeader(): FileHeader | undefined {
    for (let i = this.files.length - 1; i >= 0; i -= 1) {
      const header = unlessDamaged(() => this.headerOf(this.files[i] as LogFile));
      if (header !== undefined) return header;
    }
    return undefined;
  }

  /** The time up to which the archive is known to have every slot, or 0. */
  get completeAtMs(): number {
    const { after, writtenAtMs = 0 } = this.lastHeader ?? {};
    return Math.max(this.manifest?.completeAtMs ?? 0, Math.min(after?.timeMs ?? 0, writtenAtMs));
  }

  /** Returns the files that have `slot`. The first is the one that reaches furthest. */
  filesWith(slot: Slot): LogFile[] {
    const found: LogFile[] = [];
    for (let i = this.#countThrough(slot) - 1; (this.#reach[i] ?? -1) >= slot; i -= 1) {
      const file = this.files[i] as LogFile;
      if (file.lastSlot >= slot) found.push(file);
    }
    return found.sort((a, b) => Number(a.isGap) - Number(b.isGap) || b.lastSlot - a.lastSlot);
  }

  /** Divides the slots `from` … `through` among few files. */
  *segments(from: Slot, through: Slot): Generator<Segment> {
    for (let firstSlot = from; firstSlot <= through;) {
      const [file] = this.filesWith(firstSlot);
      const lastSlot = Math.min(through, file?.lastSlot ?? this.#holeEnd(firstSlot));
      yield { firstSlot, lastSlot, file };
      firstSlot = lastSlot + 1;
    }
  }

  /** The error for the missing file of `firstSlot`. Throws if a foreign file made the hole. */
  holeError(firstSlot: Slot): RslError {
    const next = this.files[this.#countThrough(firstSlot)];
    if (next !== undefined) unlessDamaged(() => this.headerOf(next));
    const hole = { firstSlot, lastSlot: this.#holeEnd(firstSlot) };
    const problem = `is missing: no file has the slots ${firstSlot} to ${hole.lastSlot}`;
    return damageError(join(this.logDirectory, logFileName(hole)), problem, stopBefore(hole));
  }

  #holeEnd(slot: Slot): Slot {
    return (this.files[this.#countThrough(slot)]?.firstSlot ?? this.lastSlot + 1) - 1;
  }

  /** Counts the files that start at or before `slot`. */
  #countThrough(slot: Slot): number {
    let [low, high] = [0, this.files.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.files[middle] as LogFile).firstSlot <= slot) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  headerOf(file: LogFile): FileHeader {
    const header = this.#headers.get(file) ?? this.#checkGroup(file.path, readFileHeader(file));
    this.#headers.set(file, header);
    return header;
  }

  async read(file: LogFile): Promise<FileContent> {
    const content = await readLogFile(file);
    this.#checkGroup(file.path, content.header);
    return content;
  }

  readManifest(path: string): Manifest {
    return this.#checkGroup(path, readManifest(path));
  }

  #checkGroup<T extends ArchiveIdentity>(path: string, fields: T): T {
    const group = this.identity?.group ?? fields.group;
    if (fields.group !== group) throw foreignFileError(path, fields.group, group);
    return fields;
  }
}

/** True if `directory` is the `snapshots` folder of an archive whose `log` can be listed. */
export function isArchiveSnapshots(directory: string): boolean {
  if (basename(directory) !== 'snapshots') return false;
  try {
    const names = listNames(join(directory, '../log'));
    return names.some((name) => isManifestName(name) || parseLogFileName('', name) !== undefined);
  } catch {
    return false; // The caller may have access to the snapshots alone.
  }
}

/** Returns undefined if the file that `read` needs is damaged or gone. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isDamage(error)) return undefined;
    throw error;
  }
}
