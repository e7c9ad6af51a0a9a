/** Builds Paxos roles on their own, so that tests can call them in violation of their contracts. */
import { Acceptor } from '../../src/paxos/acceptor.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Proposer } from '../../src/paxos/proposer.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { ballot, group, phase1b, settingsOf } from '../paxos/fixture.ts';

const membership = group(3);
const cacheBytesMax = 1_000;

export interface AcceptorFixture {
  readonly acceptor: Acceptor;
  readonly learner: Learner;
  readonly out: Outbox;
}

/** The acceptor of replica 2, which has promised ballot 3.3. */
export function createAcceptorFixture(
  learner = new Learner(new Executor(membership, 0), new Map(), cacheBytesMax),
): AcceptorFixture {
  const acceptor = new Acceptor({
    self: 2,
    firstSlot: 1,
    promised: ballot(3, 3),
    configuration: 1,
    votes: new Map(),
    lost: new Map(),
    voteAheadSlotsMax: 16,
    replyValueBytesMax: 1_000,
    learner,
  });
  return { acceptor, learner, out: new Outbox() };
}

export interface ProposerFixture {
  readonly proposer: Proposer;
  readonly learner: Learner;
  readonly out: Outbox;
}

/** The proposer of replica 1, before its first campaign. */
export function createProposerFixture(quorum = new Quorum(membership)): ProposerFixture {
  const settings = settingsOf(1);
  const { learner } = createAcceptorFixture();
  const acceptor = new Acceptor({
    self: 1,
    firstSlot: 1,
    promised: ballot(0, 1),
    configuration: 1,
    votes: new Map(),
    lost: new Map(),
    voteAheadSlotsMax: settings.limits.voteAheadSlotsMax,
    replyValueBytesMax: settings.limits.replyValueBytesMax,
    learner,
  });
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  return { proposer, learner, out: new Outbox() };
}

/** The proposer of replica 1, leading in ballot 1.1 with base 1. */
export function createLeaderFixture(quorum = new Quorum(membership)): ProposerFixture {
  const fixture = createProposerFixture(quorum);
  fixture.proposer.startPhase1(1, 0, fixture.out);
  for (const from of [1, 2]) fixture.proposer.on1b(from, phase1b(ballot(1, 1)), 0, fixture.out);
  return fixture;
}

/** A faulty quorum that reports every watermark as reached. */
export function createAlwaysReachedQuorum(): Quorum {
  const quorum = new Quorum(membership);
  return Object.assign(quorum, { highestReached: () => Number.MAX_SAFE_INTEGER });
}
