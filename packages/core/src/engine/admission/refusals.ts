/**
 * Both sides of a refusal. `SentRefusals` tells peers that they are not admitted, and logs that.
 * `ReceivedRefusals` turns such notices into this replica's `not-admitted` alarm.
 */
import type { Alarm } from '../../api.ts';
import type { RefusalReason } from '../../codec/engine-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { EngineContext } from '../engine-context.ts';

const noticeIntervalMs = 1_000;
const logIntervalMs = 60_000;
/** Bounds the memory that strangers can use, and the log lines in one `logIntervalMs`. */
const loggedPeersMax = 32;
/** A refused replica keeps asking, so a refusal that is not repeated for this long has ended. */
const refusalTtlMs = 10_000;

const add = 'members.add (rsl-server: members add)';

const adviceForOperator: Readonly<Record<RefusalReason, string>> = {
  'not-first-member': `it is not a member; to admit it, add it with ${add}`,
  'not-member': `it is not a member; to admit it, add it with ${add}`,
  'other-group':
    'it claims that two groups have the same name; check the addresses and data of both',
  removed: 'it was removed from the group; stop it, or add it again',
  'not-listed': 'this replica has no group yet, and its `peers` or `members` do not list that one',
};

export class SentRefusals {
  readonly #context: Pick<EngineContext, 'clock' | 'logger' | 'send'>;
  /** Has entries only for connected peers. */
  readonly #notifiedAtMs = new Map<ReplicaId, number>();
  /** The connected peers that have named another group. Some of their frames name no group. */
  readonly #inOtherGroup = new Set<ReplicaId>();
  readonly #logged = new Set<string>();
  #loggedSinceMs = -Infinity;

  constructor(context: Pick<EngineContext, 'clock' | 'logger' | 'send'>) {
    this.#context = context;
  }

  refuse(peer: ReplicaId, cause: RefusalReason): void {
    const nowMs = this.#context.clock.nowMs();
    if (cause === 'other-group') this.#inOtherGroup.add(peer);
    const reason = this.#inOtherGroup.has(peer) ? 'other-group' : cause;
    if (nowMs - (this.#notifiedAtMs.get(peer) ?? -Infinity) < noticeIntervalMs) return;
    this.#notifiedAtMs.set(peer, nowMs);
    this.#context.send(peer, { kind: 'not-admitted', reason });
    if (nowMs - this.#loggedSinceMs >= logIntervalMs) {
      this.#loggedSinceMs = nowMs;
      this.#logged.clear();
    }
    const key = `${peer} ${reason}`;
    if (this.#logged.has(key) || this.#logged.size >= loggedPeersMax) return;
    this.#logged.add(key);
    const advice = adviceForOperator[reason];
    const fields = { event: 'peer-refused', peer, reason };
    this.#context.logger.warn(fields, `refused replica ${peer}: ${advice}`);
  }

  onDisconnected(peer: ReplicaId): void {
    this.#notifiedAtMs.delete(peer);
    this.#inOtherGroup.delete(peer);
  }
}

export class ReceivedRefusals {
  readonly #self: ReplicaId;
  /** Only trusted peers are recorded, which bounds both collections. */
  readonly #refusals = new Map<ReplicaId, { reason: RefusalReason; atMs: number }>();
  readonly #admitting = new Set<ReplicaId>();

  constructor(self: ReplicaId) {
    this.#self = self;
  }

  onRefused(peer: ReplicaId, reason: RefusalReason, atMs: number): void {
    this.#admitting.delete(peer);
    this.#refusals.set(peer, { reason, atMs });
  }

  /** Called for a message that the peer sends only to replicas that it admits. */
  onAdmitted(peer: ReplicaId): void {
    this.#refusals.delete(peer);
    this.#admitting.add(peer);
  }

  onDisconnected(peer: ReplicaId): void {
    this.#admitting.delete(peer);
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
          'mistake, stop its members, move their data away, and start them with the members of ' +
          'the other group. If they are unrelated, correct their addresses';
        return { kind: 'other-group', member, message };
      });
    const first = refusals.find(([, { reason }]) => reason !== 'other-group');
    // A single member that lags refuses a new member too, so one that admits it is enough.
    if (first === undefined || this.#admitting.size > 0) return alarms;
    const [peer, { reason }] = first;
    // `member` is the replica whose list or membership the operator must change.
    const member = reason === 'not-listed' ? peer : this.#self;
    return [...alarms, { kind: 'not-admitted', member, message: this.#describe(peer, reason) }];
  }

  #describe(peer: ReplicaId, reason: RefusalReason): string {
    if (reason === 'not-listed') {
      const problem = `replica ${peer} has no group yet, and does not admit this replica`;
      return `${problem}; list replica ${this.#self} in its \`peers\` or \`members\``;
    }
    const problem = reason === 'removed' ? 'was removed from the group' : 'is not a member';
    const advice = `on a member, add replica ${this.#self} with ${add}`;
    return `this replica ${problem}, so replica ${peer} does not let it read or write; ${advice}`;
  }
}
