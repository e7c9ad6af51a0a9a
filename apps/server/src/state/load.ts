import { Cursor, MalformedError } from '../bundle/cursor.ts';
import { Entry, type Value } from './entry.ts';
import { Keyspace } from './keyspace.ts';
import { LargeHash, LargeSet } from './large-collections.ts';
import { List } from './list.ts';
import { snapshotFormatVersion, snapshotEntryKinds } from './save.ts';

/** More than any block has: one item of the largest size, and what goes before it. */
const blockBytesMax = 128 * 1024 * 1024;

/** The keyspace that `saveKeyspace` wrote, however its bytes are cut; throws if any is missing. */
export async function loadKeyspace(chunks: AsyncIterable<Uint8Array>): Promise<Keyspace> {
  const loader = new Loader();
  let held = Buffer.alloc(0);
  let wanted = 4;
  const parts: Uint8Array[] = [];
  let partsBytes = 0;
  for await (const chunk of chunks) {
    parts.push(chunk);
    partsBytes += chunk.length;
    if (held.length + partsBytes < wanted) continue;
    held = Buffer.concat([held, ...parts.splice(0)]);
    partsBytes = 0;
    while (held.length >= (wanted = blockEnd(held))) {
      loader.takeBlock(held, 4, wanted);
      held = held.subarray(wanted);
    }
  }
  if (held.length + partsBytes > 0) throw new MalformedError('a saved block is cut short');
  return loader.finished();
}

/** Where the block that `held` begins with ends; 4 while not even its length is there. */
function blockEnd(held: Buffer): number {
  if (held.length < 4) return 4;
  const length = held.readUInt32LE(0);
  if (length === 0 || length > blockBytesMax)
    throw new MalformedError('no length of a saved block');
  return 4 + length;
}

class Loader {
  readonly #keyspace = new Keyspace();
  readonly #cursor = new Cursor();
  #keys = -1;
  /** The list, hash or set that is being filled, and how many items it still misses. */
  #value: Value = '';
  #missing = 0;
  #ended = false;

  takeBlock(bytes: Buffer, start: number, end: number): void {
    const cursor = this.#cursor.reset(bytes, start, end);
    if (this.#keys < 0) this.#takeHeader();
    while (cursor.offset < cursor.end) {
      if (this.#ended) throw new MalformedError('a saved state goes on behind its end');
      if (this.#missing > 0) this.#takeItem();
      else this.#takeKey();
    }
  }

  finished(): Keyspace {
    if (!this.#ended) throw new MalformedError('a saved state has no end');
    return this.#keyspace;
  }

  #takeHeader(): void {
    const format = this.#cursor.readVarint();
    if (format !== snapshotFormatVersion) throw new MalformedError(`saved in format ${format}`);
    this.#keyspace.timeMs = this.#cursor.readVarint();
    this.#keyspace.changes = this.#cursor.readVarint();
    this.#keys = this.#cursor.readVarint();
  }

  #takeKey(): void {
    const kind = this.#cursor.readVarint();
    if (kind === snapshotEntryKinds.end) return this.#takeEnd();
    const key = this.#cursor.readString();
    const version = this.#cursor.readVarint();
    const expireAtMs = this.#cursor.readVarint();
    this.#value = kind === snapshotEntryKinds.string ? this.#cursor.readString() : emptyOf(kind);
    this.#missing = kind === snapshotEntryKinds.string ? 0 : this.#cursor.readVarint();
    const entry = new Entry(key, this.#value, 0);
    entry.version = version;
    this.#keyspace.restore(entry, expireAtMs);
  }

  #takeItem(): void {
    const value = this.#value;
    const text = this.#cursor.readString();
    if (value instanceof List) value.push(text);
    else if (value instanceof Map || value instanceof LargeHash) {
      value.set(text, this.#cursor.readString());
    } else if (typeof value !== 'string') value.add(text);
    this.#missing--;
  }

  #takeEnd(): void {
    const keys = this.#cursor.readVarint();
    if (keys !== this.#keys || keys !== this.#keyspace.size) {
      throw new MalformedError(`a saved state of ${this.#keys} keys has ${this.#keyspace.size}`);
    }
    this.#ended = true;
  }
}

function emptyOf(kind: number): Value {
  switch (kind) {
    case snapshotEntryKinds.list:
      return new List();
    case snapshotEntryKinds.hash:
      return new Map();
    case snapshotEntryKinds.set:
      return new Set();
    case snapshotEntryKinds.largeHash:
      return new LargeHash();
    case snapshotEntryKinds.largeSet:
      return new LargeSet();
    default:
      throw new MalformedError(`a saved key of unknown kind ${kind}`);
  }
}
