/**
 * Compares the versions, limits and optional parts of the members. Derives the
 * settings that the whole group can run with, and detects if this replica is incompatible.
 */
import { type GroupSettings, versionProblemOf } from '../../codec/group-settings.ts';
import type { Capabilities, StatusReply } from '../../codec/status-codec.ts';
import type { Membership, ReplicaId } from '../../paxos/membership.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { Slot } from '../../paxos/slot.ts';

export interface PeerStatus {
  readonly reply: StatusReply;
  /** False after a disconnection, since the peer may have restarted with other capabilities. */
  isCurrent: boolean;
}

/** The replica option that provides each optional part, and the capability that reports it. */
const parts = [
  ['snapshots', 'hasSnapshots'],
  ['configChange', 'hasConfigChange'],
] as const;

export class Compatibility {
  readonly #self: ReplicaId;
  readonly #local: Capabilities;
  readonly #applicationVersion: number;
  readonly #statuses: ReadonlyMap<ReplicaId, PeerStatus>;
  #arePartsChecked = false;
  /** The lowest of each capability, among this replica and the members that have replied. */
  #lowest: GroupSettings;
  #areVotersKnown = false;
  #areMembersKnown = false;
  /** The last result of `targetSettings`, which is called for every batch. */
  #target: { readonly current: GroupSettings; readonly settings: GroupSettings } | undefined;

  /**
   * `local` holds the capabilities that this replica advertises. `applicationVersion` is the state
   * machine's version, before the `groupVersionMax` option caps it.
   */
  constructor(
    self: ReplicaId,
    local: Capabilities,
    applicationVersion: number,
    statuses: ReadonlyMap<ReplicaId, PeerStatus>,
  ) {
    this.#self = self;
    this.#local = local;
    this.#applicationVersion = applicationVersion;
    this.#statuses = statuses;
    this.#lowest = local.supported;
  }

  /** Recomputes what the members support. Call it whenever the membership or a status changes. */
  update({ members }: Membership): void {
    const peers = members.filter(({ id }) => id !== this.#self);
    const voters = peers.filter(({ role }) => role === 'voter');
    const lowest = (others: typeof peers, pick: (capabilities: Capabilities) => number): number =>
      Math.min(
        pick(this.#local),
        ...others.map(({ id }) => pick(this.#statuses.get(id)?.reply ?? this.#local)),
      );
    this.#lowest = {
      protocolVersion: lowest(voters, ({ supported }) => supported.protocolVersion),
      applicationVersion: lowest(voters, ({ supported }) => supported.applicationVersion),
      payloadBytesMax: lowest(peers, ({ supported }) => supported.payloadBytesMax),
      memoryBytesMax: lowest(peers, ({ supported }) => supported.memoryBytesMax),
    };
    this.#areVotersKnown = voters.every(({ id }) => this.#statuses.get(id)?.isCurrent);
    this.#areMembersKnown = peers.every(({ id }) => this.#statuses.get(id)?.isCurrent);
    this.#target = undefined;
  }

  /** True if every other member is connected and has reported its status. */
  get haveAllMembersReported(): boolean {
    return this.#areMembersKnown;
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
    const protocolVersion = Math.max(current.protocolVersion, versions.protocolVersion);
    // With releases, only a switch changes the version.
    const offered = this.#local.release === undefined ? versions : current;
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

  /** Given a member's status reply, returns why this replica is incompatible, or undefined. */
  checkReply(reply: StatusReply, membership: Membership): string | undefined {
    return (
      versionProblemOf(reply.settings, this.#applicationVersion) ?? this.#checkPartsOnce(membership)
    );
  }

  /**
   * Returns an error message if this replica lacks a part that all other voters have, provided
   * that those voters form a quorum.
   *
   * The check runs only once per start, so that a rolling restart can add a part. When replicas 1
   * and 2 have restarted with the part, replica 3 must keep running without it until its turn.
   */
  #checkPartsOnce(membership: Membership): string | undefined {
    const quorum = new Quorum(membership);
    const voters = quorum.voters.filter((id) => id !== this.#self);
    const replies = voters.flatMap((id) => this.#statuses.get(id)?.reply ?? []);
    if (this.#arePartsChecked || replies.length < voters.length) return undefined;
    this.#arePartsChecked = true;
    if (voters.length < quorum.size) return undefined;
    const missing = parts.find(([, has]) => !this.#local[has] && replies.every((one) => one[has]));
    if (missing === undefined) return undefined;
    const problem = `members ${voters.join(', ')} have the ${missing[0]} option`;
    return `${problem}, but this replica does not; add the option`;
  }

  /** Describes each member whose optional parts differ from this replica's. */
  *partMismatches({ members }: Membership): Iterable<readonly [ReplicaId, string]> {
    const describe = (capabilities: Capabilities): string =>
      `[${parts.flatMap(([option, has]) => (capabilities[has] ? option : [])).join(', ')}]`;
    const local = describe(this.#local);
    for (const { id } of members) {
      const reply = this.#statuses.get(id)?.reply;
      if (reply === undefined || describe(reply) === local) continue;
      yield [id, `member ${id} has the options ${describe(reply)}, but this replica has ${local}`];
    }
  }

  /** True if every other member that has replied has removed `slot` from its log. */
  isTruncatedEverywhere(slot: Slot, { members }: Membership): boolean {
    const replies = members.flatMap(({ id }) => this.#statuses.get(id)?.reply ?? []);
    return replies.length > 0 && replies.every(({ firstSlot }) => firstSlot > slot);
  }
}
