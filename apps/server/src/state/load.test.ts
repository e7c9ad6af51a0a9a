/** Tests snapshots of the keyspace that no server would write. */
import { expect, test } from 'vitest';
import { writeVarint } from '../encoding.ts';
import { parseWaitingCommand } from '../bundle/waiter-executor.ts';
import { loadKeyspace } from './load.ts';
import { snapshotEntryKinds } from './save.ts';

/** Loads one block of varints. A string is its length followed by its character codes. */
function load(keyCount: number, numbers: readonly number[]) {
  const all = [1, 0, 0, 0, keyCount, 0, 0, 0, ...numbers, snapshotEntryKinds.end, keyCount];
  const block = Buffer.alloc(4 + 3 * all.length);
  const end = all.reduce((at, number) => writeVarint(block, at, number), 4);
  block.writeUInt32LE(end - 4);
  async function* chunks() {
    yield block.subarray(0, end);
  }
  return loadKeyspace(chunks(), () => {}, parseWaitingCommand);
}

test('refuses a sorted set that lists a member twice', async () => {
  const header = [snapshotEntryKinds.zset, /* key */ 1, 122, 1, 0, /* count */ 2];
  const item = (member: string) => [1, member.charCodeAt(0), 1, '5'.charCodeAt(0)];
  expect((await load(1, [...header, ...item('a'), ...item('b')])).size).toBe(1);
  await expect(load(1, [...header, ...item('a'), ...item('a')])).rejects.toThrow(
    'duplicate member',
  );
});
