/**
 * Creates a group. One replica collects the random ID of every member's store (its log), and
 * proposes an initial membership with these IDs. Each store durably accepts at most one initial
 * membership in its lifetime, and no member votes until all members have accepted. A replica that
 * has no configuration yet requests one from its peers with `discover` messages.
 */
import { unreachable } from '@rsl/contracts';
import type {
  CreationAccepted,
  CreationRequest,
  GroupCreated,
  CreationRefused,
  ReconfigurationCompleteMessage,
  DiscoverRequest,
  NotAdmittedMessage,
} from '../../codec/engine-codec.ts';
import { groupIdOf, isInitialMembership } from '../../codec/membership-codec.ts';
import { InvalidOptionError, RslError } from '../../errors/errors.ts';
import type { LogRecord } from '../../paxos/log-record.ts';
import {
  type InitialState,
  type Member,
  type Membership,
  memberOf,
  sameInitialState,
} from '../../paxos/membership.ts';
import type { Identity } from '../../paxos/protocol.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { PeerAddress, PeerIdentity } from '../../ports/transport.ts';
import type { Admission } from '../admission/admission.ts';
import type { PeerTable } from '../admission/peer-table.ts';
import type { SendEngineMessage } from '../forwarding.ts';
import { listConnections } from '../members/connection-report.ts';
import type { RollbackDetector } from './rollback-detector.ts';

interface GroupCreatorDeps {
  readonly groupName: string;
  readonly self: Identity;
  /** The replica's `peers` option. */
  readonly configuredPeers: readonly PeerAddress[];
  readonly log: Pick<LogStore, 'hasDiscardedStore'>;
  readonly peers: Pick<PeerTable, 'all' | 'statusOf'>;
  readonly send: SendEngineMessage;
  readonly admission: Pick<Admission, 'mayGroupAlreadyExist' | 'onGroupRefused' | 'setSeeds'>;
  readonly rollbackDetector: Pick<RollbackDetector, 'isCheckComplete'>;
}

/**
 * What the caller must do next:
 * - `creation`: write this log record, and call `onDurable`.
 * - `configuration`: write this log record, enter the configuration, and call `onDurable`.
 * - `resume`: enter the configuration, which is already in the log.
 * - `rolled-back`: stop, because the log has been replaced by an older copy.
 */
export type CreationAction =
  | Extract<LogRecord, { kind: 'creation' | 'configuration' }>
  | { readonly kind: 'resume'; readonly membership: Membership }
  | { readonly kind: 'rolled-back' };

export type CreationMessage =
  | DiscoverRequest
  | CreationRequest
  | CreationAccepted
  | CreationRefused
  | GroupCreated
  | NotAdmittedMessage
  | ReconfigurationCompleteMessage;

type Result = 'created' | 'already-exists';

/** A pending `createGroup` call. */
interface Caller {
  readonly deadlineMs: number;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: Error) => void;
}

const callersMax = 64;

/**
 * How long `createGroup` waits before it fails because a peer refused the proposal. The usual
 * reason is that the group exists, in which case a reply to `discover` is about to arrive.
 */
const conflictWaitMs = 2_000;

/** The state shared by the pending `createGroup` calls, which all list the same members. */
interface Attempt {
  readonly addresses: readonly PeerAddress[];
  callers: readonly Caller[];
  /** Set if the listed members conflict with an existing group. See `conflictWaitMs`. */
  conflict: { readonly message: string; sinceMs?: number } | undefined;
  /** The initial membership that this replica proposes. */
  membership: Membership | undefined;
  /** Members that have accepted `membership`. */
  readonly acceptedBy: Set<number>;
}

export class GroupCreator {
  readonly #deps: GroupCreatorDeps;
  /** True if the log already had a configuration when the replica started. */
  readonly #hasRestarted: boolean;
  /** The members that the latest `createGroup` call listed. */
  #listedMembers: readonly PeerAddress[] = [];
  #membership: Membership | undefined;
  /** The initial membership that this store has accepted, even if other members have not yet. */
  #accepted: Membership | undefined;
  /** Identifies the backup that this replica's state was restored from, if any. */
  #initialState: InitialState | undefined;
  #snapshotMembership: Membership | undefined;
  #attempt: Attempt | undefined;
  /** The latest group that each peer has reported having, by the peer's ID. */
  readonly #reports = new Map<number, { readonly store: string; readonly group: string }>();
  #areAllCaughtUp = false;
  #lastDiscoverMs = -Infinity;
  /** Set while a membership is being written to the log. No other membership is accepted then. */
  #afterWrite: (() => void) | undefined;
  /** The result of the current call. */
  #action: CreationAction | undefined;

