/** Mutants of voting while far behind, and of starting with a damaged log. */
import type { Mutant } from '../mutant.ts';

const backlogTest = 'packages/core/test/paxos/backlog.test.ts';

export const backlogMutants: readonly Mutant[] = [
  {
    name: 'skips an undecided slot for a follower that is behind',
    rule: 'P6',
    file: 'packages/core/src/paxos/follower-tracker.ts',
    killers: [backlogTest],
    find: 'Math.max(progress.base, through + 1)',
    replace: 'Math.max(progress.base, through + 2)',
  },
  {
    name: 'moves a vote to the backlog without an announcement in its ballot',
    rule: 'P8',
    file: 'packages/core/src/paxos/learner.ts',
    killers: [backlogTest],
    find: 'this.isDecided(slot) || !this.#isVoteAnnounced(slot, vote)',
    replace: 'this.isDecided(slot) || slot > this.#knownThrough',
  },
  {
    name: 'moves a stop to the backlog',
    rule: 'R9',
    file: 'packages/core/src/paxos/learner.ts',
    killers: [backlogTest],
    find: "if (valueKindOf(vote.value) === 'stop') return false;",
    replace: '',
  },
  {
    name: 'recovers a stop into the backlog',
    rule: 'R9',
    file: 'packages/core/src/engine/recovery.ts',
    killers: ['packages/core/src/engine/recovery.test.ts'],
    find: " || valueKindOf(value) === 'stop'",
    replace: '',
  },
  {
    name: 'omits the backlog from a 1b',
    rule: 'P4',
    file: 'packages/core/src/paxos/acceptor.ts',
    killers: [backlogTest],
    find: 'if (through >= first) reports.push(',
    replace: 'if (through < 0) reports.push(',
  },
  {
    name: 'proposes in the slots of a reported backlog',
    rule: 'P4',
    file: 'packages/core/src/paxos/election/phase1.ts',
    killers: [backlogTest],
    find: "if (report.state === 'logged') logged.add(report.slot, report.through);",
    replace: '',
  },
  {
    name: 'proposes new values after a partial adoption',
    rule: 'P4',
    file: 'packages/core/src/paxos/proposer.ts',
    killers: [backlogTest],
    find: 'if (this.#isAdoptionPartial) return 0;',
    replace: '',
  },
  {
    name: 'serves reads at the end of a partial adoption',
    rule: 'Q1',
    file: 'packages/core/src/paxos/proposer.ts',
    killers: [backlogTest],
    find: 'this.#barrier = reportedThrough;',
    replace: '',
  },
  {
    name: 'executes slots while a snapshot is loading',
    rule: 'R8',
    file: 'packages/core/src/paxos/learner.ts',
    killers: [backlogTest],
    find: ' && !this.#executor.isPaused',
    replace: '',
  },
  {
    name: 'discards a corrupt part of the log that no snapshot covers',
    rule: 'S6',
    file: 'packages/log-file/src/write/damaged-head.ts',
    killers: ['packages/log-file/test/damaged-head.test.ts'],
    find: 'if (!slots.has(slot)) return false;',
    replace: 'if (!slots.has(slot)) break;',
  },
];
