/** The files of a shared log while it is open: whose records are in it, and who may append. */
import { ensures } from '@rsl/contracts';
import { OverloadedError, type RslError, StorageError } from '@rsl/core';
import type { PortContext, StoreId } from '@rsl/core/protocol';
import { prepareDirectory, toStorageError } from '../format/directory.ts';
import type { TestOverrides } from '../file-log-store.ts';
import { groupBytesMax } from '../write/errors.ts';
import { createFileSystem } from '../format/file-system.ts';
import { lockDirectory } from '@rsl/storage/directory-lock';
import { generateStoreId } from '@rsl/storage';
import {
  closeLogComponents,
  openLogComponents,
  type LogComponents,
} from '../write/log-components.ts';
import type { ResolvedOptions } from '../options.ts';
import { type EncodedGroup, type FileRecord, buildAppendGroup } from '../format/record.ts';
import { planRenewal } from '../write/renewal.ts';
import { CopyForward } from './copy-forward.ts';
import type { Owner } from './owner.ts';
import { type OwnerEntry, sharedIdentity } from '../format/shared-record.ts';
import { SharedLogState } from './shared-log-state.ts';

/** Each segment repeats what must outlive older ones, about a kilobyte for each group. */
export const groupsMax = 4096;

export class SharedStorage {
  readonly directory: string;
  readonly options: ResolvedOptions;
  readonly state: SharedLogState;
  readonly #parts: LogComponents<SharedLogState>;
  readonly #copying: CopyForward;
  readonly #taken = new Set<string>();
  #nextOwner: number;
  #creating = 0;

