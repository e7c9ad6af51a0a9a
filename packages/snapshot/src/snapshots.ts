import { ClosedError, InvalidOptionError } from '@rsl/core';
import type {
  ApplicationLayer,
  EngineLayer,
  Layer,
  Port,
  PortContext,
  SnapshotMeta,
  SnapshotReader,
  SnapshotStore,
} from '@rsl/core/protocol';
import { SnapshotService } from './service/snapshot-service.ts';
import {
  resolveSaveOptions,
  defaultSaveOptions,
  type SaveOptions,
} from './service/save-options.ts';
import type { SavedSnapshot } from './service/snapshot-saver.ts';
import { createSnapshotEngineLayer } from './protocol/engine-layer.ts';
import {
  resolveProtocolOptions,
  defaultProtocolOptions,
  type SnapshotProtocolOptions,
  clampToLimits,
} from './protocol/protocol-options.ts';
import { snapshotChannel } from './messages.ts';

/** All but `store` may be left out; docs/reference/limits.md has defaults and ranges. */
export interface SnapshotsOptions extends Partial<SaveOptions>, Partial<SnapshotProtocolOptions> {
  /** Where they live: `fileSnapshots(directory)`. */
  readonly store: Port<SnapshotStore>;
}

/** A layer for one replica, and the operator's hand on it. */
export interface Snapshots extends Layer {
  /**
   * Saves the state right behind the last executed slot, also while saving is stopped; resolves
   * once the snapshot is durable. RSL_CLOSED unless the replica runs; RSL_STORAGE_FULL and
   * RSL_STORAGE_FAILED, the replica goes on; RSL_OVERLOADED while 1,024 callers wait.
   */
  saveNow(): Promise<SavedSnapshot>;
  /** Nothing is saved by policy until it is allowed again; what is being saved is given up. */
  pauseSaving(): void;
  /** Undoes `pauseSaving`: what is due is saved at once. */
  resumeSaving(): void;
  /** The committed ones, the newest first; none before the replica runs. */
  readonly list: readonly SnapshotMeta[];
  /**
   * To copy one elsewhere while the replica runs: readable until it is closed, whatever becomes of
   * it here. RSL_SNAPSHOT_GONE, RSL_CLOSED.
   */
  open(meta: SnapshotMeta): Promise<SnapshotReader>;
}

/**
 * Saves the state of a replica now and then, cuts its log, gives its snapshots to others, and
 * fetches one when it is too far behind: for `startReplica({ layers: [snapshots({ … })] })`. One
 * for each replica; when that was closed it may be used for the next start.
 *
 * RSL_INVALID_OPTION for anything that cannot be meant.
 */
export function snapshots({ store, ...given }: SnapshotsOptions): Snapshots {
  if (typeof store !== 'object' || store === null) throw new InvalidOptionError('store', 'missing');
  const { keeper, layer } = split(given);
  const complete = resolveSaveOptions(keeper);
  const copies = complete.followersOnly ? copiesLike(complete) : {};
  return new OneReplicasSnapshots(store, complete, resolveProtocolOptions({ ...copies, ...layer }));
}

/** A leader that saves nothing copies as often as it would save. */
const copiesLike = ({ everyBytes, everySlots }: SaveOptions): Partial<SnapshotProtocolOptions> => ({
  copyAfterBytes: everyBytes,
  copyAfterSlots: everySlots === 0 ? defaultSaveOptions.everySlots : everySlots,
});

/** The engine's half on another thread; see `Port.remote`. */
export const remoteSnapshots = (options: SnapshotProtocolOptions): Port<EngineLayer> => ({
  open: async ({ limits }) => createSnapshotEngineLayer(clampToLimits(options, limits)),
});

class OneReplicasSnapshots implements Snapshots {
  readonly name = 'snapshots';
  readonly channel = snapshotChannel;
  readonly engine: Port<EngineLayer>;
  readonly application: Port<ApplicationLayer>;
  readonly #store: Port<SnapshotStore>;
  readonly #options: SaveOptions;
  #keeper: SnapshotService | undefined;

  constructor(store: Port<SnapshotStore>, options: SaveOptions, layer: SnapshotProtocolOptions) {
    const file = import.meta.url.endsWith('.ts') ? './index.ts' : './index.js';
    const module = new URL(file, import.meta.url).href;
    this.#store = store;
    this.#options = options;
    this.engine = {
      ...remoteSnapshots(layer),
      remote: { module, name: 'remoteSnapshots', options: layer },
    };
    this.application = { open: (context) => this.#open(context) };
  }

  get list(): readonly SnapshotMeta[] {
    return this.#keeper?.snapshots ?? [];
  }

  async saveNow(): Promise<SavedSnapshot> {
    return this.#running.saveNow();
  }

  async open(meta: SnapshotMeta): Promise<SnapshotReader> {
    return this.#running.open(meta);
  }

  pauseSaving(): void {
    this.#running.pauseSaving();
  }

  resumeSaving(): void {
    this.#running.resumeSaving();
  }

  get #running(): SnapshotService {
    if (this.#keeper?.isRunning === true) return this.#keeper;
    throw new ClosedError('the replica of these snapshots does not run');
  }

  async #open(context: PortContext): Promise<ApplicationLayer> {
    if (this.#keeper?.isRunning === true) {
      const why = 'these snapshots are another replica’s, which runs; each needs its own';
      throw new InvalidOptionError('layers', why);
    }
    this.#keeper = new SnapshotService(await this.#store.open(context), this.#options, context);
    return this.#keeper;
  }
}

/** Each option has one of the two halves as its own. */
function split(given: Omit<SnapshotsOptions, 'store'>): {
  keeper: Partial<SaveOptions>;
  layer: Partial<SnapshotProtocolOptions>;
} {
  const keeper: Record<string, unknown> = {};
  const layer: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(given)) {
    if (Object.hasOwn(defaultProtocolOptions, name)) layer[name] = value;
    else if (Object.hasOwn(keeperNames, name)) keeper[name] = value;
    else throw new InvalidOptionError(name, 'is no such option');
  }
  return { keeper, layer };
}

const keeperNames = {
  ...defaultSaveOptions,
  followersOnly: false,
  onDiverged: 'stop',
  onProgress: undefined,
};
