/** A node's `dataDir` as faults and checkers see it from outside: as files on a simulated disk. */
import type { Slot } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { type Disk, type DiskImage, mountPoint } from '../system/disk.ts';
import { Directory, type Inode, pageBytes, RegularFile } from '../system/inodes.ts';
import { ObservedLog } from './observed-log.ts';

export const groupName = 'simulated';
export const dataDir = `${mountPoint}/data`;
export const logDirectory = `${dataDir}/log`;
export const snapshotDirectory = `${dataDir}/snapshots`;
/** On a host, this takes the place of `dataDir` for everything but the log. */
export const groupDirectory = `${dataDir}/groups/${groupName}`;

/** A write to one of the log's segments. */
export interface SegmentWrite {
  readonly file: RegularFile;
  readonly position: number;
  readonly length: number;
}

/** A copy of a data directory. */
export interface DataCopy {
  readonly image: DiskImage;
  readonly log: ObservedLog;
  readonly releaseCopies: ReadonlySet<string>;
  /** The flipped bit of each damaged snapshot, by slot: a restore may change inode numbers. */
  readonly flippedSnapshotBits: ReadonlyMap<Slot, number>;
  readonly isSnapshotLossExpected: boolean;
}

/** Faults choose among this many of the latest writes to the log. */
const writesRetained = 200;

/** True for a block of zeros, with which an idle log tests its disk. It holds nothing to damage. */
function isProbe({ file, position, length }: SegmentWrite): boolean {
  if (length !== pageBytes) return false;
  const magic = new Uint8Array(4);
  file.read(magic, position);
  return magic.every((byte) => byte === 0);
}

/** True if a write group in `file` records that no segment below `sequence` is needed. */
function releasesSegmentsBelow(file: RegularFile, sequence: number): boolean {
  const bytes = contentsOf({ file, position: 0, length: file.size });
  // A write group's header has 64 bytes, is aligned to them, and has `oldestNeededSegment` at 48.
  for (let at = pageBytes; at + 64 <= bytes.length; at += 64) {
    const isHeader = bytes.toString('latin1', at, at + 4) === 'RSLg';
    if (isHeader && bytes.readUInt32LE(at + 48) >= sequence) return true;
  }
  return false;
}

export const slotOfSnapshot = (name: string): Slot | undefined =>
  name.endsWith('.snapshot') ? Number(name.slice(-25, -9)) : undefined;

const nameOfSnapshot = (slot: Slot): string => `${String(slot).padStart(16, '0')}.snapshot`;

/** Returns true if the log is complete, or one of the snapshots covers its truncated prefix. */
export const coversTruncatedSlots = (snapshots: readonly Slot[], firstSlot: Slot): boolean =>
  firstSlot === 1 || snapshots.some((slot) => slot >= firstSlot - 1);

export class DataDirectory {
  readonly #disk: Disk;
  readonly #isLogShared: boolean;
  readonly snapshotDirectory: string;
  log = new ObservedLog();
  /** The releases of which the directory has a copy. They stand in for the files with the code. */
  releaseCopies = new Set<string>();
  /** The latest writes to segments, oldest first, each with the number of end markers before it. */
  #writes: (SegmentWrite & { readonly markerCount: number })[] = [];
  #markerCount = 0;
  /** The flipped bit of each damaged snapshot, by its name and inode number. */
  readonly #flippedSnapshotBits = new Map<string, number>();
  /** The name of the newest segment that may be damaged, or '' if there is none. */
  #lastDamagedSegment = '';
  /** True if a fault or a divergence may leave no snapshot for the truncated slots. */
  isSnapshotLossExpected = false;
  /** The newest snapshot that `deleteSnapshots` has deleted, or 0. */
  deletedSnapshotSlot: Slot = 0;
  /** True if the files were ever replaced with an older copy. */
  wasRolledBack = false;
  onSnapshotUnlinking: (path: string, to: string | undefined) => void = () => {};

