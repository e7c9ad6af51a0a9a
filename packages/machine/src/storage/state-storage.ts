/**
 * Saves a running machine's state to snapshots, replaces the state with a snapshot's, and calls the
 * functions through which a store opens, commits and closes a state on disk.
 */
import { types } from 'node:util';
import {
  type Heap,
  QueryFailedError,
  RslError,
  type StateMachine,
  type StateOwner,
  type StoredPosition,
} from '@rsl/core';
import { applicationVersionMax, incompleteResetHistory } from '@rsl/core/internal';
import { checkInteger } from '@rsl/core/protocol';
import { cellBuilder } from '../state/cell-builder.ts';
import { SaveSource } from '../state/save-source.ts';
import type { Tracker } from '../state/tracker.ts';
import { StoreFaultError } from '../state/transactions.ts';
import { checkSynchronous, discardIfPromise } from '../definition/synchronous.ts';
import { isObject } from '../values/contents.ts';
import { PrimitivePool } from '../values/primitive-pool.ts';
import {
  foreignSnapshotError,
  saveState,
  StateLoader,
  type VersionedState,
} from '../values/state-codec.ts';
import { PendingWork } from '../work/pending-work.ts';
import { decodeRecord } from '../work/work-item.ts';
import { isAsync, type Items, ItemStream } from './item-stream.ts';
import { decodeInBatches, inBatches } from './row-batch.ts';
import type { Store } from '../definition/store.ts';

/** While a snapshot of up to this size is loaded, the old state stays in memory. */
const smallSnapshotBytesMax = 256 * 1024;
/** A load commits after this many bytes, because one huge commit would block the event loop. */
const bytesPerLoadCommit = 4 * 1024 * 1024;
/** The history of a partly loaded state. It matches no log, so the next start loads again. */
const incompleteHistory = 'incomplete load';

/** The library's own fields, with which every snapshot begins. */
export type SnapshotHeader = Omit<VersionedState, 'state'>;

type LoadedHeader = SnapshotHeader & Pick<StateLoader, 'deletedFields'>;

/** What a snapshot of a state on disk has in place of a state. Without `saved`, items follow. */
export interface CustomState {
  readonly saved?: readonly unknown[];
}

export interface StoredParts {
  /** Is saved, loaded and committed together with the state. */
  readonly work: PendingWork;
  /** Owns a state in memory. */
  readonly tracker: Tracker | undefined;
  readonly store: Store | undefined;
}

export class StateStorage {
  readonly #comparesWholeSaves: boolean;
  readonly #state: StoredParts;
  readonly #openStreams = new Set<ItemStream>();
  /** True from when a load begins to replace the state until a load has succeeded. */
  #isIncomplete = false;
  #lastLoad: Promise<unknown> | undefined;
  #closing: Promise<void> | undefined;
  /**
   * True while commands or a hook change the state. It stays true if an exception interrupts the
   * change and stops the replica.
   */
  isChanging = false;
  /** Set while the state has changes from a slot for which `commit` has not been called. */
  uncommittedPosition: StoredPosition | undefined;

  constructor(comparesWholeSaves: boolean, state: StoredParts) {
    this.#comparesWholeSaves = comparesWholeSaves;
    this.#state = state;
  }

  get isReadable(): boolean {
    return !this.#isIncomplete && this.#closing === undefined;
  }

