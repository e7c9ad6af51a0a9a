/**
 * The costliest known requests to rsl-server. Most are just within a limit, and some far beyond it.
 * A *bundle* is the encoding of a list of commands, which a session client can send directly.
 */
import { crc32 } from 'node:zlib';
import { type Command, textCodec } from '@rsl/server/codec';
import {
  collidingIntegers,
  collidingLongKeys,
  keysWithCollidingFnvHashes,
} from './colliding-keys.ts';
import { type PreparedRequest, type ServerGroup, settle } from './server-group.ts';

type Words = readonly string[];
/** Returns the writes that store the data for a request. */
type Data = () => readonly Words[];
type Encode = (group: ServerGroup) => PreparedRequest | Promise<PreparedRequest>;
type Row = readonly [name: string, encode: Encode, data?: Data];

const MiB = 2 ** 20;
/** The most commands that a transaction may have. */
const queuedMax = 16_383;

const times = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => create(i));
const copies = <T>(count: number, item: T): T[] => times(count, () => item);
const names = (count: number, first = 0): string[] => times(count, (i) => (first + i).toString(36));
const pairs = (keys: Words, value: string): string[] => keys.flatMap((key) => [key, value]);
const scored = (score: string, members: Words): string[] => members.flatMap((m) => [score, m]);

const encode = (words: Words): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const text = (input: () => string) => (group: ServerGroup) => group.overResp(input());
const command = (words: () => Words) => text(() => encode(words()));
const line = (input: string, count = 1) => text(() => `${input}\n`.repeat(count));
const transaction = (input: string, count: number) =>
  text(() => `MULTI\n${`${input}\n`.repeat(count)}EXEC\n`);

/** Encodes `count` copies of a command. The first byte of a bundle precedes all its commands. */
function bundleOf(input: Command, count = 1): Uint8Array {
  const bytes = textCodec.encodeCommand(input);
  return Buffer.concat([bytes.subarray(0, 1), ...copies(count, bytes.subarray(1))]);
}
const rawBundleOf = (hex: string, count: number): Uint8Array =>
  Buffer.from(`02${hex.repeat(count)}`, 'hex');
/** Encodes a command with 2^20 − 2^14 empty arguments, which the codec would refuse. */
function manyKeysOf(name: string): Uint8Array {
  const [version = 0, , id = 0] = bundleOf([name, '', '']);
  const length = [0x81, 0x80, 0x3f];
  return Buffer.concat([Uint8Array.of(version, ...length, id), Buffer.alloc(MiB - 2 ** 14)]);
}
const proposal = (bundle: () => Uint8Array) => (group: ServerGroup) =>
  group.overSession('propose', bundle());
const query =
  (bundle: () => Uint8Array, count = 1) =>
  (group: ServerGroup) =>
    group.overSession('query', bundle(), count);

/** Encodes a payload for RESTORE. It must have from 2^14 to 2^21 − 1 short strings. */
function payloadOf(type: string, strings: Words): string {
  const { length } = strings;
  const count = String.fromCharCode(
    (length & 127) | 128,
    ((length >> 7) & 127) | 128,
    length >> 14,
  );
  const prefixed = (item: string): string => String.fromCharCode(item.length) + item;
  const body = `RSL\x01${prefixed(type)}${count}${strings.map(prefixed).join('')}`;
  const bytes = Buffer.from(`${body}\0\0\0\0`, 'latin1');
  bytes.writeUInt32LE(crc32(bytes.subarray(0, -4)), body.length);
  return bytes.toString('latin1');
}

/** Stores `count` distinct names, 10,000 at a time. */
const filled =
  (count: number, write: (batch: Words) => Words): Data =>
  () =>
    times(count / 10_000, (i) => write(names(10_000, 10_000 * i)));
const keys = (count: number) => filled(count, (batch) => ['MSET', ...pairs(batch, '')]);
const list = (count: number) => filled(count, (batch) => ['RPUSH', 'k', ...batch]);
const set = (count: number) => filled(count, (batch) => ['SADD', 'k', ...batch]);
const sortedSet = (count: number) => filled(count, (batch) => ['ZADD', 'k', ...scored('0', batch)]);
/** The order of the scores differs from that in memory, so a walk misses the CPU's caches. */
const scatteredSortedSet = (count: number, divisor: number) =>
  filled(count, (batch) => ['ZADD', 'k', ...batch.flatMap((m) => [`${crc32(m) / divisor}`, m])]);
