import { ensures, requires } from '@rsl/contracts';
import type { ReplicaId, Slot, SnapshotMeta, SnapshotKey } from '@rsl/core/protocol';
import type { SnapshotResponse, SnapshotMessage } from '../messages.ts';
import { SnapshotDownload } from './snapshot-download.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';
import { SourceSelector } from './source-selector.ts';
import { type FetchGoal, FetchTarget } from './fetch-target.ts';

export interface SnapshotFetcherContext {
  readonly options: SnapshotProtocolOptions;
  readonly randomBelow: (limit: number) => number;
  /** Everybody that may have something. */
  readonly peers: () => Iterable<ReplicaId>;
  /** Handed to the state machine: what a snapshot has to go beyond. */
  readonly dispatchedThrough: () => Slot;
  /** The durable ones here, the newest first. */
  readonly localSnapshots: () => readonly SnapshotMeta[];
}

type State =
  | { readonly kind: 'idle' }
  /** `chooseMs`: then one of those that have answered is chosen, or the first that does. */
  | { readonly kind: 'discovering'; readonly chooseMs: number }
  | { readonly kind: 'copying'; readonly copy: SnapshotDownload }
  /** The order is out: the protocol stands still until it is answered (R8). */
  | { readonly kind: 'installing'; readonly meta: SnapshotMeta };

/**
 * Gets this replica a snapshot that it needs.
 *
 *   idle ── behind ─▶ asking ── source chosen ─▶ copying ── committed ─▶ installing ─▶ idle
 *                       ▲                          │                         │
 *                       └── failed, given up ──────┴── unreadable ───────────┘
 *
 * It keeps to one digest for as long as anybody gives it: to begin with another one means to throw
 * away what is there. Whatever fails is tried again, later each time, up to `giveUpMs`.
 */
export class SnapshotFetcher {
  readonly #parts: SnapshotFetcherContext;
  readonly #options: SnapshotProtocolOptions;
  readonly #sources: SourceSelector;
  readonly #wish: FetchTarget;
  #state: State = { kind: 'idle' };
  /** Could not be installed: not tried again unless copied again. */
  #refused: string | undefined;
  #giver: readonly ReplicaId[] = [];
  #failures = 0;
  #requestId = 0;
  #askedMs = -Infinity;
  /** Since when nobody has given what is needed, or since when it was said that nobody has. */
  #unservedMs = Infinity;
  /** When anybody said last what it has. */
  #heardMs = -Infinity;

  constructor(parts: SnapshotFetcherContext) {
    this.#parts = parts;
    this.#options = parts.options;
    this.#sources = new SourceSelector(parts.randomBelow);
    const { giveUpMs } = parts.options;
    this.#wish = new FetchTarget({ giveUpMs, dispatchedThrough: parts.dispatchedThrough });
  }

  get state(): State['kind'] {
    return this.#state.kind;
  }

