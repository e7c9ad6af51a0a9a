/** Checks every file of an archive, and sums up what can be restored from it. */
import fs from 'node:fs';
import { join } from 'node:path';
import { type GroupId, isRslError, type ReleaseId, type Slot } from '@rsl/core';
import { checkOptionNames } from '@rsl/core/protocol';
import { committedPath } from '../store/file-names.ts';
import { damageError, isDamage, isVanished } from './archive-errors.ts';
import type { ArchiveIndex } from './archive-index.ts';
import { findReleaseDamage, listReleases } from './archived-releases.ts';
import { imageHeaderAt, verifyArchivedSnapshot } from './archived-snapshots.ts';
import { findStartTime } from './slot-at-time.ts';

const listedDamageMax = 100;

/** Options for `Archive.status`. */
export interface ArchiveStatusOptions {
  /** Checks only the headers and the sizes of large files, instead of every byte. */
  readonly quick?: boolean;
  /** Called with the number of files that have been checked. */
  readonly onProgress?: (done: number, total: number) => void;
}

/** Slots that the group dropped before they were archived. The times are in Unix milliseconds. */
export interface ArchiveGap {
  readonly firstSlot: Slot;
  readonly lastSlot: Slot;
  readonly fromMs: number;
  readonly throughMs: number;
}

/** The result of `Archive.status`. */
export interface ArchiveStatus {
  readonly group: GroupId;
  readonly name: string;
  /** The oldest and the latest state that can be restored. A time is 0 if it is unknown. */
  readonly window: {
    readonly fromSlot: Slot;
    readonly throughSlot: Slot;
    readonly fromMs: number;
    readonly throughMs: number;
  };
  /** How long ago the archive last had every slot. Undefined if it never had. */
  readonly lagMs: number | undefined;
  readonly gaps: readonly ArchiveGap[];
  /** The slots of the snapshots, oldest first. */
  readonly snapshots: readonly Slot[];
  /** The number of slots without a record of their outcomes, which a replay cannot verify. */
  readonly unrecordedSlots: number;
  /** The first 100 files that are missing, damaged or of another group. */
  readonly damage: readonly { readonly file: string; readonly message: string }[];
  readonly damageCount: number;
}

/** Runs a check of `file`, and notes its failure. Resolves with undefined after one. */
type Check = <T>(file: string, run: () => T | Promise<T>) => Promise<T | undefined>;

export async function readStatus(
  index: ArchiveIndex,
  options: ArchiveStatusOptions,
): Promise<ArchiveStatus> {
  checkOptionNames(options, { quick: true, onProgress: true });
  const damage = new Map<string, string>();
  const check: Check = async (file, run) => {
    try {
      return await run();
    } catch (error) {
      if (!isDamage(error) && !isRslError(error, 'RSL_WRONG_STORE')) throw error;
      // The archiver deletes only files that are expired or merged.
      if (!isVanished(error)) damage.set(Reflect.get(error, 'file') ?? file, error.message);
      return undefined;
    }
  };
  index.update();
  // A listing is not atomic, so it may have missed a file that was written meanwhile.
  if ([...index.segments(index.keptSlot + 1, index.lastSlot)].some(({ file }) => !file))
    index.update();
  const { expectedSnapshots: snapshots, lastSlot, startSlot } = index;
  const throughMs = (await check(index.logDirectory, () => index.completeAtMs)) ?? 0;
  const lagMs = throughMs === 0 ? undefined : Math.max(0, Date.now() - throughMs);
  const { releases, ...slots } = await checkSegments(index, check);
  for (const slot of snapshots) {
    const file = committedPath(index.snapshotsDirectory, slot);
    const id = (await check(file, () => imageHeaderAt(index, slot)))?.settings.release?.id;
    if (id !== undefined) releases.add(id);
  }
  checkReleases(index, releases, damage);
  const fromMs = (await check(index.logDirectory, () => findStartTime(index))) ?? 0;
  await checkEachFile(index, options, check);
  const list = [...damage].slice(0, listedDamageMax).map(([file, message]) => ({ file, message }));
  const window = { fromSlot: startSlot, throughSlot: lastSlot, fromMs, throughMs };
  const identity = index.requireIdentity();
  return {
    ...identity,
    window,
    lagMs,
    ...slots,
    snapshots,
    damage: list,
    damageCount: damage.size,
  };
}

async function checkSegments(index: ArchiveIndex, check: Check) {
  const gaps: ArchiveGap[] = [];
  const releases = new Set<ReleaseId>();
  let unrecordedSlots = 0;
  for (const { file, firstSlot, lastSlot } of index.segments(index.startSlot + 1, index.lastSlot)) {
    const header = await check(file?.path ?? index.logDirectory, () => {
      if (file === undefined) throw index.holeError(firstSlot);
      return index.headerOf(file);
    });
    if (header === undefined) continue;
    const times = { fromMs: header.before.timeMs, throughMs: header.after.timeMs };
    if (file?.isGap === true) gaps.push({ firstSlot, lastSlot, ...times });
    // Retention may have deleted a release that only the expired part of a file needs.
    if (header.firstSlot > index.keptSlot) for (const id of header.releases) releases.add(id);
    unrecordedSlots += header.unrecordedSlots;
  }
  return { gaps, releases, unrecordedSlots };
}

function checkReleases(index: ArchiveIndex, needed: Set<ReleaseId>, damage: Map<string, string>) {
  const known = [...listReleases(index.releasesDirectory), ...(index.manifest?.releases ?? [])];
  // A machine without `module` has releases, but no copies of them.
  for (const id of new Set(known.length === 0 ? [] : [...known, ...needed])) {
    const error = findReleaseDamage(index.releasesDirectory, id);
    if (error !== undefined) damage.set(Reflect.get(error, 'file'), error.message);
  }
}

async function checkEachFile(index: ArchiveIndex, options: ArchiveStatusOptions, check: Check) {
  const { onProgress, quick = false } = options;
  const { files, manifests, snapshots } = index;
  let done = 0;
  const checkOne = async (file: string, run: () => unknown): Promise<void> => {
    await check(file, () => (fs.existsSync(file) ? run() : undefined));
    onProgress?.((done += 1), files.length + manifests.length + snapshots.length);
  };
  if (manifests.length === 0) {
    const pattern = join(index.logDirectory, 'manifest-*.json');
    const problem = 'is missing, so the first and the last slots may be missing too';
    await check(pattern, () => Promise.reject(damageError(pattern, problem)));
  }
  for (const path of manifests) await checkOne(path, () => index.readManifest(path));
  for (const file of files)
    await checkOne(file.path, () => (quick ? index.headerOf(file) : index.read(file)));
  for (const slot of snapshots) {
    const verify = quick ? imageHeaderAt : verifyArchivedSnapshot;
    await checkOne(committedPath(index.snapshotsDirectory, slot), () => verify(index, slot));
  }
}
