/** The keys and the argument values from which commands are generated. */
import { createHash } from 'node:crypto';
import type { Words } from './typed-client.ts';

const split = (text: string): string[] => text.split(' ');
const binary = 'é\x00\r\n';
const int64Max = '9223372036854775807';
const int64Min = '-9223372036854775808';
/** Both servers change the representation of a collection above 128 items. */
const many = ['a', 'b', '7', ...Array.from({ length: 127 }, (_, i) => `m${(i * 37) % 127}`)];

const uint64Max = '18446744073709551615';
/** Later than any clock, so that the IDs which `XADD *` generates after it are predictable. */
const futureMs = '90000000000000';

/** The commands that create each key, by command group. */
const creators: Readonly<Record<string, readonly Words[]>> = {
  string: [
    split('SET text abcabxyc'),
    ['SET', 'text-ttl', `xabyc${binary}`],
    ['SET', 'empty', ''],
    split('SET number-ttl 12'),
    split('SET float 10.1'),
    split('SET huge 9223372036854775800'),
    ['SET', 'ones', '\xff'.repeat(1_030)],
    ['SETRANGE', 'paged', '2040', `across a page${binary}`],
  ],
  list: [
    split('RPUSH list a b a c 7 a b'),
    split('RPUSH list-ttl 7 -12 3 1.5'),
    split('RPUSH list-one a'),
    ['RPUSH', 'list-large', ...many, 'a', '', binary],
  ],
  hash: [
    split('HSET hash a 1 b 2.5 c x 7 9223372036854775800'),
    ['HSET', 'hash-ttl', 'a', '-3', '', binary, binary, ''],
    split('HSET hash-one a 5'),
    ['HSET', 'hash-large', ...many.flatMap((field, i) => [field, String(i)])],
  ],
  set: [
    ['SADD', 'set', 'a', 'b', 'c', '7', '', binary],
    split('SADD set-ttl 7 -12 3'),
    split('SADD set-one a'),
    ['SADD', 'set-large', ...many],
  ],
  'sorted-set': [
    split('ZADD zset 1 b 1 a 2.5 c -3 7 0 m5'),
    ['ZADD', 'zset-ttl', '-inf', 'c', 'inf', 'a', '2', '', '0.1', binary],
    split('ZADD lex-one 2 a'),
    split('ZADD lex 0 c 0 a 0 b 0 7 0 ab 0 é'),
    ['ZADD', 'zset-large', ...many.flatMap((member, i) => [String((i % 23) / 2 - 3), member])],
    ['ZADD', 'lex-large', ...many.flatMap((member) => ['1', member])],
  ],
  stream: [
    ...['1-1', '1-2', '2-0', '3-5', '7-0', '7-1'].map((id) =>
      split(`XADD stream ${id} a ${id} b 7`),
    ),
    ['XADD', 'stream', `${futureMs}-0`, '', binary],
    split('XGROUP CREATE stream g 0'),
    split('XGROUP CREATE stream h 2'),
    split('XREADGROUP GROUP g b COUNT 3 STREAMS stream >'),
    split('XREADGROUP GROUP g a COUNT 2 STREAMS stream >'),
    split('XCLAIM stream g a 0 1-2 7-0 IDLE 3000000'),
    split('XDEL stream 2-0'),
    split('XGROUP CREATE stream-ttl g $ MKSTREAM'),
    ...many.map((member, i) => split(`XADD stream-large ${i >> 3}-* a ${member}`)),
    split('XGROUP CREATE stream-large g 1'),
    split('XREADGROUP GROUP g a COUNT 20 STREAMS stream-large >'),
    split(`XADD stream-one ${uint64Max}-18446744073709551614 a 1`),
    split('XGROUP CREATE stream-one g 0 ENTRIESREAD 0'),
  ],
};
const allCreators = Object.values(creators).flat();
const keyOf = (words: Words): string =>
  words.find((word) => word.startsWith('stream')) ?? (words[1] as string);

/** Returns the keys whose type suits a command group. */
export const keysOf = (group: string): string[] => [
  ...new Set((creators[group === 'bitmap' ? 'string' : group] ?? allCreators).map(keyOf)),
  'missing',
];
export const allKeys = keysOf('generic');

/** Returns the commands that create those of `keys` that are fixtures. */
export const createKeys = (keys: Words): Words[] => [
  ...allCreators.filter((words) => keys.includes(keyOf(words))),
  ...keys.filter((key) => key.endsWith('-ttl')).map((key) => ['EXPIRE', key, '5000000']),
];

/** The keys that the patterns of SORT refer to. */
export const sortWeights: readonly Words[] = [
  split('MSET w_a 3 w_b 1 w_c 2 w_7 9 w_3 5 w_-12 6'),
  split('HSET h_a f 2'),
  split('HSET h_7 f 1'),
];