  /** Without time nothing is lost: it waits for nothing, or for what others may have some day. */
  get isIdle(): boolean {
    return (
      this.state === 'idle' ||
      (this.state === 'discovering' && this.#wish.goal?.purpose === 'store')
    );
  }

  get isInstalling(): boolean {
    return this.#state.kind === 'installing';
  }

  /** Bytes that are asked for or here, and not yet written. */
  get inFlightBytes(): number {
    return this.#state.kind === 'copying' ? this.#state.copy.inFlightBytes : 0;
  }

  // ---- what is wanted

  /** Nobody keeps slot `need` any more. */
  onBehind(neededSlot: Slot, nowMs: number, out: SnapshotOutbox): void {
    if (this.isInstalling || neededSlot <= this.#parts.dispatchedThrough()) return;
    this.#want({ neededSlot, purpose: 'state' }, nowMs, out);
  }

  /** Slot `need` is to be covered by a snapshot here; nothing is installed. Undefined: no more. */
  fetchForStore(neededSlot: Slot | undefined, nowMs: number, out: SnapshotOutbox): void {
    if (neededSlot !== undefined) {
      if (this.#state.kind === 'idle') this.#want({ neededSlot, purpose: 'store' }, nowMs, out);
    } else if (this.#wish.goal?.purpose === 'store') this.#leave(nowMs, out);
  }

  /** Nobody wants it any more. What is there stays, and is gone on with when it is wanted again. */
  #leave(nowMs: number, out: SnapshotOutbox): void {
    if (this.#state.kind === 'copying') this.#leaveCopy(this.#state.copy, nowMs, out);
    this.#rest();
  }

  #leaveCopy({ usedSources, meta }: SnapshotDownload, nowMs: number, out: SnapshotOutbox): void {
    out.request({ kind: 'suspend-copy' });
    this.#wish.onCopyStarted(meta, nowMs);
    if (this.#wish.goal?.purpose === 'store' || meta.slot > this.#parts.dispatchedThrough()) return;
    // It will never be of use.
    this.#wish.clearPartialCopy();
    for (const peer of usedSources) out.send(peer, { kind: 'done', digest: meta.digest });
  }

  #want(goal: FetchGoal, nowMs: number, out: SnapshotOutbox): void {
    this.#wish.goal = goal;
    const state = this.#state;
    if (state.kind === 'copying' && !this.#wish.isSatisfiedBy(state.copy.meta)) {
      this.#leaveCopy(state.copy, nowMs, out);
      this.#ask(0, nowMs, out);
    }
    if (state.kind !== 'idle') return;
    this.#sources.reset();
    const own = this.#parts.localSnapshots()[0];
    const isHere = own !== undefined && own.slot >= goal.neededSlot && own.digest !== this.#refused;
    if (goal.purpose === 'state' && isHere) return this.#install(own, out);
    this.#wish.resetTimeout();
    this.#unservedMs = nowMs;
    this.#ask(0, nowMs, out);
  }

  // ---- asking

  #ask(waitMs: number, nowMs: number, out: SnapshotOutbox): void {
    const chooseMs = nowMs + Math.max(waitMs, this.#options.offerWaitMs);
    this.#state = { kind: 'discovering', chooseMs };
    this.#askEverybody(nowMs, out);
  }

  #askEverybody(nowMs: number, out: SnapshotOutbox): void {
    this.#askedMs = nowMs;
    for (const peer of this.#parts.peers()) this.#askOne(peer, out);
  }

  #askOne(peer: ReplicaId, out: SnapshotOutbox): void {
    if (this.#wish.goal !== undefined) out.send(peer, { kind: 'query', ...this.#wish.goal });
  }

  #chooseIfDue(nowMs: number, out: SnapshotOutbox): void {
    if (this.#state.kind !== 'discovering' || nowMs < this.#state.chooseMs) return;
    const allPeersResponded = [...this.#parts.peers()].every((id) =>
      this.#sources.hasResponded(id),
    );
    const offer = this.#wish.chooseOffer(this.#sources, nowMs, { allPeersResponded });
    if (offer !== undefined) this.#begin(offer.meta, nowMs, out);
  }

  #begin(meta: SnapshotMeta, nowMs: number, out: SnapshotOutbox): void {
    this.#requestId += 1;
    const order = { kind: 'copy', meta, requestId: this.#requestId } as const;
    this.#state = {
      kind: 'copying',
      copy: new SnapshotDownload(order, this.#sources, this.#options, nowMs),
    };
    this.#wish.onCopyStarted(meta, nowMs);
    out.request(order);
  }

  // ---- time

  onTick(nowMs: number, out: SnapshotOutbox): void {
    const state = this.#state;
    if (state.kind === 'idle' || state.kind === 'installing') return;
    if (this.#wish.isObsolete) return this.#leave(nowMs, out);
    if (nowMs - this.#askedMs >= this.#options.queryIntervalMs) this.#askEverybody(nowMs, out);
    this.#complain(nowMs, out);
    if (state.kind === 'discovering') return this.#chooseIfDue(nowMs, out);
    if (this.#giveUp(state.copy, nowMs, out)) return;
    state.copy.onTick(nowMs, out);
  }

  /** It goes on asking for ever; whoever runs the group hears of it. */
  #complain(nowMs: number, out: SnapshotOutbox): void {
    const { goal } = this.#wish;
    if (this.#state.kind === 'copying' && !this.#state.copy.hasNoLiveSource(0, nowMs)) {
      this.#unservedMs = nowMs;
    }
    if (goal?.purpose !== 'state' || nowMs - this.#unservedMs < this.#options.giveUpMs) return;
    this.#unservedMs = nowMs;
    out.request({ kind: 'no-source', neededSlot: goal.neededSlot });
  }

  /**
   * Nobody gives this one any more, and somebody has another. What is here is not thrown away soon;
   * but where snapshots come and go fast, one may be gone before any of it was asked for.
   */
  #giveUp(copy: SnapshotDownload, nowMs: number, out: SnapshotOutbox): boolean {
    const forMs = copy.isEmpty ? 0 : this.#options.giveUpMs;
    if (!copy.hasNoLiveSource(forMs, nowMs)) return false;
    const { digest } = copy.meta;
    const other = this.#sources.bestOffer(
      (meta) => meta.digest !== digest && this.#wish.isSatisfiedBy(meta),
    );
    if (other === undefined) return false;
    out.request({ kind: 'suspend-copy' });
    for (const peer of copy.usedSources) out.send(peer, { kind: 'done', digest });
    this.#begin(other.meta, nowMs, out);
    return true;
  }

  // ---- peers

  onMessage(from: ReplicaId, word: SnapshotMessage, nowMs: number, out: SnapshotOutbox): void {
    const state = this.#state;
    if (state.kind === 'idle' || state.kind === 'installing') return;
    if (word.kind === 'offer') {
      this.#onHeard(nowMs);
      this.#sources.onOffer(from, word.snapshots, word.isLeader);
      if (state.kind === 'discovering') this.#chooseIfDue(nowMs, out);
      else state.copy.onTick(nowMs, out);
    }
    if (state.kind !== 'copying') return;
    if (word.kind !== 'chunk' && word.kind !== 'unavailable') return;
    if (word.digest !== state.copy.meta.digest) return;
    if (word.kind === 'chunk') {
      return state.copy.onChunk(from, word.offset, word.bytes, nowMs, out);
    }
    this.#sources.removeOffer(from, word.digest);
    state.copy.onSourceLost(from, nowMs, out);
  }

  /** Whoever heard from nobody cannot know that nobody has it: its time begins anew. */
  #onHeard(nowMs: number): void {
    const { queryIntervalMs, stallMs } = this.#options;
    const wasAlone = nowMs - this.#heardMs >= queryIntervalMs + stallMs;
    this.#heardMs = nowMs;
    if (!wasAlone) return;
    this.#wish.resetTimeout();
    if (this.#state.kind === 'copying') this.#state.copy.resetTimeout(nowMs);
  }

  onConnection(peer: ReplicaId, up: boolean, nowMs: number, out: SnapshotOutbox): void {
    if (!up) this.#sources.removePeer(peer);
    if (this.#state.kind === 'idle' || this.#state.kind === 'installing') return;
    if (up) return this.#askOne(peer, out);
    if (this.#state.kind === 'copying') this.#state.copy.onSourceLost(peer, nowMs, out);
  }

  // ---- the half beside the state machine

  /** What a copy has left behind before the start. */
  onPartialCopy(name: SnapshotKey | undefined): void {
    if (name !== undefined && this.#state.kind !== 'copying') this.#wish.onPartialCopy(name);
  }

  onResponse(answer: SnapshotResponse, nowMs: number, out: SnapshotOutbox): void {
    const state = this.#state;
    if (state.kind === 'installing' && answer.kind === 'install-failed') {
      return this.#onInstallFailed(state.meta, nowMs, out);
    }
    // What comes for a copy that was left is of no interest: it rests, or is listed.
    if (state.kind !== 'copying' || !('requestId' in answer)) return;
    if (answer.kind === 'read' || answer.kind === 'read-failed') return;
    if (answer.requestId !== state.copy.requestId) return;
    switch (answer.kind) {
      case 'copying':
        return state.copy.onCopyStarted(answer.bytes, nowMs, out);
      case 'written':
        return state.copy.onWritten(answer.bytes, nowMs, out);
      case 'copied':
        return this.#onCopied(state.copy, answer.meta, out);
      case 'copy-failed':
        return this.#onCopyFailed(state.copy, answer.code, nowMs, out);
    }
  }

  #onCopied(copy: SnapshotDownload, meta: SnapshotMeta, out: SnapshotOutbox): void {
    for (const peer of copy.usedSources) out.send(peer, { kind: 'done', digest: meta.digest });
    this.#giver = [...copy.usedSources];
    this.#wish.clearPartialCopy();
    this.#refused = undefined;
    const isWanted =
      this.#wish.goal?.purpose === 'state' && meta.slot > this.#parts.dispatchedThrough();
    if (isWanted) return this.#install(meta, out);
    this.#rest();
  }

  #onCopyFailed(copy: SnapshotDownload, code: string, nowMs: number, out: SnapshotOutbox): void {
    if (code !== 'RSL_SNAPSHOT_CORRUPT') {
      // The medium is full, or cannot write for now: what is there stays.
      this.#wish.onCopyStarted(copy.meta, nowMs);
      return this.#ask(this.#options.writeRetryMs, nowMs, out);
    }
    this.#wish.clearPartialCopy();
    this.#blame(copy.usedSources, nowMs, out);
  }

  #install(meta: SnapshotMeta, out: SnapshotOutbox): void {
    requires(
      () => meta.slot > this.#parts.dispatchedThrough(),
      'fetch-5 a snapshot takes the state machine forward only (P7)',
    );
    this.#state = { kind: 'installing', meta };
    out.request({ kind: 'install', meta });
  }

  /** True if this was waited for. */
  onInstalled(slot: Slot): boolean {
    if (this.#state.kind !== 'installing') return false;
    const { meta } = this.#state;
    requires(() => slot === meta.slot, 'fetch-6 what was ordered is what was installed (R8)');
    this.#rest();
    ensures(() => !this.isInstalling, 'fetch-7 an install is answered once');
    return true;
  }

  #onInstallFailed(meta: SnapshotMeta, nowMs: number, out: SnapshotOutbox): void {
    this.#refused = meta.digest;
    this.#blame(this.#giver, nowMs, out);
  }

  /** Whoever gave what is no good is asked again last, and later each time. */
  #blame(givers: Iterable<ReplicaId>, nowMs: number, out: SnapshotOutbox): void {
    for (const peer of givers) this.#sources.recordFailure(peer, 4);
    this.#failures += 1;
    const { queryIntervalMs, giveUpMs } = this.#options;
    const waitMs =
      this.#failures === 1 ? 0 : queryIntervalMs * 2 ** Math.min(this.#failures - 2, 20);
    this.#ask(Math.min(waitMs, giveUpMs), nowMs, out);
  }

  #rest(): void {
    this.#state = { kind: 'idle' };
    this.#wish.goal = undefined;
    this.#giver = [];
    this.#failures = 0;
  }
}
