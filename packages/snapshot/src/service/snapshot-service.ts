import { invariant } from '@rsl/contracts';
import { DivergedError } from '@rsl/core';
import {
  type ApplicationLayerContext,
  type ApplicationLayer,
  type LayerRequest,
  type Membership,
  noGroup,
  emptyMembership,
  type PortContext,
  type Slot,
  type SnapshotMeta,
  type SnapshotReader,
  type SnapshotStore,
  type Value,
} from '@rsl/core/protocol';
import { toError, errorCodeOf } from '../errors.ts';
import type { SnapshotResponse, SnapshotRequest } from '../messages.ts';
import { CopyWriter } from './copy-writer.ts';
import { AppliedMembership } from './applied-membership.ts';
import { SnapshotCatalog } from './snapshot-catalog.ts';
import type { SaveOptions } from './save-options.ts';
import { isCorrupt, SnapshotLoader } from './snapshot-loader.ts';
import { ProgressReporter } from './progress.ts';
import { ReaderPool } from './reader-pool.ts';
import { SavePolicy } from './save-policy.ts';
import { SnapshotSaver, type SavedSnapshot } from './snapshot-saver.ts';

/** Orders that wait; the layer has fewer out at any time. */
const ordersMax = 4_096;

/** What waits for no medium. */
type Noted = Extract<
  SnapshotRequest,
  { kind: 'membership-changed' | 'leadership-changed' | 'no-source' | 'save-needed' }
>;

const notedKinds: ReadonlySet<SnapshotRequest['kind']> = new Set([
  'membership-changed',
  'leadership-changed',
  'no-source',
  'save-needed',
]);

const waits = (order: SnapshotRequest): order is Exclude<SnapshotRequest, Noted> =>
  !notedKinds.has(order.kind);

/** Bytes that are executed again at a start are told so many at a time. */
const replayedBytes = 1024 * 1024;

/** What a keeper is made of once it has begun. */
interface Parts {
  readonly host: ApplicationLayerContext;
  readonly kept: SnapshotCatalog;
  readonly saver: SnapshotSaver;
  readonly loading: SnapshotLoader;
  readonly readers: ReaderPool;
  readonly copying: CopyWriter;
  readonly teller: ProgressReporter;
}

/**
 * The half of the snapshot layer beside the state machine. It owns the store: saves right behind
 * the slot after which a snapshot is due, loads at the start, and does what the layer orders, one
 * thing after the other; answers come in the order of the orders.
 */
export class SnapshotService implements ApplicationLayer {
  readonly #store: SnapshotStore;
  readonly #options: SaveOptions;
  readonly #context: PortContext;
  readonly #policy: SavePolicy;
  readonly #governing = new AppliedMembership();
  #parts: Parts | undefined;
  #orders: Promise<void> = Promise.resolve();
  #waiting = 0;
  /** Nothing was loaded at the start, and the log does not have everything (S6). */
  #isAwaitingSnapshot = false;
  /** The start has tried them: what is listed is what it has left. */
  #hasLoaded = false;
  #closing: Promise<void> | undefined;
  /** Executed again at this start, and not told; undefined once the other half runs. */
  #replayed: number | undefined = 0;

  constructor(store: SnapshotStore, options: SaveOptions, context: PortContext) {
    this.#store = store;
    this.#options = options;
    this.#context = context;
    this.#policy = new SavePolicy(options);
  }

  // ---- the replica

  async start(host: ApplicationLayerContext, firstSlot: Slot): Promise<'awaiting-snapshot' | void> {
    const parts = this.#partsFor(host);
    this.#parts = parts;
    const found = await parts.loading.loadNewest(firstSlot, host);
    // Whoever is in no group has nobody to ask.
    if (found.kind === 'awaiting-snapshot' && host.group === undefined) throw found.error;
    if (found.kind === 'loaded') {
      this.#isAt(found.meta, host);
      const { membership } = found.meta;
      if (membership.number !== emptyMembership.number) host.setMembership(membership);
    }
    const partialCopy = await parts.kept.store.findPartialCopy();
    this.#hasLoaded = true;
    this.#answer({ kind: 'snapshots', snapshots: parts.kept.loadable, partialCopy });
    if (found.kind !== 'awaiting-snapshot') return;
    this.#isAwaitingSnapshot = true;
    return 'awaiting-snapshot';
  }

  onExecuted(slot: Slot, value: Value): void {
    const { host, saver } = this.#begun;
    this.#countReplayed(slot, value.bytes.length);
    this.#policy.onExecuted(slot, value.bytes.length, host.state.timeMs);
    this.#governing.onExecuted(slot, value);
    saver.saveIfDue();
  }

