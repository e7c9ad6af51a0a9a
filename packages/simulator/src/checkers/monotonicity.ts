/** Checks that a replica's progress counters are consistent with each other and never decrease. */
import type { ReplicaStatus } from '@rsl/core';
import { compareBallots, zeroBallot } from '@rsl/core/protocol';
import { check } from './check.ts';
import type { TimeChecker } from './time.ts';

type Progress = Pick<
  ReplicaStatus,
  'firstSlot' | 'dispatchedThrough' | 'executedThrough' | 'timeMs' | 'ballot'
>;

const initialProgress: Progress = {
  firstSlot: 0,
  dispatchedThrough: 0,
  executedThrough: 0,
  timeMs: 0,
  ballot: zeroBallot,
};

/** Each instance checks one run of one replica, from its start until it exits. */
export class MonotonicityChecker {
  #previous: Progress = initialProgress;

  onStatus(status: ReplicaStatus, time: TimeChecker): void {
    const { self } = status;
    const previous = this.#previous;
    // Check that only executed slots are truncated. A replica that lost its snapshots is exempt,
    // because it restarts with nothing executed, while its log is still truncated.
    const isInactive = ['non-voter', 'waiting', 'stopped'].includes(status.state);
    const isAwaitingSnapshot = status.executedThrough === 0 && isInactive;
    check(isAwaitingSnapshot || status.firstSlot <= status.executedThrough + 1, () => {
      return `replica ${self} truncated slots that it has not executed`;
    });
    check(status.executedThrough <= status.dispatchedThrough, () => {
      return `replica ${self} executed slots that were not dispatched`;
    });
    // An operator can set the group's time back.
    const wasTimeReset = time.wasResetBetween(previous.executedThrough, status.executedThrough);
    for (const name of ['firstSlot', 'dispatchedThrough', 'executedThrough', 'timeMs'] as const) {
      check(status[name] >= previous[name] || (name === 'timeMs' && wasTimeReset), () => {
        return `${name} of replica ${self} decreased from ${previous[name]} to ${status[name]}`;
      });
    }
    const isLower = compareBallots(status.ballot, previous.ballot) < 0;
    check(!isLower, () => `replica ${self} lowered its promise`);
    this.#previous = status;
  }
}
