/**
 * Owns the snapshot store and runs on the state machine's thread. Loads a snapshot at startup and
 * saves one when due. Also serves, in order, the I/O requests of the engine (which runs Paxos).
 */
import { invariant } from '@rsl/contracts';
import { type Membership, RslError, type Slot } from '@rsl/core';
import {
  type SnapshotsService,
  type SnapshotsServiceContext,
  emptyMembership,
  noGroup,
  type OpenContext,
  type SnapshotMeta,
  type SnapshotReader,
  type SnapshotStore,
  type Value,
} from '@rsl/core/protocol';
import { toError, errorCodeOf } from '../errors.ts';
import type { SnapshotResponse, SnapshotRequest } from '../messages.ts';
import { CopyWriter } from './copy-writer.ts';
import { DivergenceBackup } from './divergence-backup.ts';
import { DivergenceHandler } from './divergence-handler.ts';
import { FetchCall } from './fetch-call.ts';
import { LossDetector } from './loss-detector.ts';
import { SnapshotAlarms } from './snapshot-alarms.ts';
import { AppliedMembership } from './applied-membership.ts';
import { SnapshotCatalog } from './snapshot-catalog.ts';
import type { SaveOptions } from './save-options.ts';
import { isCorrupt, isFatal, type LoadResult, SnapshotLoader } from './snapshot-loader.ts';
import { ProgressReporter, type SnapshotOperation } from './progress.ts';
import { ReaderPool } from './reader-pool.ts';
import { SavePolicy } from './save-policy.ts';
import { SnapshotSaver, type SavedSnapshot } from './snapshot-saver.ts';
import { SpaceReclaimer } from './space-reclaimer.ts';
import { StateHasher } from './state-hasher.ts';

/** An upper bound on the engine's outstanding requests. Only an assertion checks it. */
const queuedRequestsMax = 4_096;

/** Requests whose handlers do not wait for disk I/O, and so bypass the queue. */
const immediateKinds = [
  'membership-changed',
  'leadership-changed',
  'no-source', // No peer is serving a snapshot that this replica needs.
  'save-needed',
  'space-needed',
  'verify-newest',
  'recovery-point-lost',
  'diverged',
  'divergence-ended',
] as const;

type ImmediateRequest = Extract<SnapshotRequest, { kind: (typeof immediateKinds)[number] }>;

const isImmediate = (request: SnapshotRequest): request is ImmediateRequest =>
  (immediateKinds as readonly string[]).includes(request.kind);

/**
 * During replay at startup, progress is reported to the engine at intervals of this many bytes, so
 * that the engine can track the size of the log.
 */
const replayReportBytes = 1024 * 1024;

interface Components {
  readonly replica: SnapshotsServiceContext;
  readonly catalog: SnapshotCatalog;
  readonly saver: SnapshotSaver;
  readonly hasher: StateHasher;
  readonly divergence: DivergenceHandler;
  readonly loader: SnapshotLoader;
  readonly readers: ReaderPool;
  readonly copyWriter: CopyWriter;
  readonly reporter: ProgressReporter;
  readonly alarms: SnapshotAlarms;
  readonly space: SpaceReclaimer;
  readonly losses: LossDetector;
}

export class SnapshotService implements SnapshotsService {
  readonly #store: SnapshotStore;
  readonly #options: SaveOptions;
  readonly #context: OpenContext;
  readonly #policy: SavePolicy;
  readonly #fetchCall: FetchCall;
  readonly #appliedMembership = new AppliedMembership();
  #components: Components | undefined;
  #divergenceBackup: DivergenceBackup | undefined;
  /** The newest membership that the engine has reported. */
  #latestMembership: Membership | undefined;
  #queue: Promise<void> = Promise.resolve();
  #queueLength = 0;
  /** True while the replica has no usable state, and waits for a snapshot from a peer. */
  #isAwaitingSnapshot = false;
  /** True if the replica waits for a snapshot although it could replay its log from slot 1. */
  #isWaitOptional = false;
  /** True while the stored snapshots may be wrong, but no quorum has said so yet. */
  #hidesSnapshots = false;
  /** True once startup has chosen a snapshot and quarantined (set aside) any corrupt ones. */
  #isStartupLoadDone = false;
  #closing: Promise<void> | undefined;
  /** The log bytes replayed at startup but not yet reported. Undefined once the engine runs. */
  #unreportedReplayBytes: number | undefined = 0;