  constructor(disk: Disk, { isHost = false } = {}) {
    this.#disk = disk;
    this.#isLogShared = isHost;
    this.snapshotDirectory = isHost ? `${groupDirectory}/snapshots` : snapshotDirectory;
    disk.hooks.onWritten = (file, path, position, length) => {
      if (path.startsWith(`${logDirectory}/end.`)) this.#markerCount += 1;
      if (!path.endsWith('.log') || isProbe({ file, position, length })) return;
      const writes = this.#writes;
      while (writes.at(-1)?.file === file && (writes.at(-1)?.position ?? 0) >= position)
        writes.pop();
      writes.push({ file, position, length, markerCount: this.#markerCount });
      if (writes.length > 2 * writesRetained) writes.splice(0, writesRetained);
    };
    disk.hooks.beforeUnlink = (path, to) => {
      if (path.startsWith(`${this.snapshotDirectory}/diverged/`)) return;
      if (path.startsWith(this.snapshotDirectory)) return this.onSnapshotUnlinking(path, to);
      const inode = disk.find(path);
      this.#writes = this.#writes.filter(({ file }) => file !== inode);
    };
  }

  get writes(): readonly SegmentWrite[] {
    return this.#writes;
  }

  /**
   * The writes that the log's end marker accounts for. No log can tell damage to a later write from
   * a write that a power loss interrupted.
   */
  get markedWrites(): readonly SegmentWrite[] {
    // The first marker after a write may have been built before that write was confirmed.
    return this.#writes.filter(({ markerCount }) => markerCount + 2 <= this.#markerCount);
  }

  get snapshotSlots(): Slot[] {
    return slotsOf(this.#snapshotDirectory?.entries ?? []);
  }

  /** The slots of the snapshots that would survive a power loss for certain. */
  get durableSnapshotSlots(): Slot[] {
    const entries = [...(this.#snapshotDirectory?.durableEntries ?? [])];
    return slotsOf(entries.filter(([, file]) => file instanceof RegularFile && file.isSynced));
  }

  get intactSnapshotSlots(): Slot[] {
    return this.snapshotSlots.filter((slot) => !this.#flippedSnapshotBits.has(this.#keyOf(slot)));
  }

  get wasLogDamaged(): boolean {
    return this.#lastDamagedSegment !== '';
  }

  recordLogDamage(): void {
    this.log.recordDamage();
    this.#lastDamagedSegment = this.#segmentNames.at(-1) ?? '';
  }

  /** Stops excusing errors with damage to files that no longer exist. */
  forgetRemovedDamage(): void {
    if (this.#segmentNames.every((name) => name > this.#lastDamagedSegment))
      this.#lastDamagedSegment = '';
    const existing = this.snapshotSlots.map((slot) => this.#keyOf(slot));
    for (const key of this.#flippedSnapshotBits.keys())
      if (!existing.includes(key)) this.#flippedSnapshotBits.delete(key);
  }

  get wasSnapshotDamaged(): boolean {
    return this.#flippedSnapshotBits.size > 0;
  }

  damageSnapshot(slot: Slot, random: SeededRandom): void {
    const file = this.#snapshotAt(slot);
    if (file === undefined || this.#flippedSnapshotBits.has(this.#keyOf(slot))) return;
    const bit = random.nextInt(8 * file.size);
    file.flipBit(bit);
    this.#flippedSnapshotBits.set(this.#keyOf(slot), bit);
  }

  /** Deletes the snapshots durably, as a cleanup job would. */
  deleteSnapshots(): void {
    const slots = this.snapshotSlots;
    this.deletedSnapshotSlot = Math.max(this.deletedSnapshotSlot, ...slots);
    for (const slot of slots) this.#snapshotDirectory?.change([nameOfSnapshot(slot), undefined]);
    this.#snapshotDirectory?.sync();
  }

  repairSnapshot(slot: Slot): void {
    const bit = this.#flippedSnapshotBits.get(this.#keyOf(slot));
    if (bit === undefined) return;
    this.#snapshotAt(slot)?.flipBit(bit);
    this.#flippedSnapshotBits.delete(this.#keyOf(slot));
    // The node may have read the damage already.
    this.#flippedSnapshotBits.set('repaired', bit);
  }

  /** Flips a bit in the newest copy of `bytes` within `writes`. Returns false if there is none. */
  damageBytes(bytes: Uint8Array, writes: readonly SegmentWrite[]): boolean {
    const write = writes.findLast((candidate) =>
      contentsOf(candidate).includes(Buffer.from(bytes)),
    );
    if (write === undefined) return false;
    const offset = contentsOf(write).lastIndexOf(bytes) + (bytes.length >> 1);
    write.file.flipBit(8 * (write.position + offset));
    this.recordLogDamage();
    return true;
  }

  /** Zeroes the newest `count` writes, as a disk does that only claimed to have synced them. */
  loseWrites(count: number): void {
    const lastSegment = this.#disk.find(`${logDirectory}/${this.#segmentNames.at(-1)}`);
    const wasSegmentMissing = this.#isNeededSegmentMissing;
    for (const { file, length, position } of this.#writes.splice(-count)) {
      file.corrupt(new Uint8Array(length), position);
      // That leaves a segment without its header, or a hole before the next segment.
      this.log.mayBeBeyondRepair ||= position === 0 || file !== lastSegment;
    }
    // A shared log does not open if the lost writes released a segment that is now deleted, because
    // they may have held the only copies of its records. A segment that was deleted without such a
    // write is a bug in the log.
    if (this.#isLogShared && !wasSegmentMissing && this.#isNeededSegmentMissing)
      this.log.mayBeBeyondRepair = true;
    this.recordLogDamage();
  }

  /** The node must be down. */
  wipe(): void {
    this.#disk.erase(dataDir);
    this.#reset(new ObservedLog());
  }

  copy(): DataCopy {
    const flippedSnapshotBits = new Map<Slot, number>();
    for (const slot of this.snapshotSlots) {
      const bit = this.#flippedSnapshotBits.get(this.#keyOf(slot));
      if (bit !== undefined) flippedSnapshotBits.set(slot, bit);
    }
    return {
      image: this.#disk.takeImage(dataDir),
      log: this.log.copy(),
      releaseCopies: new Set(this.releaseCopies),
      flippedSnapshotBits,
      isSnapshotLossExpected: this.isSnapshotLossExpected,
    };
  }

  /** The node must be down. See `Disk.restoreImage` for `method`. */
  restore(copy: DataCopy, method: 'revert' | 'copy'): void {
    this.#disk.restoreImage(dataDir, copy.image, method);
    this.#reset(copy.log.copy());
    this.wasRolledBack = true;
    this.releaseCopies = new Set(copy.releaseCopies);
    for (const [slot, bit] of copy.flippedSnapshotBits)
      this.#flippedSnapshotBits.set(this.#keyOf(slot), bit);
    this.isSnapshotLossExpected = copy.isSnapshotLossExpected;
  }

  #reset(log: ObservedLog): void {
    this.log = log;
    this.releaseCopies = new Set();
    this.#writes = [];
    this.#lastDamagedSegment = log.wasDamaged ? (this.#segmentNames.at(-1) ?? '') : '';
    this.#flippedSnapshotBits.clear();
    this.deletedSnapshotSlot = 0;
    this.isSnapshotLossExpected = false;
  }

  get #segmentNames(): string[] {
    const names = [...this.#disk.walk(logDirectory)].map(([name]) => name);
    return names.filter((name) => name.endsWith('.log')).sort();
  }

  /** True if segments were deleted, but no write in the remaining segments releases all of them. */
  get #isNeededSegmentMissing(): boolean {
    const names = this.#segmentNames;
    const oldest = Number.parseInt(names[0] ?? '1', 10);
    const files = names.map((name) => this.#disk.find(`${logDirectory}/${name}`) as RegularFile);
    return oldest > 1 && !files.some((file) => releasesSegmentsBelow(file, oldest));
  }

  get #snapshotDirectory(): Directory | undefined {
    const inode = this.#disk.find(this.snapshotDirectory);
    return inode instanceof Directory ? inode : undefined;
  }

  #snapshotAt(slot: Slot): RegularFile | undefined {
    const inode = this.#snapshotDirectory?.entries.get(nameOfSnapshot(slot));
    return inode instanceof RegularFile ? inode : undefined;
  }

  #keyOf(slot: Slot): string {
    return `${slot} ${this.#snapshotAt(slot)?.number}`;
  }
}

const slotsOf = (entries: Iterable<readonly [string, Inode]>): Slot[] =>
  [...entries].flatMap(([name]) => slotOfSnapshot(name) ?? []);

export function contentsOf({ file, length, position }: SegmentWrite): Buffer {
  const bytes = Buffer.alloc(length);
  file.read(bytes, position);
  return bytes;
}