export const scripts = [
  'return {KEYS, ARGV}',
  'return {1, 2.9, "x", true, false, {ok = "fine"}, nil, 3}',
  'return redis.pcall("GET", KEYS[1] or "missing")',
  'return redis.call("LRANGE", KEYS[1] or "missing", 0, 2)',
  'return redis.call("APPEND", KEYS[1] or "missing", #ARGV)',
  'redis.setresp(3) return redis.pcall("ZSCORE", KEYS[1] or "missing", "a")',
  'return redis.error_reply("MINE failed")',
  'return {cjson.encode(ARGV), cmsgpack.pack(ARGV)}',
];

/** Stands for a result of DUMP, for which each server has its own format. */
export const dumpedList = 'dumped-list';

const times = split('3000000 7000000 9000000000 0 -5');

/** Plausible values, by the name of an argument or else by its type. */
export const values: Readonly<Record<string, Words>> = {
  string: [...split('a a a b b c 7 -12 007 m5 new'), '', binary, 'long'.repeat(20)],
  integer: split('0 0 1 1 2 3 -1 -1 -2 -5 15 129 200 -200'),
  double: split('0 1 2 -3 2.5 0.1 -1.25 1e3 3.0e-5 1e17 inf -inf'),
  pattern: split('* * a* ? m1* *-ttl [a-c] [^a]* \\a *e*t l?st [ m[9-1]'),
  'unix-time': split('9000000000 9000000000123 8000000000999 1000000 0'),
  'serialized-value': [dumpedList],
  ttl: split('0 3000000 9000000000123'),
  frequency: split('0 5 255 256'),
  seconds: times,
  milliseconds: times,
  weight: split('1 2 -1 0.5 0 inf'),
  timeout: split('0 1 0.5 100'),
  cursor: ['0'],
  db: ['0'],
  'destination-db': ['0'],
  type: split('string list hash set zset stream ZSET other'),
  script: scripts,
  sha1: [...scripts, 'unknown'].map((text) => createHash('sha1').update(text).digest('hex')),
  'score-bound': split('-inf -inf +inf inf 0 1 (1 2.5 (2.5 -3 (-inf 7'),
  'lex-bound': split('- - + + [a (a [b (c [m5 (m50 [ ( [é'),
  'sort-pattern': split('w_* w_* h_*->f # nosort none_*'),
};

const ids = split(
  `0 0-1 1 1-1 1-2 1-2 2-0 3-5 7 7-0 7-1 13-2 ${futureMs} ${uint64Max}-${uint64Max}`,
);
const idBounds = [...ids, ...split('- - - + + + (0-0 (1-1 (7 (7-0 (-')];
const groups = split('g g g g h new');
const consumers = split('a a b new');

/** Like `values`, for the stream commands. A name may have a command's name as a prefix. */
export const streamValues: Readonly<Record<string, Words>> = {
  id: ids,
  'xadd id': [...ids, ...split(`0-* 7-* 20-* ${futureMs}-* ${futureMs}-7 ${uint64Max}-*`)],
  'xread id': [...ids, '$', '0', '0'],
  'xreadgroup id': [...ids, ...ids.map(() => '>')],
  'last-id': [...ids, `${futureMs}-9`],
  max_deleted_entry_id: ids,
  start: idBounds,
  end: idBounds,
  threshold: split('0 1 2 3 7 14 29 30 31 200 1-2 13-2'),
  group: groups,
  groupname: groups,
  consumer: consumers,
  consumername: consumers,
  'min-idle-time': split('0 0 -5 2000000 7000000'),
  ms: times,
};

/** Returns plausible values for an argument of a bitmap command. A page has 8,192 bits. */
export function bitmapValuesOf(command: string, name: string): Words {
  const offsets = split('0 1 7 8 13 63 100 8150 8191 8192 16380 40000');
  if (name === 'operation') return split('AND OR XOR NOT and');
  if (name === 'encoding') return split('u1 i1 u4 i5 u8 i8 i16 u31 u32 i53 u63 i64');
  if (name === 'offset') return command.startsWith('bitfield') ? [...offsets, '#0', '#3'] : offsets;
  if (name === 'start' || name === 'end') return [...offsets, ...split('0 2 -1 -1 -2 -9 -9000')];
  if (!command.startsWith('bitfield')) return ['0', '1'];
  return split('0 1 -1 15 127 -129 255 4294967296 -4611686018427387904 9223372036854775807');
}

export const badValues: Words = [
  ...split('x NOPE 0 -1 1.5 +1 01 -0 nan inf 1e400 0x10 ( [a 9223372036854775808'),
  '',
  ' 1',
  '1 ',
  int64Max,
  int64Max,
  int64Min,
];
