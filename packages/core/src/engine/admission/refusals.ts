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
  removed: 'it was removed from the group; stop it, or add it again',
  'not-listed': 'this replica has no group yet, and its `peers` or `members` do not list that one',
};

export class SentRefusals {
  readonly #context: Pick<EngineContext, 'clock' | 'logger' | 'send'>;
  /** Has entries only for connected peers. */
  readonly #notifiedAtMs = new Map<ReplicaId, number>();
  readonly #logged = new Set<ReplicaId>();
  #loggedSinceMs = -Infinity;

  constructor(context: Pick<EngineContext, 'clock' | 'logger' | 'send'>) {
    this.#context = context;
  }

  /** `claimsOtherGroup` is true if the peer's frame named another group of the same name. */
  refuse(peer: ReplicaId, reason: RefusalReason, claimsOtherGroup: boolean): void {
    const nowMs = this.#context.clock.nowMs();
    if (nowMs - (this.#notifiedAtMs.get(peer) ?? -Infinity) < noticeIntervalMs) return;
    this.#notifiedAtMs.set(peer, nowMs);
    this.#context.send(peer, { kind: 'not-admitted', reason });
    if (nowMs - this.#loggedSinceMs >= logIntervalMs) {
      this.#loggedSinceMs = nowMs;
      this.#logged.clear();
    }
    if (this.#logged.has(peer) || this.#logged.size >= loggedPeersMax) return;
    this.#logged.add(peer);
    const advice = claimsOtherGroup
      ? 'it claims that two groups have the same name; check the addresses and the data of both'
      : adviceForOperator[reason];
    const fields = { event: 'peer-refused', peer, reason };
    this.#context.logger.warn(fields, `refused replica ${peer}: ${advice}`);
  }

  onDisconnected(peer: ReplicaId): void {
    this.#notifiedAtMs.delete(peer);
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

  expire(nowMs: number): void {
    for (const [peer, { atMs }] of this.#refusals)
      if (nowMs - atMs >= refusalTtlMs) this.#refusals.delete(peer);
  }

  reasonOf(peer: ReplicaId): RefusalReason | undefined {
    return this.#refusals.get(peer)?.reason;
  }

  /** A single member that lags refuses a new member too, so one that admits it is enough. */
  get alarm(): Alarm | undefined {
    const [first] = this.#refusals;
    if (first === undefined || this.#admitting.size > 0) return undefined;
    const [peer, { reason }] = first;
    return { kind: 'not-admitted', member: this.#self, message: this.#describe(peer, reason) };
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
