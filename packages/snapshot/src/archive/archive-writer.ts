/** Adds slots, snapshots and releases to an archive, and deletes what has expired. */
import fs from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError, type ReleaseId, RslError, type Slot } from '@rsl/core';
import {
  checkPath,
  frameError,
  type SnapshotMeta,
  zeroBallot,
  type LogTime,
} from '@rsl/core/protocol';
import type { DirectoryLock } from '@rsl/storage/directory-lock';
import { withStorageErrors } from '../errors.ts';
import { findExistingFile } from '../store/find-existing-file.ts';
import { type CopySnapshotOptions, copySnapshot } from '../store/copy-snapshot.ts';
import { committedPath } from '../store/file-names.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { isDamage } from './archive-errors.ts';
import { encodeManifest, listNames, manifestName, manifestNumberOf } from './archive-files.ts';
import { type ArchiveIdentity, ArchiveIndex, unlessDamaged } from './archive-index.ts';
import * as releases from './archived-releases.ts';
import { imageHeaderAt, openArchivedSnapshot, withSnapshot } from './archived-snapshots.ts';
import { mergeFiles } from './merge-files.ts';
import { isDraftName, publishFile, publishSlots, summarizeSlots } from './publish-file.ts';
import { Retention } from './retention.ts';
import { encodeBody, type SlotRun } from './slot-run.ts';

/** A member keeps fewer releases than this. */
const expiredReleasesMax = 64;
const manifestIntervalMs = 10_000;
/** A redundant file stays this long, so that readers and copies first get what replaces it. */
const deletionDelayMsMax = 300_000;

/**
 * Opens an archive for writing, and creates it if `directory` is missing or empty. Rejects with
 * RSL_STORAGE_LOCKED if it has a writer, with RSL_WRONG_STORE if it is of another group, and with
 * RSL_INVALID_OPTION if the folder has other content.
 */
export async function openArchiveWriter(
  directory: string,
  { group, name }: ArchiveIdentity,
): Promise<ArchiveWriter> {
  checkPath('to', directory);
  await checkFolder(new ArchiveIndex(directory), group);
  const lock = await withStorageErrors(directory, async () => {
    await nodeFileSystem.makeDirectory(directory);
    return nodeFileSystem.lock(directory);
  });
  try {
    return await ArchiveWriter.open(directory, { group, name }, lock);
  } catch (error) {
    await lock.release();
    throw error;
  }
}

async function checkFolder(index: ArchiveIndex, group: string): Promise<void> {
  const { directory, files, manifests } = index;
  if (files.length === 0 && manifests.length === 0) {
    const isIgnored = (name: string): boolean => isDraftName(name) || /^(lock)?\./.test(name);
    const file = await findExistingFile(directory, isIgnored);
    if (file === undefined) return;
    const problem = `${directory} is no archive, and is not empty (it has ${file})`;
    throw new InvalidOptionError('to', `${problem}; use a new folder`);
  }
  const other = index.requireIdentity().group;
  if (other === group) return;
  const problem = `${directory} is the archive of group ${other}, not of ${group}`;
  throw new RslError('RSL_WRONG_STORE', `${problem}; a new or restored group needs a new folder`);
}

/**
 * The writer of an archive. Its calls must not overlap, except for `maintain`, and for
 * `addSnapshot` once `lastSlot` is above 0.
 */
export class ArchiveWriter {
  readonly snapshotsDirectory: string;
  readonly releasesDirectory: string;
  readonly #index: ArchiveIndex;
  readonly #identity: ArchiveIdentity;
  readonly #lock: DirectoryLock;
  readonly #retention: Retention;
  #startSlot: Slot;
  #lastSlot: Slot = 0;
  #time: LogTime = { timeMs: 0, ballot: zeroBallot };
  #lastSnapshot: ArchiveWriter['lastSnapshot'];
  #logBytesSinceSnapshot = 0;
  #completeAtMs: number;
  /** The slot at the previous `confirm`. */
  #confirmedSlot: Slot = 0;
  /** What the next manifest lists. A lost file stays listed until it expires. */
  readonly #snapshots: Set<Slot>;
  readonly #releases: Set<ReleaseId>;
  #expiredReleases: readonly ReleaseId[] = [];
  #manifest: { number: number; lastSlot: Slot; completeAtMs: number };
  #manifestWrites: Promise<unknown> = Promise.resolve();
  #maintenance: Promise<unknown> = Promise.resolve();
  /** When each redundant file was first found to be so. */
  #redundantSinceMs = new Map<string, number>();

