import fs from 'node:fs';
import { SeededRandom } from '@rsl/core/testing';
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

const halfLine = layout.lineBytes / 2;

/** Bytes as docs/reference/nvm-format.md describes them: logs that are out there have to be read for ever. */
test('the bytes of a superblock and of records never change', async () => {
  const file = createTempFilePath();
  const log = await openLog(file, testOptions, createContext({ random: new SeededRandom(7) }));
  await append(log, [vote(5, 2, 3), { kind: 'start', count: 3, nonce: 2 ** 40 + 9 }]);
  await log.close();
  const bytes = fs.readFileSync(file);
  const lines = (at: number, count: number): string[] =>
    Array.from({ length: 2 * count }, (_, i) =>
      bytes.toString('hex', at + i * halfLine, at + (i + 1) * halfLine),
    );
  expect(lines(layout.superblockAAt, 1)).toMatchInlineSnapshot(`
    [
      "52534c4e564c4f4701000000000000004e29658d339183ff0000100000000000",
      "000010000000000000000000000000000000000000000000f36e8a00ad2d91db",
    ]
  `);
  expect(lines(ringAt, 3)).toMatchInlineSnapshot(`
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

/** CRC-64/XZ, bit by bit. */
function crc64(bytes: Uint8Array): bigint {
  const ones = 2n ** 64n - 1n;
  let crc = ones;
  for (const byte of bytes) {
    crc ^= BigInt(byte);
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >> 1n) ^ ((crc & 1n) * 0xc96c5795d7870f42n);
  }
  return crc ^ ones;
}

test('a log of a later version is refused, and stays as it is (S8)', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  await append(log, [vote(1)]);
  await log.close();
  const bytes = fs.readFileSync(file);
  for (const at of [layout.superblockAAt, layout.superblockBAt]) {
    const checked = bytes.subarray(at, at + 56);
    expect(bytes.readBigUInt64LE(at + 56)).toBe(crc64(checked));
    bytes.writeBigUInt64LE(2n, at + 8);
    bytes.writeBigUInt64LE(crc64(checked), at + 56);
  }
  fs.writeFileSync(file, bytes);
  await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(fs.readFileSync(file).equals(bytes)).toBe(true);
});
