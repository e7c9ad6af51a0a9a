/** Mutants of the acceptor: promises, votes, and the contents of 1b and 2b. */
import { inFile, type Mutant } from '../mutant.ts';

const acceptorTest = 'packages/core/src/paxos/acceptor.test.ts';
const durabilityTest = 'packages/core/test/paxos/durability.test.ts';
const decidingTest = 'packages/core/test/paxos/deciding.test.ts';
const phase1Test = 'packages/core/test/paxos/phase1.test.ts';
const truncationTest = 'packages/core/test/paxos/truncation.test.ts';
const mutantScenariosTest = 'packages/core/test/paxos/mutant-scenarios.test.ts';
const watermarkTest = 'packages/core/test/paxos/watermark.test.ts';

const voting = inFile(
  'packages/core/src/paxos/acceptor.ts',
  [acceptorTest, durabilityTest],
  [
    {
      name: 'promises a ballot below the promised one',
      rule: 'P1',
      find: 'if (order < 0) {',
      replace: 'if (order < -Infinity) {',
    },
    {
      name: 'rejects a repeated 1a for the promised ballot',
      rule: 'P1',
      find: 'if (order < 0) {',
      replace: 'if (order <= 0) {',
    },
    {
      name: 'does not persist a promise',
      rule: 'P2',
      find: "order > 0 ? [{ kind: 'promise', ballot }] : []",
      replace: '[]',
    },
    {
      name: 'sends 1b before the promise is durable',
      rule: 'P2',
      find: 'out.persist(records, [this.#create1b(ballot, fromSlot, replyBytesMax)]);',
      replace: `out.persist(records);
    const { to, message } = this.#create1b(ballot, fromSlot, replyBytesMax);
    out.send(to, message as never);`,
    },
    {
      name: 'sends 1a before the candidate’s own promise is durable',
      rule: 'P2',
      find: "out.persist([{ kind: 'promise', ballot }], sendsAfterWrite);",
      replace: `out.persist([{ kind: 'promise', ballot }]);
    for (const { to, message } of sendsAfterWrite) out.send(to, message as never);`,
    },
    {
      name: 'does not persist the candidate’s ballot, so a restart can reuse it',
      rule: 'P1, P2',
      find: "out.persist([{ kind: 'promise', ballot }], sendsAfterWrite);",
      replace: 'out.persist([], sendsAfterWrite);',
    },
    {
      name: 'casts a vote below the promised ballot',
      rule: 'P1',
      find: 'if (compareBallots(ballot, this.#promised) < 0) {',
      replace: 'if (compareBallots(ballot, this.#promised) < -Infinity) {',
    },
    {
      name: 'refuses to vote in the promised ballot',
      rule: 'P1',
      find: 'if (compareBallots(ballot, this.#promised) < 0) {',
      replace: 'if (compareBallots(ballot, this.#promised) <= 0) {',
    },
    {
      name: 'does not raise the promise when voting',
      rule: 'P1',
      find: `const vote: Vote = { ballot, value };
    this.#promised = ballot;`,
      replace: 'const vote: Vote = { ballot, value };',
    },
    {
      name: 'overwrites a vote with a second value in the same ballot',
      rule: 'P3',
      find: 'if (previousVote !== undefined && sameBallot(previousVote.ballot, ballot)) {',
      replace: `if (previousVote !== undefined && sameBallot(previousVote.ballot, ballot) &&
      sameValue(previousVote.value, value)) {`,
    },
    {
      name: 'acknowledges a second value in the same ballot',
      rule: 'P3',
      find: 'if (sameValue(previousVote.value, value)) return this.acknowledge(ballot, base, out);',
      replace: 'return this.acknowledge(ballot, base, out);',
    },
    {
      name: 'does not persist a vote',
      rule: 'P2',
      find: "out.persist([{ kind: 'vote', slot, vote }], [this.#create2b(ballot, base)]);",
      replace: 'out.persist([], [this.#create2b(ballot, base)]);',
    },
    {
      name: 'sends 2b before the vote is durable',
      rule: 'P2',
      find: "out.persist([{ kind: 'vote', slot, vote }], [this.#create2b(ballot, base)]);",
      replace: `out.persist([{ kind: 'vote', slot, vote }]);
    const early = this.#create2b(ballot, base);
    out.send(early.to, early.message as never);`,
    },
    {
      name: 'sends a repeated 2b before earlier writes are durable',
      rule: 'P2',
      find: 'out.persist([], [this.#create2b(ballot, base)]);',
      replace: `const early = this.#create2b(ballot, base);
    out.send(early.to, early.message as never);`,
    },
    {
      name: 'votes in a decided slot',
      rule: 'P1',
      find: 'if (this.#learner.isDecided(slot)) this.#on2aWhenDecided(from, message, out);',
      replace: 'if (slot < 0) this.#on2aWhenDecided(from, message, out);',
      killers: [acceptorTest, decidingTest],
    },
    {
      name: 'votes in a decided slot that is not dispatched yet',
      rule: 'P1',
      find: 'if (this.#learner.isDecided(slot)) this.#on2aWhenDecided(from, message, out);',
      replace: `if (slot <= this.#learner.dispatchedThrough)
      this.#on2aWhenDecided(from, message, out);`,
      killers: [acceptorTest, decidingTest],
    },
    {
      name: 'acknowledges a 2a that conflicts with the decided value',
      rule: 'P1',
      find: 'if (decided !== undefined && !sameValue(decided, value)) {',
      replace: 'if (decided === value && !sameValue(decided, value)) {',
      killers: [acceptorTest, decidingTest],
    },
    {
      name: 'votes arbitrarily far ahead',
      rule: 'L6',
      find: 'else if (slot <= slotMax) this.vote(ballot, base, slot, value, out);',
      replace: 'else this.vote(ballot, base, slot, value, out);',
    },
    {
      name: 'does not advance the voting window by the decided slots in a 2a',
      rule: 'L6',
      find: 'Math.max(start, base - 1, votedAndDecidedThrough)',
      replace: 'Math.max(start, base - 1)',
    },
    {
      name: 'restores votes from an earlier configuration',
      rule: 'R1',
      find: 'ballot.configuration === options.configuration;',
      replace: 'ballot.configuration <= options.configuration;',
      killers: [mutantScenariosTest],
    },
  ],
);