const addEntries = "for i = 1, 1000 do redis.call('XADD', 'k', '*', 'a', i, 'b', i) end";
const stream = (count: number) => () => copies(count / 1_000, ['EVAL', addEntries, '0']);
const string = (length: number) => () => [['SETRANGE', 'k', String(length - 1), 'a']];
const longKey: Data = () => [['SET', 'a'.repeat(200_000), '']];
const longMembers = (count: number) => () =>
  collidingLongKeys(count).map((name) => ['ZADD', 'k', '0', name]);

/** Takes about 1,000,000 steps to match against `longKey`. */
const slowGlob = `*${'a'.repeat(17)}b`;
/** Exceeds a limit, but only once it executes, so that its transaction is undone. */
const lateFailure = ['SETRANGE', 'other', '40000000', 'a'];
let cachedFnvKeys: Words | undefined;
const fnvKeys = (): Words => (cachedFnvKeys ??= keysWithCollidingFnvHashes(16_000));

const parsing: readonly Row[] = [
  ['blank lines', line('', 2 * MiB)],
  ['empty arrays', line('*0\r', MiB / 2)],
  ['a huge count', line('*99999999999999\r')],
  ['unknown commands', line('a', MiB / 4)],
  ['inline commands of short words', line(`PING${' a'.repeat(32_000)}`, 32)],
  ['inline commands of escapes', line(`ECHO "${'\\n'.repeat(32_000)}"`, 32)],
  ['empty arguments', command(() => ['SADD', 'k', ...copies(65_534, '')])],
  ['a pipeline of INFO', line('INFO a', 30_000)],
  ['a pipeline of COMMAND', line('COMMAND', 2_000)],
  ['a pipeline of invalid timeouts', line('BLPOP k -1e4900', 10_000)],
  ['a pipeline of failing writes', line('INCR k', 100_000), list(10_000)],
  ['a pipeline of failing reads', text(() => `READONLY\n${'ZCOUNT k 0x1 a\n'.repeat(50_000)}`)],
  ['a pipeline of ranges', line('ZLEXCOUNT k [a [b', 50_000), sortedSet(200_000)],
  ['a transaction of failing writes', transaction('INCR k', queuedMax), list(10_000)],
  ['a transaction of failing estimates', transaction('ZPOPMIN k', 5_990), list(10_000)],
  ['a transaction of ranges', transaction('ZRANGEBYLEX k [b [a', 6_000), sortedSet(200_000)],
  ['a transaction of ranks', transaction('ZRANK k a', queuedMax), sortedSet(200_000)],
  ['a transaction of too many commands', transaction('INCR k', 100_000), list(10_000)],
  ['COMMAND INFO', command(() => ['COMMAND', 'INFO', ...copies(52_000, 'SORT')])],
  ['COMMAND DOCS', command(() => ['COMMAND', 'DOCS', ...names(52_000)])],
];

const bundles: readonly Row[] = [
  ['bundle: missing arguments', proposal(() => rawBundleOf('010a', 500_000))],
  ['bundle: truncated arguments', proposal(() => rawBundleOf('020a01', 340_000))],
  ['bundle: failing writes', proposal(() => bundleOf(['ZPOPMIN', 'k'], 4_096)), list(10_000)],
  ['bundle: 1,000,000 keys', proposal(() => manyKeysOf('SUNIONSTORE'))],
  ['bundle: new keys', proposal(() => bundleOf(['MSET', ...pairs(names(65_536), '')]))],
  ['bundle: new sets', proposal(() => bundleOf({ multi: setCreations() }))],
  ['bundle: new members', proposal(() => bundleOf(['SADD', 'k', ...names(131_071)]))],
  [
    'bundle: ranges of names',
    proposal(() => bundleOf(['ZREMRANGEBYLEX', 'k', '[b', '[a'], 4_096)),
    sortedSet(200_000),
  ],
  [
    'bundle: estimates of undone transactions',
    proposal(() => bundleOf({ multi: [lateFailure, ['LRANGE', 'k', '0', '-1']] }, 1_000)),
    list(400_000),
  ],
  [
    'bundle: undone FLUSHALLs',
    proposal(() => bundleOf({ multi: [['FLUSHALL'], lateFailure] }, 1_000)),
    keys(10_000),
  ],
  [
    'bundle: undone APPENDs',
    proposal(() => bundleOf({ multi: [['APPEND', 'k', 'a'], lateFailure] }, 1_000)),
    string(9_000_000),
  ],
  ['query: missing arguments', query(() => rawBundleOf('010a', 500_000))],
  ['query: truncated arguments', query(() => rawBundleOf('020a01', 340_000))],
  ['query: failing reads', query(() => bundleOf(['ZRANGE', 'k', '0', 'a'], 4_096))],
  ['query: 1,000,000 keys', query(() => manyKeysOf('SUNION'))],
  ['query: 131,072 keys', query(() => bundleOf(['SUNION', ...copies(131_072, '')]))],
  [
    'query: 4,096 cheap queries',
    query(() => bundleOf(['SRANDMEMBER', 'k', '-27']), 4_096),
    set(100_000),
  ],
];

