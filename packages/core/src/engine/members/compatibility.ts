/**
 * Compares the versions, limits and optional parts of the members. Derives the settings
 * that the whole group can run with, and detects if this replica is incompatible.
 */
import {
  type GroupSettings,
  protocolVersion,
  versionProblemOf,
} from '../../codec/group-settings.ts';
import type { Capabilities, StatusReply } from '../../codec/status-codec.ts';
import { RslError } from '../../errors/errors.ts';
import { type Limits, payloadBytesMaxOf } from '../../limits.ts';
import { type GroupId, type Membership, noGroup, type ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from './status-poller.ts';

/** The replica option that provides each optional part, and the capability that reports it. */
const parts = [
  ['snapshots', 'hasSnapshots'],
  ['configChange', 'hasConfigChange'],
] as const;

interface CompatibilityDeps extends EngineContext {
  readonly poller: StatusPoller;
}

export class Compatibility implements Component {
  readonly #deps: CompatibilityDeps;
  /** The capabilities that this replica advertises. */
  readonly local: Capabilities;
  /** The group IDs of the connected peers that belong to another group of the same name. */
  readonly #otherGroups = new Map<ReplicaId, GroupId>();
  /**
   * The reason why this replica, which is not yet a member, cannot join. The replica waits one
   * status interval before it stops, so that the leader can still read its status.
   */
  #joinProblem: { readonly problem: string; readonly foundAtMs: number } | undefined;
  #alarmsUpdatedAtMs = -Infinity;
  #arePartsChecked = false;
  /** The lowest of each capability, among this replica and the members that have replied. */
  #lowest: GroupSettings;
  #areVotersKnown = false;
  #areMembersKnown = false;
  /** The last result of `targetSettings`, which is called for every batch. */
  #target: { readonly current: GroupSettings; readonly settings: GroupSettings } | undefined;

  constructor(deps: CompatibilityDeps, local = localCapabilitiesOf(deps)) {
    this.#deps = deps;
    this.local = local;
    this.#lowest = local.supported;
  }

  // ---- the settings that all members support

  /** What a replica supported when it last replied. */
  capabilitiesOf(id: ReplicaId): Capabilities | undefined {
    return id === this.#deps.self ? this.local : this.#deps.poller.lastReplyOf(id);
  }

  onMembership(): void {
    this.update();
  }

  onPeer({ id }: PeerIdentity): void {
    if (this.#otherGroups.delete(id)) this.#updateAlarms();
    this.update();
  }

  /** Recomputes what the members support. Call it whenever a status changes. */
  update(): void {
    const { poller, self, tracker } = this.#deps;
    const peers = tracker.membership.members.filter(({ id }) => id !== self);
    const voters = peers.filter(({ role }) => role === 'voter');
    const lowest = (others: typeof peers, pick: (capabilities: Capabilities) => number): number =>
      Math.min(
        pick(this.local),
        ...others.map(({ id }) => pick(poller.lastReplyOf(id) ?? this.local)),
      );
    this.#lowest = {
      protocolVersion: lowest(voters, ({ supported }) => supported.protocolVersion),
      applicationVersion: lowest(voters, ({ supported }) => supported.applicationVersion),
      payloadBytesMax: lowest(peers, ({ supported }) => supported.payloadBytesMax),
      memoryBytesMax: lowest(peers, ({ supported }) => supported.memoryBytesMax),
    };
    this.#areVotersKnown = voters.every(({ id }) => poller.hasStatusOf(id));
    this.#areMembersKnown = peers.every(({ id }) => poller.hasStatusOf(id));
    this.#target = undefined;
  }

  /** True if some member has not reported its limits since it last connected. */
  get hasUnknownLimits(): boolean {
    return !this.#areMembersKnown;
  }

  /**
   * Returns the settings that the group should run with, which is `current` itself if nothing needs
   * to change. Versions rise only while all voters are connected, and the size limits rise only
   * while all members are connected.
   */
  targetSettings(current: GroupSettings): GroupSettings {
    if (this.#target?.current !== current)
      this.#target = { current, settings: this.#deriveSettings(current) };
    return this.#target.settings;
  }

  #deriveSettings(current: GroupSettings): GroupSettings {
    const lowest = this.#lowest;
    const versions = this.#areVotersKnown ? lowest : current;
    // Protocol version 2 changes only how due work is limited and blocked. A group without such
    // work stays at version 1, so that it can still be rolled back.
    const wanted = this.#deps.application.progress.dueCosts === undefined ? current : versions;
    const protocolVersion = Math.max(current.protocolVersion, wanted.protocolVersion);
    // With releases, only a switch changes the version.
    const offered = this.local.release === undefined ? versions : current;
    const applicationVersion = Math.max(current.applicationVersion, offered.applicationVersion);
    const limitOf = (name: 'memoryBytesMax' | 'payloadBytesMax'): number =>
      this.#areMembersKnown ? lowest[name] : Math.min(current[name], lowest[name]);
    const payloadBytesMax = limitOf('payloadBytesMax');
    const memoryBytesMax = limitOf('memoryBytesMax');
    const isUnchanged =
      protocolVersion === current.protocolVersion &&
      applicationVersion === current.applicationVersion &&
      payloadBytesMax === current.payloadBytesMax &&
      memoryBytesMax === current.memoryBytesMax;
    if (isUnchanged) return current;
    return { protocolVersion, applicationVersion, payloadBytesMax, memoryBytesMax };
  }

  // ---- incompatible replicas

  /**
   * Checks whether this replica is compatible with a member's status. If it is not, a member throws
   * RSL_INCOMPATIBLE. A joining replica returns false, and throws in a later tick.
   */
  tryAccept({ settings }: StatusReply): boolean {
    const { clock, self, installed, tracker } = this.#deps;
    const problem =
      versionProblemOf(settings, installed.applicationVersion) ?? this.#checkPartsOnce();
    if (problem === undefined) return true;
    if (tracker.hasMemberId(self)) throw new RslError('RSL_INCOMPATIBLE', problem);
    this.#joinProblem ??= { problem, foundAtMs: clock.nowMs() };
    return false;
  }

  onTick(nowMs: number): void {
    const { statusIntervalMs } = this.#deps.timings;
    if (this.#joinProblem && nowMs - this.#joinProblem.foundAtMs >= statusIntervalMs)
      throw new RslError('RSL_INCOMPATIBLE', this.#joinProblem.problem);
    if (nowMs - this.#alarmsUpdatedAtMs < statusIntervalMs) return;
    this.#alarmsUpdatedAtMs = nowMs;
    this.#updateAlarms();
  }

  /**
   * Returns an error message if this replica lacks a part that all other voters have, provided
   * that those voters form a quorum.
   *
   * The check runs only once per start, so that a rolling restart can add a part. When replicas 1
   * and 2 have restarted with the part, replica 3 must keep running without it until its turn.
   */
  #checkPartsOnce(): string | undefined {
    const { poller, self, tracker } = this.#deps;
    const { quorum } = tracker;
    const voters = quorum.voters.filter((id) => id !== self);
    const replies = voters.flatMap((id) => poller.lastReplyOf(id) ?? []);
    if (this.#arePartsChecked || replies.length < voters.length) return undefined;
    this.#arePartsChecked = true;
    if (voters.length < quorum.size) return undefined;
    const missing = parts.find(([, has]) => !this.local[has] && replies.every((one) => one[has]));
    if (missing === undefined) return undefined;
    const problem = `members ${voters.join(', ')} have the ${missing[0]} option`;
    return `${problem}, but this replica does not; add the option`;
  }

  /**
   * Throws if every member that has replied has truncated `slot`. Called when a peer has truncated
   * the slot and this replica cannot fetch a snapshot.
   */
  onSnapshotNeeded(slot: Slot): void {
    const { poller, tracker } = this.#deps;
    const replies = tracker.membership.members.flatMap(({ id }) => poller.lastReplyOf(id) ?? []);
    if (replies.length === 0 || replies.some(({ firstSlot }) => firstSlot <= slot)) return;
    const problem = `this replica needs slot ${slot}, which the other members have truncated`;
    throw new RslError('RSL_INCOMPATIBLE', `${problem}; add the snapshots option to this replica`);
  }

  /**
   * Handles a frame from a later configuration. Throws if the sender is a member with the
   * `configChange` option and this replica lacks that option.
   */
  onLaterConfiguration(from: ReplicaId, configuration: number): void {
    const { self, tracker } = this.#deps;
    const hasOption = (id: ReplicaId) => this.capabilitiesOf(id)?.hasConfigChange;
    if (hasOption(self) || !tracker.hasMemberId(from) || !hasOption(from)) return;
    const problem = `member ${from} has moved to configuration ${configuration}`;
    throw new RslError(
      'RSL_INCOMPATIBLE',
      `${problem}; add the configChange option to this replica`,
    );
  }

  /** Raises an alarm about a frame from another group with the same name. */
  onFrameFromOtherGroup(from: ReplicaId, group: GroupId): void {
    if (group === noGroup || this.#otherGroups.has(from)) return;
    this.#otherGroups.set(from, group);
    this.#updateAlarms();
  }

  #updateAlarms(): void {
    const { membership } = this.#deps.tracker;
    const alarms: Alarm[] = [];
    const describe = (capabilities: Capabilities): string =>
      `[${parts.flatMap(([option, has]) => (capabilities[has] ? option : [])).join(', ')}]`;
    const local = describe(this.local);
    for (const { id: member } of membership.members) {
      const options = describe(this.capabilitiesOf(member) ?? this.local);
      if (options === local) continue;
      const problem = `member ${member} has the options ${options}, but this replica has ${local}`;
      const message = `${problem}; give all members the same ones`;
      alarms.push({ kind: 'options-differ', member, message });
    }
    for (const [member, group] of this.#otherGroups) {
      const message =
        `two groups have the same name: replica ${member} belongs to ${group}, and this replica ` +
        `to ${membership.group}. They share no data, and clients may reach either. If one ` +
        'was created by mistake, stop its members, move their data away, and start them with ' +
        'the member list of the other group, which discards every command that the mistaken ' +
        'group acknowledged. If they are unrelated, correct their addresses';
      alarms.push({ kind: 'other-group', member, message });
    }
    this.#deps.alarms.set(this, alarms);
  }
}

function localCapabilitiesOf({ installed, limits, offers }: EngineContext): Capabilities {
  const { applicationVersion, memoryBytesMax } = offers;
  const { hasConfigChange, hasSnapshots, releases } = installed;
  const payloadBytesMax = payloadBytesMaxOf(limits);
  const supported = { protocolVersion, applicationVersion, payloadBytesMax, memoryBytesMax };
  const { membersMax } = limits;
  return { supported, membersMax, hasSnapshots, hasConfigChange, release: releases?.own };
}

/** Throws RSL_INCOMPATIBLE if the configuration has too many members for this replica. */
export function checkMemberCount({ members, number }: Membership, { membersMax }: Limits): void {
  if (members.length <= membersMax) return;
  const problem = `configuration ${number} of the group has ${members.length} members`;
  throw new RslError(
    'RSL_INCOMPATIBLE',
    `${problem}, but membersMax is ${membersMax} here; raise it`,
  );
}
