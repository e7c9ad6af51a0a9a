/** Mutants of phase 1, and of the quorums, ballots and memberships that it relies on. */
import { inFile, type Mutant } from '../mutant.ts';

const phase1UnitTest = 'packages/core/src/paxos/election/phase1.test.ts';
const phase1Test = 'packages/core/test/paxos/phase1.test.ts';
const truncationTest = 'packages/core/test/paxos/truncation.test.ts';
const quorumTest = 'packages/core/src/paxos/quorum.test.ts';
const membersTest = 'packages/core/test/paxos/members.test.ts';

const phase1 = inFile(
  'packages/core/src/paxos/election/phase1.ts',
  [phase1UnitTest, phase1Test],
  [
    {
      name: 'adopts the value of the lowest ballot instead of the highest',
      rule: 'P4',
      find: 'return compareBallots(candidate.ballot, current.ballot) > 0;',
      replace: 'return compareBallots(candidate.ballot, current.ballot) < 0;',
    },
    {
      name: 'adopts a vote in preference to a decided value',
      rule: 'P4',
      find: "if (candidate.state === 'decided') return true;",
      replace: "if (candidate.state === 'decided') return false;",
    },
    {
      name: 'does not fill gaps with no-ops',
      rule: 'P4',
      find: 'values.push(value);',
      replace: 'if (report !== undefined) values.push(value);',
    },
    {
      name: 'proposes without a quorum of promises',
      rule: 'P4',
      find: 'if (!this.#quorum.isMetBy(this.#promisers)) return undefined;',
      replace: '',
    },
    {
      name: 'counts a promise before all its parts have arrived',
      rule: 'P4',
      find: 'if (promise.nextSlot === undefined) this.#promisers.add(from);',
      replace: 'this.#promisers.add(from);',
    },
    {
      name: 'accepts a part of a 1b that follows a gap',
      rule: 'P4',
      find: 'if (message.fromSlot !== this.nextSlotOf(from)) return false;',
      replace: 'if (message.fromSlot < (this.nextSlotOf(from) ?? Infinity)) return false;',
    },
    {
      name: 'accepts a duplicate part of a 1b',
      rule: 'P4',
      find: 'if (message.fromSlot !== this.nextSlotOf(from)) return false;',
      replace: 'if (message.fromSlot > (this.nextSlotOf(from) ?? 0)) return false;',
    },
    {
      name: 'proposes in slots that another acceptor has truncated',
      rule: 'R7',
      find: 'message.firstSlot - 1,',
      replace: '0,',
      killers: [truncationTest, phase1UnitTest],
    },
    {
      name: 'proposes in slots that another acceptor has dispatched',
      rule: 'R7, P8',
      find: 'Math.max(message.firstSlot - 1, message.decidedThrough);',
      replace: 'Math.max(message.firstSlot - 1, 0);',
    },
    {
      name: 'proposes in slots that the candidate dispatched during phase 1',
      rule: 'P8',
      find: 'this.#knownDecidedThrough + 1, dispatchedThrough + 1);',
      replace: 'this.#knownDecidedThrough + 1);',
      killers: [phase1UnitTest, 'packages/core/test/paxos/campaign.test.ts'],
    },
    {
      name: 'counts a member towards the quorum for a slot whose vote it lost',
      rule: 'S3',
      find: 'remaining.delete(from);',
      replace: '',
    },
    {
      name: 'lets a vote in a lower ballot cover a lost vote',
      rule: 'S3',
      find: 'compareBallots(best.ballot, lostBallot) >= 0;',
      replace: 'compareBallots(best.ballot, lostBallot) > -Infinity;',
    },
    {
      name: 'does not let a vote in the same ballot cover a lost vote',
      rule: 'S3',
      find: 'compareBallots(best.ballot, lostBallot) >= 0;',
      replace: 'compareBallots(best.ballot, lostBallot) > 0;',
    },
    {
      name: 'lets one lost vote cover another',
      rule: 'S3',
      find: "return best.state === 'voted' && compareBallots(",
      replace: 'return compareBallots(',
    },
    {
      name: 'ranks a lost vote above an intact one',
      rule: 'S3',
      find: "if (current === undefined || current.state === 'lost') return true;",
      replace: `if (current === undefined) return true;
  if (current.state === 'lost') return false;`,
    },
  ],
);

