/**
 * Helps to estimate the cost of commands on hashes, sets and sorted sets before they execute. Costs
 * are in *steps*, a unit of work that is the same on every replica.
 */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { Work } from '../../state/work.ts';
import type { StateCommand } from '../command.ts';
import { ignoreCommandErrors } from '../keys/estimates.ts';

/** The cost of each operation on one item of a large collection, excluding per-byte costs. */
export const stepsTo = {
  pickRandom: 9,
  lookUp: 3,
  changeHashTable: 6,
  walkTree: 7,
  changeTree: 30,
  sort: 10,
  formatScore: 30,
  parseHexScore: 30,
} as const;

/**
 * The further cost of ordering `count` members of a sorted set whose names total `textBytes`. Names
 * with equal scores are compared at every level of the tree, and may differ only in their last
 * bytes. `changeTree` and `sort` cover names of up to 32 bytes.
 */
export const stepsToCompareNames = (count: number, textBytes: number): number =>
  Math.floor(Math.max(0, textBytes - 32 * count) / 4);

/** The longest score in a reply, with its RESP framing. */
export const scoreReplyBytes = 32;

/** A command whose arguments and key types have been checked. */
export interface Plan {
  estimate(work: Work): void;
  execute(reply: ReplySink): void;
}

/** Parses a command, or throws CommandError to reject it. Must be cheap and change nothing. */
export type Planner = (keyspace: Keyspace, args: Args) => Plan;

/** Builds a command's `estimate` and `execute` from a planner. */
export const handlersFromPlanner = (
  planner: Planner,
): Pick<StateCommand, 'estimate' | 'execute'> => ({
  estimate: ignoreCommandErrors((keyspace, args, work) => planner(keyspace, args).estimate(work)),
  execute: (keyspace, args, reply) => planner(keyspace, args).execute(reply),
});

export const zeroCostPlan = (execute: Plan['execute']): Plan => ({ estimate() {}, execute });

/**
 * Call this before an estimate loops over items, with the cost of that loop. Returns false if the
 * cost puts the command over its work limit. The estimate must then skip the loop.
 */
export function tryChargeSteps(work: Work, steps: number): boolean {
  work.itemSteps += steps;
  if (work.stepsLeft < 0) return false;
  work.estimationSteps += steps; // These steps are charged even if the command is later refused.
  return true;
}