function setCreations(): Words[] {
  return names(queuedMax).map((key) => ['SADD', key, ...names(7)]);
}

function weightedUnionOf(count: number): Words {
  return [
    'ZUNIONSTORE',
    'k',
    String(count),
    ...copies(count, ''),
    'WEIGHTS',
    ...copies(count, '0x1'),
  ];
}

const numbersAndPatterns: readonly Row[] = [
  ['RESTORE of a list', command(() => ['RESTORE', 'k', '0', payloadOf('list', copies(49e4, ''))])],
  ['RESTORE of a set', command(() => ['RESTORE', 'k', '0', payloadOf('set', names(110_000))])],
  [
    'RESTORE of a sorted set',
    command(() => ['RESTORE', 'k', '0', payloadOf('zset', pairs(names(36_000), '0x1'))]),
  ],
  ['hexadecimal scores', command(() => ['ZADD', 'k', ...scored('0x1', names(24_900))])],
  [
    'bundle: too many hexadecimal scores',
    proposal(() => bundleOf(['ZADD', 'k', ...scored('0x1', names(50_000))])),
  ],
  ['bundle: scores', proposal(() => bundleOf(['ZADD', 'k', ...scored('0.1', names(50_000))]))],
  ['hexadecimal weights', proposal(() => bundleOf(weightedUnionOf(23_000)))],
  ['too many hexadecimal weights', proposal(() => bundleOf(weightedUnionOf(65_000)))],
  ['a score of 500,000 digits', command(() => ['ZADD', 'k', `0.${'1'.repeat(500_000)}`, 'a'])],
  ['a cursor of 500,000 digits', command(() => ['SCAN', '0'.repeat(500_000)])],
  ['huge long doubles', transaction('INCRBYFLOAT k 1e4900', 145)],
  ['tiny long doubles', transaction('INCRBYFLOAT k 1e-4900', 290)],
  ['long doubles', transaction('INCRBYFLOAT k 1e99', 8_000)],
  ['KEYS with a slow pattern', line(`KEYS ${slowGlob}`), longKey],
  ['a pipeline of slow patterns', line(`SCAN 0 MATCH ${slowGlob}`, 20), longKey],
  ['KEYS with a long class', line(`KEYS *[${'b'.repeat(16)}]`), longKey],
  ['CONFIG GET with a long class', command(() => ['CONFIG', 'GET', `*[${'0'.repeat(500_000)}]`])],
  ['PSUBSCRIBE', command(() => ['PSUBSCRIBE', ...names(3_000).map((name) => `*${name}`)])],
];

