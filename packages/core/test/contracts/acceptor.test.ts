/** Violates each of the acceptor's contracts to show that it is enforced. */
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { ballot, batch, group, phase1a, phase2a } from '../paxos/fixture.ts';
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import { createAcceptorFixture } from './fixture.ts';

const value = batch('x');

testViolation('campaign-1: above the promise (P1)', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.promiseOwnBallot(phase1a(ballot(3, 2)), [], out);
});

testViolation('campaign-2: the ballot is this replica’s own', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.promiseOwnBallot(phase1a(ballot(4, 1)), [], out);
});

testViolation('campaign-3: same configuration (R6)', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.promiseOwnBallot(phase1a(ballot(4, 2, 2)), [], out);
});

testViolation('2a-24: same configuration (R1)', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.on2a(1, phase2a(ballot(4, 1, 2), 1, value), out);
});

testViolation('2a-25: the slot is not below the base (P6)', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.on2a(1, phase2a(ballot(4, 1), 1, value, { base: 2 }), out);
});

testViolation('vote-1: not below the promise (P1)', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.vote(ballot(2, 1), 1, 1, value, out);
});

testViolation('vote-2: not in a decided slot (P1)', () => {
  const { acceptor, learner, out } = createAcceptorFixture();
  learner.decide(1, value);
  acceptor.vote(ballot(3, 3), 1, 1, value, out);
});

testViolation('vote-3: not below the base (P6)', () => {
  const { acceptor, out } = createAcceptorFixture();
  acceptor.vote(ballot(3, 3), 2, 1, value, out);
});

/** A faulty learner that can be made to forget its decisions. */
class ForgetfulLearner extends Learner {
  hasForgotten = false;

  override isDecided(slot: Slot): boolean {
    return !this.hasForgotten && super.isDecided(slot);
  }
}

testViolation(
  'watermark-1: every slot from the base on is decided or has a vote in the ballot (P6)',
  () => {
    const learner = new ForgetfulLearner(new Executor(group(3), 0), new Map([[1, value]]), 1_000);
    const { acceptor } = createAcceptorFixture(learner);
    acceptor.watermark(ballot(3, 3), 1);
    learner.hasForgotten = true;
    acceptor.watermark(ballot(3, 3), 1);
  },
);

testViolation('forget-1: the slot is decided (P11)', () => {
  createAcceptorFixture().acceptor.forget(1);
});

testViolation('truncate-1: only dispatched slots (P11)', () => {
  createAcceptorFixture().acceptor.truncate(2);
});
