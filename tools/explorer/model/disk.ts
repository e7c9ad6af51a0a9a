/**
 * The durable part of a modeled replica's log, which the engine's own recovery reads. It keeps only
 * the records that have not been superseded, so that the order of past writes splits no states.
 */
import type { Ballot, Membership, Slot, StoreId } from '@rsl/core';
import { type LogRecord, type Value, zeroBallot } from '@rsl/core/protocol';
import { type RecoveredState, recoverLog } from '@rsl/core/src/engine/recovery.ts';
import { isBelow, isSameBallot } from './invariants.ts';

/** The newest record of a slot. The value of a `damaged` vote is unreadable. */
type SlotRecord =
  | Extract<LogRecord, { kind: 'vote' | 'decided' }>
  | { readonly kind: 'damaged'; readonly slot: Slot; readonly ballot: Ballot };

export class Disk {
  readonly store: StoreId;
  membership: Membership;
  /** The highest ballot of any promise or vote. */
  promised = zeroBallot;
  firstSlot: Slot = 1;
  #decidedThrough: Slot = 0;
  #leaseMs = 0;
  readonly #bySlot: (SlotRecord | undefined)[] = [];

  constructor(store: StoreId, membership: Membership) {
    this.store = store;
    this.membership = membership;
  }

  append(record: LogRecord): void {
    switch (record.kind) {
      case 'promise':
        return this.#raisePromise(record.ballot);
      case 'vote':
        if (this.#bySlot[record.slot]?.kind !== 'decided') this.#bySlot[record.slot] = record;
        return this.#raisePromise(record.vote.ballot);
      case 'decided':
        this.#bySlot[record.slot] = record;
        return;
      case 'decided-through':
        this.#decidedThrough = Math.max(this.#decidedThrough, record.slot);
        return;
      case 'lease':
        this.#leaseMs = Math.max(this.#leaseMs, record.leaseMs);
        return;
      case 'configuration':
        this.membership = record.membership;
        return;
      default:
        throw new Error(`the model has no ${record.kind} records`);
    }
  }

  valueAt(slot: Slot): Value | undefined {
    const record = slot < this.firstSlot ? undefined : this.#bySlot[slot];
    if (record?.kind === 'vote') return record.vote.value;
    return record?.kind === 'decided' ? record.value : undefined;
  }

  /** True if the slot's newest record is a vote, and is in `ballot` if that is given. */
  hasVote(slot: Slot, ballot?: Ballot): boolean {
    const record = this.#bySlot[slot];
    if (record?.kind !== 'vote' || slot < this.firstSlot) return false;
    return ballot === undefined || isSameBallot(record.vote.ballot, ballot);
  }

  damage(slot: Slot): void {
    const record = this.#bySlot[slot];
    if (record?.kind === 'vote')
      this.#bySlot[slot] = { kind: 'damaged', slot, ballot: record.vote.ballot };
  }

  recover(): Promise<RecoveredState> {
    const { firstSlot, membership, promised, store } = this;
    const records: LogRecord[] = [{ kind: 'configuration', membership }];
    const damaged = new Map<Slot, Ballot>();
    let isPromiseImplied = false;
    for (const record of this.#bySlot.slice(firstSlot)) {
      if (record?.kind === 'damaged') damaged.set(record.slot, record.ballot);
      else if (record !== undefined) records.push(record);
      isPromiseImplied ||= record !== undefined && this.hasVote(record.slot, promised);
    }
    if (!isPromiseImplied) records.push({ kind: 'promise', ballot: promised });
    records.push({ kind: 'decided-through', slot: this.#decidedThrough });
    records.push({ kind: 'lease', leaseMs: this.#leaseMs });
    const unused = { lastSlot: 0, bytesUsed: 0, bytesFree: 0, position: 0, mode: 'model' };
    return recoverLog({
      async recover(visit) {
        for (const record of records) visit(record);
        return { store, created: false, copyStatus: 'original', firstSlot, damaged, ...unused };
      },
    });
  }

  #raisePromise(ballot: Ballot): void {
    if (isBelow(this.promised, ballot)) this.promised = ballot;
  }
}
