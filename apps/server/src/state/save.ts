/** Encodes a keyspace as a snapshot. Equal keyspaces produce identical bytes. */
import { varintLengthMax, writeVarint } from '../encoding.ts';
import type { Entry, Value } from './entry.ts';
import type { Keyspace } from './keyspace.ts';
import type { KeyspaceView } from './keyspace-view.ts';
import { List } from './list.ts';
import { PagedString, type StringValue } from './paged-string.ts';
import { Stream } from './streams/stream.ts';
import { encodeStream, recordCountOf } from './streams/stream-records.ts';

export const snapshotEntryKinds = {
  end: 0,
  string: 1,
  list: 2,
  hash: 3,
  set: 4,
  zset: 7,
  stream: 8,
  removedKeys: 10,
  pagedString: 29,
} as const;

const blockBytes = 64 * 1024;
const overrunBytes = 4 * 1024; // Extra capacity: a block's last item may end past `blockBytes`.

/**
 * Captures the keyspace at the time of the call, and encodes it lazily as blocks of about 64 KiB.
 * Each block has a 32-bit little-endian length prefix and never splits an item. Numbers are varints
 * and strings are length-prefixed. The content has these parts, with one entry per key:
 *
 *     header   application version; the `KeyspaceView` fields timeMs, timeOffsetMs, changes, size,
 *              usedBytes, meteredSteps and meteredCheapSteps
 *     entry    kind, key, version (change count at its last write), expiry (0 for never), value
 *     value    a string; or an item count and the items (field and value for a hash, member and
 *              decimal score for a sorted set, pages for a `PagedString`, records for a stream)
 *     removed  kind 10, output of `RemovedKeys.save` (omitted if no key was ever removed)
 *     pub/sub  the records of `PubSubState`, which have the kinds 14 and 15
 *     scripts  the records of `ScriptState`, which have the kinds 16 to 19
 *     waiters  the records of `WaiterRegistry`, which have the kinds 30 to 34
 *     end      kind 0, key count
 */
export const saveKeyspace = (keyspace: Keyspace, appVersion: number): Iterable<Uint8Array> =>
  encodeBlocks(keyspace.openView(), appVersion);

function* encodeBlocks(
  view: KeyspaceView,
  appVersion: number,
): Generator<Uint8Array, void, undefined> {
  try {
    const writer = new BlockWriter();
    writer.number(appVersion);
    writer.number(view.timeMs);
    writer.number(view.timeOffsetMs);
    writer.number(view.changes);
    writer.number(view.size);
    writer.number(view.usedBytes);
    writer.number(view.meteredSteps);
    writer.number(view.meteredCheapSteps);
    for (const entry of view.entries()) {
      writeEntryHeader(entry, writer);
      const { value } = entry;
      if (typeof value === 'string') writer.text(value);
      else if (value instanceof PagedString)
        yield* writeTexts(value.pages.length, value.pages, writer);
      else if (value instanceof Stream)
        yield* writeTexts(recordCountOf(value), encodeStream(value), writer);
      else yield* writeItems(value, writer);
      if (writer.isFull) yield writer.take();
    }
    if (view.removedKeys.length > 0) writer.number(snapshotEntryKinds.removedKeys);
    for (const number of view.removedKeys) writer.number(number);
    for (const record of view.otherRecords) {
      for (const field of record) {
        if (typeof field === 'string') writer.text(field);
        else writer.number(field);
      }
      if (writer.isFull) yield writer.take();
    }
    writer.number(snapshotEntryKinds.end);
    writer.number(view.size);
    yield writer.take();
  } finally {
    view.close();
  }
}

function writeEntryHeader({ key, value, version, expireAtMs }: Entry, writer: BlockWriter): void {
  writer.number(kindOf(value));
  writer.text(key);
  writer.number(version);
  writer.number(expireAtMs);
}

function* writeTexts(
  count: number,
  texts: Iterable<string>,
  writer: BlockWriter,
): Generator<Uint8Array, void> {
  writer.number(count);
  for (const text of texts) {
    if (writer.isFull) yield writer.take();
    writer.text(text);
  }
}

function* writeItems(
  value: Exclude<Value, StringValue | Stream>,
  writer: BlockWriter,
): Generator<Uint8Array, void, undefined> {
  const count = value instanceof List ? value.length : value.size;
  writer.number(count);
  for (let i = 0; i < count; i++) {
    if (writer.isFull) yield writer.take();
    if (value instanceof List) writer.text(value.at(i));
    else {
      writer.text(value.nameAt(i));
      if (value.type === 'hash') writer.text(value.valueAt(i));
      else if (value.type === 'zset') writer.text(String(value.valueAt(i).score));
    }
  }
}

function kindOf(value: Value): number {
  if (typeof value === 'string') return snapshotEntryKinds.string;
  if (value instanceof PagedString) return snapshotEntryKinds.pagedString;
  if (value instanceof List) return snapshotEntryKinds.list;
  return snapshotEntryKinds[value.type];
}

class BlockWriter {
  #bytes = Buffer.allocUnsafe(blockBytes + overrunBytes);
  /** The first four bytes are reserved for the length prefix. */
  #offset = 4;

  get isFull(): boolean {
    return this.#offset >= blockBytes;
  }

  number(value: number): void {
    this.#reserve(varintLengthMax);
    this.#offset = writeVarint(this.#bytes, this.#offset, value);
  }

  text(text: string): void {
    this.number(text.length);
    this.#reserve(text.length);
    this.#offset += this.#bytes.write(text, this.#offset, 'latin1');
  }

  /** Returns the finished block and starts a new one. */
  take(): Uint8Array {
    this.#bytes.writeUInt32LE(this.#offset - 4, 0);
    const block = this.#bytes.subarray(0, this.#offset);
    this.#bytes = Buffer.allocUnsafe(blockBytes + overrunBytes);
    this.#offset = 4;
    return block;
  }

  #reserve(extra: number): void {
    if (this.#offset + extra <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(this.#offset + extra + overrunBytes);
    this.#bytes.copy(larger, 0, 0, this.#offset);
    this.#bytes = larger;
  }
}
