/**
 * Serves local snapshots to peers, limiting concurrent reads and bytes per second. Requests beyond
 * a peer's queue limit are dropped, and the peer retries them. A download *pins* its snapshot: the
 * snapshot stays readable, and the log after it is retained.
 */
import { ensures, requires } from '@rsl/contracts';
import type { ReplicaId, Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { SnapshotResponse, PeerMessage } from '../messages.ts';
import { TokenBucket } from './token-bucket.ts';
import {
  requestsPerPeerMax,
  wireChunkBytesMax,
  type SnapshotProtocolOptions,
} from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';
import { SnapshotPins } from './snapshot-pins.ts';
import { offeredSnapshotsMax } from './snapshot-codec.ts';

type Options = Pick<
  SnapshotProtocolOptions,
  'bytesPerSecondMax' | 'noSourceMs' | 'pinMs' | 'pinsMax' | 'readsMax'
>;

type Query = Extract<PeerMessage, { readonly kind: 'query' }>;

interface ChunkRequest {
  readonly peer: ReplicaId;
  readonly digest: string;
  readonly offset: number;
  readonly bytesMax: number;
}

export interface LocalReplicaState {
  readonly isLeader: boolean;
  readonly executedThrough: Slot;
}

export class SnapshotServer {
  readonly #options: Options;
  readonly #chunkBytesMax: number;
  readonly #tokenBucket: TokenBucket;
  readonly #pins: SnapshotPins;
  /** Durable local snapshots, newest first. */
  #snapshots: readonly SnapshotMeta[] = [];
  /** Chunk requests whose reads have not started, in arrival order. */
  #queue: ChunkRequest[] = [];
  readonly #reads = new Map<number, ChunkRequest>(); // Reads in progress, by request ID.
  /** The IDs of reads in progress that the peer does not need any more. Results are discarded. */
  readonly #cancelled = new Set<number>();
  #lastRequestId = 0;
  /** The last save that this server has asked the local replica for. */
  #requestedSave = { neededSlot: 0, atMs: -Infinity };

  /** `chunkBytesMax` bounds the chunks that this replica sends, whatever size a peer requests. */
  constructor(options: Options, chunkBytesMax = wireChunkBytesMax) {
    this.#chunkBytesMax = chunkBytesMax;
    this.#options = options;
    this.#tokenBucket = new TokenBucket(options.bytesPerSecondMax);
    this.#pins = new SnapshotPins(options);
  }

  get snapshots(): readonly SnapshotMeta[] {
    return this.#snapshots;
  }

  /** The slots of the snapshots pinned by peers' downloads. The log after them must be retained. */
  get pinnedSlots(): readonly Slot[] {
    return this.#pins.snapshots.map(({ slot }) => slot);
  }

  get isIdle(): boolean {
    return this.#queue.length === 0 && this.#reads.size === 0;
  }

  onMessage(
    from: ReplicaId,
    message: PeerMessage,
    local: LocalReplicaState,
    nowMs: number,
    out: SnapshotOutbox,
  ): void {
    if (message.kind === 'query') this.#onQuery(from, message, local, nowMs, out);
    else if (message.kind === 'get') this.#onGet({ ...message, peer: from }, nowMs, out);
    else if (message.kind === 'done') this.#onDone(from, message.digest, nowMs, out);
  }

  /**
   * Replies with the available snapshots. If the peer needs a newer snapshot to catch up, also asks
   * this replica to save one.
   */
  #onQuery(
    from: ReplicaId,
    request: Query,
    local: LocalReplicaState,
    nowMs: number,
    out: SnapshotOutbox,
  ): void {
    const { neededSlot } = request;
    const { executedThrough, isLeader } = local;
    out.send(from, { kind: 'offer', snapshots: this.#offeredSnapshots, isLeader });
    if (request.purpose === 'store' || executedThrough < neededSlot) return;
    const newestSlot = this.#offeredSnapshots[0]?.slot ?? -1;
    if (newestSlot >= neededSlot) return;
    const last = this.#requestedSave;
    if (newestSlot < last.neededSlot && nowMs - last.atMs < this.#options.noSourceMs) return;
    this.#requestedSave = { neededSlot, atMs: nowMs };
    out.sendToApplication({ kind: 'save-needed', neededSlot });
  }

  onConnection(peer: ReplicaId, up: boolean, nowMs: number, out: SnapshotOutbox): void {
    if (!up) this.#cancel((request) => request.peer === peer);
    if (!up) this.#pins.resetProgress(peer);
    this.#startReads(nowMs, out);
  }

  onTick(nowMs: number, out: SnapshotOutbox): void {
    this.#releaseUnusedSnapshots(nowMs, out);
    this.#startReads(nowMs, out);
  }

  /**
   * Unpins all snapshots but the newest, so that their files can be freed and the log truncated. A
   * peer that was downloading an older snapshot has to start again.
   */
  releaseOlderSnapshots(out: SnapshotOutbox): void {
    for (const { digest } of this.#pins.snapshots) {
      if (digest === this.#snapshots[0]?.digest) continue;
      this.#cancel((request) => request.digest === digest);
      if (this.#pins.drop(digest)) out.sendToApplication({ kind: 'release', digest });
    }
  }

  /**
   * The snapshots to offer to peers. Includes deleted snapshots that are still open, so that peers
   * can finish downloading them.
   */
  get #offeredSnapshots(): readonly SnapshotMeta[] {
    const digests = new Set(this.#snapshots.map(({ digest }) => digest));
    const deleted = this.#pins.snapshots.filter(({ digest }) => !digests.has(digest));
    return [...deleted, ...this.#snapshots]
      .slice(0, offeredSnapshotsMax)
      .sort((a, b) => b.slot - a.slot);
  }

  #metaOf(digest: string): SnapshotMeta | undefined {
    return [...this.#snapshots, ...this.#pins.snapshots].find((meta) => meta.digest === digest);
  }

  #onGet(request: ChunkRequest, nowMs: number, out: SnapshotOutbox): void {
    const { bytesMax, digest, offset, peer } = request;
    const meta = this.#metaOf(digest);
    if (meta === undefined) return out.send(peer, { kind: 'unavailable', digest });
    if (offset >= meta.bytes || bytesMax === 0) return;
    const bytes = Math.min(bytesMax, this.#chunkBytesMax, meta.bytes - offset);
    const pending = [...this.#queue, ...this.#reads.values()].filter(
      (other) => other.peer === peer,
    );
    const isDuplicate = pending.some((other) => other.offset === offset && other.digest === digest);
    if (isDuplicate || pending.length >= requestsPerPeerMax) return;
    if (!this.#pins.tryPin(peer, meta, offset + bytes, nowMs)) {
      return out.send(peer, { kind: 'unavailable', digest });
    }
    this.#queue.push({ peer, digest, offset, bytesMax: bytes });
    this.#releaseUnusedSnapshots(nowMs, out);
    this.#startReads(nowMs, out);
  }

  #onDone(from: ReplicaId, digest: string, nowMs: number, out: SnapshotOutbox): void {
    this.#cancel((request) => request.peer === from && request.digest === digest);
    this.#pins.unpin(from, digest);
    this.#releaseUnusedSnapshots(nowMs, out);
    this.#startReads(nowMs, out);
  }

  onResponse(response: SnapshotResponse, nowMs: number, out: SnapshotOutbox): void {
    if (response.kind === 'snapshots') this.#snapshots = response.snapshots;
    if (response.kind !== 'read' && response.kind !== 'read-failed') return;
    const request = this.#reads.get(response.requestId);
    requires(() => request !== undefined, 'serve-2: a read is answered once');
    if (request === undefined) return;
    this.#reads.delete(response.requestId);
    const isCancelled = this.#cancelled.delete(response.requestId);
    const { digest, offset, peer } = request;
    if (response.kind === 'read-failed') this.#onReadFailed(request, isCancelled, out);
    else if (!isCancelled) out.send(peer, { kind: 'chunk', digest, offset, bytes: response.bytes });
    this.#startReads(nowMs, out);
  }

  /** Notifies all peers that are waiting for this snapshot, so that they can download elsewhere. */
  #onReadFailed({ digest, peer }: ChunkRequest, isCancelled: boolean, out: SnapshotOutbox): void {
    const peers = new Set(isCancelled ? [] : [peer]);
    for (const request of this.#queue) if (request.digest === digest) peers.add(request.peer);
    for (const [requestId, request] of this.#reads) {
      if (request.digest === digest && !this.#cancelled.has(requestId)) peers.add(request.peer);
    }
    for (const id of peers) out.send(id, { kind: 'unavailable', digest });
    this.#cancel((request) => request.digest === digest);
    if (this.#pins.drop(digest)) out.sendToApplication({ kind: 'release', digest });
  }

  #startReads(nowMs: number, out: SnapshotOutbox): void {
    while (this.#reads.size < this.#options.readsMax) {
      const [request] = this.#queue;
      if (request === undefined || !this.#tokenBucket.tryConsume(request.bytesMax, nowMs)) break;
      this.#queue.shift();
      this.#lastRequestId += 1;
      this.#reads.set(this.#lastRequestId, request);
      const { bytesMax, digest, offset } = request;
      out.sendToApplication({
        kind: 'read',
        digest,
        offset,
        bytesMax,
        requestId: this.#lastRequestId,
      });
    }
    ensures(
      () => this.#reads.size <= this.#options.readsMax,
      'serve-3: at most readsMax chunks are read at a time',
    );
  }

  #cancel(matches: (request: ChunkRequest) => boolean): void {
    this.#queue = this.#queue.filter((request) => !matches(request));
    for (const [id, request] of this.#reads) if (matches(request)) this.#cancelled.add(id);
  }

  #releaseUnusedSnapshots(nowMs: number, out: SnapshotOutbox): void {
    for (const digest of this.#pins.sweep(nowMs)) {
      this.#cancel((request) => request.digest === digest);
      out.sendToApplication({ kind: 'release', digest });
    }
  }
}
