/**
 * Presents a state as it was when a save began, while commands keep changing it in place.
 *
 * To *capture* an object is to take a shallow copy of it and of every object that it leads to,
 * stopping at each `SnapshotMap`, which is frozen instead. Before the writer pauses, the unwritten
 * items of its open containers are captured, starting with the root's. A frozen map reports each
 * value before a handler gets it, and the value is captured then. So a handler can reach only
 * objects that have been written or captured, or are new, and any other object is unchanged.
 *
 * The writer visits the objects in an order that depends only on the state, so all replicas write
 * the same bytes whatever their handlers touched, and an object that entries share stays shared.
 */
import type { ClassTable } from './class-table.ts';
import { type Contents, readContents } from './contents.ts';
import type { ValueObserver } from './map-view.ts';
import { ObjectMarks } from './object-marks.ts';
import { tags } from './tokens.ts';
import type { ObjectSource } from './value-writer.ts';

/** The mark of an object that was stored after the save began. */
const newMark = 0;
/** Other marks are odd for a captured object, and even for one that has been written. */
const capturedMark = (index: number): number => 2 * index + 1;
const writtenMark = (number: number): number => 2 * number + 2;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

export class PointInTimeSource implements ObjectSource, ValueObserver {
  readonly #classes: ClassTable;
  readonly #marks = new ObjectMarks();
  /** The copies that have not been written yet, and the unused positions among them. */
  readonly #captured: (Contents | undefined)[] = [];
  readonly #freeIndexes: number[] = [];
  /** An error in a call from a handler. It must fail the save, not the command on one replica. */
  #failure: { readonly error: unknown } | undefined;

  constructor(classes: ClassTable) {
    this.#classes = classes;
  }

  onRead(value: unknown): void {
    try {
      if (isObject(value) && this.#marks.get(value) === undefined) this.#capture(value);
    } catch (error) {
      this.#failure ??= { error };
    }
  }

  /** Marking a new object only avoids copying it. */
  onStored(value: unknown): void {
    try {
      if (isObject(value) && this.#marks.get(value) === undefined) this.#marks.set(value, newMark);
    } catch (error) {
      this.#failure ??= { error };
    }
  }

  numberOf(object: object): number | undefined {
    const mark = this.#marks.get(object) ?? newMark;
    return mark === newMark || mark % 2 === 1 ? undefined : mark / 2 - 1;
  }

  take(object: object, number: number): Contents {
    if (this.#failure !== undefined) throw this.#failure.error;
    const mark = this.#marks.get(object) ?? newMark;
    this.#marks.set(object, writtenMark(number));
    // A handler may store a constant during the save that the old state also contains.
    if (mark === newMark) return readContents(object, this.#classes, this);
    const index = (mark - 1) / 2;
    const contents = this.#captured[index] as Contents;
    this.#captured[index] = undefined;
    this.#freeIndexes.push(index);
    return contents;
  }

  #capture(root: object): void {
    const unvisited = [this.#copy(root)];
    for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
      if (next.tag === tags.binary || next.problem !== undefined) continue;
      for (const item of next.items)
        if (isObject(item) && this.#marks.get(item) === undefined) unvisited.push(this.#copy(item));
    }
  }

  #copy(object: object): Contents {
    const contents = readContents(object, this.#classes, this);
    const index = this.#freeIndexes.pop() ?? this.#captured.length;
    this.#captured[index] = contents;
    this.#marks.set(object, capturedMark(index));
    return contents;
  }

  /** Must be called, so that the maps stop reporting to this save. */
  close(): void {
    for (const contents of this.#captured) contents?.view?.close();
    this.#marks.release();
  }
}
