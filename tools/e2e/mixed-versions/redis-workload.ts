/** The writers of rsl-server. A round uses each data type, a script and a transaction. */
import assert from 'node:assert/strict';
import { connectClient } from '@rsl/client';
import { textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import type { Redis } from 'ioredis';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { Writer, WriterOptions, WriterState } from './subject.ts';

type Command = [name: string, ...args: string[]];

interface RedisCalls {
  write(command: Command): Promise<unknown>;
  read(command: Command): Promise<unknown>;
  transact(commands: Command[]): Promise<unknown>;
}

interface Part {
  /** The command of round `n`, and its reply. */
  write(key: string, n: number): readonly [Command, unknown];
  read(key: string): Command;
  /** The reply to `read` after `n` rounds. */
  state(n: number): unknown;
}

const upTo = (n: number): string[] => Array.from({ length: n }, (_, i) => `${i + 1}`);
const counter: Omit<Part, 'write'> = { read: (key) => ['GET', key], state: (n) => `${n}` };
const script = `return cjson.encode({ redis.call('INCR', KEYS[1]), ARGV[1] })`;

const parts: Readonly<Record<string, Part>> = {
  counter: { ...counter, write: (key, n) => [['INCR', key], n] },
  expiring: {
    ...counter,
    write: (key, n) => [['SET', key, `${n}`, 'EX', '86400', 'GET'], n === 1 ? null : `${n - 1}`],
  },
  script: { ...counter, write: (key, n) => [['EVAL', script, '1', key, 'a'], `[${n},"a"]`] },
  hash: {
    write: (key, n) => [['HINCRBY', key, 'field', '1'], n],
    read: (key) => ['HGETALL', key],
    state: (n) => ['field', `${n}`],
  },
  list: {
    write: (key, n) => [['RPUSH', key, `${n}`], n],
    read: (key) => ['LRANGE', key, '0', '-1'],
    state: upTo,
  },
  set: {
    write: (key, n) => [['SADD', key, `${n}`], 1],
    read: (key) => ['SCARD', key],
    state: (n) => n,
  },
  sortedSet: {
    write: (key, n) => [['ZADD', key, `${n}`, `${n}`], 1],
    read: (key) => ['ZRANGE', key, '0', '-1'],
    state: upTo,
  },
  stream: {
    write: (key, n) => [['XADD', key, `${n}-1`, 'round', `${n}`], `${n}-1`],
    read: (key) => ['XRANGE', key, '-', '+'],
    state: (n) => upTo(n).map((i) => [`${i}-1`, ['round', i]]),
  },
};

async function runRound(calls: RedisCalls, writer: string, n: number): Promise<void> {
  const writes = Object.entries(parts).map(([name, part]) => part.write(`${writer}:${name}`, n));
  const replies = await Promise.all(writes.map(([command]) => calls.write(command)));
  const expected = writes.map(([, reply]) => reply);
  assert.deepEqual(replies, expected);
  const increment: Command = ['INCR', `${writer}:transaction`];
  assert.deepEqual(await calls.transact([increment, increment]), [2 * n - 1, 2 * n]);
  assert.equal(await calls.read(['GET', `${writer}:counter`]), `${n}`);
}

export function expectedRedisState(rounds: number): WriterState {
  const states = Object.entries(parts).map(([name, part]) => [name, part.state(rounds)]);
  return { ...Object.fromEntries(states), transaction: `${2 * rounds}` };
}

export async function readRedisState(redis: Redis, writer: string): Promise<WriterState> {
  const state: Record<string, unknown> = { transaction: await redis.get(`${writer}:transaction`) };
  for (const [name, part] of Object.entries(parts))
    state[name] = await redis.call(...part.read(`${writer}:${name}`));
  return state;
}

export function createRedisWriter(name: string, redis: Redis, member: number): Writer {
  const call = (command: Command): Promise<unknown> => redis.call(...command);
  const transact = async (commands: Command[]): Promise<unknown> => {
    const all: Command[] = [['MULTI'], ...commands, ['EXEC']];
    return (await Promise.all(all.map(call))).at(-1);
  };
  return {
    runRound: (round) => runRound({ write: call, read: call, transact }, name, round),
    connectedMember: async () => member,
    close: async () => redis.disconnect(),
  };
}

export function createSessionWriter({ name, ...options }: WriterOptions): Writer {
  const connector = tcpConnector();
  const client = connectClient({ ...options, group: 'default', connector, codec: textCodec });
  const callOptions = { timeoutMs: hangTimeoutMs };
  const calls: RedisCalls = {
    write: (command) => client.propose(command, callOptions),
    read: (command) => client.query(command, callOptions),
    transact: (multi) => client.propose({ multi }, callOptions),
  };
  return {
    runRound: (round) => runRound(calls, name, round),
    connectedMember: async () => (await client.status(callOptions)).self,
    close: () => client.close(),
  };
}
