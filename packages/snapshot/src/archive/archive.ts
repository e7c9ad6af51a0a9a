/** Reads the slots of an archive, as a log that `replay` takes. */
import fs from 'node:fs';
import { join } from 'node:path';
import { type GroupId, InvalidOptionError, type Membership, type Slot } from '@rsl/core';
import { checkPath, type DecidedLog } from '@rsl/core/protocol';
import { damageError, expiredError, gapError, isDamage, isVanished } from './archive-errors.ts';
import { type FileContent, type LogFile, stopBefore } from './archive-files.ts';
import { ArchiveIndex, unlessDamaged } from './archive-index.ts';
import { type ArchiveStatus, type ArchiveStatusOptions, readStatus } from './archive-status.ts';
import { findSlotAt } from './slot-at-time.ts';
import { decodeBody } from './slot-run.ts';

/** The files of a copy arrive in any order, so a follower waits this long for a missing one. */
const holeWaitMs = 60_000;
/** A folder's modification time may be this coarse, and some network mounts never change it. */
const listingAgeMsMax = 2_000;

const indexes = new WeakMap<Archive, ArchiveIndex>();

/** For the other files of this package. */
export const indexOf = (archive: Archive): ArchiveIndex => indexes.get(archive) as ArchiveIndex;

/**
 * Opens the folder that `rsl backup --follow` writes, or a copy of it, and changes nothing. Rejects
 * with RSL_INVALID_OPTION if it is no archive, and with RSL_INCOMPATIBLE if it has a newer format.
 */
export async function openArchive(directory: string): Promise<Archive> {
  checkPath('archive', directory);
  return new Archive(directory);
}

/**
 * An archive's slots and snapshots. Whatever needs a missing or damaged file rejects with
 * RSL_LOG_CORRUPT, or with RSL_WRONG_STORE for a file of another group, and names that file.
 */
export class Archive implements DecidedLog {
  readonly location: string;
  readonly group: GroupId;
  readonly name: string;
  readonly snapshotsDirectory: string;
  readonly releasesDirectory: string;
  /** An archive belongs to no replica. */
  readonly replica: number = 0;
  /** Empty, like `outcomes`, because `read` passes the record of each slot. */
  readonly skippedSlots: readonly Slot[] = [];
  readonly outcomes: DecidedLog['outcomes'] = [];
  readonly #index: ArchiveIndex;
  #decidedThrough: Slot;
  #hole: { readonly slot: Slot; readonly sinceMs: number } | undefined;
  #listed = { modifiedAtMs: 0, atMs: 0 };
  #lastRead: (FileContent & { readonly file: LogFile }) | undefined;

  /** Use `openArchive`. */
  constructor(directory: string) {
    const index = new ArchiveIndex(directory);
    ({ group: this.group, name: this.name } = index.requireIdentity());
    this.#index = index;
    indexes.set(this, index);
    this.location = directory;
    this.snapshotsDirectory = index.snapshotsDirectory;
    this.releasesDirectory = index.releasesDirectory;
    this.#decidedThrough = index.lastSlot;
  }

  /** The slot after the oldest state that can be restored. */
  get firstSlot(): Slot {
    return this.#index.startSlot + 1;
  }

  /** The last slot that the archive should have, even if its file is missing. */
  get decidedThrough(): Slot {
    return this.#decidedThrough;
  }

  /** The slots of the snapshots that the archive should have, oldest first. */
  get snapshots(): readonly Slot[] {
    return this.#index.expectedSnapshots;
  }

  get membership(): Membership | undefined {
    return this.#index.lastHeader?.membership;
  }

