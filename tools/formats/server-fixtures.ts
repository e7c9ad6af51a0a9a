/** Writes the fixtures of `rsl-server`, with real processes. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { RespError, type RespValue } from '@rsl/fixtures/server/resp-reader.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import pWaitFor from 'p-wait-for';
import { type LogKind, unusedAddress } from './node-fixtures.ts';
import type { Phase } from './versions.ts';

/** A read and its reply. */
export type Check = readonly [command: string, reply: RespValue];

/** In the year 2286, so that no key expires. */
const expiryMs = 9_999_999_999_999;
const script = 'return(redis.call("get",KEYS[1]))';

/** Creates a key of every type. `$` stands for the phase. */
export const writes = [
  'SET $:string \x00\xffbinary',
  `SET $:expiring soon PXAT ${expiryMs}`,
  'INCRBY $:counter 9007199254740993',
  'SETRANGE $:pagedString 2047 end',
  'RPUSH $:list c a b',
  'HSET $:hash f 1 g two',
  'SADD $:set m n',
  'ZADD $:zset 1.5 one -inf low',
  'XADD $:stream 1-1 f a',
  'XADD $:stream 2-1 f b',
  'XADD $:stream 3-1 g c',
  'XDEL $:stream 3-1',
  'XGROUP CREATE $:stream readers 0',
  'XREADGROUP GROUP readers ada COUNT 1 STREAMS $:stream >',
  'SET $:deleted gone',
  'DEL $:deleted',
  `SCRIPT LOAD ${script}`,
  'EVAL return(redis.call("set",KEYS[1],ARGV[1])) 1 $:scripted yes',
  'CONFIG SET notify-keyspace-events Kg',
];

const transaction = [
  'WATCH $:string',
  'MULTI',
  'SET $:transaction 1',
  'INCR $:transaction',
  'EXEC',
];

/** What `writes` and `transaction` must have caused. These replies are written by hand. */
export const checks: readonly Check[] = [
  ['GET $:string', '\x00\xffbinary'],
  ['PEXPIRETIME $:expiring', expiryMs],
  ['PEXPIRETIME $:string', -1],
  ['GET $:counter', '9007199254740993'],
  ['GETRANGE $:pagedString 2045 -1', '\0\0end'],
  ['LRANGE $:list 0 -1', ['c', 'a', 'b']],
  ['HGETALL $:hash', ['f', '1', 'g', 'two']],
  ['SMEMBERS $:set', ['m', 'n']],
  ['ZRANGE $:zset 0 -1 WITHSCORES', ['low', '-inf', 'one', '1.5']],
  [
    'XRANGE $:stream - +',
    [
      ['1-1', ['f', 'a']],
      ['2-1', ['f', 'b']],
    ],
  ],
  ['XPENDING $:stream readers', [1, '1-1', '1-1', [['ada', '1']]]],
  ['EXISTS $:deleted', 0],
  ['GET $:transaction', '2'],
  ['EVALSHA_RO SCRIPT_SHA 1 $:scripted', 'yes'],
  ['CONFIG GET notify-keyspace-events', ['notify-keyspace-events', 'gK']],
];

export const wordsOf = (command: string, phase: string): string[] =>
  command.replaceAll('$', phase).split(' ');

export async function runCli(...args: readonly string[]): Promise<void> {
  const command = new ServerProcess(...args);
  assert.equal(await command.exitCode, 0, await command.waitForStderr());
}

/** Returns the arguments of `rsl-server start` for the only voter of a group. */
export function startArgs(data: string, address: string, kind: LogKind): string[] {
  const nvm = ['--log', `nvm:${join(data, 'log.nvm')}`, '--log-bytes', `${2 ** 25}`];
  const member = ['--id', '1', '--members', `1=${address}`, '--client', '127.0.0.1:0'];
  const options = ['--snapshot-keep', '1', '--retain-slots', '0', '--timeout-ms', '60000'];
  return ['start', ...member, '--data', data, ...options, ...(kind === 'nvm' ? nvm : [])];
}

async function call(client: RedisClient, words: readonly string[]): Promise<RespValue | undefined> {
  const reply = await client.call(...words);
  if (reply instanceof RespError) throw new Error(`${words.join(' ')}: ${reply.text}`);
  return reply;
}

const textOf = async (client: RedisClient, ...words: readonly string[]): Promise<string> =>
  (await call(client, words)) as string;

/** Sends the commands of one phase, and leaves a blocked client and a subscriber connected. */
async function sendCommands(port: number, client: RedisClient, phase: Phase): Promise<void> {
  for (const command of [...writes, ...transaction]) await call(client, wordsOf(command, phase));
  const [blocked, subscriber] = [await RedisClient.connect(port), await RedisClient.connect(port)];
  void blocked.call('BLPOP', `${phase}:empty`, '0');
  await call(subscriber, ['SUBSCRIBE', phase]);
  const blockedClients = `blocked_clients:${phase === 'snapshot' ? 1 : 2}`;
  await pWaitFor(async () => (await textOf(client, 'INFO')).includes(blockedClients));
  await pWaitFor(async () => (await call(client, ['PUBLISH', phase, 'hello'])) === 1);
}

/**
 * Writes `data`, `backup` and `checks.json` to `folder`. A second member joins before the snapshot,
 * and leaves after it.
 */
export async function writeServerFixture(folder: string, scratch: string, kind: LogKind) {
  const data = join(folder, 'data');
  fs.mkdirSync(data);
  const servers = [new ServerProcess(...startArgs(data, await unusedAddress(), kind))];
  try {
    const port = await (await (servers[0] as ServerProcess).createGroup()).clientPort();
    const [first, address] = [await (servers[0] as ServerProcess).address(), await unusedAddress()];
    const joining = ['--id', '2', '--member', first, '--listen', address, '--data', scratch];
    servers.push(new ServerProcess('join', ...joining, '--client', '127.0.0.1:0'));
    await runCli('members', 'add', `2=${address}`, '--address', first);
    const client = await RedisClient.connect(port);
    await sendCommands(port, client, 'snapshot');
    await runCli('backup', '--to', join(folder, 'backup'), '--address', first);
    const server = servers[0] as ServerProcess;
    await pWaitFor(async () => (await server.call('node.status')).firstSlot > 1);
    await runCli('members', 'remove', '2', '--address', first);
    await sendCommands(port, client, 'log');
    const sha = await textOf(client, 'SCRIPT', 'LOAD', script);
    const stored = checks.map(([command, reply]) => [command.replace('SCRIPT_SHA', sha), reply]);
    fs.writeFileSync(join(folder, 'checks.json'), JSON.stringify(stored));
  } finally {
    for (const server of servers) server.signal('SIGTERM');
    await Promise.all(servers.map(({ exitCode }) => exitCode));
  }
}
