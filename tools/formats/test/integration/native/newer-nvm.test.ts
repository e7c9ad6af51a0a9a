/** An NVM log in a newer format is refused, and never taken for damage. */
import { join } from 'node:path';
import { growNvmLog, lockNvmLog } from '@rsl/log-nvm';
import { silentLogger, startNode } from '@rsl/node';
import { test } from 'vitest';
import { logOption } from '../../../node-fixtures.ts';
import { copyAfterCrash, editFile, expectRefusals } from '../../newer-data.ts';
import { freeAddress, valuesOptions } from '../../open-fixtures.ts';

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

// A crash may interrupt an upgrade between the two copies of the superblock.
test.each([0, 20_480])('a newer superblock at offset %i is refused', async (at) => {
  const { dataDir, folder } = await copyAfterCrash('node-nvm');
  const file = join(dataDir, 'log.nvm');
  editFile(file, (bytes) => {
    bytes.writeBigUInt64LE(3n, at + 8);
    bytes.writeBigUInt64LE(crc64(bytes.subarray(at, at + 56)), at + 56);
  });
  const log = logOption('nvm', dataDir, /* moved */ true);
  const own = { id: 1, members: { 1: await freeAddress() }, dataDir, log, logger: silentLogger };
  const operations = {
    start: () => startNode({ ...valuesOptions().options, ...own }),
    grow: () => growNvmLog(file, 2 ** 26),
    inspect: () => lockNvmLog(file),
  };
  await expectRefusals(folder, 'NVM log format', operations, /* supported */ 2);
});
