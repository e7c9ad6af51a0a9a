/** Mutants of elections, role changes and message handling in the Paxos protocol. */
import { inFile, type Mutant } from '../mutant.ts';

const multiPaxosTest = 'packages/core/src/paxos/multi-paxos.test.ts';
const multiPaxosMessagesTest = 'packages/core/src/paxos/multi-paxos-messages.test.ts';
const decidingTest = 'packages/core/test/paxos/deciding.test.ts';
const leadershipTransferTest = 'packages/core/test/paxos/leadership-transfer.test.ts';
const leaderChangesTest = 'packages/core/test/paxos/leader-changes.test.ts';
const membersTest = 'packages/core/test/paxos/members.test.ts';
const readIndexTest = 'packages/core/test/paxos/read-index.test.ts';
const campaignTest = 'packages/core/test/paxos/campaign.test.ts';
const truncationTest = 'packages/core/test/paxos/truncation.test.ts';
const nextLeaderTest = 'packages/core/test/paxos/next-leader.test.ts';

const leadership = inFile(
  'packages/core/src/paxos/multi-paxos.ts',
  [leaderChangesTest, multiPaxosTest, multiPaxosMessagesTest],
  [
    {
      name: 'does not step down after promising a higher ballot',
      rule: 'P1',
      find: 'this.#follow(isFromKnownLeader ? this.#leader : undefined);',
      replace: '',
    },
    {
      name: 'does not restart the election timer after sending a 1b',
      rule: 'L1',
      find: `this.election.onLeaderContact(nowMs);
  }

  #on1b(`,
      replace: `}

  #on1b(`,
    },
    {
      name: 'campaigns without a pre-vote',
      rule: 'L1',
      find: 'if (this.#preVote.start(ballot, nowMs, this.#out)) this.#campaign(nowMs);',
      replace: 'this.#campaign(nowMs);',
    },
    {
      name: 'grants a pre-vote while leading with a quorum',
      rule: 'L1',
      find: 'if (this.#electionHold.hasQuorumCountingCongested(nowMs)) return;',
      replace: '',
    },
    {
      name: 'keeps leading without contact with a quorum',
      rule: 'L2',
      find: 'if (!hasContact && !this.#electionHold.hasQuorumCountingCongested(nowMs)) {',
      replace: 'if (!hasContact && nowMs < 0) {',
    },
    {
      name: 'reuses a round when campaigning',
      rule: 'P1',
      find: 'Math.max(this.#maxRound, this.acceptor.promised.round) + 1;',
      replace: 'Math.max(this.#maxRound, this.acceptor.promised.round);',
    },
    {
      name: 'campaigns again after a nack although the quorum is lost',
      rule: 'L1',
      find: 'else if (hasQuorum) this.#campaign(nowMs);',
      replace: 'else if (hasQuorum || nowMs >= 0) this.#campaign(nowMs);',
    },
    {
      name: 'steps down after a nack although a quorum is in contact',
      rule: 'L1',
      find: 'else if (hasQuorum) this.#campaign(nowMs);',
      replace: 'else if (nowMs < 0) this.#campaign(nowMs);',
    },
    {
      name: 'campaigns against the target of its own leadership transfer',
      rule: 'L3, L4',
      find: 'if (this.#transfer.expectsSuccessor(nowMs)) this.#stepDown(nowMs);',
      replace: 'if (!hasQuorum && this.#transfer.expectsSuccessor(nowMs)) this.#stepDown(nowMs);',
      killers: [nextLeaderTest],
    },
    {
      name: 'acts on a nack for another ballot',
      rule: 'L1',
      find: 'if (!sameBallot(ballot, this.proposer.ballot)) return;',
      replace: '',
    },
    {
      name: 'accepts timeout-now from an earlier ballot',
      rule: 'L4',
      find:
        'if (isFromLeader && this.#mayVote() && ' +
        '!this.#isDiskFull) this.#campaign(nowMs, ballot);',
      replace: 'if (this.#mayVote() && !this.#isDiskFull) this.#campaign(nowMs, ballot);',
      killers: [leadershipTransferTest],
    },
    {
      name: 'accepts a leadership transfer with a full disk',
      rule: 'S5',
      find:
        'if (isFromLeader && this.#mayVote() && ' +
        '!this.#isDiskFull) this.#campaign(nowMs, ballot);',
      replace: 'if (isFromLeader && this.#mayVote()) this.#campaign(nowMs, ballot);',
      killers: [nextLeaderTest],
    },
    {
      name: 'accepts commands as leader with a full disk',
      rule: 'S5',
      find: 'return this.#mayVote() && !this.#isDiskFull ? this.proposer.freeSlots : 0;',
      replace: 'return this.#mayVote() ? this.proposer.freeSlots : 0;',
      killers: [leadershipTransferTest],
    },
    {
      name: 'keeps leading after a learn reply contradicts its proposals',
      rule: 'P8',
      find: 'if (this.#logCatchUp.contradictsProposals(reply)) {',
      replace: 'if (nowMs < 0) {',
      killers: [decidingTest],
    },
  ],
);

