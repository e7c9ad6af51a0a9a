/** Tests that the check of a system call trace demands exactly the syncs that durability needs. */
import { expect, test } from 'vitest';
import { checkSyncTrace } from './sync-trace.ts';

const rename = (from: string, to: string): string => `1.0 rename("/d/${from}", "/d/${to}") = 0`;
const sync = (path: string): string => `1.0 fsync(5</d/${path}>) = 0`;
const open = (flags: string): string => `1.0 open("/d/log/segment", ${flags}) = 7</d/log/segment>`;
const write = '1.0 pwrite64(7</d/log/segment>, ""..., 4096, 4096) = 4096';
const activate = rename('log/spare-1', 'log/segment');

test('accepts a trace that ends with the preallocation of a file', () => {
  const preallocate = rename('log/draft-2', 'log/spare-2');
  const calls = [activate, sync('log'), open('O_DSYNC'), write, preallocate];
  expect(checkSyncTrace(calls, '/d')).toEqual({ logWrites: 1, logRenames: 1, snapshotRenames: 0 });
});

test.each([
  ['an unsynced write', [open('O_RDWR'), write], 'not synced'],
  ['an unsynced new segment', [activate], 'no directory sync'],
  ['an unsynced recycled segment', [rename('log/segment', 'log/spare-2')], 'no directory sync'],
  ['an unsynced replacement', [rename('log/draft-0', 'log/segment')], 'no directory sync'],
  ['a late directory sync', [activate, open('O_DSYNC'), write, sync('log')], 'written before'],
  ['an unsynced snapshot', [rename('s/temp', 's/1'), sync('s')], 'no file sync'],
])('rejects %s', (_, calls, message) => {
  expect(() => checkSyncTrace(calls, '/d')).toThrow(message);
});
