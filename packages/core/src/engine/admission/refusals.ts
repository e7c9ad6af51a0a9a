/**
 * Sends and receives *refusals*, which tell a peer that it is not admitted (has no access to the
 * group). `SentRefusals` sends and logs them. `ReceivedRefusals` turns them into alarms.
 */
import type { Alarm } from '../../ports/alarm.ts';
import type { RefusalReason } from '../../codec/engine-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { SendEngineMessage } from '../forwarding.ts';

const resendIntervalMs = 1_000;
const logIntervalMs = 60_000;
/** The most refusals to log per `logIntervalMs`. Also bounds the memory used to track them. */
const loggedRefusalsMax = 32;
/** A refusal expires after this long. A replica that is still refused keeps receiving new ones. */
const refusalTtlMs = 10_000;

const membersAddHint = 'members.add or `rsl members add`';

const adviceForOperator: Readonly<Record<RefusalReason, string>> = {
  // The group is still in its first configuration, and the peer is not a member of it.
  'not-initial-member': `it is not a member; to admit it, add it with ${membersAddHint}`,
  'not-member': `it is not a member; to admit it, add it with ${membersAddHint}`,
  'other-group':
    'it claims to be in another group with the same name; check the addresses and data of both',
  removed: 'it was removed from the group; stop it, or add it again',
  'not-listed': 'it is not in the `peers` or `members` of this replica, which has no group yet',
};

interface SentRefusalsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly send: SendEngineMessage;
}

export class SentRefusals {
  readonly #deps: SentRefusalsDeps;
  /** When each connected peer was last sent a refusal. */
  readonly #sentAtMs = new Map<ReplicaId, number>();
  /**
   * The connected peers that have sent a frame with another group's ID. They are remembered because
   * not every frame carries a group ID.
   */
  readonly #inOtherGroup = new Set<ReplicaId>();
  readonly #loggedRefusals = new Set<string>();
  #logIntervalStartMs = -Infinity;

  constructor(deps: SentRefusalsDeps) {
    this.#deps = deps;
  }

  refuse(peer: ReplicaId, givenReason: RefusalReason): void {
    const nowMs = this.#deps.clock.nowMs();
    if (givenReason === 'other-group') this.#inOtherGroup.add(peer);
    const reason = this.#inOtherGroup.has(peer) ? 'other-group' : givenReason;
    if (nowMs - (this.#sentAtMs.get(peer) ?? -Infinity) < resendIntervalMs) return;
    this.#sentAtMs.set(peer, nowMs);
    this.#deps.send(peer, { kind: 'not-admitted', reason });
    if (nowMs - this.#logIntervalStartMs >= logIntervalMs) {
      this.#logIntervalStartMs = nowMs;
      this.#loggedRefusals.clear();
    }
    const key = `${peer} ${reason}`;
    if (this.#loggedRefusals.has(key) || this.#loggedRefusals.size >= loggedRefusalsMax) return;
    this.#loggedRefusals.add(key);
    const advice = adviceForOperator[reason];
    const fields = { event: 'peer-refused', peer, reason };
    this.#deps.logger.warn(fields, `refused replica ${peer}: ${advice}`);
  }

  onDisconnected(peer: ReplicaId): void {
    this.#sentAtMs.delete(peer);
    this.#inOtherGroup.delete(peer);
  }
}

export class ReceivedRefusals {
  readonly #self: ReplicaId;
  /** The latest refusal from each peer. */
  readonly #refusals = new Map<ReplicaId, { reason: RefusalReason; atMs: number }>();
  readonly #admittingPeers = new Set<ReplicaId>();

  constructor(self: ReplicaId) {
    this.#self = self;
  }

  onRefused(peer: ReplicaId, reason: RefusalReason, atMs: number): void {
    this.#admittingPeers.delete(peer);
    this.#refusals.set(peer, { reason, atMs });
  }

  /** Called when a message from `peer` shows that the peer admits this replica. */
  onAdmitted(peer: ReplicaId): void {
    this.#refusals.delete(peer);
    this.#admittingPeers.add(peer);
  }

  onDisconnected(peer: ReplicaId): void {
    this.#admittingPeers.delete(peer);
  }

  forget(peer: ReplicaId): void {
    this.#refusals.delete(peer);
  }

  expire(nowMs: number): void {
    for (const [peer, { atMs }] of this.#refusals)
      if (nowMs - atMs >= refusalTtlMs) this.#refusals.delete(peer);
  }

  reasonOf(peer: ReplicaId): RefusalReason | undefined {
    return this.#refusals.get(peer)?.reason;
  }

  get alarms(): readonly Alarm[] {
    const refusals = [...this.#refusals];
    const alarms = refusals
      .filter(([, { reason }]) => reason === 'other-group')
      .map(([member]): Alarm => {
        const message =
          `two groups have the same name: replica ${member} belongs to another group than this ` +
          'replica. They share no data, and clients may reach either. If one was created by ' +
          'mistake, stop its members, move their data away, and start them with the member list ' +
          'of the other group, which discards every command that the mistaken group ' +
          'acknowledged. If they are unrelated, correct their addresses';
        return { kind: 'other-group', member, message };
      });
    const notAdmittedRefusal = refusals.find(([, { reason }]) => reason !== 'other-group');
    // Raise no `not-admitted` alarm if any peer admits this replica. The refusal may come from a
    // lagging member that has not yet learned that this replica was added.
    if (notAdmittedRefusal === undefined || this.#admittingPeers.size > 0) return alarms;
    const [peer, { reason }] = notAdmittedRefusal;
    // `member` is the replica that needs attention: a peer whose options omit this replica, or else
    // this replica, which must be added to the group.
    const member = reason === 'not-listed' ? peer : this.#self;
    return [...alarms, { kind: 'not-admitted', member, message: this.#describe(peer, reason) }];
  }

  #describe(peer: ReplicaId, reason: RefusalReason): string {
    if (reason === 'not-listed') {
      const problem = `replica ${peer} has no group yet, and does not admit this replica`;
      return `${problem}; list replica ${this.#self} in its \`peers\` or \`members\``;
    }
    const problem = reason === 'removed' ? 'was removed from the group' : 'is not a member';
    const advice = `on a member, add replica ${this.#self} with ${membersAddHint}`;
    return `this replica ${problem}, so replica ${peer} does not let it read or write; ${advice}`;
  }
}