  get firstMembership(): Membership | undefined {
    const [file] = this.#index.files;
    const header =
      (file && unlessDamaged(() => this.#index.headerOf(file))) ?? this.#index.lastHeader;
    if (header === undefined || header.firstMembership !== undefined)
      return header?.firstMembership;
    if (header.membership.number === 1) return header.membership;
    // A member that joined later has served the first slots. The members are then a guess, which
    // is harmless, because a restore drops them and the next change of membership replaces them.
    const { group, initialState, previous: members } = header.membership;
    const firstSlot = (initialState?.slot ?? 0) + 1;
    return {
      group,
      number: 1,
      firstSlot,
      members,
      previous: [],
      ...(initialState && { initialState }),
    };
  }

  /**
   * Looks for new files, and raises `decidedThrough`. It stops before a missing file for a minute,
   * in which a copy in progress may deliver that file. After that, `read` reports the file.
   */
  async refresh(): Promise<void> {
    const [index, nowMs] = [this.#index, Date.now()];
    const modifiedAtMs = fs.statSync(index.logDirectory, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    const { atMs, modifiedAtMs: listedModifiedAtMs } = this.#listed;
    const wasSettled = modifiedAtMs === listedModifiedAtMs && atMs - modifiedAtMs > listingAgeMsMax;
    if (wasSettled && Math.abs(nowMs - atMs) < listingAgeMsMax) return;
    this.#listed = { modifiedAtMs, atMs: nowMs };
    index.update();
    index.requireFiles();
    const segments = [...index.segments(this.#decidedThrough + 1, index.lastSlot)];
    const slot = segments.find(({ file }) => file === undefined)?.firstSlot;
    if (slot !== this.#hole?.slot)
      this.#hole = slot === undefined ? slot : { slot, sinceMs: nowMs };
    const hole = this.#hole;
    const waits = hole && hole.slot > index.keptSlot && nowMs - hole.sinceMs < holeWaitMs;
    this.#decidedThrough = Math.max(this.#decidedThrough, waits ? hole.slot - 1 : index.lastSlot);
  }

  /** See `DecidedLog.read`. Rejects with RSL_LOG_TRUNCATED at a gap, or before the window. */
  async read(from: Slot, to: Slot, visit: Parameters<DecidedLog['read']>[2]): Promise<void> {
    if (to > this.#decidedThrough) {
      const problem = `${this.location} has slots only through ${this.#decidedThrough}`;
      throw new InvalidOptionError('through', problem);
    }
    for (let next = from; next <= to;) {
      const { body, header } = await this.#readFileWith(next);
      for (const archived of decodeBody(body, header.firstSlot, next)) {
        const pending = visit(archived.slot, archived.value, archived);
        if (pending !== undefined) await pending;
        if (archived.slot === to) return;
      }
      next = header.lastSlot + 1;
    }
  }

  async #readFileWith(slot: Slot, mayListAgain = true): Promise<FileContent> {
    const index = this.#index;
    const files = index.filesWith(slot);
    if (this.#lastRead !== undefined && files.includes(this.#lastRead.file)) return this.#lastRead;
    let damage: unknown;
    for (const file of files.filter(({ isGap }) => !isGap)) {
      try {
        this.#lastRead = { ...(await index.read(file)), file };
        return this.#lastRead;
      } catch (error) {
        if (!isDamage(error)) throw error;
        if (!isVanished(error)) damage ??= error;
      }
    }
    if (mayListAgain) {
      // The archiver may have merged the file since the listing.
      index.update();
      return this.#readFileWith(slot, /* mayListAgain */ false);
    }
    if (damage !== undefined) throw damage;
    if (slot < this.firstSlot) throw expiredError(`slot ${slot}`, this.location, this.firstSlot);
    const gap = files.find(({ isGap }) => isGap);
    if (gap === undefined) throw index.holeError(slot);
    const { firstSlot, lastSlot } = index.headerOf(gap);
    throw gapError(this.location, firstSlot, lastSlot);
  }

  /** Throws unless a manifest says where the archive ends. An interrupted copy may have none. */
  checkEnd(): void {
    const { lastSlot, logDirectory, manifest } = this.#index;
    if (manifest !== undefined) return;
    const problem = `is missing or corrupt, so slots after ${lastSlot} may be missing too`;
    const alternative = stopBefore({ firstSlot: lastSlot + 1, lastSlot });
    throw damageError(join(logDirectory, 'manifest-*.json'), problem, alternative);
  }

  /** True if there are files for all the slots `from` … `through`, with no gap. */
  hasSlots(from: Slot, through: Slot): boolean {
    if (from <= through && through > this.#index.lastSlot) return false;
    return [...this.#index.segments(from, through)].every(({ file }) => file?.isGap === false);
  }

  /**
   * Resolves with the last slot at or before `timeMs` on the group's clock. Rejects with
   * RSL_LOG_TRUNCATED for a time before the window or in a gap, and with RSL_INVALID_OPTION for one
   * after the window, or one that a reset of the clock has made ambiguous.
   */
  async slotAt(timeMs: number): Promise<Slot> {
    try {
      return await findSlotAt(this.#index, timeMs);
    } catch (error) {
      if (!isDamage(error)) throw error;
      this.#index.update(); // The archiver may have merged a file since the listing.
      return findSlotAt(this.#index, timeMs);
    }
  }

  /** Checks the files, and resolves with the window, the gaps, the lag and any damage. */
  status(options: ArchiveStatusOptions = {}): Promise<ArchiveStatus> {
    return readStatus(this.#index, options);
  }
}
