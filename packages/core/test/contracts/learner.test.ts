/** Violates the contracts of the learner, executor, value cache, catch-up and election. */
import { Election } from '../../src/paxos/election/election.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { createRoles } from '../../src/paxos/roles.ts';
import { ValueCache } from '../../src/paxos/learning/value-cache.ts';
import { batch, group, settingsOf, stop } from '../paxos/fixture.ts';
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import { createAcceptorFixture } from './fixture.ts';

const value = batch('x');

testViolation('decide-1: a slot has one decided value (P5)', () => {
  const { learner } = createAcceptorFixture();
  learner.decide(1, value);
  learner.decide(1, batch('another'));
});

testViolation('execute-1: slots are in order (P7)', () => {
  new Executor(group(3), 0).dispatch(2, value, new Outbox());
});

testViolation('execute-2: nothing runs after a stop (R9)', () => {
  const executor = new Executor(group(3), 0);
  executor.dispatch(1, stop, new Outbox());
  executor.dispatch(2, value, new Outbox());
});

testViolation('execute-3: the slots were dispatched (P7)', () => {
  new Executor(group(3), 0).onExecuted(1);
});

testViolation('start-1: no undecided slot is truncated (P11)', () => {
  createRoles(
    group(3),
    { ...emptyRestoredState, firstSlot: 3, decidedThrough: 1 },
    settingsOf(1),
    0,
  );
});

testViolation('start-2: the replica is not waiting for a snapshot (S6)', () => {
  createRoles(group(3), { ...emptyRestoredState, isAwaitingSnapshot: true }, settingsOf(1), 0);
});

testViolation('cache-1: slots are consecutive', () => {
  new ValueCache(1, 100).add(2, value);
});

const electionTimeoutMsMin = 100;

/** Creates an election whose random numbers come from `nextInt`. */
function createElection(nextInt: () => number, timeoutMs = electionTimeoutMsMin): Election {
  const timings = { electionTimeoutMsMin: timeoutMs, candidateTimeoutMsMin: timeoutMs };
  const quorum = new Quorum(group(3));
  return new Election({ quorum, random: { nextInt }, timings, nowMs: 0 });
}

testViolation('elect-1: leader contact blocks pre-votes (L1)', () => {
  createElection(() => 0, 0).onLeaderContact(0);
});

testViolation(
  'elect-2: no campaign starts within the election timeout after leader contact (L1)',
  () => {
    createElection(() => -1).onLeaderContact(0);
  },
);

testViolation('elect-3: the backoff is bounded (L6)', () => {
  createElection(() => 2 ** 7 * electionTimeoutMsMin).onCampaignStarted(1, 0);
});
