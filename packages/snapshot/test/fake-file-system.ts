/** An in-memory file system that tracks durability and lists the states that a crash can leave. */
import type { FileSystem, OpenFile } from '../src/store/file-system.ts';

/** One file: the bytes that a read returns, and the bytes that are guaranteed to be on disk. */
interface Content {
  bytes: Uint8Array;
  durable: Uint8Array;
}

type Names = Map<string, Content>;

const notFoundError = (file: string): Error =>
  Object.assign(new Error(`ENOENT: ${file}`), { code: 'ENOENT' });

export interface CrashImage {
  /** Describes the call that preceded the crash, and what survived. */
  readonly after: string;
  readonly files: ReadonlyMap<string, Uint8Array>;
}

export class FakeFileSystem implements FileSystem {
  /** The current directory entries. */
  #names: Names;
  /** The directory entries at the last directory fsync. */
  #durableNames: Names;
  /** Called after each successful call that modifies or syncs a file or the directory. */
  onCall: (call: string) => void = () => {};
  /** The free space. A write that exceeds it fails with ENOSPC. */
  bytesFree = Infinity;

  constructor(files: ReadonlyMap<string, Uint8Array> = new Map()) {
    const contents = [...files].map(
      ([name, bytes]) => [name, { bytes: bytes.slice(), durable: bytes.slice() }] as const,
    );
    this.#names = new Map(contents);
    this.#durableNames = new Map(contents);
  }

  async freeSpace(): Promise<number> {
    return Math.max(0, this.bytesFree);
  }

  volumeOf = async (): Promise<string> => 'fake';

  bytesOf(file: string): Uint8Array {
    return this.#names.get(file)?.bytes ?? new Uint8Array(0);
  }

  /** Copies the current state, including unsynced changes. */
  clone(): FakeFileSystem {
    return new FakeFileSystem(toFiles(this.#names, current));
  }

  flipBit(file: string, offset: number): void {
    const bytes = this.bytesOf(file);
    bytes[offset] = (bytes[offset] as number) ^ 0x10;
  }

  /** Yields the states in which none, all, or an arbitrary part of the unsynced changes survive. */
  *crashImages(after: string, randomBelow: (limit: number) => number): Generator<CrashImage> {
    yield { after: `${after}, synced only`, files: toFiles(this.#durableNames, durable) };
    yield { after: `${after}, nothing lost`, files: toFiles(this.#names, current) };
    yield { after: `${after}, entries lost`, files: toFiles(this.#durableNames, current) };
    yield { after: `${after}, data lost`, files: toFiles(this.#names, durable) };
    const torn = (content: Content): Uint8Array => tearContent(content, randomBelow);
    yield { after: `${after}, torn`, files: toFiles(this.#names, torn) };
    yield { after: `${after}, torn, entries lost`, files: toFiles(this.#durableNames, torn) };
  }

  open = async (file: string, mode: 'create' | 'write' | 'read'): Promise<OpenFile> => {
    const existing = this.#names.get(file);
    if (mode === 'create') {
      if (existing !== undefined) throw Object.assign(new Error('EEXIST'), { code: 'EEXIST' });
      const content = { bytes: new Uint8Array(0), durable: new Uint8Array(0) };
      this.#names.set(file, content);
      this.onCall('create');
      return this.#createHandle(content);
    }
    if (existing === undefined) throw notFoundError(file);
    return this.#createHandle(existing);
  };

  rename = async (from: string, to: string): Promise<void> => {
    const content = this.#names.get(from);
    if (content === undefined) throw notFoundError(from);
    this.#names.delete(from);
    this.#names.set(to, content);
    this.onCall('rename');
  };

  remove = async (file: string): Promise<void> => {
    this.#names.delete(file);
    this.onCall('remove');
  };

  list = async (directory: string): Promise<readonly string[]> => {
    const prefix = `${directory}/`;
    return [...this.#names.keys()].map((name) => name.slice(prefix.length));
  };

  syncDirectory = async (): Promise<void> => {
    this.#durableNames = new Map(this.#names);
    this.onCall('sync directory');
  };

  /** Locking always succeeds, so a test can reopen a store as if its process had been killed. */
  lock = async () => ({ release: async (): Promise<void> => {} });

  makeDirectory = async (): Promise<void> => {};

  #createHandle(content: Content): OpenFile {
    return {
      write: async (parts, position) => {
        for (const part of parts) {
          const end = position + part.length;
          this.bytesFree -= Math.max(0, end - content.bytes.length);
          if (this.bytesFree < 0) throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
          const bytes = new Uint8Array(Math.max(content.bytes.length, end));
          bytes.set(content.bytes);
          bytes.set(part, position);
          content.bytes = bytes;
          position = end;
        }
        this.onCall('write');
      },
      read: async (parts, position) => {
        let done = 0;
        for (const part of parts) {
          const bytes = content.bytes.subarray(position + done, position + done + part.length);
          part.set(bytes);
          done += bytes.length;
        }
        return done;
      },
      length: async () => content.bytes.length,
      linkCount: async () => [...this.#names.values()].filter((other) => other === content).length,
      truncate: async (length) => {
        content.bytes = content.bytes.slice(0, length);
        this.onCall('truncate');
      },
      sync: async () => {
        content.durable = content.bytes.slice();
        this.onCall('sync');
      },
      close: async () => {},
    };
  }
}

const durable = (content: Content): Uint8Array => content.durable;
const current = (content: Content): Uint8Array => content.bytes;

const toFiles = (
  names: Names,
  select: (content: Content) => Uint8Array,
): ReadonlyMap<string, Uint8Array> =>
  new Map([...names].map(([name, content]) => [name, select(content).slice()]));

const sectorBytes = 512;

/** Simulates a torn write: each sector is old or new, and the length is between old and new. */
function tearContent(
  { bytes, durable: before }: Content,
  randomBelow: (limit: number) => number,
): Uint8Array {
  const minLength = Math.min(bytes.length, before.length);
  const length = minLength + randomBelow(Math.abs(bytes.length - before.length) + 1);
  const torn = new Uint8Array(length);
  for (let offset = 0; offset < length; offset += sectorBytes) {
    const source = randomBelow(2) === 0 ? bytes : before;
    torn.set(source.subarray(offset, Math.min(offset + sectorBytes, length)), offset);
  }
  return torn;
}
