/** End-to-end tests of `Replica.metrics` and of slow-operation warnings. */
import {
  type Distribution,
  type Logger,
  type Replica,
  type ReplicaMetrics,
  silentLogger,
} from '@rsl/core';
import { bytesOf, clock, Cluster, proposeAll, until } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

const durations = ['commandUs', 'decideUs', 'appendUs', 'executeUs', 'turnUs', 'turnDelayUs'];
const names = [...durations, 'batchCommands', 'batchBytes'] as (keyof ReplicaMetrics)[];

const countsOf = (metrics: ReplicaMetrics): Record<string, number> =>
  Object.fromEntries(names.map((name) => [name, (metrics[name] as Distribution).count]));

test('reports latencies and batch sizes, and clears them on reset', async () => {
  cluster = await new Cluster().createGroup();
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  await leader.barrier('linearizable');
  leader.metrics({ reset: true });
  follower.metrics({ reset: true });
  const commands = Array.from({ length: 640 }, (_, i) => `command ${i}`);
  await proposeAll(leader, commands);
  // A worker engine reports its metrics after a delay.
  await until('the engine metrics of all slots', () => {
    const { batchCommands: executed, decideUs: decided, turnUs } = leader.metrics();
    return turnUs.count > 0 && decided.count >= executed.count;
  });
  const metrics = leader.metrics({ reset: true });
  expect(countsOf(metrics)).toMatchObject({ commandUs: 10 });
  for (const [name, count] of Object.entries(countsOf(metrics))) {
    expect(count, name).toBeGreaterThan(0);
  }
  const { batchCommands, batchBytes, commandUs, decideUs, executeUs } = metrics;
  expect(Math.round(batchCommands.mean * batchCommands.count)).toBe(640);
  expect(batchBytes.min).toBeGreaterThan('command 0'.length * batchCommands.min);
  expect(batchCommands.count).toBeLessThanOrEqual(decideUs.count);
  // The latency of a command includes the execution of its slot.
  expect(commandUs.max).toBeGreaterThanOrEqual(0.99 * executeUs.min);
  expect(metrics.elapsedMs).toBeGreaterThan(0);
  expect(metrics.counters['commands']).toBe(leader.status().counters['commands']);
  expect(leader.metrics().commandUs.count).toBe(0);

  // Only the leader measures decideUs, and only the proposing replica measures commandUs.
  await until('the follower to vote and execute', () => {
    const { appendUs, batchCommands: executed } = follower.metrics();
    return appendUs.count > 0 && executed.mean * executed.count >= 639.5;
  });
  expect(countsOf(follower.metrics())).toMatchObject({ commandUs: 0, decideUs: 0 });
});

test('logs a warning with the slot when the state machine is slow', async () => {
  const warnings: object[] = [];
  const logger: Logger = { ...silentLogger, warn: (fields) => void warnings.push(fields) };
  const machine = (): DigestMachine =>
    new DigestMachine(({ commands }) => {
      if (commands.length > 0) clock.block(60);
    });
  cluster = await new Cluster({ replicas: 1, machine, logger }).createGroup();
  await cluster.replica(1).propose(bytesOf('a'));
  const { executedThrough: slot, counters } = cluster.replica(1).status();
  expect(warnings).toContainEqual(
    expect.objectContaining({ slow: 'execute', slot: expect.any(Number) as number }),
  );
  expect(counters['slowExecutes']).toBeGreaterThan(0);
  expect(slot).toBeGreaterThan(0);
});

test('measures log reads, both at startup and when a peer catches up', async () => {
  cluster = await new Cluster({ limits: { cacheBytesMax: 1 } }).createGroup();
  const [leader, { id }] = [await cluster.leader(), await cluster.follower()];
  const bytesReadBy = (replica: Replica): number => {
    const { count, mean } = replica.metrics().logReadBytes;
    return count * mean;
  };
  await cluster.replica(id).propose(new Uint8Array(5_000));
  await cluster.stop(id);
  for (let i = 0; i < 3; i += 1) await leader.propose(new Uint8Array(20_000));
  const peers = [...cluster.replicas.values()];
  expect(peers.map(bytesReadBy)).toEqual([0, 0]);

  const restarted = await cluster.start(id);
  await until('the reads for the peer', () => peers.some((peer) => bytesReadBy(peer) >= 59_000));
  const server = peers.find((peer) => bytesReadBy(peer) > 0) as Replica;
  const { logReadBytes, logReadUs } = server.metrics({ reset: true });
  expect(logReadUs.count).toBe(logReadBytes.count);
  expect(server.metrics().logReadUs.count).toBe(0);

  await restarted.barrier('linearizable');
  const startMs = clock.nowMs();
  await until('the log to record the decisions', () => clock.nowMs() >= startMs + 1_000);
  await cluster.stop(id);
  const replayed = await cluster.start(id);
  await until('the reads of the replay', () => bytesReadBy(replayed) >= 4_900);
});

test('warns once about commands that are close to their size limit', async () => {
  const warnings: object[] = [];
  const logger: Logger = { ...silentLogger, warn: (fields) => void warnings.push(fields) };
  cluster = await new Cluster({ logger, limits: { commandBytesMax: 1_000 } }).createGroup();
  const leader = await cluster.leader();
  for (const bytes of [799, 800, 1_000]) await leader.propose(new Uint8Array(bytes));
  expect(warnings).toMatchObject([{ large: 'command', bytes: 800, bytesMax: 1_000 }]);
  expect(leader.status().counters['largeCommands']).toBe(2);
});
