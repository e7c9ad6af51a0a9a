/** WATCH of keys that are missing at EXEC, and EXEC with a wrong number of arguments. */
import { Database } from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test } from 'vitest';
import { rememberedKeysMin } from '../../../src/state/watch/removed-keys.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

async function runPipeline(script: string): Promise<unknown[]> {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  return await client.pipeline(...script.split('; ').map((line) => line.split(' ')));
}

function createKeys(database: Database, count: number): string[] {
  const keys = Array.from({ length: count }, (_, i) => `other-${i}`);
  database.runBundle(...keys.map((key) => `SET ${key} x`));
  return keys;
}

test.each([
  'WATCH k; SET k 1; DEL k',
  'WATCH k; SET k 1; FLUSHALL',
  'WATCH k; SET k 1 PXAT 1',
  'SET a 1; WATCH k; RENAME a k; RENAME k a',
  'WATCH k; RPUSH k 1; LPOP k',
  'SET k 1; WATCH k; DEL k',
  'SET k 1; WATCH k; FLUSHDB',
])('EXEC fails after %s', async (script) => {
  expect((await runPipeline(`${script}; MULTI; SET b 1; EXEC; EXISTS b`)).at(-1)).toBe(0);
});

test.each([
  'SET k 1; DEL k; WATCH k',
  'SET k 1 PXAT 1; WATCH k',
  'WATCH k; SET a 1; DEL a k',
  'WATCH k; SET a 1; FLUSHALL',
])('EXEC succeeds after %s', async (script) => {
  expect((await runPipeline(`${script}; MULTI; SET b 1; EXEC`)).at(-1)).toEqual(['OK']);
});

test('EXEC with an argument discards the transaction', async () => {
  expect((await runPipeline('MULTI; SET a 1; EXEC now; EXISTS a')).slice(2)).toEqual([
    respError(
      "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command",
    ),
    0,
  ]);
});

test('an expiry is noticed before the key is removed, and after it is forgotten', async () => {
  const database = Database.inUse();
  const { keyspace } = database.machine;
  const version = keyspace.versionOf('k');
  database.run('SET', 'k', 1, 'PX', 5);
  keyspace.timeMs += 5;
  expect(keyspace.hasChangedSince('k', version)).toBe(true);
  const keys = createKeys(database, 3 * rememberedKeysMin);
  expect(keyspace.hasChangedSince('k', version)).toBe(true);
  const laterVersion = keyspace.versionOf('k');
  database.run('DEL', ...keys);
  const loaded = (await database.copy()).machine.keyspace;
  expect(loaded.removedKeys.save().join()).toBe(keyspace.removedKeys.save().join());
  expect(loaded.removedKeys.save().length).toBeLessThan(4 * rememberedKeysMin);
  expect(loaded.hasChangedSince('k', version)).toBe(true);
  // The other keys were written before this WATCH, so forgetting them does no harm.
  expect(loaded.hasChangedSince('k', laterVersion)).toBe(false);
});

test('other keys that come and go do not count, unless too many are flushed', () => {
  const database = Database.inUse();
  const { keyspace } = database.machine;
  const version = keyspace.versionOf('k');
  database.run('DEL', ...createKeys(database, rememberedKeysMin));
  expect(keyspace.hasChangedSince('k', version)).toBe(false);
  createKeys(database, rememberedKeysMin);
  database.runBundle('SET k 1', 'FLUSHALL');
  expect(keyspace.hasChangedSince('k', version)).toBe(true);
});