  private constructor(
    parts: LogComponents<SharedLogState>,
    options: ResolvedOptions,
    look: { run(this: void): void },
  ) {
    const { state, groupSync, context } = parts;
    this.directory = parts.directory;
    this.options = options;
    this.state = state;
    this.#parts = parts;
    this.#nextOwner = state.nextOwnerNumber;
    this.#copying = new CopyForward({
      state,
      groupSync,
      logger: context.logger,
      segmentBytes: options.segmentBytes,
      isLowOnSpace: () => this.#freeBytes() < 2 * options.segmentBytes,
    });
    look.run = () => this.#copying.startIfDue();
  }

  static async open(
    directory: string,
    options: ResolvedOptions,
    context: PortContext,
    { files: given, writer }: TestOverrides = {},
  ): Promise<SharedStorage> {
    const files = given ?? createFileSystem(options.sync === 'none' ? 'none' : 'durable');
    prepareDirectory(directory, files);
    const lock = await lockDirectory(directory);
    const look = { run: () => {} };
    try {
      const parts = await openLogComponents({
        directory,
        // One group's haste stops nobody: what waits is bounded where it is appended.
        options: { ...options, waitingBytesMax: Number.MAX_SAFE_INTEGER },
        context: { ...context, ...sharedIdentity },
        files,
        lock,
        writer,
        createState: (store: StoreId) => new SharedLogState(store),
        onWritten: () => look.run(),
      });
      const medium = new SharedStorage(parts, options, look);
      await medium.#noteCopied().catch(async (error: unknown) => {
        await closeLogComponents(medium.#parts);
        throw error;
      });
      return medium;
    } catch (error) {
      await lock.release();
      throw toStorageError(directory, error);
    }
  }

  /** Of the files; whether they were copied since a group's store was made, its owner knows. */
  get isOnOtherDevice(): boolean {
    return this.#parts.copied === 'device';
  }

  /** Who has its records under this name; drawn and durable if nobody has (S8). */
  async acquireOwner(
    context: PortContext,
  ): Promise<{ readonly owner: Owner; readonly created: boolean }> {
    const { group, self } = context;
    if (this.#taken.has(group)) throw inUse(this.directory, group);
    this.#taken.add(group);
    try {
      const known = this.state.ownerOf(group);
      if (known === undefined) return { owner: await this.#create(context), created: true };
      if (known.replica !== self) throw isOfOther(this.directory, known, self);
      return { owner: known, created: false };
    } catch (error) {
      this.#taken.delete(group);
      throw error;
    }
  }

  releaseOwner({ group }: Owner): void {
    this.#taken.delete(group);
  }

  append(group: EncodedGroup, done: (error?: RslError) => void): void {
    this.#copying.noteActivity();
    this.#parts.groupSync.append(group, done);
  }

  /** There is no room for another append of this size (S5): what copying forward needs is kept. */
  checkCapacity(bytes: number): RslError | undefined {
    const { segmentBytes, waitingBytesMax } = this.options;
    const { groupSync, pool } = this.#parts;
    const { waitingBytes, failure } = groupSync;
    if (failure !== undefined) return undefined;
    if (bytes > groupBytesMax) {
      return this.#full(`an append of ${bytes} bytes is larger than ${groupBytesMax}`);
    }
    if (waitingBytes + bytes > waitingBytesMax) {
      return this.#full(`${waitingBytes} bytes wait, and ${bytes} more exceed waitingBytesMax`);
    }
    // The usual case, without looking at every segment: the one that is ready is kept.
    if (pool.hasSpare && groupSync.segmentFreeBytes >= bytes) return undefined;
    const freeBytes = this.#freeBytes();
    if (freeBytes - bytes >= segmentBytes) return undefined;
    this.#copying.startIfDue();
    return this.#full(`${freeBytes} bytes are left, and a segment of them is for copying forward`);
  }

  truncate(owner: Owner, before: number): void {
    this.state.truncate(owner, before);
    this.#copying.noteActivity();
    this.#parts.groupSync.onTruncate();
  }

  /** For one more append of any group. */
  get bytesFree(): number {
    this.#parts.diskMonitor.pollIfDue();
    this.#copying.noteActivity();
    this.#copying.startIfDue();
    // Each replica bounds what it lets wait, and knows nothing of the others: they all hold on
    // before it is too much for the log, which would refuse, and so stop, every one of them.
    if (this.#parts.groupSync.waitingBytes > this.options.waitingBytesMax / 2) return 0;
    return Math.max(0, this.#freeBytes() - this.options.segmentBytes);
  }

  async close(): Promise<void> {
    await this.#copying.stop();
    await this.#parts.groupSync.drain();
    try {
      await closeLogComponents(this.#parts);
    } finally {
      await this.#parts.lock.release();
    }
  }

  /** What is allocated already, and whole segments of what the medium and the user leave. */
  #freeBytes(): number {
    const { options, pool, diskMonitor, groupSync } = this.#parts;
    const canBeTaken = Math.min(diskMonitor.freeBytes, pool.remainingQuotaBytes);
    const segments = canBeTaken - (canBeTaken % options.segmentBytes);
    return groupSync.segmentFreeBytes + pool.bytesUsed + segments;
  }

  async #create({ group, self, random }: PortContext): Promise<Owner> {
    if (this.state.owners.size + this.#creating >= groupsMax) throw tooMany(this.directory);
    const number = this.#nextOwner++;
    const entry: OwnerEntry = {
      group,
      replica: self,
      store: generateStoreId(random),
      firstSlot: 1,
      position: 0,
      copied: false,
    };
    this.#creating += 1;
    try {
      await this.#say([{ number, entry }]);
    } finally {
      this.#creating -= 1;
    }
    const owner = this.state.owners.get(number);
    ensures(() => owner !== undefined, 'file-12 a store that was made is known');
    return owner as Owner;
  }

  /**
   * Files that were copied are so for each group until its store is renewed, however often they
   * are opened; so each is told durably, and then the files begin another life (S2a).
   */
  async #noteCopied(): Promise<void> {
    const { copied, options, groupSync, directory, context, state } = this.#parts;
    if (copied !== 'files' && !options.moved) return;
    const isCopied = copied === 'files';
    const owners = [...state.owners.values()].filter((owner) => owner.copied !== isCopied);
    await this.#say(
      owners.map(({ number, entry }) => ({ number, entry: { ...entry, copied: isCopied } })),
    );
    if (!isCopied) return;
    await new Promise<void>((resolve, reject) => {
      groupSync.renew(
        () => planRenewal(directory, context, state),
        (error) => (error === undefined ? resolve() : reject(error)),
      );
    });
  }

  /** Durably, in one append. */
  #say(entries: readonly { readonly number: number; readonly entry: OwnerEntry }[]): Promise<void> {
    const group = buildAppendGroup(
      entries.map(({ entry }): FileRecord => ({ kind: 'owner', owner: entry })),
      entries.map(({ number }) => number),
    );
    return new Promise((resolve, reject) => {
      this.append(group, (error) => (error === undefined ? resolve() : reject(error)));
    });
  }

  #full(why: string): RslError {
    const advice = 'make room on the medium, raise storeBytesMax, or truncate the log';
    return new StorageError('RSL_STORAGE_FULL', `${this.directory}: ${why}; ${advice}`);
  }
}

function tooMany(directory: string): RslError {
  const what = `${directory} has the logs of ${groupsMax} groups, and takes no more`;
  const cause = new OverloadedError('groupsMax', what);
  return new StorageError('RSL_STORAGE_FULL', `${what}; use another directory`, { cause });
}

function inUse(directory: string, group: string): RslError {
  const what = `the log of ${JSON.stringify(group)} is open in this process`;
  const advice = 'close it, or use another directory';
  return new StorageError('RSL_STORAGE_LOCKED', `${directory}: ${what}; ${advice}`);
}

function isOfOther(directory: string, { group, replica }: Owner, self: number): RslError {
  const whose = `the log of ${JSON.stringify(group)} belongs to replica ${replica}, not ${self}`;
  const advice = 'give each replica its own directory';
  return new StorageError('RSL_WRONG_STORE', `${directory}: ${whose}; ${advice}`);
}