  constructor(deps: GroupCreatorDeps, membership?: Membership, acceptedMembership?: Membership) {
    this.#deps = deps;
    this.#hasRestarted = membership !== undefined;
    this.#membership = membership;
    this.#accepted = acceptedMembership;
  }

  get isIdle(): boolean {
    return this.#attempt === undefined;
  }

  /** Records a new configuration, to be returned in reply to `discover` requests. */
  onConfigured(membership: Membership): void {
    this.#membership = membership;
    this.#areAllCaughtUp = false;
    if (membership.number > 1) this.#finish('already-exists');
  }

  /** Called once all members have caught up, so that none needs the previous configuration. */
  onReconfigurationComplete(): void {
    this.#areAllCaughtUp = true;
  }

  /**
   * Records the backup that the state was restored from. The replica then joins only a group that
   * started from the same backup.
   */
  setInitialState(initialState: InitialState): void {
    this.#initialState = initialState;
  }

  /** Records the configuration of the loaded snapshot, which may be newer than the log's. */
  setSnapshotMembership(membership: Membership): void {
    this.#snapshotMembership = membership;
  }

  /** Resumes in the newest known configuration, if there is one. */
  start(): CreationAction | undefined {
    this.#updateSeeds();
    const current = this.#membership;
    const fromSnapshot = this.#snapshotMembership;
    if (fromSnapshot !== undefined && fromSnapshot.number > (current?.number ?? 0))
      this.#enterConfiguration(fromSnapshot);
    else if (current !== undefined) this.#action = { kind: 'resume', membership: current };
    return this.#takeAction();
  }

  /** Continues after the record of the last action has become durable. */
  onDurable(): CreationAction | undefined {
    const afterWrite = this.#afterWrite;
    this.#afterWrite = undefined;
    afterWrite?.();
    return this.#takeAction();
  }

