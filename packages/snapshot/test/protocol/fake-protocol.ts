/** A minimal protocol for the snapshot protocol to wrap in tests. */
import type { Membership, Slot } from '@rsl/core';
import type { Effect, Input, Protocol, ReplicaView } from '@rsl/core/protocol';

/** The logs of the reachable peers. */
export interface PeerLogs {
  /** The highest slot that any reachable peer knows to be decided. */
  readonly decidedThrough: Slot;
  /** The last slot that can be learned from `neededSlot` on. Undefined if no peer retains it. */
  through(neededSlot: Slot): Slot | undefined;
}

const behindIntervalMs = 200;
const slotsPerTick = 50;
const ballot = { configuration: 1, round: 1, proposer: 1 };

/** Only learns decided slots from its peers' logs, and records every input. */
export class FakeProtocol implements Protocol {
  readonly inputs: Input[] = [];
  role: ReplicaView['role'] = 'follower';
  dispatchedThrough: Slot;
  firstSlot: Slot = 1;
  isIdle = true;
  isLoading = false;
  hasLeader = true;
  valueBytes = 100;
  #membership: Membership;
  readonly #logs: () => PeerLogs;
  #lastBehindMs = -Infinity;
  #knownThrough: Slot = 0;

  constructor(membership: Membership, dispatchedThrough: Slot, logs: () => PeerLogs) {
    this.#membership = membership;
    this.dispatchedThrough = dispatchedThrough;
    this.firstSlot = dispatchedThrough + 1;
    this.#logs = logs;
  }

  get view(): ReplicaView {
    return {
      role: this.role,
      ballot,
      promised: ballot,
      isVoter: true,
      leader: this.hasLeader ? { id: 1, ballot } : undefined,
      membership: this.#membership,
      firstSlot: this.firstSlot,
      dispatchedThrough: this.dispatchedThrough,
      knownThrough: Math.max(this.dispatchedThrough, this.#knownThrough),
      executedThrough: this.dispatchedThrough,
      proposedThrough: 0,
      freeSlots: this.role === 'phase2' ? 10 : 0,
    };
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    this.inputs.push(input);
    switch (input.kind) {
      case 'tick':
        return this.isLoading ? [] : this.#learn(nowMs);
      case 'loading':
        this.isLoading = input.isLoading;
        return [];
      case 'snapshot-installed':
        if (input.slot <= this.dispatchedThrough) return [];
        this.dispatchedThrough = input.slot;
        this.firstSlot = input.slot + 1;
        this.#membership = input.membership;
        return [];
      case 'truncate':
        if (input.before <= this.firstSlot || input.before > this.dispatchedThrough + 1) return [];
        this.firstSlot = input.before;
        return [{ kind: 'truncate-log', before: input.before }];
      default:
        return [];
    }
  }

  /** Decides and dispatches the next `count` slots. */
  decide(count: number): Effect[] {
    const effects: Effect[] = [];
    const membership = this.#membership;
    const value = { bytes: new Uint8Array(this.valueBytes), checksum: 0 };
    for (let i = 0; i < count; i += 1) {
      this.dispatchedThrough += 1;
      effects.push({ kind: 'execute', slot: this.dispatchedThrough, value, membership });
    }
    return effects;
  }

  #learn(nowMs: number): Effect[] {
    const logs = this.#logs();
    this.#knownThrough = logs.decidedThrough;
    const neededSlot = this.dispatchedThrough + 1;
    if (this.role === 'phase2' || logs.decidedThrough < neededSlot) return [];
    const through = logs.through(neededSlot);
    if (through !== undefined)
      return this.decide(Math.min(slotsPerTick, through - this.dispatchedThrough));
    if (nowMs - this.#lastBehindMs < behindIntervalMs) return [];
    this.#lastBehindMs = nowMs;
    return [{ kind: 'snapshot-needed', neededSlot, peer: 1 }];
  }
}