const collisions: readonly Row[] = [
  ['MSET of integers', command(() => ['MSET', ...pairs(collidingIntegers(22_000), '')])],
  ['SADD of integers', command(() => ['SADD', 'k', ...collidingIntegers(30_000)])],
  ['BLPOP of integers', command(() => ['BLPOP', ...collidingIntegers(30_000), '0.01'])],
  ['SUBSCRIBE to integers', command(() => ['SUBSCRIBE', ...collidingIntegers(30_000)])],
  ['WATCH of integers', command(() => ['WATCH', ...collidingIntegers(5_000)])],
  [
    'MGET of long keys',
    command(() => ['MGET', ...collidingLongKeys(31)]),
    () => collidingLongKeys(1_000).map((key) => ['SET', key, '']),
  ],
  [
    'DEL of keys with colliding FNV hashes',
    command(() => ['DEL', ...fnvKeys()]),
    () => [['MSET', ...pairs(fnvKeys(), '')]],
  ],
  ['ZADD of equal scores', command(() => ['ZADD', 'k', ...scored('0', names(30_000, 1e6))])],
  ['ZUNIONSTORE of long members', line('ZUNIONSTORE other 1 k'), longMembers(260)],
  ['ZUNION of long members', line('ZUNION 1 k'), longMembers(180)],
  ['COPY of long members', line('COPY k other'), longMembers(300)],
  ['ZPOPMIN of long members', line('ZPOPMIN k 340'), longMembers(1_000)],
  ['ZPOPMIN of too many long members', line('ZPOPMIN k 999'), longMembers(1_000)],
];

const largeEffects: readonly Row[] = [
  ['SETRANGE', transaction('SETRANGE k 33554431 a', 2)],
  ['BITOP', line('BITOP XOR other k k'), string(32 * MiB)],
  ['BITFIELD', line(`BITFIELD k${' INCRBY i64 8190 1'.repeat(3_500)}`), string(MiB)],
  ['MGET of one key', command(() => ['MGET', ...copies(60_000, 'k')]), string(MiB)],
  ['LCS', line('LCS k k'), string(3_400)],
  ['LCS with a short string', line('LCS k b'), () => [...string(1_490_000)(), ['SET', 'b', 'b']]],
  ['SRANDMEMBER', line('SRANDMEMBER k -105000'), set(100_000)],
  ['SRANDMEMBER of distinct members', line('SRANDMEMBER k 46000'), set(500_000)],
  ['SRANDMEMBER beyond the limit', line('SRANDMEMBER k -9223372036854775807'), set(10_000)],
  ['SPOP', line('SPOP k 29000'), set(500_000)],
  ['SUNION of one key', line(`SUNION${' k'.repeat(13)}`), set(10_000)],
  ['SUNION', line('SUNION k'), set(130_000)],
  ['SUNIONSTORE', line('SUNIONSTORE other k'), set(120_000)],
  ['ZUNIONSTORE', line('ZUNIONSTORE other 1 k'), sortedSet(40_000)],
  ['ZPOPMIN', line('ZPOPMIN k 31000'), sortedSet(200_000)],
  ['SORT', line('SORT k ALPHA STORE other'), list(40_000)],
  ['SORT with many patterns', line(`SORT_RO k ALPHA${' GET *'.repeat(8)}`), list(10_000)],
  ['COPY', line('COPY k other'), set(110_000)],
  ['DUMP', line('DUMP k'), list(130_000)],
  ['DUMP of a stream', line('DUMP k'), stream(115_000)],
  ['LRANGE', line('LRANGE k 0 -1'), list(750_000)],
  ['LRANGE beside a write', transaction('INCR a\nLRANGE k 0 -1', 1), list(750_000)],
  ['two LRANGEs beside writes', transaction('INCR a\nLRANGE k 0 -1', 2), list(560_000)],
  ['LPOS', line('LPOS k missing'), list(990_000)],
  ['ZRANGE', line('ZRANGE k 0 -1'), scatteredSortedSet(130_000, 1)],
  ['ZRANGE with fractions', line('ZRANGE k 0 26000 WITHSCORES'), scatteredSortedSet(130_000, 1e9)],
  ['XRANGE', line('XRANGE k - +'), stream(80_000)],
  ['KEYS', line('KEYS *'), keys(270_000)],
  ['SUBSCRIBE', command(() => ['SUBSCRIBE', ...names(52_000)])],
  ['BLPOP', command(() => ['BLPOP', ...names(52_000), '0.01'])],
];

const longNames = (): Words => times(16, (i) => `${'g'.repeat(400_000)}${100 + i}`);
const longStreamKey = 'k'.repeat(200_000);
const consume = (group: string, streams: Words): Words =>
  ['XREADGROUP', 'GROUP', group, 'c', 'BLOCK', '0', 'STREAMS'].concat(
    streams,
    copies(streams.length, '>'),
  );
