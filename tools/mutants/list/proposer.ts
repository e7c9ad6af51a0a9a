/** Mutants of the proposer, follower progress tracking and leadership transfer. */
import { inFile, type Mutant } from '../mutant.ts';

const proposerTest = 'packages/core/src/paxos/proposer.test.ts';
const decidingTest = 'packages/core/test/paxos/deciding.test.ts';
const durabilityTest = 'packages/core/test/paxos/durability.test.ts';
const campaignTest = 'packages/core/test/paxos/campaign.test.ts';
const readIndexTest = 'packages/core/test/paxos/read-index.test.ts';
const truncationTest = 'packages/core/test/paxos/truncation.test.ts';
const leadershipTransferTest = 'packages/core/test/paxos/leadership-transfer.test.ts';
const mutantScenariosTest = 'packages/core/test/paxos/mutant-scenarios.test.ts';

const proposer = inFile(
  'packages/core/src/paxos/proposer.ts',
  [proposerTest, decidingTest],
  [
    {
      name: 'does not fetch the backlog that it skipped',
      rule: 'L6',
      find: 'learner.noteDecidedThrough(base - 1);',
      replace: '',
      killers: ['packages/core/test/paxos/backlog.test.ts'],
    },
    {
      name: 'counts the leader’s own vote before it is durable',
      rule: 'P5',
      find: 'this.#proposed.set(slot, value);',
      replace: 'this.#proposed.set(slot, value); this.#ownWatermark = slot;',
      killers: [durabilityTest],
    },
    {
      name: 'counts a 2b from another ballot',
      rule: 'P5',
      find: 'if (!this.isLeading || !sameBallot(ballot, this.#ballot)) return false;',
      replace: 'if (!this.isLeading) return false;',
    },
    {
      name: 'counts a 1b from another ballot',
      rule: 'P4',
      find: 'if (candidacy === undefined || !sameBallot(message.ballot, this.#ballot)) return',
      replace: 'if (candidacy === undefined) return',
    },
    {
      name: 'retains proposals after stepping down',
      rule: 'P4, P5',
      find: 'this.#proposed.clear();',
      replace: '',
      killers: [proposerTest, decidingTest, mutantScenariosTest],
    },
    {
      name: 'proposes after a stop',
      rule: 'R9',
      find: 'if (!this.isLeading || this.#stopProposed) return 0;',
      replace: 'if (!this.isLeading) return 0;',
      killers: [campaignTest],
    },
    {
      name: 'proposes after an adopted stop',
      rule: 'R9',
      find: 'for (const value of values) if (!this.#stopProposed) this.propose(',
      replace: 'for (const value of values) this.propose(',
      killers: [campaignTest],
    },
    {
      name: 'leads with adopted values that contradict learned decisions',
      rule: 'P8',
      find: 'if (this.#isOutdated(adoption)) this.stepDown();',
      replace: 'if (adoption.base < 0) this.stepDown();',
      killers: [campaignTest],
    },
    {
      name: 'keeps leading after learning a different value for a proposed slot',
      rule: 'P8',
      find: 'return own !== undefined && !sameValue(own, value);',
      replace: 'return false;',
    },
    {
      name: 'keeps leading after learning a decision for a slot it has not proposed',
      rule: 'P8',
      find: 'if (slot >= this.#nextSlot) return true;',
      replace: 'if (slot >= this.#nextSlot) return false;',
    },
    {
      name: 'announces undecided slots as decided in a heartbeat',
      rule: 'P8',
      find: 'decidedThrough: this.#options.learner.dispatchedThrough,',
      replace: 'decidedThrough: this.#nextSlot - 1,',
    },
    {
      name: 'does not limit the undecided bytes',
      rule: 'L6',
      killers: ['packages/core/test/members/extreme-limits.test.ts'],
      find: '>= undecidedBytesMax) return 0;',
      replace: '>= undecidedBytesMax * 1e6) return 0;',
    },
    {
      name: 'does not limit the slots in flight',
      rule: 'L6',
      find: 'Math.min(slotsInFlightMax - this.#proposed.size, voteAheadSlotsMax - slotsAhead)',
      replace: 'voteAheadSlotsMax - slotsAhead',
    },
    {
      name: 'proposes arbitrarily far ahead of the dispatched slots',
      rule: 'L6',
      find: 'Math.min(slotsInFlightMax - this.#proposed.size, voteAheadSlotsMax - slotsAhead)',
      replace: 'slotsInFlightMax - this.#proposed.size',
    },
    {
      name: 'sets the barrier below the adopted slots',
      rule: 'Q1',
      find: 'this.#barrier = this.#nextSlot - 1;',
      replace: 'this.#barrier = base - 1;',
      killers: [readIndexTest],
    },
    {
      name: 'counts heartbeat replies from another ballot',
      rule: 'Q1, L2',
      find: 'if (this.#reads === undefined || !sameBallot(message.ballot, this.#ballot)) return;',
      replace: 'if (this.#reads === undefined) return;',
      killers: [proposerTest, readIndexTest, mutantScenariosTest],
    },
    {
      name: 'never campaigns again when the slots below the base cannot be learned',
      rule: 'R7',
      find: 'return this.msSinceLearned(nowMs) > this.#options.settings.timings.learnStallMs;',
      replace: 'return false;',
      killers: [truncationTest],
    },
    {
      name: 'campaigns again although learning is making progress',
      rule: 'R7',
      find: `onLearned(nowMs: number): void {
    this.#lastLearnedAtMs = nowMs;`,
      replace: 'onLearned(_: number): void {',
      killers: [truncationTest],
    },
    {
      name: 'does not persist decided values learned from a 1b',
      rule: 'P2, P11',
      find: "out.persist([{ kind: 'decided', slot, value }]);",
      replace: '',
    },
    {
      name: 'transfers leadership to a non-voter',
      rule: 'L3',
      find: `quorum.voters.includes(id) &&
        hasReplied`,
      replace: 'hasReplied',
      killers: [leadershipTransferTest, proposerTest, mutantScenariosTest],
    },
    {
      name: 'transfers leadership to a follower that lacks decided slots',
      rule: 'L3',
      find: 'acceptedThrough >= learner.dispatchedThrough,',
      replace: 'acceptedThrough >= 0 * learner.dispatchedThrough,',
      killers: [leadershipTransferTest, proposerTest, mutantScenariosTest],
    },
    {
      name: 'campaigns again while the ballot is still being persisted',
      rule: 'L6',
      find: 'return this.#candidacy?.isPersistingPromise ?? false;',
      replace: 'return false;',
      killers: [proposerTest, 'packages/core/src/paxos/multi-paxos.test.ts', mutantScenariosTest],
    },
  ],
);

