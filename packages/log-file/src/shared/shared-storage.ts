/**
 * Manages the segments (fixed-size files) of a log shared by many Paxos groups, and rejects appends
 * when space runs out. The replica that wrote a record is called the record's *owner*.
 */
import { ensures } from '@rsl/contracts';
import { OverloadedError, RslError, type StoreId } from '@rsl/core';
import type { OpenContext, ProcessContext } from '@rsl/core/protocol';
import { diskFullAdvice, appendBytesMax } from '../write/errors.ts';
import type { LogComponents, TestOverrides } from '../write/log-components.ts';
import { closeLogComponents, lockAndOpen, openLogComponents } from '../write/log-components.ts';
import type { ResolvedOptions } from '../options.ts';
import { type WriteGroup, type FileRecord, buildWriteGroup } from '../format/record.ts';
import { planStoreIdChange } from '../write/store-id-change.ts';
import type { ShortageWaiter } from '../write/shortage-waiter.ts';
import { Compactor } from './compactor.ts';
import { generateOwnerStoreId } from './owner-store-id.ts';
import type { RecordOwner } from './record-owner.ts';
import { type OwnerEntry, sharedIdentity } from '../format/shared-record.ts';
import { SharedLogState } from './shared-log-state.ts';
import { ioProgressOf } from '../write/log-components.ts';
import type { IoProgress } from '../write/writer.ts';

/** Limited because each segment starts with about 1 KiB of metadata per group. */
const groupsMax = 4096;
/** A record header has 32 bits for its owner. */
const ownerIdMax = 2 ** 32 - 1;

/**
 * A write answers the probes of all groups for this long, so that their cost does not grow with the
 * number of groups. It is shorter than the interval between the probes of one group.
 */
const probeReuseMs = 1_500;

export class SharedStorage {
  readonly directory: string;
  readonly options: ResolvedOptions;
  readonly state: SharedLogState;
  readonly #components: LogComponents<SharedLogState>;
  readonly #compactor: Compactor;
  /** The groups that are open or being deleted. */
  readonly #openGroups = new Set<string>();
  /** The space that each open group wants left on the volume for its next snapshot. */
  readonly #headroomBytesByGroup = new Map<string, number>();
  #nextOwnerId: number;
  #pendingOwnerCount = 0;

