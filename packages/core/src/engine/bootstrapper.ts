/**
 * Bootstraps a group. One replica collects the store ID of every member (the random ID of its log)
 * and proposes these stores as the initial membership. Each store durably accepts at most one
 * initial membership in its lifetime, and no member votes until all have accepted. A replica that
 * has no configuration yet requests one from its peers with `discover` messages.
 */
import type {
  BootstrapAccepted,
  BootstrapRequest,
  BootstrappedMessage,
  BootstrapRefused,
  ReconfigurationCompleteMessage,
  DiscoverRequest,
} from '../codec/engine-codec.ts';
import { groupIdOf, isInitialMembership } from '../codec/membership-codec.ts';
import { BootstrapError } from '../errors/errors.ts';
import {
  type InitialState,
  type Member,
  type Membership,
  memberOf,
  sameInitialState,
} from '../paxos/membership.ts';
import type { Identity } from '../paxos/protocol.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { PeerAddress, PeerIdentity } from '../ports/transport.ts';
import { unreachable } from '../unreachable.ts';
import type { EngineContext } from './engine-context.ts';
import { listConnections } from './members/connection-report.ts';

type BootstrapperContext = Pick<
  EngineContext,
  | 'connect'
  | 'connectedPeers'
  | 'groupName'
  | 'hasPassedRollbackCheck'
  | 'onBootstrapped'
  | 'onRollbackDetected'
  | 'peerStatus'
  | 'persist'
  | 'self'
  | 'send'
>;

export type BootstrapMessage =
  | DiscoverRequest
  | BootstrapRequest
  | BootstrapAccepted
  | BootstrapRefused
  | BootstrappedMessage
  | ReconfigurationCompleteMessage;

/** A pending `bootstrap` call. */
interface Attempt {
  readonly addresses: readonly PeerAddress[];
  readonly deadlineMs: number;
  readonly resolve: (result: 'bootstrapped' | 'already-bootstrapped') => void;
  readonly reject: (error: Error) => void;
  membership: Membership | undefined;
  /** Members that have accepted `membership`. */
  readonly accepted: Set<number>;
  /** Members that have durably stored `membership` as their configuration, after all accepted. */
  readonly confirmed: Set<number>;
}

export class Bootstrapper {
  readonly #context: BootstrapperContext;
  #membership: Membership | undefined;
  /** The initial membership that this store has accepted, even if other members have not yet. */
  #agreed: Membership | undefined;
  /** Identifies the backup that this replica's state was restored from, if any. */
  #initialState: InitialState | undefined;
  #snapshotMembership: Membership | undefined;
  #attempt: Attempt | undefined;
  #areAllCaughtUp = false;
  #lastDiscoverMs = -Infinity;
  /** True while a membership is being written to the log. No other is accepted meanwhile. */
  #isWriting = false;

  constructor(
    context: BootstrapperContext,
    membership: Membership | undefined,
    agreed: Membership | undefined,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#agreed = agreed;
  }

  /** Records a later configuration, to be returned in reply to `discover` requests. */
  onConfigured(membership: Membership): void {
    this.#membership = membership;
    this.#areAllCaughtUp = false;
  }

  /** Called once all members have caught up, so that none needs the previous configuration. */
  onReconfigurationComplete(): void {
    this.#areAllCaughtUp = true;
  }

  /** Records the backup that the state came from. The replica joins only a group based on it. */
  setInitialState(initialState: InitialState): void {
    this.#initialState = initialState;
  }

  /** Records the configuration of the loaded snapshot, which may be newer than the log's. */
  setSnapshotMembership(membership: Membership): void {
    this.#snapshotMembership = membership;
  }

  /** Resumes in the newest known configuration, if there is one. */
  start(): void {
    const current = this.#membership;
    const fromSnapshot = this.#snapshotMembership;
    if (fromSnapshot !== undefined && fromSnapshot.number > (current?.number ?? 0))
      this.#enterConfiguration(fromSnapshot);
    else if (current !== undefined) this.#context.onBootstrapped(current);
  }

