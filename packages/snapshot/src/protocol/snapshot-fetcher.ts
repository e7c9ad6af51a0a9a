/**
 * Copies a snapshot from peers, which are called *sources*. A fetch has one of two purposes:
 * - An `install` fetch loads the snapshot, because peers have truncated slots that this replica
 *   needs, because its own log has no room for them, or because it has executed nothing yet.
 * - A `store` fetch only saves the snapshot to disk, for example on a leader that is configured not
 *   to create its own snapshots.
 *
 *   idle ── needed ─▶ discovering ── source chosen ─▶ copying ── completed ─▶ installing ─▶ idle
 *                          ▲                             │                        │
 *                          └── copy failed or obsolete ──┴──── install failed ────┘
 *
 * The fetcher stays with one snapshot while any peer serves it, because switching discards the
 * partial copy. Failures are retried indefinitely, with exponential backoff.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import type { ReplicaId, Slot } from '@rsl/core';
import type { LinkView, SnapshotKey, SnapshotMeta } from '@rsl/core/protocol';
import type { SnapshotResponse, PeerMessage } from '../messages.ts';
import { SnapshotDownload } from './snapshot-download.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';
import { SourceSelector } from './source-selector.ts';
import { type FetchGoal, FetchTarget } from './fetch-target.ts';

/** Serving a bad snapshot counts as this many failures when peers are ranked as sources. */
const badSnapshotPenalty = 4;
/** A replica has caught up if it lags by at most this long. Under load, it always lags a little. */
const caughtUpLagMs = 1_000;

export interface SnapshotFetcherContext {
  readonly options: SnapshotProtocolOptions;
  readonly randomBelow: (limit: number) => number;
  readonly links: () => LinkView;
  readonly peers: () => Iterable<ReplicaId>;
  /** The last slot handed to the state machine. Only a later snapshot is worth installing. */
  readonly dispatchedThrough: () => Slot;
  /** The last slot known to be decided. Undefined without a leader, as it may then be outdated. */
  readonly knownThrough: () => Slot | undefined;
  /** Durable local snapshots, newest first. */
  readonly localSnapshots: () => readonly SnapshotMeta[];
  readonly arePeersInDoubt?: (() => boolean) | undefined;
}

type State =
  | { readonly kind: 'idle' }
  /**
   * Collects the peers' snapshot offers until `chooseAtMs`, then picks the best. If no offer is
   * suitable, keeps waiting.
   */
  | { readonly kind: 'discovering'; readonly chooseAtMs: number }
  | { readonly kind: 'copying'; readonly copy: SnapshotDownload }
  /** Execution is paused until the `install` request is answered. */
  | { readonly kind: 'installing'; readonly meta: SnapshotMeta };

export class SnapshotFetcher {
  readonly #context: SnapshotFetcherContext;
  readonly #options: SnapshotProtocolOptions;
  readonly #sources: SourceSelector;
  readonly #target: FetchTarget;
  #state: State = { kind: 'idle' };
  /** The digest of a snapshot that failed to install, and so must be downloaded again. */
  #failedDigest: string | undefined;
  /** The last copy that has ended or paused, while its sources retain the log for this replica. */
  #pinned: { readonly digest: string; readonly sources: readonly ReplicaId[] } | undefined;
  /** The digest in the last `done` to each source. It is resent, as a broken link may lose it. */
  readonly #lastDone = new Map<ReplicaId, string>();
  /** This replica has caught up if it reaches `slot` before `untilMs`. */
  #catchUpTarget = { slot: 0, untilMs: -Infinity };
  #failureCount = 0;
  #requestId = 0;
  #missingBytes = 0;
  #lastQueryAtMs = -Infinity;
  /**
   * When the fetch last made progress, or last sent the `no-source` warning. An offer is not
   * progress: a peer whose state is in doubt offers its snapshots, but refuses to read them.
   */
  #noSourceSinceMs = Infinity;
  #lastOfferMs = -Infinity;

