/**
 * Sends the same random commands to this server and to a real Redis. The replies must match,
 * including the exact error texts.
 */
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealRedis } from './real-redis.ts';
import { RedisClient } from './redis-client.ts';
import { RespError, type RespValue } from './resp-reader.ts';
import { ServerUnderTest } from './server-under-test.ts';

type Words = readonly string[];

let redis: RealRedis | string;
let server: ServerUnderTest;

beforeAll(async () => {
  redis = await RealRedis.start();
  server = await ServerUnderTest.start();
});

afterAll(async () => {
  await server.close();
  if (typeof redis !== 'string') await redis.stop();
});

const key = fc.constantFrom('a', 'b', 'c', 'd');
/**
 * This key exists from the start and is never deleted, because of a known difference: if a watched
 * key is created and then deleted, EXEC succeeds here but aborts in Redis.
 */
const watchedKey = fc.constant('watched');
const text = fc.constantFrom(
  'x',
  'y',
  'z',
  '',
  '7',
  '-12',
  '007',
  '9223372036854775800',
  'é\x00\r\n',
);
const integer = fc.constantFrom('0', '1', '-1', '2', '15', '-3', 'x', '1.5', '9223372036854775807');
/** Unbiased, to avoid repeated values, for which GT and LT would depend on timing. */
const seconds = fc.noBias(fc.integer({ min: 1_000, max: 1_000_000 })).map(String);
const anySeconds = fc.oneof({ weight: 8, arbitrary: seconds }, fc.constantFrom('-5', 'x', '0'));
const expiry = fc
  .constantFrom('EX', 'PX', 'ex')
  .chain((unit) => anySeconds.map((time) => [unit, unit === 'PX' ? `${time}000` : time]));
const setOption = fc.oneof(fc.constantFrom(['NX'], ['XX'], ['get'], ['KEEPTTL'], ['NOPE']), expiry);

const commandOf = (name: string, ...args: readonly fc.Arbitrary<string>[]): fc.Arbitrary<Words> =>
  fc.tuple(...args).map((words) => [name, ...words]);
const variadicCommandOf = (name: string, arg: fc.Arbitrary<string>): fc.Arbitrary<Words> =>
  fc
    .tuple(key, fc.array(arg, { minLength: 1, maxLength: 3 }))
    .map(([k, args]) => [name, k, ...args]);

const regular: fc.Arbitrary<Words> = fc.oneof(
  commandOf('GET', key),
  fc
    .tuple(key, text, fc.array(setOption, { maxLength: 2 }))
    .map(([k, v, options]) => ['SET', k, v, ...options.flat()]),
  commandOf('set', key, integer),
  commandOf('SETNX', key, text),
  commandOf('GETSET', key, text),
  commandOf('APPEND', key, text),
  commandOf('STRLEN', key),
  variadicCommandOf('MGET', key),
  fc.array(fc.tuple(key, text), { minLength: 1, maxLength: 3 }).map((p) => ['MSET', ...p.flat()]),
  commandOf('INCR', key),
  commandOf('DECR', key),
  commandOf('INCRBY', key, integer),
  commandOf('DECRBY', key, integer),
  variadicCommandOf('DEL', key),
  variadicCommandOf('EXISTS', key),
  commandOf('EXPIRE', key, anySeconds),
  commandOf(
    'PEXPIRE',
    key,
    seconds.map((s) => `${s}000`),
  ),
  commandOf('EXPIRE', key, seconds, fc.constantFrom('NX', 'XX', 'gt', 'LT', 'no')),
  commandOf('EXPIRE', key, seconds, fc.constantFrom('NX', 'XX'), fc.constantFrom('GT', 'LT')),
  commandOf('TTL', key),
  commandOf('PTTL', key),
  commandOf('PERSIST', key),
  variadicCommandOf('LPUSH', text),
  variadicCommandOf('RPUSH', text),
  commandOf('LPOP', key),
  commandOf('RPOP', key),
  commandOf('LPOP', key, integer),
  commandOf('RPOP', key, integer),
  commandOf('LLEN', key),
  commandOf('LRANGE', key, integer, integer),
  variadicCommandOf('HSET', text),
  fc.tuple(key, text, text).map((words) => ['HSET', ...words]),
  commandOf('HGET', key, text),
  variadicCommandOf('HDEL', text),
  commandOf('HGETALL', key),
  commandOf('HLEN', key),
  variadicCommandOf('SADD', text),
  variadicCommandOf('SREM', text),
  commandOf('SMEMBERS', key),
  commandOf('SCARD', key),
  commandOf('SISMEMBER', key, text),
  commandOf('DBSIZE'),
);
const rare: fc.Arbitrary<Words> = fc.oneof(
  commandOf('PING'),
  commandOf('PING', text),
  commandOf('ECHO', text),
  commandOf('SELECT', fc.constantFrom('0', 'x', '-1')),
  commandOf('NOSUCHCOMMAND', integer, key),
);
const transactional: fc.Arbitrary<Words> = fc.oneof(
  commandOf('MULTI'),
  commandOf('EXEC'),
  commandOf('DISCARD'),
  commandOf('WATCH', watchedKey),
  commandOf('UNWATCH'),
  commandOf('APPEND', watchedKey, text),
  commandOf('EXPIRE', watchedKey, seconds),
  commandOf('GET', watchedKey),
);
/** Commands with too many or too few arguments. */
const wrongArity = regular.chain((words) =>
  fc.constantFrom(words.slice(0, -1), [...words, 'extra'], words.slice(0, 1)),
);
const command: fc.Arbitrary<Words> = fc.oneof(
  { weight: 30, arbitrary: regular },
  { weight: 3, arbitrary: rare },
  { weight: 4, arbitrary: transactional },
  { weight: 1, arbitrary: wrongArity.filter((words) => words.length > 0) },
);

