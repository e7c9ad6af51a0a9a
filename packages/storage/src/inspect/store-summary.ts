/** Summarizes one replica's records for inspection. Unlike LogState, it builds no slot index. */
import type { Ballot, LogRecord, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import { applyMigration } from '@rsl/core/internal';
import { LostValues } from '../lost-values.ts';
import { MetadataRecords } from '../metadata-records.ts';
import type { OwnerEntry } from './stored-types.ts';
import type { InspectedStore } from './report.ts';

/**
 * The slots in which a first scan of the log found a corrupt (*lost*) value. A second scan looks
 * for intact copies of those values.
 */
export type LostSlots = ReadonlySet<Slot>;

export class StoreSummary {
  readonly group: string;
  readonly replica: ReplicaId;
  store: StoreId; // The random ID that identifies the replica as an acceptor.
  firstSlot: Slot;
  /** The sequence number of the replica's last write group (the records of one atomic append). */
  position: number;
  #wereFilesCopied: boolean;
  readonly #metadata = new MetadataRecords();
  readonly #losses = new LostValues();
  readonly #lostInFirstScan: LostSlots;
  /**
   * For each slot in `#lostInFirstScan`, the ballots of its intact records. A decided value is
   * listed as undefined.
   */
  readonly #intactBallots = new Map<Slot, (Ballot | undefined)[]>();
  lostTail: InspectedStore['lostTail'];
  #voteCount = 0;
  #decidedCount = 0;
  #lastVoteSlot: Slot = 0;
  #lastDecidedSlot: Slot = 0;

  constructor(entry: OwnerEntry, lostInFirstScan: LostSlots) {
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.firstSlot = entry.firstSlot;
    this.position = entry.position;
    this.#wereFilesCopied = entry.copied;
    this.#lostInFirstScan = lostInFirstScan;
  }

  /**
   * Applies a vote, or a decided value if `ballot` is undefined. A vote also raises the promise,
   * unless `skipsPromise` is set. Set it for a vote that may predate the current store ID, so that
   * the vote cannot restore a promise that `applyStoreId` has discarded.
   */
  applyValue(
    slot: Slot,
    ballot: Ballot | undefined,
    skipsPromise: boolean,
    isCorrupt: boolean,
  ): void {
    if (ballot === undefined) {
      this.#decidedCount += 1;
      this.#lastDecidedSlot = Math.max(this.#lastDecidedSlot, slot);
    } else {
      this.#voteCount += 1;
      this.#lastVoteSlot = Math.max(this.#lastVoteSlot, slot);
      if (!skipsPromise) this.#metadata.raisePromise(ballot);
    }
    if (isCorrupt) this.#losses.markLost(slot, ballot);
    else this.#recordIntact(slot, ballot);
  }

  #recordIntact(slot: Slot, ballot: Ballot | undefined): void {
    this.#losses.markIntact(slot, ballot);
    if (!this.#lostInFirstScan.has(slot)) return;
    this.#intactBallots.set(slot, [...(this.#intactBallots.get(slot) ?? []), ballot]);
  }

  /** Applies a record that compaction wrote in place of a corrupt vote or decided value. */
  applyLostValuePlaceholder(slot: Slot, ballot: Ballot | undefined): void {
    if (ballot === undefined) this.#lastDecidedSlot = Math.max(this.#lastDecidedSlot, slot);
    else this.#lastVoteSlot = Math.max(this.#lastVoteSlot, slot);
    this.#losses.markLost(slot, ballot);
  }

  applyMetadataRecord(record: LogRecord): void {
    this.#metadata.apply(record);
  }

  /** Applies an `owner` record, which describes this replica in a log that several groups share. */
  applyOwnerEntry({ store, copied, position, firstSlot }: OwnerEntry): void {
    this.applyStoreId(store);
    this.#wereFilesCopied = copied;
    this.position = Math.max(this.position, position);
    this.applyTruncation(firstSlot);
  }

  applyTruncation(before: Slot): void {
    this.firstSlot = Math.max(this.firstSlot, before);
  }

  /** Sets the store ID. A new ID discards the promise and any votes not known to be decided. */
  applyStoreId(store: StoreId): void {
    if (store === this.store) return;
    this.store = store;
    const { decidedThrough } = this.#metadata;
    this.#lastVoteSlot = Math.min(this.#lastVoteSlot, decidedThrough);
    this.lostTail = undefined;
    this.#metadata.clearPromise();
    this.#losses.dropVotesAbove(decidedThrough);
    for (const [slot, ballots] of this.#intactBallots) {
      if (slot > decidedThrough) this.#intactBallots.set(slot, ballots.filter(isDecided));
    }
  }

  /** The slots with a corrupt value and no intact replacement later in the log. */
  get lostSlots(): Iterable<Slot> {
    return this.#losses.damagedSlots(/* firstSlot */ 0).keys();
  }

  toReport(): InspectedStore {
    // Apply the intact copies again, because a copy may precede the corrupt record in the log.
    for (const [slot, ballots] of this.#intactBallots) {
      for (const ballot of ballots) this.#losses.markIntact(slot, ballot);
    }
    const { group, replica, store, firstSlot, position } = this;
    const highestSlot = Math.max(this.#lastVoteSlot, this.#lastDecidedSlot);
    const metadata = this.#metadata.records();
    const findRecord = <K extends LogRecord['kind']>(kind: K) =>
      metadata.find((record): record is Extract<LogRecord, { kind: K }> => record.kind === kind);
    const start = findRecord('start');
    const migration = findRecord('migration')?.migration;
    const report = {
      ...(migration && { migration }),
      group,
      replica,
      store,
      firstSlot,
      lastSlot: highestSlot >= firstSlot ? highestSlot : 0,
      decidedThrough: this.#metadata.decidedThrough,
      promise: this.#metadata.promise,
      configuration: findRecord('configuration')?.membership,
      bootstrap: findRecord('bootstrap')?.membership,
      start: start && { count: start.count, nonce: start.nonce },
      storeVersions: findRecord('store-versions')?.storeVersions ?? [],
      leaseMs: findRecord('lease')?.leaseMs ?? 0,
      skippedSlots: findRecord('skipped-slots')?.slots ?? [],
      position,
      copied: this.#wereFilesCopied,
      votes: this.#voteCount,
      decided: this.#decidedCount,
      lostTail: this.lostTail,
      lost: [...this.#losses.damagedSlots(firstSlot)].map(([slot, ballot]) => ({ slot, ballot })),
    };
    // If the log was migrated, report the store ID and position by which peers know the replica.
    return applyMigration(report, migration, start?.count ?? 0);
  }
}

const isDecided = (ballot: Ballot | undefined): boolean => ballot === undefined;
