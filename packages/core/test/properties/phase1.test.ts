/** Compares the values that phase 1 adopts with a direct implementation of the adoption rule. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Ballot, compareBallots } from '../../src/paxos/ballot.ts';
import type { Phase1b, SlotReport } from '../../src/paxos/messages.ts';
import type { Adoption } from '../../src/paxos/election/adoption.ts';
import { Phase1 } from '../../src/paxos/election/phase1.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { noOp } from '../../src/paxos/value.ts';
import { ballot, batch, group, phase1b } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const ownBallot = ballot(9, 1);
const memberCount = 5;
const quorumSize = 3;

// Values derive from slot and ballot, so acceptors agree on each vote and on each decision.
const round = fc.integer({ min: 1, max: 3 });
const reportFor = (slot: Slot) =>
  fc.oneof(
    { weight: 4, arbitrary: round.map((n): SlotReport => vote(slot, ballot(n, 2))) },
    {
      weight: 1,
      arbitrary: fc.constant<SlotReport>({ slot, state: 'decided', value: batch(`d${slot}`) }),
    },
    {
      weight: 2,
      arbitrary: round.map((n): SlotReport => ({ slot, state: 'lost', ballot: ballot(n, 2) })),
    },
  );
const vote = (slot: Slot, voteBallot: Ballot): SlotReport => ({
  slot,
  state: 'voted',
  ballot: voteBallot,
  value: batch(`v${slot}.${voteBallot.round}`),
});

/** One acceptor's reports. They cannot change, because it has promised the candidate's ballot. */
const acceptorReports = fc
  .subarray([1, 2, 3, 4, 5])
  .chain((slots) => fc.tuple(...slots.map(reportFor)));
const acceptors = fc.array(acceptorReports, { minLength: memberCount, maxLength: memberCount });

const mostlyZero = fc.oneof(
  { weight: 6, arbitrary: fc.constant(0) },
  { weight: 1, arbitrary: fc.nat({ max: 3 }) },
);

/** The arrival of a 1b part. Its sender may have dispatched or truncated slots since the last. */
const arrivals = fc.array(
  fc.record({
    from: fc.integer({ min: 1, max: memberCount }),
    outOfOrderSlot: fc.oneof(
      { weight: 4, arbitrary: fc.constant(undefined) },
      { weight: 1, arbitrary: fc.integer({ min: 1, max: 6 }) },
    ),
    count: fc.integer({ min: 1, max: 3 }),
    truncated: mostlyZero,
    dispatched: mostlyZero,
  }),
  { maxLength: 40, size: 'max' },
);

type Arrival = typeof arrivals extends fc.Arbitrary<readonly (infer A)[]> ? A : never;

/** One acceptor, and the reports that the candidate has received from it in consecutive parts. */
class ModelAcceptor {
  readonly received: SlotReport[] = [];
  next: Slot | undefined = 1;
  #firstSlot = 1;
  #decidedThrough = 0;
  readonly #reports: readonly SlotReport[];

  constructor(reports: readonly SlotReport[]) {
    this.#reports = reports;
  }

  createPart({ outOfOrderSlot, count, truncated, dispatched }: Arrival): Phase1b {
    this.#firstSlot = Math.max(this.#firstSlot, truncated);
    this.#decidedThrough = Math.max(this.#decidedThrough, dispatched);
    const fromSlot = outOfOrderSlot ?? this.next ?? 1;
    const first = Math.max(fromSlot, this.#decidedThrough + 1);
    const remaining = this.#reports.filter(({ slot }) => slot >= first);
    const reports = remaining.slice(0, count);
    return phase1b(ownBallot, {
      fromSlot,
      nextSlot: remaining[count]?.slot,
      firstSlot: this.#firstSlot,
      decidedThrough: this.#decidedThrough,
      reports,
    });
  }

  /** Records the part and returns true if it starts where the previous one ended. */
  receive({ fromSlot, nextSlot, reports }: Phase1b): boolean {
    if (fromSlot !== this.next) return false;
    this.received.push(...reports);
    this.next = nextSlot;
    return true;
  }
}

/** The reference adoption rule. `promises` holds the reports of each complete promise. */
function expectedAdoption(
  promises: readonly (readonly SlotReport[])[],
  base: Slot,
): Adoption | undefined {
  const allReports = promises.flat().filter((r) => r.slot >= base);
  const last = Math.max(base - 1, ...allReports.map((r) => r.slot));
  const values = [];
  const decided = new Map();
  if (promises.length < quorumSize) return undefined;
  for (let slot = base; slot <= last; slot += 1) {
    const slotReports = allReports.filter((r) => r.slot === slot);
    const decision = slotReports.find((r) => r.state === 'decided');
    const votes = slotReports.flatMap((r) => (r.state === 'voted' ? [r] : []));
    const highest = votes.toSorted((a, b) => compareBallots(a.ballot, b.ballot)).at(-1);
    const usablePromises = promises.filter((reports) => {
      const report = reports.find((r) => r.slot === slot);
      if (report?.state !== 'lost' || decision !== undefined) return true;
      return highest !== undefined && compareBallots(highest.ballot, report.ballot) >= 0;
    });
    if (usablePromises.length < quorumSize) return undefined;
    values.push(decision?.value ?? highest?.value ?? noOp);
    if (decision !== undefined) decided.set(slot, decision.value);
  }
  return { base, values, decided };
}

test(
  'adopts exactly what a quorum of complete promises allows, in any order of arrival',
  async () => {
    const counts = { attempts: 0, nonEmpty: 0 };
    await fc.assert(
      fc.property(
        acceptors,
        arrivals,
        fc.nat({ max: 3 }),
        (reportLists, order, dispatchedThrough) => {
          const phase1 = new Phase1(ownBallot, new Quorum(group(memberCount)), 1);
          const senders = reportLists.map((reports) => new ModelAcceptor(reports));
          let baseMin = 1;
          for (const arrival of order) {
            const member = senders[arrival.from - 1] as ModelAcceptor;
            const message = member.createPart(arrival);
            const isNew = member.receive(message);
            assert.equal(phase1.on1b(arrival.from, message), isNew);
            assert.equal(phase1.nextSlotOf(arrival.from), member.next);
            if (isNew) baseMin = Math.max(baseMin, message.firstSlot, message.decidedThrough + 1);
            const complete = senders
              .filter(({ next }) => next === undefined)
              .map(({ received }) => received);
            const expected = expectedAdoption(complete, Math.max(baseMin, dispatchedThrough + 1));
            assert.deepEqual(phase1.tryAdopt(dispatchedThrough), expected);
            counts.attempts += 1;
            if ((expected?.values.length ?? 0) > 0) counts.nonEmpty += 1;
          }
        },
      ),
      propertyRuns(111, 1_000),
    );
    expect(counts.nonEmpty / counts.attempts, 'share of non-empty adoptions').toBeGreaterThan(0.1);
  },
  propertyTimeoutMs,
);
