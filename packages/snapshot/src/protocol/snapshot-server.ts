import { ensures, requires } from '@rsl/contracts';
import type { ReplicaId, Slot, SnapshotMeta } from '@rsl/core/protocol';
import type { SnapshotResponse, SnapshotMessage } from '../messages.ts';
import { TokenBucket } from './token-bucket.ts';
import { wireChunkBytesMax, type SnapshotProtocolOptions } from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';
import { SnapshotPins } from './snapshot-pins.ts';
import { offeredSnapshotsMax } from './snapshot-codec.ts';

type Options = Pick<
  SnapshotProtocolOptions,
  'requestsPerPeerMax' | 'bytesPerSecondMax' | 'giveUpMs' | 'pinMs' | 'pinsMax' | 'readsMax'
>;

type Asking = Extract<SnapshotMessage, { readonly kind: 'query' }>;

/** A piece that a peer waits for. */
interface Ask {
  readonly peer: ReplicaId;
  readonly digest: string;
  readonly offset: number;
  readonly bytesMax: number;
}

/** How things stand with this replica. */
export interface LocalReplicaState {
  readonly isLeader: boolean;
  readonly executedThrough: Slot;
}

/**
 * Gives peers the snapshots that are here: so many reads at a time, so many bytes per second. What
 * is asked for beyond is dropped; whoever asked asks again.
 */
export class SnapshotServer {
  readonly #options: Options;
  readonly #allowance: TokenBucket;
  readonly #pins: SnapshotPins;
  /** The durable ones, the newest first. */
  #listed: readonly SnapshotMeta[] = [];
  /** In the order in which they came. */
  #waiting: Ask[] = [];
  readonly #reading = new Map<number, Ask>();
  /** Their peer is not reached any more: the answers are nobody's. */
  readonly #orphans = new Set<number>();
  #requestId = 0;
  /** When one was ordered that nobody has. */
  #wantedMs = -Infinity;

  constructor(options: Options) {
    this.#options = options;
    this.#allowance = new TokenBucket(options.bytesPerSecondMax);
    this.#pins = new SnapshotPins(options);
  }

  get snapshots(): readonly SnapshotMeta[] {
    return this.#listed;
  }

  /** Slots of the snapshots behind which the log stays. */
  get pinnedSlots(): readonly Slot[] {
    return this.#pins.slots;
  }

