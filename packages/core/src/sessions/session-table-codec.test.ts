/** Tests the serialization of the session table. */
import { expect, test } from 'vitest';
import { execute, openSession } from '../../test/session-table-fixture.ts';
import { SessionTable } from './session-table.ts';
import { decodeSessions } from './session-table-codec.ts';
import { encodeSessions } from '@rsl/fixtures/core/encode-sessions.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const u64 = (n: number): string => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(n));
  return bytes.toString('hex');
};
const u32 = (n: number): string => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(n);
  return bytes.toString('hex');
};
const bytesOf = (...fields: string[]): Uint8Array =>
  Uint8Array.from(Buffer.from(fields.join(''), 'hex'));

interface SessionFields {
  readonly slot?: number;
  readonly ttlMs?: number;
  readonly usedMs?: number;
  readonly acknowledged?: number;
  /** From `acknowledged` to the highest executed number. */
  readonly distance?: number;
  readonly gaps?: string;
  readonly chunks?: readonly string[];
}

const chunk = (first: number, results: string, ends = [results.length / 2]): string =>
  u64(first) + u32(ends.length) + ends.map(u32).join('') + results;

/** Encodes one session without an owner as hex, field by field. */
const session = ({ chunks = [], gaps = '', ...fields }: SessionFields): string =>
  u64(fields.slot ?? 1) +
  u32(0) +
  u32(fields.ttlMs ?? 1_000) +
  u64(fields.usedMs ?? 0) +
  '00' +
  u64(fields.acknowledged ?? 0) +
  u32(fields.distance ?? 0).slice(0, 4) +
  u32(gaps.length / 2) +
  gaps +
  u32(chunks.length) +
  chunks.join('');

const table = (leaderTimeMs: number, sessions: readonly string[], lruIndexes: readonly number[]) =>
  bytesOf(
    u64(leaderTimeMs),
    u32(sessions.length),
    ...sessions,
    u32(lruIndexes.length),
    ...lruIndexes.map(u32),
  );

/** Two sessions that both retain results. The first one was used last. */
function createTable(): SessionTable {
  const sessions = new SessionTable();
  const [a, b] = [openSession(sessions, 1, 1_000), openSession(sessions, 2, 2_000)];
  sessions.advanceTime(7);
  for (const entry of [b, a]) {
    sessions.touch(entry);
    execute(sessions, entry, 2, Uint8Array.of(entry.slot));
  }
  sessions.acknowledge(a, 1);
  execute(sessions, b, 4);
  return sessions;
}

const encoded = table(
  7,
  [
    session({ slot: 1, usedMs: 7, acknowledged: 1, distance: 1, chunks: [chunk(2, '01')] }),
    session({
      slot: 2,
      ttlMs: 2_000,
      usedMs: 7,
      distance: 4,
      gaps: '05',
      chunks: [chunk(2, '02')],
    }),
  ],
  [1, 0],
);

test('encodes a table as the documented bytes', () => {
  expect(hex(encodeSessions(createTable()))).toBe(hex(encoded));
  expect(hex(encodeSessions(new SessionTable()))).toBe(hex(table(0, [], [])));
});

test('restores the time, results, expiries and LRU order of a table', () => {
  const [before, after] = [createTable(), decodeSessions(encoded)];
  expect(hex(encodeSessions(after))).toBe(hex(encoded));
  for (const sessions of [before, after]) {
    expect([sessions.count, sessions.leaderTimeMs, sessions.bytes]).toEqual([2, 7, 1_042]);
    expect(sessions.nextExpiryInMs).toBe(1_001);
    expect([...sessions.sessionsWithResults()].map(({ slot }) => slot)).toEqual([2, 1]);
    const b = sessions.touch({ slot: 2, offset: 0 });
    expect([1, 2, 3, 4, 5].map((s) => b?.statusOf(s))).toEqual([
      'new',
      'executed',
      'new',
      'executed',
      'new',
    ]);
  }
});

test.each([1, 2, 3, 100])(
  'round-trips %d idle sessions, which have the smallest encoding',
  (count) => {
    const sessions = new SessionTable();
    for (let slot = 1; slot <= count; slot += 1) sessions.open({ slot, offset: 0 }, 1_000);
    expect(decodeSessions(encodeSessions(sessions)).count).toBe(count);
  },
);

test('a decoded table does not alias its input (P12)', () => {
  const bytes = Uint8Array.from(encoded);
  const sessions = decodeSessions(bytes);
  bytes.fill(0xff);
  expect(hex(encodeSessions(sessions))).toBe(hex(encoded));
});

const withResult = { distance: 1, chunks: [chunk(1, '01')] };
const withChunks = (...chunks: string[]): Uint8Array =>
  table(0, [session({ acknowledged: 1, distance: 3, chunks })], [0]);

test.each<readonly [string, Uint8Array]>([
  ['empty input', new Uint8Array(0)],
  ['a trailing byte', bytesOf(hex(encoded), '00')],
  ['a session count that exceeds the input', bytesOf(u64(0), u32(2 ** 32 - 1))],
  ['a duplicate session', table(0, [session({}), session({})], [])],
  ['a TTL below the minimum', table(0, [session({ ttlMs: 999 })], [])],
  ['a TTL above the maximum', table(0, [session({ ttlMs: 86_400_001 })], [])],
  ['an LRU list that omits a session with results', table(0, [session(withResult)], [])],
  ['an LRU entry without results', table(0, [session({})], [0])],
  ['a duplicate LRU entry', table(0, [session(withResult)], [0, 0])],
  ['an LRU index out of range', table(0, [session(withResult)], [1])],
  ['unsorted chunks', withChunks(chunk(3, ''), chunk(2, ''))],
  ['overlapping chunks', withChunks(chunk(2, '', [0, 0]), chunk(3, ''))],
  ['an empty chunk', withChunks(chunk(3, '', []))],
  ['unsorted offsets', withChunks(chunk(2, '01', [2, 1]))],
  ['a sequence of 0', withChunks(chunk(0, '', [0, 0, 0]))],
  ['an acknowledged chunk', withChunks(chunk(1, ''), chunk(2, ''))],
  ['a result of a command that has not executed', withChunks(chunk(5, ''))],
  ['a sequence beyond the window', table(0, [session({ distance: 4_097 })], [])],
  ['a gap at the highest sequence', table(0, [session({ distance: 2, gaps: '02' })], [])],
  ['gaps with a leading zero', table(0, [session({ distance: 2, gaps: '0001' })], [])],
  ['unsorted sessions', table(0, [session({ slot: 2 }), session({ slot: 1 })], [])],
  ['a last use in the future', table(5, [session({ usedMs: 6 })], [])],
])('rejects %s', (_, bytes) => {
  expect(() => decodeSessions(bytes)).toThrowError(invalidFrame);
});

test('rejects input truncated at any length', () => {
  for (let length = 0; length < encoded.length; length += 1) {
    expect(() => decodeSessions(encoded.subarray(0, length))).toThrowError(invalidFrame);
  }
});
