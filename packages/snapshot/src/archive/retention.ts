/**
 * Decides what an archive keeps: the newest snapshot from before the window, everything after that
 * snapshot, and the releases that those need.
 */
import fs from 'node:fs';
import type { ReleaseId, Slot } from '@rsl/core';
import { committedPath, isCopyFileName, parseCopyFileName } from '../store/file-names.ts';
import { isDamage } from './archive-errors.ts';
import { listNames } from './archive-files.ts';
import { type ArchiveIndex, unlessDamaged } from './archive-index.ts';
import { listReleases, releasePath } from './archived-releases.ts';
import { imageHeaderAt, verifyArchivedSnapshot } from './archived-snapshots.ts';

interface SnapshotSummary {
  readonly timeMs: number;
  readonly release: ReleaseId | undefined;
}

export class Retention {
  readonly #index: ArchiveIndex;
  #summaries = new Map<Slot, SnapshotSummary>();
  /** The errors of the damaged snapshots that the last `findStartSlot` has met. */
  errors: unknown[] = [];

  constructor(index: ArchiveIndex) {
    this.#index = index;
  }

  /** Resolves with the slot of the newest intact snapshot from which `fromMs` can be restored. */
  async findStartSlot(fromMs: number, startSlot: Slot, lastSlot: Slot): Promise<Slot> {
    const [index, known] = [this.#index, this.#summaries];
    [this.#summaries, this.errors] = [new Map(), []];
    for (const slot of index.snapshots.filter((one) => one >= startSlot)) {
      await this.#unlessDamaged(async () => {
        this.#summaries.set(slot, known.get(slot) ?? (await summarize(index, slot)));
      });
    }
    for (const [slot, { timeMs }] of [...this.#summaries].reverse()) {
      if (slot === startSlot || slot > lastSlot || timeMs > fromMs) continue;
      // The older files are the only other source of this state.
      if (await this.#unlessDamaged(() => verifyArchivedSnapshot(index, slot))) return slot;
    }
    return startSlot;
  }

  async #unlessDamaged(run: () => Promise<void>): Promise<boolean> {
    try {
      await run();
      return true;
    } catch (error) {
      if (!isDamage(error)) throw error;
      this.errors.push(error);
      return false;
    }
  }

  /** Lists the releases that were stored before `fromMs`, and that nothing kept needs. */
  findExpiredReleases(fromMs: number, startSlot: Slot): ReleaseId[] {
    const index = this.#index;
    const needed = new Set<ReleaseId | undefined>();
    // Keep all releases while a damaged or missing file hides what it needs.
    for (const slot of index.expectedSnapshots.filter((one) => one >= startSlot)) {
      if (!this.#summaries.has(slot)) return [];
      needed.add(this.#summaries.get(slot)?.release);
    }
    for (const { file } of index.segments(startSlot + 1, index.lastSlot)) {
      const header = file && unlessDamaged(() => index.headerOf(file));
      if (header === undefined) return [];
      for (const id of header.releases) needed.add(id);
    }
    const { manifest, releasesDirectory } = index;
    const storedAtMs = (id: ReleaseId): number =>
      fs.statSync(releasePath(releasesDirectory, id), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    const ids = new Set([...listReleases(releasesDirectory), ...(manifest?.releases ?? [])]);
    return [...ids].filter((id) => !needed.has(id) && storedAtMs(id) <= fromMs);
  }

  /** Lists the files that are expired, or that a later file replaces. Snapshots come first. */
  findRedundantFiles(startSlot: Slot, expiredReleases: readonly ReleaseId[]): string[] {
    const index = this.#index;
    const { snapshotsDirectory } = index;
    const snapshots = index.snapshots.filter((slot) => slot < startSlot);
    // An interrupted copy of a snapshot holds old data too.
    const copies = listNames(snapshotsDirectory).filter(
      (name) =>
        isCopyFileName(name) && parseCopyFileName(name).slot <= (index.snapshots.at(-1) ?? 0),
    );
    return [
      ...snapshots.map((slot) => committedPath(snapshotsDirectory, slot)),
      ...copies.map((name) => `${snapshotsDirectory}/${name}`),
      ...findRedundantLogFiles(index, startSlot),
      ...expiredReleases.map((id) => releasePath(index.releasesDirectory, id)),
      ...index.manifests.slice(0, -2),
    ];
  }
}

async function summarize(index: ArchiveIndex, slot: Slot): Promise<SnapshotSummary> {
  const { settings, timeMs } = await imageHeaderAt(index, slot);
  return { timeMs, release: settings.release?.id };
}

/** A file is redundant if it is expired, or if one other file has all of its slots that are not. */
function findRedundantLogFiles(index: ArchiveIndex, startSlot: Slot): string[] {
  const keptFrom = ({ firstSlot }: { firstSlot: Slot }) => Math.max(firstSlot, startSlot + 1);
  const widestFirst = index.files.toSorted(
    (a, b) => keptFrom(a) - keptFrom(b) || b.lastSlot - a.lastSlot || b.firstSlot - a.firstSlot,
  );
  const redundant: string[] = [];
  let coveredThrough = startSlot;
  for (const file of widestFirst) {
    if (file.lastSlot <= coveredThrough) redundant.push(file.path);
    else if (!file.isGap && unlessDamaged(() => index.headerOf(file)) !== undefined)
      coveredThrough = file.lastSlot;
  }
  return redundant;
}
