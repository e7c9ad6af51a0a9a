import { CatchUpScheduler } from '../../src/paxos/learning/catch-up-scheduler.ts';
import { Election } from '../../src/paxos/election/election.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { emptyRestoredState } from '../../src/paxos/protocol.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { createRoles } from '../../src/paxos/roles.ts';
import { ValueCache } from '../../src/paxos/learning/value-cache.ts';
import { batch, group, learnReply, settingsOf, stop } from '../paxos/fixture.ts';
import { testViolation } from './test-violation.ts';
import { createAcceptorFixture } from './fixture.ts';

const value = batch('x');

testViolation('decide-1 one decided value in a slot (P5)', () => {
  const { learner } = createAcceptorFixture();
  learner.decide(1, value);
  learner.decide(1, batch('another'));
});

testViolation('execute-1 slots are released in their order (P7)', () => {
  new Executor(group(3), 0).dispatch(2, value, new Outbox());
});

testViolation('execute-2 nothing is released past a stop (R9)', () => {
  const executor = new Executor(group(3), 0);
  executor.dispatch(1, stop, new Outbox());
  executor.dispatch(2, value, new Outbox());
});

testViolation('execute-3 only what was released is executed (P7)', () => {
  new Executor(group(3), 0).onExecuted(1);
});

testViolation('start-1 nothing undecided was cut (P11)', () => {
  createRoles(
    group(3),
    { ...emptyRestoredState, firstSlot: 3, decidedThrough: 1 },
    settingsOf(1),
    0,
  );
});

testViolation('start-2 nothing begins without a state (S6)', () => {
  createRoles(group(3), { ...emptyRestoredState, isAwaitingSnapshot: true }, settingsOf(1), 0);
});

testViolation('cache-1 consecutive slots', () => {
  new ValueCache(1, 100).add(2, value);
});

testViolation('catch-1 only members are asked for what is missing', () => {
  // It has asked replica 2, which is no source any more, and got something from it.
  const catchUp = new CatchUpScheduler(100);
  catchUp.nextSource(1, [2], 0, 0);
  catchUp.onReply(2, learnReply(1, ['x']));
  catchUp.nextSource(2, [3], 0, 0);
});

const electionTimeoutMsMin = 100;

/** An election with this source of chance. */
function election(nextInt: () => number, timeoutMs = electionTimeoutMsMin): Election {
  const timings = { electionTimeoutMsMin: timeoutMs, candidateTimeoutMsMin: timeoutMs };
  const quorum = new Quorum(group(3));
  return new Election({ quorum, random: { nextInt }, timings, nowMs: 0 });
}

testViolation('elect-1 whoever heard a leader deposes nobody (L1)', () => {
  election(() => 0, 0).onLeaderContact(0);
});

testViolation('elect-2 nobody stands within the time-out of a leader it heard (L1)', () => {
  election(() => -1).onLeaderContact(0);
});

testViolation('elect-3 the wait between two attempts is bounded (L6)', () => {
  election(() => 2 ** 7 * electionTimeoutMsMin).onCampaignStarted(0);
});
