/**
 * A whole directory of the file log or the shared log, which is inspected, recovered and read. An
 * input has these parts: a byte of flags, the identity file, the end marker, and the segments. A
 * segment's part leaves out the zeros that pad its header and its end.
 */
import { deepStrictEqual, strictEqual } from 'node:assert';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { withInternalOptions } from '@rsl/core/src/internal.ts';
import type { LogRecord, LogStore } from '@rsl/core/src/protocol.ts';
import * as logs from '@rsl/fixtures/log-file/records.ts';
import { FileLogStore } from '@rsl/log-file/src/file-log-store.ts';
import * as layout from '@rsl/log-file/src/format/directory.ts';
import * as markers from '@rsl/log-file/src/format/end-marker.ts';
import { createFileSystem } from '@rsl/log-file/src/format/file-system.ts';
import * as format from '@rsl/log-file/src/format/record.ts';
import * as headers from '@rsl/log-file/src/format/segment-header.ts';
import { sharedIdentity } from '@rsl/log-file/src/format/shared-record.ts';
import { inspectLog } from '@rsl/log-file/src/inspect/inspect-log.ts';
import { resolveOptions } from '@rsl/log-file/src/options.ts';
import { createSharedFileLog } from '@rsl/log-file/src/shared/shared-file-log.ts';
import { byteViewOf, unknownFileId } from '@rsl/storage';
import { ballot, damagedChecksum, decided, joinParts, metadataRecords } from '../stored-records.ts';
import { outcomes } from '../stored-records.ts';
import { repairChecksum, resized, splitParts, store, successor, vote } from '../stored-records.ts';
import { type FuzzTarget, hasCode } from '../target.ts';

const { blockBytes, recordHeaderBytes, writeGroupAlignment, writeGroupHeaderBytes } = format;
const flags = { isShared: 1, hasSnapshot: 2, isCutShort: 4 };
const segmentBytes = 16 * blockBytes;
const segmentFieldBytes = 96;
const markerFieldBytes = 128;
const segmentsMax = 3;

function repairWriteGroups(bytes: Buffer, from: number, through: number, seed: number): void {
  const { view } = byteViewOf(bytes);
  for (let at = from; at + writeGroupHeaderBytes <= through; at += writeGroupAlignment) {
    if (!format.hasWriteGroupMagic(view, at)) continue;
    const recordsAt = at + writeGroupHeaderBytes;
    const recordsEnd = recordsAt + bytes.readUInt32LE(at + 32) * recordHeaderBytes;
    if (recordsEnd <= bytes.length) {
      for (let i = recordsAt, valueAt = recordsEnd; i < recordsEnd; i += recordHeaderBytes) {
        const value = bytes.subarray(valueAt, (valueAt += bytes.readUInt32LE(i + 12)));
        repairChecksum(bytes, i + 16, value.length === 0 ? 0 : crc32(value));
      }
      repairChecksum(bytes, at + 36, crc32(bytes.subarray(recordsAt, recordsEnd)));
    }
    repairChecksum(bytes, at + 4, crc32(bytes.subarray(at + 8, recordsAt), seed));
  }
}

function toSegment(part: Buffer): Buffer {
  const block = resized(part.subarray(0, segmentFieldBytes), blockBytes);
  // Recovery extends a short file to the size in its header, which would be slow for a large size.
  const size = block.readBigUInt64LE(32);
  if (size > segmentBytes && size <= 2 ** 32) block.writeBigUInt64LE(BigInt(segmentBytes), 32);
  repairChecksum(block, 4, crc32(block.subarray(8)));
  const body = part.subarray(segmentFieldBytes);
  const bytes = Buffer.concat([block, body], segmentBytes);
  if (block.readUInt32LE(8) > headers.formatVersion) return bytes;
  const header = headers.readSegmentHeader(block);
  if (typeof header === 'string') return bytes;
  repairWriteGroups(bytes, blockBytes, blockBytes + body.length, headers.checksumSeedOf(header));
  return bytes;
}

