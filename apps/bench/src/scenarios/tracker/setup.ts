/** What the loads of `bench tracker` share: the running group, and random arguments for it. */
import type { RslClient } from '@rsl/node';
import { randomBelow } from '../../math.ts';
import type { ProcessGroup } from '../../process-group.ts';
import { createdBefore, type PageQuery, statuses, type tracker } from './issues.ts';
import type { TrackerNode } from './node.ts';

export interface Setup {
  readonly nodes: ProcessGroup<TrackerNode>;
  readonly client: RslClient<typeof tracker>;
  /** A multiple of 100. */
  readonly issueCount: number;
  /** The length of each measurement, and of the warm-up before it. */
  readonly seconds: number;
}

/** Returns the ID of an issue in one of the projects of 90 issues. */
export const randomSmallProjectIssue = (issueCount: number): number =>
  10 * randomBelow(issueCount / 10) + 1 + randomBelow(9);

export const randomPage = (): PageQuery => ({
  project: 0,
  label: `label-${randomBelow(5)}`,
  before: { updatedAt: randomBelow(createdBefore), id: 0 },
});

let lastUpdatedAt = createdBefore;

/** Returns a move to the top of a random column. Its `updatedAt` exceeds all earlier ones. */
export function nextMove(id: number) {
  lastUpdatedAt += 1;
  const status = statuses[randomBelow(statuses.length)] as (typeof statuses)[number];
  return { id, status, updatedAt: lastUpdatedAt };
}
