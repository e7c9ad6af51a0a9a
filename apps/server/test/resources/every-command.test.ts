/** Checks the accounting of memory and work for every state command, including future ones. */
import { expect, test } from 'vitest';
import {
  estimateCommand,
  needsWorkEstimate,
  isFarFromMemoryLimit,
} from '../../src/bundle/estimate.ts';
import { encodeMemoryLimit } from '../../src/memory/limit-monitor.ts';
import { outOfMemory } from '../../src/state/error-messages.ts';
import { MemoryLimits } from '../../src/state/memory-limits.ts';
import { Work } from '../../src/state/work.ts';
import { encodePayload } from '../../src/state-commands/keys/dump.ts';
import { stateCommands } from '../../src/state-commands/state-commands.ts';
import { bundleOf, Database, parseStateCommand, stateCommandNamed } from '../database.ts';
import { respError } from '../resp-reader.ts';

const long = 'x'.repeat(2_000);
const items = Array.from({ length: 140 }, (_, i) => `item-${i}`);
const types = [
  'string',
  'number',
  'list',
  'hash',
  'set',
  'small-hash',
  'small-set',
  'zset',
  'missing',
];

/** The arguments of each command's costliest forms. `$` stands for a key of each type in turn. */
const samples: Readonly<Record<string, string>> = {
  ping: 'a',
  echo: 'a',
  publish: 'a b',
  spublish: 'a b',
  pubsub: 'CHANNELS * | SHARDCHANNELS | NUMSUB a b c | NUMPAT | HELP',
  // A script is charged while it runs, which test/scripts checks.
  eval: 'return 1 $',
  eval_ro: 'return 0',
  evalsha: 'a 0',
  evalsha_ro: 'a 0',
  script: 'LOAD return | EXISTS a b',
  time: '',
  unwatch: '',
  select: '0',
  get: '$',
  set: `$ ${long} | $ a GET EX 9 | $ a NX GET`,
  setnx: `$ ${long}`,
  getset: `$ ${long}`,
  append: `$ ${long} | $ a`,
  strlen: '$',
  mget: '$ string string',
  mset: `$ ${long} a 1 b 2`,
  msetnx: `$ ${long} a 1`,
  setex: `$ 9 ${long}`,
  psetex: `$ 9 ${long}`,
  getex: '$ EX 9 | $ PXAT 1',
  getdel: '$',
  getrange: '$ 0 -1 | $ x 1',
  substr: '$ -500 -1',
  setrange: '$ 9000 a | $ -1 a',
  lcs: '$ number IDX',
  incrbyfloat: '$ 1e4000',
  incr: '$',
  incrby: '$ 9007199254740993',
  decr: '$',
  decrby: '$ 9007199254740993',
  del: '$ list',
  exists: '$ list',
  unlink: '$ list',
  touch: '$',
  type: '$',
  flushdb: '',
  rename: '$ a | $ small-hash',
  renamenx: '$ a | $ missing',
  copy: '$ a | $ list REPLACE',
  move: '$ 0',
  keys: '*',
  scan: '0 | x',
  randomkey: '',
  sort: '$ ALPHA GET # GET # STORE a',
  sort_ro: '$ ALPHA GET # GET *',
  dump: '$',
  restore: `a 0 ${encodePayload('hash', items)} | a 0 x`,
  object: 'FREQ $ | HELP',
  memory: 'USAGE $',
  dbsize: '',
  flushall: '',
  expire: '$ 9 | $ -1',
  pexpire: '$ 9',
  expireat: '$ 1',
  pexpireat: '$ 9999999999999',
  expiretime: '$',
  pexpiretime: '$',
  ttl: '$',
  pttl: '$',
  persist: '$',
  lpush: `$ ${long} a b`,
  rpush: `$ ${long} a b`,
  lpop: '$ | $ 100 | $ 999 | $ -1 | $ x',
  rpop: '$ | $ 100',
  lpushx: `$ ${long} a`,
  rpushx: `$ ${long} a`,
  lindex: '$ -1 | $ x',
  lset: `$ 1 ${long} | $ 0 a`,
  ltrim: '$ 1 -2 | $ 1 2 | $ 2 1',
  lpos: `$ ${long} COUNT 0 | $ a RANK x`,
  linsert: `$ AFTER item-9 ${long}`,
  lrem: `$ 0 ${long} | $ -1 item-9`,
  lmove: '$ a LEFT RIGHT | list $ RIGHT LEFT',
  rpoplpush: '$ a',
  lmpop: '2 a $ LEFT COUNT 999 | 9 $ LEFT',
  blpop: 'a $ 0',
  brpop: '$ 0',
  blmove: '$ a LEFT RIGHT 0',
  brpoplpush: '$ a 0',
  blmpop: '0 1 $ RIGHT COUNT 100',
  bzpopmin: 'a $ 0',
  bzpopmax: '$ 0',
  bzmpop: '0 1 $ MAX COUNT 999',
  llen: '$',
  lrange: '$ 0 -1 | $ -1 -1 | $ 5 2 | $ x 1',
  hset: `$ a ${long} b 1 | $ long a | $ ${items.map((item) => `${item}+ 1`).join(' ')}`,
  hget: '$ long',
  hdel: '$ long item-0 a',
  hgetall: '$',
  hmset: '$ a 1',
  hsetnx: '$ a 1',
  hmget: '$ long long a',
  hexists: '$ long',
  hstrlen: '$ long',
  hkeys: '$',
  hvals: '$',
  hincrby: '$ a 9',
  hincrbyfloat: '$ a 1e4000',
  hrandfield: '$ 999 WITHVALUES | small-hash -9 WITHVALUES',
  hscan: '$ 0 COUNT 999',
  hlen: '$',
  sadd: `$ ${long}y item-0 | $ ${items.join('+ ')}`,
  srem: `$ ${long} item-0 a`,
  smembers: '$',
  scard: '$',
  sdiff: 'set $',
  sdiffstore: 'a set $',
  sinter: 'set $',
  sintercard: '2 $ set',
  sinterstore: 'a set $',
  smismember: '$ a item-0',
  smove: '$ a item-0',
  spop: '$ 999 | small-set',
  srandmember: '$ 999 | small-set -9',
  sscan: '$ 0 COUNT 999 MATCH *x',
  sunion: 'set $',
  sunionstore: 'a set $',
  zadd: '$ 1 a 2 b 3 item-0',
  zcard: '$',
  zcount: '$ 0 9',
  zdiff: '2 zset $ WITHSCORES',
  zdiffstore: 'a 2 zset $',
  zincrby: '$ 0.1 a',
  zinter: '2 zset $ WITHSCORES',
  zintercard: '2 $ zset',
  zinterstore: 'a 2 zset $',
  zlexcount: '$ - +',
  zmpop: '2 a $ MIN COUNT 100',
  zmscore: '$ item-1 item-2',
  zpopmax: '$ 999',
  zpopmin: '$ 100',
  zrandmember: '$ 999 WITHSCORES',
  zrange: '$ 0 -1 WITHSCORES',
  zrangebylex: '$ - +',
  zrangebyscore: '$ 0 inf',
  zrangestore: 'a $ 0 -1',
  zrank: '$ item-1',
  zrem: '$ item-0 a',
  zremrangebylex: '$ - +',
  zremrangebyrank: '$ 0 -2',
  zremrangebyscore: '$ 0 9',
  zrevrange: '$ 0 -1',
  zrevrangebylex: '$ + -',
  zrevrangebyscore: '$ inf 0',
  zrevrank: '$ item-1',
  zscan: '$ 0 COUNT 999',
  zscore: '$ item-1',
  zunion: '2 zset $ WITHSCORES',
  zunionstore: 'a 2 zset $',
  sismember: '$ item-0',
};

