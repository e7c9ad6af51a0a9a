/** Tests the serialization of the session table. */
import { expect, test } from 'vitest';
import { SessionTable } from './session-table.ts';
import { decodeSessions, encodeSessions } from './session-table-codec.ts';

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
  readonly executed?: readonly string[];
}

const executed = (sequence: number, result?: string): string =>
  u64(sequence) + (result === undefined ? u32(0) : u32(result.length / 2 + 1) + result);

/** Encodes one session as hex, field by field. */
const session = ({
  slot,
  ttlMs,
  usedMs,
  acknowledged,
  executed: all = [],
}: SessionFields): string =>
  u64(slot ?? 1) +
  u32(0) +
  u32(ttlMs ?? 1_000) +
  u64(usedMs ?? 0) +
  u64(acknowledged ?? 0) +
  u32(all.length) +
  all.join('');

const table = (leaderTimeMs: number, sessions: readonly string[], lruIndexes: readonly number[]) =>
  bytesOf(
    u64(leaderTimeMs),
    u32(sessions.length),
    ...sessions,
    u32(lruIndexes.length),
    ...lruIndexes.map(u32),
    u32(/* owners */ 0),
  );

/** Two sessions that both retain results. The first one was used last. */
function createTable(): SessionTable {
  const sessions = new SessionTable();
  const a = sessions.open({ slot: 1, offset: 0 }, 1_000);
  const b = sessions.open({ slot: 2, offset: 0 }, 2_000);
  if (a === undefined || b === undefined) throw new Error('too many sessions');
  sessions.advanceTime(7);
  for (const entry of [b, a]) {
    sessions.touch(entry);
    entry.begin(2);
    sessions.finish(entry, 2, Uint8Array.of(entry.slot));
  }
  sessions.acknowledge(a, 1);
  b.begin(4);
  sessions.finish(b, 4, undefined);
  return sessions;
}

const encoded = table(
  7,
  [
    session({ slot: 1, usedMs: 7, acknowledged: 1, executed: [executed(2, '01')] }),
    session({ slot: 2, ttlMs: 2_000, usedMs: 7, executed: [executed(2, '02'), executed(4)] }),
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
    expect([sessions.count, sessions.leaderTimeMs, sessions.bytes]).toEqual([2, 7, 130]);
    expect(sessions.nextExpiryInMs).toBe(1_001);
    expect([...sessions.sessionsWithResults()].map(({ slot }) => slot)).toEqual([2, 1]);
    const b = sessions.touch({ slot: 2, offset: 0 });
    expect([1, 2, 3, 4, 5].map((s) => b?.statusOf(s))).toEqual([
      'new',
      'executed',
      'new',
      'gone',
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

const withResult = { executed: [executed(1, '01')] };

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
  ['unsorted sequences', table(0, [session({ executed: [executed(2), executed(1)] })], [])],
  ['a duplicate sequence', table(0, [session({ executed: [executed(2), executed(2)] })], [])],
  ['a sequence of 0', table(0, [session({ executed: [executed(0)] })], [])],
  [
    'an acknowledged sequence',
    table(0, [session({ acknowledged: 2, executed: [executed(2)] })], []),
  ],
  ['a sequence beyond the window', table(0, [session({ executed: [executed(4_097)] })], [])],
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
