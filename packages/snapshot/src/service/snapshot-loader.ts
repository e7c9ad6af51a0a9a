import { FrameError, LogTruncatedError, SnapshotCorruptError, StorageError } from '@rsl/core';
import {
  type ApplicationLayerContext,
  type Logger,
  emptyMembership,
  type ReplicatedState,
  sameInitialState,
  type Slot,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { toError, errorCodeOf } from '../errors.ts';
import { imageLayout } from '../image-layout.ts';
import { streamContent } from '../stream-content.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import type { ProgressReporter } from './progress.ts';

export interface SnapshotLoaderContext {
  readonly catalog: SnapshotCatalog;
  readonly state: ReplicatedState;
  readonly logger: Logger;
  readonly reporter: ProgressReporter;
}

/** Of the log: its group, and what that began with. */
type LogsGroup = Pick<ApplicationLayerContext, 'initialState' | 'group'>;

/** What a start has found. */
export type LoadResult =
  | { readonly kind: 'loaded'; readonly meta: SnapshotMeta }
  /** There is no snapshot that the log goes on behind, and the log has everything. */
  | { readonly kind: 'none' }
  /** And it has not: the state is lost here. RSL_SNAPSHOT_CORRUPT, RSL_LOG_TRUNCATED. */
  | { readonly kind: 'awaiting-snapshot'; readonly error: Error };

/** Puts a snapshot in the place of the state. */
export class SnapshotLoader {
  readonly #parts: SnapshotLoaderContext;

  constructor(parts: SnapshotLoaderContext) {
    this.#parts = parts;
  }

  /**
   * Loads the newest snapshot whose every byte is the one that was committed; older ones are tried
   * if it is not. RSL_WRONG_STORE: there are snapshots of a group that the log is not in; the names
   * may be equal. Whatever reading throws that says nothing of what was written, if that was all
   * there is: another start may find it.
   */
  async loadNewest(firstSlot: Slot, log: LogsGroup): Promise<LoadResult> {
    const { catalog, logger } = this.#parts;
    let why: Error | undefined;
    for (const meta of ofGroup(await catalog.refresh(), log)) {
      if (meta.slot < firstSlot - 1) break;
      try {
        await this.#load(meta, 'verify');
        return { kind: 'loaded', meta };
      } catch (error) {
        if (errorCodeOf(error) === 'RSL_LOAD_FAILED') throw error;
        why = toError(error);
        // No log has what a backup has, and nobody can be asked: it stays, and is refused again.
        if (log.group === undefined) throw why;
        const { slot } = meta;
        if (isCorrupt(error)) await catalog.quarantine(meta, why);
        else
          logger.error({ err: error, slot }, 'a snapshot cannot be loaded; an older one is tried');
      }
    }
    if (firstSlot > 1) return this.#stateless(firstSlot, why);
    if (why !== undefined) logger.warn({}, 'no snapshot is good; the log has every slot');
    return { kind: 'none' };
  }

  #stateless(firstSlot: Slot, why: Error | undefined): LoadResult {
    const { catalog, logger, reporter } = this.#parts;
    if (why !== undefined && !isCorrupt(why) && !(why instanceof FrameError)) throw why;
    const error = nothingGood(firstSlot, catalog.snapshots[0]?.slot ?? 0, why);
    const neededSlot = firstSlot - 1;
    const what = 'the state is lost here; nothing is executed or answered until a peer gives one';
    logger.warn({ err: error, code: errorCodeOf(error), need: neededSlot }, what);
    reporter.report({ kind: 'awaiting-snapshot', neededSlot, error });
    return { kind: 'awaiting-snapshot', error };
  }

  /** `verified`: its content was, when it was committed in this life of the replica. */
  async install(meta: SnapshotMeta, how: 'verified' | 'verify'): Promise<void> {
    await this.#load(meta, how);
  }

  async #load(meta: SnapshotMeta, how: 'verified' | 'verify'): Promise<void> {
    const { catalog, logger, state, reporter } = this.#parts;
    if (meta.layout !== imageLayout) throw otherLayout(meta);
    const reader = await catalog.store.open(meta);
    try {
      if (how === 'verify') await reader.verify();
      await state.load(
        meta.slot,
        streamContent(reader, (bytes) => reporter.report({ kind: 'loading', meta, bytes })),
      );
    } finally {
      await reader.close();
    }
    const { bytes, slot } = meta;
    logger.info({ slot, bytes }, 'a snapshot was loaded');
    reporter.report({ kind: 'loaded', meta });
  }
}

export const isCorrupt = (error: unknown): boolean => errorCodeOf(error) === 'RSL_SNAPSHOT_CORRUPT';

const otherLayout = ({ layout, slot }: SnapshotMeta): FrameError =>
  new FrameError(
    `the snapshot of slot ${slot} has layout ${layout}, and this version knows ${imageLayout} only`,
  );

/** A group that is formed anew is another one, also under the same name: see P9, S10. */
function ofGroup(
  metas: readonly SnapshotMeta[],
  { initialState, group }: LogsGroup,
): readonly SnapshotMeta[] {
  const other = metas.find(({ digest, membership, slot }) => {
    if (membership.number !== emptyMembership.number) return membership.group !== group;
    // A restored backup is of no group: the one that is formed on it names it.
    return group !== undefined && !sameInitialState(initialState, { slot, digest });
  });
  if (other === undefined) return metas;
  const log = group === undefined ? 'the log is in no group yet' : `the log is of group ${group}`;
  const whose = `the snapshot of slot ${other.slot} is of group ${other.membership.group}`;
  throw new StorageError(
    'RSL_WRONG_STORE',
    `${whose}, and ${log}; move the snapshots elsewhere, or the log back`,
  );
}

function nothingGood(firstSlot: Slot, newest: Slot, cause: Error | undefined): Error {
  if (cause === undefined) return new LogTruncatedError(newest + 1, firstSlot);
  const { file = 'the snapshots', offset = 0 } = cause as Partial<SnapshotCorruptError>;
  const why = `no snapshot is good, and the log begins at slot ${firstSlot} only`;
  return new SnapshotCorruptError(file, offset, `${why}: ${cause.message}`);
}
