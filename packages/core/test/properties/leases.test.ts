/** Checks lease safety under clock drift, message delays, restarts and short suspensions. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LeaseGrantor } from '../../src/paxos/reads/lease-grantor.ts';
import { LeaderReads } from '../../src/paxos/reads/leader-reads.ts';
import { suspendMarginMs } from '../../src/paxos/reads/lease.ts';
import type { LeaseGrant, Heartbeat } from '../../src/paxos/messages.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { ballot, group, heartbeat, durableMessagesOf, recordsOf } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const drift = 0.1;
const terms = { durationMs: 250, drift };
const grantorIds = [2, 3, 4, 5];
const leaderBallot = ballot(1, 1);

type Action =
  | { readonly kind: 'advance'; readonly ms: number }
  | { readonly kind: 'send-heartbeats' }
  | { readonly kind: 'heartbeat' | 'lease-grant'; readonly messageIndex: number }
  | { readonly kind: 'restart'; readonly id: number }
  | { readonly kind: 'suspend'; readonly ms: number };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const weighted = <T extends Action>(weight: number, arbitrary: fc.Arbitrary<T>) => ({
  weight,
  arbitrary: arbitrary as fc.Arbitrary<Action>,
});

const actions = fc.array(
  fc.oneof(
    weighted(6, fc.record({ kind: literal('advance'), ms: fc.nat({ max: 120 }) })),
    weighted(5, fc.record({ kind: literal('send-heartbeats') })),
    weighted(10, fc.record({ kind: literal('heartbeat'), messageIndex: fc.nat({ max: 12 }) })),
    weighted(10, fc.record({ kind: literal('lease-grant'), messageIndex: fc.nat({ max: 12 }) })),
    weighted(1, fc.record({ kind: literal('restart'), id: fc.constantFrom(...grantorIds) })),
    weighted(1, fc.record({ kind: literal('suspend'), ms: fc.nat({ max: suspendMarginMs }) })),
  ),
  { maxLength: 120, size: 'max' },
);

/** A clock rate, biased toward the extremes of the allowed drift. */
const rate = fc.oneof(
  fc.constantFrom(1 - drift, 1 + drift),
  fc.double({ min: 1 - drift, max: 1 + drift, noNaN: true }),
);

/** A leader and four grantors with drifting clocks. Messages may be delayed arbitrarily. */
class LeaseFixture {
  readonly #rates: readonly number[];
  readonly #reads = new LeaderReads(1, new Quorum(group(5)), 0, terms);
  readonly #grantors = new Map<number, LeaseGrantor>();
  readonly #persistedLeaseMs = new Map<number, number>();
  #heartbeats: { readonly to: number; readonly message: Heartbeat }[] = [];
  #grants: { readonly from: number; readonly message: LeaseGrant }[] = [];
  #nowMs = 0;
  /** The total time for which the leader's clock was stopped without being detected. */
  #suspendedMs = 0;
  /** The number of checks at which the leader held the lease. */
  heldCount = 0;

  constructor(rates: readonly number[]) {
    this.#rates = rates;
    for (const id of grantorIds) this.#start(id);
  }

  run(action: Action): void {
    if (action.kind === 'advance') this.#nowMs += action.ms;
    if (action.kind === 'restart') this.#start(action.id);
    if (action.kind === 'suspend' && this.#suspendedMs + action.ms <= suspendMarginMs) {
      this.#nowMs += action.ms;
      this.#suspendedMs += action.ms;
    }
    if (action.kind === 'send-heartbeats') {
      const round = this.#reads.nextRound(this.#localTimeOf(1));
      const message = heartbeat(leaderBallot, { round, leaseMs: this.#reads.lease.requestedMs });
      for (const to of grantorIds) this.#heartbeats.push({ to, message });
    }
    if (action.kind === 'heartbeat') this.#deliverHeartbeat(action.messageIndex);
    if (action.kind === 'lease-grant') {
      const [envelope] = this.#grants.splice(
        action.messageIndex % Math.max(1, this.#grants.length),
        1,
      );
      if (envelope !== undefined) this.#reads.onLeaseGrant(envelope.from, envelope.message.round);
    }
    this.#check();
  }

  /** While the lease is held, too few grantors to form a quorum may promise another candidate. */
  #check(): void {
    if (!this.#reads.lease.isHeld(this.#localTimeOf(1))) return;
    this.heldCount += 1;
    const unbound = grantorIds.filter((id) =>
      this.#grantors.get(id)?.canPromise(9, this.#localTimeOf(id)),
    );
    expect(
      unbound.length,
      `able to promise at ${this.#nowMs} ms: ${unbound.join(', ')}`,
    ).toBeLessThan(3);
  }

  #deliverHeartbeat(messageIndex: number): void {
    const [envelope] = this.#heartbeats.splice(
      messageIndex % Math.max(1, this.#heartbeats.length),
      1,
    );
    if (envelope === undefined) return;
    const { to, message } = envelope;
    const out = new Outbox();
    this.#grantors.get(to)?.onHeartbeat(message, this.#localTimeOf(to), out);
    const effects = out.drain();
    for (const record of recordsOf(effects)) {
      if (record.kind === 'lease') this.#persistedLeaseMs.set(to, record.leaseMs);
    }
    for (const grant of durableMessagesOf(effects)) {
      if (grant.kind === 'lease-grant') this.#grants.push({ from: to, message: grant });
    }
  }

  #start(id: number): void {
    const leaseMs = this.#persistedLeaseMs.get(id) ?? 0;
    const nowMs = this.#localTimeOf(id);
    this.#grantors.set(
      id,
      new LeaseGrantor({
        timings: { electionTimeoutMsMin: 300 },
        restoredLeaseMs: leaseMs,
        nowMs,
      }),
    );
  }

  #localTimeOf(id: number): number {
    const suspendedMs = id === 1 ? this.#suspendedMs : 0;
    return 1_000 * id + (this.#rates[id - 1] ?? 1) * (this.#nowMs - suspendedMs);
  }
}

test(
  'no quorum can promise another candidate while the leader holds its lease',
  async () => {
    let heldCount = 0;
    const rates = fc.array(rate, { minLength: 5, maxLength: 5 });
    await fc.assert(
      fc.property(rates, actions, (clockRates, sequence) => {
        const fixture = new LeaseFixture(clockRates);
        for (const action of sequence) fixture.run(action);
        heldCount += fixture.heldCount;
      }),
      propertyRuns(143, 800),
    );
    expect(heldCount).toBeGreaterThan(100);
  },
  propertyTimeoutMs,
);
