/** `snapshots()`: the optional part of a replica that saves snapshots and truncates the log. */
import { type Factory, type GroupId, InvalidOptionError, RslError, type Slot } from '@rsl/core';
import { checkNoDuplicateCore } from '@rsl/core/internal';
import {
  checkInteger,
  checkOptionNames,
  coreModuleUrl,
  type OpenContext,
  type OptionNames,
  type ProtocolWrapper,
  resolveWorkerModule,
  type SnapshotMeta,
  type SnapshotReader,
  type SnapshotsPart,
  type SnapshotStore,
} from '@rsl/core/protocol';
import { findSnapshotSlot } from './service/find-snapshot-slot.ts';
import type { SnapshotOperation } from './service/progress.ts';
import { SnapshotService } from './service/snapshot-service.ts';
import {
  checkOptionValues,
  resolveSaveOptions,
  defaultSaveOptions,
  type SaveOptions,
  type SnapshotsOptions,
} from './service/save-options.ts';
import type { SavedSnapshot } from './service/snapshot-saver.ts';
import { createSnapshotWrapper } from './protocol/snapshot-wrapper.ts';
import {
  resolveProtocolOptions,
  defaultProtocolOptions,
  type SnapshotProtocolOptions,
  clampToLimits,
} from './protocol/protocol-options.ts';
import { defaultSnapshotsOptions } from './options.ts';

/** The snapshots of one replica: its `snapshots` option, and the administrative API. */
export interface Snapshots extends SnapshotsPart {
  /**
   * Saves the state as of the last executed slot, even while saving is paused, and resolves once
   * the snapshot is durable. Rejects with:
   * - RSL_CLOSED if the replica is not running.
   * - RSL_OVERLOADED if 1,024 calls are pending.
   * - RSL_DIVERGED while the replica's state may be wrong.
   * - RSL_STORAGE_FULL or RSL_STORAGE_FAILED if the save fails. A failed save is not fatal.
   */
  saveNow(): Promise<SavedSnapshot>;
  /**
   * Downloads a member's snapshot that is newer than any local snapshot, and resolves once it is
   * durable. Resolves with undefined if no connected member has a newer snapshot, or if this
   * replica lacks the group's release. The snapshot is stored but not loaded. Concurrent calls
   * share one download. Rejects with RSL_UNREACHABLE after a minute without progress, with
   * RSL_SNAPSHOT_CORRUPT if the copy is bad, or with the errors of `saveNow`.
   */
  fetchNow(): Promise<SavedSnapshot | undefined>;
  /** Aborts any automatic save, and starts none unless a member cannot catch up without one. */
  pauseSaving(): void;
  /** Resumes automatic saves. A save that is due starts immediately. */
  resumeSaving(): void;
  /** True between `pauseSaving` and `resumeSaving`. */
  readonly isSavingPaused: boolean;
  /** The store's `location`, such as its directory. */
  readonly location: string | undefined;
  /**
   * Retains the log from `slot` on for an archiver, within `retainedLog` and while the disk has
   * room. Each call replaces the previous one, and a restart forgets it.
   */
  retainLogFrom(slot: Slot): void;
  /** The limits of `retainLogFrom`: `retainSlotsMax`, `retainBytesMax`, and how long it lasts. */
  readonly retainedLog: { readonly slots: number; readonly bytes: number; readonly ms: number };
  /** The complete, durable snapshots, newest first. Empty before the replica starts. */
  readonly list: readonly SnapshotMeta[];
  /** The operations in progress, at most one of each kind. */
  readonly operations: readonly SnapshotOperation[];
  /**
   * Opens a snapshot, for example to back it up while the replica runs. The reader works until it
   * is closed, even if the snapshot is deleted. Rejects with RSL_SNAPSHOT_GONE if the snapshot does
   * not exist, RSL_CLOSED if the replica is not running, or RSL_DIVERGED if the replica's state may
   * be wrong.
   */
  open(meta: SnapshotMeta): Promise<SnapshotReader>;
}

const optionNames: OptionNames<SnapshotsOptions> = {
  store: true,
  ...defaultSnapshotsOptions,
  followersOnly: true,
  onDiverged: true,
  onProgress: true,
};

/**
 * Enables snapshots: `startReplica({ snapshots: snapshots({ store }) })`. The replica periodically
 * saves its state, truncates its log, serves snapshots to peers, and fetches one if it falls too
 * far behind. The result serves one replica at a time, and can be reused after that one closes.
 *
 * Throws RSL_INVALID_OPTION for an invalid option.
 */
