/**
 * The torture suite's coordination load: a counter protected by redlock, a queue that a script
 * fills and BLMOVE drains, and hostile scripts. No command is sent twice.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import Redlock from 'redlock';
import { connect, type Endpoint, isOpen } from '../../cluster/connection.ts';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { checkItems, ItemLog } from './check-items.ts';
import { assertEventually } from './final-checks.ts';

const replyTimeoutMs = 4_000;
const lockMs = 1_000;
const pauseMs = 20;
const hostilePauseMs = 3_000;
/** A server that gets SIGTERM sends this to its blocked clients. */
const stoppingServerReply = 'UNBLOCKED the connection is closing';

/** The token check makes the write safe if the lock has expired since the counter was read. */
const writeIfLocked = `
  if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
  redis.call('SET', KEYS[2], ARGV[2])
  return redis.call('RPUSH', KEYS[3], ARGV[3])`;
const enqueue = `redis.call('INCR', KEYS[1]) return redis.call('RPUSH', KEYS[2], ARGV[1])`;
const hostileScripts = [
  'while true do end',
  'while true do pcall(function() while true do end end) end',
  'local s = "x" while true do s = s .. s end',
  'local function f() return 1 + f() end return f()',
];

export type CoordinationCounts = Record<'increments' | 'enqueued' | 'moved' | 'hostile', number>;

export class CoordinationLoad {
  readonly #endpoints: readonly Endpoint[];
  readonly #unexpectedReplies: string[];
  readonly #increments = new ItemLog();
  readonly #enqueued = new ItemLog();
  readonly #moved: string[] = [];
  readonly #stopping = new AbortController();
  readonly #workers: Promise<void>[];
  #hostile = 0;

  constructor(endpoints: readonly Endpoint[], unexpectedReplies: string[]) {
    this.#endpoints = endpoints;
    this.#unexpectedReplies = unexpectedReplies;
    setMaxListeners(0, this.#stopping.signal);
    this.#workers = endpoints.flatMap((endpoint) => [
      this.#repeat(endpoint, pauseMs, (redis) => this.#increment(redis)),
      this.#repeat(endpoint, pauseMs, (redis) => this.#enqueue(redis)),
      this.#repeat(endpoint, 0, (redis) => this.#move(redis)),
    ]);
    // One client is enough, because every replica runs each script until its budget is used up.
    const first = endpoints[0] as Endpoint;
    this.#workers.push(this.#repeat(first, hostilePauseMs, (redis) => this.#runHostile(redis)));
  }

  get #counts(): CoordinationCounts {
    return {
      increments: this.#increments.acknowledged.length,
      enqueued: this.#enqueued.acknowledged.length,
      moved: this.#moved.length,
      hostile: this.#hostile,
    };
  }

  /** Waits until the counter and the queue advance, and every hostile script has been stopped. */
  async assertProgress(timeoutMs: number): Promise<void> {
    const before = { ...this.#counts, hostile: hostileScripts.length - 1 };
    for (const name of ['increments', 'enqueued', 'moved', 'hostile'] as const) {
      await assertEventually(
        `the count "${name}" to exceed ${before[name]}`,
        timeoutMs,
        async () => (this.#counts[name] > before[name] ? true : undefined),
      );
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#workers);
  }

  /** Checks the final state of every replica. Throws TortureFailure. */
  async check(): Promise<CoordinationCounts> {
    for (const endpoint of this.#endpoints) {
      const redis = await connect(endpoint, hangTimeoutMs);
      // A transaction, because a command with an unknown outcome may still arrive.
      const read = redis.multi().mget('lock:count', 'queue:count');
      for (const key of ['lock:writes', 'queue:waiting', 'queue:done']) read.lrange(key, 0, -1);
      const replies = (await read.exec().finally(() => redis.disconnect())) ?? [];
      const [counts = [], writes = [], waiting = [], done = []] = replies.map(
        ([, items]) => items as string[],
      );
      checkItems('the locked counter', this.#increments, writes, Number(counts[0]));
      checkItems('the queue', this.#enqueued, [...waiting, ...done], Number(counts[1]));
      checkItems('BLMOVE', { sent: this.#enqueued.sent, acknowledged: this.#moved }, done);
    }
    return this.#counts;
  }

  async #repeat(
    endpoint: Endpoint,
    intervalMs: number,
    step: (redis: Redis) => Promise<void>,
  ): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      const redis = await connect(endpoint, replyTimeoutMs).catch(() => delay(5 * pauseMs));
      if (redis === undefined) continue;
      while (!signal.aborted && isOpen(redis)) {
        const timer = setTimeout(() => redis.disconnect(), replyTimeoutMs);
        await step(redis).catch((error: unknown) => this.#onError(error));
        clearTimeout(timer);
        await delay(intervalMs, undefined, { signal }).catch(() => {});
      }
      redis.disconnect();
    }
  }

  #onError(error: unknown): void {
    if (isCommandError(error)) this.#unexpectedReplies.push(`coordination: ${error.message}`);
  }

  /** Two simultaneous holders would write the same value, which the final count reveals. */
  async #increment(redis: Redis): Promise<void> {
    const client = redis as unknown as Redlock.CompatibleRedisClient;
    const redlock = new Redlock([client], { retryCount: 0 });
    redlock.on('clientError', (error) => this.#onError(error));
    const lock = await redlock.lock('lock:owner', lockMs);
    const next = Number(await redis.get('lock:count')) + 1;
    const item = this.#increments.create();
    const keys = ['lock:owner', 'lock:count', 'lock:writes'];
    const length = await redis.eval(writeIfLocked, 3, ...keys, String(lock.value), next, item);
    if (length !== 0) this.#increments.acknowledged.push(item);
    else this.#increments.sent.delete(item);
    await lock.unlock();
  }

  async #enqueue(redis: Redis): Promise<void> {
    const item = this.#enqueued.create();
    await redis.eval(enqueue, 2, 'queue:count', 'queue:waiting', item);
    this.#enqueued.acknowledged.push(item);
  }

  async #move(redis: Redis): Promise<void> {
    try {
      const item = await redis.blmove('queue:waiting', 'queue:done', 'LEFT', 'RIGHT', 0.5);
      if (item !== null) this.#moved.push(item);
    } catch (error) {
      if (!isCommandError(error) || !error.message.startsWith(stoppingServerReply)) throw error;
    }
  }

  async #runHostile(redis: Redis): Promise<void> {
    const script = hostileScripts[this.#hostile % hostileScripts.length] as string;
    try {
      await redis.eval(script, 0);
      this.#unexpectedReplies.push(`the script "${script}" did not fail`);
    } catch (error) {
      if (isCommandError(error)) this.#hostile += 1;
    }
  }
}

/** Faults explain lost connections, contended locks and replication errors, but no other reply. */
const isCommandError = (error: unknown): error is Error =>
  error instanceof Error && error.name === 'ReplyError' && !error.message.startsWith('RSL_');
