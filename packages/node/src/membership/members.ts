/** `node.members`: lists and changes the members of the group, through @rsl/config-change. */
import { describeValue } from '@rsl/client/internal';
import type { ChangeCallOptions, ConfigChange, MembersEdit } from '@rsl/config-change';
import {
  IllegalChangeError,
  InvalidOptionError,
  type MemberStatus,
  type PeerAddress,
  type Replica,
  type ReplicaId,
  type ReplicaStatus,
} from '@rsl/core';
import { checkOptionNames, type OptionNames, realTimers } from '@rsl/core/protocol';
import {
  checkId,
  haveSameAddresses,
  type MemberAddresses,
  parseMembers,
  peerAddressOf,
} from '../addresses.ts';

/** A member of the group, as this node sees it. */
export interface NodeMember extends MemberStatus {
  /** The address at which the other members reach it. */
  readonly address: string;
}

/** Options for a change that adds members. */
export interface AddOptions extends ChangeCallOptions {
  /** The role of the added members. Defaults to `voter`. An `observer` does not vote. */
  readonly role?: MemberStatus['role'];
}

/** Changes that take effect together. They are applied in the order of the fields below. */
export interface MembersChange {
  readonly remove?: ReplicaId | readonly ReplicaId[];
  readonly add?: MemberAddresses;
  readonly promote?: ReplicaId | readonly ReplicaId[];
  readonly demote?: ReplicaId | readonly ReplicaId[];
  readonly move?: MemberAddresses;
  /** Members that should vote again after their data was lost, copied or rolled back. */
  readonly renew?: ReplicaId | readonly ReplicaId[];
  /** Replaces the application's text that is stored with the members. At most 8 KiB. */
  readonly cookie?: string;
}

/** The result of a change that took effect. */
export interface MembersChangeResult {
  /** The number of the configuration (the set of members) that the group has now. */
  readonly configuration: number;
  /**
   * The members that have not caught up, usually because they are down. A call that removes a
   * member waits for them until its timeout. If any are still listed, keep the removed nodes
   * running until the listed members have caught up.
   */
  readonly waitingFor: readonly ReplicaId[];
}

/**
 * The members of the group. A change can be made on any member, and needs a majority of the voters.
 * It waits for any other change in progress, and takes up to `timeoutMs`, 60,000 by default. A
 * change rejects with:
 * - RSL_INVALID_OPTION if an argument is invalid, or on a single local node.
 * - RSL_NOT_LEADER or RSL_ILLEGAL_CHANGE if the change was refused and had no effect.
 * - RSL_CHANGE_UNFINISHED if the change has not taken effect but still may.
 *
 * Every change can be repeated, on any member, because a call skips what is already in effect.
 */
export interface Members {
  /** The members as this node knows them, in order of ID. Empty until it has found its group. */
  list(): readonly NodeMember[];
  /**
   * Adds nodes as members, once they are running and have caught up. The nodes may be started
   * before or during the call, and may have the data with which they were once removed from the
   * same address. Skips any node that is already a member with the same address and role.
   */
  add(members: MemberAddresses, options?: AddOptions): Promise<MembersChangeResult>;
  /**
   * Removes members, and skips IDs that are not members. A removed node that is running emits
   * `retired`, and then stops. One that starts after its removal waits to be added again.
   */
  remove(
    ids: ReplicaId | readonly ReplicaId[],
    options?: ChangeCallOptions,
  ): Promise<MembersChangeResult>;
  /** Turns observers into voters. */
  promote(
    ids: ReplicaId | readonly ReplicaId[],
    options?: ChangeCallOptions,
  ): Promise<MembersChangeResult>;
  /** Turns voters into observers. */
  demote(
    ids: ReplicaId | readonly ReplicaId[],
    options?: ChangeCallOptions,
  ): Promise<MembersChangeResult>;
  /** Changes the addresses of members. Does nothing if the addresses are already up to date. */
  move(members: MemberAddresses, options?: ChangeCallOptions): Promise<MembersChangeResult>;
  /**
   * Lets members vote again after their data was lost, copied or rolled back. Skips any member that
   * is running with the data that the group expects.
   */
  renew(
    ids: ReplicaId | readonly ReplicaId[],
    options?: ChangeCallOptions,
  ): Promise<MembersChangeResult>;
  /** Makes several changes at once, as in `{ remove: 3, add: { 4: 'db4:7001' } }`. */
  change(change: MembersChange, options?: AddOptions): Promise<MembersChangeResult>;
  /**
   * The underlying @rsl/config-change instance. Its `group` property reports each member's progress
   * and any pending change.
   */
  readonly configChange: ConfigChange;
}

