/** Mutants of vetoes, priorities, withheld votes and terms in which nothing is decided. */
import { inFile, type Mutant } from '../mutant.ts';

const protocolTests = ['packages/core/test/paxos/election-policy.test.ts'];
const clusterTests = ['packages/core/test/election-controls.test.ts'];

const paxos = inFile('packages/core/src/paxos/multi-paxos.ts', protocolTests, [
  {
    name: 'campaigns on request although vetoed',
    rule: 'L1',
    find: '    if (!this.willingness.canLead) {\n',
    replace: '    if (!this.willingness.canLead && this.proposer.isLeading) {\n',
  },
  {
    name: 'finishes a campaign after a veto',
    rule: 'L1',
    find: 'if (isCampaigning && !this.willingness.canLead) this.#stepDown(nowMs);',
    replace: 'void isCampaigning;',
  },
  {
    name: 'votes for a member from which it withholds its votes',
    rule: 'L2',
    find: 'if (!this.#mayVoteFor(from)) return;\n    if (this.#isAt',
    replace: 'if (!this.#mayVote()) return;\n    if (this.#isAt',
  },
  {
    name: 'promises a member from which it withholds its votes',
    rule: 'L2',
    find: '!this.#mayVoteFor(from) || from ===',
    replace: '!this.#mayVote() || from ===',
  },
  {
    name: 'answers the heartbeats of an evicted leader',
    rule: 'L2',
    find: 'if (!this.#mayVoteFor(from)) return;\n    const { executedThrough }',
    replace: 'if (!this.#mayVote()) return;\n    const { executedThrough }',
  },
]);

const succession = inFile('packages/core/src/paxos/election/succession.ts', protocolTests, [
  {
    name: 'keeps leading although vetoed',
    rule: 'L2',
    find: 'if (nowMs - this.#vetoedSinceMs >= graceMs) return true;',
    replace: 'void graceMs;',
  },
  {
    name: 'keeps leading while its oldest slot stays undecided',
    rule: 'L2',
    find: 'if (this.#isStalled(isDiskFull, nowMs)) {',
    replace: 'if (this.#isStalled(isDiskFull, nowMs) && nowMs < 0) {',
  },
  {
    name: 'takes the leadership back soon after a stalled term',
    rule: 'L6',
    find: 'willingness.demote(demotedUntilMs);',
    replace: 'willingness.demote(0);',
  },
]);

const stalls = inFile('packages/core/src/paxos/election/stall-detector.ts', protocolTests, [
  {
    name: 'steps down because a quorum has full disks',
    rule: 'L6',
    find: '!isDiskFull && !eligibility.isLogStalled',
    replace: '(isDiskFull || !eligibility.isLogStalled)',
  },
  {
    name: 'steps down because a quorum has slow disks',
    rule: 'L6',
    find: '!isDiskFull && !eligibility.isLogStalled',
    replace: '!isDiskFull && eligibility !== undefined',
  },
  {
    name: 'gives a large value no more time than a small one',
    rule: 'L6',
    find: 'this.#timeoutMs + sendMs',
    replace: 'this.#timeoutMs + 0 * sendMs',
  },
]);

const priorities = inFile(
  'packages/core/src/paxos/election/priority-tracker.ts',
  [...protocolTests, ...clusterTests],
  [
    {
      name: 'hands over to an unstable member again and again',
      rule: 'L6',
      find: 'const timeouts = 2 * this',
      replace: 'const timeouts = 1 * this',
    },
    {
      name: 'undoes an explicit transfer because of a priority',
      rule: 'L6',
      find: 'leader.priority && !this.#excludedPeers.has(id)',
      replace: 'leader.priority && id > 0',
    },
  ],
);

const options = inFile('packages/core/src/election-options.ts', clusterTests, [
  {
    name: 'campaigns before the canLead hook has answered',
    rule: 'L1',
    find: 'canLead: canLead === true,',
    replace: 'canLead: canLead !== false,',
  },
  {
    name: 'accepts an election timeout that is shorter than the lease',
    rule: 'Q2',
    find: 'timeoutMs <= lease.durationMs',
    replace: 'timeoutMs <= 0',
  },
]);

const idle = inFile('packages/core/src/paxos/idle-check.ts', clusterTests, [
  {
    name: 'quiesces while it is a vetoed leader',
    rule: 'L2',
    find: '? !willingness.canLead',
    replace: '? false',
  },
]);

const control = inFile('packages/core/src/engine/leadership/election-control.ts', clusterTests, [
  {
    name: 'resolves withholdVotes before the protocol has the setting',
    rule: 'L1',
    find: 'this.#pendingChanges.push(resolve)',
    replace: 'this.#context.clock.defer(resolve)',
  },
]);

export const electionMutants: readonly Mutant[] = [
  ...paxos,
  ...succession,
  ...stalls,
  ...priorities,
  ...options,
  ...idle,
  ...control,
];