  onRequest(order: LayerRequest): void {
    const what = order as SnapshotRequest;
    this.#replayed = undefined;
    if (!waits(what)) return this.#note(what);
    this.#waiting += 1;
    invariant(
      () => this.#waiting <= ordersMax,
      'snapshot-service-1 the orders that wait are bounded',
    );
    this.#orders = this.#orders
      .then(() => (this.#closing === undefined ? this.#obey(what) : undefined))
      .catch((cause: unknown) => this.#begun.host.fail(toError(cause)))
      .finally(() => {
        this.#waiting -= 1;
      });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  // ---- the operator

  /** Saves the state right behind the last slot; waits until there is one. */
  saveNow(): Promise<SavedSnapshot> {
    return this.#begun.saver.saveNow();
  }

  pauseSaving(): void {
    this.#policy.setPaused(true);
    this.#parts?.saver.abortScheduledSave();
  }

  resumeSaving(): void {
    this.#policy.setPaused(false);
    this.#parts?.saver.saveIfDue();
  }

  /** It has begun, and was not closed. */
  get isRunning(): boolean {
    return this.#parts !== undefined && this.#closing === undefined;
  }

  get snapshots(): readonly SnapshotMeta[] {
    return this.#parts?.kept.snapshots ?? [];
  }

  open(meta: SnapshotMeta): Promise<SnapshotReader> {
    return this.#store.open(meta);
  }

  // ---- inside

  get #begun(): Parts {
    if (this.#parts === undefined) throw new Error('a keeper was used before it had begun');
    return this.#parts;
  }

  #partsFor(host: ApplicationLayerContext): Parts {
    const { clock, logger } = this.#context;
    const { keep, onProgress, readersMax, saveRetryMs, saveBytesPerSecondMax } = this.#options;
    const reporter = new ProgressReporter(onProgress, logger);
    const catalog = new SnapshotCatalog(this.#store, keep, logger, reporter, (snapshots) =>
      this.#tellOf(snapshots),
    );
    const { state } = host;
    const fail = (error: Error): void => host.fail(error);
    const policy = this.#policy;
    const appliedMembership = this.#governing;
    return {
      host,
      kept: catalog,
      saver: new SnapshotSaver({
        appliedMembership,
        catalog,
        policy,
        state,
        saveRetryMs,
        saveBytesPerSecondMax,
        clock,
        logger,
        reporter,
        onComparisonSnapshot: ({ digest, layout, slot }) =>
          this.#answer({ kind: 'state-digest', slot, layout, digest }),
        fail,
      }),
      loading: new SnapshotLoader({ catalog, state, logger, reporter }),
      readers: new ReaderPool(catalog, readersMax),
      copying: new CopyWriter(catalog, reporter),
      teller: reporter,
    };
  }

  /** Not before one is loaded: of those that are found bad one after the other the log would go. */
  #tellOf(snapshots: readonly SnapshotMeta[]): void {
    if (this.#hasLoaded) this.#answer({ kind: 'snapshots', snapshots });
  }

  #answer(answer: SnapshotResponse): void {
    if (this.#closing === undefined) this.#begun.host.respond(answer);
  }

  #onGoverns(word: SnapshotRequest & { kind: 'membership-changed' }): void {
    this.#governing.onMembershipChanged(word);
    this.#stagger(word.membership);
    this.#begun.saver.saveIfDue();
  }

  #onLeads(leads: boolean): void {
    this.#policy.setLeader(leads);
    this.#begun.saver.saveIfDue();
  }

  #note(what: Noted): void {
    switch (what.kind) {
      case 'membership-changed':
        return this.#onGoverns(what);
      case 'leadership-changed':
        return this.#onLeads(what.isLeader);
      case 'save-needed':
        return this.#onWanted(what.neededSlot);
      case 'no-source':
        return this.#onUnserved(what.neededSlot);
    }
  }

