/** Properties of quorums and of how the proposer counts 2b messages. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Acceptor } from '../../src/paxos/acceptor.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Proposer } from '../../src/paxos/proposer.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import {
  ballot,
  batch,
  group,
  member,
  filterByKind,
  phase1b,
  sentMessagesOf,
  settingsOf,
} from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const majorityOf = (count: number): number => Math.ceil((count + 1) / 2);

test(
  'a quorum is a majority of distinct voters, regardless of observers and non-members',
  async () => {
    const memberships = fc
      .tuple(fc.integer({ min: 1, max: 7 }), fc.nat({ max: 3 }))
      .map(([voters, observers]) => {
        const members = Array.from({ length: voters + observers }, (_, i) =>
          member(i + 1, i < voters ? 'voter' : 'observer'),
        );
        return { voters, membership: group(0, { members }) };
      });
    const ids = fc.array(fc.integer({ min: 1, max: 12 }), { maxLength: 12 });
    const reached = fc.array(fc.nat({ max: 9 }), { minLength: 12, maxLength: 12 });
    await fc.assert(
      fc.property(memberships, ids, reached, ({ voters, membership }, senders, through) => {
        const quorum = new Quorum(membership);
        const distinct = [...new Set(senders)].filter((id) => id <= voters);
        expect(quorum.isMetBy(new Set(senders))).toBe(distinct.length >= majorityOf(voters));
        // The highest value that a majority has reached.
        const voterWatermarks = through.slice(0, voters);
        const countReaching = (value: number) => voterWatermarks.filter((t) => t >= value).length;
        const expected = Math.max(
          ...voterWatermarks.filter((value) => countReaching(value) >= majorityOf(voters)),
        );
        expect(quorum.highestReached((id) => through[id - 1] ?? Infinity)).toBe(expected);
      }),
      propertyRuns(131, 1_000),
    );
  },
  propertyTimeoutMs,
);

const leaderBallot = ballot(1, 1);
const slotsInFlightMax = 6;

/** Replica 1 as the leader in ballot 1.1 from slot 1, and the watermarks that it has received. */
class LeaderFixture {
  readonly members: number;
  readonly watermarks = new Map<number, number>();
  readonly out = new Outbox();
  readonly executor = new Executor(group(3), 0);
  readonly learner = new Learner(this.executor, new Map(), 1e6);
  readonly proposer: Proposer;
  readonly #acceptor: Acceptor;
  proposed = 0;

  constructor(members: number) {
    this.members = members;
    const settings = settingsOf(1, { limits: { slotsInFlightMax } });
    const membership = group(members);
    this.#acceptor = new Acceptor({
      self: 1,
      firstSlot: 1,
      promised: zeroBallot,
      configuration: 1,
      votes: new Map(),
      lost: new Map(),
      voteAheadSlotsMax: 100,
      replyValueBytesMax: 1_000,
      learner: this.learner,
    });
    const context = { settings, membership, acceptor: this.#acceptor, learner: this.learner };
    this.proposer = new Proposer({ ...context, quorum: new Quorum(membership) });
    this.proposer.startPhase1(1, 0, this.out);
    for (let id = 1; id <= majorityOf(members); id += 1) {
      this.proposer.on1b(id, phase1b(leaderBallot), 0, this.out);
    }
    this.out.drain();
  }

  propose(): void {
    if (this.proposer.freeSlots === 0) return;
    this.proposed += 1;
    this.proposer.propose(batch(`v${this.proposed}`), 0, this.out);
    for (const m of filterByKind(sentMessagesOf(this.out.drain()), '2a'))
      expect(m.slot).toBe(this.proposed);
  }

  /** The expected decided prefix: the highest slot that a majority has acknowledged. */
  get decidedThrough(): number {
    let through = 0;
    const countAcks = (slot: number) =>
      [...this.watermarks.values()].filter((t) => t >= slot).length;
    while (countAcks(through + 1) >= majorityOf(this.members)) through += 1;
    return through;
  }

  receive2b(from: number, through: number): void {
    const watermark = Math.min(through, this.proposed);
    this.watermarks.set(from, Math.max(watermark, this.watermarks.get(from) ?? 0));
    this.proposer.on2b(
      from,
      { kind: '2b', ballot: leaderBallot, through: watermark, payload: 0n },
      0,
      this.out,
    );
    this.proposer.countVotes();
    this.learner.dispatchDecided(this.#acceptor.votes, this.out);
    this.#acceptor.forgetDispatchedVotes();
    this.out.drain();
  }
}

test(
  'a slot is decided once a majority has acknowledged it, despite duplicates and reordering',
  async () => {
    const steps = fc.array(
      fc.option(fc.record({ from: fc.integer({ min: 1, max: 5 }), through: fc.nat({ max: 20 }) }), {
        nil: undefined,
        freq: 3,
      }),
      { maxLength: 60, size: 'max' },
    );
    await fc.assert(
      fc.property(fc.constantFrom(3, 4, 5), steps, (members, sequence) => {
        const fixture = new LeaderFixture(members);
        for (const step of sequence) {
          if (step === undefined) fixture.propose();
          else fixture.receive2b(1 + (step.from % members), step.through);
          expect(fixture.learner.dispatchedThrough).toBe(fixture.decidedThrough);
          const freeSlots = slotsInFlightMax - (fixture.proposed - fixture.decidedThrough);
          expect(fixture.proposer.freeSlots).toBe(freeSlots);
        }
      }),
      propertyRuns(132, 300),
    );
  },
  propertyTimeoutMs,
);

test(
  'ignores a 2b for another ballot',
  async () => {
    const votes = fc.array(
      fc.record({
        from: fc.integer({ min: 1, max: 3 }),
        round: fc.constantFrom(0, 2, 3),
        proposer: fc.integer({ min: 1, max: 3 }),
      }),
      { maxLength: 20 },
    );
    await fc.assert(
      fc.property(votes, (sequence) => {
        const fixture = new LeaderFixture(3);
        fixture.propose();
        for (const { from, round, proposer } of sequence) {
          const otherBallot = ballot(round, proposer);
          const vote = { kind: '2b', ballot: otherBallot, through: 1, payload: 0n } as const;
          expect(fixture.proposer.on2b(from, vote, 0, fixture.out)).toBe(false);
          fixture.proposer.countVotes();
          expect(fixture.learner.isDecided(1)).toBe(false);
        }
      }),
      propertyRuns(133, 200),
    );
  },
  propertyTimeoutMs,
);
