/**
 * Queues a replica's sent commands again once they can no longer execute as they were sent.
 *
 * A command without a session is not deduplicated. After a leader change, it is queued again only
 * when a batch created in a higher ballot has executed, because replicas then skip batches created
 * in lower ballots (see `StateMachineRunner.execute`).
 */
import { asRslError } from '../errors/as-rsl-error.ts';
import { RslError } from '../errors/errors.ts';
import { type Ballot, compareBallots, sameBallot } from '../paxos/ballot.ts';
import type { CommandSizeLimit } from './command-size-limit.ts';
import type { PendingCommands } from './pending-commands.ts';
import { controlMarker } from './proposal-ring.ts';

/** The commands with the sequence numbers [from, to), which were sent to the leader of `ballot`. */
interface SentRange {
  readonly ballot: Ballot;
  from: number;
  to: number;
}

/** Returns what to propose in place of `command` under the new release. May throw. */
export type CheckAgain = (command: Uint8Array) => Uint8Array;

export const retryAdvice = 'check whether it took effect before sending it again';

export class Resender {
  readonly #pending: PendingCommands;
  readonly #sizeLimit: CommandSizeLimit;
  /** In the order in which they were sent. */
  #ranges: SentRange[] = [];

  constructor(pending: PendingCommands, sizeLimit: CommandSizeLimit) {
    this.#pending = pending;
    this.#sizeLimit = sizeLimit;
  }

  onSent(ballot: Ballot, from: number, to: number): void {
    const last = this.#ranges[this.#ranges.length - 1];
    if (last?.to === from && sameBallot(last.ballot, ballot)) last.to = to;
    else this.#ranges.push({ ballot, from, to });
    this.#forgetFinished();
  }

  /** Drops the oldest ranges, as long as none of their commands is pending. Keeps the newest. */
  #forgetFinished(): void {
    const pending = this.#pending;
    const ranges = this.#ranges;
    while (ranges.length > 1) {
      const range = ranges[0] as SentRange;
      range.from = Math.max(range.from, pending.doneThrough + 1);
      while (range.from < range.to && !pending.isPending(range.from)) range.from += 1;
      if (range.from < range.to) return;
      ranges.shift();
    }
  }

  /**
   * Requeues the commands sent in lower ballots, as not executed, and returns true if there may
   * have been any. Call only after a batch of `ballot` has executed.
   */
  abandonOlderBallots(ballot: Ballot): boolean {
    if (!this.#hasOlderThan(ballot)) return false;
    const isOlder = (sent: SentRange): boolean => compareBallots(sent.ballot, ballot) < 0;
    const older = this.#ranges.filter(isOlder);
    this.#ranges = this.#ranges.filter((sent) => !isOlder(sent));
    const { doneThrough } = this.#pending;
    for (const { from, to } of older)
      for (let s = Math.max(from, doneThrough + 1); s < to; s += 1)
        this.#pending.requeue(s, 'not-executed');
    return true;
  }

  #hasOlderThan(ballot: Ballot): boolean {
    const ranges = this.#ranges;
    for (let i = 0; i < ranges.length; i += 1)
      if (compareBallots((ranges[i] as SentRange).ballot, ballot) < 0) return true;
    return false;
  }

  /**
   * Requeues all commands with a new `stamp`, right after the group has switched releases. A copy
   * that was sent with an older stamp can no longer execute. The commands keep their place in the
   * queue, and thus their order. `recheck` is undefined if the same code is still active.
   */
  onSwitch(stamp: number, recheck: CheckAgain | undefined): void {
    const pending = this.#pending;
    const { ring } = pending;
    const errors = new Map<number, RslError>();
    // A change of leader must not requeue a command once more, for the sake of its earlier copy.
    this.#ranges = [];
    for (const sequence of pending.listSequences()) {
      pending.requeue(sequence, 'not-executed');
      ring.versions[ring.indexOf(sequence)] = stamp;
      const call = ring.callOf(sequence);
      if (recheck === undefined || call.session === controlMarker) continue;
      try {
        const command = call.recheck?.(sequence - call.from) ?? recheck(ring.commandAt(sequence));
        this.#sizeLimit.check(command.length);
        this.#sizeLimit.onQueued(command.length);
        pending.replace(sequence, command);
      } catch (error) {
        errors.set(sequence, asRslError(error));
      }
    }
    // Listeners may propose commands, so call them only once the queue is consistent.
    for (const [sequence, error] of errors) pending.reject(sequence, error);
  }

  /**
   * Handles the sent commands, which may have executed in a slot that the snapshot covers:
   * - A command with a session is resent.
   * - A command that opens, keeps alive or closes a session is resent. At worst, a duplicate opens
   *   an unused session, which later expires.
   * - Any other command fails with an unknown outcome.
   */
  onSnapshotInstalled(): void {
    const pending = this.#pending;
    this.#ranges = [];
    pending.resendSessionCommands();
    pending.rejectEach((mayExecute, sequence) =>
      mayExecute && pending.ring.callOf(sequence).session === undefined
        ? snapshotInstalledError()
        : undefined,
    );
  }
}

const snapshotInstalledError = (): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    `the replica caught up from a snapshot, which may include the command; ${retryAdvice}`,
  );
