/**
 * Raises an alarm if the group does not switch to the release (the version of the state machine's
 * code) that this replica was started with. Each member that changes its release restarts the wait,
 * so that a rolling deploy of any size raises no alarm while it advances.
 */
import type { ReleaseId } from '../../codec/group-settings.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from './status-poller.ts';

interface DeployMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
}

const stalledAfterMs = 120_000;

export class DeployMonitor implements Component {
  readonly #deps: DeployMonitorDeps;
  /** Outlasts the members' connections, so that a restart alone does not count as progress. */
  readonly #releases = new Map<ReplicaId, ReleaseId>();
  /** The group's release, while this replica waits for a switch away from it. */
  #active: ReleaseId | undefined;
  #stopTimer: (() => void) | undefined;

  constructor(deps: DeployMonitorDeps) {
    this.#deps = deps;
  }

  onTick(): void {
    const { alarms, application, clock, installed } = this.#deps;
    const own = installed.releases?.own;
    const { release } = application.progress.settings;
    // A switch that has failed has an alarm of its own.
    const isWaiting = own !== undefined && own !== release?.id && own !== release?.failedId;
    const active = isWaiting && !this.#hasMissedSwitch(release?.number) ? release?.id : undefined;
    const hasProgressed = isWaiting && this.#pollReleases();
    if (active === this.#active && !hasProgressed) return;
    this.#active = active;
    this.close();
    alarms.set(this, []);
    // Use a timer, because an idle group stops its ticks.
    if (active !== undefined) this.#stopTimer = clock.everyMs(stalledAfterMs, this.#onStalled);
  }

  /** A replica that is still catching up does not know which release the group runs. */
  #hasMissedSwitch(lastNumber = 0): boolean {
    const { poller, tracker } = this.#deps;
    return tracker.membership.members.some(
      ({ id }) => (poller.lastReplyOf(id)?.settings.release?.number ?? 0) > lastNumber,
    );
  }

  /** Returns true if a member has reported another release since the last call. */
  #pollReleases(): boolean {
    const { poller, tracker } = this.#deps;
    let hasChanged = false;
    for (const { id } of tracker.membership.members) {
      const release = poller.lastReplyOf(id)?.release;
      if (release === undefined || release === this.#releases.get(id)) continue;
      this.#releases.set(id, release);
      hasChanged = true;
    }
    return hasChanged;
  }

  readonly #onStalled = (): void => {
    const { alarms, quiescence, self: member, installed } = this.#deps;
    this.close();
    const message =
      `this member has release ${installed.releases?.own}, but the group runs ${this.#active}, ` +
      `and the deploy has not advanced for ${stalledAfterMs / 1_000} s; compare the releases in ` +
      '`rsl status`, and start every member with the same build';
    alarms.set(this, [{ kind: 'deploy-unfinished', member, message }]);
    quiescence.wake(); // The peers learn of an alarm only while the group is awake.
  };

  onMembership(): void {
    this.#releases.clear();
  }

  close(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
  }
}