  /** Throws RSL_QUERY_FAILED unless the state is complete and open. */
  checkReadable(): void {
    // While a query was waiting to run, a slot may have failed partway through.
    if (this.isReadable && !this.isChanging) return;
    let problem = 'has stopped in the middle of a slot';
    if (this.#closing !== undefined) problem = 'has closed';
    else if (this.#isIncomplete) problem = 'has yet to load a snapshot';
    throw new QueryFailedError(`the replica ${problem}; use another`);
  }

  /** Only for a state on disk. Returns its position, and reads its pending work. */
  async open(owner?: StateOwner): Promise<StoredPosition> {
    const store = this.#state.store as Store;
    const { slot, version, history } = { ...(await store.open(owner)) };
    checkInteger('open().slot', slot, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('open().version', version, 1, applicationVersionMax);
    // An interrupted `load` may have deleted any part of the work. The next load replaces it all.
    if (history !== incompleteHistory && history !== incompleteResetHistory)
      this.#state.work.readFrom(store.work.values());
    return { slot, version, history };
  }

  commit({ history, slot, version }: StoredPosition): void {
    this.uncommittedPosition = undefined;
    const { store, work } = this.#state;
    if (store === undefined) return;
    try {
      work.writeTo(store.work);
      checkSynchronous('store.commit', store.commit({ slot, version, history }));
    } catch (cause) {
      throw new StoreFaultError(cause);
    }
  }

  save(
    { slot, version }: Required<SnapshotHeader>,
    heap?: Heap,
    findDeletedFields = (): readonly string[] => [],
  ): ReturnType<StateMachine['save']> {
    if (this.#closing !== undefined) throw closedError();
    const { tracker, work } = this.#state;
    const header = { version, work: work.save() };
    // Until the first switch, each replica has the initial state of its own release.
    if (tracker !== undefined && version === 0) return saveState({ ...header, state: {} });
    if (tracker !== undefined)
      return saveState(
        { ...header, state: tracker.root, findDeletedFields },
        () => new SaveSource(tracker.saves, heap),
      );
    // `save` may read through another connection, which sees only committed changes.
    if (this.uncommittedPosition !== undefined) this.commit(this.uncommittedPosition);
    const items = this.#callSave();
    // A collection may hold live objects, so encode all of it at once.
    if (isCollection(items)) {
      const state: CustomState = { saved: [...(items as Iterable<unknown>)] };
      return saveState({ ...header, slot, state });
    }
    return new ItemStream({
      header: saveState({ ...header, slot, state: {} }),
      items,
      saveAgain: () => this.#callSave(),
      comparesWholeSaves: this.#comparesWholeSaves,
      openStreams: this.#openStreams,
    }).chunks;
  }

  /**
   * Encodes a state in memory and its pending work, outside the heap. Returns a function that puts
   * them back, which undoes any number of transactions.
   */
  checkpoint(version: number): () => void {
    const chunks = [...(this.save({ slot: 0, version }) as Iterable<Uint8Array>)];
    return () => {
      this.#releaseState();
      const work = new PendingWork();
      const loader = new StateLoader(cellBuilder, recordLoaderOf(work));
      for (const chunk of chunks) loader.add(chunk);
      this.#state.tracker?.replace(loader.loaded?.state as object);
      this.#state.work.replaceWith(work);
      this.#isIncomplete = false;
    };
  }

  #callSave(): Items {
    const items: unknown = this.#state.store?.save();
    const isIterable = isObject(items) && (Symbol.iterator in items || isAsync(items as Items));
    if (isIterable && !ArrayBuffer.isView(items)) return items as Items;
    const actual = discardIfPromise(items) ? 'a promise' : 'a single value';
    const advice = 'return an array of items, as in [value], or an iterator';
    throw new RslError('RSL_INVALID_MACHINE', `\`save\` returned ${actual}; ${advice}`);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<LoadedHeader> {
    if (this.#closing !== undefined) throw closedError();
    const iterator = chunks[Symbol.asyncIterator]();
    const loading = this.#load(iterator);
    this.#lastLoad = loading.catch(() => {});
    try {
      return await loading;
    } finally {
      await iterator.return?.();
    }
  }

  async #load(chunks: AsyncIterator<Uint8Array>): Promise<LoadedHeader> {
    const { tracker } = this.#state;
    const isPlain = tracker !== undefined;
    const work = new PendingWork();
    const loader = new StateLoader(isPlain ? cellBuilder : undefined, recordLoaderOf(work));
    for (let bytes = 0; loader.loaded === undefined;) {
      const { done, value } = await chunks.next();
      if (done === true) throw foreignSnapshotError();
      bytes += value.length;
      if (isPlain && bytes > smallSnapshotBytesMax) this.#releaseState();
      loader.add(value);
    }
    const { state, ...header } = loader.loaded;
    const { slot, version } = header;
    if ((slot === undefined) !== isPlain) throw saveMismatchError(slot !== undefined);
    if (slot === undefined) {
      await checkEnd(loader, chunks);
      if (!isObject(state)) throw foreignSnapshotError();
      tracker?.replace(state);
    } else {
      this.#isIncomplete = true;
      await this.#interruptSaves();
      // Slot 0 would claim that the stored state is empty, whatever its history.
      const incomplete =
        slot === 0
          ? { slot: 1, version, history: incompleteResetHistory }
          : { slot, version, history: incompleteHistory };
      this.commit(incomplete);
      const onProgress = (): void => this.commit(incomplete);
      const read = (take: TakeItems): AsyncIterator<unknown> =>
        readItems(state as CustomState, loader, chunks, { take, onProgress });
      await this.#callLoad(read, version);
    }
    this.#state.work.replaceWith(work);
    if (slot !== undefined) this.commit({ slot, version });
    this.#isIncomplete = this.isChanging = false;
    return { ...header, deletedFields: loader.deletedFields };
  }

  /** Passes the items to the store's `load`, and throws unless `load` has received all of them. */
  async #callLoad(
    read: (take: TakeItems) => AsyncIterator<unknown>,
    version: number,
  ): Promise<void> {
    let isBatched = false;
    const items = read((loader) =>
      isBatched ? decodeInBatches(loader.takeItemTokens()) : loader.takeItems(),
    );
    let failure: { readonly error: unknown } | undefined;
    const onError = (error: unknown): never => {
      failure ??= { error };
      throw error;
    };
    // The iterator has no `return`, so that leaving a loop does not hide the remaining items.
    const iterator = { next: () => items.next().catch(onError) };
    const iterable = {
      [Symbol.asyncIterator]: () => iterator,
      [inBatches](): object {
        isBatched = true;
        return iterable;
      },
    };
    await this.#state.store?.load(iterable as AsyncIterable<never>, { version });
    if (failure !== undefined) throw failure.error;
    if ((await items.next()).done === true) return;
    const advice = 'make it async, and read them with `for await (const item of items)`';
    throw new RslError('RSL_INVALID_MACHINE', `\`load\` did not read all items; ${advice}`);
  }

  /** Drops the state that a snapshot is about to replace, since the heap may not hold both. */
  #releaseState(): void {
    if (this.#isIncomplete) return;
    this.#isIncomplete = true;
    this.#state.tracker?.replace({});
    this.#state.work.replaceWith(new PendingWork());
  }

  /** Calls the store's `close` once, after every save and load has let go of the state. */
  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    await this.#lastLoad;
    await this.#interruptSaves();
    await this.#state.store?.close?.();
  }

  async #interruptSaves(): Promise<void> {
    await Promise.allSettled([...this.#openStreams].map((stream) => stream.interrupt()));
  }
}

/** Returns a function that adds a saved timer or effect to `work`. */
function recordLoaderOf(work: PendingWork): (record: Uint8Array) => void {
  const pool = new PrimitivePool();
  return (record) => work.addRecord(decodeRecord(record, pool));
}

/** True for a built-in collection or its iterator, neither of which is a point-in-time view. */
const isCollection = (items: Items): boolean =>
  Array.isArray(items) ||
  types.isMap(items) ||
  types.isSet(items) ||
  /^\[object (Array|Map|Set) Iterator\]$/.test(Object.prototype.toString.call(items));

/** Decodes the items that have arrived. */
type TakeItems = (loader: StateLoader) => Iterable<unknown>;

/** Yields the saved items. Reads a chunk only when the items before it have been taken. */
export async function* readItems(
  { saved }: CustomState,
  loader: StateLoader,
  chunks: AsyncIterator<Uint8Array>,
  { onProgress, take }: { readonly take: TakeItems; readonly onProgress?: () => void },
): AsyncGenerator<unknown, void, void> {
  yield* saved ?? take(loader);
  for (let bytes = 0; saved === undefined && !loader.hasAllItems;) {
    const { done, value } = await chunks.next();
    if (done === true) throw foreignSnapshotError();
    loader.add(value);
    for (const item of take(loader)) yield item;
    bytes += value.length;
    if (bytes < bytesPerLoadCommit) continue;
    bytes = 0;
    onProgress?.();
  }
  await checkEnd(loader, chunks);
}

/** Throws if the snapshot has more bytes. */
async function checkEnd(loader: StateLoader, chunks: AsyncIterator<Uint8Array>): Promise<void> {
  loader.end();
  for (let next = await chunks.next(); next.done !== true; next = await chunks.next())
    if (next.value.length > 0) throw foreignSnapshotError();
}

const closedError = (): RslError =>
  new RslError('RSL_CLOSED', 'this instance of the machine is closed; call create() for a new one');

const saveMismatchError = (isFromDisk: boolean): Error =>
  new Error(
    `the snapshot was saved from a state ${isFromDisk ? 'on disk' : 'in memory'}, unlike this ` +
      "machine's. A release cannot move the state between memory and disk; run the earlier code",
  );