const defaultTimeoutMs = 60_000;
const retryDelayMs = 200;

const changeNames: OptionNames<MembersChange> = {
  remove: true,
  add: true,
  promote: true,
  demote: true,
  move: true,
  renew: true,
  cookie: true,
};
const optionNames: OptionNames<AddOptions> = {
  role: true,
  force: true,
  timeoutMs: true,
  onProgress: true,
};

type MembersReplica = Pick<Replica, 'barrier' | 'peerReports' | 'status'>;

export function createMembers(
  replica: MembersReplica,
  configChange: ConfigChange,
  { isLocal = false } = {},
): Members {
  const change: Members['change'] = async (changes, options = {}) => {
    if (isLocal) throw localNodeError();
    const edit = parseChange(changes, options);
    const { role: _, timeoutMs = defaultTimeoutMs, ...rest } = options;
    const startMs = realTimers.nowMs();
    const deadlineMs = startMs + timeoutMs;
    const remainingMs = (): number => Math.max(1, Math.round(deadlineMs - realTimers.nowMs()));
    const intact: ReplicaId[] = []; // The leader has seen that these need no renewal.
    for (let barrierTimeoutMs = timeoutMs; ; barrierTimeoutMs = remainingMs()) {
      // The barrier waits for the group to exist, and for this node to learn of earlier changes.
      await replica.barrier('linearizable', { timeoutMs: barrierTimeoutMs });
      const canRetry = (): boolean => remainingMs() >= 2 * retryDelayMs;
      const reports = await replica.peerReports();
      const answered = reports.filter(({ ageMs }) => ageMs < realTimers.nowMs() - startMs);
      const status = replica.status();
      const { isCertain, lists } = findMissingPart(edit, status, answered, intact);
      const { cookie } = changes;
      const isCookieNew = cookie !== undefined && cookie !== configChange.group?.cookie;
      const missing = isCookieNew ? { ...lists, cookie } : lists;
      const { configuration } = status;
      // Even a removal that is in effect must wait until the removed members are not needed.
      if (edit.remove.length === 0 && Object.values(missing).flat().length === 0)
        return { configuration, waitingFor: configChange.group?.waitingFor ?? [] };
      try {
        if (isCertain || !canRetry()) {
          const result = await configChange.change(missing, { ...rest, timeoutMs: remainingMs() });
          return { configuration: result.membership.number, waitingFor: result.waitingFor };
        }
      } catch (error) {
        const isOutdated = configuration !== replica.status().configuration;
        const isIntact = error instanceof IllegalChangeError && error.rule === 'needs-renewal';
        if (isIntact && lists.renew.length === 1) intact.push(...lists.renew);
        else if (!canRetry() || !isBlockedByOtherChange(error, isOutdated)) throw error;
      }
      await realTimers.sleep(retryDelayMs);
    }
  };
  return {
    list: () =>
      replica.status().members.map((member) => ({
        ...member,
        address: peerAddressOf(member.addresses),
      })),
    add: (add, options) => change({ add }, options),
    remove: (remove, options) => change({ remove }, options),
    promote: (promote, options) => change({ promote }, options),
    demote: (demote, options) => change({ demote }, options),
    move: (move, options) => change({ move }, options),
    renew: (renew, options) => change({ renew }, options),
    change,
    configChange,
  };
}