const replies = inFile(
  'packages/core/src/paxos/acceptor.ts',
  [watermarkTest, acceptorTest],
  [
    {
      name: 'starts the watermark at the first slot voted in',
      rule: 'P6',
      find: 'let through = Math.max(base - 1, dispatchedThrough,',
      replace: `let through = Math.max(base - 1, dispatchedThrough,
      ([...this.#votes.keys()][0] ?? 1) - 1,`,
    },
    {
      name: 'advances the watermark over a gap',
      rule: 'P6',
      find:
        'while (this.#isDecidedOrVoted(ballot, through + 1))\n' +
        '      through = this.#endOfBacklogRange(through + 1);',
      replace:
        'for (const [slot, vote] of this.#votes)\n' +
        '      if (sameBallot(vote.ballot, ballot)) through = Math.max(through, slot);',
    },
    {
      name: 'reuses the cached watermark of an earlier ballot',
      rule: 'P6',
      find: `const isCached =
      sameBallot(this.#lastWatermark.ballot, ballot) && this.#lastWatermark.base === base;`,
      replace: 'const isCached = this.#lastWatermark.base === base;',
    },
    {
      name: 'counts votes of any ballot towards the watermark',
      rule: 'P5, P6',
      find: 'return vote !== undefined && sameBallot(vote.ballot, ballot);',
      replace: 'return vote !== undefined;',
    },
    {
      name: 'does not count decided slots towards the watermark',
      rule: 'P6',
      find: 'if (this.#learner.isDecided(slot)) return true;',
      replace: '',
      killers: [mutantScenariosTest],
    },
    {
      name: 'omits decided slots from a 1b',
      rule: 'P4',
      find: 'for (const [slot, value] of this.#learner.undispatched) {',
      replace: 'for (const [slot, value] of new Map<Slot, Value>()) {',
      killers: [phase1Test, acceptorTest],
    },
    {
      name: 'omits lost votes from a 1b',
      rule: 'S3',
      find: 'for (const [slot, ballot] of this.#lostVotes) bySlot',
      replace: 'for (const [slot, ballot] of new Map<Slot, Ballot>()) bySlot',
      killers: [phase1Test, acceptorTest],
    },
    {
      name: 'reports an older vote in place of a lost one in a 1b',
      rule: 'S3',
      find: 'if (lost !== undefined && compareBallots(ballot, lost) < 0) continue;',
      replace: '',
      killers: [phase1Test, acceptorTest],
    },
    {
      name: 'omits the dispatched prefix from a 1b',
      rule: 'P4, R7',
      find: 'decidedThrough: this.#learner.dispatchedThrough,',
      replace: 'decidedThrough: 0,',
      killers: [phase1Test, acceptorTest],
    },
    {
      name: 'marks a partial 1b as complete',
      rule: 'P4',
      find: 'nextSlot: allReports[reports.length]?.slot,',
      replace: 'nextSlot: undefined,',
    },
    {
      name: 'skips a slot between two parts of a 1b',
      rule: 'P4',
      find: 'nextSlot: allReports[reports.length]?.slot,',
      replace: 'nextSlot: allReports[reports.length + 1]?.slot,',
    },
    {
      name: 'does not limit the size of a 1b',
      rule: 'bounds',
      find: 'const reports = allReports.slice(0, countReportsThatFit(allReports, bytesMax));',
      replace: 'const reports = allReports;',
      killers: [acceptorTest, 'packages/core/test/cluster.test.ts'],
    },
    {
      name: 'omits the truncated prefix from a 1b',
      rule: 'R7',
      find: `firstSlot: this.#firstSlot,
      decidedThrough: this`,
      replace: `firstSlot: 1,
      decidedThrough: this`,
      killers: [truncationTest, acceptorTest],
    },
    {
      name: 'lets firstSlot decrease',
      rule: 'P11',
      find: 'this.#firstSlot = Math.max(this.#firstSlot, newFirstSlot);',
      replace: 'this.#firstSlot = newFirstSlot;',
      killers: [acceptorTest, truncationTest],
    },
    {
      name: 'discards the votes after an installed snapshot',
      rule: 'P11',
      find: `this.#firstSlot = Math.max(this.#firstSlot, slot + 1);
    this.forgetDispatchedVotes();`,
      replace: `this.#firstSlot = Math.max(this.#firstSlot, slot + 1);
    this.#votes.clear();`,
      killers: [truncationTest, acceptorTest],
    },
    {
      name: 'still reports a slot as lost after a new vote in it',
      rule: 'S3',
      find: `this.#lostVotes.delete(slot);
    out.persist(`,
      replace: 'out.persist(',
      killers: [acceptorTest],
    },
  ],
);

export const acceptorMutants: readonly Mutant[] = [...voting, ...replies];