const groupsOf = (streams: Words, groups: Words): Words[] =>
  streams.flatMap((key) => groups.map((name) => ['XGROUP', 'CREATE', key, name, '$', 'MKSTREAM']));
const readOf = (count: number): Encode =>
  command(() => ['XREAD', 'BLOCK', '10', 'STREAMS', ...names(count), ...copies(count, '$')]);
const addToEach = "for _, key in ipairs(KEYS) do redis.call('XADD', key, '1', 'a', 'b') end";
const manyStreams = (count: number): Words[] =>
  times(count / 1_000, (i) => ['EVAL', addToEach, '1000', ...names(1_000, 1_000 * i)]);
/** Other clients first send `idle`, each on a connection that stays open. */
const beside =
  (idle: () => readonly Words[], request: Encode): Encode =>
  async (group) => {
    await group.leaveWaiting(idle().map(encode));
    await settle();
    return await request(group);
  };

/** Requests whose cost comes from what other clients keep, and requests that keep much. */
const laterWork: readonly Row[] = [
  ['a command over the limit', command(() => ['SET', 'k', 'a'.repeat(64 * MiB)])],
  ['too many arguments', command(() => ['DEL', ...copies(1_000_000, '')])],
  ['an inline command of 490,000 words', line(`DEL${' a'.repeat(490_000)}`, 4)],
  ['WATCH', command(() => ['WATCH', ...names(48_000)])],
  ['a transaction of COMMAND', transaction('COMMAND', 256)],
  ['XREAD', readOf(19_900)],
  ['XREAD of existing streams', readOf(17_000), () => manyStreams(17_000)],
  ['XREAD of too many streams', readOf(30_000)],
  [
    'BLPOP beside large waiters',
    beside(
      () => times(24, (i) => ['BLPOP', ...names(2_000, 2_000 * i), '0']),
      command(() => ['BLPOP', ...names(52_000), '0.01']),
    ),
  ],
  [
    'XADD to groups with long names',
    beside(
      () => longNames().map((name) => consume(name, ['k'])),
      line('XADD k MAXLEN 0 * a b', 4_000),
    ),
    () => groupsOf(['k'], longNames()),
  ],
  [
    'XADD to many groups',
    beside(
      () => names(500).map((name) => consume(name, ['k'])),
      line('XADD k MAXLEN 0 * a b', 4_000),
    ),
    () => groupsOf(['k'], names(500)),
  ],
  [
    'XADD to readers of a long key',
    beside(
      () => copies(200, ['XREAD', 'BLOCK', '0', 'STREAMS', longStreamKey, '9-0']),
      command(() => ['XADD', longStreamKey, '1', 'a', 'b']),
    ),
  ],
  [
    'bundle: undone FLUSHALLs beside waiters',
    beside(
      () => times(20, (i) => consume('g', names(100, 100 * i))),
      proposal(() => bundleOf({ multi: [['FLUSHALL'], lateFailure] }, 1_000)),
    ),
    () => groupsOf(names(2_000), ['g']),
  ],
  [
    'PUBLISH to costly patterns',
    beside(
      () => times(8, (i) => ['PSUBSCRIBE', `*${'a'.repeat(200)}${i}`]),
      line(`PUBLISH ${'a'.repeat(900)} a\nGET k`, 200),
    ),
  ],
  [
    'PUBLISH to many subscribers',
    beside(() => copies(500, ['SUBSCRIBE', 'k']), line('PUBLISH k a', 4_000)),
  ],
  [
    'MSET with notifications',
    beside(
      () => [['PSUBSCRIBE', '*']],
      proposal(() => bundleOf(['MSET', ...pairs(names(65_536), '')])),
    ),
    () => [['CONFIG', 'SET', 'notify-keyspace-events', 'KEAn']],
  ],
];

const rows = [parsing, bundles, numbersAndPatterns, collisions, largeEffects, laterWork].flat();

export const worstRequests = rows.map(([name, encodeFor, data]) => ({
  name,
  /** Stores the data that makes the request costly, and encodes the request. Is not measured. */
  async prepare(group: ServerGroup): Promise<PreparedRequest> {
    for (const words of data?.() ?? []) await group.store(words);
    if (data !== undefined) await settle();
    return await encodeFor(group);
  },
}));