const localNodeError = (): Error =>
  new InvalidOptionError(
    'members',
    'cannot change on a single local node. To move its data to a larger group, call ' +
      'node.backup(), and restoreBackup() for each member',
  );

/** True if another change probably caused `error`, so that a retry may succeed. */
const isBlockedByOtherChange = (error: unknown, hasConfigurationChanged: boolean): boolean =>
  error instanceof IllegalChangeError &&
  (hasConfigurationChanged ||
    [
      'one-at-a-time', // Another change is in progress.
      'follows-the-newest', // Another change took effect first.
      'from-member', // This node is not a member, but another change may be adding it.
      'needs-renewal', // One of several members has returned with its data.
    ].includes(error.rule));

type Edit = Required<Omit<MembersEdit, 'cookie'>>;

function parseChange(change: MembersChange, options: AddOptions): Edit {
  checkOptionNames(change, changeNames);
  checkOptionNames(options, optionNames);
  const { role = 'voter' } = options;
  if (role !== 'voter' && role !== 'observer')
    throw new InvalidOptionError('role', `expected voter or observer, got ${describeValue(role)}`);
  const { cookie } = change;
  if (cookie !== undefined && typeof cookie !== 'string')
    throw new InvalidOptionError('cookie', `expected a string, got ${describeValue(cookie)}`);
  const parseIds = (name: 'demote' | 'promote' | 'remove' | 'renew'): readonly ReplicaId[] => {
    const ids = [change[name] ?? []].flat();
    for (const id of ids) checkId(name, id);
    return ids;
  };
  return {
    remove: parseIds('remove'),
    add: parseMembers('add', change.add ?? {}).map((member) => ({ ...member, role })),
    promote: parseIds('promote'),
    demote: parseIds('demote'),
    move: parseMembers('move', change.move ?? {}),
    renew: parseIds('renew'),
  };
}

/**
 * Returns the part of `edit` that is not in effect. That is not certain while a member to renew
 * seems connected but has not `answered` since the call began, because its host may just have died.
 */
function findMissingPart(
  edit: Edit,
  status: ReplicaStatus,
  answered: readonly { id: ReplicaId }[],
  intact: readonly ReplicaId[],
) {
  const { members, self, store } = status;
  const memberOf = (id: ReplicaId) => members.find((member) => member.id === id);
  const isAt = ({ addresses, id }: PeerAddress): boolean =>
    members.some((member) => member.id === id && haveSameAddresses(member.addresses, addresses));
  const hasListedStore = (id: ReplicaId): boolean =>
    id === self
      ? memberOf(id)?.store === store
      : memberOf(id)?.connected === true && answered.some((peer) => peer.id === id);
  const add = edit.add.filter((added) => !isAt(added) || memberOf(added.id)?.role !== added.role);
  // To remove a member and add it as it is can only mean to replace its data.
  const kept = edit.add.filter((added) => !add.includes(added)).map(({ id }) => id);
  const replaced = edit.remove.filter((id) => kept.includes(id));
  const remove = edit.remove.filter((id) => memberOf(id) !== undefined && !kept.includes(id));
  const promote = edit.promote.filter((id) => memberOf(id)?.role !== 'voter');
  const demote = edit.demote.filter(
    (id) => memberOf(id)?.role !== 'observer' || promote.includes(id),
  );
  const move = edit.move.filter((moved) => !isAt(moved));
  const renew = [...edit.renew, ...replaced].filter(
    (id) => !hasListedStore(id) && !intact.includes(id),
  );
  const isCertain = renew.every((id) => id === self || memberOf(id)?.connected !== true);
  return { lists: { remove, add, promote, demote, move, renew }, isCertain };
}