const participation = inFile(
  'packages/core/src/paxos/multi-paxos.ts',
  [membersTest],
  [
    {
      name: 'treats any store with a voter’s replica ID as a voter',
      rule: 'S2',
      file: 'packages/core/src/paxos/membership.ts',
      find: "memberOf(membership, self, store)?.role === 'voter';",
      replace: "membership.members.find((m) => m.id === self && store !== '')?.role === 'voter';",
    },
    {
      name: 'lets a non-voter promise',
      rule: 'S2',
      find: 'if (!this.#mayVoteFor(from) || from === this.#settings.self) return;',
      replace: 'if (from === this.#settings.self) return;',
    },
    {
      name: 'lets a non-voter vote',
      rule: 'S2',
      find: 'if (!this.#mayVoteFor(from)) return;\n    if (this.#isAt',
      replace: 'if (this.#isAt',
    },
    {
      name: 'lets a non-voter reply to heartbeats',
      rule: 'S2, L2',
      find: `if (!this.#mayVoteFor(from)) return;
    const { executedThrough }`,
      replace: 'const { executedThrough }',
    },
    {
      name: 'keeps voting after dispatching the stop',
      rule: 'R9',
      find: 'return this.#isVoter && this.executor.stoppedAt === undefined;',
      replace: 'return this.#isVoter;',
      killers: [campaignTest],
    },
    {
      name: 'keeps leading after dispatching the stop',
      rule: 'R9',
      find: "if (this.executor.stoppedAt !== undefined && this.#role() !== 'follower')",
      replace: 'if (nowMs < 0)',
      killers: [campaignTest, readIndexTest],
    },
    {
      name: 'accepts messages from another configuration',
      rule: 'R1',
      find: 'if (message.ballot.configuration !== this.membership.number) return;',
      replace: '',
    },
    {
      name: 'trusts the decided slots in a 2a from a deposed leader',
      rule: 'P8',
      find: `on2a(from, message, this.#out);
    if (!this.#isAtOrAbovePromise(message.ballot)) return;`,
      replace: 'on2a(from, message, this.#out);',
      killers: [decidingTest, multiPaxosMessagesTest],
    },
    {
      name: 'accepts a decided message from a deposed leader',
      rule: 'P8',
      find: `case 'decided':
        if (!this.#isAtOrAbovePromise(message.ballot)) return;`,
      replace: "case 'decided':",
      killers: [decidingTest, multiPaxosMessagesTest],
    },
    {
      name: 'confirms a heartbeat below the promised ballot',
      rule: 'Q1',
      find: 'if (!this.#isAtOrAbovePromise(ballot)) {',
      replace: 'if (nowMs < 0) {',
      killers: [readIndexTest],
    },
    {
      name: 'emits recovered before the barrier is executed',
      rule: 'Q1',
      file: 'packages/core/src/paxos/multi-paxos.ts',
      find: 'if (this.executor.executedThrough < barrier) return;',
      replace: '',
      killers: [multiPaxosTest, readIndexTest],
    },
    {
      name: 'does not reject pending reads when stepping down',
      rule: 'Q1',
      find: 'this.#readIndex.rejectAll(this.#out);',
      replace: '',
      killers: [readIndexTest],
    },
    {
      name: 'truncates slots that have not been executed',
      rule: 'P11',
      file: 'packages/core/src/paxos/roles.ts',
      find: ' || before > executor.executedThrough + 1) return;',
      replace: ') return;',
      killers: [truncationTest],
    },
    {
      name: 'remains a candidate after installing a snapshot',
      rule: 'R8',
      find: `this.election.onSteppedDown(nowMs);
    this.#follow(this.#leader);`,
      replace: '',
      killers: [truncationTest],
    },
  ],
);

const election = inFile(
  'packages/core/src/paxos/election/election.ts',
  ['packages/core/src/paxos/election/election.test.ts', leaderChangesTest],
  [
    {
      name: 'grants a pre-vote despite recent contact with a leader',
      rule: 'L1',
      find: 'return nowMs - this.#leaderContactMs >= this.#options.timings.electionTimeoutMsMin;',
      replace: 'return true;',
    },
    {
      name: 'does not extend the election deadline on contact with a leader',
      rule: 'L1',
      find: `this.#deadlineMs = nowMs + this.#randomTimeout(electionTimeoutMsMin);
    ensures(`,
      replace: 'ensures(',
    },
    {
      name: 'carries grants over from an earlier pre-vote',
      rule: 'L1',
      find: 'this.#grants.clear();',
      replace: '',
    },
    {
      name: 'waits for promises without backoff',
      rule: 'L6',
      find: 'const factor = 2 ** Math.max(0, this.#campaigns - 1);',
      replace: 'const factor = 1;',
    },
    {
      name: 'does not randomize the election timeout',
      rule: 'L5',
      find: 'return msMin + this.#options.random.nextInt(Math.max(1, Math.floor(msMin)));',
      replace: 'return msMin;',
    },
  ],
);

const preVote = inFile(
  'packages/core/src/paxos/election/pre-vote.ts',
  [multiPaxosMessagesTest, multiPaxosTest],
  [
    {
      name: 'counts a pre-vote grant for an earlier round',
      rule: 'L1',
      find: '|| ballot.round !== this.#round) return false;',
      replace: ') return false;',
    },
  ],
);

export const multiPaxosMutants: readonly Mutant[] = [
  ...leadership,
  ...participation,
  ...election,
  ...preVote,
];