export function snapshots(options: SnapshotsOptions): Snapshots {
  checkOptionNames(options, optionNames, '', { ...defaultSaveOptions, ...defaultProtocolOptions });
  checkOptionValues(options);
  const { store } = options;
  const saveOptions = resolveSaveOptions(options);
  const impliedOptions = {
    ...(saveOptions.followersOnly ? leaderDownloadOptions(saveOptions) : {}),
    chunkBytes: chunkBytesAt(saveOptions.bytesPerSecondMax),
  };
  const protocolOptions = resolveProtocolOptions({ ...impliedOptions, ...options });
  checkNoDuplicateCore({ store });
  return new SnapshotsImpl(store, saveOptions, protocolOptions);
}

/**
 * With `followersOnly`, the leader downloads its followers' snapshots instead of saving its own.
 * Returns download intervals that match the save intervals. If `everySlots` is 0 (disabled),
 * downloads use its default value.
 */
const leaderDownloadOptions = ({
  everyBytes,
  everySlots,
}: SaveOptions): Partial<SnapshotProtocolOptions> => ({
  downloadAfterBytes: everyBytes,
  downloadAfterSlots: everySlots === 0 ? defaultSaveOptions.everySlots : everySlots,
});

/**
 * Returns a chunk size that a peer with the same rate limit sends within a second. If one chunk
 * took longer than `noSourceMs`, the download would time out again and again.
 */
const chunkBytesAt = (bytesPerSecondMax: number): number =>
  Math.min(defaultProtocolOptions.chunkBytes, Math.max(512, bytesPerSecondMax || Infinity));

/** A factory for the protocol's wrapper. Exported so that a worker thread can import it. */
export const snapshotsWorkerEntry = (
  options: SnapshotProtocolOptions,
): Factory<ProtocolWrapper> => ({
  coreModuleUrl,
  open: async ({ limits }) => createSnapshotWrapper(clampToLimits(options, limits)),
});

class SnapshotsImpl implements Snapshots {
  isSavingPaused = false;
  readonly retainedLog: Snapshots['retainedLog'];
  readonly wrapper: Factory<ProtocolWrapper>;
  readonly #store: Factory<SnapshotStore>;
  readonly #options: SaveOptions;
  #service: SnapshotService | undefined;

  constructor(
    store: Factory<SnapshotStore>,
    options: SaveOptions,
    protocol: SnapshotProtocolOptions,
  ) {
    const module = resolveWorkerModule('./remote.js', import.meta.url).href;
    this.#store = store;
    this.#options = options;
    const { retainArchiveMs, retainBytesMax, retainSlotsMax } = protocol;
    this.retainedLog = { slots: retainSlotsMax, bytes: retainBytesMax, ms: retainArchiveMs };
    this.wrapper = {
      ...snapshotsWorkerEntry(protocol),
      remote: { module, name: 'snapshotsWorkerEntry', options: protocol },
    };
  }

  findSnapshotSlot(context: OpenContext, group: GroupId): Promise<Slot> {
    return findSnapshotSlot(this.#store, context, group);
  }

  get location(): string | undefined {
    return this.#store.location;
  }

  get list(): readonly SnapshotMeta[] {
    return this.#service?.snapshots ?? [];
  }

  get operations(): readonly SnapshotOperation[] {
    return this.#service?.operations ?? [];
  }

  async saveNow(): Promise<SavedSnapshot> {
    return this.#runningService.saveNow();
  }

  async fetchNow(): Promise<SavedSnapshot | undefined> {
    return this.#runningService.fetchNow();
  }

  async open(meta: SnapshotMeta): Promise<SnapshotReader> {
    if (typeof meta?.digest !== 'string')
      throw new InvalidOptionError('meta', 'expected an item of `list`');
    return this.#runningService.open(meta);
  }

  retainLogFrom(slot: Slot): void {
    checkInteger('slot', slot, 1, Number.MAX_SAFE_INTEGER);
    this.#runningService.retainLogFrom(slot);
  }

  pauseSaving(): void {
    this.#runningService.pauseSaving();
    this.isSavingPaused = true;
  }

  resumeSaving(): void {
    this.#runningService.resumeSaving();
    this.isSavingPaused = false;
  }

  get #runningService(): SnapshotService {
    if (this.#service?.isRunning === true) return this.#service;
    throw new RslError('RSL_CLOSED', 'no running replica uses this snapshots()');
  }

  async openService(context: OpenContext): Promise<SnapshotService> {
    if (this.#service?.isRunning === true) {
      const reason = 'this snapshots() is in use by a running replica; create one per replica';
      throw new InvalidOptionError('snapshots', reason);
    }
    this.#service = new SnapshotService(await this.#store.open(context), this.#options, context);
    return this.#service;
  }
}
