/** The LogStore of one replica group in a shared log. */
import { requires } from '@rsl/contracts';
import { ClosedError, CorruptionError, LogTruncatedError, type RslError } from '@rsl/core';
import type {
  LogInfo,
  LogRecord,
  LogStore,
  PortContext,
  Slot,
  StoredValue,
  StoreId,
} from '@rsl/core/protocol';
import { generateStoreId } from '@rsl/storage';
import { type LocatedValue, coalesceReads, readChunk } from '../read/log-reader.ts';
import { type EncodedGroup, buildAppendGroup } from '../format/record.ts';
import type { Owner } from './owner.ts';
import type { SharedStorage } from './shared-storage.ts';
import { withPinnedSegments } from '../read/segment.ts';
import { replayOwnerRecords } from './replay-owner.ts';

type Done = (error?: RslError) => void;

const modes = {
  thread: 'shared file, O_DSYNC, writer thread',
  inline: 'shared file, O_DSYNC, calling thread',
  none: 'shared file, not synced',
} as const;

const nothing = buildAppendGroup([]);

export interface GroupLogContext {
  readonly storage: SharedStorage;
  readonly owner: Owner;
  readonly created: boolean;
  readonly context: PortContext;
  /** The medium is not needed any more. */
  readonly release: () => Promise<void>;
}

export class GroupLog implements LogStore {
  readonly #parts: GroupLogContext;
  readonly #medium: SharedStorage;
  readonly #owner: Owner;
  /** The position at the opening. */
  readonly #found: number;
  /** An append was refused, and its caller does not know yet: so are all behind it (P2). */
  #refusal: RslError | undefined;
  /** It was cut since the last append. */
  #isCut = false;
  #closing: Promise<void> | undefined;

  constructor(parts: GroupLogContext) {
    this.#parts = parts;
    this.#medium = parts.storage;
    this.#owner = parts.owner;
    this.#found = parts.owner.position;
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    await replayOwnerRecords(this.#medium.state, this.#owner, visit);
    return { ...this.info(), position: this.#found };
  }

  append(records: readonly LogRecord[], done: Done): void {
    if (this.#closing !== undefined) {
      queueMicrotask(() => done(closed()));
      return;
    }
    const group = this.#groupOf(records);
    if (records.length > 0) this.#refusal ??= this.#medium.checkCapacity(group.bytes);
    const refusal = this.#refusal;
    if (refusal !== undefined) {
      // It waits for its turn to be refused.
      this.#medium.append(nothing, (error) => {
        if (this.#refusal === refusal) this.#refusal = undefined;
        done(error ?? refusal);
      });
      return;
    }
    if (records.length > 0) this.#isCut = false;
    const { pending } = this.#owner;
    pending.push(records);
    this.#medium.append(group, (error) => {
      const ended = pending.shift();
      requires(() => ended === records, 'file-13 appends of a group end in call order');
      done(error);
    });
  }

  /** What follows a cut brings it along: it may know slots to be decided that were cut (P11). */
  #groupOf(records: readonly LogRecord[]): EncodedGroup {
    const { requestedFirstSlot: slot, number } = this.#owner;
    if (!this.#isCut || records.length === 0) return buildAppendGroup(records, number);
    return buildAppendGroup([{ kind: 'first-slot', slot }, ...records], number);
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    requires(
      () => Number.isSafeInteger(from) && Number.isSafeInteger(to),
      'file-14 a range of slots',
    );
    if (this.#closing !== undefined) throw closed();
    const { requestedFirstSlot } = this.#owner;
    if (from < requestedFirstSlot) throw new LogTruncatedError(from, requestedFirstSlot);
    const found = this.#find(from, to, bytesMax);
    const segments = new Set(found.map(({ segment }) => segment));
    return withPinnedSegments([...segments], async () => {
      const values: StoredValue[] = [];
      for (const piece of coalesceReads(found)) values.push(...(await readChunk(piece)));
      return values;
    });
  }

  #find(from: Slot, to: Slot, bytesMax: number): LocatedValue[] {
    const { state, directory } = this.#medium;
    const { index, lost } = this.#owner;
    const found: LocatedValue[] = [];
    let bytes = 0;
    for (let slot = from; slot <= to; slot++) {
      const location = index.find(slot);
      // An older vote never stands in for a lost one (S3).
      if (lost.isDamaged(slot)) {
        const file = location === undefined ? directory : state.segmentAt(location.segment).file;
        throw new CorruptionError(file, location?.offset ?? 0, `the value of slot ${slot} is lost`);
      }
      if (location === undefined) break;
      bytes += location.length;
      if (found.length > 0 && bytes > bytesMax) break;
      found.push({ segment: state.segmentAt(location.segment), location });
    }
    return found;
  }

  truncate(before: Slot): void {
    requires(() => Number.isSafeInteger(before), 'file-15 truncation is before a slot');
    if (before <= this.#owner.requestedFirstSlot) return;
    this.#isCut = true;
    this.#medium.truncate(this.#owner, before);
  }

  /**
   * Takes a new store id, durably before it resolves (S2): one record in the log says so. Appends
   * called earlier complete first, later ones are of the new store.
   */
  async renew(): Promise<StoreId> {
    if (this.#closing !== undefined) throw closed();
    const owner = this.#owner;
    const store = generateStoreId(this.#parts.context.random);
    const entry = { ...owner.entry, store, copied: false };
    owner.isRenewing = true;
    try {
      await this.#appended(buildAppendGroup([{ kind: 'owner', owner: entry }], owner.number));
    } finally {
      owner.isRenewing = false;
    }
    return owner.store;
  }

  info(): LogInfo {
    const { created } = this.#parts;
    const { store, requestedFirstSlot, lastSlot, bytes, position, copied, lost } = this.#owner;
    const { bytesFree, options, isOnOtherDevice } = this.#medium;
    return {
      store,
      created,
      firstSlot: requestedFirstSlot,
      lastSlot,
      bytesUsed: bytes,
      bytesFree,
      damaged: lost.damagedSlots(requestedFirstSlot),
      position,
      copied: copied ? 'files' : isOnOtherDevice ? 'device' : 'no',
      mode: modes[options.sync],
    };
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  /** Whoever opens it again finds everything that was asked for. */
  async #close(): Promise<void> {
    const owner = this.#owner;
    try {
      await this.#appended(nothing);
      const slot = owner.requestedFirstSlot;
      if (slot > owner.firstSlot) {
        await this.#appended(buildAppendGroup([{ kind: 'first-slot', slot }], owner.number));
      }
    } catch {
      // A log that has failed or is full says so to whoever appends.
    }
    this.#medium.releaseOwner(owner);
    await this.#parts.release();
  }

  #appended(group: ReturnType<typeof buildAppendGroup>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#medium.append(group, (error) => (error === undefined ? resolve() : reject(error)));
    });
  }
}

const closed = () => new ClosedError('the log is closed; open it again');
