/**
 * Wraps the Paxos protocol to fetch a snapshot when the replica falls behind, serve snapshots to
 * peers, and truncate the log. While a fetched snapshot is being installed (loaded into the state
 * machine), the protocol keeps voting, but executes nothing and serves no reads.
 *
 * IDs such as (R8) refer to rules in docs/internals/protocol.md.
 */
import { ensures, invariant, old } from '@rsl/contracts';
import type { ReplicaId, Slot } from '@rsl/core';
import type { Effect, Input, WrapperContext, Protocol, ReplicaView } from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { MembershipNotifier } from './membership-notifier.ts';
import { type FetchOutcome, type SnapshotResponse, type PeerMessage } from '../messages.ts';
import { SnapshotFetcher } from './snapshot-fetcher.ts';
import { InitialCatchUp } from './initial-catch-up.ts';
import { affectsVotes, InputBuffer } from './input-buffer.ts';
import { chunkBytesMaxOf, type SnapshotProtocolOptions } from './protocol-options.ts';
import { RequestedFetch } from './requested-fetch.ts';
import { SnapshotOutbox } from './snapshot-outbox.ts';
import { LogSizeIndex } from './log-size-index.ts';
import { SnapshotServer } from './snapshot-server.ts';
import { SpacePressure, type Unsaved } from './space-pressure.ts';
import { computeTruncationPoint, type RetentionState } from './truncation.ts';

type InstalledResponse = Extract<SnapshotResponse, { readonly kind: 'installed' }>;

/**
 * How often to try to truncate the log. A change to the list of snapshots also triggers an attempt.
 */
const truncateIntervalMs = 1_000;

export class SnapshotProtocol implements Protocol {
  readonly #inner: Protocol;
  readonly #context: WrapperContext;
  readonly #options: SnapshotProtocolOptions;
  readonly #fetcher: SnapshotFetcher;
  readonly #initialCatchUp: InitialCatchUp;
  readonly #server: SnapshotServer;
  readonly #bufferedInputs: InputBuffer;
  readonly #logSizes = new LogSizeIndex();
  readonly #pressure: SpacePressure;
  readonly #connected = new Set<ReplicaId>();
  readonly #notifier = new MembershipNotifier();
  readonly #out = new SnapshotOutbox();
  /** The slot from which a replay can undo a recent migration, if any. */
  #recoverySlot: Slot | undefined;
  /** The first slot that an archiver lacks, and until when it is retained. */
  #archiveHold: { readonly from: Slot; readonly untilMs: number } | undefined;
  #lastTruncateAtMs = -Infinity;
  /** True while a truncation waits for the answer to `check-snapshots`. */
  #isCheckPending = false;
  /** Whether the protocol was last told that the state machine is loading a snapshot. */
  #isLoading = false;
  /** The application's pending `fetchNow` call, if any. */
  #requestedFetch: RequestedFetch | undefined;

