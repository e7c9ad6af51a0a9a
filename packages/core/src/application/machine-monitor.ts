/**
 * Reports what the executed slots have done to the state machine: its own alarms, a stuck timer,
 * and the outcome of a switch of releases. Calls are refused while no release can run.
 */
import type { CallScheduler } from '../calls/call-scheduler.ts';
import { type GroupRelease, isRetriedWith } from '../codec/group-settings.ts';
import { RslError } from '../errors/errors.ts';
import { missingReleaseError } from '../errors/missing-release.ts';
import type { AlarmList } from '../metrics/alarm-list.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Alarm } from '../ports/alarm.ts';
import type { Logger } from '../ports/logger.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { StateMachineRunner } from './state-machine-runner.ts';

export interface MachineMonitorOptions {
  readonly self: ReplicaId;
  readonly logger: Logger;
  readonly stateMachine: StateMachine;
  /** This replica's offer for the group's `memoryBytesMax`. */
  readonly memoryBytesMax?: number;
}

interface Parts {
  readonly alarms: AlarmList;
  readonly scheduler: CallScheduler;
  readonly runner: StateMachineRunner;
}

export class MachineMonitor {
  readonly #options: MachineMonitorOptions;
  readonly #parts: Parts;
  /** The inputs of the last update. */
  #alarmsLastRead: StateMachine['alarms'];
  #wasTimerStuck = false;
  #releaseLastRead: GroupRelease | undefined;
  #releaseAtStart: GroupRelease | undefined;
  #isReleaseMissing = false;

  constructor(options: MachineMonitorOptions, parts: Parts) {
    this.#options = options;
    this.#parts = parts;
  }

  onReplayEnded(): void {
    this.#releaseAtStart = this.#parts.runner.settings.release;
  }

  onReleaseMissing(id: string | undefined): void {
    this.#isReleaseMissing = id !== undefined;
    this.#parts.scheduler.refuseAll(
      'release',
      id === undefined ? undefined : missingReleaseError(id),
    );
  }

  /** Call after a slot that has attempted a switch of releases. */
  logSwitch(slot: Slot): void {
    const { logger, stateMachine } = this.#options;
    const { settings, stored, switchFailure } = this.#parts.runner;
    if (switchFailure !== undefined || slot <= stored.appliedThrough) return;
    const { applicationVersion: version, release } = settings;
    if (release?.migration?.slot === slot) logger.info({ slot, version }, 'migrated the state');
    const fields = stateMachine.releases?.unusedFields ?? [];
    if (fields.length === 0) return;
    const message =
      'the state has data in fields that state() no longer has; the data is kept, so if a field ' +
      'was renamed, merge it into the new one in a migration';
    logger.warn({ slot, release: release?.id, fields }, message);
  }

  /** Call whenever the state has changed, unless a snapshot is loading. */
  update(): void {
    const { isReplaying, settings, timers } = this.#parts.runner;
    // A replay passes through old states, whose alarms may have ended long ago.
    if (isReplaying) return;
    const own = this.#options.stateMachine.alarms;
    const isSame = own === this.#alarmsLastRead && timers.isStuck === this.#wasTimerStuck;
    if (isSame && settings.release === this.#releaseLastRead) return;
    this.#releaseLastRead = settings.release;
    this.#alarmsLastRead = own;
    this.#wasTimerStuck = timers.isStuck;
    this.#report();
  }

  #report(): void {
    const { memoryBytesMax = 0, self: member, stateMachine } = this.#options;
    const { settings, switchFailure, timers } = this.#parts.runner;
    const alarms = (this.#alarmsLastRead ?? []).map((alarm): Alarm => ({ ...alarm, member }));
    if (timers.isStuck)
      alarms.push({ kind: 'timer-stuck', member, message: timers.describeProblem() });
    const { release } = settings;
    // Raise no alarm on a member that has restarted with yet another release, such as the fix.
    const isAffected = [release?.id, release?.failedId].includes(stateMachine.releases?.own);
    const failure = isAffected && release?.failedId && describeFailure(release, switchFailure);
    if (failure) alarms.push({ kind: 'release-failed', message: failure });
    // After a restart with a larger heap, calls wait for the next attempt.
    const awaitsRetry = release === this.#releaseAtStart && isRetriedWith(release, memoryBytesMax);
    const isStopped = failure && release.id === undefined && !awaitsRetry;
    const error = isStopped ? new RslError('RSL_UPGRADE_FAILED', failure) : undefined;
    if (!this.#isReleaseMissing) this.#parts.scheduler.refuseAll('release', error);
    this.#parts.alarms.set(this, alarms);
  }
}

const describeFailure = (
  { failedId, id, slot }: GroupRelease,
  reason = "see the members' logs",
): string =>
  `the switch to release ${failedId} failed in slot ${slot}, and was undone: ${reason}. The ` +
  `group ${id === undefined ? 'cannot run' : `still runs release ${id}`}; deploy corrected code`;
