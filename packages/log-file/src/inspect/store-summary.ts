/** Summarizes one replica's stored state for inspection, like LogState but without an index. */
import type { Ballot, LogRecord, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import { MetadataRecords, LostValues } from '@rsl/storage';
import type { OwnerEntry } from '../format/shared-record.ts';
import type { InspectedStore } from './report.ts';

/** The slots in which an earlier scan of the log found a lost (corrupt) value. */
export type LostSlots = ReadonlySet<Slot>;

export class StoreSummary {
  readonly group: string;
  readonly replica: ReplicaId;
  store: StoreId;
  firstSlot: Slot;
  /** The number of the replica's last atomic append in the log. */
  position: number;
  #wereFilesCopied: boolean;
  readonly #metadata = new MetadataRecords();
  readonly #lost = new LostValues();
  readonly #watchedSlots: LostSlots;
  /** For each watched slot, the ballots of its intact records; undefined for a decided value. */
  readonly #intact = new Map<Slot, (Ballot | undefined)[]>();
  #voteCount = 0;
  #decidedCount = 0;
  #lastVoteSlot: Slot = 0;
  #lastDecidedSlot: Slot = 0;

  constructor(entry: OwnerEntry, watchedSlots: LostSlots) {
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.firstSlot = entry.firstSlot;
    this.position = entry.position;
    this.#wereFilesCopied = entry.copied;
    this.#watchedSlots = watchedSlots;
  }

  /**
   * A vote relocated by compaction does not raise the promised ballot: either the original vote
   * already did, or the original was cast under an earlier store ID and is no longer binding.
   */
  applyValue(slot: Slot, ballot: Ballot | undefined, relocated: boolean, isLost: boolean): void {
    if (ballot === undefined) {
      this.#decidedCount += 1;
      this.#lastDecidedSlot = Math.max(this.#lastDecidedSlot, slot);
    } else {
      this.#voteCount += 1;
      this.#lastVoteSlot = Math.max(this.#lastVoteSlot, slot);
      if (!relocated) this.#metadata.raisePromise(ballot);
    }
    if (isLost) this.#lost.markLost(slot, ballot);
    else this.#recordIntact(slot, ballot);
  }

  #recordIntact(slot: Slot, ballot: Ballot | undefined): void {
    this.#lost.markIntact(slot, ballot);
    if (!this.#watchedSlots.has(slot)) return;
    this.#intact.set(slot, [...(this.#intact.get(slot) ?? []), ballot]);
  }

  /** Applies a record that compaction wrote in place of a corrupt vote or decided value. */
  applyLostValue(slot: Slot, ballot: Ballot | undefined): void {
    if (ballot === undefined) this.#lastDecidedSlot = Math.max(this.#lastDecidedSlot, slot);
    else this.#lastVoteSlot = Math.max(this.#lastVoteSlot, slot);
    this.#lost.markLost(slot, ballot);
  }

  applyMetadataRecord(record: LogRecord): void {
    this.#metadata.apply(record);
  }

  /** Applies an `owner` record, which describes this replica in a shared log. */
  applyEntry({ store, copied, position, firstSlot }: OwnerEntry): void {
    this.applyStoreId(store);
    this.#wereFilesCopied = copied;
    this.position = Math.max(this.position, position);
    this.applyTruncation(firstSlot);
  }

  applyTruncation(before: Slot): void {
    this.firstSlot = Math.max(this.firstSlot, before);
  }

  /** A change of store ID discards the promised ballot and the votes not known to be decided. */
  applyStoreId(store: StoreId): void {
    if (store === this.store) return;
    this.store = store;
    const { decidedThrough } = this.#metadata;
    this.#lastVoteSlot = Math.min(this.#lastVoteSlot, decidedThrough);
    this.#metadata.clearPromise();
    this.#lost.dropVotesAbove(decidedThrough);
    for (const [slot, ballots] of this.#intact) {
      if (slot > decidedThrough) this.#intact.set(slot, ballots.filter(isDecided));
    }
  }

  /** The slots with a corrupt value and no intact replacement later in the log. */
  get lostSlots(): Iterable<Slot> {
    return this.#lost.damagedSlots(0).keys();
  }

  toReport(): InspectedStore {
    for (const [slot, ballots] of this.#intact) {
      for (const ballot of ballots) this.#lost.markIntact(slot, ballot);
    }
    const { group, replica, store, firstSlot, position } = this;
    const max = Math.max(this.#lastVoteSlot, this.#lastDecidedSlot);
    const metadata = this.#metadata.records();
    const findRecord = <K extends LogRecord['kind']>(kind: K) =>
      metadata.find((record): record is Extract<LogRecord, { kind: K }> => record.kind === kind);
    const start = findRecord('start');
    return {
      group,
      replica,
      store,
      firstSlot,
      lastSlot: max >= firstSlot ? max : 0,
      decidedThrough: this.#metadata.decidedThrough,
      promise: this.#metadata.promise,
      configuration: findRecord('configuration')?.membership,
      bootstrap: findRecord('bootstrap')?.membership,
      start: start && { count: start.count, nonce: start.nonce },
      storeVersions: findRecord('store-versions')?.storeVersions ?? [],
      leaseMs: findRecord('lease')?.leaseMs ?? 0,
      position,
      copied: this.#wereFilesCopied,
      votes: this.#voteCount,
      decided: this.#decidedCount,
      lost: [...this.#lost.damagedSlots(firstSlot)].map(([slot, ballot]) => ({ slot, ballot })),
    };
  }
}

const isDecided = (ballot: Ballot | undefined): boolean => ballot === undefined;
