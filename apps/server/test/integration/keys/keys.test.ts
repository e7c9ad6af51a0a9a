/** What a comparison with Redis cannot check: cursors, open saves, payloads, limits and clocks. */
import { Database } from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, test } from 'vitest';
import { outOfMemory } from '../../../src/state/error-messages.ts';
import { ReplicatedRandom } from '../../../src/state/random.ts';
import { encodePayload } from '../../../src/state-commands/keys/dump.ts';

const numbers = Array.from({ length: 400 }, (_, i) => String(i));

test('a scan returns every lasting key, across writes and replicas', async () => {
  let database = new Database();
  const random = new ReplicatedRandom();
  const pick = (prefix: string): string => `${prefix}${random.below(numbers.length)}`;
  for (const i of numbers) database.runBundle(`SET brief${i} 1 PX 1${i}`, `SET lasting${i} 1`);
  database.run('RPUSH', 'list', 1);
  const seen = new Set<string>();
  let cursor = '0';
  do {
    const page = database.run('SCAN', cursor, 'MATCH', 'lasting*') as [string, string[]];
    cursor = page[0];
    for (const key of page[1]) seen.add(key);
    database.runBundle(
      'SET new 1',
      `RENAME new ${pick('lasting')}`,
      `COPY list ${pick('lasting')} REPLACE`,
      `SORT list STORE ${pick('lasting')}`,
      `RENAME ${pick('brief')} ${pick('brief')}`,
      `DEL ${pick('brief')}`,
    );
    database.advanceTime(20);
    database = await database.copy();
  } while (cursor !== '0');
  expect(seen.size).toBe(numbers.length);
});

test.each(['RPUSH', 'SADD', 'HSET'])('%s after RENAME or COPY changes only its key', (add) => {
  for (const items of [numbers, ['1', '2']]) {
    const database = new Database();
    database.run(add, 'a', ...items);
    const payload = database.run('DUMP', 'a') as string;
    const expected = Buffer.concat([...database.machine.save(1)]);
    const openSave = database.machine.save(1);
    database.runBundle('RENAME a b', 'COPY b c', `${add} b 7 x`);
    expect(Buffer.concat([...openSave]).equals(expected)).toBe(true);
    expect(database.run('RESTORE', 'd', 0, payload)).toBe('OK');
    expect(database.runBundle('DUMP c', 'DUMP d')).toEqual([payload, payload]);
    expect(database.run('DUMP', 'b')).not.toBe(payload);
  }
});

test('RESTORE rejects an invalid payload, and keeps the old value', () => {
  const database = new Database();
  database.run('SET', 'k', 'old');
  const restore = (payload: string): unknown => database.run('RESTORE', 'k', 0, payload, 'REPLACE');
  for (const line of ['list', 'string a b', 'hash a', 'set a a', 'zset a nan', 'stream a']) {
    const [type = '', ...strings] = line.split(' ');
    expect(restore(encodePayload(type, strings)), line).toEqual(respError('ERR Bad data format'));
  }
  const valid = encodePayload('string', ['new']);
  for (const payload of ['', valid.slice(0, 4), valid.slice(0, -1), valid.replace('new', 'now')]) {
    expect(restore(payload)).toEqual(respError('ERR DUMP payload version or checksum are wrong'));
  }
  expect(database.run('GET', 'k')).toBe('old');
});

test('Unix times follow replicated time after it has been set back', () => {
  const database = new Database();
  const nowMs = database.replica.timeMs;
  database.machine.keyspace.resetTime(nowMs + 60_000, nowMs);
  expect(database.runBundle(`SET k 1 PXAT ${nowMs + 500}`, 'PTTL k', 'PEXPIRETIME k')).toEqual([
    'OK',
    500,
    nowMs + 500,
  ]);
});

test('the latest 64-bit expiry time survives a snapshot', async () => {
  const database = new Database();
  database.run('SET', 'k', 1, 'PXAT', '9223372036854775807');
  expect((await database.copy()).run('PEXPIRETIME', 'k')).toBe(Number.MAX_SAFE_INTEGER);
});

test('keys that have expired but await removal are not listed', () => {
  const database = Database.inUse();
  database.runBundle(...Array.from({ length: 35_000 }, (_, i) => `SET ${i} 1 PX 1`), 'SET k 1');
  database.machine.keyspace.timeMs++;
  expect(database.runBundle('RANDOMKEY', 'KEYS *', 'SCAN 0 COUNT 99999')).toEqual([
    'k',
    ['k'],
    ['0', ['k']],
  ]);
});

test('a transaction cannot pass the memory limit by copying a key that it creates', () => {
  const database = new Database();
  database.replica.memoryBytesMax = 2 ** 20;
  const [replies] = database.runBundle(['SETRANGE a 900000 x', 'COPY a b', 'COPY a c']);
  expect(replies).toEqual(respError(`EXECABORT Transaction discarded because of: ${outOfMemory}`));
  expect(database.run('DBSIZE')).toBe(0);
});

test.each([
  ['0.1', '0.2', '0.3'],
  ['1e3', '0x.8p1', '1001'],
  ['0', '-1e-30', '0'],
  ['1e19', '1', '10000000000000000001'],
])('INCRBYFLOAT adds %s and %s as long doubles', (a, b, sum) => {
  expect(new Database().runBundle(`SET k ${a}`, `INCRBYFLOAT k ${b}`)).toEqual(['OK', sum]);
});