for (const version of [2, 3]) {
  test(`RESP${version}: random commands get the same replies as from Redis`, async (context) => {
    if (typeof redis === 'string') return context.skip(`${redis} (apt-get install redis-server)`);
    const { port } = redis;
    await fc.assert(
      fc.asyncProperty(
        fc.array(command, { minLength: 1, maxLength: 80, size: 'max' }),
        async (commands) => {
          const expected = await runCommands(port, version, commands);
          const actual = await runCommands(server.port, version, commands);
          expect(actual).toEqual(expected);
        },
      ),
      { seed: 20_260 + version, numRuns: 250 },
    );
  });
}

/** Runs the commands, and returns a line of the form `command → reply` for each. */
async function runCommands(
  port: number,
  version: number,
  commands: readonly Words[],
): Promise<string[]> {
  const client = await RedisClient.connect(port);
  await client.call('HELLO', version);
  await client.call('FLUSHALL');
  await client.call('SET', 'watched', 'x');
  const replies = await client.pipeline(...commands);
  client.close();
  const queue: Words[] = [];
  let isQueueing = false;
  return commands.map((words, i) => {
    const reply = replies[i];
    const name = (words[0] as string).toUpperCase();
    let normalized: unknown;
    if (name === 'EXEC' && Array.isArray(reply)) {
      normalized = reply.map((item: RespValue, index) => normalizeReply(queue[index] ?? [], item));
    } else normalized = normalizeReply(words, reply);
    if (name === 'MULTI') isQueueing = true;
    if (name === 'EXEC' || name === 'DISCARD') isQueueing = false;
    if (!isQueueing) queue.length = 0;
    if (reply === 'QUEUED') queue.push(words);
    return `${JSON.stringify(words)} → ${JSON.stringify(normalized)}`;
  });
}

/** Removes the effects of hash table order and timing from a reply. */
function normalizeReply(words: Words, reply: RespValue | undefined): unknown {
  const name = (words[0] ?? '').toUpperCase();
  if (reply instanceof RespError) return `error ${reply.text}`;
  if (typeof reply === 'bigint') return `${reply}n`;
  if (reply instanceof Map) return { map: [...reply].map(String).sort() };
  if (reply instanceof Set) return { set: [...reply].map(String).sort() };
  if (name === 'TTL' && typeof reply === 'number' && reply > 0) return Math.round(reply / 100);
  if (name === 'PTTL' && typeof reply === 'number' && reply > 0) return Math.round(reply / 1e5);
  if (!Array.isArray(reply)) return reply;
  if (name === 'SMEMBERS') return reply.map(String).sort();
  if (name !== 'HGETALL') return reply;
  const pairs: string[] = [];
  for (let i = 0; i < reply.length; i += 2) pairs.push(`${reply[i]}=${reply[i + 1]}`);
  return pairs.sort();
}
