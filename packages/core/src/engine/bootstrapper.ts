import type {
  BootstrapAccepted,
  BootstrapRequest,
  BootstrappedMessage,
  EngineMessage,
  BootstrapRefused,
  SettledMessage,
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
import type { LogRecord } from '../paxos/log-record.ts';
import type { Identity } from '../paxos/protocol.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { PeerAddress, PeerIdentity } from '../ports/transport.ts';
import { unreachable } from '../unreachable.ts';

export interface BootstrapperContext {
  readonly groupName: string;
  readonly self: Identity;
  /** Connections that stand now. */
  connectedPeers(): Iterable<PeerIdentity>;
  send(to: number, message: EngineMessage): void;
  /** `then` runs once the record is durable. */
  persist(record: LogRecord, then: () => void): void;
  /** Keep connections with these. */
  connect(peers: readonly PeerAddress[]): void;
  /** It takes part in its configuration, as far as its store may. */
  isAdmitted(): boolean;
  /** The configuration is known, durably. */
  onBootstrapped(membership: Membership): void;
  /** This store agreed to something once, and does not know of it: it is an older copy (S2a). */
  onRollbackDetected(): void;
}

export type BootstrapMessage =
  | DiscoverRequest
  | BootstrapRequest
  | BootstrapAccepted
  | BootstrapRefused
  | BootstrappedMessage
  | SettledMessage;

interface Attempt {
  readonly addresses: readonly PeerAddress[];
  readonly deadlineMs: number;
  readonly resolve: (result: 'bootstrapped' | 'already-bootstrapped') => void;
  readonly reject: (error: Error) => void;
  membership: Membership | undefined;
  readonly accepted: Set<number>;
  /** Members that have the configuration, durably. */
  readonly knowing: Set<number>;
}

/**
 * How a group begins (S10). One call collects the store of every member named; each store durably
 * accepts one such set in its life; nobody votes before all have accepted. A replica that knows no
 * configuration asks where the group is.
 */
export class Bootstrapper {
  readonly #host: BootstrapperContext;
  #membership: Membership | undefined;
  #agreed: Membership | undefined;
  #founding: InitialState | undefined;
  #governing: Membership | undefined;
  #attempt: Attempt | undefined;
  #isSettled = false;
  #whereAtMs = -Infinity;
  /** Being written; nothing else is accepted meanwhile. */
  #writing = false;

  constructor(
    host: BootstrapperContext,
    membership: Membership | undefined,
    agreed: Membership | undefined,
  ) {
    this.#host = host;
    this.#membership = membership;
    this.#agreed = agreed;
  }

  /** A later configuration: from now on whoever asks is told of this one. */
  onConfigured(membership: Membership): void {
    this.#membership = membership;
    this.#isSettled = false;
  }

  /** Nobody needs the one before it any more. */
  onSettled(): void {
    this.#isSettled = true;
  }

  /** It has the state of a backup: it is in no group yet, or in one that began with that. */
  setInitialState(founding: InitialState): void {
    this.#founding = founding;
  }

  /** It has a state that goes on in this configuration, which its log may not know of yet (R8). */
  setMembership(membership: Membership): void {
    this.#governing = membership;
  }

  /** Its store takes part from now on, if it is in a group. */
  start(): void {
    const known = this.#membership;
    const governing = this.#governing;
    if (governing !== undefined && governing.number > (known?.number ?? 0)) this.#adopt(governing);
    else if (known !== undefined) this.#host.onBootstrapped(known);
  }

  /** `deadlineMs` is in the host's monotonic time. */
  bootstrap(
    addresses: readonly PeerAddress[],
    deadlineMs: number,
  ): Promise<'bootstrapped' | 'already-bootstrapped'> {
    if (this.#membership !== undefined) return this.#compare(this.#membership, addresses);
    if (this.#attempt !== undefined) {
      const why = 'this replica is forming the group already; wait for that call';
      return Promise.reject(new BootstrapError('RSL_BOOTSTRAP_INCOMPLETE', why));
    }
    this.#host.connect(addresses.filter(({ id }) => id !== this.#host.self.id));
    return new Promise((resolve, reject) => {
      const [accepted, knowing] = [new Set<number>(), new Set<number>()];
      const membership = undefined;
      this.#attempt = { addresses, deadlineMs, resolve, reject, membership, accepted, knowing };
    });
  }

  onTick(nowMs: number, intervalMs: number): void {
    const attempt = this.#attempt;
    if (attempt === undefined && this.#membership !== undefined && this.#host.isAdmitted()) return;
    if (attempt !== undefined && nowMs >= attempt.deadlineMs) this.#giveUp(attempt);
    if (nowMs - this.#whereAtMs < intervalMs) return;
    this.#whereAtMs = nowMs;
    for (const { id } of this.#host.connectedPeers()) this.#host.send(id, { kind: 'discover' });
    if (this.#attempt !== undefined) this.#advance(this.#attempt);
  }

  onMessage(from: PeerIdentity, message: BootstrapMessage): void {
    switch (message.kind) {
      case 'discover':
        return this.#onWhere(from);
      case 'bootstrap-request':
        return this.#onForm(from, message);
      case 'bootstrap-accepted':
        return this.#onAccepted(from, message);
      case 'bootstrap-refused':
        return this.#onRefused(from, message);
      case 'bootstrapped':
        this.#onKnown(from, message.membership);
        return this.#onFormed(message);
      case 'settled':
        return this.#onLater(message.membership, 1);
      default:
        return unreachable(message);
    }
  }

  /** The replica ends. */
  close(error: Error): void {
    this.#attempt?.reject(error);
    this.#attempt = undefined;
  }

  #onWhere(from: PeerIdentity): void {
    if (this.#membership === undefined) return;
    this.#host.send(from.id, { kind: 'bootstrapped', membership: this.#membership });
    if (!this.#isSettled) return;
    this.#host.send(from.id, { kind: 'settled', membership: this.#membership });
  }

  #onForm(from: PeerIdentity, { membership }: BootstrapRequest): void {
    const { group } = membership;
    const why = this.#whyNot(membership);
    if (why !== undefined) {
      this.#host.send(from.id, { kind: 'bootstrap-refused', group, reason: why });
    } else if (this.#agreed?.group === group) {
      this.#host.send(from.id, { kind: 'bootstrap-accepted', group });
    } else if (!this.#writing) {
      this.#agree(membership, () =>
        this.#host.send(from.id, { kind: 'bootstrap-accepted', group }),
      );
    }
  }

  #whyNot(membership: Membership): string | undefined {
    const { id, store } = this.#host.self;
    const current = this.#membership ?? this.#agreed;
    if (current !== undefined && current.group !== membership.group) {
      return `replica ${id} belongs to group ${current.group} already`;
    }
    if (!isInitialMembership(this.#host.groupName, membership)) {
      return `group ${membership.group} is not named “${this.#host.groupName}”`;
    }
    if (current === undefined && !sameInitialState(membership.initialState, this.#founding)) {
      return `${this.#begun}, and the group is to begin with ${stateOf(membership.initialState)}`;
    }
    if (memberOf(membership, id, store) === undefined) {
      return `replica ${id} has store ${store}, which is not among the members`;
    }
    return undefined;
  }

  #agree(membership: Membership, then: () => void): void {
    this.#writing = true;
    this.#host.persist({ kind: 'bootstrap', membership }, () => {
      this.#writing = false;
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
    const why = `member ${from.id} refused: ${reason}; compare the members given with its status`;
    this.#attempt.reject(new BootstrapError('RSL_ALREADY_BOOTSTRAPPED', why));
    this.#attempt = undefined;
  }

  /**
   * The caller hears of it once a quorum knows that all have accepted. With fewer, the loss of a
   * minority would leave the others bound to a set that nobody can tell them is formed.
   */
  #onKnown({ id, store }: Identity, { group }: Membership): void {
    const attempt = this.#attempt;
    if (attempt?.membership?.group !== group) return;
    const { knowing, membership } = attempt;
    if (memberOf(membership, id, store) !== undefined) knowing.add(id);
    if (this.#membership === undefined || !new Quorum(membership).isMetBy(knowing)) return;
    this.#attempt = undefined;
    attempt.resolve('bootstrapped');
  }

  #onFormed({ membership }: BootstrappedMessage): void {
    if (this.#membership !== undefined) return this.#onLater(membership, 2);
    const { id, store } = this.#host.self;
    // It has a state of another history, and must never go on in this group.
    const mine = this.#founding;
    if (mine !== undefined && !sameInitialState(membership.initialState, mine)) return;
    const isFirst = membership.number === 1;
    if (isFirst && !isInitialMembership(this.#host.groupName, membership)) return;
    // A first set that names this store was accepted by it, or it is not that set.
    const named = memberOf(membership, id, store) !== undefined;
    if (isFirst && named && this.#agreed?.group !== membership.group) {
      if (this.#agreed === undefined && !this.#writing) this.#host.onRollbackDetected();
      return;
    }
    this.#adopt(membership);
  }

  /**
   * Those who could say what they remember of its store may be gone: the group has moved on without
   * it. It goes on there once nobody needs its votes any more (L7, R2): when the next configuration
   * is settled, or in any one behind that, for a change begins only when a quorum of the present
   * configuration holds everything from before.
   */
  #onLater(later: Membership, stepsMin: number): void {
    const known = this.#membership;
    if (known === undefined || this.#host.isAdmitted() || later.group !== known.group) return;
    if (later.number >= known.number + stepsMin) this.#adopt(later);
  }

  /** One step further, as far as that is possible now. */
  #advance(attempt: Attempt): void {
    attempt.membership ??= this.#collect(attempt.addresses);
    // What was agreed to before has the addresses that the others agreed to as well.
    if (this.#agreed?.group === attempt.membership?.group) attempt.membership = this.#agreed;
    const { membership } = attempt;
    if (membership === undefined || this.#membership !== undefined) return;
    if (this.#agreed !== undefined && this.#agreed.group !== membership.group) {
      const why = `this store agreed to form group ${this.#agreed.group} with other members`;
      attempt.reject(new BootstrapError('RSL_ALREADY_BOOTSTRAPPED', why));
      this.#attempt = undefined;
      return;
    }
    if (this.#agreed === undefined) {
      if (!this.#writing) this.#agree(membership, () => this.#advance(attempt));
      return;
    }
    attempt.accepted.add(this.#host.self.id);
    const missing = membership.members.filter((m) => !attempt.accepted.has(m.id));
    for (const { id } of missing) this.#host.send(id, { kind: 'bootstrap-request', membership });
    if (missing.length === 0) this.#adopt(membership);
  }

  /** The set with the stores of all members, once each has been met. */
  #collect(addresses: readonly PeerAddress[]): Membership | undefined {
    const { self } = this.#host;
    const stores = new Map([[self.id, self.store]]);
    for (const peer of this.#host.connectedPeers()) stores.set(peer.id, peer.store);
    const members: Member[] = [];
    for (const { id, addresses: where } of [...addresses].sort((a, b) => a.id - b.id)) {
      const store = stores.get(id);
      if (store === undefined) return undefined;
      members.push({ id, store, role: 'voter', addresses: where });
    }
    const initialState = this.#founding;
    const group = groupIdOf(this.#host.groupName, members, initialState);
    if (initialState === undefined)
      return { group, number: 1, firstSlot: 1, members, previous: [] };
    return {
      group,
      number: 1,
      firstSlot: initialState.slot + 1,
      members,
      previous: [],
      initialState,
    };
  }

  get #begun(): string {
    return `replica ${this.#host.self.id} has ${stateOf(this.#founding)}`;
  }

  #adopt(membership: Membership): void {
    if (this.#writing) return;
    this.#writing = true;
    this.#host.persist({ kind: 'configuration', membership }, () => {
      this.#writing = false;
      this.#membership = membership;
      for (const { id } of this.#host.connectedPeers())
        this.#host.send(id, { kind: 'bootstrapped', membership });
      this.#host.onBootstrapped(membership);
      const attempt = this.#attempt;
      if (attempt === undefined) return;
      const mine = attempt.membership?.group === membership.group;
      if (mine) return this.#onKnown(this.#host.self, membership);
      this.#attempt = undefined;
      this.#compare(membership, attempt.addresses).then(attempt.resolve, attempt.reject);
    });
  }

  #compare(
    membership: Membership,
    addresses: readonly PeerAddress[],
  ): Promise<'already-bootstrapped'> {
    const ids = (list: readonly { readonly id: number }[]): string =>
      list
        .map((one) => one.id)
        .sort((a, b) => a - b)
        .join(', ');
    if (ids(membership.members) === ids(addresses)) return Promise.resolve('already-bootstrapped');
    const why = `the group has members ${ids(membership.members)}, not ${ids(addresses)}`;
    return Promise.reject(new BootstrapError('RSL_ALREADY_BOOTSTRAPPED', why));
  }

  #giveUp(attempt: Attempt): void {
    const known = new Set([...this.#host.connectedPeers()].map((p) => p.id));
    known.add(this.#host.self.id);
    const missing = attempt.addresses.filter(({ id }) => !known.has(id)).map(({ id }) => id);
    const why =
      missing.length > 0
        ? `members ${missing.join(', ')} were not reached; start them, then bootstrap again`
        : 'not every member has answered; bootstrap again with the same members';
    attempt.reject(new BootstrapError('RSL_BOOTSTRAP_INCOMPLETE', why));
    this.#attempt = undefined;
  }
}

/** For people. */
const stateOf = (founding: InitialState | undefined): string =>
  founding === undefined
    ? 'an empty state'
    : `the restored state of slot ${founding.slot} (${founding.digest.slice(0, 16)}…)`;