  private constructor(index: ArchiveIndex, identity: ArchiveIdentity, lock: DirectoryLock) {
    const { manifest, manifests, keptSlot } = index;
    index.identity = identity;
    [this.#index, this.#identity, this.#lock] = [index, identity, lock];
    this.snapshotsDirectory = index.snapshotsDirectory;
    this.releasesDirectory = index.releasesDirectory;
    this.#retention = new Retention(index);
    this.#startSlot = keptSlot;
    this.#completeAtMs = manifest?.completeAtMs ?? 0;
    this.#snapshots = new Set(index.expectedSnapshots);
    const stored = releases.listReleases(index.releasesDirectory);
    this.#releases = new Set([...stored, ...(manifest?.releases ?? [])]);
    const number = manifestNumberOf(manifests.at(-1) ?? manifestName(0));
    this.#manifest = { number, lastSlot: manifest?.lastSlot ?? 0, completeAtMs: 0 };
  }

  /** Use `openArchiveWriter`. */
  static async open(directory: string, identity: ArchiveIdentity, lock: DirectoryLock) {
    const index = new ArchiveIndex(directory);
    await checkFolder(index, identity.group);
    await withStorageErrors(directory, async () => {
      for (const name of listNames(directory).filter(isDraftName))
        await nodeFileSystem.remove(join(directory, name));
      for (const folder of [index.logDirectory, index.snapshotsDirectory, index.releasesDirectory])
        await nodeFileSystem.makeDirectory(folder);
    });
    const writer = new ArchiveWriter(index, identity, lock);
    await writer.#resume();
    // A restart on a full disk must get as far as `maintain`, which may free space.
    if (index.manifest === undefined) await writer.#writeManifest();
    return writer;
  }

  /** Continues after the last intact file, so that the group can replace any later ones. */
  async #resume(): Promise<void> {
    const index = this.#index;
    const header = index.files
      .toSorted((a, b) => a.lastSlot - b.lastSlot)
      .findLast((file) => unlessDamaged(() => index.headerOf(file)) !== undefined);
    if (header !== undefined && header.lastSlot >= this.#startSlot)
      [this.#lastSlot, this.#time] = [header.lastSlot, index.headerOf(header).after];
    else if (this.#startSlot > 0) await this.#moveTo(this.#startSlot);
    for (const slot of index.snapshots.toReversed()) {
      await this.#noteSnapshot(slot).catch((error) => isDamage(error) || Promise.reject(error));
      if (this.#lastSnapshot !== undefined) break;
    }
  }

  async #moveTo(snapshotSlot: Slot): Promise<void> {
    const { highestBatchBallot: ballot, timeMs } = await imageHeaderAt(this.#index, snapshotSlot);
    [this.#lastSlot, this.#time] = [snapshotSlot, { timeMs, ballot }];
  }

  async #noteSnapshot(slot: Slot): Promise<void> {
    const index = this.#index;
    const meta = await withSnapshot(openArchivedSnapshot(index, slot), async ({ meta }) => meta);
    const copiedAtMs = fs.statSync(committedPath(index.snapshotsDirectory, slot)).mtimeMs;
    const { timeMs } = await imageHeaderAt(index, slot);
    this.#lastSnapshot = { meta, timeMs: Math.min(timeMs, copiedAtMs) };
    index.update();
    this.#logBytesSinceSnapshot = 0;
    for (const { file, firstSlot, lastSlot } of index.segments(slot + 1, this.#lastSlot)) {
      const header = file && unlessDamaged(() => index.headerOf(file));
      if (header === undefined) continue;
      const share = (lastSlot - firstSlot + 1) / (header.lastSlot - header.firstSlot + 1);
      this.#logBytesSinceSnapshot += Math.round(share * header.bodyBytes);
    }
  }

  /** The slot after which the archive continues. 0 if it is empty. */
  get lastSlot(): Slot {
    return this.#lastSlot;
  }

  /** The newest snapshot, and the time of its state, or of its copy if the clock was ahead. */
  get lastSnapshot(): { readonly meta: SnapshotMeta; readonly timeMs: number } | undefined {
    return this.#lastSnapshot;
  }

  /** The size of the slots after the newest snapshot. */
  get logBytesSinceSnapshot(): number {
    return this.#logBytesSinceSnapshot;
  }

  /**
   * Stores the slots of `run` that follow `lastSlot`, and resolves once they are durable. If the
   * run starts later, this records a gap, and needs a snapshot that reaches up to the run.
   */
  async append(run: SlotRun): Promise<void> {
    if (run.group !== this.#identity.group) {
      const problem = `${this.#index.directory} is the archive of group ${this.#identity.group}`;
      const advice = 'a new or restored group needs a new folder';
      throw new RslError('RSL_WRONG_STORE', `${problem}, not of ${run.group}; ${advice}`);
    }
    const from = run.slots[0]?.slot ?? 0;
    if (run.slots.some(({ slot }, i) => slot !== from + i))
      throw frameError(`the slots of the run from ${from} are not consecutive`);
    if (from > this.#lastSlot + 1) {
      if ((this.#lastSnapshot?.meta.slot ?? 0) < from - 1) {
        const problem = `slot ${from} follows neither slot ${this.#lastSlot} nor a snapshot`;
        throw new RslError('RSL_LOG_TRUNCATED', `${problem} of ${this.#index.directory}`);
      }
      await this.continueFromSnapshot();
    }
    const slots = run.slots.filter(({ slot }) => slot > this.#lastSlot);
    if (slots.length === 0) return;
    const range = { firstSlot: this.#lastSlot + 1, lastSlot: this.#lastSlot + slots.length };
    const [summary, body] = [summarizeSlots(slots, this.#time), encodeBody(slots)];
    await publishSlots(
      this.#index,
      { ...run, ...range, ...summary, writtenAtMs: Date.now() },
      body,
    );
    [this.#lastSlot, this.#time] = [range.lastSlot, summary.after];
    if (range.lastSlot > (this.#lastSnapshot?.meta.slot ?? 0))
      this.#logBytesSinceSnapshot += body.length;
  }

  /** Records that the slots up to the newest snapshot are lost, if `lastSlot` is before it. */
  async continueFromSnapshot(): Promise<void> {
    const { membership, slot = 0 } = this.#lastSnapshot?.meta ?? {};
    if (membership === undefined || slot <= this.#lastSlot) return;
    const { highestBatchBallot: ballot, timeMs } = await imageHeaderAt(this.#index, slot);
    const range = { firstSlot: this.#lastSlot + 1, lastSlot: slot };
    const summary = { ...summarizeSlots([], this.#time), after: { timeMs, ballot } };
    const header = { ...this.#identity, membership, ...range, ...summary, writtenAtMs: Date.now() };
    await publishSlots(this.#index, header, new Uint8Array(0));
    [this.#lastSlot, this.#time] = [slot, summary.after];
    await this.#writeManifest();
  }

  /**
   * Copies a snapshot, like `copySnapshot`. An empty archive then starts at its slot. Resolves with
   * the release that a replay from the snapshot needs, if any.
   */
  async addSnapshot(
    options: Omit<CopySnapshotOptions, 'directory' | 'group'>,
  ): Promise<ReleaseId | undefined> {
    const { slot } = options.meta;
    if (slot === 0) return undefined;
    const target = { directory: this.snapshotsDirectory, group: this.#identity.name };
    await copySnapshot({ ...options, ...target });
    const { settings } = await imageHeaderAt(this.#index, slot);
    if (this.#lastSlot === 0) {
      await this.#moveTo(slot);
      this.#startSlot = slot;
    }
    if (slot >= (this.#lastSnapshot?.meta.slot ?? 0)) await this.#noteSnapshot(slot);
    this.#snapshots.add(slot);
    await this.#writeManifest();
    return settings.release?.id;
  }

  /** True if the archive has an intact copy of the release, which is not about to be deleted. */
  hasRelease(id: ReleaseId): boolean {
    const isListed = this.#releases.has(id);
    return isListed && releases.findReleaseDamage(this.releasesDirectory, id) === undefined;
  }

  /** True if retention has lately dropped the release, so that only a new use should add it. */
  hasExpired(id: ReleaseId): boolean {
    return !this.#releases.has(id) && this.#expiredReleases.includes(id);
  }

  /** Stores the text of a member's `releases/ID.json`. */
  async addRelease(id: ReleaseId, text: string): Promise<void> {
    if (!releases.isReleaseId(id) || !releases.isIntactRelease(text, id))
      throw frameError(`the copy of release ${id} is damaged`);
    const path = releases.releasePath(this.releasesDirectory, id);
    this.#redundantSinceMs.delete(path);
    await publishFile(this.#index, path, Buffer.from(text));
    this.#releases.add(id);
    await this.#writeManifest();
  }

  /**
   * Notes that the archive has every slot that the group had executed at `atMs`. That is written
   * every ten seconds, and when the group falls idle.
   */
  async confirm(atMs: number): Promise<void> {
    const isIdle = this.#confirmedSlot === this.#lastSlot;
    [this.#confirmedSlot, this.#completeAtMs] = [this.#lastSlot, atMs];
    const { completeAtMs, lastSlot } = this.#manifest;
    const isDue = Math.abs(atMs - completeAtMs) >= manifestIntervalMs;
    if (isDue || (isIdle && lastSlot < this.#lastSlot)) await this.#writeManifest();
  }

  #writeManifest(): Promise<void> {
    const write = async (): Promise<void> => {
      const [number, completeAtMs] = [this.#manifest.number + 1, this.#completeAtMs];
      const lastSlot = Math.max(this.#manifest.lastSlot, this.#lastSlot);
      const startSlot = this.#startSlot;
      const snapshots = [...this.#snapshots].filter((slot) => slot >= startSlot);
      const lists = { snapshots, releases: [...this.#releases] };
      const text = encodeManifest({
        ...this.#identity,
        startSlot,
        lastSlot,
        completeAtMs,
        ...lists,
      });
      this.#manifest.number = number; // A failed write may have left its file.
      const path = join(this.#index.logDirectory, manifestName(number));
      await publishFile(this.#index, path, Buffer.from(text));
      this.#manifest = { number, lastSlot, completeAtMs };
    };
    const written = this.#manifestWrites.then(write);
    this.#manifestWrites = written.catch(() => {});
    return written;
  }

  /**
   * Merges the files of past hours, and expires what no state of the last `keepMs` needs. A file is
   * deleted by a later call, after five minutes or a tenth of `keepMs`. Rejects if it has met a
   * damaged file, but only after it has done what it can.
   */
  maintain(keepMs: number, nowMs: number): Promise<void> {
    const done = this.#maintenance.then(() => this.#maintain(keepMs, nowMs));
    this.#maintenance = done.catch(() => {});
    return done;
  }

  async #maintain(keepMs: number, nowMs: number): Promise<void> {
    const [index, retention, fromMs] = [this.#index, this.#retention, nowMs - keepMs];
    if (this.#lastSlot === 0) return;
    index.update();
    const startSlot = await retention.findStartSlot(fromMs, this.#startSlot, this.#lastSlot);
    const errors = [...retention.errors];
    // Go on after a failed write, because only the deletions can make room on a full disk.
    const note = (error: unknown): void => void errors.push(error);
    await mergeFiles(index, startSlot, nowMs).then((found) => errors.push(...found), note);
    index.update();
    const expired = retention.findExpiredReleases(fromMs, startSlot);
    const unlisted = expired.filter((id) => this.#releases.delete(id));
    this.#expiredReleases = [...this.#expiredReleases, ...unlisted].slice(-expiredReleasesMax);
    const hasMoved = startSlot > this.#startSlot;
    this.#startSlot = startSlot;
    for (const slot of this.#snapshots) if (slot < startSlot) this.#snapshots.delete(slot);
    const previous = this.#redundantSinceMs;
    const redundant = retention.findRedundantFiles(startSlot, expired);
    const current = new Map(redundant.map((path) => [path, previous.get(path) ?? nowMs]));
    this.#redundantSinceMs = current;
    const isStale = hasMoved || unlisted.length > 0 || index.keptSlot < startSlot;
    if (isStale) await this.#writeManifest().catch(note);
    const delayMs = Math.min(deletionDelayMsMax, keepMs / 10);
    for (const [path, sinceMs] of current) {
      if (previous.has(path) && nowMs - sinceMs >= delayMs)
        await withStorageErrors(path, () => nodeFileSystem.remove(path));
    }
    if (errors.length > 0) throw errors[0];
  }

  /** Records the last slot and the last confirmation, and releases the lock. */
  async close(): Promise<void> {
    await this.#maintenance;
    const { completeAtMs, lastSlot } = this.#manifest;
    const isStale = lastSlot < this.#lastSlot || completeAtMs !== this.#completeAtMs;
    try {
      await (isStale ? this.#writeManifest() : this.#manifestWrites);
    } finally {
      await this.#lock.release();
    }
  }
}
