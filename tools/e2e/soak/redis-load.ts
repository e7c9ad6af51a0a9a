/** The soak test's Redis clients, and its scrapes of the admin port. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import {
  connect,
  ErrorReply,
  isOpen,
  NotSentError,
  type Reply,
  ReplyLostError,
  send,
} from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import type { Load, MemberPorts } from './load.ts';
import { Sequence, tailLength } from './sequence.ts';

/** The indexes of the member that is never killed, and of the one that is killed most often. */
const [survivor, restarted] = [0, 1];

const bulkWritesPerSecond = 4;

const appendScript = `
  redis.call('RPUSH', KEYS[1], ARGV[1])
  redis.call('LTRIM', KEYS[1], -${tailLength}, -1)
  return redis.call('LRANGE', KEYS[1], 0, -1)`;

/** Starts the clients, and returns the checks to run after `load` has stopped. */
export function startRedisLoad(load: Load): () => Promise<void> {
  const sequences: Sequence[] = [];
  const createSequence = (name: string): Sequence =>
    sequences[sequences.push(new Sequence(name)) - 1] as Sequence;
  for (const [name, index] of Object.entries({ survivor, restarted })) {
    const repeat = (activity: string, perSecond: number, start: Conversation): void =>
      load.repeat(`server ${activity} (${name})`, perSecond, converse(load, index, start));
    const sequence = createSequence(name);
    repeat('scripts', 3, (redis) => () => append(redis, sequence));
    repeat('messages', 1, receiveMessages);
    repeat('blocking pops', 1, popItems);
    repeat('stream entries', 1, readStream);
  }
  const writeBulk = converse(load, survivor, (redis) => writeExpiringKeys(redis, load.speed));
  load.repeat('server expiring keys', bulkWritesPerSecond, writeBulk);

  const visitors = createSequence('visitors');
  const visit = (work: (redis: Redis) => Promise<unknown>) => async (): Promise<boolean> => {
    const connections: Redis[] = [];
    const run = async (): Promise<void> => {
      connections.push(await open(load.random.pick(load.ports.server)));
      await work(connections[0] as Redis);
    };
    return tolerate(run()).finally(() => connections[0]?.disconnect());
  };
  // Each visitor has a script of its own. They are large, so that the script cache fills early.
  const comment = (): string => `-- ${uniqueName()} ${'x'.repeat(64_000)}`;
  const appendAndQuit = async (redis: Redis): Promise<void> => {
    await append(redis, visitors, comment());
    await call(redis, 'QUIT');
  };
  load.repeat('server clients that close', 2, visit(appendAndQuit));
  const leave = (redis: Redis): Promise<void> => vanish(redis, load);
  load.repeat('server clients that vanish', 2, visit(leave));
  load.repeat('server scrapes', 1, () => scrape(load));

  return async () => {
    const redis = await open(load.ports.server[survivor]);
    for (const sequence of sequences) await append(redis, sequence);
    const isClean = async (): Promise<boolean> => {
      const keys = await call(redis, 'KEYS', 'expiring:*');
      const channels = await call(redis, 'PUBSUB', 'CHANNELS', 'vanished:*');
      return [keys, channels].flat().length === 0;
    };
    await pWaitFor(isClean, waitOptions('keys to expire and subscriptions to end', 200));
  };
}

let nameCount = 0;
const uniqueName = (): string => String(++nameCount);

const open = (member: MemberPorts | undefined): Promise<Redis> =>
  connect({ host: '127.0.0.1', port: member?.redis ?? 0 }, hangTimeoutMs);

/** Throws on an error reply: ReplyLostError if a fault explains it, and otherwise an Error. */
async function call(redis: Redis, ...args: (string | number)[]): Promise<Reply> {
  const reply = await send(redis, args.map(String), 2 * hangTimeoutMs);
  if (!(reply instanceof ErrorReply)) return reply;
  const message = `${args[0]} failed: ${reply.text}`;
  if (!/^RSL_(OUTCOME_UNKNOWN|RESULT_GONE|CLOSED|RETIRED)$/.test(reply.code))
    throw new Error(message);
  console.error(`tolerated ${message}`);
  throw new ReplyLostError(message);
}

/** Returns false if the server went away. */
async function tolerate(work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (error instanceof NotSentError || error instanceof ReplyLostError) return false;
    throw error;
  }
}

/**
 * Returns the step of an activity with two long-lived connections. `writer` is connected to the
 * member that is never killed. The step gets the numbers 1, 2, 3, ….
 */
type Conversation = (redis: Redis, writer: Redis, key: string) => (n: number) => Promise<unknown>;

