/** Mutants of linearizable reads through the read index protocol. */
import { inFile, type Mutant } from '../mutant.ts';

const readIndexTest = 'packages/core/test/paxos/read-index.test.ts';
const leaderChangesTest = 'packages/core/test/paxos/leader-changes.test.ts';
const leaderReadsTest = 'packages/core/src/paxos/reads/leader-reads.test.ts';

const leaderReads = inFile(
  'packages/core/src/paxos/reads/leader-reads.ts',
  [leaderReadsTest, readIndexTest],
  [
    {
      name: 'adds a late read to the running round',
      rule: 'Q1',
      find: 'this.#waitingReads.push(read);',
      replace: `if (this.#runningRound === undefined) this.#waitingReads.push(read);
    else (this.#runningRound.requests as ReadIndexRequest[]).push(read);`,
    },
    {
      name: 'confirms a read round with replies to an earlier heartbeat',
      rule: 'Q1',
      find: 'number: this.#round + 1,',
      replace: 'number: this.#round,',
    },
    {
      name: 'confirms a read round without a quorum',
      rule: 'Q1',
      find: 'if (this.#quorum.highestReached(lastRoundOf) < running.number) return undefined;',
      replace: '',
    },
    {
      name: 'dates quorum contact from the latest heartbeat instead of the answered one',
      rule: 'L2',
      find: 'const sentAtMs = this.#sentAtMsByRound.get(round) ?? -Infinity;',
      replace: 'const sentAtMs = this.#sentAtMsByRound.get(this.#round) ?? -Infinity;',
      killers: [leaderReadsTest, leaderChangesTest],
    },
    {
      name: 'does not reject the reads of the running round when leadership ends',
      rule: 'Q1',
      find: '...(this.#runningRound?.requests ?? []),',
      replace: '',
    },
  ],
);

const readIndex = inFile(
  'packages/core/src/paxos/reads/read-index.ts',
  ['packages/core/src/paxos/reads/read-index.test.ts', readIndexTest],
  [
    {
      name: 'sets a read’s target below the barrier',
      rule: 'Q1',
      find: 'Math.max(this.#executor.dispatchedThrough, barrier)',
      replace: 'this.#executor.dispatchedThrough',
    },
    {
      name: 'sets a read’s target below the slots already decided',
      rule: 'Q1',
      find: 'Math.max(this.#executor.dispatchedThrough, barrier)',
      replace: 'barrier',
    },
    {
      name: 'serves a read once its slot is dispatched rather than executed',
      rule: 'Q1',
      find: 'this.#localReads.emitReadyReads(this.#executor.executedThrough, out);',
      replace: 'this.#localReads.emitReadyReads(this.#executor.dispatchedThrough, out);',
    },
  ],
);

const pendingReads = inFile(
  'packages/core/src/paxos/reads/pending-reads.ts',
  ['packages/core/src/paxos/reads/pending-reads.test.ts', readIndexTest],
  [
    {
      name: 'accepts a reply to an earlier read request',
      rule: 'Q1',
      find: 'if (this.#inFlight?.number !== number) return;',
      replace: 'if (this.#inFlight === undefined) return;',
    },
    {
      name: 'serves a read before its slot is executed',
      rule: 'Q1',
      find: 'const ready = this.#answered.filter((answer) => answer.target <= executedThrough);',
      replace: 'const ready = this.#answered;',
    },
    {
      name: 'keeps waiting for a read target from an earlier leader',
      rule: 'Q1, L6',
      find: 'if (!sameBallot(ballot, this.#ballot)) this.#onNewLeader(ballot);',
      replace: '',
    },
    {
      name: 'adds later reads to a repeated read request',
      rule: 'Q1',
      find: 'this.#inFlight.atMs = nowMs;',
      replace: 'this.#inFlight.atMs = nowMs; this.#inFlight.reads.push(...this.#unsent.splice(0));',
    },
    {
      name: 'does not resend a lost read request',
      rule: 'L6',
      find: 'if (nowMs - this.#inFlight.atMs < this.#replyTimeoutMs) return undefined;',
      replace: 'return undefined;',
    },
  ],
);

export const readMutants: readonly Mutant[] = [...leaderReads, ...readIndex, ...pendingReads];
