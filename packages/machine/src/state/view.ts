/** The base class of the *views*, through which handlers read and change the cells of a state. */
import { RslError } from '@rsl/core';
import { type Contents, propertyPath, type ReadableView, viewKey } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { copyValue } from '../values/value-codec.ts';
import { formatPath, keyStepOf } from '../values/value-writer.ts';
import type { Cell } from './cell.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

/** In place of a key: all of a cell's contents, which every change of the cell affects. */
export const allKeys = Symbol('all keys');
/** In place of a key: which keys a cell has, in which order, or the length of an array. */
export const keyList = Symbol('key list');
/** In place of a key: the removal of all entries of a map or a set at once. */
export const clearing = Symbol('clearing');

/** Locates an object that is the key of a map or the element of a set, or the value of that key. */
export class EntryKey {
  /** Stands for the step of an iteration, or is the key's `View.id`. */
  readonly number: number;
  readonly part: 'keys' | 'values';

  constructor(part: 'keys' | 'values', number: number) {
    this.part = part;
    this.number = number;
  }
}

/** What views need from the tracker of their state. */
export interface ViewOwner {
  /** True while a watched query runs. Otherwise `onRead` does nothing. */
  readonly isRecording: boolean;
  readonly isInQuery: boolean;
  /** Counts the calls of `beginWrite`. */
  readonly writeCount: number;
  /** Returns what a handler gets for `cell`, which the cell of `parent` holds at `key`. */
  reach(parent: View, key: unknown, cell: Cell): object;
  /** Returns what `reach` would, if that is a frozen copy that exists already; see scan.ts. */
  cachedRowOf(cell: Cell): object | undefined;
  /** Returns the primitive or the cell that stands for `value`, or `value` if there is none. */
  lookUp(value: unknown): unknown;
  /** Like `lookUp`, for a value that is about to be stored at `key`. Throws if it cannot be. */
  prepare(parent: View, key: unknown, value: unknown): unknown;
  /** May follow the removal of `item` from one place, so that the commit need not copy it. */
  onRemoved(item: unknown): void;
  /** Returns the `id` of the cell's view, or 0 if it has none. */
  idOf(cell: Cell): number;
  /** Notes that the running query depends on `key`, which is a primitive, a cell or a stand-in. */
  onRead(view: View, key: unknown): void;
  /**
   * Wakes the watches that have read `key` or `allKeys`. Call it for each key, before the change.
   * If the length or order of an array changes, `spliceStart` is the first affected index.
   */
  onChange(view: View, key: unknown, spliceStart?: number): void;
  /** Must precede each change of a cell. `key` is `allKeys` or the changed key. */
  beginWrite(view: View, key: unknown, undoBytes?: number): void;
  /** Adds a primitive or a cell that describes the change to the checksum. */
  addToChecksum(item: unknown): void;
  /**
   * The steps that undo the changes of the transaction, and those that complete them. Call no
   * function between a change and the logging of its undo, because the stack may overflow there.
   */
  readonly undoSteps: (() => void)[];
  readonly commitSteps: (() => void)[];
  /** The steps by which a logger begins to read all of a view; see logger-reads.ts. */
  onToJsonRead(view: View): void;
  onKeysListed(view: View): void;
  onPrototypeRead(view: View): void;
  /** Runs `read`, which gives none of the views that it reaches to a handler. */
  peek<T>(read: () => T): T;
}

/** A value cannot be stored in the state. The message is the same on all replicas. */
export class UnsupportedValueError extends RslError {
  constructor(message: string) {
    super('RSL_UNSUPPORTED_VALUE', message);
  }
}

/** The fields are only declared, because field initializers make a view slower to create. */
export class View implements ReadableView {
  declare readonly owner: ViewOwner;
  declare readonly cell: Cell;
  /** What handlers see. */
  declare value: object;
  /** Where the call first reached the view. */
  declare parent: View | undefined;
  declare key: unknown;
  /** A hash of the path, by which the checksum says which object was written. */
  declare id: number;

  constructor(owner: ViewOwner, cell: Cell, value: object) {
    this.owner = owner;
    this.cell = cell;
    this.value = value;
    this.id = 0;
    this.parent = this.key = undefined;
  }

  /** Returns the key at which the item that is now at `key` was when the call began. */
  originalKeyOf(key: unknown): unknown {
    return key;
  }

  /** Fills `contents` for the encoder. A draft is never asked to. */
  readInto(_contents: Contents): void {}

  /** Returns an expression such as `state.accounts.get("alice")`, for the item at `keys[0]`. */
  pathOf(...keys: [] | [unknown]): string {
    const steps = keys.map((key) => stepOf(this.cell.tag, key));
    for (let { key, parent } = this; parent !== undefined; { key, parent } = parent)
      steps.push(stepOf(parent.cell.tag, key));
    return formatPath('state', steps.reverse());
  }

  /** `problem` follows the path in the message. */
  refuse(problem: string, ...keys: [] | [unknown]): never {
    throw new UnsupportedValueError(this.pathOf(...keys) + problem);
  }
}

export abstract class ViewIterator implements IterableIterator<unknown> {
  abstract next(): IteratorResult<unknown>;

  [Symbol.iterator](): this {
    return this;
  }
}

/** On Node 20, spreading reads the result of a native iterator three times as fast as a literal. */
export function iteratorResultOf(value: unknown, done: boolean): IteratorResult<unknown> {
  const result: { value: unknown; done?: boolean } = [].values().next();
  result.value = value;
  result.done = done;
  return result as IteratorResult<unknown>;
}

// Inherit the helpers of iterators, such as `map`, where the runtime has them.
Object.setPrototypeOf(
  ViewIterator.prototype,
  Object.getPrototypeOf(Object.getPrototypeOf(new Map().keys())) as object,
);

function stepOf(tag: number, key: unknown): string {
  if (key instanceof EntryKey) return `.${tag === tags.set ? 'values' : key.part}()[…]`;
  if (tag === tags.array && typeof key === 'number') return `[${key}]`;
  if (tag === tags.map) return keyStepOf(key);
  return typeof key === 'string' ? propertyPath(key) : `[${String(key)}]`;
}

/** Returns the view whose value is `object`, unless that view is a draft. */
export function viewOf(object: object): View | undefined {
  try {
    const view = (object as { [viewKey]?: View })[viewKey];
    return view?.value === object ? view : undefined;
  } catch (error) {
    throwIfLimit(error);
    return undefined; // A proxy of the application has thrown.
  }
}

/**
 * Returns a deep copy of a part of the state, for a logger that runs on only some replicas. Unlike
 * `structuredClone`, it leaves no trace in the checksum that replicas compare. Throws
 * RSL_UNSUPPORTED_VALUE for a value that the state could not hold.
 */
export function copyOf<T>(value: T): T {
  const copy = () => copyValue(value, 'value') as T;
  const view = typeof value === 'object' && value !== null ? viewOf(value) : undefined;
  return view === undefined ? copy() : view.owner.peek(copy);
}

export const inspectKey = Symbol.for('nodejs.util.inspect.custom');

/** Lets `console.log` show the contents of a view. */
export function inspectView(this: object): unknown {
  try {
    return copyOf(this);
  } catch (error) {
    throwIfLimit(error);
    return `[${(error as Error).message}]`;
  }
}
