/** Mutants of learning decided values, dispatching them in order, and catch-up. */
import { inFile, type Mutant } from '../mutant.ts';

const learnerTest = 'packages/core/src/paxos/learner.test.ts';
const decidingTest = 'packages/core/test/paxos/deciding.test.ts';
const campaignTest = 'packages/core/test/paxos/campaign.test.ts';
const membersTest = 'packages/core/test/paxos/members.test.ts';
const truncationTest = 'packages/core/test/paxos/truncation.test.ts';
const nextLeaderTest = 'packages/core/test/paxos/next-leader.test.ts';
const mutantScenariosTest = 'packages/core/test/paxos/mutant-scenarios.test.ts';

const learner = inFile(
  'packages/core/src/paxos/learner.ts',
  [learnerTest, decidingTest],
  [
    {
      name: 'treats a vote from an older ballot as decided',
      rule: 'P8',
      find: 'return sameBallot(vote.ballot, ballot) ? vote.value : undefined;',
      replace: 'return vote.value;',
    },
    {
      name: 'treats a vote below the leader’s base as decided',
      rule: 'P8',
      find: 'if (vote === undefined || slot < base || slot > through) return undefined;',
      replace: 'if (vote === undefined || slot > through) return undefined;',
    },
    {
      name: 'treats a vote beyond the announced slot as decided',
      rule: 'P8',
      find: 'if (vote === undefined || slot < base || slot > through) return undefined;',
      replace: 'if (vote === undefined || slot < base) return undefined;',
    },
    {
      name: 'lets an announcement from an older ballot replace a newer one',
      rule: 'P8',
      find: 'if (order < 0 || (order === 0 && through <= this.#announcement.through)) return;',
      replace: 'if (order === 0 && through <= this.#announcement.through) return;',
    },
    {
      name: 'lets a stale announcement from the same ballot replace a newer one',
      rule: 'P8',
      find: 'if (order < 0 || (order === 0 && through <= this.#announcement.through)) return;',
      replace: 'if (order < 0) return;',
      killers: [learnerTest, decidingTest, mutantScenariosTest],
    },
    {
      name: 'dispatches slots out of order',
      rule: 'P7',
      find: `const slot = this.dispatchedThrough + 1;
      const value`,
      replace: `const slot = this.#decided.keys().next().value ?? this.dispatchedThrough + 1;
      const value`,
    },
    {
      name: 'dispatches slots after a stop',
      rule: 'R9',
      find: 'while (this.#executor.stoppedAt === undefined && ',
      replace: 'while (',
      killers: [campaignTest, learnerTest],
    },
    {
      name: 'does not detect a gap below a decided slot',
      rule: 'L6',
      find: `this.#knownThrough = Math.max(this.#knownThrough, slot);
    if (slot >`,
      replace: 'if (slot >',
    },
    {
      name: 'does not detect a gap below the slot that the leader announced',
      rule: 'L6',
      find: 'Math.max(this.#knownThrough, through, base - 1)',
      replace: 'Math.max(this.#knownThrough, base - 1)',
    },
  ],
);

const executor = inFile(
  'packages/core/src/paxos/executor.ts',
  ['packages/core/src/paxos/executor.test.ts'],
  [
    {
      name: 'does not end the configuration at a stop',
      rule: 'R9',
      find: "if (valueKindOf(value) === 'stop' && slot >= this.#membership.firstSlot) {",
      replace: "if (valueKindOf(value) === 'stop' && slot < 0) {",
    },
    {
      name: 'ends the configuration at the stop of an earlier one',
      rule: 'R2',
      find: "if (valueKindOf(value) === 'stop' && slot >= this.#membership.firstSlot) {",
      replace: "if (valueKindOf(value) === 'stop') {",
    },
    {
      name: 'lets executedThrough decrease',
      rule: 'P7',
      find: 'this.#executedThrough = Math.max(this.#executedThrough, through);',
      replace: 'this.#executedThrough = through;',
    },
    {
      name: 'moves the executor back to an older snapshot',
      rule: 'P7, R8',
      find: 'if (slot <= this.#dispatchedThrough) return;',
      replace: '',
    },
  ],
);

