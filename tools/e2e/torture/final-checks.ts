// The checks after the faults: every replica serves, and all replicas have the same state.
import { crc32 } from 'node:zlib';
import type { ReplicaStatus } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import pWaitFor from 'p-wait-for';
import {
  connectAndSend,
  connect,
  type Endpoint,
  ErrorReply,
  type Reply,
  send,
} from '../../cluster/connection.ts';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { ClusterUnderTest } from './cluster.ts';
import type { History } from './history.ts';
import type { ValueLookup } from './increments.ts';
import { TortureFailure } from './check-history.ts';
import { type RedisInput, argsOf } from './redis-model.ts';
import { isListKey } from './workload.ts';

const askAgainMs = 100;
const readsUnderWayMax = 64;

/** Every replica acknowledges a write; gives how long that took. */
export async function assertServing(group: ClusterUnderTest, withinMs: number): Promise<number> {
  const startMs = performance.now();
  await Promise.all(
    group.endpoints.map((endpoint, i) =>
      assertEventually(`a write through replica ${i + 1}`, withinMs, async () => {
        const reply = await askOrThrow(endpoint, ['SET', `serving:${i + 1}`, 'yes'], withinMs);
        return reply === 'OK' ? true : undefined;
      }),
    ),
  );
  return performance.now() - startMs;
}

/**
 * Once nothing is pending, every replica must be at the same position and tell the same values.
 * The reads join the history, so that they are also judged against all that was acknowledged.
 */
export async function assertEqualStates(
  group: ClusterUnderTest,
  history: History,
  withinMs: number,
): Promise<{ digest: string; executedThrough: number }> {
  const keys = [...new Set(history.operations.map(({ input }) => input.key))].toSorted();
  return await assertEventually('all replicas to rest at the same slot', withinMs, async () => {
    const before = await restingPosition(group);
    if (before === undefined) return undefined;
    const digests = await Promise.all(
      group.endpoints.map((endpoint, i) => digestOf(endpoint, `last.${i + 1}`, keys, history)),
    );
    if (digests.includes(undefined) || (await restingPosition(group)) !== before) return undefined;
    if (new Set(digests).size > 1) {
      const all = digests.join(', ');
      throw new TortureFailure('safety', `states differ after slot ${before}: digests ${all}`);
    }
    if (!(await areSnapshotsEqual(group))) return undefined;
    return { digest: digests[0] ?? '', executedThrough: before };
  });
}

/**
 * Each replica saves what it has: everything that is replicated, down to the results that sessions
 * keep, as bytes. False if they were not at one slot; equal slots have equal bytes (P7).
 */
async function areSnapshotsEqual({ endpoints }: ClusterUnderTest): Promise<boolean> {
  const saved = await Promise.all(endpoints.map(savedAt));
  const slots = new Set(saved.map(({ slot }) => slot));
  if (slots.size > 1) return false;
  const digests = saved.map(({ digest }) => digest);
  if (new Set(digests).size === 1) return true;
  const all = digests.join(', ');
  throw new TortureFailure('safety', `snapshots of slot ${[...slots][0]} differ: ${all}`);
}

async function savedAt(endpoint: Endpoint): Promise<SnapshotMeta> {
  const reply = await askOrThrow(endpoint, ['RSL.SNAPSHOT', 'SAVE'], hangTimeoutMs);
  if (typeof reply !== 'string') throw new Error('RSL.SNAPSHOT SAVE is no text');
  return (JSON.parse(reply) as { meta: SnapshotMeta }).meta;
}

const keysAtOnce = 500;

/** What every replica says of every increment; a reply that is no number is none of INCR's. */
export async function fetchValues(
  endpoint: Endpoint,
  keys: readonly string[],
): Promise<ValueLookup> {
  const values = new Map<string, number>();
  for (let at = 0; at < keys.length; at += keysAtOnce) {
    const some = keys.slice(at, at + keysAtOnce);
    const reply = await askOrThrow(endpoint, ['MGET', ...some], hangTimeoutMs);
    if (!Array.isArray(reply)) throw new TortureFailure('contract', 'MGET gives no array');
    for (const [i, key] of some.entries()) values.set(key, Number(reply[i] ?? 0));
  }
  return (key) => values.get(key) ?? 0;
}

/** Where all replicas are, if they are in one place and have nothing to do. */
async function restingPosition({ endpoints }: ClusterUnderTest): Promise<number | undefined> {
  const statuses = await Promise.all(endpoints.map(statusAt));
  for (const status of statuses) assertNoAlarm(status);
  const [first] = statuses;
  const isResting = statuses.every(
    (status) => status.pendingCommands === 0 && status.executedThrough === first?.executedThrough,
  );
  return isResting ? first?.executedThrough : undefined;
}

function assertNoAlarm({ self, counters, reason }: ReplicaStatus): void {
  if ((counters['alarms'] ?? 0) > 0) {
    throw new TortureFailure('safety', `replica ${self} has raised an alarm; see its log`);
  }
  if (reason !== undefined) {
    throw new TortureFailure('contract', `replica ${self} has stopped: ${reason.message}`);
  }
}

async function statusAt(endpoint: Endpoint): Promise<ReplicaStatus> {
  const reply = await askOrThrow(endpoint, ['RSL.STATUS'], hangTimeoutMs);
  if (typeof reply !== 'string') throw new Error('RSL.STATUS is no text');
  return JSON.parse(reply) as ReplicaStatus;
}

/** A checksum of all keys with what they hold; undefined if one could not be read. */
async function digestOf(
  endpoint: Endpoint,
  client: string,
  keys: readonly string[],
  history: History,
): Promise<string | undefined> {
  const connection = await connect(endpoint, hangTimeoutMs);
  try {
    let digest = 0;
    for (let at = 0; at < keys.length; at += readsUnderWayMax) {
      const outputs = await Promise.all(
        keys.slice(at, at + readsUnderWayMax).map(async (key) => {
          const input: RedisInput = { command: isListKey(key) ? 'LRANGE' : 'GET', key };
          const read = (): Promise<Reply> => send(connection, argsOf(input), hangTimeoutMs);
          return { key, output: await history.record(client, input, read) };
        }),
      );
      if (outputs.some(({ output }) => output === undefined)) return undefined;
      digest = crc32(JSON.stringify(outputs), digest);
    }
    return digest.toString(16).padStart(8, '0');
  } finally {
    connection.disconnect();
  }
}

async function askOrThrow(
  endpoint: Endpoint,
  words: readonly string[],
  timeoutMs: number,
): Promise<Reply> {
  const reply = await connectAndSend(endpoint, words, timeoutMs);
  if (reply instanceof ErrorReply) throw new Error(reply.text);
  return reply;
}

/**
 * Waits until `find` returns a value, and reports a liveness failure if it never does. Errors other
 * than TortureFailure are expected while replicas restart.
 */
export async function assertEventually<T>(
  what: string,
  withinMs: number,
  find: () => Promise<T | undefined>,
): Promise<T> {
  let lastError = '';
  const attempt = async () => {
    const found = await find().catch((error: unknown) => {
      if (error instanceof TortureFailure) throw error;
      lastError = ` Last error: ${String(error)}`;
      return undefined;
    });
    return found === undefined ? false : pWaitFor.resolveWith(found);
  };
  const fallback = (): never => {
    const message = `Timed out after ${withinMs} ms waiting for ${what}.${lastError}`;
    throw new TortureFailure('liveness', message);
  };
  const timeout = { milliseconds: withinMs, fallback };
  return await pWaitFor<T>(attempt, { interval: askAgainMs, timeout });
}
