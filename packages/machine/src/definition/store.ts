/** The interface of a state on disk, which each node supplies. See docs/guide/large-state.md. */
import { types } from 'node:util';
import { InvalidOptionError, type StateOwner, type StoredPosition } from '@rsl/core';
import type { NotPromise } from './synchronous.ts';

/**
 * Where a `Store` keeps the timers and effects, such as a table of its database. The library
 * writes to it just before `commit`, so the writes commit together with the slot.
 */
export interface WorkStore {
  /** Returns all stored values, in any order. Called after `open`. */
  values(): Iterable<Uint8Array>;
  /** Stores a value, replacing any with the same key. */
  set(key: string, value: Uint8Array): unknown;
  /** Removes a value, if there is one. */
  delete(key: string): unknown;
  /** Removes all values. */
  clear(): unknown;
}

/**
 * A state on disk, such as a database. The handlers of a machine get the store as their state. It
 * belongs to a node and not to a release, so it should hold no logic of the application.
 *
 * `begin`, `release` and `rollBack` make each call a transaction. Their savepoints never nest. If
 * one of the three throws, the node stops with RSL_STORAGE_FAILED.
 */
export interface Store {
  /** If present, handlers get this instead of the store, so they cannot call the members below. */
  readonly facade?: object;
  /**
   * Names the software that can change the results, as in `['SQLite 3.50.4']`. While this differs
   * between voters, answers wait until a quorum has the same outcome. It is read before `open`.
   */
  readonly runtimeParts?: readonly string[];
  /** The absolute path of the store's files. Before `open`, a node may refuse one in memory. */
  readonly location?: string;
  /**
   * Returns the position that `commit` stored last, or `{ slot: 0, version: 1 }`. If its history
   * matches the log, execution resumes after its slot. Otherwise the replica **replaces the state**
   * with a snapshot, unless the history shows that it is another group's. So throw if there is data
   * without a position, and use `owner` to refuse another member's. Offline tools pass no `owner`.
   */
  open(owner?: StateOwner): StoredPosition | Promise<StoredPosition>;
  /** Opens a savepoint, before each command, query, hook and switch of releases. */
  begin(): NotPromise;
  /**
   * If present, replaces `begin` for a switch of releases, which runs the new migrations, if any. A
   * switch is the first transaction of its slot, and others may follow before the `commit`.
   */
  beginMigration?(): NotPromise;
  /** Runs before the `release` of a switch. An exception counts as one of the last migration. */
  checkMigration?(): NotPromise;
  /**
   * Runs before `release`. Returns a 32-bit checksum of the writes since `begin`, which replicas
   * store and compare. It must be equal on all of them, so adding or changing it needs a new group.
   */
  writeChecksum?(): number;
  /** Closes the savepoint, and keeps the changes since then for the next `commit`. */
  release(): NotPromise;
  /**
   * Closes the savepoint, and discards the changes since then. Every query ends in this way. The
   * time limit can end a query without running its `finally` blocks, so close any open cursor here.
   */
  rollBack(): NotPromise;
  /**
   * True if a handler's exception is a fault of this node's store, such as a full disk. The other
   * replicas would not fail the command, so this node stops with RSL_STORAGE_FAILED instead.
   */
  isStoreFault(exception: unknown): boolean;
  /**
   * Runs once the node has started. Call `onFault` if the store finds a fault outside a handler,
   * such as a damaged file. The node then stops with RSL_STORAGE_FAILED, even if it is idle.
   */
  watch?(onFault: (error: unknown) => void): void;
  /**
   * Atomically stores `position` together with all changes since the previous call. Runs after each
   * slot that has passed all checks, and before, during and after a `load`. Until a load has
   * finished, the position is one that matches no log. An exception stops the replica with
   * RSL_STORAGE_FAILED, or with RSL_LOAD_FAILED in a load.
   */
  commit(position: StoredPosition): NotPromise;
  /** Keeps the pending timers and effects. */
  readonly work: WorkStore;
  /**
   * Returns the whole state as *items* of plain data, for a snapshot. Every replica must return the
   * same items in the same order.
   *
   * Return an array if the state is small. Otherwise write a generator, or return any iterable or
   * async iterable. Commands execute while it is read, so it must open a point-in-time view of its
   * own before its first `yield` or `await`, and release the view in `finally`. The library checks
   * this by calling `save` twice, and discards the snapshot with RSL_INVALID_MACHINE if the two
   * calls differ. A node compares the first 16 MiB.
   */
  save(): Iterable<unknown> | AsyncIterable<unknown>;
  /**
   * Replaces the contents with the items that `save` returned after the migrations up to
   * `context.version`. It must read all items. Queries wait until it has finished, and an exception
   * stops the replica with RSL_LOAD_FAILED.
   */
  load(items: AsyncIterable<never>, context: { readonly version: number }): Promise<unknown>;
  /**
   * Runs once, when the replica has closed, failed or failed to start, or when an offline tool has
   * finished. No save or load is running by then. It must discard uncommitted changes, because a
   * failure may have interrupted a slot.
   */
  close?(): unknown;
}

/** The `state` of a machine whose state is on disk, as `onDisk` declares it. */
export interface OnDisk<S = Store> {
  readonly kind: 'on-disk';
  /** Never present. It only carries the type. */
  readonly store?: S;
}

/**
 * Declares that a machine's state is a store of type `S`, as in `state: onDisk<SqliteStore>()`.
 * Each node creates its own store, with the `store` option of `startNode`.
 */
export const onDisk = <S extends Store>(): OnDisk<S extends { facade: infer F } ? F : S> =>
  Object.freeze({ kind: 'on-disk' });

const synchronousMethods = ['begin', 'release', 'rollBack', 'isStoreFault', 'commit', 'save'];
const optionalMethods = [
  'beginMigration',
  'checkMigration',
  'writeChecksum',
  'watch',
  'close',
] as const;
const workMethods = ['values', 'set', 'delete', 'clear'] as const;
const usedStores = new WeakSet<object>();

/** Throws RSL_INVALID_OPTION unless `value` is a store that no other replica has used. */
export function checkStore(value: object): Store {
  const store = value as Store;
  const optional = optionalMethods.filter((name) => store[name] !== undefined);
  for (const name of [...synchronousMethods, 'open', 'load', ...optional]) {
    const method: unknown = Reflect.get(store, name);
    if (typeof method !== 'function')
      throw new InvalidOptionError(`store.${name}`, `expected a method, got ${typeof method}`);
    const isGenerator = types.isGeneratorFunction(method);
    if (isGenerator && name !== 'save')
      throw new InvalidOptionError(`store.${name}`, 'cannot be a generator, which would never run');
    if (!isGenerator && types.isAsyncFunction(method) && synchronousMethods.includes(name))
      throw new InvalidOptionError(`store.${name}`, `cannot be async; ${guideAdvice}`);
  }
  if (workMethods.some((name) => typeof store.work?.[name] !== 'function'))
    throw new InvalidOptionError('store.work', `expected a WorkStore; ${guideAdvice}`);
  const { runtimeParts = [] } = store;
  if (!Array.isArray(runtimeParts) || runtimeParts.some((part) => typeof part !== 'string'))
    throw new InvalidOptionError('store.runtimeParts', 'expected an array of strings');
  if (usedStores.has(store)) {
    const problem = 'returns the same object on every call, so replicas would share it';
    throw new InvalidOptionError('store', `${problem}. Create the object inside the function`);
  }
  usedStores.add(store);
  return store;
}

const guideAdvice = 'see docs/guide/large-state.md';