const logRepair = inFile(
  'packages/core/src/paxos/learning/log-catch-up.ts',
  ['packages/core/src/paxos/learning/log-catch-up.test.ts', membersTest, nextLeaderTest],
  [
    {
      name: 'sends a learn reply with a gap',
      rule: 'R1',
      find: `for (let slot = fromSlot; slot >= firstSlot && slot <= decidedThrough; slot += 1) {
      const value = this.#context.learner.decidedValue(slot);
      if (value === undefined) break;`,
      replace: `for (let slot = fromSlot; slot <= this.#context.learner.knownThrough; slot += 1) {
      const value = this.#context.learner.decidedValue(slot);
      if (value === undefined) continue;`,
    },
    {
      name: 'answers a learn request for undispatched slots',
      rule: 'R1',
      find:
        'if (fromSlot > decidedThrough) return ' +
        'this.#serveBacklog(from, fromSlot, byteLimit, out);',
      replace: '',
    },
    {
      name: 'serves truncated slots from the log',
      rule: 'R1, R7',
      find: 'if (fromSlot >= firstSlot && fromSlot < this.#context.learner.cacheFirstSlot) {',
      replace: 'if (fromSlot < this.#context.learner.cacheFirstSlot) {',
      killers: [truncationTest],
    },
    {
      name: 'does not limit the size of a learn reply',
      rule: 'L6',
      find: 'if (values.length > 0 && bytes > byteLimit) break;',
      replace: '',
    },
    {
      name: 'does not persist a learned value',
      rule: 'P2, P11',
      find: "out.persist([{ kind: 'decided', slot, value }]);",
      replace: '',
    },
    {
      name: 'raises no alarm for conflicting decided values',
      rule: 'P5',
      find: 'if (knownValue !== undefined && !sameValue(knownValue, value)) {',
      replace: 'if (knownValue === value && !sameValue(knownValue, value)) {',
    },
    {
      name: 'retains learned values arbitrarily far ahead',
      rule: 'L6',
      find:
        'if (slot > learner.dispatchedThrough + this.#settings.limits.voteAheadSlotsMax) ' +
        'return;',
      replace: '',
    },
    {
      name: 'does not report that a peer has truncated the needed slots',
      rule: 'R7',
      find: 'if (reply.values.length === 0 && reply.firstSlot > neededSlot) {',
      replace: 'if (reply.firstSlot < 0) {',
    },
  ],
);

const decidedThroughWriter = inFile(
  'packages/core/src/paxos/learning/decided-through-writer.ts',
  ['packages/core/src/paxos/learning/decided-through-writer.test.ts'],
  [
    {
      name: 'records decided-through beyond the dispatched slots',
      rule: 'P11',
      find: "out.persist([{ kind: 'decided-through', slot }]);",
      replace: "out.persist([{ kind: 'decided-through', slot: slot + 1 }]);",
    },
    {
      name: 'does not record decided-through after slotsInFlightMax new slots',
      rule: 'L6',
      find: 'slot - this.#writtenThrough >= this.#intervalSlots ||',
      replace: '',
    },
  ],
);

const catchUpScheduler = inFile(
  'packages/core/src/paxos/learning/catch-up-scheduler.ts',
  ['packages/core/src/paxos/learning/catch-up-scheduler.test.ts'],
  [
    {
      name: 'requests missing slots on every tick',
      rule: 'L6',
      find: 'if (!this.#replyTimer.hasExpired(pending.to, this.#retryMs, nowMs)) return undefined;',
      replace: '',
    },
    {
      name: 'always requests missing slots from the same member',
      rule: 'L6',
      find: 'this.#asked.add(next);',
      replace: '',
    },
    {
      name: 'asks a silent source for missing slots before an active one',
      rule: 'L6',
      find: 'unasked.filter((id) => !this.#links.isSilent(id))',
      replace: 'unasked',
    },
  ],
);

const valueCache = inFile(
  'packages/core/src/paxos/learning/value-cache.ts',
  ['packages/core/src/paxos/learning/value-cache.test.ts'],
  [
    {
      name: 'never evicts from the value cache',
      rule: 'L6',
      find: 'this.#evict();',
      replace: '',
    },
  ],
);

export const learnerMutants: readonly Mutant[] = [
  ...learner,
  ...executor,
  ...logRepair,
  ...decidedThroughWriter,
  ...catchUpScheduler,
  ...valueCache,
];
