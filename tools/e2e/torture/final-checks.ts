/** The checks after the faults: every replica accepts writes, and all have the same state. */
import { crc32 } from 'node:zlib';
import type { ReplicaStatus } from '@rsl/core';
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

const pollIntervalMs = 100;
const concurrentReadsMax = 64;

/** Waits until every replica acknowledges a write. Returns the elapsed time in milliseconds. */
export async function assertServing(cluster: ClusterUnderTest, timeoutMs: number): Promise<number> {
  const startMs = performance.now();
  await Promise.all(
    cluster.endpoints.map((endpoint, i) =>
      assertEventually(`a write through replica ${i + 1}`, timeoutMs, async () => {
        const reply = await sendOrThrow(endpoint, ['SET', `serving:${i + 1}`, 'yes'], timeoutMs);
        return reply === 'OK' ? true : undefined;
      }),
    ),
  );
  return performance.now() - startMs;
}

/**
 * Once no command is pending, all replicas must be at the same slot and return the same values.
 * The reads are added to the history, so they are also checked against the acknowledged writes.
 */
export async function assertEqualStates(
  cluster: ClusterUnderTest,
  history: History,
  timeoutMs: number,
): Promise<{ digest: string; executedThrough: number }> {
  const keys = [...new Set(history.operations.map(({ input }) => input.key))].toSorted();
  return await assertEventually('all replicas to be idle at the same slot', timeoutMs, async () => {
    const slot = await fetchIdleSlot(cluster);
    if (slot === undefined) return undefined;
    const digests = await Promise.all(
      cluster.endpoints.map((endpoint, i) =>
        fetchStateDigest(endpoint, `last.${i + 1}`, keys, history),
      ),
    );
    if (digests.includes(undefined) || (await fetchIdleSlot(cluster)) !== slot) return undefined;
    if (new Set(digests).size > 1) {
      const digestList = digests.join(', ');
      throw new TortureFailure('safety', `states differ after slot ${slot}: digests ${digestList}`);
    }
    if (!(await areSnapshotsEqual(cluster))) return undefined;
    return { digest: digests[0] ?? '', executedThrough: slot };
  });
}

/**
 * Saves a snapshot on each replica, which covers all replicated state including session results.
 * Returns false if their slots differ. Throws if snapshots of the same slot have different bytes.
 */
async function areSnapshotsEqual({ admins }: ClusterUnderTest): Promise<boolean> {
  const saved = await Promise.all(admins.map((admin) => admin.call('snapshot.save')));
  const snapshots = saved.map(({ meta }) => meta);
  const slots = new Set(snapshots.map(({ slot }) => slot));
  if (slots.size > 1) return false;
  const digests = snapshots.map(({ digest }) => digest);
  if (new Set(digests).size === 1) return true;
  const digestList = digests.join(', ');
  throw new TortureFailure('safety', `snapshots of slot ${[...slots][0]} differ: ${digestList}`);
}

const keysPerRequest = 500;

/** Reads counter and marker keys from one replica. A missing key counts as 0. */
export async function fetchValues(
  endpoint: Endpoint,
  keys: readonly string[],
): Promise<ValueLookup> {
  const values = new Map<string, number>();
  for (let offset = 0; offset < keys.length; offset += keysPerRequest) {
    const batch = keys.slice(offset, offset + keysPerRequest);
    const reply = await sendOrThrow(endpoint, ['MGET', ...batch], hangTimeoutMs);
    if (!Array.isArray(reply)) throw new TortureFailure('contract', 'MGET did not return an array');
    for (const [i, key] of batch.entries()) values.set(key, Number(reply[i] ?? 0));
  }
  return (key) => values.get(key) ?? 0;
}

/** Returns the last executed slot if all replicas are idle at that slot, or else undefined. */
async function fetchIdleSlot({ admins }: ClusterUnderTest): Promise<number | undefined> {
  const statuses = await Promise.all(admins.map((admin) => admin.call('node.status')));
  for (const status of statuses) assertNoViolation(status);
  const [first] = statuses;
  const areIdle = statuses.every(
    (status) => status.pendingCommands === 0 && status.executedThrough === first?.executedThrough,
  );
  return areIdle ? first?.executedThrough : undefined;
}

function assertNoViolation({ self, counters, reason }: ReplicaStatus): void {
  if ((counters['violations'] ?? 0) > 0) {
    throw new TortureFailure('safety', `replica ${self} has reported a violation; see its log`);
  }
  if (reason !== undefined) {
    throw new TortureFailure('contract', `replica ${self} has stopped: ${reason.message}`);
  }
}

/** Returns a checksum of all keys and their values, or undefined if a read failed. */
async function fetchStateDigest(
  endpoint: Endpoint,
  client: string,
  keys: readonly string[],
  history: History,
): Promise<string | undefined> {
  const connection = await connect(endpoint, hangTimeoutMs);
  try {
    let digest = 0;
    for (let offset = 0; offset < keys.length; offset += concurrentReadsMax) {
      const outputs = await Promise.all(
        keys.slice(offset, offset + concurrentReadsMax).map(async (key) => {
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

async function sendOrThrow(
  endpoint: Endpoint,
  args: readonly string[],
  timeoutMs: number,
): Promise<Reply> {
  const reply = await connectAndSend(endpoint, args, timeoutMs);
  if (reply instanceof ErrorReply) throw new Error(reply.text);
  return reply;
}

/**
 * Polls until `poll` returns a value, and throws a liveness failure on timeout. Errors other than
 * TortureFailure are expected while replicas restart, and are retried.
 */
export async function assertEventually<T>(
  description: string,
  timeoutMs: number,
  poll: () => Promise<T | undefined>,
): Promise<T> {
  let lastError = '';
  const attempt = async () => {
    const result = await poll().catch((error: unknown) => {
      if (error instanceof TortureFailure) throw error;
      lastError = ` Last error: ${String(error)}`;
      return undefined;
    });
    return result === undefined ? false : pWaitFor.resolveWith(result);
  };
  const fallback = (): never => {
    const message = `Timed out after ${timeoutMs} ms waiting for ${description}.${lastError}`;
    throw new TortureFailure('liveness', message);
  };
  const timeout = { milliseconds: timeoutMs, fallback };
  return await pWaitFor<T>(attempt, { interval: pollIntervalMs, timeout });
}