const followerProgress = inFile(
  'packages/core/src/paxos/follower-progress.ts',
  ['packages/core/src/paxos/follower-progress.test.ts', proposerTest],
  [
    {
      name: 'lets a follower’s watermark decrease',
      rule: 'P6',
      find: 'if (through <= this.acceptedThrough) return;',
      replace: '',
    },
    {
      name: 'never resends a 2a',
      rule: 'P6',
      find: `this.nextSlot = this.acceptedThrough + 1;
    this.#resendCount = this`,
      replace: 'this.#resendCount = this',
    },
    {
      name: 'resends 2a without backoff',
      rule: 'L6',
      find: 'this.#resendCount + 1;',
      replace: 'this.#resendCount;',
    },
    {
      name: 'resends 2a to a follower that has never replied',
      rule: 'L6',
      find: 'if (this.nextSlot === this.acceptedThrough + 1 || !this.hasReplied) return false;',
      replace: 'if (this.nextSlot === this.acceptedThrough + 1) return false;',
    },
  ],
);

const leadershipTransfer = inFile(
  'packages/core/src/paxos/election/leadership-transfer.ts',
  [leadershipTransferTest],
  [
    {
      name: 'does not transfer leadership when the leader’s log stalls',
      rule: 'L3',
      find: 'const isLogStalled = this.#proposer.localLogStalledMs(nowMs) > this.#stallMsMax;',
      replace: 'const isLogStalled = false;',
    },
    {
      name: 'does not transfer leadership when the leader needs a snapshot',
      rule: 'L3',
      find: 'isFarBehind || this.#proposer.msSinceLearned(nowMs) > this.#stallMsMax;',
      replace: 'false;',
      killers: ['packages/core/test/paxos/truncation.test.ts'],
    },
    {
      name: 'transfers leadership to a follower that also needs a snapshot',
      rule: 'L3',
      find: 'cannotLearn ? this.#proposer.base - 1 : 0',
      replace: '0',
      killers: ['packages/core/src/paxos/election/leadership-transfer.test.ts'],
    },
    {
      name: 'transfers leadership to a follower with a full disk',
      rule: 'S5',
      find: 'eligibility.canLead && !isDiskFull &&',
      replace: 'eligibility.canLead && (isDiskFull || true) &&',
    },
    {
      name: 'transfers leadership to a follower whose log is also slow',
      rule: 'L3',
      find: '(follower) => follower.ackStalledMs(nowMs) < this.#stallMsMax / 2',
      replace: '() => true',
      killers: ['packages/core/src/paxos/election/leadership-transfer.test.ts'],
    },
    {
      name: 'attempts a leadership transfer on every tick',
      rule: 'L6',
      find: 'if (nowMs - this.#attemptedAtMs < this.#backoffMs) return;',
      replace: '',
    },
    {
      name: 'retries a leadership transfer without backoff',
      rule: 'L6',
      find: 'this.#backoffMs = Math.min(backoffMsMax, 2 * this.#backoffMs);',
      replace: '{}',
    },
  ],
);

export const proposerMutants: readonly Mutant[] = [
  ...proposer,
  ...followerProgress,
  ...leadershipTransfer,
];
