/**
 * DUMP and RESTORE. A key's value is flattened into strings, such as a hash's fields and values. A
 * payload consists of a signature, the type name, the number of strings, the strings, and a
 * little-endian CRC-32 of the preceding bytes. The number and the string lengths are varints.
 */
import { crc32 } from 'node:zlib';
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { Cursor, MalformedError, varintLength, writeVarint } from '../../encoding.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { Stream } from '../../state/streams/stream.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { computeExpireAtMs } from '../parsing/expiry-time.ts';
import { checkRoomForKeys, requireInteger } from '../values.ts';
import { deleteKey } from './delete.ts';
import { ignoreCommandErrors } from './estimates.ts';
import {
  badDataMessage,
  estimateCreationSteps,
  createEntry,
  overheadBytesOf,
  stringCountOf,
  stringsOf,
  typeOf,
} from './items.ts';

/** The last byte is the version of the format. */
const signature = 'RSL\x01';
const checksumBytes = 4;
const payloadIndex = 2; // RESTORE key ttl payload
/** The cost of encoding one string, in steps (units of work). */
const stepsPerString = 7;
/** The estimated overhead per string, for its length prefix or the digits of a sorted-set score. */
const extraBytesPerString = 16;
const streamHeaderBytesMax = 80;

export function estimateDump(keyspace: Keyspace, args: Args, work: Work): void {
  const entry = keyspace.find(args.text(0));
  if (entry === undefined) return;
  const count = stringCountOf(entry);
  work.itemSteps += count * stepsPerString;
  // Count two more strings to allow for the payload's header and checksum.
  work.replyBytes += entry.itemTextBytes + (count + 2) * extraBytesPerString;
  work.addString(entry.value);
  // A stream's records are smaller than its estimated memory.
  if (entry.value instanceof Stream) work.replyBytes += entry.value.bytes + streamHeaderBytesMax;
}

export function dump(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const entry = keyspace.find(args.text(0));
  if (entry === undefined) reply.null();
  else reply.bulk(encodePayload(typeOf(entry), stringsOf(entry)));
}

export function encodePayload(type: string, strings: readonly string[]): string {
  const typeBytes = 1 + type.length; // A one-byte length, then the name.
  const headerBytes = signature.length + typeBytes + varintLength(strings.length);
  const end = strings.reduce((sum, { length }) => sum + varintLength(length) + length, headerBytes);
  const bytes = Buffer.alloc(end + checksumBytes);
  let offset = bytes.write(signature, 'latin1');
  const writeString = (text: string): void => {
    offset = writeVarint(bytes, offset, text.length);
    offset += bytes.write(text, offset, 'latin1');
  };
  writeString(type);
  offset = writeVarint(bytes, offset, strings.length);
  for (const text of strings) writeString(text);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, end)), end);
  return bytes.toString('latin1');
}

export const estimateRestore = ignoreCommandErrors((_, args, work) =>
  readPayload(payloadOf(args), (type, count) => {
    work.itemSteps += estimateCreationSteps(type, count, args.length(payloadIndex));
    work.growthBytes += overheadBytesOf(type, count);
  }),
);

export function restore(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const options = parseOptions(args);
  const key = args.text(0);
  if (keyspace.find(key) === undefined) checkRoomForKeys(keyspace, 1);
  else if (!options.has('REPLACE')) {
    throw new CommandError('BUSYKEY Target key name already exists.');
  }
  const time = requireInteger(args.text(1));
  if (time < 0) throw new CommandError('ERR Invalid TTL value, must be >= 0');
  const { type, strings } = decodePayload(payloadOf(args));
  const source = createEntry(type, strings);
  const format = options.has('ABSTTL') ? 'PXAT' : 'PX';
  const expireAtMs = time === 0 ? 0 : computeExpireAtMs(keyspace, time, format, 'restore');
  if (expireAtMs !== 0 && expireAtMs <= keyspace.timeMs) deleteKey(keyspace, key);
  else {
    keyspace.adoptAsNewKey(key, source, expireAtMs);
    keyspace.notify('generic', 'restore', key);
  }
  reply.simple('OK');
}

const payloadOf = (args: Args): Buffer =>
  args.bytes.subarray(args.start(payloadIndex), args.end(payloadIndex));

/** Checks the signature and the checksum, and calls `read` with a cursor at the first string. */
function readPayload<T>(
  bytes: Buffer,
  read: (type: string, count: number, cursor: Cursor) => T,
): T {
  const end = bytes.length - checksumBytes;
  const hasSignature = bytes.toString('latin1', 0, signature.length) === signature;
  if (!hasSignature || crc32(bytes.subarray(0, end)) !== bytes.readUInt32LE(end)) {
    throw new CommandError('ERR DUMP payload version or checksum are wrong');
  }
  try {
    const cursor = new Cursor().reset(bytes, signature.length, end);
    const [type, count] = [cursor.readString(), cursor.readVarint()];
    const countMax = end - cursor.offset; // Each string takes at least one byte.
    if (count === 0 || count > countMax) throw new CommandError(badDataMessage);
    return read(type, count, cursor);
  } catch (error) {
    throw error instanceof MalformedError ? new CommandError(badDataMessage) : error;
  }
}

/** Reverses `encodePayload`, or throws CommandError. */
export function decodePayload(bytes: Buffer): { type: string; strings: string[] } {
  return readPayload(bytes, (type, count, cursor) => {
    const strings = Array.from({ length: count }, () => cursor.readString());
    if (cursor.offset < cursor.end) throw new CommandError(badDataMessage);
    return { type, strings };
  });
}

/** Parses RESTORE's options. IDLETIME and FREQ have no effect, because keys are never evicted. */
function parseOptions(args: Args): Set<string> {
  const options = new Set<string>();
  for (let i = payloadIndex + 1; i < args.count; i++) {
    const option = args.text(i).toUpperCase();
    options.add(option);
    if (option === 'REPLACE' || option === 'ABSTTL') continue;
    const isKnown = option === 'FREQ' || option === 'IDLETIME';
    const hasConflict = options.has('FREQ') && options.has('IDLETIME');
    if (!isKnown || hasConflict || ++i === args.count) throw new CommandError(syntaxError);
    const value = requireInteger(args.text(i));
    if (option === 'FREQ' && (value < 0 || value > 255)) {
      throw new CommandError('ERR Invalid FREQ value, must be >= 0 and <= 255');
    }
    if (value < 0) throw new CommandError('ERR Invalid IDLETIME value, must be >= 0');
  }
  return options;
}
