/** Mutants of the rules for reads. */
import type { Mutant } from '../mutant.ts';

export const readMutants: readonly Mutant[] = [
  {
    name: 'Q1: sets the barrier below the adopted slots',
    file: 'packages/core/src/paxos/proposer.ts',
    find: 'this.#barrier = this.#nextSlot - 1;',
    replace: 'this.#barrier = base - 1;',
    killer: 'packages/core/test/paxos/read-index.test.ts',
  },
  {
    name: 'Q1: confirms a read round with replies to an earlier heartbeat',
    file: 'packages/core/src/paxos/reads/leader-reads.ts',
    find: 'number: this.#round + 1,',
    replace: 'number: this.#round,',
    killer: 'packages/core/src/paxos/reads/leader-reads.test.ts',
  },
  {
    name: 'Q1: confirms a read round without a quorum',
    file: 'packages/core/src/paxos/reads/leader-reads.ts',
    find: 'if (this.#quorum.highestReached(lastRoundOf) < running.number) return undefined;',
    replace: '',
    killer: 'packages/core/src/paxos/reads/leader-reads.test.ts',
  },
  {
    name: 'Q1: serves a read once its slot is dispatched rather than executed',
    file: 'packages/core/src/paxos/reads/read-index.ts',
    find: 'this.#localReads.emitReadyReads(this.#executor.executedThrough, out);',
    replace: 'this.#localReads.emitReadyReads(this.#executor.dispatchedThrough, out);',
    killer: 'packages/core/test/paxos/read-index.test.ts',
  },
  {
    name: 'Q1: runs a query without waiting for its read level',
    file: 'packages/client/src/gateway/connection/connection-queries.ts',
    find: 'replica.barrier(consistency, barrierOptions);',
    replace: "replica.barrier('local', barrierOptions);",
    killer: 'packages/client/src/gateway/connection/gateway-connection.test.ts',
  },
  {
    name: 'Q2: ignores clock drift in the lease duration',
    file: 'packages/core/src/paxos/reads/lease.ts',
    find: '(durationMs * (1 - drift)) / (1 + drift) - suspendMarginMs',
    replace: 'durationMs - suspendMarginMs',
    killer: 'packages/core/test/properties/leases.test.ts',
    unexplored: 'no time passes in the scenarios with leases',
  },
  {
    name: 'Q2: holds a lease with a single grant instead of a quorum',
    file: 'packages/core/src/paxos/reads/lease.ts',
    find: 'return this.#quorum.highestReached(grantStartOf) +',
    replace: 'return Math.max(...this.#grantStartMs.values(), -Infinity) +',
    killer: 'packages/core/src/paxos/reads/lease.test.ts',
    unexplored: 'with three voters, one grant and the leader are a quorum',
  },
  {
    name: 'Q2: retains the lease after proposing a stop',
    file: 'packages/core/src/paxos/proposer.ts',
    find: 'this.#reads?.lease.relinquish();',
    replace: '',
    killer: 'packages/core/test/paxos/leases.test.ts',
    unexplored: 'no scenario has both leases and a membership change',
  },
  {
    name: 'Q2: retains the lease during a leadership transfer',
    file: 'packages/core/src/paxos/election/transfer-attempt.ts',
    find: 'proposer.reads?.lease.relinquish();',
    replace: '',
    killer: 'packages/core/test/paxos/leases.test.ts',
  },
  {
    name: 'Q2: does not wait out granted leases after a restart',
    file: 'packages/core/src/paxos/reads/lease-grantor.ts',
    find: 'if (nowMs < this.#restartWaitUntilMs) return false;',
    replace: '',
    killer: 'packages/core/src/paxos/reads/lease-grantor.test.ts',
  },
  {
    name: 'Q2: promises another candidate while a granted lease is valid',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: `if (!this.leaseGrantor.canPromise(from, nowMs)) return;
    const isNewBallot`,
    replace: 'const isNewBallot',
    killer: 'packages/core/test/paxos/leases.test.ts',
  },
  {
    name: 'Q2: retains the lease after a suspend',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: 'return this.proposer.reads?.lease.relinquish();',
    replace: 'return;',
    killer: 'packages/core/test/paxos/leases.test.ts',
    unexplored: 'no time passes in the scenarios with leases',
  },
  {
    name: 'Q3: resolves an atLeast read before its slot executes',
    file: 'packages/core/src/application/local-application.ts',
    find: 'this.#runner.execute(slot, value, live);',
    replace: `this.#barriers.onExecuted(slot);
    this.#runner.execute(slot, value, live);`,
    killer: 'packages/core/src/application/local-application.test.ts',
  },
];
