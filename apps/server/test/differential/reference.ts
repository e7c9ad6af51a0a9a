/** Starts the Redis that the tests compare with, and reads the grammar of its commands. */
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { RealRedis } from '../real-redis.ts';

/** An argument, as COMMAND DOCS describes it. */
export interface Argument {
  readonly name: string;
  readonly type: string;
  readonly token?: string;
  readonly flags?: readonly string[];
  readonly arguments?: readonly Argument[];
}

export interface CommandDocs {
  readonly group: string;
  readonly arguments?: readonly Argument[];
  /** By full name, such as `script|load`. */
  readonly subcommands?: Grammar;
}

export type Grammar = Readonly<Record<string, CommandDocs>>;

export interface Reference {
  readonly port: number;
  readonly grammar: Grammar;
}

/** The result is filled in before the first test. Without Redis 7.0, the tests are skipped. */
export function useReference(): Reference {
  const reference = { port: 0, grammar: {} };
  let redis: RealRedis | string;
  let problem: string | undefined;
  beforeAll(async () => {
    redis = await RealRedis.start();
    if (typeof redis === 'string') {
      problem = `${redis} (apt-get install redis-server)`;
      return;
    }
    const client = await RedisClient.connect(redis.port);
    const version = /redis_version:(\S+)/.exec(textOf(await client.call('INFO')))?.[1] ?? '';
    if (version.startsWith('7.0.')) {
      await client.call('HELLO', 3);
      reference.port = redis.port;
      reference.grammar = toPlain(await client.call('COMMAND', 'DOCS')) as Grammar;
    } else problem = `the test needs redis-server 7.0, but ${version} is installed`;
    client.close();
  });
  beforeEach((context) => {
    if (problem !== undefined) context.skip(problem);
  });
  afterAll(async () => {
    if (typeof redis !== 'string') await redis.stop();
  });
  return reference;
}

function toPlain(value: unknown): unknown {
  if (Array.isArray(value) || value instanceof Set) return [...value].map(toPlain);
  if (!(value instanceof Map)) return value;
  return Object.fromEntries([...value].map(([key, item]) => [key, toPlain(item)]));
}

/** Returns the option names in the arguments, such as NX and WITHSCORES. */
export const tokensOf = (args: readonly Argument[] = []): string[] =>
  args.flatMap((arg) => [...(arg.token ? [arg.token] : []), ...tokensOf(arg.arguments)]);
