/**
 * Tracks the heaps of the other voters, from their reports. A report says how much room a voter had
 * after some slot. All replicas hold the same state, so the growth of the local heap since that
 * slot predicts how much of the room will be left once the voter has caught up.
 */
import type { HeapNews } from '../../boundary.ts';
import type { HeapReport } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';

/** A report of a full heap counts for this long, which lets the voter restart. */
const fullReportLifetimeMs = 10_000;
/** Commands wait for at most this long for a voter that executes nothing. */
const stalledWaitMsMax = 5_000;
const historyLengthMax = 1_024;

interface Peer {
  readonly report: HeapReport;
  readonly receivedAtMs: number;
  /** Since when the voter has had no predicted room, while it executed no further slot. */
  stalledSinceMs: number | undefined;
}

export class PeerHeaps {
  readonly #peers = new Map<ReplicaId, Peer>();
  readonly #historyStepBytes: number;
  /** Past values of `grownBytes`, in the order of their slots. */
  readonly #history: { readonly slot: Slot; readonly grownBytes: number }[] = [];
  #usedBytes = 0;
  #slot: Slot = 0;
  /** The sum of all increases of the local usage, which bounds the growth of the state. */
  grownBytes = 0;

  constructor(heapBytes: number) {
    this.#historyStepBytes = heapBytes / historyLengthMax;
  }

  onNews(id: ReplicaId, news: HeapNews, nowMs: number): void {
    const previous = this.#peers.get(id);
    if (typeof news === 'object') {
      const isStalled = previous?.report.slot === news.slot;
      const stalledSinceMs = isStalled ? previous.stalledSinceMs : undefined;
      this.#peers.set(id, { report: news, receivedAtMs: nowMs, stalledSinceMs });
    } else if (news === 'not-a-voter' || previous?.report.isFull !== true) this.#peers.delete(id);
  }

  /** Records the local usage after `slot`. */
  onMeasured(slot: Slot, usedBytes: number): void {
    this.grownBytes += Math.max(0, usedBytes - this.#usedBytes);
    this.#usedBytes = usedBytes;
    this.#slot = slot;
    const last = this.#history.at(-1);
    if (last !== undefined && this.grownBytes - last.grownBytes < this.#historyStepBytes) return;
    if (last?.slot === slot) this.#history.pop();
    if (this.#history.push({ slot, grownBytes: this.grownBytes }) > historyLengthMax)
      this.#history.shift();
  }

  /** Returns the voters whose heaps are full. */
  findFull(nowMs: number): ReplicaId[] {
    return [...this.#peers]
      .filter(([, peer]) => peer.report.isFull && nowMs - peer.receivedAtMs < fullReportLifetimeMs)
      .map(([id]) => id);
  }

  /** Returns the least predicted room of any voter that is worth waiting for. */
  predictRoomBytes(nowMs: number): number {
    let leastBytes = Infinity;
    for (const peer of this.#peers.values()) {
      const { isFull, roomBytes, slot } = peer.report;
      const bytes = Math.max(0, roomBytes - this.#growthSince(slot));
      peer.stalledSinceMs = bytes > 0 ? undefined : (peer.stalledSinceMs ?? nowMs);
      const isIgnored = isFull || nowMs - (peer.stalledSinceMs ?? nowMs) >= stalledWaitMsMax;
      if (!isIgnored) leastBytes = Math.min(leastBytes, bytes);
    }
    return leastBytes;
  }

  #growthSince(slot: Slot): number {
    if (slot >= this.#slot) return 0;
    const before = this.#history.findLast((entry) => entry.slot <= slot)?.grownBytes ?? 0;
    return Math.min(this.#usedBytes, this.grownBytes - before);
  }
}