function toEndMarker(part: Buffer): Buffer {
  const bytes = resized(part, Math.max(part.length, markerFieldBytes));
  const checksum = crc32(bytes.subarray(8, markerFieldBytes));
  repairChecksum(bytes, 4, checksum);
  repairWriteGroups(bytes, markerFieldBytes, bytes.length, checksum);
  return bytes;
}

/** Appends the checksum to the JSON object in `part`. */
const toIdentity = (part: Buffer): string =>
  `${part.toString().slice(0, -1)},"checksum":${crc32(part)}}`;

function writeDirectory(directory: string, parts: Buffer[], isCutShort: boolean): void {
  const [identity = Buffer.of(), marker = Buffer.of(), ...rest] = parts;
  fs.writeFileSync(layout.identityFile(directory), toIdentity(identity));
  for (const file of markers.endMarkerFiles(directory)) fs.writeFileSync(file, toEndMarker(marker));
  const segments = rest.slice(0, segmentsMax).map(toSegment);
  const first = segments[0]?.readUInt8(12) || 1;
  for (const [i, bytes] of segments.entries()) {
    const length = isCutShort && i === segments.length - 1 ? blockBytes + 512 : bytes.length;
    fs.writeFileSync(layout.segmentFile(directory, first + i), bytes.subarray(0, length));
  }
}

function open(directory: string, flagBits: number): Promise<LogStore> {
  const sizes = { segmentBytes, writeBytesMax: segmentBytes };
  const options = resolveOptions(directory, withInternalOptions(sizes));
  const findSnapshotSlot = async () => (flagBits & flags.hasSnapshot ? 2 : 0);
  const context = logs.createContext({ random: logs.seededRandom(1), findSnapshotSlot });
  const overrides = { files: createFileSystem('none') };
  return flagBits & flags.isShared
    ? createSharedFileLog(directory, options, overrides).group().open(context)
    : FileLogStore.open(directory, options, context, overrides);
}

/** Opens the log and returns the values of its first slots. */
async function recover(directory: string, flagBits: number) {
  const log = await open(directory, flagBits);
  try {
    const { damaged, firstSlot } = await log.recover(() => {});
    const lastSlot = Math.min(firstSlot + 16, Number.MAX_SAFE_INTEGER, ...damaged.keys()) - 1;
    return lastSlot < firstSlot ? [] : await log.read(firstSlot, lastSlot, segmentBytes);
  } finally {
    await log.close();
  }
}

interface Sample {
  readonly flagBits: number;
  /** The number of a write group whose header is damaged. */
  readonly damagedGroup?: number;
  /** The position in the end marker. The log ends at 6. */
  readonly position?: number;
  readonly identity?: object;
}

