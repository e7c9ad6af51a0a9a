/**
 * Presents a state as it was when a save began. The save is written in steps, and between those,
 * commands change the cells in place. Before its first change, a cell that a save may still need is
 * therefore copied.
 *
 * Encoding the cell at that moment would be simpler. But shared objects would then be numbered
 * according to the commands that ran during the save, so equal states could have different bytes.
 */
import type { Heap } from '@rsl/core';
import { Contents, readContents, withHoles } from '../values/contents.ts';
import type { PausableSource } from '../values/state-codec.ts';
import { tags } from '../values/tokens.ts';
import { type Cell, generationCount } from './cell.ts';
import { Table } from './table.ts';

/** The approximate size of a copy, and of its entry in the table. */
const bytesOfCopy = (items: readonly unknown[]): number => 256 + 8 * items.length;
/** The copies may always use this share of the heap. */
const copiesShare = 1 / 16;
/** They may use more until this share of the heap is in use, including garbage. */
const usedShareMax = 0.7;

/** The saves of one state that are in progress. */
export class OpenSaves {
  readonly sources = new Set<SaveSource>();
  /** Counts the saves that have begun. */
  generation = 0;

  /** Call this before `cell` changes. */
  preserve(cell: Cell): void {
    if (cell.generation === this.generation) return;
    for (const source of this.sources) source.preserve(cell);
    cell.generation = this.generation;
  }
}

export class SaveSource implements PausableSource {
  readonly #saves: OpenSaves;
  readonly #heap: Heap | undefined;
  readonly #generation: number;
  /** The copied items of cells, and the numbers of the shared cells that have been written. */
  readonly #copies = new Table(2);
  readonly #numbers = new Table(2);
  #copiedBytes = 0;
  #isOutOfHeap = false;

  constructor(saves: OpenSaves, heap: Heap | undefined) {
    this.#saves = saves;
    this.#heap = heap;
    this.#generation = saves.generation = (saves.generation + 1) % generationCount;
    saves.sources.add(this);
  }

  preserve(cell: Cell): void {
    if (this.#copies.find(cell) >= 0) return;
    const items = cell.copyItems();
    this.#copies.set(cell, items);
    this.#addCopiedBytes(bytesOfCopy(items));
  }

  #addCopiedBytes(bytes: number): void {
    const heap = this.#heap;
    this.#copiedBytes += bytes;
    if (heap !== undefined) heap.saveBytes = (heap.saveBytes ?? 0) + bytes;
  }

  /** False once the heap has no room for the copies that further commands would make. */
  get mayPause(): boolean {
    const heap = this.#heap;
    if (heap !== undefined && this.#copiedBytes > copiesShare * heap.sizeBytes) {
      const { oldBytes, youngBytes } = heap.measure();
      this.#isOutOfHeap ||= oldBytes + youngBytes > usedShareMax * heap.sizeBytes;
    }
    return !this.#isOutOfHeap;
  }

  numberOf(object: object): number | undefined {
    const position = (object as Cell).isShared ? this.#numbers.find(object) : -1;
    return position < 0 ? undefined : (this.#numbers.items[position + 1] as number);
  }

  registerAndRead(object: object, number: number): Contents {
    const cell = object as Cell;
    if (cell.isShared) this.#numbers.set(cell, number);
    const items = this.#takeCopy(cell) ?? cell.copyItems();
    const saves = this.#saves;
    // If no other save may need the cell, its next change need not copy it.
    if (saves.sources.size === 1 && saves.generation === this.#generation)
      cell.generation = this.#generation;
    if (cell.tag === tags.binary) return readContents(items[0] as object);
    const contents = new Contents();
    contents.tag = cell.tag;
    contents.items = cell.tag === tags.array ? withHoles(items) : items;
    return contents;
  }

  #takeCopy(cell: Cell): unknown[] | undefined {
    const copies = this.#copies;
    const position = copies.find(cell);
    if (position < 0) return undefined;
    const items = copies.items[position + 1] as unknown[];
    copies.delete(position);
    copies.completeDeletion(cell);
    this.#addCopiedBytes(-bytesOfCopy(items));
    return items;
  }

  close(): void {
    this.#saves.sources.delete(this);
    this.#addCopiedBytes(-this.#copiedBytes);
  }
}
