import {
  type Ballot,
  compareBallots,
  type LogRecord,
  type Membership,
  type RestoredState,
  advanceToSnapshot,
  type Slot,
  type Value,
  type Vote,
  zeroBallot,
} from '@rsl/core/protocol';

/** The state after a slot, as another replica gives it away (R8). */
export interface Snapshot {
  readonly slot: Slot;
  readonly membership: Membership;
  readonly texts: readonly string[];
}

/** What one turn gives to the log: all of it is durable at once, or nothing. */
export interface Append {
  readonly records: readonly LogRecord[];
  /** What waits for it. */
  readonly then: readonly (() => void)[];
}

/** What a replica has on its disk, and what is on its way there. */
export class FakeDisk {
  readonly records: LogRecord[] = [];
  readonly pendingWrites: Append[] = [];
  firstSlot: Slot = 1;
  snapshot: Snapshot | undefined;

  /** The newest configuration that it knows. */
  get membership(): Membership | undefined {
    const known = this.records.flatMap((r) => (r.kind === 'configuration' ? [r.membership] : []));
    if (this.snapshot !== undefined) known.push(this.snapshot.membership);
    return known.reduce<Membership | undefined>(
      (a, b) => (a === undefined || b.number > a.number ? b : a),
      undefined,
    );
  }

  /** The first of what is on its way gets there; nobody is told. */
  persistAppends(appends: number): void {
    for (const { records } of this.pendingWrites.splice(0, appends)) this.records.push(...records);
  }

  /** The newest stored value; a decided one wins (P11). */
  valueOf(slot: Slot, records: readonly LogRecord[] = this.records): Value | undefined {
    const decided = records.findLast((r) => r.kind === 'decided' && r.slot === slot);
    if (decided?.kind === 'decided') return decided.value;
    const vote = records.findLast((r) => r.kind === 'vote' && r.slot === slot);
    return vote?.kind === 'vote' ? vote.vote.value : undefined;
  }

  /** Every slot up to here has a value that is durable, or is in the snapshot. */
  get through(): Slot {
    const from = Math.max(this.firstSlot, (this.snapshot?.slot ?? 0) + 1);
    let slot = from;
    while (this.valueOf(slot) !== undefined) slot += 1;
    return slot - 1;
  }

  /** By the letter of P11. */
  recover(): RestoredState {
    const votes = new Map<Slot, Vote>();
    const decided = new Map<Slot, Value>();
    let promised = zeroBallot;
    const raise = (ballot: Ballot): void => {
      if (compareBallots(ballot, promised) > 0) promised = ballot;
    };
    let decidedThrough = this.firstSlot - 1;
    for (const record of this.records) {
      if (record.kind === 'promise') raise(record.ballot);
      if (record.kind === 'decided') decided.set(record.slot, record.value);
      if (record.kind === 'decided-through') decidedThrough = Math.max(decidedThrough, record.slot);
      if (record.kind !== 'vote') continue;
      raise(record.vote.ballot);
      votes.set(record.slot, record.vote);
    }
    for (const slot of decided.keys()) votes.delete(slot);
    for (const known of [votes, decided])
      for (const slot of known.keys()) if (slot <= decidedThrough) known.delete(slot);
    const { firstSlot } = this;
    const lost = new Map<Slot, Ballot>();
    const restored = { promised, votes, decided, lost, firstSlot, decidedThrough, leaseMs: 0 };
    return this.snapshot === undefined ? restored : advanceToSnapshot(restored, this.snapshot.slot);
  }
}
