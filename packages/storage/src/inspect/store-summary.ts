/** Summarizes one replica's records for inspection. It builds no slot index. */
import type { Ballot, ReplicaId, Slot, StoreId } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { AcceptorState } from '../acceptor-state.ts';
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
  readonly acceptor = new AcceptorState();
  /** The sequence number of the replica's last write group (the records of one atomic append). */
  position: number;
  #wereFilesCopied: boolean;
  readonly #lostInFirstScan: LostSlots;
  /**
   * For each slot in `#lostInFirstScan`, the ballots of its intact records. A decided value is
   * listed as undefined.
   */
  readonly #intactBallots = new Map<Slot, (Ballot | undefined)[]>();
  #voteCount = 0;
  #decidedCount = 0;

  constructor(entry: OwnerEntry, lostInFirstScan: LostSlots) {
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.acceptor.truncate(entry.firstSlot);
    this.position = entry.position;
    this.#wereFilesCopied = entry.copied;
    this.#lostInFirstScan = lostInFirstScan;
  }

  /** Applies a vote, or a decided value if `ballot` is undefined. See `AcceptorState`. */
  applyValue(
    slot: Slot,
    ballot: Ballot | undefined,
    raisesPromise: boolean,
    isCorrupt: boolean,
  ): void {
    if (ballot === undefined) this.#decidedCount += 1;
    else this.#voteCount += 1;
    if (isCorrupt) return this.acceptor.applyLostValue(slot, ballot, raisesPromise);
    this.acceptor.applyValue(slot, ballot, raisesPromise);
    if (!this.#lostInFirstScan.has(slot)) return;
    if (!this.#intactBallots.has(slot)) this.#intactBallots.set(slot, []);
    this.#intactBallots.get(slot)?.push(ballot);
  }

  /** Applies an `owner` record, which describes this replica in a log that several groups share. */
  applyOwnerEntry({ store, copied, position, firstSlot }: OwnerEntry): void {
    this.applyStoreId(store);
    this.#wereFilesCopied = copied;
    this.position = Math.max(this.position, position);
    this.acceptor.truncate(firstSlot);
  }

  /** Sets the store ID. A new ID discards the promise and any votes not known to be decided. */
  applyStoreId(store: StoreId): void {
    if (store === this.store) return;
    this.store = store;
    this.acceptor.applyStoreIdChange();
    const { decidedThrough } = this.acceptor.metadata;
    for (const [slot, ballots] of this.#intactBallots) {
      if (slot > decidedThrough) this.#intactBallots.set(slot, ballots.filter(isDecided));
    }
  }

  /** The slots with a corrupt value and no intact replacement later in the log. */
  get lostSlots(): Iterable<Slot> {
    return this.acceptor.damaged.keys();
  }

  toReport(): InspectedStore {
    // Apply the intact copies again, because a copy may precede the corrupt record in the log.
    for (const [slot, ballots] of this.#intactBallots) {
      for (const ballot of ballots) this.acceptor.lost.markIntact(slot, ballot);
    }
    const { group, replica, store, position } = this;
    const { firstSlot, lastSlot, lostTail, damaged, metadata } = this.acceptor;
    const records = metadata.records();
    const findRecord = <K extends LogRecord['kind']>(kind: K) =>
      records.find((record): record is Extract<LogRecord, { kind: K }> => record.kind === kind);
    const start = findRecord('start');
    const divergence = findRecord('divergence')?.difference;
    return {
      ...(divergence && { divergence }),
      group,
      replica,
      store,
      firstSlot,
      lastSlot,
      decidedThrough: metadata.decidedThrough,
      promise: metadata.promise,
      configuration: findRecord('configuration')?.membership,
      creation: findRecord('creation')?.membership,
      start: start && { count: start.count, nonce: start.nonce },
      storeVersions: findRecord('store-versions')?.storeVersions ?? [],
      leaseMs: metadata.leaseMs,
      skippedSlots: findRecord('skipped-slots')?.slots ?? [],
      position,
      copied: this.#wereFilesCopied,
      votes: this.#voteCount,
      decided: this.#decidedCount,
      lostTail,
      lost: [...damaged].map(([slot, ballot]) => ({ slot, ballot })),
    };
  }
}

const isDecided = (ballot: Ballot | undefined): boolean => ballot === undefined;