  constructor(context: SnapshotFetcherContext) {
    this.#context = context;
    this.#options = context.options;
    this.#sources = new SourceSelector(context.randomBelow);
    const { noSourceMs } = context.options;
    this.#target = new FetchTarget({ noSourceMs, dispatchedThrough: context.dispatchedThrough });
  }

  get state(): State['kind'] {
    return this.#state.kind;
  }

  /** True if no ticks are needed: there is no fetch, or a `store` fetch is waiting for an offer. */
  get isIdle(): boolean {
    const { state } = this;
    if (this.#pinned !== undefined) return false;
    return state === 'idle' || (state === 'discovering' && this.#target.goal?.purpose === 'store');
  }

  get isInstalling(): boolean {
    return this.#state.kind === 'installing';
  }

  /** The bytes that were requested from sources but are not on disk yet. */
  get unwrittenBytes(): number {
    return this.#state.kind === 'copying' ? this.#state.copy.unwrittenBytes : 0;
  }

  /** The bytes of the snapshot that are not on disk yet. 0 unless this is an `install` fetch. */
  get missingBytes(): number {
    return this.#target.goal?.purpose === 'install' ? this.#missingBytes : 0;
  }

  /** Called when this replica needs `neededSlot`, and cannot or should not get it from a log. */
  onSnapshotNeeded(neededSlot: Slot, nowMs: number, out: SnapshotOutbox): void {
    if (this.isInstalling || neededSlot <= this.#context.dispatchedThrough()) return;
    this.#setGoal({ neededSlot, purpose: 'install' }, nowMs, out);
  }

  /** Starts a `store` fetch of a snapshot at or after `neededSlot`, unless a fetch is running. */
  startFetchWithoutInstall(neededSlot: Slot, nowMs: number, out: SnapshotOutbox): void {
    if (this.#state.kind === 'idle') this.#setGoal({ neededSlot, purpose: 'store' }, nowMs, out);
  }

  cancelFetchWithoutInstall(nowMs: number, out: SnapshotOutbox): void {
    if (this.#target.goal?.purpose === 'store') this.#cancel(nowMs, out);
  }

  cancelFetchToInstall(nowMs: number, out: SnapshotOutbox): void {
    if (this.#target.goal?.purpose === 'install' && !this.isInstalling) this.#cancel(nowMs, out);
  }

  /** Cancels the fetch. The partial copy is retained, and a later fetch can resume it. */
  #cancel(nowMs: number, out: SnapshotOutbox): void {
    if (this.#state.kind === 'copying') this.#suspendCopy(this.#state.copy, nowMs, out);
    this.#reset();
  }

  #suspendCopy(copy: SnapshotDownload, nowMs: number, out: SnapshotOutbox): void {
    const { meta, usedSources } = copy;
    out.sendToApplication({ kind: 'suspend-copy' });
    this.#target.rememberPartialCopy(meta, nowMs);
    if (this.#target.goal?.purpose === 'store') return;
    if (meta.slot > this.#context.dispatchedThrough()) return this.#keepPinUntilCaughtUp(copy);
    // The state machine is already past this snapshot, so the copy will never be resumed.
    this.#target.clearPartialCopy();
    for (const peer of usedSources) this.#sendDone(peer, meta.digest, out);
  }

  #sendDone(peer: ReplicaId, digest: string, out: SnapshotOutbox): void {
    this.#lastDone.set(peer, digest);
    out.send(peer, { kind: 'done', digest });
  }

  #setGoal(goal: FetchGoal, nowMs: number, out: SnapshotOutbox): void {
    this.#target.goal = goal;
    const state = this.#state;
    if (state.kind === 'copying' && !this.#target.isSatisfiedBy(state.copy.meta)) {
      this.#suspendCopy(state.copy, nowMs, out);
      this.#discover(/* waitMs */ 0, nowMs, out);
    }
    if (state.kind !== 'idle') return;
    this.#sources.reset();
    const local = this.#context.localSnapshots()[0];
    const hasLocal =
      local !== undefined && local.slot >= goal.neededSlot && local.digest !== this.#failedDigest;
    if (goal.purpose === 'install' && hasLocal) return this.#install(local, out);
    this.#target.resetTimeout();
    this.#noSourceSinceMs = nowMs;
    this.#discover(/* waitMs */ 0, nowMs, out);
  }

  #discover(waitMs: number, nowMs: number, out: SnapshotOutbox): void {
    const chooseAtMs = nowMs + Math.max(waitMs, this.#options.offerWaitMs);
    this.#state = { kind: 'discovering', chooseAtMs };
    this.#queryAll(nowMs, out);
  }

  #queryAll(nowMs: number, out: SnapshotOutbox): void {
    this.#lastQueryAtMs = nowMs;
    for (const peer of this.#context.peers()) this.#query(peer, out);
  }

  #query(peer: ReplicaId, out: SnapshotOutbox): void {
    if (this.#target.goal !== undefined) out.send(peer, { kind: 'query', ...this.#target.goal });
  }

  #chooseIfDue(nowMs: number, out: SnapshotOutbox): void {
    if (this.#state.kind !== 'discovering' || nowMs < this.#state.chooseAtMs) return;
    const peers = [...this.#context.peers()];
    const allPeersResponded = peers.every((id) => this.#sources.hasResponded(id));
    const offer = this.#target.chooseOffer(this.#sources, nowMs, { allPeersResponded });
    if (offer !== undefined) this.#startCopy(offer.meta, nowMs, out);
  }

  #startCopy(meta: SnapshotMeta, nowMs: number, out: SnapshotOutbox): void {
    if (this.#pinned?.digest !== meta.digest) this.#unpin(out);
    for (const [peer, done] of this.#lastDone)
      if (done === meta.digest) this.#lastDone.delete(peer);
    this.#requestId += 1;
    this.#missingBytes = meta.bytes;
    const request = { kind: 'copy', meta, requestId: this.#requestId } as const;
    const links = this.#context.links();
    const copy = new SnapshotDownload(request, this.#sources, this.#options, nowMs, links);
    this.#state = { kind: 'copying', copy };
    this.#target.rememberPartialCopy(meta, nowMs);
    out.sendToApplication(request);
  }

  onTick(nowMs: number, out: SnapshotOutbox): void {
    if (this.#pinned !== undefined && this.#pollCatchUp(nowMs)) this.#unpin(out);
    const state = this.#state;
    if (state.kind === 'idle' || state.kind === 'installing') return;
    if (this.#target.isObsolete) return this.#cancel(nowMs, out);
    if (nowMs - this.#lastQueryAtMs >= this.#options.queryIntervalMs) this.#queryAll(nowMs, out);
    this.#warnIfNoSource(nowMs, out);
    if (state.kind === 'discovering') return this.#chooseIfDue(nowMs, out);
    if (this.#trySwitchSnapshot(state.copy, nowMs, out)) return;
    state.copy.onTick(nowMs, out);
  }

  #keepPinUntilCaughtUp({ meta, usedSources }: SnapshotDownload): void {
    // A resumed copy may use other sources than it did before its pause.
    const sources = new Set([...(this.#pinned?.sources ?? []), ...usedSources]);
    this.#pinned = { digest: meta.digest, sources: [...sources] };
    this.#catchUpTarget.untilMs = -Infinity;
  }

  #pollCatchUp(nowMs: number): boolean {
    const slot = this.#context.knownThrough();
    if (slot === undefined || this.#target.goal?.purpose === 'install') return false;
    if (nowMs >= this.#catchUpTarget.untilMs)
      this.#catchUpTarget = { slot, untilMs: nowMs + caughtUpLagMs };
    return this.#context.dispatchedThrough() >= this.#catchUpTarget.slot;
  }

  /** Lets the sources of the last copy delete that snapshot, and truncate the log after it. */
  #unpin(out: SnapshotOutbox): void {
    if (this.#pinned === undefined) return;
    const { digest, sources } = this.#pinned;
    for (const peer of sources) this.#sendDone(peer, digest, out);
    this.#pinned = undefined;
  }

  /** Warns the operator every `noSourceMs` without a source. The fetch continues regardless. */
  #warnIfNoSource(nowMs: number, out: SnapshotOutbox): void {
    const { goal } = this.#target;
    if (this.#state.kind === 'copying' && this.#state.copy.isCommitting)
      this.#noSourceSinceMs = nowMs;
    if (goal?.purpose !== 'install' || nowMs - this.#noSourceSinceMs < this.#options.noSourceMs)
      return;
    this.#noSourceSinceMs = nowMs;
    const doubt = this.#context.arePeersInDoubt?.() === true && { arePeersInDoubt: true as const };
    out.sendToApplication({ kind: 'no-source', neededSlot: goal.neededSlot, ...doubt });
  }

  /**
   * Switches to another snapshot if no peer serves the current one. Returns true if it switched.
   * Switching discards any bytes already copied, so a non-empty copy first waits `noSourceMs` for a
   * source to come back.
   */
  #trySwitchSnapshot(copy: SnapshotDownload, nowMs: number, out: SnapshotOutbox): boolean {
    const timeoutMs = copy.isEmpty ? 0 : this.#options.noSourceMs;
    if (!copy.pollStuck(timeoutMs, nowMs)) return false;
    const { digest } = copy.meta;
    const offer = this.#sources.bestOffer(
      (meta) => meta.digest !== digest && this.#target.isSatisfiedBy(meta),
    );
    if (offer === undefined) return false;
    out.sendToApplication({ kind: 'suspend-copy' });
    for (const peer of copy.usedSources) this.#sendDone(peer, digest, out);
    this.#startCopy(offer.meta, nowMs, out);
    return true;
  }

  onMessage(from: ReplicaId, message: PeerMessage, nowMs: number, out: SnapshotOutbox): void {
    const state = this.#state;
    if (state.kind === 'idle' || state.kind === 'installing') return;
    if (message.kind === 'offer') {
      this.#recordOfferTime(nowMs);
      this.#sources.onOffer(from, message.snapshots, message.isLeader);
      if (state.kind === 'discovering') this.#chooseIfDue(nowMs, out);
      else state.copy.onTick(nowMs, out);
    }
    if (state.kind !== 'copying') return;
    if (message.kind !== 'chunk' && message.kind !== 'unavailable') return;
    if (message.digest !== state.copy.meta.digest) return;
    if (message.kind === 'chunk') {
      return state.copy.onChunk(from, message.offset, message.bytes, nowMs, out);
    }
    this.#sources.removeOffer(from, message.digest);
    state.copy.onSourceLost(from, nowMs, out);
  }

  /**
   * Records that an offer has arrived. A long gap since the previous offer suggests that this
   * replica was partitioned, so the timeouts restart to give the sources time to reconnect.
   */
  #recordOfferTime(nowMs: number): void {
    const { queryIntervalMs, stallMs } = this.#options;
    const wasIsolated = nowMs - this.#lastOfferMs >= queryIntervalMs + stallMs;
    this.#lastOfferMs = nowMs;
    if (!wasIsolated) return;
    this.#target.resetTimeout();
    if (this.#state.kind === 'copying') this.#state.copy.resetTimeout(nowMs);
  }

  onConnection(peer: ReplicaId, up: boolean, nowMs: number, out: SnapshotOutbox): void {
    const digest = this.#lastDone.get(peer);
    if (!up) this.#sources.removePeer(peer);
    else if (digest !== undefined) this.#sendDone(peer, digest, out);
    if (this.#state.kind === 'idle' || this.#state.kind === 'installing') return;
    if (up) return this.#query(peer, out);
    if (this.#state.kind === 'copying') this.#state.copy.onSourceLost(peer, nowMs, out);
  }

  /** Records a partial copy that was found on disk at startup. */
  onPartialCopy(key: SnapshotKey | undefined): void {
    if (key !== undefined && this.#state.kind !== 'copying')
      this.#target.rememberPartialCopyFromDisk(key);
  }

  onResponse(response: SnapshotResponse, nowMs: number, out: SnapshotOutbox): void {
    const state = this.#state;
    if (state.kind === 'installing' && response.kind === 'install-failed') {
      return this.#onInstallFailed(state.meta, nowMs, out);
    }
    // Ignore responses that do not belong to the current copy.
    if (state.kind !== 'copying' || !('requestId' in response)) return;
    if (response.kind === 'read' || response.kind === 'read-failed') return;
    if (response.requestId !== state.copy.requestId) return;
    if (response.kind === 'copying' || response.kind === 'written')
      this.#missingBytes = state.copy.meta.bytes - response.bytes;
    switch (response.kind) {
      case 'copying':
        // The next tick would cancel the copy, and drop the chunks that are requested now.
        if (this.#target.isObsolete) return this.#cancel(nowMs, out);
        return state.copy.onFileOpened(response.bytes, nowMs, out);
      case 'written':
        this.#noSourceSinceMs = nowMs;
        return state.copy.onWritten(response.bytes, nowMs, out);
      case 'copied':
        return this.#onCopied(state.copy, response.meta, out);
      case 'copy-failed':
        return this.#onCopyFailed(state.copy, response.code, nowMs, out);
    }
  }

  #onCopied(copy: SnapshotDownload, meta: SnapshotMeta, out: SnapshotOutbox): void {
    this.#keepPinUntilCaughtUp(copy);
    this.#target.clearPartialCopy();
    this.#failedDigest = undefined;
    const shouldInstall =
      this.#target.goal?.purpose === 'install' && meta.slot > this.#context.dispatchedThrough();
    if (shouldInstall) return this.#install(meta, out);
    this.#reset();
  }

  #onCopyFailed(copy: SnapshotDownload, code: string, nowMs: number, out: SnapshotOutbox): void {
    if (this.#target.goal?.purpose === 'install') this.#keepPinUntilCaughtUp(copy);
    if (code !== 'RSL_SNAPSHOT_CORRUPT') {
      // The disk is full or temporarily failing. Remember the partial copy, to resume it later.
      this.#target.rememberPartialCopy(copy.meta, nowMs);
      return this.#discover(this.#options.writeRetryMs, nowMs, out);
    }
    this.#target.clearPartialCopy();
    this.#penalizeAndRetry(copy.usedSources, nowMs, out);
  }

  #install(meta: SnapshotMeta, out: SnapshotOutbox): void {
    requires(
      () => meta.slot > this.#context.dispatchedThrough(),
      'fetch-5: a snapshot only moves the state machine forward (P7)',
    );
    this.#state = { kind: 'installing', meta };
    out.sendToApplication({ kind: 'install', meta });
  }

  /** Ends the fetch after a successful install. Returns false if no install was pending. */
  onInstalled(slot: Slot): boolean {
    if (this.#state.kind !== 'installing') return false;
    const { meta } = this.#state;
    requires(() => slot === meta.slot, 'fetch-6: the installed snapshot is the one requested (R8)');
    this.#reset();
    ensures(() => !this.isInstalling, 'fetch-7: an install is answered once');
    return true;
  }

  #onInstallFailed(meta: SnapshotMeta, nowMs: number, out: SnapshotOutbox): void {
    this.#failedDigest = meta.digest;
    const sources = this.#pinned?.digest === meta.digest ? this.#pinned.sources : [];
    this.#penalizeAndRetry(sources, nowMs, out);
  }

  /**
   * Deprioritizes the peers that served a bad snapshot, and retries. The backoff is 0, 1, 2, 4, …
   * times `queryIntervalMs`, up to `noSourceMs`.
   */
  #penalizeAndRetry(sources: Iterable<ReplicaId>, nowMs: number, out: SnapshotOutbox): void {
    for (const peer of sources) this.#sources.recordFailure(peer, badSnapshotPenalty);
    this.#failureCount += 1;
    const { queryIntervalMs, noSourceMs } = this.#options;
    const waitMs =
      this.#failureCount === 1 ? 0 : queryIntervalMs * 2 ** Math.min(this.#failureCount - 2, 20);
    this.#discover(Math.min(waitMs, noSourceMs), nowMs, out);
  }

  #reset(): void {
    this.#state = { kind: 'idle' };
    this.#target.goal = undefined;
    this.#failureCount = 0;
    this.#missingBytes = 0;
  }
}
