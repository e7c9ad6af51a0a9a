/**
 * Compares the members' releases (the versions of the state machine's code). On a leader, it
 * chooses the release to switch to. On any replica, it stops execution before a switch to a release
 * that the replica lacks, and says which snapshots would get it past that.
 */
import type { PendingMigration, ReleaseStatus } from '../../api/health.ts';
import { type GroupSettings, isRetriedWith, type ReleaseId } from '../../codec/group-settings.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import { missingReleaseError } from '../../errors/missing-release.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { ExecutionGate } from '../../paxos/settings.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Value } from '../../paxos/value.ts';
import type { Alarm } from '../../ports/alarm.ts';
import { releaseSwitchedToBy, type Switch } from '../../sessions/control.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from './status-poller.ts';

interface ReleaseMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
}

/** A return to the active release forgets the failed one, so that it can be deployed again. */
const needsSwitchTo = (id: ReleaseId, { memoryBytesMax, release }: GroupSettings): boolean =>
  id !== (release?.failedId ?? release?.id) || isRetriedWith(release, memoryBytesMax);

/** Returns the settings that reflect more switches, or `a` if they reflect the same. */
const laterOf = (a: GroupSettings, b: GroupSettings | undefined): GroupSettings =>
  b !== undefined && (b.release?.number ?? 0) > (a.release?.number ?? 0) ? b : a;

export class ReleaseMonitor implements Component, ExecutionGate {
  readonly #deps: ReleaseMonitorDeps;
  /** The settings with the latest switch, and the last executed slot, that any member reported. */
  #reported: GroupSettings | undefined;
  #reportedThrough: Slot = 0;
  /** The switch that execution has stopped at, until a snapshot covers it. */
  #refused: { readonly slot: Slot; readonly id: ReleaseId } | undefined;
  /** The release without which this replica can neither execute nor lead, if any. */
  missing: ReleaseId | undefined;

  constructor(deps: ReleaseMonitorDeps) {
    this.#deps = deps;
  }

  // ---- switching

  /** Returns the switch that a leader should propose, if any. Called for every batch. */
  nextSwitch(): Switch | undefined {
    const { application, installed } = this.#deps;
    const id = installed.releases?.own;
    const { settings } = application.progress;
    const { applicationVersion, release } = settings;
    const { id: activeId, number = 0 } = release ?? {};
    if (id === undefined || !needsSwitchTo(id, settings)) return undefined;
    if (activeId !== undefined && this.#votersAwaitedFor(id).length > 0) return undefined;
    const version = installed.applicationVersion;
    const migratesFrom = version > applicationVersion ? activeId : undefined;
    return { kind: 'switch', number, id, version, migratesFrom };
  }

  /** Returns the migration that the group would run once `member` has stopped, if any. */
  migrationAfterStop(member: ReplicaId): PendingMigration | undefined {
    const { application, poller, self, installed, tracker } = this.#deps;
    const { size, voters } = tracker.quorum;
    const others = voters.filter((id) => id !== member && (id === self || poller.isConnected(id)));
    const [other = self] = others;
    const release = this.#releaseOf(other);
    // This replica may not have executed the latest switch, as when it lacks that release.
    const settings = laterOf(application.progress.settings, this.#reported);
    if (release === undefined || !needsSwitchTo(release, settings)) return undefined;
    if (others.length < size || others.some((id) => this.#releaseOf(id) !== release))
      return undefined;
    const supported = other === self ? installed : poller.lastReplyOf(other)?.supported;
    const version = supported?.applicationVersion ?? 0;
    const isNewer = version > settings.applicationVersion;
    return isNewer ? { release, version, members: others } : undefined;
  }

  /** Every connected voter must have the release, and so must a quorum. */
  #votersAwaitedFor(release: ReleaseId): ReplicaId[] {
    const { size, voters } = this.#deps.tracker.quorum;
    const awaited = voters.filter((id) => this.#releaseOf(id) !== release);
    const hasQuorum = voters.length - awaited.length >= size;
    return hasQuorum ? awaited.filter((id) => this.#deps.poller.isConnected(id)) : awaited;
  }

  #releaseOf(id: ReplicaId): ReleaseId | undefined {
    const { self, installed } = this.#deps;
    return id === self ? installed.releases?.own : this.#deps.poller.contactWith(id)?.reply.release;
  }

  get status(): ReleaseStatus | undefined {
    const { application, installed } = this.#deps;
    if (installed.releases === undefined) return undefined;
    const { own } = installed.releases;
    const { failedId: failed, id: active } = application.progress.settings.release ?? {};
    const next = [own, ...this.#deps.tracker.quorum.voters.map((id) => this.#releaseOf(id))].find(
      (id) => id !== undefined && id !== active && id !== failed,
    );
    const waitsFor = next === undefined ? [] : this.#votersAwaitedFor(next);
    return { own, active, failed, missing: this.missing, next, waitsFor };
  }

  // ---- a missing release

  #lacks(id: ReleaseId | undefined): id is ReleaseId {
    return id !== undefined && this.#deps.installed.releases?.available.includes(id) === false;
  }

  /** Even a switch that turns out to fail is refused, because only its code can tell. */
  tryAdmit(slot: Slot, value: Value): boolean {
    const id = this.#deps.installed.releases && releaseSwitchedToBy(value);
    if (!this.#lacks(id)) return true;
    this.#refused = { slot, id };
    this.#update();
    return false;
  }

  get mayLead(): boolean {
    return this.missing === undefined;
  }

  onMemberReply({ executedThrough, settings }: StatusReply): void {
    this.#reportedThrough = Math.max(this.#reportedThrough, executedThrough);
    // A lagging member may report a release that this replica has left behind, and never had.
    const own = this.#deps.application.progress.settings;
    this.#reported = laterOf(laterOf(own, settings), this.#reported);
    this.#update();
  }

  onSnapshotInstalled(slot: Slot): void {
    if (slot >= (this.#refused?.slot ?? 0)) this.#refused = undefined;
    this.#update();
  }

  /** See `WrapperContext.firstUsableSnapshotSlot`. */
  get firstUsableSnapshotSlot(): Slot | undefined {
    const isOutcomeKnown = this.#reportedThrough >= (this.#refused?.slot ?? 0);
    const { id, slot = 0 } = this.#reported?.release ?? {};
    return isOutcomeKnown && !this.#lacks(id) ? slot : undefined;
  }

  #update(): void {
    const { application, self: member } = this.#deps;
    const reported = this.#reported?.release?.id;
    const missing = this.#lacks(reported) ? reported : this.#refused?.id;
    if (missing === this.missing) return;
    this.missing = missing;
    application.onReleaseMissing(missing);
    const message = missing && missingReleaseError(missing).message;
    const alarms: Alarm[] = message ? [{ kind: 'release-missing', member, message }] : [];
    this.#deps.alarms.set(this, alarms);
  }
}
