/**
 * Finds out which of this replica's slots are *confirmed*: a quorum of voters has durably recorded
 * the same running checksums through them. Those voters refuse any replay with other outcomes, so
 * no quorum can outvote a confirmed result.
 */
import type { ConfirmReply } from '../../codec/agreement-codec.ts';
import type { ChecksumHistory } from '../../codec/checksum-history.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import { quorumSizeOf } from '../../paxos/quorum.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { OutcomeWriter } from '../outcome-writer.ts';

interface ConfirmationsDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'contactWith' | 'requestIfDue'>;
  readonly outcomeWriter: Pick<OutcomeWriter, 'recordedThrough' | 'recordThrough'>;
}

/** What a connected peer has reported, and how that compares with this replica. */
interface Peer {
  checksums: ChecksumHistory | undefined;
  recordedThrough: Slot;
  equalThrough: Slot;
  /** True once a slot after `equalThrough` is known to differ. */
  differs: boolean;
  /** The last slot that both sides had at the last comparison. */
  comparedAt: Slot;
  askedThrough: Slot;
  askedAtMs: number;
  /** A reply has kilobytes, so only one is requested at a time, which spares a slow link. */
  isReplyAwaited: boolean;
}

export type PeerComparison = Readonly<Pick<Peer, 'differs' | 'equalThrough'>>;

const notCompared = { equalThrough: 0, differs: false, comparedAt: -1 };

export class Confirmations {
  readonly #deps: ConfirmationsDeps;
  readonly #peers = new Map<ReplicaId, Peer>();
  /** Where this replica's checksums started at the last comparison. */
  #ownStart: Slot = 0;

  constructor(deps: ConfirmationsDeps) {
    this.#deps = deps;
  }

  /** Call when the peer connects or disconnects, because it may restart with another state. */
  forget(id: ReplicaId): void {
    this.#peers.delete(id);
  }

  record(id: ReplicaId, report: Omit<ConfirmReply, 'kind'>): void {
    const { checksums, recordedThrough } = report;
    const peer = this.#peerOf(id);
    const known = peer.checksums ?? checksums;
    if (checksums.from < known.from) return;
    if (checksums.from > known.from) Object.assign(peer, notCompared);
    if (checksums.through >= known.through) peer.checksums = checksums;
    peer.recordedThrough = Math.max(peer.recordedThrough, recordedThrough);
  }

  onReply(id: ReplicaId, reply: ConfirmReply): void {
    this.record(id, reply);
    this.#peerOf(id).isReplyAwaited = false;
  }

  /** Compares this replica with what the peer has last reported. */
  compareWith(id: ReplicaId): PeerComparison {
    const own = this.#deps.application.progress.checksums;
    if (own.from !== this.#ownStart) {
      // A snapshot has replaced the state to which the earlier results apply.
      this.#ownStart = own.from;
      for (const peer of this.#peers.values()) Object.assign(peer, notCompared);
    }
    const peer = this.#peers.get(id);
    if (peer?.checksums === undefined) return notCompared;
    const through = Math.min(own.through, peer.checksums.through);
    if (peer.differs || through === peer.comparedAt) return peer;
    peer.comparedAt = through;
    const comparison = own.compare(peer.checksums);
    peer.equalThrough = Math.max(peer.equalThrough, comparison?.equalThrough ?? 0);
    peer.differs = comparison?.difference !== undefined;
    return peer;
  }

  /** The last slot through which replica `id` has recorded the outcomes that this replica has. */
  confirmedBy(id: ReplicaId): Slot {
    const { outcomeWriter, self } = this.#deps;
    if (id === self) return outcomeWriter.recordedThrough;
    return Math.min(this.compareWith(id).equalThrough, this.#peers.get(id)?.recordedThrough ?? 0);
  }

  /** The last slot that a majority of `voters` has confirmed. Only `counts` are considered. */
  confirmedThrough(voters: readonly ReplicaId[], counts: (id: ReplicaId) => boolean): Slot {
    const slots = voters.map((id) => (counts(id) ? this.confirmedBy(id) : 0));
    return slots.sort((a, b) => b - a)[quorumSizeOf(voters.length) - 1] ?? 0;
  }

  /** Asks replica `id` to confirm `slot`. Call it in every turn while that matters. */
  request(id: ReplicaId, slot: Slot): void {
    const { clock, outcomeWriter, poller, self, send, timings } = this.#deps;
    if (id === self) return outcomeWriter.recordThrough(slot);
    const { reply, roundTripMs = 0 } = poller.contactWith(id) ?? {};
    if (reply === undefined || this.confirmedBy(id) >= slot) return;
    const [peer, nowMs] = [this.#peerOf(id), clock.nowMs()];
    // An earlier RSL version sends its checksums only with its status.
    if (reply.agreement === undefined)
      return poller.requestIfDue(nowMs, (other) => (other === id ? timings.tickMs : Infinity));
    const isNew = slot > peer.askedThrough && !peer.isReplyAwaited;
    if (!isNew && nowMs - peer.askedAtMs < timings.heartbeatMs + 2 * roundTripMs) return;
    peer.isReplyAwaited = true;
    peer.askedThrough = Math.max(peer.askedThrough, slot);
    peer.askedAtMs = nowMs;
    send(id, { kind: 'confirm-request', through: slot });
  }

  #peerOf(id: ReplicaId): Peer {
    let peer = this.#peers.get(id);
    if (peer !== undefined) return peer;
    const notAsked = { askedThrough: 0, askedAtMs: -Infinity, isReplyAwaited: false };
    peer = { checksums: undefined, recordedThrough: 0, ...notCompared, ...notAsked };
    this.#peers.set(id, peer);
    return peer;
  }
}
