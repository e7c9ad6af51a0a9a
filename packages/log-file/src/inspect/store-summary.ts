/** Summarizes one replica's stored state for inspection, like LogState but without an index. */
import type { Ballot, LogRecord, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import { RetainedRecords, LostValues } from '@rsl/storage';
import type { OwnerEntry } from '../format/shared-record.ts';
import type { InspectedStore } from './report.ts';

/** The slots in which the first pass found a lost value. */
export type LostSlots = ReadonlySet<Slot>;

export class StoreSummary {
  readonly group: string;
  readonly replica: ReplicaId;
  store: StoreId;
  firstSlot: Slot;
  position: number;
  #copied: boolean;
  readonly #retained = new RetainedRecords();
  readonly #lost = new LostValues();
  readonly #watchedSlots: LostSlots;
  /** The intact records of the watched slots: a ballot per vote, undefined per decided value. */
  readonly #intact = new Map<Slot, (Ballot | undefined)[]>();
  #votes = 0;
  #decided = 0;
  #voteMax: Slot = 0;
  #decidedMax: Slot = 0;

  constructor(entry: OwnerEntry, watchedSlots: LostSlots) {
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.firstSlot = entry.firstSlot;
    this.position = entry.position;
    this.#copied = entry.copied;
    this.#watchedSlots = watchedSlots;
  }

  /** A copy does not raise the promise: the original did, or belongs to a former incarnation. */
  applyValue(slot: Slot, ballot: Ballot | undefined, isCopy: boolean, isLost: boolean): void {
    if (ballot === undefined) {
      this.#decided += 1;
      this.#decidedMax = Math.max(this.#decidedMax, slot);
    } else {
      this.#votes += 1;
      this.#voteMax = Math.max(this.#voteMax, slot);
      if (!isCopy) this.#retained.raisePromise(ballot);
    }
    if (isLost) this.#lost.markLost(slot, ballot);
    else this.#recordIntact(slot, ballot);
  }

  #recordIntact(slot: Slot, ballot: Ballot | undefined): void {
    this.#lost.markPresent(slot, ballot);
    if (!this.#watchedSlots.has(slot)) return;
    this.#intact.set(slot, [...(this.#intact.get(slot) ?? []), ballot]);
  }

  /** Applies a lost-vote or lost-decided record. */
  applyLostValue(slot: Slot, ballot: Ballot | undefined): void {
    if (ballot === undefined) this.#decidedMax = Math.max(this.#decidedMax, slot);
    else this.#voteMax = Math.max(this.#voteMax, slot);
    this.#lost.markLost(slot, ballot);
  }

  applyControlRecord(record: LogRecord): void {
    this.#retained.apply(record);
  }

  /** Applies an owner record. */
  applyEntry({ store, copied, position, firstSlot }: OwnerEntry): void {
    this.renew(store);
    this.#copied = copied;
    this.position = Math.max(this.position, position);
    this.applyTruncation(firstSlot);
  }

  applyTruncation(before: Slot): void {
    this.firstSlot = Math.max(this.firstSlot, before);
  }

  /** A new store ID discards the promise and the undecided votes. */
  renew(store: StoreId): void {
    if (store === this.store) return;
    this.store = store;
    const { decidedThrough } = this.#retained;
    this.#voteMax = Math.min(this.#voteMax, decidedThrough);
    this.#retained.clearPromise();
    this.#lost.dropVotesAbove(decidedThrough);
    for (const [slot, ballots] of this.#intact) {
      if (slot > decidedThrough) this.#intact.set(slot, ballots.filter(isDecided));
    }
  }

  /** The slots whose lost value no later record replaces. An earlier record still might. */
  get lostSlots(): Iterable<Slot> {
    return this.#lost.damagedSlots(0).keys();
  }

  toReport(): InspectedStore {
    for (const [slot, ballots] of this.#intact) {
      for (const ballot of ballots) this.#lost.markPresent(slot, ballot);
    }
    const { group, replica, store, firstSlot, position } = this;
    const max = Math.max(this.#voteMax, this.#decidedMax);
    const retained = this.#retained.records();
    const findRecord = <K extends LogRecord['kind']>(kind: K) =>
      retained.find((record): record is Extract<LogRecord, { kind: K }> => record.kind === kind);
    const start = findRecord('start');
    return {
      group,
      replica,
      store,
      firstSlot,
      lastSlot: max >= firstSlot ? max : 0,
      decidedThrough: this.#retained.decidedThrough,
      promise: this.#retained.promise,
      configuration: findRecord('configuration')?.membership,
      bootstrap: findRecord('bootstrap')?.membership,
      start: start && { count: start.count, nonce: start.nonce },
      storeVersions: findRecord('store-versions')?.storeVersions ?? [],
      leaseMs: findRecord('lease')?.leaseMs ?? 0,
      position,
      copied: this.#copied,
      votes: this.#votes,
      decided: this.#decided,
      lost: [...this.#lost.damagedSlots(firstSlot)].map(([slot, ballot]) => ({ slot, ballot })),
    };
  }
}

const isDecided = (ballot: Ballot | undefined): boolean => ballot === undefined;