  /** Nobody waits for anything. */
  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#reading.size === 0;
  }

  // ---- peers

  onMessage(
    from: ReplicaId,
    word: SnapshotMessage,
    here: LocalReplicaState,
    nowMs: number,
    out: SnapshotOutbox,
  ): void {
    if (word.kind === 'query') this.#onAsk(from, word, here, nowMs, out);
    else if (word.kind === 'get') this.#onGet({ ...word, peer: from }, nowMs, out);
    else if (word.kind === 'done') this.#onDone(from, word.digest, nowMs, out);
  }

  /** Whoever cuts its log has what it cut: one that is missing was lost, there or here (S6). */
  #onAsk(
    from: ReplicaId,
    ask: Asking,
    here: LocalReplicaState,
    nowMs: number,
    out: SnapshotOutbox,
  ): void {
    const { neededSlot } = ask;
    const { executedThrough, isLeader } = here;
    out.send(from, { kind: 'offer', snapshots: this.#offered, isLeader });
    if (ask.purpose === 'store' || executedThrough < neededSlot) return;
    if (this.#offered.some(({ slot }) => slot >= neededSlot)) return;
    if (nowMs - this.#wantedMs < this.#options.giveUpMs) return;
    this.#wantedMs = nowMs;
    out.request({ kind: 'save-needed', neededSlot });
  }

  onConnection(peer: ReplicaId, up: boolean, nowMs: number, out: SnapshotOutbox): void {
    if (!up) this.#forget((ask) => ask.peer === peer);
    this.#pump(nowMs, out);
  }

  onTick(nowMs: number, out: SnapshotOutbox): void {
    this.#sweep(nowMs, out);
    this.#pump(nowMs, out);
  }

  /** Also those that are not listed any more and that somebody reads: it must not start over. */
  get #offered(): readonly SnapshotMeta[] {
    const digests = new Set(this.#listed.map(({ digest }) => digest));
    const others = this.#pins.openSnapshots.filter(({ digest }) => !digests.has(digest));
    return [...others, ...this.#listed]
      .slice(0, offeredSnapshotsMax)
      .sort((a, b) => b.slot - a.slot);
  }

  #metaOf(digest: string): SnapshotMeta | undefined {
    return this.#listed.find((meta) => meta.digest === digest) ?? this.#pins.metaOf(digest);
  }

  #onGet(ask: Ask, nowMs: number, out: SnapshotOutbox): void {
    const { bytesMax, digest, offset, peer } = ask;
    const meta = this.#metaOf(digest);
    if (meta === undefined) return out.send(peer, { kind: 'unavailable', digest });
    if (offset >= meta.bytes || bytesMax === 0) return;
    const bytes = Math.min(bytesMax, wireChunkBytesMax, meta.bytes - offset);
    const open = [...this.#waiting, ...this.#reading.values()].filter((a) => a.peer === peer);
    const isKnown = open.some((a) => a.offset === offset && a.digest === digest);
    if (isKnown || open.length >= this.#options.requestsPerPeerMax) return;
    if (!this.#pins.tryPin(peer, meta, offset + bytes, nowMs)) {
      return out.send(peer, { kind: 'unavailable', digest });
    }
    this.#waiting.push({ peer, digest, offset, bytesMax: bytes });
    this.#sweep(nowMs, out);
    this.#pump(nowMs, out);
  }

  #onDone(from: ReplicaId, digest: string, nowMs: number, out: SnapshotOutbox): void {
    this.#forget((ask) => ask.peer === from && ask.digest === digest);
    this.#pins.markDone(from, digest, nowMs);
    this.#sweep(nowMs, out);
    this.#pump(nowMs, out);
  }

  // ---- the half beside the state machine

  onResponse(answer: SnapshotResponse, nowMs: number, out: SnapshotOutbox): void {
    if (answer.kind === 'snapshots') this.#listed = answer.snapshots;
    if (answer.kind !== 'read' && answer.kind !== 'read-failed') return;
    const ask = this.#reading.get(answer.requestId);
    requires(() => ask !== undefined, 'serve-2 a read is answered once');
    if (ask === undefined) return;
    this.#reading.delete(answer.requestId);
    const isOrphan = this.#orphans.delete(answer.requestId);
    const { digest, offset, peer } = ask;
    if (answer.kind === 'read-failed') this.#onUnreadable(ask, isOrphan, out);
    else if (!isOrphan) out.send(peer, { kind: 'chunk', digest, offset, bytes: answer.bytes });
    this.#pump(nowMs, out);
  }

  /** Whoever waits for it is told at once: it may get it elsewhere. */
  #onUnreadable({ digest, peer }: Ask, isOrphan: boolean, out: SnapshotOutbox): void {
    const peers = new Set(isOrphan ? [] : [peer]);
    for (const ask of this.#waiting) if (ask.digest === digest) peers.add(ask.peer);
    for (const [requestId, ask] of this.#reading) {
      if (ask.digest === digest && !this.#orphans.has(requestId)) peers.add(ask.peer);
    }
    for (const each of peers) out.send(each, { kind: 'unavailable', digest });
    this.#forget((ask) => ask.digest === digest);
    if (this.#pins.drop(digest)) out.request({ kind: 'release', digest });
  }

  // ---- what waits

  #pump(nowMs: number, out: SnapshotOutbox): void {
    while (this.#reading.size < this.#options.readsMax) {
      const [ask] = this.#waiting;
      if (ask === undefined || !this.#allowance.tryConsume(ask.bytesMax, nowMs)) break;
      this.#waiting.shift();
      this.#requestId += 1;
      this.#reading.set(this.#requestId, ask);
      const { bytesMax, digest, offset } = ask;
      out.request({ kind: 'read', digest, offset, bytesMax, requestId: this.#requestId });
    }
    ensures(
      () => this.#reading.size <= this.#options.readsMax,
      'serve-3 a bounded number of chunks is read at a time',
    );
  }

  #forget(isGone: (ask: Ask) => boolean): void {
    this.#waiting = this.#waiting.filter((ask) => !isGone(ask));
    for (const [requestId, ask] of this.#reading) if (isGone(ask)) this.#orphans.add(requestId);
  }

  #sweep(nowMs: number, out: SnapshotOutbox): void {
    for (const digest of this.#pins.sweep(nowMs)) {
      this.#forget((ask) => ask.digest === digest);
      out.request({ kind: 'release', digest });
    }
  }
}
