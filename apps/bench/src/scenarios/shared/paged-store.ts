/**
 * Stores each value in a fixed-size cell of a large buffer (a page), which the GC does not scan.
 * Cells are copy-on-write: if a view from `freeze` may still read a cell, a write moves the value
 * to a new cell.
 */

/** Copies one value, as it was when `freeze` was called, into a buffer. */
export type ValueWriter = (into: Buffer, at: number) => void;

const cellsPerPage = 65_536;
const keysPerBlock = 4_096;
const noCell = -1;

export class PagedStore {
  readonly #valueBytes: number;
  /** The cell of each key, in blocks of consecutive keys. */
  readonly #blocks = new Map<number, Int32Array>();
  /** The blocks that were created or copied after the last freeze, so no view uses them. */
  readonly #unsharedBlocks = new Set<Int32Array>();
  size = 0;
  readonly #pages: Buffer[] = [];
  #cellCount = 0;
  #freeCells: number[] = [];
  #viewCount = 0;
  /** One flag per cell: 1 if the cell was assigned after the last freeze, so no view uses it. */
  readonly #unsharedFlags: Uint8Array[] = [];
  /** Cells with old values that only frozen views still read. Freed when the last view ends. */
  readonly #viewOnlyCells: number[] = [];

  constructor(valueBytes: number) {
    this.#valueBytes = valueBytes;
  }

  /** Overwrites the start of a value. A new value is padded with zeros. */
  patch(key: number, bytes: Buffer): void {
    const stored = this.#blocks.get(Math.floor(key / keysPerBlock))?.[key % keysPerBlock];
    const existing = stored === noCell ? undefined : stored;
    const isInPlace =
      existing !== undefined && (this.#viewCount === 0 || this.#isUnshared(existing));
    const cell = isInPlace ? existing : this.#assignCell(key, existing);
    this.#pageOf(cell).set(bytes, this.#startOf(cell));
  }

  /** Returns a point-in-time view. Iterate it once, and call each writer before advancing. */
  freeze(): Iterable<[number, ValueWriter]> {
    this.#viewCount += 1;
    for (const page of this.#unsharedFlags) page.fill(0);
    this.#unsharedBlocks.clear();
    return this.#writersFor([...this.#blocks]);
  }

  *#writersFor(blocks: Iterable<[number, Int32Array]>): Generator<[number, ValueWriter]> {
    try {
      for (const [number, block] of blocks)
        for (const [i, cell] of block.entries())
          if (cell !== noCell)
            yield [number * keysPerBlock + i, (into, at) => this.#copy(cell, into, at)];
    } finally {
      this.#viewCount -= 1;
      if (this.#viewCount === 0)
        this.#freeCells = this.#freeCells.concat(this.#viewOnlyCells.splice(0));
    }
  }

  #assignCell(key: number, existing: number | undefined): number {
    // Give a new key a cell that has never been used, because its value must start as all zeros.
    const reusedCell = existing === undefined ? undefined : this.#freeCells.pop();
    const cell = reusedCell ?? this.#allocateCell();
    if (existing === undefined) this.size += 1;
    else {
      this.#copy(existing, this.#pageOf(cell), this.#startOf(cell));
      this.#viewOnlyCells.push(existing);
    }
    this.#unsharedFlagsOf(cell)[cell % cellsPerPage] = 1;
    this.#writableBlock(Math.floor(key / keysPerBlock))[key % keysPerBlock] = cell;
    return cell;
  }

  #writableBlock(number: number): Int32Array {
    const block = this.#blocks.get(number);
    if (block !== undefined && this.#unsharedBlocks.has(block)) return block;
    const copy = block?.slice() ?? new Int32Array(keysPerBlock).fill(noCell);
    this.#blocks.set(number, copy);
    this.#unsharedBlocks.add(copy);
    return copy;
  }

  #allocateCell(): number {
    if (this.#cellCount % cellsPerPage === 0) {
      this.#pages.push(Buffer.alloc(cellsPerPage * this.#valueBytes));
      this.#unsharedFlags.push(new Uint8Array(cellsPerPage));
    }
    this.#cellCount += 1;
    return this.#cellCount - 1;
  }

  #copy(cell: number, into: Buffer, at: number): void {
    const start = this.#startOf(cell);
    this.#pageOf(cell).copy(into, at, start, start + this.#valueBytes);
  }

  #isUnshared(cell: number): boolean {
    return this.#unsharedFlagsOf(cell)[cell % cellsPerPage] === 1;
  }

  #unsharedFlagsOf(cell: number): Uint8Array {
    return this.#unsharedFlags[Math.floor(cell / cellsPerPage)] as Uint8Array;
  }

  #pageOf(cell: number): Buffer {
    return this.#pages[Math.floor(cell / cellsPerPage)] as Buffer;
  }

  #startOf(cell: number): number {
    return (cell % cellsPerPage) * this.#valueBytes;
  }
}
