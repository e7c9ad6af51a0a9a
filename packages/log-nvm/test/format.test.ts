/** Checks the on-device format against golden bytes. */
import fs from 'node:fs';
import { SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import { layout } from '../src/layout.ts';
import { openNativeLog } from '../src/native-log.ts';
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

test('writes the golden bytes for a header and a commit word', () => {
  const file = createTempFilePath();
  fs.writeFileSync(file, Buffer.alloc(layout.retainedAt + 3 * layout.blockBytes));
  const log = openNativeLog(file, /* assumePersistent */ true);
  log.create(/* id */ 7n, layout.blockBytes, layout.blockBytes, /* position */ 128);
  log.open();
  log.commit(new Uint8Array(64), 64, /* head */ 128, /* firstSlot */ 5, new Uint8Array(8), 8);
  log.close();
  const bytes = fs.readFileSync(file);
  const halves = [layout.header1At, layout.header1At + halfLineBytes, layout.commitWordBAt];
  expect(halves.map((at) => bytes.toString('hex', at, at + halfLineBytes))).toMatchInlineSnapshot(`
    [
      "01000000000000008000000000000000c0000000000000000500000000000000",
      "01000000080000008f7504e5566a3a04000000000000000013a57e81fd36182d",
      "cf2a8322f9ff84de000000000000000000000000000000000000000000000000",
    ]
  `);
});