  #onWanted(need: Slot): void {
    const { kept, saver } = this.#begun;
    if (kept.loadable.some(({ slot }) => slot >= need)) return;
    this.#policy.markNeededByPeer();
    saver.saveIfDue();
  }

  #onUnserved(neededSlot: Slot): void {
    const what = 'no peer gives a snapshot with this slot; asking goes on: look after the others';
    this.#context.logger.warn({ need: neededSlot }, what);
    this.#begun.teller.report({ kind: 'no-source', neededSlot });
  }

  #stagger({ members }: Membership): void {
    const ids = members.map(({ id }) => id).sort((a, b) => a - b);
    this.#policy.stagger(Math.max(0, ids.indexOf(this.#context.self)), Math.max(1, ids.length));
  }

  /** The state is the one of this snapshot. */
  #isAt({ digest, membership, slot }: SnapshotMeta, host: ApplicationLayerContext): void {
    const isFounding = membership.number === emptyMembership.number;
    this.#governing.onLoaded(slot, isFounding ? undefined : membership);
    this.#policy.onSaved(slot, host.state.timeMs);
    if (!isFounding) return this.#stagger(membership);
    const { group: from } = membership;
    host.setInitialState({ slot, digest, ...(from === noGroup ? {} : { from }) });
    // It says of no group that it is its state, so that nobody else can be given it.
    this.#policy.markMissing();
  }

  async #obey(order: Exclude<SnapshotRequest, Noted>): Promise<void> {
    const { copying, readers } = this.#begun;
    switch (order.kind) {
      case 'read':
        return this.#read(order);
      case 'release':
        return readers.release(order.digest);
      case 'copy':
        return this.#answer(await copying.begin(order.meta, order.requestId));
      case 'write':
        return this.#answerIf(await copying.write(order.bytes));
      case 'commit':
        return this.#commit();
      case 'suspend-copy':
        return copying.suspend();
      case 'diverged':
        return this.#onDiverged(order);
      case 'install':
        return this.#install(order.meta);
    }
  }

  #countReplayed(slot: Slot, bytes: number): void {
    if (this.#replayed === undefined) return;
    this.#replayed += bytes;
    if (this.#replayed < replayedBytes) return;
    this.#answer({ kind: 'replayed', slot, bytes: this.#replayed });
    this.#replayed = 0;
  }

  /** What it has saved leads every start back to where it is: another state has to come (P7). */
  async #onDiverged({
    others,
    slot,
    verdict,
  }: SnapshotRequest & { kind: 'diverged' }): Promise<void> {
    const { host, kept, saver, teller } = this.#begun;
    const { logger } = this.#context;
    const error = new DivergedError(slot, verdict, others);
    const stops = verdict === 'here' && this.#options.onDiverged === 'stop';
    const level = this.#options.onDiverged === 'stop' ? 'error' : 'warn';
    logger[level]({ err: error, code: error.code, slot, verdict, others }, 'states have diverged');
    teller.report({ kind: 'diverged', slot, verdict, others, error });
    if (!stops) return;
    await saver.suspend();
    // There is room for one: the newest tells most.
    for (const meta of kept.snapshots.toReversed()) await kept.quarantine(meta, error);
    host.fail(error);
  }

  #answerIf(answer: SnapshotResponse | undefined): void {
    if (answer !== undefined) this.#answer(answer);
  }

  async #read(order: SnapshotRequest & { kind: 'read' }): Promise<void> {
    const { digest, requestId } = order;
    const { readers } = this.#begun;
    try {
      this.#answer({ kind: 'read', requestId, bytes: await readers.read(order) });
    } catch (error) {
      this.#answer({ kind: 'read-failed', requestId, code: errorCodeOf(error) });
      const meta = readers.metaOf(digest);
      const isGone = errorCodeOf(error) === 'RSL_SNAPSHOT_GONE';
      if (meta === undefined || !(isGone || isCorrupt(error))) return;
      await readers.release(digest);
      await this.#lose(meta, isGone ? undefined : toError(error));
    }
  }

  /** One that is no good is soon replaced: the state itself is. */
  async #lose(meta: SnapshotMeta, error: Error | undefined): Promise<void> {
    const { kept } = this.#begun;
    const isNewest = kept.snapshots[0]?.digest === meta.digest;
    if (error !== undefined) await kept.quarantine(meta, error);
    // An older one may just have been discarded; nobody does that with the newest.
    else if (isNewest) await kept.onLost(meta);
    if (!isNewest) return;
    this.#policy.markMissing();
    this.#begun.saver.saveIfDue();
  }

  async #commit(): Promise<void> {
    const { copying, kept } = this.#begun;
    const answer = await copying.commit();
    this.#answerIf(answer);
    if (answer?.kind === 'copied') await kept.onAdded();
  }

  async #install({ digest }: SnapshotMeta): Promise<void> {
    const { host, kept, loading, saver } = this.#begun;
    const meta = kept.findByDigest(digest);
    if (meta === undefined) {
      return this.#answer({ kind: 'install-failed', code: 'RSL_SNAPSHOT_GONE' });
    }
    await saver.suspend();
    try {
      // What was there before this start may be what could not be loaded at it.
      await loading.install(meta, this.#isAwaitingSnapshot ? 'verify' : 'verified');
    } catch (cause) {
      const error = toError(cause);
      // Half of it may be in the state machine: nothing may be executed on that any more.
      if (errorCodeOf(error) === 'RSL_LOAD_FAILED') return host.fail(error);
      // A medium may read again what it does not now; this may be the last one that is here.
      if (errorCodeOf(error) !== 'RSL_STORAGE_FAILED') await kept.quarantine(meta, error);
      this.#answer({ kind: 'install-failed', code: errorCodeOf(error) });
      return saver.resume();
    }
    this.#isAwaitingSnapshot = false;
    this.#isAt(meta, host);
    this.#answer({ kind: 'installed', slot: meta.slot, membership: meta.membership });
    saver.resume();
  }

  async #close(): Promise<void> {
    const { logger } = this.#context;
    const parts = this.#parts;
    try {
      await parts?.saver.close();
      await this.#orders;
      await parts?.copying.suspend();
      await parts?.readers.close();
    } catch (err) {
      logger.warn({ err }, 'snapshots did not close well');
    } finally {
      await this.#store.close();
    }
  }
}
