/** A simulated disk for `ChainNode`: log records, pending writes, and one snapshot. */
import type { Ballot, Membership, Slot } from '@rsl/core';
import {
  compareBallots,
  type LogRecord,
  type RestoredState,
  type Value,
  type Vote,
  zeroBallot,
} from '@rsl/core/protocol';
import { advanceToSnapshot } from '@rsl/core/src/engine/recovery.ts';

/** The state after `slot`, with the membership of the next slot (R8). */
export interface Snapshot {
  readonly slot: Slot;
  readonly membership: Membership;
  readonly texts: readonly string[];
}

/** The records of one turn, which become durable atomically. */
export interface Append {
  readonly records: readonly LogRecord[];
  /** Callbacks to run once the records are durable. */
  readonly then: readonly (() => void)[];
}

export class FakeDisk {
  readonly records: LogRecord[] = [];
  readonly pendingWrites: Append[] = [];
  firstSlot: Slot = 1;
  snapshot: Snapshot | undefined;

  /** The newest durable configuration. */
  get membership(): Membership | undefined {
    const memberships = this.records.flatMap((r) =>
      r.kind === 'configuration' ? [r.membership] : [],
    );
    if (this.snapshot !== undefined) memberships.push(this.snapshot.membership);
    return memberships.reduce<Membership | undefined>(
      (a, b) => (a === undefined || b.number > a.number ? b : a),
      undefined,
    );
  }

  /** Makes the oldest pending appends durable, without running their callbacks. */
  persistAppends(count: number): void {
    for (const { records } of this.pendingWrites.splice(0, count)) this.records.push(...records);
  }

  /** The slot's decided value if there is one, and otherwise its latest vote (P11). */
  valueOf(slot: Slot, records: readonly LogRecord[] = this.records): Value | undefined {
    const decided = records.findLast((r) => r.kind === 'decided' && r.slot === slot);
    if (decided?.kind === 'decided') return decided.value;
    const vote = records.findLast((r) => r.kind === 'vote' && r.slot === slot);
    return vote?.kind === 'vote' ? vote.vote.value : undefined;
  }

  /** Every slot up to this one has a durable value, or is covered by the snapshot. */
  get through(): Slot {
    const from = Math.max(this.firstSlot, (this.snapshot?.slot ?? 0) + 1);
    let slot = from;
    while (this.valueOf(slot) !== undefined) slot += 1;
    return slot - 1;
  }

  /** A direct implementation of the recovery rule (P11). */
  recover(): RestoredState {
    const votes = new Map<Slot, Vote>();
    const decided = new Map<Slot, Value>();
    let promised = zeroBallot;
    const raisePromised = (ballot: Ballot): void => {
      if (compareBallots(ballot, promised) > 0) promised = ballot;
    };
    let decidedThrough = this.firstSlot - 1;
    for (const record of this.records) {
      if (record.kind === 'promise') raisePromised(record.ballot);
      if (record.kind === 'decided') decided.set(record.slot, record.value);
      if (record.kind === 'decided-through') decidedThrough = Math.max(decidedThrough, record.slot);
      if (record.kind !== 'vote') continue;
      raisePromised(record.vote.ballot);
      votes.set(record.slot, record.vote);
    }
    for (const slot of decided.keys()) votes.delete(slot);
    for (const bySlot of [votes, decided])
      for (const slot of bySlot.keys()) if (slot <= decidedThrough) bySlot.delete(slot);
    const { firstSlot } = this;
    const lost = new Map<Slot, Ballot>();
    const restored = { promised, votes, decided, lost, firstSlot, decidedThrough, leaseMs: 0 };
    return this.snapshot === undefined ? restored : advanceToSnapshot(restored, this.snapshot.slot);
  }
}
