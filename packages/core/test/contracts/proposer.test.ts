/** Violates the contracts of the proposer, phase 1, reads and leases. */
import { Executor } from '../../src/paxos/executor.ts';
import { Lease } from '../../src/paxos/reads/lease.ts';
import { LeaderReads } from '../../src/paxos/reads/leader-reads.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Phase1 } from '../../src/paxos/election/phase1.ts';
import { FollowerProgress } from '../../src/paxos/follower-progress.ts';
import type { Proposer } from '../../src/paxos/proposer.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { ReadIndex } from '../../src/paxos/reads/read-index.ts';
import { ballot, batch, group, phase1b, settingsOf, stop } from '../paxos/fixture.ts';
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import {
  createAlwaysReachedQuorum,
  createLeaderFixture,
  createProposerFixture,
} from './fixture.ts';

const value = batch('x');
const create2b = (through: number) =>
  ({ kind: '2b', ballot: ballot(1, 1), through, payload: 0n }) as const;

testViolation('propose-1: not yet dispatched (P8)', () => {
  const { proposer, learner, out } = createLeaderFixture();
  learner.decide(1, value);
  learner.dispatchDecided(new Map(), out);
  proposer.propose(value, 0, out);
});

testViolation('propose-2: the value does not conflict with a known decision (P8)', () => {
  const { proposer, learner, out } = createLeaderFixture();
  learner.decide(1, batch('theirs'));
  proposer.propose(value, 0, out);
});

testViolation('propose-3: only after phase 1 (P4)', () => {
  const { proposer, out } = createLeaderFixture();
  proposer.stepDown();
  proposer.propose(value, 0, out);
});

testViolation('propose-4: not past a stop (R9)', () => {
  const { proposer, out } = createLeaderFixture();
  proposer.propose(stop, 0, out);
  proposer.propose(value, 0, out);
});

testViolation(
  'count-2: the leader’s own watermark covers only proposed or decided slots (P5)',
  () => {
    const { proposer, out } = createLeaderFixture();
    proposer.propose(value, 0, out);
    proposer.on2b(1, create2b(2), 0, out);
  },
);

testViolation('count-1: every decided slot is durable on a quorum of distinct voters (P5)', () => {
  const { proposer, out } = createLeaderFixture(createAlwaysReachedQuorum());
  proposer.propose(value, 0, out);
  proposer.countVotes();
});

testViolation('heartbeat-1: only a leader sends heartbeats (P6)', () => {
  const { proposer, out } = createProposerFixture();
  proposer.sendHeartbeat(0, out);
});

testViolation('campaign-7: the promise is durable first (P2)', () => {
  const { proposer, out } = createProposerFixture();
  proposer.startPhase1(9, 0, out);
  proposer.resend1a(out);
});

testViolation('promise-1: the ballot matches (P4)', () => {
  new Phase1(ballot(4, 1), new Quorum(group(3)), 1).on1b(2, phase1b(ballot(5, 1)));
});

testViolation('progress-2: slots are sent in order (P6)', () => {
  new FollowerProgress(2, 1, 100).markSent(2, 0);
});

testViolation('read-1: a reply is for a round that was sent (Q1)', () => {
  new LeaderReads(1, new Quorum(group(3)), 0).onHeartbeatReply(2, 1);
});

testViolation(
  'read-3: a quorum of distinct voters has replied to this round or a later one (Q1)',
  () => {
    const reads = new LeaderReads(1, createAlwaysReachedQuorum(), 0);
    reads.enqueue({ from: 2, number: 1 });
    reads.startRound(1);
    reads.takeConfirmedRound();
  },
);

testViolation('read-4: a read’s target is not below the leader’s barrier (Q1)', () => {
  const reads = {
    isIdle: false,
    startRound: () => false,
    takeConfirmedRound: () => ({ requests: [], readIndex: 4 }),
  };
  const fakeProposer = { barrier: 5, reads } as unknown as Proposer;
  const readIndex = new ReadIndex(settingsOf(1), fakeProposer, new Executor(group(3), 0));
  readIndex.advance(undefined, 0, new Outbox());
});

testViolation('lease-1: a grant is for a round that was sent (Q2)', () => {
  new LeaderReads(1, new Quorum(group(3)), 0, { durationMs: 250, drift: 0.001 }).onLeaseGrant(2, 1);
});

testViolation('lease-2: a late grant does not override a newer one (Q2)', () => {
  const lease = new Lease(1, new Quorum(group(3)), { durationMs: 250, drift: 0.001 });
  lease.onGrant(2, 1_000);
  lease.onGrant(2, Number.NaN);
});
