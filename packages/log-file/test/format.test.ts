/** Checks the on-disk format against golden files. */
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { unknownFileId } from '@rsl/storage';
import { headerWithFileId } from '../src/format/header-file-id.ts';
import { blockBytes } from '../src/format/record.ts';
import {
  append,
  createContext,
  KiB,
  openAndRecover,
  resetEndMarker,
  seededRandom,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from './fixture.ts';

const fixtures = fileURLToPath(new URL('./fixtures/', import.meta.url));
const segmentBytes = 64 * KiB;

const membership = {
  group: 'feedfacefeedface',
  number: 1,
  firstSlot: 1,
  members: [
    { id: 1, store: '0123456789abcdef', role: 'voter', addresses: { tcp: 'a.example:7001' } },
  ],
  previous: [],
} as const;

const appends: readonly (readonly LogRecord[])[] = [
  [
    { kind: 'start', count: 1, nonce: 2 ** 47 + 3 },
    { kind: 'creation', membership },
    { kind: 'configuration', membership },
  ],
  [{ kind: 'promise', ballot: { configuration: 1, round: 2, proposer: 3 } }, vote(1), vote(2)],
  [{ kind: 'decided', slot: 3, value: { bytes: Uint8Array.of(3), checksum: 0x4b0bbe37 } }],
  [{ kind: 'decided-through', slot: 3 }, vote(2 ** 40, 2 ** 31, 3)],
];

const fixedContext = () => createContext({ random: seededRandom(42) });
const options = { ...smallOptions, segmentBytes, syncMarkerDelayMs: 60_000 };

/** Reads a file without its trailing zeros and, for a segment, with its origin cleared. */
function readNormalized(file: string): Buffer {
  const bytes = fs.readFileSync(file);
  if (file.endsWith('.log')) {
    expect(bytes.readBigUInt64LE(64)).toBe(fs.statSync(file, { bigint: true }).ino);
    bytes.set(headerWithFileId(bytes.subarray(0, blockBytes), unknownFileId));
  }
  return bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
}

test('writes the same bytes as the golden files', async () => {
  // A failure means that the format changed, which requires a new version and a reader for the old.
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory, options, undefined, fixedContext());
  for (const records of appends) await append(log, records);
  log.truncate(2);
  await log.close();
  for (const [name, fixture] of [
    ['0000000001.log', 'segment-1.bin'],
    ['identity', 'identity'],
  ] as const) {
    const bytes = readNormalized(path.join(directory, name));
    if (process.env['RSL_UPDATE_FIXTURES'] === '1')
      fs.writeFileSync(path.join(fixtures, fixture), bytes);
    expect(bytes.equals(fs.readFileSync(path.join(fixtures, fixture))), fixture).toBe(true);
  }
});

test('reads the golden files', async () => {
  const directory = createTempDirectory();
  const segment = Buffer.alloc(segmentBytes);
  fs.readFileSync(path.join(fixtures, 'segment-1.bin')).copy(segment);
  fs.writeFileSync(path.join(directory, '0000000001.log'), segment);
  fs.copyFileSync(path.join(fixtures, 'identity'), path.join(directory, 'identity'));
  resetEndMarker(directory);
  const { log, records } = await openAndRecover(directory, options);
  const expected = appends.flat().filter((r) => r.kind !== 'vote' || r.slot > 1);
  expect(formatRecords(records)).toEqual(formatRecords(expected));
  // The golden segment has no origin, so it cannot be identified as a copy.
  expect(log.info()).toMatchObject({ firstSlot: 2, lastSlot: 2 ** 40, created: false });
  expect(log.info().copyStatus).toBe('original');
  await log.close();
});