const candidacy = inFile(
  'packages/core/src/paxos/election/candidacy.ts',
  [phase1Test],
  [
    {
      name: 'does not request the rest of a partial 1b',
      rule: 'P4',
      find: 'this.#requestNextPart(from, out);',
      replace: '',
    },
    {
      name: 'requests the rest of a partial 1b from the first slot again',
      rule: 'P4',
      find: 'message: this.#create1a(nextSlot)',
      replace: 'message: this.#create1a(this.#options.fromSlot)',
    },
    {
      name: 'starts a new campaign when a part of a 1b is lost',
      rule: 'P4, L6',
      find: 'if (!isOwn) this.#hasNewPartFromPeer = true;',
      replace: '',
    },
    {
      name: 'resends 1a forever without progress',
      rule: 'L6',
      find: 'this.#hasNewPartFromPeer = false;',
      replace: '',
    },
    {
      name: 'counts the candidate’s own 1b as progress',
      rule: 'L6',
      find: 'if (!isOwn) this.#hasNewPartFromPeer = true;',
      replace: 'this.#hasNewPartFromPeer = true;',
      killers: ['packages/core/src/paxos/multi-paxos.test.ts'],
    },
  ],
);

const quorum = inFile(
  'packages/core/src/paxos/quorum.ts',
  [quorumTest],
  [
    {
      name: 'makes the quorum one voter too small',
      rule: 'P5',
      find: 'Math.floor(count / 2) + 1;',
      replace: 'Math.floor(count / 2);',
    },
    {
      name: 'accepts half of an even number of voters as a quorum',
      rule: 'P5',
      find: 'Math.floor(count / 2) + 1;',
      replace: 'Math.ceil(count / 2);',
    },
    {
      name: 'counts a duplicate member twice',
      rule: 'P5',
      find: '[...new Set(votersOf(membership).map((member) => member.id))];',
      replace: 'votersOf(membership).map((member) => member.id);',
    },
    {
      name: 'counts observers towards the quorum',
      rule: 'P5',
      find: 'votersOf(membership).map((member) => member.id)',
      replace: 'membership.members.map((member) => member.id)',
      killers: [quorumTest, membersTest],
    },
    {
      name: 'treats the highest slot of any one voter as reached by a quorum',
      rule: 'P5',
      find: 'return values[this.size - 1] ?? -Infinity;',
      replace: 'return values[0] ?? -Infinity;',
    },
  ],
);

const ballot = inFile(
  'packages/core/src/paxos/ballot.ts',
  ['packages/core/src/paxos/ballot.test.ts'],
  [
    {
      name: 'ignores the configuration when comparing ballots',
      rule: 'R6',
      find: 'return a.configuration - b.configuration || a.round - b.round ||',
      replace: 'return a.round - b.round ||',
    },
    {
      name: 'ignores the proposer when comparing ballots',
      rule: 'P1',
      find: ' || a.proposer - b.proposer;',
      replace: ';',
    },
  ],
);

const membership = inFile(
  'packages/core/src/paxos/membership.ts',
  [membersTest],
  [
    {
      name: 'identifies a member by replica ID without its store',
      rule: 'S2',
      find: 'm.id === id && m.store === store',
      replace: 'm.id === id',
      killers: ['packages/core/src/paxos/membership.test.ts', membersTest],
    },
  ],
);

export const phase1Mutants: readonly Mutant[] = [
  ...phase1,
  ...candidacy,
  ...quorum,
  ...ballot,
  ...membership,
];
