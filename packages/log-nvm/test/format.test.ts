/** Checks the on-device format against golden bytes. */
import fs from 'node:fs';
import { SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import { layout } from '../src/layout.ts';
import {
  append,
  createContext,
  openLog,
  testOptions,
  ringAt,
  createTempFilePath,
  vote,
} from './fixture.ts';

const halfLineBytes = layout.lineBytes / 2;

test('writes the golden bytes for a superblock and for records', async () => {
  // Existing logs must stay readable. The format is specified in docs/reference/nvm-format.md.
  const file = createTempFilePath();
  const log = await openLog(file, testOptions, createContext({ random: new SeededRandom(7) }));
  await append(log, [vote(5, 2, 3), { kind: 'start', count: 3, nonce: 2 ** 40 + 9 }]);
  await log.close();
  const bytes = fs.readFileSync(file);
  const hexLines = (offset: number, count: number): string[] =>
    Array.from({ length: 2 * count }, (_, i) =>
      bytes.toString('hex', offset + i * halfLineBytes, offset + (i + 1) * halfLineBytes),
    );
  expect(hexLines(layout.superblockAAt, 1)).toMatchInlineSnapshot(`
    [
      "52534c4e564c4f4701000000000000004e29658d339183ff0000100000000000",
      "000010000000000000000000000000000000000000000000f36e8a00ad2d91db",
    ]
  `);
  expect(hexLines(ringAt, 3)).toMatchInlineSnapshot(`
    [
      "00000000000000000300000015910a0b02000200010000000200000000000000",
      "050000000000000000000000000000000000000000000000c2f15f8b833774e8",
      "292a2b0000000000000000000000000000000000000000000000000000000000",
      "0000000000000000000000000000000000000000000000000000000000000000",
      "8000000000000000000000000000000007000000090000000001000000000000",
      "030000000000000000000000000000000000000000000000b599ec448ef53191",
    ]
  `);
});

/** A bitwise CRC-64/XZ, independent of the native implementation. */
function crc64(bytes: Uint8Array): bigint {
  const ones = 2n ** 64n - 1n;
  let crc = ones;
  for (const byte of bytes) {
    crc ^= BigInt(byte);
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >> 1n) ^ ((crc & 1n) * 0xc96c5795d7870f42n);
  }
  return crc ^ ones;
}

test('rejects a log with a later format version without modifying it (S8)', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  await append(log, [vote(1)]);
  await log.close();
  const bytes = fs.readFileSync(file);
  for (const offset of [layout.superblockAAt, layout.superblockBAt]) {
    const covered = bytes.subarray(offset, offset + 56);
    expect(bytes.readBigUInt64LE(offset + 56)).toBe(crc64(covered));
    bytes.writeBigUInt64LE(2n, offset + 8);
    bytes.writeBigUInt64LE(crc64(covered), offset + 56);
  }
  fs.writeFileSync(file, bytes);
  await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(fs.readFileSync(file).equals(bytes)).toBe(true);
});
