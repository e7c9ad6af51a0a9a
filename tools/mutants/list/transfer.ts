/** Mutants of requested leadership transfers, and of exclusive and last commands. */
import { inFile, type Mutant } from '../mutant.ts';

const protocolTests = ['packages/core/test/paxos/requested-transfer.test.ts'];
const clusterTests = ['packages/core/test/transfer.test.ts'];

const attempt = inFile('packages/core/src/paxos/election/transfer-attempt.ts', protocolTests, [
  {
    name: 'hands over to a target that lacks decided slots',
    rule: 'L4',
    find: 'if (acceptedThrough < learner.dispatchedThrough) return false;',
    replace: 'if (acceptedThrough < 0) return false;',
  },
  {
    name: 'pauses for a transfer target that is behind',
    rule: 'L4',
    find: 'follower.executedThrough) >= this.#requiredThrough;',
    replace: 'follower.executedThrough) >= 0 * this.#requiredThrough;',
  },
  {
    name: 'never resumes after a failed transfer',
    rule: 'L4',
    find: 'if (pausedMs >= electionTimeoutMsMin) return',
    replace: 'if (pausedMs >= Infinity * electionTimeoutMsMin) return',
  },
]);

const transfer = inFile('packages/core/src/paxos/election/leadership-transfer.ts', protocolTests, [
  {
    name: 'keeps proposing while it hands over',
    rule: 'L4',
    find: 'return this.#isBallotEnded || this.#running?.attempt.pausesProposals === true;',
    replace: 'return this.#isBallotEnded;',
  },
  {
    name: 'pauses again right after a failed transfer',
    rule: 'L6',
    find: 'if (nowMs - this.#resumedAtMs < this.#settings.timings.electionTimeoutMsMin) return;',
    replace: '',
  },
]);

const multiPaxos = inFile('packages/core/src/paxos/multi-paxos.ts', protocolTests, [
  {
    name: 'campaigns on request without a pre-vote',
    rule: 'L1',
    find: 'onChosenByOperator();\n      return this.#startPreVote(nowMs);',
    replace: 'onChosenByOperator();\n      return this.#campaign(nowMs);',
  },
  {
    name: 'accepts a transfer request for an earlier ballot',
    rule: 'L4',
    find: '!this.proposer.isLeading || !sameBallot(message.ballot, this.proposer.ballot)',
    replace: '!this.proposer.isLeading',
  },
  {
    name: 'starts a pre-vote right after its successor’s nack',
    rule: 'L3',
    find: 'if (this.#transfer.expectsSuccessor(nowMs)) this.#stepDown(nowMs);',
    replace: 'if (this.#transfer.expectsSuccessor(nowMs)) this.#follow(undefined);',
  },
  {
    name: 'keeps proposing after a last value',
    rule: 'L4',
    find: 'if (isLast === true) this.#transfer.endBallot(',
    replace: 'if (isLast === true && nowMs < 0) this.#transfer.endBallot(',
  },
  {
    name: 'starts no new ballot if no member takes over after a last value',
    rule: 'L4',
    find: 'if (this.#transfer.needsNewBallot) return this.#campaign(nowMs);',
    replace: '',
  },
]);

export const transferMutants: readonly Mutant[] = [
  ...attempt,
  ...transfer,
  ...multiPaxos,
  ...inFile('packages/core/src/paxos/election/willingness.ts', protocolTests, [
    {
      name: 'offers to lead while closing',
      rule: 'L3',
      find: 'this.canLead && !this.isClosing',
      replace: 'this.canLead',
    },
  ]),
  ...inFile('packages/core/src/engine/batcher.ts', clusterTests, [
    {
      name: 'batches an exclusive command with others',
      rule: 'P9',
      find: 'if (segments.every(isShared)) return segments;',
      replace: 'if (segments.some(isShared)) return segments;',
    },
    {
      name: 'puts a change of the settings into the slot of an exclusive command',
      rule: 'P9',
      find: 'if (!segments.every(isShared)) this.#deferred.unshift(segments.splice(0));',
      replace: '',
      killers: ['packages/core/test/members/versions.test.ts'],
    },
    {
      name: 'proposes the deferred commands of an ended ballot',
      rule: 'P9',
      find: '      this.#deferred = [];\n',
      replace: '      this.#deferred = [...this.#deferred];\n',
    },
  ]),
];