/** To save time, creates a large hash, set or sorted set only if `line` names it. */
function createDatabase(line = ''): Database {
  const database = new Database();
  const itemsFor = (key: string): string[] => (line.includes(` ${key}`) ? items : []);
  database.run('MSET', 'string', long, 'number', 9);
  database.run('RPUSH', 'list', long, ...items, long);
  database.run('HSET', 'hash', 'long', long, ...itemsFor('hash').flatMap((item) => [item, item]));
  database.run('HSET', 'small-hash', 'long', long);
  database.run('SADD', 'set', long, ...itemsFor('set'));
  database.run('SADD', 'small-set', long);
  database.run('ZADD', 'zset', 0, long, ...itemsFor('zset').flatMap((item, i) => [i / 7, item]));
  database.run('EXPIRE', 'list', 99);
  return database;
}

function linesOf(name: string): string[] {
  const forms = (samples[name] ?? '').split(' | ');
  const lines = forms.flatMap((form) => types.map((key) => `${name} ${form.replace('$', key)}`));
  return [...new Set(lines.map((line) => line.trim()))];
}

test('every state command has samples', () => {
  expect(Object.keys(samples).sort()).toEqual(stateCommands.map(({ name }) => name).sort());
});

test('every command stays within its estimate, and counts memory as a load does', async () => {
  for (const line of stateCommands.flatMap(({ name }) => linesOf(name))) {
    const [title, words] = [line.slice(0, 40), line.split(' ')];
    const database = createDatabase(line);
    const { keyspace } = database.machine;
    const work = new Work().reset(Infinity);
    const [command, [, args]] = [stateCommandNamed(words[0] ?? ''), parseStateCommand(words)];
    estimateCommand(command, keyspace, args, work);
    const usedBefore = keyspace.usedBytes;
    // The shortcuts admit only what the estimate admits.
    expect(needsWorkEstimate(command, args) || work.steps === 0, title).toBe(true);
    keyspace.memoryLimits = new MemoryLimits([[1, usedBefore + work.growthBytes - 1]]);
    expect(!needsWorkEstimate(command, args) && isFarFromMemoryLimit(keyspace, args), title).toBe(
      false,
    );
    keyspace.memoryLimits = new MemoryLimits();
    // An open save makes the command copy the entry.
    keyspace.openView();
    const reply = database.replica.executeNow(bundleOf(line));
    expect(keyspace.usedBytes - usedBefore, title).toBeLessThanOrEqual(work.growthBytes);
    expect(reply.length, title).toBeLessThanOrEqual(work.replyBytes + 100);
    const replyItems = Number(/^\*(\d+)/.exec(String(reply))?.[1] ?? 0);
    expect(replyItems, title).toBeLessThanOrEqual(work.itemSteps + words.length);
    expect((await database.copy()).machine.keyspace.usedBytes, title).toBe(keyspace.usedBytes);
    database.run('DEL', ...types, 'a', 'b');
    expect(keyspace.usedBytes, title).toBe(0);
  }
});

test('when memory is full, exactly the commands with the flag denyoom fail', () => {
  for (const { flags, name } of stateCommands) {
    const database = createDatabase();
    database.replica.executeNow(encodeMemoryLimit(1, 1, [1]));
    const [reply] = database.runBundle(linesOf(name)[0] ?? '');
    if (flags.includes('denyoom')) expect(reply, name).toEqual(respError(outOfMemory));
    else expect(reply, name).not.toEqual(respError(outOfMemory));
  }
});
