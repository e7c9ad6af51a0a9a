/** The costs of commands on hashes, sets and sorted sets, and how those commands are estimated. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { Work } from '../../state/work.ts';
import { CommandError, type StateCommand } from '../command.ts';

/** The steps of work for one item of a large collection, apart from its text. */
export const stepsTo = {
  draw: 6,
  lookUp: 3,
  changeTable: 6,
  walkTree: 3,
  changeTree: 30,
  sort: 10,
  formatScore: 10,
} as const;

/** The longest score in a reply, with its RESP framing. */
export const scoreReplyBytes = 32;

/** A command whose arguments and key types have been checked. */
export interface Plan {
  estimate(work: Work): void;
  execute(reply: ReplySink): void;
}

/** Must be cheap and change nothing. Throws CommandError to reject the command. */
export type Planner = (keyspace: Keyspace, args: Args) => Plan;

/** Lets a command and its estimate share their parsing. A rejected command costs nothing. */
export const planned = (plan: Planner): Pick<StateCommand, 'estimate' | 'execute'> => ({
  estimate(keyspace, args, work) {
    try {
      plan(keyspace, args).estimate(work);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
    }
  },
  execute: (keyspace, args, reply) => plan(keyspace, args).execute(reply),
});

export const replyOnly = (execute: Plan['execute']): Plan => ({ estimate() {}, execute });

/** Adds steps that the estimate is about to take itself. Returns false if they are too many. */
export function admitVisit(work: Work, steps: number): boolean {
  work.itemSteps += steps;
  if (work.stepsLeft < 0) return false;
  work.scannedItems += steps;
  return true;
}
