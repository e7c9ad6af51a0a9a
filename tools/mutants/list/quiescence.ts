/** Mutants of quiescence: when an idle group may stop ticking, and what wakes it. */
import { inFile, type Mutant } from '../mutant.ts';

const quiescence: readonly Mutant[] = inFile(
  'packages/core/src/engine/quiescence.ts',
  ['packages/core/src/engine/quiescence.test.ts'],
  [
    {
      name: 'quiesces before all followers have acknowledged',
      rule: 'L6',
      find: 'if (unacked.size > 0) return;',
      replace: '',
    },
    {
      name: 'counts a quiesce acknowledgement from an earlier round',
      rule: 'L6',
      find: 'this.#attempt?.round !== round || !sameBallot(this.#attempt.ballot, ballot)',
      replace: 'this.#attempt === undefined',
    },
    {
      name: 'keeps sending heartbeats during a quiesce round',
      rule: 'L6',
      find: 'if (nowMs < this.#attempt.untilMs) return false;',
      replace: 'if (nowMs < this.#attempt.untilMs) return true;',
    },
    {
      name: 'never times out a quiesce round',
      rule: 'L6',
      find: 'if (nowMs < this.#attempt.untilMs) return false;',
      replace: 'return false;',
    },
    {
      name: 'leaves the leader waiting when it declines to quiesce',
      rule: 'L1',
      find: "this.#context.send(ballot.proposer, { kind: 'wake', ballot });",
      replace: 'void ballot;',
    },
    {
      name: 'quiesces while lagging behind the leader',
      rule: 'L6',
      find: 'if (executedThrough !== decidedThrough || !this.#canQuiesce(protocol)) return;',
      replace: 'if (!this.#canQuiesce(protocol)) return;',
    },
    {
      name: 'accepts a quiesce request from any ballot',
      rule: 'L1',
      find: 'if (leader === undefined || !sameBallot(leader.ballot, ballot)) return;',
      replace: 'if (leader === undefined) return;',
    },
    {
      name: 'quiesces without a connection to the leader',
      rule: 'L1',
      find: 'return leader !== undefined && connected.has(leader.id);',
      replace: 'return leader !== undefined;',
    },
    {
      name: 'quiesces as leader without a connected quorum',
      rule: 'L2',
      find: 'return new Quorum(membership).isMetBy(connected);',
      replace: 'return true;',
    },
    {
      name: 'quiesces with work pending',
      rule: 'L6',
      find: 'if (!protocol.isIdle || !this.#context.isIdle()) return false;',
      replace: '',
    },
    {
      name: 'does not notify the leader when waking',
      rule: 'L1',
      find: "this.#context.send(leader.id, { kind: 'wake', ballot: leader.ballot });",
      replace: '',
    },
    {
      name: 'stays quiescent as leader when a follower wakes',
      rule: 'L1',
      find: 'if (this.#isQuiescent || this.#attempt !== undefined) this.wake();',
      replace: '',
    },
    {
      name: 'does not wake on a heartbeat',
      rule: 'L1',
      find: "if (kind !== 'heartbeat' || this.#isQuiescent) this.wake(from);",
      replace: "if (kind !== 'heartbeat') this.wake(from);",
    },
  ],
);

const scriptsTest = 'packages/core/test/scripts/scripts.test.ts';

const waking: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/engine/local-engine.ts',
    [scriptsTest],
    [
      {
        name: 'does not wake when a connection changes',
        rule: 'L1',
        find: `this.wake();
    if (up) rollbackDetector`,
        replace: 'if (up) rollbackDetector',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/ticker.ts',
    ['packages/core/src/engine/ticker.test.ts'],
    [
      {
        name: 'does not check timers as a quiescent leader',
        rule: 'P9, P10',
        find: 'if (isLeader) this.#pollLeaderTimers();',
        replace: '',
      },
      {
        name: 'keeps ticking while quiescent',
        rule: 'L6',
        find: `this.stop();
    this.#context.counters.increment('quiescences');`,
        replace: "this.#context.counters.increment('quiescences');",
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/idle-check.ts',
    ['packages/core/src/paxos/idle-check.test.ts'],
    [
      {
        name: 'does not restart the election timer when waking',
        rule: 'L1',
        find: 'election.onLeaderContact(nowMs);',
        replace: '',
      },
      {
        name: 'does not restart the leader’s quorum timer when waking',
        rule: 'L2',
        find: 'proposer.reads?.onWoken(nowMs);',
        replace: '',
      },
      {
        name: 'reports a leader with undecided proposals as idle',
        rule: 'L6',
        find: 'dispatchedThrough >= proposer.proposedThrough &&',
        replace: '',
      },
      {
        name: 'reports idle after promising a ballot above the leader’s',
        rule: 'L1',
        find: ' || compareBallots(acceptor.promised, leader.ballot) > 0) return false;',
        replace: ') return false;',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/reads/leader-reads.ts',
    ['packages/core/test/paxos/leases.test.ts'],
    [
      {
        name: 'renews the lease when waking',
        rule: 'Q2',
        find: 'for (const voter of this.#quorum.voters) this.#lastContactMs.set(voter, nowMs);',
        replace: `for (const voter of this.#quorum.voters) {
      this.#lastContactMs.set(voter, nowMs);
      this.lease.onGrant(voter, nowMs);
    }`,
      },
    ],
  ),
];

export const quiescenceMutants: readonly Mutant[] = [...quiescence, ...waking];