  get #isWriting(): boolean {
    return this.#afterWrite !== undefined;
  }

  #takeAction(): CreationAction | undefined {
    const action = this.#action;
    this.#action = undefined;
    return action;
  }

  /** Updates the *seeds*: the peers that may propose a new group or report an existing group. */
  #updateSeeds(): void {
    const acceptedMembers = this.#membership === undefined ? (this.#accepted?.members ?? []) : [];
    const peers = [...acceptedMembers, ...this.#deps.configuredPeers, ...this.#listedMembers];
    const seeds = new Map(peers.map(({ id, addresses }) => [id, { id, addresses }]));
    this.#deps.admission.setSeeds([...seeds.values()]);
  }

  /** Creates the group unless it already exists. `deadlineMs` is on the monotonic clock. */
  createGroup(addresses: readonly PeerAddress[], deadlineMs: number): Promise<Result> {
    // A program that calls this at every start would create a second group after losing its disk.
    // Make that program fail at its first restart, while no harm has been done.
    if (this.#hasRestarted) {
      const message =
        `replica ${this.#deps.self.id} restarted with its group, which must not be created ` +
        'again; create a group only once, because a program that does so at every start would ' +
        'create a second group after losing its disk';
      return Promise.reject(new RslError('RSL_GROUP_EXISTS', message));
    }
    const existing = this.#membership;
    if (existing !== undefined) {
      const mismatch = mismatchWith(existing, addresses);
      if (mismatch !== undefined) return Promise.reject(mismatch);
      if (this.#isEstablished(existing)) return Promise.resolve('already-exists');
    }
    // An omitted peer never sees the proposal, so it could not object if it had a group.
    const omitted = this.#deps.configuredPeers.filter(({ id }) => !includes(addresses, id));
    if (existing === undefined && omitted.length > 0 && includes(addresses, this.#deps.self.id)) {
      const reason =
        `omits ${idsOf(omitted)}, which this replica was started with and which may have a group ` +
        'already; list them too, or restart this replica without them';
      return Promise.reject(new InvalidOptionError('members', reason));
    }
    const attempt = this.#attempt ?? this.#beginAttempt(addresses);
    if (idsOf(attempt.addresses) !== idsOf(addresses) || attempt.callers.length >= callersMax) {
      const problem = `creating a group of members ${idsOf(attempt.addresses)} is in progress`;
      const message = `${problem} on this replica; wait for it to finish`;
      return Promise.reject(new RslError('RSL_CREATION_INCOMPLETE', message));
    }
    return new Promise((resolve, reject) => {
      attempt.callers = [...attempt.callers, { deadlineMs, resolve, reject }];
    });
  }

  #beginAttempt(addresses: readonly PeerAddress[]): Attempt {
    if (this.#membership === undefined) this.#listedMembers = addresses;
    this.#updateSeeds();
    this.#attempt = {
      addresses,
      callers: [],
      conflict: undefined,
      membership: undefined,
      acceptedBy: new Set(),
    };
    return this.#attempt;
  }

  #finish(outcome: Result | Error): void {
    for (const { reject, resolve } of this.#attempt?.callers ?? []) {
      if (typeof outcome === 'string') resolve(outcome);
      else reject(outcome);
    }
    this.#attempt = undefined;
  }

  onTick(nowMs: number, intervalMs: number, slowdown = 1): CreationAction | undefined {
    const { peers, rollbackDetector, send } = this.#deps;
    const attempt = this.#attempt;
    // Stop sending `discover` once no `createGroup` call is pending, the replica has a
    // configuration, and its peers have confirmed that its log was not rolled back.
    if (attempt === undefined && this.#membership !== undefined && rollbackDetector.isCheckComplete)
      return undefined;
    if (attempt !== undefined) this.#rejectExpiredCalls(attempt, nowMs);
    // A pending call has a deadline, so it keeps the full rate.
    if (nowMs - this.#lastDiscoverMs < intervalMs * (attempt ? 1 : slowdown)) return undefined;
    this.#lastDiscoverMs = nowMs;
    for (const { id } of peers.all) send(id, { kind: 'discover' });
    if (this.#attempt !== undefined) this.#advance(this.#attempt);
    return this.#takeAction();
  }

  onMessage(from: PeerIdentity, message: CreationMessage): CreationAction | undefined {
    this.#dispatch(from, message);
    return this.#takeAction();
  }

  #dispatch(from: PeerIdentity, message: CreationMessage): void {
    switch (message.kind) {
      case 'discover':
        return this.#onDiscover(from);
      case 'creation-request':
        return this.#onRequest(from, message);
      case 'creation-accepted':
        return this.#onAccepted(from, message);
      case 'creation-refused':
        return this.#onRefused(from, message);
      case 'group-created':
        this.#onConfirmed(from, message.membership);
        return this.#onPeerConfiguration(from, message);
      case 'reconfiguration-complete':
        return this.#skipAheadIfSafe(message.membership, /* distanceMin */ 1);
      case 'not-admitted':
        return this.#onNotAdmitted(from, message);
      default:
        return unreachable(message);
    }
  }

  close(error: Error): void {
    this.#finish(error);
  }

  #onDiscover(from: PeerIdentity): void {
    if (this.#membership === undefined) return;
    this.#deps.send(from.id, { kind: 'group-created', membership: this.#membership });
    if (!this.#areAllCaughtUp) return;
    this.#deps.send(from.id, { kind: 'reconfiguration-complete', membership: this.#membership });
  }

  /**
   * Handles a refusal from a peer that does not accept this replica as a member:
   * - `not-listed` is ignored, because the peer has no group yet.
   * - `not-initial-member` means that the group is in its first configuration, which excludes this
   *   replica. That is a conflict if the caller listed this replica as an initial member.
   * - In any other case, `createGroup` reports that the group already exists.
   */
  #onNotAdmitted(from: PeerIdentity, { reason }: NotAdmittedMessage): void {
    const attempt = this.#attempt;
    if (attempt === undefined || this.#membership !== undefined || reason === 'not-listed') return;
    const { id } = this.#deps.self;
    if (reason !== 'not-initial-member' || !includes(attempt.addresses, id))
      return this.#finish('already-exists');
    attempt.conflict ??= { message: `replica ${from.id} has a group without replica ${id}` };
  }

  #onRequest(from: PeerIdentity, { membership }: CreationRequest): void {
    const { group } = membership;
    const reason = this.#refusalReason(membership);
    if (reason !== undefined) {
      this.#deps.send(from.id, { kind: 'creation-refused', group, reason });
    } else if (this.#accepted?.group === group) {
      this.#deps.send(from.id, { kind: 'creation-accepted', group });
    } else if (!this.#isWriting) {
      this.#accept(membership, () =>
        this.#deps.send(from.id, { kind: 'creation-accepted', group }),
      );
    }
  }

  #refusalReason(membership: Membership): string | undefined {
    const { id, store } = this.#deps.self;
    const current = this.#membership ?? this.#accepted;
    if (current !== undefined && current.group !== membership.group) {
      return this.#membership === undefined
        ? `replica ${id} has accepted an earlier attempt, which differs from this one`
        : `replica ${id} already belongs to another group`;
    }
    if (current === undefined && this.#deps.admission.mayGroupAlreadyExist) {
      return `replica ${id} is being contacted by an existing group; see its alarms`;
    }
    if (!isInitialMembership(this.#deps.groupName, membership)) {
      return `group ${membership.group} was not created with the name “${this.#deps.groupName}”`;
    }
    if (current === undefined && !sameInitialState(membership.initialState, this.#initialState)) {
      const [local, required] = [this.#initialState, membership.initialState].map(describeState);
      return `replica ${id} has ${local}, but the group starts from ${required}`;
    }
    if (memberOf(membership, id, store) === undefined) {
      return `replica ${id} has store ${store}, which is not among the members`;
    }
    return undefined;
  }

  #accept(membership: Membership, then: () => void): void {
    this.#action = { kind: 'creation', membership };
    this.#afterWrite = () => {
      this.#accepted = membership;
      this.#updateSeeds();
      then();
    };
  }

  #onAccepted(from: PeerIdentity, { group }: CreationAccepted): void {
    const attempt = this.#attempt;
    const { membership } = attempt ?? {};
    if (attempt === undefined || membership?.group !== group) return;
    if (memberOf(membership, from.id, from.store) === undefined) return;
    attempt.acceptedBy.add(from.id);
    this.#advance(attempt);
  }

  #onRefused(from: PeerIdentity, { group, reason }: CreationRefused): void {
    if (this.#attempt?.membership?.group !== group || this.#membership !== undefined) return;
    const message =
      `member ${from.id} refused the proposal of member ${this.#deps.self.id}: ${reason}. Check ` +
      `the status of every member, and ${startOverAdvice}`;
    this.#attempt.conflict ??= { message };
  }

  /** Records that a peer has stored a configuration. */
  #onConfirmed({ id, store }: Identity, { group, number }: Membership): void {
    this.#reports.set(id, { store, group });
    if (number > 1 && group === this.#membership?.group) this.#finish('already-exists');
    else this.#finishIfEstablished();
  }

  /**
   * True if a quorum is known to have stored the first configuration. A minority is not enough,
   * whoever proposed the group. If only A of A, B and C stored it and then failed, B and C would
   * never learn that all three had accepted, and could not accept another membership either.
   */
  #isEstablished(membership: Membership): boolean {
    if (membership.number > 1) return true;
    const { self } = this.#deps;
    const holders = membership.members.filter(({ id, store }) => {
      const report = id === self.id ? { ...self, group: membership.group } : this.#reports.get(id);
      return report?.store === store && report.group === membership.group;
    });
    return new Quorum(membership).isMetBy(new Set(holders.map(({ id }) => id)));
  }

  #finishIfEstablished(): void {
    const [attempt, membership] = [this.#attempt, this.#membership];
    if (attempt === undefined || membership === undefined) return;
    const mismatch = mismatchWith(membership, attempt.addresses);
    if (mismatch !== undefined) return this.#finish(mismatch);
    if (!this.#isEstablished(membership)) return;
    const isOwnProposal = attempt.membership?.group === membership.group && membership.number === 1;
    this.#finish(isOwnProposal ? 'created' : 'already-exists');
  }

  #onPeerConfiguration(from: PeerIdentity, { membership }: GroupCreated): void {
    if (this.#membership !== undefined)
      return this.#skipAheadIfSafe(membership, /* distanceMin */ 2);
    const { id, store } = this.#deps.self;
    const listed = membership.members.find((member) => member.id === id);
    if (listed !== undefined && this.#deps.log.hasDiscardedStore?.(listed.store) === true)
      return this.#onDeletedGroup(from);
    // A replica restored from a backup must never join a group with a different history.
    const restored = this.#initialState;
    if (restored !== undefined && !sameInitialState(membership.initialState, restored))
      return this.#deps.admission.onGroupRefused(restoredBackupMessage(from.id));
    const isInitial = membership.number === 1;
    if (isInitial && !isInitialMembership(this.#deps.groupName, membership)) return;
    // Every initial member logged its acceptance of this membership. If this replica is one of them
    // but has no such record, its log was rolled back to an older copy.
    const isMember = memberOf(membership, id, store) !== undefined;
    if (isInitial && isMember && this.#accepted?.group !== membership.group) {
      if (this.#accepted === undefined && !this.#isWriting) this.#action = { kind: 'rolled-back' };
      return;
    }
    this.#enterConfiguration(membership);
  }

  /** Stays out of a group that was deleted here, since its name may now stand for another group. */
  #onDeletedGroup(from: PeerIdentity): void {
    const { admission, self } = this.#deps;
    const message =
      `replica ${from.id} still has the group of this name that was deleted on replica ` +
      `${self.id}. To replace that group, delete it on every member, including this one again, ` +
      `and then create it. To rejoin it, remove member ${self.id} from it and add it again`;
    admission.onGroupRefused(message);
    const attempt = this.#attempt;
    if (attempt !== undefined) attempt.conflict = { ...attempt.conflict, message };
  }

  /**
   * After a restart, a replica waits for its peers to confirm that its log was not rolled back. If
   * they have left the group, they never reply. This method moves such a waiting replica to
   * `later`, if that is at least `distanceMin` configurations ahead.
   *
   * Skipping is safe once this replica's old votes are not needed. From configuration 5, it may
   * enter:
   * - Configuration 6, once all members of 6 have caught up.
   * - Configuration 7 or later at once. 7 exists only if a quorum of 6 had all the slots of 5.
   */
  #skipAheadIfSafe(later: Membership, distanceMin: number): void {
    const current = this.#membership;
    if (
      current === undefined ||
      this.#deps.rollbackDetector.isCheckComplete ||
      later.group !== current.group
    )
      return;
    if (later.number >= current.number + distanceMin) this.#enterConfiguration(later);
  }

  #advance(attempt: Attempt): void {
    if (attempt.conflict !== undefined) return;
    if (attempt.membership === undefined && !this.#mayPropose(attempt)) return;
    attempt.membership ??= this.#buildMembership(attempt.addresses);
    // The group ID depends on the members but not on their addresses. If this store has already
    // accepted the same group, keep the addresses that it accepted.
    if (this.#accepted?.group === attempt.membership?.group) attempt.membership = this.#accepted;
    const { membership } = attempt;
    if (membership === undefined || this.#membership !== undefined) return;
    if (this.#accepted !== undefined && this.#accepted.group !== membership.group) {
      const { group, members } = this.#accepted;
      const message =
        `this store already accepted group ${group} of members ${idsOf(members)}, but the list ` +
        "or a member's data directory has changed since; " +
        startOverAdvice;
      attempt.conflict ??= { message };
      return;
    }
    if (this.#accepted === undefined) {
      if (!this.#isWriting) this.#accept(membership, () => this.#advance(attempt));
      return;
    }
    attempt.acceptedBy.add(this.#deps.self.id);
    const missing = membership.members.filter((member) => !attempt.acceptedBy.has(member.id));
    for (const { id } of missing) this.#deps.send(id, { kind: 'creation-request', membership });
    if (missing.length === 0) this.#enterConfiguration(membership);
  }

  #mayPropose({ addresses }: Attempt): boolean {
    const isListed = includes(addresses, this.#deps.self.id);
    if (!isListed || this.#membership !== undefined) return false;
    // If a peer's messages suggest that the group exists, do not risk creating a second one.
    return !this.#deps.admission.mayGroupAlreadyExist;
  }

  /** Builds the initial membership. Returns undefined until every member is connected. */
  #buildMembership(addresses: readonly PeerAddress[]): Membership | undefined {
    const { self } = this.#deps;
    const stores = new Map([[self.id, self.store]]);
    for (const peer of this.#deps.peers.all) stores.set(peer.id, peer.store);
    const members: Member[] = [];
    for (const peer of [...addresses].sort((a, b) => a.id - b.id)) {
      const store = stores.get(peer.id);
      if (store === undefined) return undefined;
      members.push({ id: peer.id, store, role: 'voter', addresses: peer.addresses });
    }
    const initialState = this.#initialState;
    const group = groupIdOf(this.#deps.groupName, members, initialState);
    const firstSlot = (initialState?.slot ?? 0) + 1;
    const membership = { group, number: 1, firstSlot, members, previous: [] };
    return initialState === undefined ? membership : { ...membership, initialState };
  }

  #enterConfiguration(membership: Membership): void {
    if (this.#isWriting) return;
    this.#action = { kind: 'configuration', membership };
    this.#afterWrite = () => {
      this.#membership = membership;
      for (const { id } of this.#deps.peers.all)
        this.#deps.send(id, { kind: 'group-created', membership });
      // The refusal that the call met was due to this group.
      if (this.#attempt !== undefined) this.#attempt.conflict = undefined;
      this.#finishIfEstablished();
    };
  }

  #rejectExpiredCalls(attempt: Attempt, nowMs: number): void {
    const { callers, conflict } = attempt;
    if (conflict !== undefined) conflict.sinceMs ??= nowMs;
    // Do not fail on a conflict during a write, as the membership being written may resolve it.
    const isConflictFinal =
      !this.#isWriting && nowMs - (conflict?.sinceMs ?? nowMs) >= conflictWaitMs;
    const expired = callers.filter(({ deadlineMs }) => isConflictFinal || nowMs >= deadlineMs);
    for (const { reject } of expired) reject(this.#errorOf(attempt));
    attempt.callers = callers.filter((caller) => !expired.includes(caller));
    if (attempt.callers.length === 0) this.#attempt = undefined;
  }

  #errorOf({ addresses, conflict }: Attempt): RslError {
    if (conflict !== undefined) return new RslError('RSL_GROUP_EXISTS', conflict.message);
    const self = this.#deps.self.id;
    const members = addresses.map((member) => this.#deps.peers.statusOf(member));
    const missing = members.filter(({ connected }) => !connected);
    let problem = 'not every member responded in time; try again with the same members';
    if (this.#membership !== undefined) {
      problem = 'no majority has confirmed the group yet; start the members, then try again';
    } else if (!includes(addresses, self)) {
      const unlisted = `replica ${self} is not among members ${idsOf(addresses)}`;
      problem = `${unlisted}, and none of them reported a group; create it on one of them first`;
    } else if (this.#deps.admission.mayGroupAlreadyExist) {
      problem = 'unlisted replicas claim that the group exists; if it does, list them as members';
    } else if (missing.length > 0) {
      const noun = missing.length === 1 ? 'member' : 'members';
      problem = `cannot reach ${noun} ${idsOf(missing)}; start every member, then try again`;
    }
    const message = `${problem}. The members are:${listConnections(members, self)}`;
    return new RslError('RSL_CREATION_INCOMPLETE', message);
  }
}

const includes = (list: readonly PeerAddress[], id: number): boolean =>
  list.some((member) => member.id === id);

const idsOf = (list: readonly { readonly id: number }[]): string =>
  list
    .map(({ id }) => id)
    .sort((a, b) => a - b)
    .join(', ');

/**
 * The error for a `createGroup` call whose list differs from the group's members. The list can be
 * checked only against the first configuration, because later ones may have other members.
 */
function mismatchWith(existing: Membership, listed: readonly PeerAddress[]): RslError | undefined {
  const [actual, expected] = [idsOf(existing.members), idsOf(listed)];
  if (existing.number > 1 || actual === expected) return undefined;
  const message = `the group exists with members ${actual}, not ${expected}; nothing was changed`;
  return new RslError('RSL_GROUP_EXISTS', message);
}

/** The old directories stay, because one may hold the only copy of a recovered state. */
const startOverAdvice =
  'if all members are running and none has a group, give all of them new data directories, ' +
  'restore the same backup into each if you have one, and create the group again';

const restoredBackupMessage = (peer: number): string =>
  'this replica holds a restored backup, which can only start a new group, but replica ' +
  `${peer} runs a group that did not start from that backup. To rejoin that group, restart this ` +
  'replica with an empty data directory; it then copies the state from the others, provided that ' +
  'a majority of them runs. To replace the group instead, restore the backup on every member';

const describeState = (initialState: InitialState | undefined): string =>
  initialState === undefined
    ? 'an empty state'
    : `the restored state of slot ${initialState.slot} (${initialState.digest.slice(0, 16)}…)`;