  /** `deadlineMs` is on the engine's monotonic clock. */
  bootstrap(
    addresses: readonly PeerAddress[],
    deadlineMs: number,
  ): Promise<'bootstrapped' | 'already-bootstrapped'> {
    if (this.#membership !== undefined) return this.#compareMembers(this.#membership, addresses);
    if (this.#attempt !== undefined) {
      const message = 'a bootstrap is already in progress on this replica; wait for it to finish';
      return Promise.reject(new BootstrapError('RSL_BOOTSTRAP_INCOMPLETE', message));
    }
    this.#context.connect(addresses.filter(({ id }) => id !== this.#context.self.id));
    return new Promise((resolve, reject) => {
      const [accepted, confirmed] = [new Set<number>(), new Set<number>()];
      const membership = undefined;
      this.#attempt = { addresses, deadlineMs, resolve, reject, membership, accepted, confirmed };
    });
  }

  onTick(nowMs: number, intervalMs: number): void {
    const context = this.#context;
    const attempt = this.#attempt;
    if (attempt === undefined && this.#membership !== undefined && context.hasPassedRollbackCheck())
      return;
    if (attempt !== undefined && nowMs >= attempt.deadlineMs) this.#onTimeout(attempt);
    if (nowMs - this.#lastDiscoverMs < intervalMs) return;
    this.#lastDiscoverMs = nowMs;
    for (const { id } of context.connectedPeers()) context.send(id, { kind: 'discover' });
    if (this.#attempt !== undefined) this.#advance(this.#attempt);
  }

  onMessage(from: PeerIdentity, message: BootstrapMessage): void {
    switch (message.kind) {
      case 'discover':
        return this.#onDiscover(from);
      case 'bootstrap-request':
        return this.#onRequest(from, message);
      case 'bootstrap-accepted':
        return this.#onAccepted(from, message);
      case 'bootstrap-refused':
        return this.#onRefused(from, message);
      case 'bootstrapped':
        this.#onConfirmed(from, message.membership);
        return this.#onPeerConfiguration(message);
      case 'reconfiguration-complete':
        return this.#skipAheadIfSafe(message.membership, 1);
      default:
        return unreachable(message);
    }
  }

  close(error: Error): void {
    this.#attempt?.reject(error);
    this.#attempt = undefined;
  }

  #onDiscover(from: PeerIdentity): void {
    if (this.#membership === undefined) return;
    this.#context.send(from.id, { kind: 'bootstrapped', membership: this.#membership });
    if (!this.#areAllCaughtUp) return;
    this.#context.send(from.id, { kind: 'reconfiguration-complete', membership: this.#membership });
  }

  #onRequest(from: PeerIdentity, { membership }: BootstrapRequest): void {
    const { group } = membership;
    const reason = this.#refusalReason(membership);
    if (reason !== undefined) {
      this.#context.send(from.id, { kind: 'bootstrap-refused', group, reason });
    } else if (this.#agreed?.group === group) {
      this.#context.send(from.id, { kind: 'bootstrap-accepted', group });
    } else if (!this.#isWriting) {
      this.#agree(membership, () =>
        this.#context.send(from.id, { kind: 'bootstrap-accepted', group }),
      );
    }
  }

  #refusalReason(membership: Membership): string | undefined {
    const { id, store } = this.#context.self;
    const current = this.#membership ?? this.#agreed;
    if (current !== undefined && current.group !== membership.group) {
      return `replica ${id} already belongs to group ${current.group}`;
    }
    if (!isInitialMembership(this.#context.groupName, membership)) {
      return `group ${membership.group} was not created with the name “${this.#context.groupName}”`;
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

  #agree(membership: Membership, then: () => void): void {
    this.#isWriting = true;
    this.#context.persist({ kind: 'bootstrap', membership }, () => {
      this.#isWriting = false;
      this.#agreed = membership;
      then();
    });
  }

  #onAccepted(from: PeerIdentity, { group }: BootstrapAccepted): void {
    const attempt = this.#attempt;
    const { membership } = attempt ?? {};
    if (attempt === undefined || membership?.group !== group) return;
    if (memberOf(membership, from.id, from.store) === undefined) return;
    attempt.accepted.add(from.id);
    this.#advance(attempt);
  }

  #onRefused(from: PeerIdentity, { group, reason }: BootstrapRefused): void {
    if (this.#attempt?.membership?.group !== group) return;
    const message = `member ${from.id} refused: ${reason}; check the member list in its status`;
    this.#attempt.reject(new BootstrapError('RSL_ALREADY_BOOTSTRAPPED', message));
    this.#attempt = undefined;
  }

  /**
   * Resolves `bootstrap` only once a quorum has stored the configuration. If only a minority had
   * and it failed, the others could neither learn that all had accepted, nor accept another one.
   */
  #onConfirmed({ id, store }: Identity, { group }: Membership): void {
    const attempt = this.#attempt;
    if (attempt?.membership?.group !== group) return;
    const { confirmed, membership } = attempt;
    if (memberOf(membership, id, store) !== undefined) confirmed.add(id);
    if (this.#membership === undefined || !new Quorum(membership).isMetBy(confirmed)) return;
    this.#attempt = undefined;
    attempt.resolve('bootstrapped');
  }

  #onPeerConfiguration({ membership }: BootstrappedMessage): void {
    if (this.#membership !== undefined) return this.#skipAheadIfSafe(membership, 2);
    const { id, store } = this.#context.self;
    // A replica restored from a backup must never join a group with a different history.
    const restored = this.#initialState;
    if (restored !== undefined && !sameInitialState(membership.initialState, restored)) return;
    const isInitial = membership.number === 1;
    if (isInitial && !isInitialMembership(this.#context.groupName, membership)) return;
    // Every initial member accepted this membership, so a member with no record was rolled back.
    const isMember = memberOf(membership, id, store) !== undefined;
    if (isInitial && isMember && this.#agreed?.group !== membership.group) {
      if (this.#agreed === undefined && !this.#isWriting) this.#context.onRollbackDetected();
      return;
    }
    this.#enterConfiguration(membership);
  }

  /**
   * A starting replica may not vote until its peers confirm that its store was not rolled back. If
   * those peers have been removed, it must skip to a later configuration, which is safe once its
   * old votes are not needed. That holds if all members of the next configuration have caught up
   * (`stepsMin` = 1). It also holds if the configuration after that exists (`stepsMin` = 2),
   * because a configuration is replaced only after a quorum of its members has all earlier slots.
   */
  #skipAheadIfSafe(later: Membership, stepsMin: number): void {
    const current = this.#membership;
    if (
      current === undefined ||
      this.#context.hasPassedRollbackCheck() ||
      later.group !== current.group
    )
      return;
    if (later.number >= current.number + stepsMin) this.#enterConfiguration(later);
  }

  #advance(attempt: Attempt): void {
    attempt.membership ??= this.#buildMembership(attempt.addresses);
    // If this store accepted the same members earlier, reuse that membership and its addresses.
    if (this.#agreed?.group === attempt.membership?.group) attempt.membership = this.#agreed;
    const { membership } = attempt;
    if (membership === undefined || this.#membership !== undefined) return;
    if (this.#agreed !== undefined && this.#agreed.group !== membership.group) {
      const message = `this store already accepted group ${this.#agreed.group}, with other members`;
      attempt.reject(new BootstrapError('RSL_ALREADY_BOOTSTRAPPED', message));
      this.#attempt = undefined;
      return;
    }
    if (this.#agreed === undefined) {
      if (!this.#isWriting) this.#agree(membership, () => this.#advance(attempt));
      return;
    }
    attempt.accepted.add(this.#context.self.id);
    const missing = membership.members.filter((member) => !attempt.accepted.has(member.id));
    for (const { id } of missing) this.#context.send(id, { kind: 'bootstrap-request', membership });
    if (missing.length === 0) this.#enterConfiguration(membership);
  }

  /** Builds the initial membership. Returns undefined until every member is connected. */
  #buildMembership(addresses: readonly PeerAddress[]): Membership | undefined {
    const { self } = this.#context;
    const stores = new Map([[self.id, self.store]]);
    for (const peer of this.#context.connectedPeers()) stores.set(peer.id, peer.store);
    const members: Member[] = [];
    for (const peer of [...addresses].sort((a, b) => a.id - b.id)) {
      const store = stores.get(peer.id);
      if (store === undefined) return undefined;
      members.push({ id: peer.id, store, role: 'voter', addresses: peer.addresses });
    }
    const initialState = this.#initialState;
    const group = groupIdOf(this.#context.groupName, members, initialState);
    const firstSlot = (initialState?.slot ?? 0) + 1;
    const membership = { group, number: 1, firstSlot, members, previous: [] };
    return initialState === undefined ? membership : { ...membership, initialState };
  }

  #enterConfiguration(membership: Membership): void {
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#context.persist({ kind: 'configuration', membership }, () => {
      this.#isWriting = false;
      this.#membership = membership;
      for (const { id } of this.#context.connectedPeers())
        this.#context.send(id, { kind: 'bootstrapped', membership });
      this.#context.onBootstrapped(membership);
      const attempt = this.#attempt;
      if (attempt === undefined) return;
      const isProposed = attempt.membership?.group === membership.group;
      if (isProposed) return this.#onConfirmed(this.#context.self, membership);
      this.#attempt = undefined;
      this.#compareMembers(membership, attempt.addresses).then(attempt.resolve, attempt.reject);
    });
  }

  #compareMembers(
    membership: Membership,
    addresses: readonly PeerAddress[],
  ): Promise<'already-bootstrapped'> {
    const ids = (list: readonly { readonly id: number }[]): string =>
      list
        .map(({ id }) => id)
        .sort((a, b) => a - b)
        .join(', ');
    if (ids(membership.members) === ids(addresses)) return Promise.resolve('already-bootstrapped');
    const message = `the group has members ${ids(membership.members)}, not ${ids(addresses)}`;
    return Promise.reject(new BootstrapError('RSL_ALREADY_BOOTSTRAPPED', message));
  }

  #onTimeout(attempt: Attempt): void {
    const members = attempt.addresses.map((member) => this.#context.peerStatus(member));
    const missing = members.filter(({ connected }) => !connected).map(({ id }) => id);
    const problem =
      missing.length > 0
        ? `members ${missing.join(', ')} are unreachable; start them, then bootstrap again`
        : 'not every member responded in time; bootstrap again with the same members';
    const message = `${problem}. The members are:${listConnections(members, this.#context.self.id)}`;
    attempt.reject(new BootstrapError('RSL_BOOTSTRAP_INCOMPLETE', message));
    this.#attempt = undefined;
  }
}

const describeState = (initialState: InitialState | undefined): string =>
  initialState === undefined
    ? 'an empty state'
    : `the restored state of slot ${initialState.slot} (${initialState.digest.slice(0, 16)}…)`;
