import { sameBallot, zeroBallot } from './ballot.ts';
import type { Executor } from './executor.ts';
import type { Outbox } from './outbox.ts';
import type { Proposer } from './proposer.ts';

/** Says of each leadership, once, that everything is executed that earlier leaders decided (Q1). */
export class LeaderRecovery {
  #saidOf = zeroBallot;

  emitIfRecovered(proposer: Proposer, executor: Executor, out: Outbox): void {
    const { ballot } = proposer;
    if (!proposer.isLeading || sameBallot(ballot, this.#saidOf)) return;
    if (executor.executedThrough < proposer.barrier) return;
    this.#saidOf = ballot;
    out.add({ kind: 'recovered', ballot });
  }
}