/** After a failure, starts again with new connections and a new key, so no outcome is in doubt. */
function converse(load: Load, index: number, start: Conversation): () => Promise<boolean> {
  let connections: Redis[] = [];
  let step: ReturnType<Conversation> | undefined;
  let key = '';
  let count = 0;
  const run = async (): Promise<void> => {
    if (step === undefined) {
      for (const i of [index, survivor]) connections.push(await open(load.ports.server[i]));
      const [redis, writer] = connections as [Redis, Redis];
      await call(writer, 'DEL', key);
      key = `conversation:${uniqueName()}`;
      count = 0;
      step = start(redis, writer, key);
    }
    await step(++count);
  };
  return async () => {
    if (await tolerate(run())) return true;
    for (const connection of connections) connection.disconnect();
    connections = [];
    step = undefined;
    return false;
  };
}

const append = (redis: Redis, sequence: Sequence, comment = ''): Promise<void> =>
  sequence.append(async (number) => {
    const tail = await call(redis, 'EVAL', `${comment}${appendScript}`, 1, sequence.name, number);
    return (tail as string[]).map(Number);
  });

const receiveMessages: Conversation = (redis, writer, channel) => {
  const received: string[] = [];
  redis.on('message', (_, message: string) => received.push(message));
  return async (n) => {
    if (n === 1) await call(redis, 'subscribe', channel);
    await call(writer, 'PUBLISH', channel, n);
    await pWaitFor(() => received.length > 0 || !isOpen(redis), waitOptions(`message ${n}`));
    if (received.length === 0) throw new ReplyLostError('The subscriber was disconnected.');
    assert.deepEqual(received.splice(0), [String(n)]);
  };
};

const popItems: Conversation = (redis, writer, key) => async (n) => {
  const pop = call(redis, 'BLPOP', key, hangTimeoutMs / 1_000);
  const [popped] = await Promise.all([pop, call(writer, 'RPUSH', key, n)]);
  assert.deepEqual(popped, [key, String(n)]);
};

const readStream: Conversation = (redis, writer, key) => async (n) => {
  if (n === 1) await call(writer, 'XGROUP', 'CREATE', key, 'group', '$', 'MKSTREAM');
  const from = ['GROUP', 'group', 'reader', 'BLOCK', hangTimeoutMs, 'STREAMS', key, '>'];
  const read = call(redis, 'XREADGROUP', ...from);
  const add = call(writer, 'XADD', key, 'MAXLEN', '~', 20, '*', 'n', n);
  const [entries, id] = await Promise.all([read, add]);
  assert.deepEqual(entries, [[key, [[id, ['n', String(n)]]]]]);
  assert.equal(await call(redis, 'XACK', key, 'group', id as string), 1);
};

/**
 * The server's caches of recent slots (48 MiB), its log files (64 MiB each) and its record of
 * removed keys (32,768) have fixed sizes. This activity turns each over within four minutes. On a
 * slow machine it writes more per step, because a cache that is still filling looks like a leak.
 */
function writeExpiringKeys(redis: Redis, speed: number): () => Promise<unknown> {
  let lastMs = performance.now();
  return () => {
    const due = Math.round(((performance.now() - lastMs) / 1_000) * bulkWritesPerSecond * speed);
    lastMs = performance.now();
    const size = Math.min(Math.max(due, 1), 14); // A command has at most 1,000,000 bytes.
    const keys = Array.from({ length: 50 * size }, () => `expiring:${uniqueName()}`);
    return Promise.all([
      call(redis, 'SET', `expiring:${uniqueName()}`, 'x'.repeat(64 * 1024 * size), 'PX', 1_000),
      call(redis, 'MSET', ...keys.flatMap((key) => [key, 1])),
      call(redis, 'DEL', ...keys),
    ]);
  };
}

/** Leaves something unfinished, and resets the connection. */
async function vanish(redis: Redis, { random }: Load): Promise<void> {
  const name = `vanished:${uniqueName()}`;
  const block = (...args: (string | number)[]): Promise<Reply> => {
    // Both commands travel together, so the second has arrived when the first is answered.
    redis.stream.cork();
    const reply = call(redis, 'GET', name);
    call(redis, ...args).catch(() => {});
    redis.stream.uncork();
    return reply;
  };
  await random.pick<() => Promise<unknown>>([
    () => call(redis, 'subscribe', name),
    () => call(redis, 'psubscribe', `${name}:*`),
    () => block('BLPOP', name, 0),
    () => block('XREAD', 'BLOCK', 0, 'STREAMS', name, '$'),
    () => Promise.all([call(redis, 'WATCH', name), call(redis, 'MULTI'), call(redis, 'GET', name)]),
    () => new Promise((resolve) => redis.stream.write('*2\r\n$3\r\nGET\r\n$9000\r\nx', resolve)),
  ])();
  if (isOpen(redis)) redis.stream.resetAndDestroy();
}

async function scrape({ ports, random }: Load): Promise<boolean> {
  const member = random.pick(ports.server);
  const path = random.pick(['/metrics', '/metrics', '/status', '/readyz']);
  try {
    const request = get({ host: '127.0.0.1', port: member.admin, path, agent: false });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    await text(response);
    return response.statusCode === 200;
  } catch (error) {
    if (member === ports.server[survivor]) throw error;
    return false;
  }
}
