/** Decodes a keyspace from the snapshot format described in save.ts. */
import { Cursor, MalformedError } from '../encoding.ts';
import { applicationVersion } from './application-version.ts';
import { HashValue, SetValue } from './collections/item-table.ts';
import { SortedSet } from './collections/sorted-set.ts';
import { Entry, type Value } from './entry.ts';
import { Keyspace } from './keyspace.ts';
import { List } from './list.ts';
import { PagedString } from './paged-string.ts';
import { snapshotEntryKinds } from './save.ts';
import { Stream } from './streams/stream.ts';
import { StreamDecoder } from './streams/stream-records.ts';
import type { ParseWaitingCommand } from './waiter-registry.ts';

/** Blocks are normally about 64 KiB, but can be far larger, because an item is never split. */
const blockBytesMax = 128 * 1024 * 1024;
/** Each block starts with its length. */
const lengthBytes = 4;
/** The `Entry.generation` of loaded entries. It is 0 until a keyspace starts saving a snapshot. */
const firstGeneration = 0;

/**
 * Loads a keyspace from `chunks`, which may be split anywhere. Before loading any key, calls
 * `checkSize` with the memory that the keys will need. Throws MalformedError if the snapshot is
 * truncated or invalid.
 */
export function loadKeyspace(
  chunks: AsyncIterable<Uint8Array>,
  checkSize: (usedBytes: number) => void,
  parseWaiter: ParseWaitingCommand,
): Promise<Keyspace> {
  return readBlocks(chunks, new Loader(checkSize, parseWaiter, /* keepsKeys */ true));
}

/** Decodes like `loadKeyspace`, but holds only one key at a time, and so misses a repeated key. */
export async function checkKeyspace(
  chunks: AsyncIterable<Uint8Array>,
  parseWaiter: ParseWaitingCommand,
): Promise<void> {
  await readBlocks(chunks, new Loader(() => {}, parseWaiter, /* keepsKeys */ false));
}

async function readBlocks(chunks: AsyncIterable<Uint8Array>, loader: Loader): Promise<Keyspace> {
  let buffer = Buffer.alloc(0);
  let neededBytes = lengthBytes;
  const pendingChunks: Uint8Array[] = [];
  let pendingBytes = 0;
  for await (const chunk of chunks) {
    pendingChunks.push(chunk);
    pendingBytes += chunk.length;
    if (buffer.length + pendingBytes < neededBytes) continue;
    buffer = Buffer.concat([buffer, ...pendingChunks.splice(0)]);
    pendingBytes = 0;
    while (buffer.length >= (neededBytes = firstBlockEnd(buffer))) {
      loader.readBlock(buffer, lengthBytes, neededBytes);
      buffer = buffer.subarray(neededBytes);
    }
  }
  if (buffer.length + pendingBytes > 0) throw new MalformedError('truncated block in snapshot');
  return loader.finish();
}

/** Returns the offset where the first block ends, or `lengthBytes` if its length is incomplete. */
function firstBlockEnd(buffer: Buffer): number {
  if (buffer.length < lengthBytes) return lengthBytes;
  const length = buffer.readUInt32LE(0);
  if (length === 0 || length > blockBytesMax) {
    throw new MalformedError(`invalid block length ${length} in snapshot`);
  }
  return lengthBytes + length;
}

class Loader {
  readonly #keyspace = new Keyspace();
  readonly #cursor = new Cursor();
  /** The number of keys according to the header, or −1 until the header has been read. */
  #keyCount = -1;
  /** The entry being read. If it is a collection, `#remainingItems` items are still to come. */
  #entry = new Entry('', '', firstGeneration);
  #remainingItems = 0;
  /** Defined while the items of a stream are being read. */
  #streamDecoder: StreamDecoder | undefined;
  #hasEnded = false;
  readonly #checkSize: (usedBytes: number) => void;
  readonly #parseWaiter: ParseWaitingCommand;
  readonly #keepsKeys: boolean;
  #readKeyCount = 0;

  constructor(
    checkSize: (usedBytes: number) => void,
    parseWaiter: ParseWaitingCommand,
    keepsKeys: boolean,
  ) {
    this.#keepsKeys = keepsKeys;
    this.#parseWaiter = parseWaiter;
    this.#checkSize = checkSize;
  }