function encodeSample({ flagBits, damagedGroup, position = 6, identity }: Sample): Uint8Array {
  const isShared = (flagBits & flags.isShared) !== 0;
  const ownerId = isShared ? 1 : 0;
  const owner = { group: 'test', replica: 1, store, firstSlot: 1, position: 0, copied: false };
  const metadata: format.FileRecord[] = isShared ? [{ kind: 'owner', owner }] : [];
  metadata.push(...metadataRecords.slice(0, 2));
  const corruptValue = { bytes: Uint8Array.of(1), checksum: damagedChecksum };
  const corrupt: LogRecord = { kind: 'decided', slot: 4, value: corruptValue };
  const sharedOnly: format.FileRecord[] = [
    { kind: 'first-slot', slot: 2 },
    { kind: 'lost-vote', slot: 5, ballot },
    { kind: 'lost-decided', slot: 6 },
  ];
  const segments = [
    [metadata, [vote(1), vote(2), ...metadataRecords.slice(3, 5)], [decided(2), outcomes]],
    [metadata, [vote(3), vote(4), corrupt], [decided(3), ...(isShared ? sharedOnly : [])]],
  ];
  let previousEnd = 0;
  const parts = segments.map((groups, i) => {
    const firstWriteGroupNumber = 1 + 3 * i;
    const sizes = { writeBytesMax: blockBytes, size: segmentBytes, previousEnd };
    const ids = { sequence: i + 1, store, salt: 7, fileId: unknownFileId };
    const memory = byteViewOf(new Uint8Array(segmentBytes));
    let offset = blockBytes;
    for (const [n, records] of groups.entries()) {
      const group = format.buildWriteGroup(records, ownerId);
      const number = firstWriteGroupNumber + n;
      const synced = { syncedSegment: i + 1, syncedOffset: offset, oldestNeededSegment: 1 };
      const fields = { ...synced, number, offset, firstSlot: 1, isCarryOver: n === 0 };
      format.encodeWriteGroup(memory, offset, group, fields);
      format.sealWriteGroup(memory, offset, group.bytes, /* seed */ 0);
      if (number === damagedGroup) memory.view.setUint32(offset + 4, damagedChecksum);
      offset += group.bytes;
    }
    previousEnd = offset;
    const header = headers.encodeSegmentHeader({ ...ids, ...sizes, firstWriteGroupNumber });
    const body = memory.bytes.subarray(blockBytes, offset);
    return Buffer.concat([header.subarray(0, segmentFieldBytes), body]);
  });
  const records = [...metadata, ...format.lostTailRecords({ through: 4, ballot })];
  const range = { position, firstSlot: 1, oldestNeededSegment: 1 };
  const marker = { store, ...range, records: new Map([[ownerId, records]]) };
  const markerBytes = markerFieldBytes + format.buildWriteGroup(records).bytes;
  const { group, self } = isShared ? sharedIdentity : { group: 'test', self: 1 };
  return joinParts([
    Buffer.of(flagBits),
    Buffer.from(JSON.stringify({ format: 1, group, replica: self, store, ...identity })),
    markers.encodeEndMarker(marker, unknownFileId).subarray(0, markerBytes),
    ...parts,
  ]);
}

const samples: Sample[] = [
  { flagBits: 0, identity: { formerly: [successor.digest.slice(0, 16)] } },
  { flagBits: 0, position: 8 },
  { flagBits: flags.isCutShort },
  { flagBits: 0, damagedGroup: 2 },
  { flagBits: flags.hasSnapshot, damagedGroup: 3 },
  { flagBits: flags.isShared },
  { flagBits: flags.isShared, position: 8 },
];

const sources = [
  'format/record',
  'format/segment-header',
  'format/end-marker',
  'format/shared-record',
  'write/damaged-head',
  'write/damaged-write-group',
  'write/lost-tail',
  'shared/shared-log-state',
  'shared/record-owner',
  'shared/replay-owner',
];

export const target: FuzzTarget = {
  files: [
    ...sources.map((name) => `packages/log-file/src/${name}.ts`),
    'packages/log-file/src/read',
    'packages/log-file/src/inspect',
  ],
  inputBytesMax: 8_192,
  isRefusal: hasCode('RSL_LOG_CORRUPT', 'RSL_WRONG_STORE', 'RSL_INCOMPATIBLE'),
  seeds: () => samples.map(encodeSample),
  async run(input, measure) {
    const [[flagBits = 0] = [], ...parts] = splitParts(input);
    const root = fs.existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
    const directory = fs.mkdtempSync(join(root, 'rsl-fuzz-'));
    try {
      writeDirectory(directory, parts, (flagBits & flags.isCutShort) !== 0);
      await measure(() => inspectLog(directory));
      const values = await measure(() => recover(directory, flagBits));
      for (const { value } of values) strictEqual(crc32(value.bytes), value.checksum);
      // Recovery writes to the log. That must neither damage the log nor change its values.
      deepStrictEqual(await recover(directory, flagBits), values);
    } finally {
      fs.rmSync(directory, { recursive: true });
    }
  },
};
