/** The conditions that a replica reports because they need an operator. */
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';

/** A condition that needs an operator. It is logged when it begins and when it ends. */
export interface Alarm {
  /**
   * - `diverged`: `member` differs from a quorum in its results or state. If replicas differ and
   *   no quorum agrees on one state, a replica raises this alarm about itself, and rejects reads
   *   and new commands with RSL_DIVERGED.
   * - `clock-skew`: `member` and a quorum disagree on the time by more than `clockSkewMsMax`.
   * - `clocks-disagree`: no quorum of clocks agrees, so replicated time (the time that the state
   *   machine sees) follows one of the slower clocks.
   * - `time-ahead`: replicated time is ahead of the clocks and is frozen; see `resetTime`.
   * - `options-differ`: only one of `member` and this replica has `snapshots` or `configChange`.
   * - `locales-differ`: `member` has another time zone or locale than this replica, so answers
   *   wait until a quorum has recorded the same results.
   * - `runtimes-differ`: the same for another version of Node or a library, or another processor.
   * - `other-group`: the connected replica `member` belongs to another group of the same name.
   * - `not-admitted`: the group refuses this replica, which has not been added or was removed.
   *   Or a peer still has a group that was deleted here.
   * - `needs-renewal`: this member does not vote, because the group lists another log for it.
   * - `unknown-members`: a peer reports a configuration that no trusted replica confirms. If the
   *   members have changed, update `peers`.
   * - `log-full`: this replica's log has less free space than `logReserveBytes`.
   * - `disk-stalled`: a write to this replica's log is overdue; see `diskStallMsMax`.
   * - `timeouts-grown`: slow links or disks have made the timeouts at least twice as long.
   * - `heap-full`: `member` is running out of heap, so commands fail with RSL_HEAP_FULL.
   * - `overloaded`: `member` or its clients keep refusing calls with RSL_OVERLOADED.
   * - `snapshot-failed`: this replica's latest save of a snapshot failed, so its log keeps growing.
   * - `snapshot-large`: this replica's newest snapshot exceeds `alarmBytes`.
   * - `snapshot-space`: the snapshot store has no room for `alarmHeadroomSnapshots` more snapshots.
   * - `release-failed`: a switch to a release has failed and was undone, as when a migration threw.
   * - `release-missing`: this replica lacks the group's release, so it neither leads nor serves.
   * - `deploy-unfinished`: the group does not run this replica's release, and no member has changed
   *   its release for two minutes.
   * - `timer-stuck`: the machine's `wakeAtMs` stays in the past, and slots report no progress.
   * - `slot-stuck`: this replica waits before `slot`, in which its process has ended twice.
   * - `skip-unconfirmed`: this replica does not execute `slot` until `member` confirms its skip.
   * - `calls-blocked`: commands or timers of a skipped slot do not run, until a deploy or
   *   `rsl unblock`.
   * - `work-set-aside`: timers, side effects or `sessionEnded` calls have failed, and wait for an
   *   operator to retry or drop them.
   * - `backlog-full`: so many side effects or timers are pending that commands which add more fail.
   * - `effects-failing`: a pending side effect has failed eight times or more.
   * - `effects-behind`: a side effect is still pending after both a minute and its `timeoutMs`.
   * - `effects-held`: this replica was started with `holdEffects`, and attempts no side effect.
   * - `timers-behind`: timers run long after they were due.
   */
  readonly kind:
    | 'diverged'
    | 'clock-skew'
    | 'clocks-disagree'
    | 'time-ahead'
    | 'options-differ'
    | 'locales-differ'
    | 'runtimes-differ'
    | 'other-group'
    | 'not-admitted'
    | 'needs-renewal'
    | 'unknown-members'
    | 'log-full'
    | 'disk-stalled'
    | 'timeouts-grown'
    | 'heap-full'
    | 'overloaded'
    | 'snapshot-failed'
    | 'snapshot-large'
    | 'snapshot-space'
    | 'release-failed'
    | 'release-missing'
    | 'deploy-unfinished'
    | 'timer-stuck'
    | 'slot-stuck'
    | 'skip-unconfirmed'
    | 'calls-blocked'
    | 'work-set-aside'
    | 'backlog-full'
    | 'effects-failing'
    | 'effects-behind'
    | 'effects-held'
    | 'timers-behind';
  readonly member?: ReplicaId;
  readonly slot?: Slot;
  /** For `slot-stuck`: the command or hook that was running. Empty if that is unknown. */
  readonly handler?: string;
  /** What is wrong and what to do. */
  readonly message: string;
}