  private constructor(components: LogComponents<SharedLogState>, options: ResolvedOptions) {
    const { state, appender, context, pool } = components;
    // Compaction must start before free space falls to `logReserveBytes`, at which point replicas
    // refuse commands. Ignore that setting if it exceeds the maximum size of the whole log.
    const { logReserveBytes } = context.limits;
    const reserveBytes = logReserveBytes <= options.storeBytesMax ? logReserveBytes : 0;
    this.directory = components.directory;
    this.options = options;
    this.state = state;
    this.#components = components;
    this.#nextOwnerId = state.highestOwnerId + 1;
    this.#compactor = new Compactor({
      state,
      appender,
      shortageWaiter: components.shortageWaiter,
      logger: context.logger,
      get segmentBytes() {
        return pool.preferredSegmentBytes;
      },
      isLowOnSpace: () => pool.bytesFree < 2 * (this.#compactionBytes + reserveBytes),
    });
  }

  static open(
    directory: string,
    options: ResolvedOptions,
    context: ProcessContext,
    overrides: TestOverrides = {},
  ): Promise<SharedStorage> {
    return lockAndOpen(directory, options, overrides, async (locked) => {
      let storage: SharedStorage | undefined = undefined;
      const components = await openLogComponents({
        ...locked,
        // Disable the appender's limit, because exceeding it would stop all groups. `checkCapacity`
        // enforces `waitingBytesMax` instead, by rejecting appends.
        options: { ...options, waitingBytesMax: Number.MAX_SAFE_INTEGER },
        context: { ...context, ...sharedIdentity },
        createState: (store: StoreId) => new SharedLogState(store),
        onChanged: () => {
          if (storage !== undefined) storage.#compactor.startIfDue();
        },
      });
      storage = new SharedStorage(components, options);
      await storage.#recordCopyStatus().catch(async (error: unknown) => {
        await closeLogComponents(components);
        throw error;
      });
      return storage;
    });
  }

  /** True if the only sign that the files were copied is a change in their disk's device number. */
  get isOnOtherDevice(): boolean {
    return this.#components.copyStatus === 'device-changed';
  }

  /** Marks the group's log as open and returns its owner, which is created durably on first use. */
  async acquireGroup(context: OpenContext): Promise<{ owner: RecordOwner; created: boolean }> {
    const { group, self } = context;
    // A new group needs a write, and a closed one counts as open until its last write has ended.
    if (this.#openGroups.has(group) || !this.state.ownerOf(group)) this.#checkDiskIsNotFull();
    if (this.#openGroups.has(group)) throw alreadyOpenError(this.directory, group);
    this.#openGroups.add(group);
    try {
      const existing = this.state.ownerOf(group);
      if (existing === undefined) return { owner: await this.#createOwner(context), created: true };
      if (existing.replica !== self) throw wrongReplicaError(this.directory, existing, self);
      return { owner: existing, created: false };
    } catch (error) {
      this.#openGroups.delete(group);
      throw error;
    }
  }

  /**
   * Durably deletes the group's records with one record, which may use the space that is reserved
   * for compaction. Returns false if the log has no such group.
   */
  async deleteGroup(group: string): Promise<boolean> {
    if (this.state.ownerOf(group) !== undefined) this.#checkDiskIsNotFull();
    if (this.#openGroups.has(group)) throw alreadyOpenError(this.directory, group);
    const owner = this.state.ownerOf(group);
    if (owner === undefined) return false;
    this.#openGroups.add(group);
    owner.isDeleted = true;
    try {
      await this.appendAsync(buildWriteGroup([{ kind: 'owner-deleted' }], owner.id));
    } catch (error) {
      owner.isDeleted = false;
      throw error;
    } finally {
      this.#openGroups.delete(group);
    }
    this.#components.pool.releaseExtraSpares(this.state.current.sequence);
    this.#compactor.onGroupDeleted();
    return true;
  }

  /** The error that has stopped the log for all groups, if any. */
  get failure(): RslError | undefined {
    return this.#components.appender.failure;
  }

  releaseGroup({ group }: RecordOwner): void {
    this.#openGroups.delete(group);
    if (this.#headroomBytesByGroup.delete(group)) this.#updateHeadroom();
  }

  append(writeGroup: WriteGroup, done: (error?: RslError) => void): void {
    this.#compactor.noteActivity();
    this.#components.appender.append(writeGroup, done);
  }

  probe(done: (error?: RslError) => void, mayReuseWrite: boolean): void {
    this.#components.appender.probe(done, mayReuseWrite ? probeReuseMs : 0);
  }

  ioProgress(): IoProgress {
    return ioProgressOf(this.#components);
  }

  appendAsync(writeGroup: WriteGroup): Promise<void> {
    return new Promise((resolve, reject) => {
      this.append(writeGroup, (error) => (error === undefined ? resolve() : reject(error)));
    });
  }

  /**
   * Returns an error if an append of `bytes` must be rejected, for example because it would use the
   * space reserved for compaction.
   */
  checkCapacity(bytes: number): RslError | undefined {
    const { waitingBytesMax } = this.options;
    const compactionBytes = this.#compactionBytes;
    const { appender, pool } = this.#components;
    if (appender.failure !== undefined) return undefined; // The append will report the failure.
    if (bytes > appendBytesMax) {
      return this.#fullError(`an append of ${bytes} bytes exceeds the limit of ${appendBytesMax}`);
    }
    // Limit the total pending bytes here, because each replica limits only its own appends.
    if (appender.waitingBytes > waitingBytesMax)
      return this.#fullError(`${appender.waitingBytes} pending bytes exceed waitingBytesMax`);
    // Fast path: the append fits in the current segment, and the spare (preallocated) segments
    // provide the space that compaction needs.
    if (pool.spareBytes >= compactionBytes && appender.segmentFreeBytes >= bytes) return undefined;
    // Count the disk's free space even if the last segment allocation failed (`pool.bytesFree` does
    // not). Otherwise appends would still be rejected after space had been freed.
    const freeBytes = pool.estimatedBytesFree;
    if (freeBytes - bytes >= compactionBytes) return undefined;
    this.#compactor.startIfDue();
    return this.#fullError(`only ${freeBytes} bytes are free, and compaction needs one segment`);
  }

  truncate(owner: RecordOwner, before: number): void {
    this.state.truncate(owner, before);
    this.#compactor.noteActivity();
    this.#components.appender.scheduleTruncationWrite();
  }

  /** The space available for appends, shared by all groups. */
  get bytesFree(): number {
    const { diskMonitor, pool } = this.#components;
    diskMonitor.pollIfDue(pool.isVolumeLowOnSpace);
    this.#compactor.noteActivity();
    this.#compactor.startIfDue();
    if (this.shortageWaiter.isDiskFull) return 0;
    return Math.max(0, pool.bytesFree - this.#compactionBytes);
  }

  /**
   * Records the space that `group` needs for its next snapshot. The log leaves room only for the
   * largest request, so groups that save at the same time may have to retry.
   */
  leaveSpaceForSnapshots({ group }: RecordOwner, volume: string, bytes: number): void {
    if (volume !== this.#components.volume) return;
    this.#headroomBytesByGroup.set(group, bytes);
    this.#updateHeadroom();
    this.#components.appender.retryBackgroundWork();
  }

  #updateHeadroom(): void {
    this.#components.pool.setHeadroom(Math.max(0, ...this.#headroomBytesByGroup.values()));
  }

  get shortageWaiter(): ShortageWaiter {
    return this.#components.shortageWaiter;
  }

  async close(): Promise<void> {
    this.shortageWaiter.stop();
    await this.#compactor.stop();
    await this.#components.appender.drain();
    try {
      await closeLogComponents(this.#components);
    } finally {
      await this.#components.lock.release();
    }
  }

  /**
   * The space that compaction needs: the size of the oldest segment or of a new segment, whichever
   * is larger.
   */
  get #compactionBytes(): number {
    // A large append can create a segment above the configured size. Do not reserve the excess.
    const oldestBytes = Math.min(this.state.segments[0]?.size ?? 0, this.options.segmentBytes);
    return Math.max(oldestBytes, this.#components.pool.preferredSegmentBytes);
  }

  async #createOwner({ group, self, random }: OpenContext): Promise<RecordOwner> {
    if (this.state.owners.size + this.#pendingOwnerCount >= groupsMax)
      throw tooManyGroupsError(this.directory);
    if (this.#nextOwnerId > ownerIdMax) {
      const problem = `${ownerIdMax} groups have been created in ${this.directory}`;
      throw new RslError('RSL_STORAGE_FULL', `${problem}; create new ones on another host`);
    }
    const id = this.#nextOwnerId++;
    const entry: OwnerEntry = {
      group,
      replica: self,
      store: generateOwnerStoreId(this.state.store, group, random),
      firstSlot: 1,
      position: 0,
      copied: false,
    };
    this.#pendingOwnerCount += 1;
    try {
      await this.#appendOwners([{ id, entry }]);
    } finally {
      this.#pendingOwnerCount -= 1;
    }
    const owner = this.state.owners.get(id);
    ensures(() => owner !== undefined, 'file-12: a created owner is registered');
    return owner as RecordOwner;
  }

  /**
   * If the files were copied:
   * 1. Sets a durable `copied` flag on every owner. The flag stays set until that replica gets a
   *    new identity as an acceptor.
   * 2. Changes the shared log's store ID, so that the next open does not detect the same copy.
   *
   * With the `moved` option, clears the flags instead.
   */
  async #recordCopyStatus(): Promise<void> {
    const { copyStatus, options, appender, directory, context, state } = this.#components;
    const isCopied = copyStatus === 'copied';
    if (!isCopied && !options.moved) return;
    const owners = [...state.owners.values()].filter((owner) => owner.copied !== isCopied);
    await this.#appendOwners(
      owners.map(({ id, entry }) => ({ id, entry: { ...entry, copied: isCopied } })),
    );
    if (!isCopied) return;
    await new Promise<void>((resolve, reject) => {
      appender.changeStoreId(
        () => planStoreIdChange(directory, context, state),
        (error) => (error === undefined ? resolve() : reject(error)),
      );
    });
  }

  /** Atomically appends `owner` records, each of which describes one replica. */
  #appendOwners(
    entries: readonly { readonly id: number; readonly entry: OwnerEntry }[],
  ): Promise<void> {
    const records = entries.map(({ entry }): FileRecord => ({ kind: 'owner', owner: entry }));
    const ids = entries.map(({ id }) => id);
    return this.appendAsync(buildWriteGroup(records, ids));
  }

  #checkDiskIsNotFull(): void {
    if (this.shortageWaiter.isDiskFull) throw this.#fullError('a write is waiting for space');
  }

  #fullError(reason: string): RslError {
    return new RslError('RSL_STORAGE_FULL', `${this.directory}: ${reason}; ${diskFullAdvice}`);
  }
}

function tooManyGroupsError(directory: string): RslError {
  const problem = `${directory} already holds the maximum of ${groupsMax} groups`;
  const cause = new OverloadedError('groupsMax', problem);
  return new RslError('RSL_STORAGE_FULL', `${problem}; create new ones on another host`, {
    cause,
  });
}

function alreadyOpenError(directory: string, group: string): RslError {
  const problem = `the log of ${JSON.stringify(group)} is already open in this process`;
  const advice = 'close it first';
  return new RslError('RSL_STORAGE_LOCKED', `${directory}: ${problem}; ${advice}`);
}

function wrongReplicaError(
  directory: string,
  { group, replica }: RecordOwner,
  self: number,
): RslError {
  const problem = `the log of ${JSON.stringify(group)} belongs to replica ${replica}, not ${self}`;
  const advice = 'give each replica its own directory';
  return new RslError('RSL_WRONG_STORE', `${directory}: ${problem}; ${advice}`);
}