  readBlock(bytes: Buffer, start: number, end: number): void {
    const cursor = this.#cursor.reset(bytes, start, end);
    if (this.#keyCount < 0) this.#readHeader();
    while (cursor.offset < cursor.end) {
      if (this.#hasEnded) throw new MalformedError('snapshot has data after its end marker');
      if (this.#remainingItems > 0) this.#readItem();
      else this.#readRecord();
    }
  }

  finish(): Keyspace {
    if (!this.#hasEnded) throw new MalformedError('snapshot has no end marker');
    return this.#keyspace;
  }

  #readHeader(): void {
    const version = this.#cursor.readVarint();
    if (version < 1 || version > applicationVersion) {
      throw new MalformedError(
        `the snapshot has application version ${version}, but this server supports only versions ` +
          `1 to ${applicationVersion}`,
      );
    }
    this.#keyspace.groupVersion = version;
    this.#keyspace.timeMs = this.#cursor.readVarint();
    this.#keyspace.timeOffsetMs = this.#cursor.readVarint();
    this.#keyspace.changes = this.#cursor.readVarint();
    this.#keyCount = this.#cursor.readVarint();
    this.#checkSize(this.#cursor.readVarint());
    this.#keyspace.workMeter.steps = this.#cursor.readVarint();
    this.#keyspace.workMeter.cheapSteps = this.#cursor.readVarint();
  }

  #readRecord(): void {
    const kind = this.#cursor.readVarint();
    if (kind === snapshotEntryKinds.end) return this.#readEnd();
    if (kind === snapshotEntryKinds.removedKeys)
      return this.#keyspace.removedKeys.load(this.#cursor);
    if (this.#keyspace.scripts.tryReadRecord(kind, this.#cursor)) return;
    if (this.#keyspace.pubsub.tryReadRecord(kind, this.#cursor)) return;
    if (this.#keyspace.waiters.tryReadRecord(kind, this.#cursor, this.#parseWaiter)) return;
    const key = this.#cursor.readString();
    const version = this.#cursor.readVarint();
    const expireAtMs = this.#cursor.readVarint();
    const value =
      kind === snapshotEntryKinds.string ? this.#cursor.readString() : createCollection(kind);
    this.#remainingItems = kind === snapshotEntryKinds.string ? 0 : this.#cursor.readVarint();
    this.#streamDecoder =
      value instanceof Stream ? new StreamDecoder(this.#remainingItems) : undefined;
    this.#entry = new Entry(key, value, firstGeneration);
    this.#entry.version = version;
    this.#readKeyCount += 1;
    if (this.#keepsKeys) this.#keyspace.restore(this.#entry, expireAtMs);
  }

  #readItem(): void {
    const entry = this.#entry;
    const { value } = entry;
    const text = this.#cursor.readString();
    if (this.#streamDecoder !== undefined) entry.value = this.#streamDecoder.add(text) ?? value;
    else if (value instanceof List) entry.pushItem('right', text);
    else if (value instanceof PagedString) value.write(value.length, text);
    else if (value instanceof HashValue) entry.setField(text, this.#cursor.readString());
    else if (value instanceof SortedSet) {
      const score = Number(this.#cursor.readString());
      if (Number.isNaN(score)) throw new MalformedError('invalid score in snapshot');
      if (value.has(text)) throw new MalformedError('duplicate member in snapshot');
      entry.setScore(text, score);
    } else entry.addMember(text);
    if (--this.#remainingItems === 0 && this.#keepsKeys) this.#keyspace.updateUsedBytes(entry);
  }

  #readEnd(): void {
    const trailerKeyCount = this.#cursor.readVarint();
    if (trailerKeyCount !== this.#keyCount || trailerKeyCount !== this.#readKeyCount) {
      throw new MalformedError(
        `expected ${this.#keyCount} keys in snapshot, got ${this.#readKeyCount}`,
      );
    }
    this.#hasEnded = true;
  }
}

function createCollection(kind: number): Value {
  switch (kind) {
    case snapshotEntryKinds.list:
      return new List();
    case snapshotEntryKinds.hash:
      return new HashValue();
    case snapshotEntryKinds.set:
      return new SetValue();
    case snapshotEntryKinds.zset:
      return new SortedSet();
    case snapshotEntryKinds.stream:
      return Stream.empty;
    case snapshotEntryKinds.pagedString:
      return new PagedString();
    default:
      throw new MalformedError(`unknown value kind ${kind} in snapshot`);
  }
}