  constructor(store: SnapshotStore, options: SaveOptions, context: OpenContext) {
    this.#store = store;
    this.#options = options;
    this.#context = context;
    this.#policy = new SavePolicy(options);
    this.#fetchCall = new FetchCall(store);
  }

  async start(
    replica: SnapshotsServiceContext,
    firstSlot: Slot,
  ): Promise<'awaiting-snapshot' | void> {
    this.#components = this.#createComponents(replica);
    const { alarms, catalog, losses, space } = this.#components;
    const { clock } = this.#context;
    const startMs = clock.nowMs();
    const result = await this.#loadUnlessDiverged(firstSlot);
    if (result.kind === 'loaded') {
      // Until the first save, the load is the only measure of what this state costs to save.
      this.#policy.onSnapshotDuration(clock.nowMs() - startMs);
      this.#onLoaded(result.meta, replica);
      const { membership } = result.meta;
      if (membership.number !== emptyMembership.number) replica.setMembership(membership);
    }
    this.#isWaitOptional = result.kind === 'none' && (await this.#prefersPeerSnapshot(replica));
    const partialCopy = await catalog.store.findPartialCopy();
    this.#isStartupLoadDone = true;
    alarms.onSnapshots(catalog.snapshots);
    const { recoverySlot } = catalog;
    const snapshots = this.#hidesSnapshots ? [] : catalog.snapshots;
    this.#sendToEngine({ kind: 'snapshots', snapshots, recoverySlot, partialCopy });
    space.onSnapshots();
    losses.onSnapshots();
    if (result.kind !== 'awaiting-snapshot' && !this.#isWaitOptional) return;
    this.#isAwaitingSnapshot = true;
    return 'awaiting-snapshot';
  }

  async #loadUnlessDiverged(firstSlot: Slot): Promise<LoadResult> {
    const { loader, replica } = this.#startedComponents();
    if (replica.repair === 'replace' || replica.repair === 'replace-if-agreed')
      await loader.listChecked(replica);
    // The process may have ended between the verdict and the quarantine.
    if (replica.repair === 'replace') await this.#quarantineDiverged();
    if (replica.repair !== 'replace-if-agreed') return loader.loadNewest(firstSlot, replica);
    this.#hidesSnapshots = true;
    const message =
      'the replica had diverged on another runtime; waiting until a quorum of other members ' +
      'agrees, and sends a snapshot. If one is lost for good, see "Recovering when no quorum ' +
      'agrees" in docs/guide/operations.md';
    this.#context.logger.warn({}, message);
    return { kind: 'awaiting-snapshot' };
  }

