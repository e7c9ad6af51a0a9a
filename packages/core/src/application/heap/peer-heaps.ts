/**
 * Tracks the heaps of the other voters, from their reports. A report says how much room a voter had
 * after some slot. All replicas hold the same state, so the net growth of the local heap since that
 * slot predicts how much of the room will be left once the voter has caught up. That growth
 * includes garbage, so the local heap must be collected before the growth makes commands wait.
 */
import type { HeapNews } from '../../boundary.ts';
import type { HeapReport } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Logger } from '../../ports/logger.ts';

/** A report of a full heap counts for this long, which lets the voter restart. */
const fullReportLifetimeMs = 10_000;
/** Commands count as waiting for a voter while at most this share of its room is left. */
const waitingShare = 1 / 8;
/** Commands wait for one voter for at most this long in all, until the voter has recovered. */
const waitMsMax = 5_000;
const loggedWaitMsMin = 500;
/** A voter has recovered once it has caught up and has room, or has had room for this long. */
const recoveryMs = 60_000;
const historyLengthMax = 1_024;

interface Peer {
  report: HeapReport;
  receivedAtMs: number;
  waitedMs: number;
  /** Whether the last prediction left the voter too little room, and when one last did. */
  isShortOfRoom: boolean;
  shortOfRoomAtMs: number;
}

interface PastUsage {
  readonly slot: Slot;
  /** The lowest usage between `slot` and the next collection, which excludes the slot's garbage. */
  bytes: number;
  isCollected: boolean;
}

export class PeerHeaps {
  readonly #peers = new Map<ReplicaId, Peer>();
  readonly #logger: Logger;
  readonly #historyStepBytes: number;
  /** In the order of the slots. */
  readonly #history: PastUsage[] = [];
  #usedBytes = 0;
  #slot: Slot = 0;

  constructor(heapBytes: number, logger: Logger) {
    this.#historyStepBytes = heapBytes / historyLengthMax;
    this.#logger = logger;
  }

  onNews(id: ReplicaId, news: HeapNews, nowMs: number): void {
    const previous = this.#peers.get(id);
    if (typeof news === 'object') {
      const waits = previous ?? { waitedMs: 0, isShortOfRoom: false, shortOfRoomAtMs: nowMs };
      this.#peers.set(id, { ...waits, report: news, receivedAtMs: nowMs });
    } else if (news === 'not-a-voter' || previous?.report.isFull !== true) this.#peers.delete(id);
  }

  /** Records the local usage after `slot`. */
  onMeasured(slot: Slot, bytes: number): void {
    const history = this.#history;
    if (bytes < this.#usedBytes)
      for (const past of history) if (!past.isCollected) past.bytes = Math.min(past.bytes, bytes);
    this.#usedBytes = bytes;
    this.#slot = slot;
    const last = history.at(-1);
    if (last !== undefined && Math.abs(bytes - last.bytes) < this.#historyStepBytes) return;
    if (last?.slot === slot) history.pop();
    if (history.push({ slot, bytes, isCollected: false }) > historyLengthMax) history.shift();
  }

  /** Records the local usage after a full collection. */
  onCollected(slot: Slot, liveBytes: number): void {
    this.onMeasured(slot, liveBytes);
    for (const past of this.#history) past.isCollected = true;
  }

  /** Returns the voters whose heaps are full. */
  findFull(nowMs: number): ReplicaId[] {
    return [...this.#peers]
      .filter(([, peer]) => peer.report.isFull && nowMs - peer.receivedAtMs < fullReportLifetimeMs)
      .map(([id]) => id);
  }

  /** True if the local garbage, which is at most `garbageBytesMax`, may soon make commands wait. */
  isCollectionNeeded(garbageBytesMax: number): boolean {
    for (const { report, waitedMs } of this.#peers.values()) {
      const { roomBytes, slot } = report;
      if (roomBytes === 0 || waitedMs >= waitMsMax) continue;
      if (garbageBytesMax > roomBytes / 4 && this.#growthSince(slot) > roomBytes / 2) return true;
    }
    return false;
  }

  /** Returns the least predicted room of any voter that is worth waiting for. */
  predictRoomBytes(nowMs: number): number {
    let leastBytes = Infinity;
    for (const [id, peer] of this.#peers) {
      const { isFull, roomBytes, slot } = peer.report;
      const bytes = Math.max(0, roomBytes - this.#growthSince(slot));
      this.#countWait(id, peer, nowMs);
      peer.isShortOfRoom = !isFull && bytes <= waitingShare * roomBytes;
      if (peer.isShortOfRoom) peer.shortOfRoomAtMs = nowMs;
      else if (slot >= this.#slot || nowMs - peer.shortOfRoomAtMs >= recoveryMs) peer.waitedMs = 0;
      if (!isFull && peer.waitedMs < waitMsMax) leastBytes = Math.min(leastBytes, bytes);
    }
    return leastBytes;
  }

  #countWait(member: ReplicaId, peer: Peer, nowMs: number): void {
    if (!peer.isShortOfRoom) return;
    const previousMs = peer.waitedMs;
    peer.waitedMs += nowMs - peer.shortOfRoomAtMs;
    const hasReached = (ms: number): boolean => previousMs < ms && peer.waitedMs >= ms;
    const fields = { member, memberSlot: peer.report.slot, slot: this.#slot };
    if (hasReached(loggedWaitMsMin))
      this.#logger.warn(fields, 'commands are waiting for a voter whose heap may have no room');
    if (hasReached(waitMsMax))
      this.#logger.warn(fields, 'no longer waiting for a voter whose heap may have no room');
  }

  #growthSince(slot: Slot): number {
    if (slot >= this.#slot) return 0;
    const past = this.#history.findLast((entry) => entry.slot <= slot) ?? this.#history[0];
    return Math.max(0, this.#usedBytes - (past?.bytes ?? 0));
  }
}
