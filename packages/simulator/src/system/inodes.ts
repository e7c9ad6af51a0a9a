/** Simulated files and directories. Each knows what of it would survive a power loss. */
import type { SeededRandom } from '@rsl/testing';

export const pageBytes = 4_096;
/** The largest unit that a disk writes atomically. */
const sectorBytes = 512;
const zeros = new Uint8Array(64 * pageBytes);

const isZero = (bytes: Uint8Array): boolean =>
  bytes.length <= zeros.length && Buffer.compare(bytes, zeros.subarray(0, bytes.length)) === 0;

export abstract class Inode {
  readonly number: number;
  linkCount = 0;
  openCount = 0;
  size = 0;

  constructor(number: number) {
    this.number = number;
  }

  abstract sync(): void;

  /** Keeps each unsynced change with a chance of `keptPercent`, and undoes the others. */
  abstract losePower(random: SeededRandom, keptPercent: number): void;
}

export class RegularFile extends Inode {
  /** A missing page holds zeros. Pages are replaced, never modified, so files can share them. */
  #pages = new Map<number, Uint8Array>();
  /** The durable contents of each page that has changed since the last sync. */
  readonly #durablePages = new Map<number, Uint8Array | undefined>();
  #durableSize = 0;

  get isSynced(): boolean {
    return this.#durablePages.size === 0 && this.#durableSize === this.size;
  }

  /** Returns the number of bytes read, which is short only at the end of the file. */
  read(into: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(into.length, this.size - position));
    into.fill(0, 0, length);
    for (let done = 0; done < length;) {
      const offset = (position + done) % pageBytes;
      const bytes = Math.min(length - done, pageBytes - offset);
      const page = this.#pages.get((position + done - offset) / pageBytes);
      if (page !== undefined) into.set(page.subarray(offset, offset + bytes), done);
      done += bytes;
    }
    return length;
  }

  readAll(): Buffer {
    const bytes = Buffer.allocUnsafeSlow(this.size);
    this.read(bytes, 0);
    return bytes;
  }

  write(bytes: Uint8Array, position: number): void {
    const isHole = position >= this.size && isZero(bytes);
    this.size = Math.max(this.size, position + bytes.length);
    for (let done = 0; done < bytes.length && !isHole;) {
      const offset = (position + done) % pageBytes;
      const part = bytes.subarray(done, done + pageBytes - offset);
      const index = (position + done - offset) / pageBytes;
      const page = new Uint8Array(pageBytes);
      const previous = this.#pages.get(index);
      if (previous !== undefined && part.length < pageBytes) page.set(previous);
      page.set(part, offset);
      this.#replacePage(index, page);
      done += part.length;
    }
  }

  truncate(size: number): void {
    const tailBytes = Math.min(this.size - size, pageBytes - (size % pageBytes));
    if (tailBytes > 0) this.write(zeros.subarray(0, tailBytes), size);
    for (const index of this.#pages.keys())
      if (index * pageBytes >= size) this.#replacePage(index, undefined);
    this.size = size;
  }

  sync(): void {
    this.#durablePages.clear();
    this.#durableSize = this.size;
  }

  /** Like a write with O_DSYNC: syncs the length and these pages, but no other data. */
  syncRange(position: number, length: number): void {
    for (const index of this.#durablePages.keys()) {
      const isInRange = (index + 1) * pageBytes > position && index * pageBytes < position + length;
      if (isInRange || !this.#pages.has(index)) this.#durablePages.delete(index);
    }
    this.#durableSize = this.size;
  }

  /** Sectors reach the disk in any order, and independently of the file's length. */
  losePower(random: SeededRandom, keptPercent: number): void {
    for (const [index, durable] of this.#durablePages) {
      const page = new Uint8Array(pageBytes);
      const cached = this.#pages.get(index);
      const isTorn = random.chance(50);
      let isKept = random.chance(keptPercent);
      for (let offset = 0; offset < pageBytes; offset += sectorBytes) {
        const source = isKept ? cached : durable;
        if (source !== undefined) page.set(source.subarray(offset, offset + sectorBytes), offset);
        if (isTorn) isKept = random.chance(keptPercent);
      }
      this.#pages.set(index, page);
    }
    const size = random.chance(keptPercent) ? this.size : this.#durableSize;
    this.size = Math.max(this.size, this.#durableSize);
    this.truncate(size);
    this.sync();
  }

  /** Changes what is on the disk, without making anything else durable. */
  corrupt(bytes: Uint8Array, position: number): void {
    const unsynced = new Set(this.#durablePages.keys());
    this.write(bytes, position);
    for (const index of this.#durablePages.keys())
      if (!unsynced.has(index)) this.#durablePages.delete(index);
  }

  flipBit(bit: number): void {
    const byte = new Uint8Array(1);
    this.read(byte, Math.floor(bit / 8));
    this.corrupt(Uint8Array.of((byte[0] as number) ^ (1 << (bit % 8))), Math.floor(bit / 8));
  }

  /** Returns a synced file with the same contents. */
  copy(number: number): RegularFile {
    const copy = new RegularFile(number);
    copy.#pages = new Map(this.#pages);
    copy.size = this.size;
    copy.sync();
    return copy;
  }

  #replacePage(index: number, page: Uint8Array | undefined): void {
    if (!this.#durablePages.has(index)) this.#durablePages.set(index, this.#pages.get(index));
    if (page === undefined) this.#pages.delete(index);
    else this.#pages.set(index, page);
  }
}

/** The entries that one call sets or removes. A power loss keeps all of them or none. */
type DirectoryChange = readonly (readonly [name: string, inode: Inode | undefined])[];

export class Directory extends Inode {
  #entries = new Map<string, Inode>();
  #durableEntries = new Map<string, Inode>();
  #unsyncedChanges: DirectoryChange[] = [];

  get entries(): ReadonlyMap<string, Inode> {
    return this.#entries;
  }

  get durableEntries(): ReadonlyMap<string, Inode> {
    return this.#durableEntries;
  }

  change(...change: DirectoryChange): void {
    this.#unsyncedChanges.push(change);
    for (const [name, inode] of change) {
      const previous = this.#entries.get(name);
      if (previous !== undefined) previous.linkCount -= 1;
      if (inode === undefined) this.#entries.delete(name);
      else this.#entries.set(name, inode);
      if (inode !== undefined) inode.linkCount += 1;
    }
  }

  sync(): void {
    this.#durableEntries = new Map(this.#entries);
    this.#unsyncedChanges = [];
  }

  /** POSIX promises no order among unsynced changes, so any subset of them may survive. */
  losePower(random: SeededRandom, keptPercent: number): void {
    const kept = this.#unsyncedChanges.filter(() => random.chance(keptPercent));
    this.change(...[...this.#entries.keys()].map((name) => [name, undefined] as const));
    this.change(...this.#durableEntries, ...kept.flat());
    this.sync();
  }
}

/** The file that names a Unix domain socket. */
export class SocketFile extends Inode {
  sync(): void {}

  losePower(): void {}
}