  async #quarantineDiverged(): Promise<void> {
    const { catalog, divergence } = this.#startedComponents();
    if (divergence.error !== undefined) await catalog.quarantineAll(divergence.error);
    this.#hidesSnapshots = false;
  }

  /**
   * True if the replica was outvoted, or has quarantined its snapshots after a divergence. A replay
   * could then diverge again, because the cause may remain, or the code may have changed.
   */
  async #prefersPeerSnapshot(replica: SnapshotsServiceContext): Promise<boolean> {
    const { logger, self } = this.#context;
    const hasPeers = replica.membership?.members.some(({ id }) => id !== self) === true;
    if (!hasPeers || replica.divergence() === undefined) return false;
    const isOutvoted = replica.repair === 'replace';
    if (!isOutvoted && (await this.#store.findQuarantined?.()) === undefined) return false;
    logger.warn({}, 'the replica had diverged; waiting for a snapshot from a peer');
    return true;
  }

  /**
   * Ends an optional wait for a snapshot. Peers serve none while their own state is in doubt, and
   * they may need this replica's checksums to find out which of them is correct.
   */
  #replayLogIfPossible(arePeersInDoubt: boolean): void {
    const { repair, state } = this.#startedComponents().replica;
    if (!this.#isWaitOptional || state.executedThrough > 0) return;
    if (repair === 'replace' && !arePeersInDoubt) return;
    this.#context.logger.warn({}, 'no usable snapshot; replaying the whole log');
    this.#isAwaitingSnapshot = false;
    state.cancelSnapshotWait();
    this.#sendToEngine({ kind: 'wait-cancelled' });
  }

  onExecuted(slot: Slot, value: Value): void {
    const { hasher, replica, saver } = this.#startedComponents();
    this.#countReplayed(slot, value.bytes.length);
    const { leaderTimeMs, replayCostMs } = replica.state;
    this.#policy.onExecuted(slot, value.bytes.length, leaderTimeMs, replayCostMs);
    this.#appliedMembership.onExecuted(slot, value);
    hasher.onExecuted(slot);
    if (replica.state.isSnapshotRequested) saver.onSaveRequested();
    saver.saveIfDue();
    if (this.#policy.isDownloadDue) void this.#downloadInsteadOfSaving();
  }

  onDiverged(): void {
    // A replica that had diverged before its start no longer has the state that it served.
    if (this.#components === undefined || this.#closing !== undefined) return;
    const { replica } = this.#components;
    this.#divergenceBackup ??= new DivergenceBackup({
      ...this.#context,
      replica,
      store: this.#store,
      saveRetryMs: this.#options.saveRetryMs,
      // A restore uses only the group's ID, so the membership need not be that of the slot.
      membership: () => this.#latestMembership ?? replica.membership,
    });
    this.#divergenceBackup.onDiverged();
  }

  /** If this fails, or no follower has a newer snapshot, the next interval brings another try. */
  async #downloadInsteadOfSaving(): Promise<void> {
    const { clock, logger } = this.#context;
    const startMs = clock.nowMs();
    this.#policy.onDownloadStarted();
    try {
      const fetched = await this.fetchNow();
      if (fetched !== undefined) this.#policy.onSnapshotDuration(clock.nowMs() - startMs);
    } catch (err) {
      logger.debug({ err }, "failed to download a follower's snapshot");
    }
  }

  onRequest(request: SnapshotRequest): void {
    this.#unreportedReplayBytes = undefined;
    if (isImmediate(request)) return this.#handleImmediate(request);
    void this.#enqueue(() => this.#handleQueued(request));
  }

  /** Runs `task` after all previously queued tasks, unless the service is closing by then. */
  #enqueue(task: () => Promise<void>): Promise<void> {
    this.#queueLength += 1;
    invariant(
      () => this.#queueLength <= queuedRequestsMax,
      'snapshot-service-1: the request queue is bounded',
    );
    this.#queue = this.#queue
      .then(() => (this.#closing === undefined ? task() : undefined))
      .catch((cause: unknown) => this.#startedComponents().replica.fail(toError(cause)))
      .finally(() => {
        this.#queueLength -= 1;
      });
    return this.#queue;
  }

  close(failure?: RslError): Promise<void> {
    this.#closing ??= this.#close(failure);
    return this.#closing;
  }

  /** Saves a snapshot. If no slot has been executed yet, waits for the first slot. */
  saveNow(): Promise<SavedSnapshot> {
    const { catalog, losses, replica, saver } = this.#startedComponents();
    // The saver returns an existing snapshot of the same slot, so make sure that it still exists.
    const isSaved = catalog.findBySlot(replica.state.executedThrough) !== undefined;
    const saving = isSaved ? losses.queueCheck().then(() => saver.saveNow()) : saver.saveNow();
    return saving.then((saved) => {
      // Notify the engine, which manages the free space if the log and snapshots share a disk.
      // A store that never shares a disk may omit the `footprint` method.
      const mayShareDisk = this.#store.footprint !== undefined;
      if (mayShareDisk) this.#sendToEngine({ kind: 'manual-save-done' });
      return saved;
    });
  }

  fetchNow(): Promise<SavedSnapshot | undefined> {
    // Refuse to fetch while the state may be wrong. A new snapshot would replace the older
    // snapshots, which may be needed to rebuild a correct state.
    const error = this.#startedComponents().divergence.error;
    if (error !== undefined) return Promise.reject(error);
    // Share the result of the running fetch, or start a fetch if there is none.
    return this.#fetchCall.join(() => this.#sendToEngine({ kind: 'fetch-requested' }));
  }

  retainLogFrom(from: Slot): void {
    this.#sendToEngine({ kind: 'retain-log', from });
  }

  pauseSaving(): void {
    this.#policy.setPaused(true);
    this.#components?.saver.abortAutomaticSave();
  }

  resumeSaving(): void {
    this.#policy.setPaused(false);
    this.#components?.saver.saveIfDue();
  }

  get isRunning(): boolean {
    return this.#components !== undefined && this.#closing === undefined;
  }

  get snapshots(): readonly SnapshotMeta[] {
    return this.#components?.catalog.snapshots ?? [];
  }

  open(meta: SnapshotMeta): Promise<SnapshotReader> {
    const error = this.#components?.divergence.error;
    if (error !== undefined) return Promise.reject(error);
    return this.#store.open(meta);
  }

  get operations(): readonly SnapshotOperation[] {
    return this.#components?.reporter.operations ?? [];
  }

  #startedComponents(): Components {
    if (this.#components === undefined)
      throw new RslError('RSL_CLOSED', 'the snapshot service is not started');
    return this.#components;
  }

  #createComponents(replica: SnapshotsServiceContext): Components {
    const { clock, logger } = this.#context;
    const { onProgress, readersMax } = this.#options;
    const { state } = replica;
    const reporter = new ProgressReporter(onProgress, this.#context);
    const options = this.#options;
    const alarms = new SnapshotAlarms({
      ...this.#context,
      store: this.#store,
      options,
      setAlarms: (active) => replica.setAlarms(active),
    });
    const retention = { ...options, state };
    const catalog = new SnapshotCatalog(this.#store, retention, logger, reporter, (snapshots) => {
      // During startup, the snapshots are not verified yet. Do not report them, because the engine
      // would then truncate the log.
      if (!this.#isStartupLoadDone || this.#hidesSnapshots) return;
      this.#sendToEngine({ kind: 'snapshots', snapshots, recoverySlot: catalog.recoverySlot });
      alarms.onSnapshots(snapshots);
      space.onSnapshots();
      losses.onSnapshots();
    });
    const divergence = new DivergenceHandler({ ...options, replica, logger, reporter });
    const respond = (response: SnapshotResponse): void => this.#sendToEngine(response);
    const hasher = new StateHasher({ state, options, clock, logger, respond });
    const space = this.#createSpaceReclaimer(catalog, divergence);
    const saver = this.#createSaver({ alarms, replica, catalog, divergence, reporter, space });
    const losses = new LossDetector({
      catalog,
      clock,
      enqueue: (task) => this.#enqueue(task),
      onLost: (meta, corruption) => this.#onSnapshotLost(meta, corruption),
      onChecked: () => state.replaceDeletedReleases?.(),
    });
    const loader = new SnapshotLoader({ catalog, state, clock, logger, reporter });
    const readers = new ReaderPool(catalog, readersMax);
    const copyWriter = new CopyWriter(catalog, reporter, this.#context);
    return {
      replica,
      catalog,
      saver,
      hasher,
      divergence,
      loader,
      readers,
      copyWriter,
      reporter,
      alarms,
      space,
      losses,
    };
  }

  #createSpaceReclaimer(catalog: SnapshotCatalog, divergence: DivergenceHandler): SpaceReclaimer {
    return new SpaceReclaimer({
      catalog,
      logger: this.#context.logger,
      mayBeDiverged: () => divergence.error !== undefined,
      respond: (response) => this.#sendToEngine(response),
      enqueue: (task) => this.#enqueue(task),
      onCorrupt: (meta, error) => this.#onSnapshotLost(meta, error),
      onFreed: () => this.#startedComponents().saver.retry(),
    });
  }

  #createSaver(
    parts: Pick<Components, 'alarms' | 'catalog' | 'divergence' | 'replica' | 'reporter' | 'space'>,
  ): SnapshotSaver {
    const { alarms, catalog, divergence, replica, reporter, space } = parts;
    const { clock, logger } = this.#context;
    const { keep, saveRetryMs, saveBytesPerSecondMax } = this.#options;
    return new SnapshotSaver({
      appliedMembership: this.#appliedMembership,
      startupMembership: replica.membership,
      keep,
      catalog,
      policy: this.#policy,
      state: replica.state,
      saveRetryMs,
      saveBytesPerSecondMax,
      clock,
      logger,
      reporter,
      divergenceError: () => divergence.error,
      onSaveProgress: (bytes) => space.onSaveProgress(bytes),
      onSaveFailed: (slot, code) => {
        alarms.onSaveFailed(slot, code);
        if (code === 'RSL_STORAGE_FULL') space.onStoreFull('save');
      },
      fail: (error) => replica.fail(error),
    });
  }

  /** Sends a message to the engine, either to answer a request or to report an event. */
  #sendToEngine(response: SnapshotResponse | undefined): void {
    if (response === undefined || this.#closing !== undefined) return;
    if (response.kind === 'copy-failed' && response.code === 'RSL_STORAGE_FULL')
      this.#startedComponents().space.onStoreFull('download');
    this.#startedComponents().replica.sendToEngine(response);
  }

  #handleImmediate(request: ImmediateRequest): void {
    const { catalog, divergence, reporter, saver, space } = this.#startedComponents();
    switch (request.kind) {
      case 'membership-changed':
        this.#latestMembership = request.membership;
        this.#appliedMembership.onMembershipChanged(request);
        this.#staggerSaves(request.membership);
        saver.onMembership(request.membership);
        return saver.saveIfDue();
      case 'leadership-changed':
        this.#policy.setLeader(request.isLeader);
        return saver.saveIfDue();
      case 'save-needed':
        if (catalog.snapshots.some(({ slot }) => slot >= request.neededSlot)) return;
        this.#policy.markNeededByPeer();
        return saver.saveIfDue();
      case 'space-needed': {
        const isUrgent = request.level === 'critical' || request.level === 'full';
        if (request.shouldSave) saver.onSpaceNeeded(isUrgent);
        if (request.level === 'full' && !this.#isAwaitingSnapshot) saver.onLogFull();
        return space.onSpaceNeeded(isUrgent);
      }
      case 'verify-newest':
        return space.verifyNewest();
      case 'recovery-point-lost':
        return space.onRecoveryPointLost();
      case 'diverged':
      case 'divergence-ended':
        divergence.onRequest(request);
        return saver.saveIfDue();
      case 'no-source': {
        const { neededSlot } = request;
        const message =
          'no peer is serving the needed snapshot; check the other replicas, and run `rsl ' +
          'snapshot save` on one that serves. If none serves, see docs/guide/backup.md';
        this.#context.logger.warn({ neededSlot }, message);
        reporter.report({ kind: 'no-source', neededSlot });
        return this.#replayLogIfPossible(request.arePeersInDoubt === true);
      }
    }
  }

  #staggerSaves({ members }: Membership): void {
    const ids = members.map(({ id }) => id).sort((a, b) => a - b);
    const ownIndex = Math.max(0, ids.indexOf(this.#context.self));
    const memberCount = Math.max(1, ids.length);
    this.#policy.stagger(ownIndex, memberCount);
  }

  /**
   * Updates the service after a snapshot is loaded. A snapshot with an empty membership is a backup
   * that was restored to start a new group.
   */
  #onLoaded({ digest, membership, slot }: SnapshotMeta, replica: SnapshotsServiceContext): void {
    const isBackup = membership.number === emptyMembership.number;
    this.#appliedMembership.onLoaded(slot, isBackup ? undefined : membership);
    this.#policy.restartIntervals(slot, replica.state.leaderTimeMs);
    this.#startedComponents().hasher.onLoaded();
    if (!isBackup) return this.#staggerSaves(membership);
    const { group: from } = membership; // The group that the backup was taken from.
    replica.setInitialState({ slot, digest, ...(from === noGroup ? {} : { from }) });
    // The backup lists no members, so it cannot be served to peers. Have a new snapshot saved.
    this.#policy.markSnapshotMissing();
  }

  async #handleQueued(request: Exclude<SnapshotRequest, ImmediateRequest>): Promise<void> {
    const { copyWriter, losses, readers } = this.#startedComponents();
    switch (request.kind) {
      case 'check-snapshots':
        await losses.checkNow();
        return this.#sendToEngine({ kind: 'snapshots-checked' });
      case 'read':
        return this.#read(request);
      case 'release':
        return readers.release(request.digest);
      case 'copy':
        if (this.#hidesSnapshots) await this.#quarantineDiverged();
        return this.#sendToEngine(await copyWriter.begin(request.meta, request.requestId));
      case 'write':
        return this.#sendToEngine(await copyWriter.write(request.bytes));
      case 'commit':
        return this.#commit();
      case 'suspend-copy':
        return copyWriter.suspend();
      case 'fetch-ended': // Queued, so that the list of snapshots includes the fetched one.
        return this.#fetchCall.onFetchEnded(request.outcome);
      case 'install':
        return this.#install(request.meta);
    }
  }

  #countReplayed(slot: Slot, bytes: number): void {
    if (this.#unreportedReplayBytes === undefined) return;
    this.#unreportedReplayBytes += bytes;
    if (this.#unreportedReplayBytes < replayReportBytes) return;
    this.#sendToEngine({ kind: 'replayed', slot, bytes: this.#unreportedReplayBytes });
    this.#unreportedReplayBytes = 0;
  }

  async #read(request: SnapshotRequest & { kind: 'read' }): Promise<void> {
    const { digest, requestId } = request;
    const { catalog, divergence, losses, readers } = this.#startedComponents();
    // Serve no snapshots while the state may be wrong. A peer that loaded a wrong state would agree
    // with this replica's digests, and together they could outvote a correct member.
    const refusal = divergence.error?.code;
    if (refusal !== undefined)
      return this.#sendToEngine({ kind: 'read-failed', requestId, code: refusal });
    try {
      this.#sendToEngine({ kind: 'read', requestId, bytes: await readers.read(request) });
    } catch (error) {
      this.#sendToEngine({ kind: 'read-failed', requestId, code: errorCodeOf(error) });
      const meta = readers.metaOf(digest);
      const isGone = errorCodeOf(error) === 'RSL_SNAPSHOT_GONE';
      if (meta === undefined || !(isGone || isCorrupt(error))) return;
      await readers.release(digest);
      const wasListed = catalog.findByDigest(digest) !== undefined;
      // The other snapshots may be lost too. The check does not find corrupt content.
      await losses.checkNow();
      const isHandled = wasListed && catalog.findByDigest(digest) === undefined;
      if (!isGone && !isHandled) await this.#onSnapshotLost(meta, toError(error));
    }
  }

  /** Handles a corrupt or missing snapshot. If it was the newest, saves a replacement. */
  async #onSnapshotLost(meta: SnapshotMeta, corruption: Error | undefined): Promise<void> {
    const { catalog } = this.#startedComponents();
    const isNewest = catalog.snapshots[0]?.digest === meta.digest;
    if (corruption !== undefined) await catalog.quarantine(meta, corruption);
    else await catalog.onMissing(meta);
    if (!isNewest) return;
    this.#policy.isNewestLost = true;
    this.#policy.markSnapshotMissing();
    this.#startedComponents().saver.saveIfDue();
  }

  async #commit(): Promise<void> {
    const { copyWriter, catalog } = this.#startedComponents();
    const response = await copyWriter.commit();
    this.#sendToEngine(response);
    if (response?.kind === 'copied') await catalog.onAdded();
  }

  async #install({ digest }: SnapshotMeta): Promise<void> {
    const { replica, catalog, hasher, loader, saver } = this.#startedComponents();
    const meta = catalog.findByDigest(digest);
    if (meta === undefined) {
      return this.#sendToEngine({ kind: 'install-failed', code: 'RSL_SNAPSHOT_GONE' });
    }
    await Promise.all([saver.suspend(), hasher.suspend()]);
    if (this.#divergenceBackup !== undefined) await this.#divergenceBackup.finish();
    try {
      // While the replica is awaiting a snapshot, `meta` may be a local file that failed to load at
      // startup, so verify it. Otherwise it was copied from a peer, and verified on commit.
      await loader.install(meta, this.#isAwaitingSnapshot ? 'verify' : 'skip-verify');
    } catch (cause) {
      const error = toError(cause);
      if (isFatal(error)) return replica.fail(error);
      // Quarantine the snapshot, except after an I/O error. Such an error may be transient, and
      // this may be the only snapshot.
      const code = errorCodeOf(error);
      // A snapshot of a missing release is intact, but the next start could not load it either.
      if (code === 'RSL_RELEASE_MISSING') await catalog.exclude(meta);
      else if (code !== 'RSL_STORAGE_FAILED') await catalog.quarantine(meta, error);
      this.#sendToEngine({ kind: 'install-failed', code });
      hasher.resume();
      return saver.resume();
    }
    this.#isAwaitingSnapshot = false;
    this.#onLoaded(meta, replica);
    this.#sendToEngine({ kind: 'installed', slot: meta.slot, membership: meta.membership });
    hasher.resume();
    saver.resume();
  }

  /** The state in memory may be the last copy, so save it before it is given up. */
  async #replaceLostFiles(): Promise<void> {
    const { losses, replica, saver } = this.#startedComponents();
    await this.#queue;
    await saver.suspend(); // The end of an install resumes the saver.
    replica.state.replaceDeletedReleases?.();
    await losses.checkNow();
    if (!this.#policy.isNewestLost) return;
    this.#policy.setPaused(false);
    await saver.finishDueSave();
  }

  async #close(failure: RslError | undefined): Promise<void> {
    const { logger } = this.#context;
    const components = this.#components;
    components?.alarms.close();
    components?.losses.close();
    this.#fetchCall.close();
    try {
      await Promise.all([components?.saver.suspend(), components?.hasher.suspend()]);
      try {
        if (failure === undefined && this.#isStartupLoadDone) await this.#replaceLostFiles();
      } finally {
        await components?.saver.close();
      }
      await components?.space.close();
      await this.#queue;
      if (failure?.code === 'RSL_DIVERGED') await components?.catalog.quarantineAll(failure);
      await this.#divergenceBackup?.finish();
      await components?.copyWriter.suspend();
      await components?.readers.close();
    } catch (err) {
      logger.warn({ err }, 'failed to close the snapshot service cleanly');
    } finally {
      await this.#store.close();
    }
  }
}