  constructor(inner: Protocol, context: WrapperContext, options: SnapshotProtocolOptions) {
    this.#inner = inner;
    this.#context = context;
    this.#options = options;
    this.#server = new SnapshotServer(options, chunkBytesMaxOf(context.limits));
    this.#pressure = new SpacePressure(context);
    this.#bufferedInputs = new InputBuffer(options.bufferedInputsMax);
    this.#fetcher = new SnapshotFetcher({
      options,
      randomBelow: context.randomInt,
      links: context.links,
      peers: () => this.#peers(),
      dispatchedThrough: () => this.#inner.view.dispatchedThrough,
      knownThrough: () => this.#inner.view.leader && (this.#inner.view.knownThrough ?? 0),
      localSnapshots: () => this.#server.snapshots,
      arePeersInDoubt: context.arePeersInDoubt,
    });
    this.#initialCatchUp = new InitialCatchUp({
      self: context.self,
      options,
      connected: this.#connected,
      view: () => this.#inner.view,
    });
  }

  get view(): ReplicaView {
    // Allow no proposals during an install.
    const { view } = this.#inner;
    return this.#fetcher.isInstalling ? { ...view, freeSlots: 0 } : view;
  }

  get isIdle(): boolean {
    if (this.#requestedFetch !== undefined) return false;
    return this.#inner.isIdle && this.#fetcher.isIdle && this.#server.isIdle;
  }

  /** Snapshot bytes that were requested but are not yet written. */
  get unwrittenBytes(): number {
    return this.#fetcher.unwrittenBytes;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    const wasInstalling = old(() => this.#fetcher.isInstalling);
    const dispatchedBefore = old(() => this.#inner.view.dispatchedThrough);
    this.#route(input, nowMs);
    if (this.#initialCatchUp.isInProgress) this.#advanceInitialCatchUp(nowMs);
    this.#reportLoading(nowMs);
    ensures(
      () => this.#inner.view.dispatchedThrough === dispatchedBefore,
      'snap-4: no slot is sent for execution during a snapshot install (R8)',
      () => wasInstalling && this.#fetcher.isInstalling && input.kind !== 'snapshot-response',
    );
    invariant(
      () => this.#fetcher.isInstalling || this.#bufferedInputs.size === 0,
      'snap-5: inputs are buffered only during a snapshot install',
    );
    return this.#out.drain();
  }

  #route(input: Input, nowMs: number): void {
    switch (input.kind) {
      case 'tick':
        return this.#onTick(nowMs);
      case 'message':
        return this.#initialCatchUp.holds(input, nowMs) ? undefined : this.#deliver(input, nowMs);
      case 'connection':
        return this.#onConnection(input, nowMs);
      case 'snapshot-message':
        return this.#onMessage(input.from, input.message as PeerMessage, nowMs);
      case 'snapshot-response':
        return this.#onResponse(input.response as SnapshotResponse, nowMs);
      default:
        return this.#deliver(input, nowMs);
    }
  }

  #advanceInitialCatchUp(nowMs: number): void {
    const reply = this.#initialCatchUp.takeReply(nowMs);
    if (reply !== undefined) this.#deliver(reply, nowMs);
    const { neededSlot } = this.#initialCatchUp;
    if (neededSlot !== undefined) this.#fetchToInstall(neededSlot, nowMs);
  }

  /** Waits while the group runs a release that this replica lacks, and skips older releases. */
  #fetchToInstall(neededSlot: Slot, nowMs: number): void {
    const { firstUsableSnapshotSlot = () => 0 } = this.#context;
    const usableSlot = firstUsableSnapshotSlot();
    if (usableSlot === undefined) this.#fetcher.cancelFetchToInstall(nowMs, this.#out);
    else this.#fetcher.onSnapshotNeeded(Math.max(neededSlot, usableSlot), nowMs, this.#out);
  }

  /** Passes an input to the protocol. During an install, may buffer, reject or drop it instead. */
  #deliver(input: Input, nowMs: number): void {
    this.#reportLoading(nowMs);
    if (!this.#fetcher.isInstalling) return this.#stepInner(input, nowMs);
    switch (input.kind) {
      case 'message':
        // Drop read replies, so that no read runs on a partly loaded state. The protocol will
        // repeat its read request.
        if (input.message.kind === 'read-reply') return;
        return this.#stepInner(input, nowMs);
      case 'tick':
        return this.#stepInner(input, nowMs);
      case 'change-message':
        // Drop the message, because it could change the configuration during the install.
        // @rsl/config-change tolerates message loss.
        return;
      case 'propose': {
        const leader = this.#inner.view.leader?.id;
        return this.#out.add({ kind: 'reject', value: input.value, leader });
      }
      default:
        if (affectsVotes(input)) return this.#stepInner(input, nowMs);
        return this.#bufferedInputs.add(input);
    }
  }

  #reportLoading(nowMs: number): void {
    if (this.#isLoading === this.#fetcher.isInstalling) return;
    this.#isLoading = !this.#isLoading;
    this.#stepInner({ kind: 'loading', isLoading: this.#isLoading }, nowMs);
  }

  /**
   * Steps the protocol and emits its effects, except `snapshot-needed`, which this class handles
   * itself, and requests for slots that a snapshot is to supply.
   */
  #stepInner(input: Input, nowMs: number): void {
    const effects = this.#inner.step(input, nowMs);
    if (effects.length === 0) return;
    let neededSlot: Slot | undefined;
    // The effects from `start` on are yet to be emitted. Most steps emit them all, without a copy.
    let start = 0;
    for (let i = 0; i < effects.length; i += 1) {
      const effect = effects[i] as Effect;
      const { kind } = effect;
      if (kind === 'execute') this.#logSizes.add(effect.slot, effect.value.bytes.length);
      else if (kind === 'snapshot-needed') neededSlot = effect.neededSlot;
      const request = this.#notifier.notificationToSendBefore(effect);
      const isForCatchUp =
        kind === 'snapshot-needed' || (kind === 'send' && effect.message.kind === 'learn-request');
      if (request === undefined && !isForCatchUp) continue;
      this.#out.addAll(effects.slice(start, i));
      // The application must learn of a membership or leadership change before the effect runs.
      if (request !== undefined) this.#out.sendToApplication(request);
      start = this.#isWithheld(effect) ? i + 1 : i;
    }
    this.#out.addAll(start === 0 ? effects : effects.slice(start));
    if (neededSlot !== undefined) this.#fetchToInstall(neededSlot, nowMs);
  }

  #isWithheld(effect: Effect): boolean {
    return effect.kind === 'send' && effect.message.kind === 'learn-request'
      ? !this.#initialCatchUp.onLearnRequest(effect.message.fromSlot, this.#out)
      : effect.kind === 'snapshot-needed';
  }

  #onTick(nowMs: number): void {
    this.#initialCatchUp.onTick(nowMs);
    this.#deliver({ kind: 'tick' }, nowMs);
    this.#server.onTick(nowMs, this.#out);
    this.#fetcher.onTick(nowMs, this.#out);
    this.#endRequestedFetchIfDone(
      this.#requestedFetch?.onTick(this.#otherMembers(), this.#connected, nowMs),
      nowMs,
    );
    const isSpaceLow = this.#pressure.onTick(this.#dataNotInSnapshot, nowMs, this.#out);
    if (isSpaceLow || nowMs - this.#lastTruncateAtMs >= truncateIntervalMs) {
      this.#truncateLog(nowMs);
      this.#saveIfLogIsLost();
    }
    if (this.#pressure.isFull) this.#fetchIfUnableToSave(nowMs);
  }

  /** A restart cannot replay deleted log files, so a snapshot must cover their slots. */
  #saveIfLogIsLost(): void {
    const neededSlot = this.#context.pollLogLostThrough?.() ?? 0;
    const isCovered = neededSlot <= (this.#server.snapshots[0]?.slot ?? 0);
    if (!isCovered && neededSlot <= this.#inner.view.executedThrough)
      this.#out.sendToApplication({ kind: 'save-needed', neededSlot });
  }

  /**
   * Installs a peer's snapshot if the log filled up before any slot of the current configuration
   * was executed. A snapshot stores the membership of its next slot, which this replica may not
   * know: it may have joined later. It then cannot save a snapshot to make room in its log.
   */
  #fetchIfUnableToSave(nowMs: number): void {
    const { dispatchedThrough, membership } = this.#inner.view;
    const isBeforeConfiguration = dispatchedThrough > 0 && dispatchedThrough < membership.firstSlot;
    if (isBeforeConfiguration && this.#fetcher.state === 'idle')
      this.#fetchToInstall(dispatchedThrough + 1, nowMs);
  }

  #onConnection(input: Input & { kind: 'connection' }, nowMs: number): void {
    if (input.up) this.#connected.add(input.peer);
    else this.#connected.delete(input.peer);
    if (!input.up) this.#initialCatchUp.onDisconnected(input.peer);
    this.#server.onConnection(input.peer, input.up, nowMs, this.#out);
    this.#fetcher.onConnection(input.peer, input.up, nowMs, this.#out);
    this.#deliver(input, nowMs);
  }

  #onMessage(from: ReplicaId, message: PeerMessage, nowMs: number): void {
    if (from === this.#context.self) return;
    const { executedThrough, role } = this.#inner.view;
    const local = { executedThrough, isLeader: role === 'phase2' };
    this.#server.onMessage(from, message, local, nowMs, this.#out);
    if (message.kind === 'done') this.#truncateLog(nowMs); // An idle replica gets no ticks.
    const filtered = this.#filterOffer(message);
    this.#fetcher.onMessage(from, filtered, nowMs, this.#out);
    if (filtered.kind !== 'offer') return;
    this.#initialCatchUp.onOffer(from, filtered.snapshots);
    if (this.#otherMembers().includes(from))
      this.#requestedFetch?.onOffer(from, filtered.snapshots);
  }

  /**
   * Removes unusable snapshots from an offer: those of another group (the peer was started with the
   * wrong directory), and those in a format that this build cannot load.
   */
  #filterOffer(message: PeerMessage): PeerMessage {
    if (message.kind !== 'offer') return message;
    const { group } = this.#inner.view.membership;
    const snapshots = message.snapshots.filter(
      ({ layout, membership }) => membership.group === group && layout === imageLayout,
    );
    return { ...message, snapshots };
  }

  #onResponse(response: SnapshotResponse, nowMs: number): void {
    if (response.kind === 'installed') return this.#onInstalled(response, nowMs);
    if (response.kind === 'wait-cancelled') return this.#onWaitCancelled(nowMs);
    if (response.kind === 'state-digest')
      return this.#out.add({ ...response, waitMs: this.#options.digestWaitMs });
    if (response.kind === 'footprint') return this.#pressure.onFootprint(response);
    if (response.kind === 'manual-save-done') return this.#pressure.onManualSaveDone();
    if (response.kind === 'store-full') {
      this.#pressure.onStoreFull();
      return this.#server.releaseOlderSnapshots(this.#out);
    }
    if (response.kind === 'verified') return this.#onVerified(response.digest, nowMs);
    if (response.kind === 'snapshots-checked') return this.#onSnapshotsChecked(nowMs);
    if (response.kind === 'retain-log') {
      this.#archiveHold = { from: response.from, untilMs: nowMs + this.#options.retainArchiveMs };
      return;
    }
    if (response.kind === 'hashing') return this.#out.add(response);
    if (response.kind === 'replayed') return this.#onReplayed(response);
    if (response.kind === 'fetch-requested') return this.#onFetchRequested(nowMs);
    if (
      response.kind === 'snapshots' &&
      response.snapshots[0]?.slot !== this.#server.snapshots[0]?.slot
    )
      this.#pressure.onNewSnapshot();
    const wasInstalling = this.#fetcher.isInstalling;
    this.#server.onResponse(response, nowMs, this.#out);
    this.#fetcher.onResponse(response, nowMs, this.#out);
    this.#initialCatchUp.onResponse(response);
    this.#endRequestedFetchIfDone(this.#requestedFetch?.onResponse(response, nowMs), nowMs);
    if (response.kind === 'snapshots') {
      this.#recoverySlot = response.recoverySlot;
      this.#fetcher.onPartialCopy(response.partialCopy);
      this.#truncateLog(nowMs, { isListFresh: true });
    }
    if (wasInstalling && !this.#fetcher.isInstalling) this.#flushBuffered(nowMs);
  }

  #onVerified(digest: string, nowMs: number): void {
    this.#pressure.verifiedDigest = digest;
    // The application reports a new snapshot only after it has deleted the old ones. Until then,
    // `#truncateLog` would answer each verification of the new snapshot by requesting another.
    if (digest === this.#server.snapshots[0]?.digest) this.#truncateLog(nowMs);
  }

  #onFetchRequested(nowMs: number): void {
    // A snapshot of a release that this replica lacks would replace those that it can start from.
    const { firstUsableSnapshotSlot = () => 0 } = this.#context;
    if (firstUsableSnapshotSlot() === undefined)
      return this.#endRequestedFetchIfDone({ kind: 'nothing-newer' }, nowMs);
    const neededSlot = (this.#server.snapshots[0]?.slot ?? 0) + 1;
    this.#requestedFetch = new RequestedFetch(neededSlot, this.#options.noSourceMs, nowMs);
    // Download a snapshot without installing it. First cancel any earlier download of that kind,
    // which may be waiting for a snapshot that no peer has yet.
    this.#fetcher.cancelFetchWithoutInstall(nowMs, this.#out);
    this.#fetcher.startFetchWithoutInstall(neededSlot, nowMs, this.#out);
  }

  #endRequestedFetchIfDone(outcome: FetchOutcome | undefined, nowMs: number): void {
    if (outcome === undefined) return;
    this.#requestedFetch = undefined;
    this.#fetcher.cancelFetchWithoutInstall(nowMs, this.#out);
    this.#out.sendToApplication({ kind: 'fetch-ended', outcome });
  }

  #otherMembers(): ReplicaId[] {
    const { members } = this.#inner.view.membership;
    return members.map(({ id }) => id).filter((id) => id !== this.#context.self);
  }

  /** Adds the bytes replayed at startup to the log's size, unless they are already included. */
  #onReplayed({ bytes, slot }: Extract<SnapshotResponse, { readonly kind: 'replayed' }>): void {
    if (slot > this.#logSizes.lastSampledSlot) this.#logSizes.add(slot, bytes);
  }

  /** Reports the install to the protocol before delivering any buffered input. */
  #onInstalled({ membership, slot }: InstalledResponse, nowMs: number): void {
    if (!this.#fetcher.onInstalled(slot)) return;
    this.#logSizes.truncateBefore(slot + 1);
    this.#stepInner({ kind: 'snapshot-installed', slot, membership }, nowMs);
    ensures(
      () => this.#inner.view.dispatchedThrough >= slot,
      'snap-6: the protocol continues after the installed snapshot (R8)',
    );
    this.#flushBuffered(nowMs);
    this.#truncateLog(nowMs);
  }

  /** Reports the initial state as a snapshot of slot 0, unless a real one has arrived meanwhile. */
  #onWaitCancelled(nowMs: number): void {
    const { dispatchedThrough, membership } = this.#inner.view;
    if (this.#fetcher.isInstalling || dispatchedThrough > 0) return;
    this.#stepInner({ kind: 'snapshot-installed', slot: 0, membership }, nowMs);
  }

  #flushBuffered(nowMs: number): void {
    for (const input of this.#bufferedInputs.drain()) this.#deliver(input, nowMs);
  }

  #onSnapshotsChecked(nowMs: number): void {
    this.#isCheckPending = false;
    this.#truncateLog(nowMs, { isListFresh: true });
  }

  /** Another program may have deleted a snapshot, so an older list is first checked again. */
  #truncateLog(nowMs: number, { isListFresh = false } = {}): void {
    this.#lastTruncateAtMs = nowMs;
    if (this.#fetcher.isInstalling) return;
    const { executedThrough, firstSlot } = this.#inner.view;
    const snapshots = this.#server.snapshots.map(({ slot }) => slot);
    const { pinnedSlots } = this.#server;
    const retention = { snapshots, pinned: pinnedSlots, executedThrough, logSizes: this.#logSizes };
    // Once a slot of that replay is gone, the rest is of no use.
    if (firstSlot > (this.#recoverySlot ?? Infinity) + 1) this.#recoverySlot = undefined;
    const hold = this.#archiveHold;
    const archiveSlot = hold !== undefined && nowMs < hold.untilMs ? hold.from : undefined;
    const recoverySlot = this.#recoverySlot;
    const before = this.#chooseTruncationPoint({ ...retention, recoverySlot, archiveSlot });
    if (before > firstSlot && isListFresh) this.#truncateBefore(before, nowMs);
    else if (before > firstSlot && !this.#isCheckPending) {
      this.#isCheckPending = true;
      this.#out.sendToApplication({ kind: 'check-snapshots' });
    }
    this.#fetchIfSnapshotIsStale(snapshots[0] ?? 0, nowMs);
  }

  #truncateBefore(before: Slot, nowMs: number): void {
    if (before > (this.#recoverySlot ?? Infinity) + 1) {
      this.#recoverySlot = undefined;
      this.#out.sendToApplication({ kind: 'recovery-point-lost' });
    }
    this.#logSizes.truncateBefore(before);
    this.#stepInner({ kind: 'truncate', before }, nowMs);
  }

  /**
   * Returns the first slot to retain. When space is low, the log retains fewer slots. When space is
   * critically low, the log also drops the slots kept for peers that are downloading a snapshot.
   * Without the dropped slots, the replica may be unable to recover from an older snapshot, so the
   * newest snapshot is verified first.
   */
  #chooseTruncationPoint(retention: RetentionState): Slot {
    const { executedThrough, firstSlot } = this.#inner.view;
    const pressure = this.#pressure;
    const regular = computeTruncationPoint(retention, this.#options);
    const slotsThatFit = pressure.estimateRetainableSlots(executedThrough + 1 - firstSlot);
    const pinned = pressure.isCritical ? [] : retention.pinned;
    const reduced = computeTruncationPoint({ ...retention, slotsThatFit, pinned }, this.#options);
    if (reduced <= Math.max(regular, firstSlot)) return regular;
    if (this.#server.snapshots[0]?.digest !== pressure.verifiedDigest) {
      this.#out.sendToApplication({ kind: 'verify-newest' });
      return regular;
    }
    if (pressure.isCritical) this.#server.releaseOlderSnapshots(this.#out);
    return reduced;
  }

  get #dataNotInSnapshot(): Unsaved {
    const newestSlot = this.#server.snapshots[0]?.slot ?? 0;
    const downloadBytes = this.#fetcher.missingBytes;
    return {
      slots: Math.max(0, this.#inner.view.executedThrough - newestSlot),
      bytes: this.#logSizes.bytesAfter(newestSlot),
      downloadBytes,
      isDownloading: downloadBytes > 0 && this.#fetcher.state === 'copying',
    };
  }

  /**
   * Downloads a peer's snapshot if this replica is the leader and its own newest snapshot is stale.
   * This is for the `followersOnly` option, with which the leader normally saves no snapshots.
   */
  #fetchIfSnapshotIsStale(newestSlot: Slot, nowMs: number): void {
    const { downloadAfterBytes, downloadAfterSlots } = this.#options;
    const { executedThrough: through, role } = this.#inner.view;
    const bySlots = downloadAfterSlots > 0 ? through - downloadAfterSlots + 1 : 0;
    const byBytes =
      downloadAfterBytes > 0 ? this.#logSizes.firstSlotWithinBytes(downloadAfterBytes, through) : 0;
    const neededSlot = Math.max(bySlots, byBytes);
    const isStale = newestSlot < neededSlot && role === 'phase2';
    const wantedSlot = this.#requestedFetch?.neededSlot ?? (isStale ? neededSlot : undefined);
    if (wantedSlot === undefined) this.#fetcher.cancelFetchWithoutInstall(nowMs, this.#out);
    else this.#fetcher.startFetchWithoutInstall(wantedSlot, nowMs, this.#out);
  }

  #peers(): Set<ReplicaId> {
    const { members, previous } = this.#inner.view.membership;
    const peers = new Set(this.#connected);
    for (const { id } of [...members, ...previous]) peers.add(id);
    peers.delete(this.#context.self);
    return peers;
  }
}
