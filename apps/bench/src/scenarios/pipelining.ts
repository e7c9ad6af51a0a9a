/**
 * `bench pipelining`: measures throughput with 1 to 64 slots in flight. Three replicas run in
 * one process, each slot holds one command, and every frame is delayed by 10 ms.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Replica, silentLogger, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { DigestMachine, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { roundTo } from '../math.ts';
import type { Verdict } from '../verdict.ts';
import { waitFor } from '../wait-for.ts';

const frameDelayMs = 10;
/** Throughput is measured once with each of these values of `slotsInFlightMax`. */
const windows = [1, 4, 16, 64];
/** The minimum throughput with 64 slots in flight, relative to that with one slot. */
const ratioMin = 40;

const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));

async function measureThroughput(window: number, measureMs: number): Promise<number> {
  const network = new MemoryNetwork({
    schedule: (delayMs, task) => setTimeout(task, delayMs),
    deliveryDelays: () => [frameDelayMs],
  });
  const replicas = await Promise.all(
    members.map(({ id }) =>
      startReplica({
        logger: silentLogger,
        group: `window-${window}`,
        self: id,
        stateMachine: new DigestMachine(),
        log: memoryLog(),
        transport: memoryTransport(network, `memory:${id}`),
        limits: withInternalOptions({ slotsInFlightMax: window, batchCommandsMax: 1 }),
      }),
    ),
  );
  const elected = new Promise<Replica>((resolve) => {
    // A new leader emits `recovered` once it has executed all earlier slots.
    for (const replica of replicas) replica.on('recovered', () => resolve(replica));
  });
  await replicas[0]?.createGroup(members);
  const leader = await elected;
  const load = { count: 0, running: true };
  const command = new Uint8Array(16);
  const proposeNext = (): void => {
    if (!load.running) return;
    leader.proposeMany([command], {
      result: () => {
        load.count += 1;
        proposeNext();
      },
      error: (_, error) => {
        if (load.running) throw error;
      },
    });
  };
  for (let i = 0; i < 2 * window; i += 1) proposeNext();
  await sleep(measureMs / 3); // Warm-up.
  const [countBefore, startMs] = [load.count, performance.now()];
  await sleep(measureMs);
  // If the process stalls during a short run, no command may have completed yet.
  await waitFor('the first result of the run', () => load.count > countBefore);
  const rate = ((load.count - countBefore) * 1_000) / (performance.now() - startMs);
  load.running = false;
  await Promise.all(replicas.map((replica) => replica.close()));
  return roundTo(rate, 1);
}

export async function run({ seconds }: { readonly seconds: number }): Promise<Verdict> {
  const commandsPerSecond: Record<string, number> = {};
  for (const window of windows) {
    commandsPerSecond[window] = await measureThroughput(window, 1_000 * seconds);
  }
  const ratio = (commandsPerSecond[64] ?? 0) / (commandsPerSecond[1] ?? 1);
  // A failed command or a run without results has already thrown.
  const verdict = { isCorrect: true, isFast: ratio >= ratioMin };
  const setup = { frameDelayMs, commandsPerSlot: 1 };
  const results = { commandsPerSecond, ratio: roundTo(ratio, 1), ratioMin };
  console.log(JSON.stringify({ ...setup, ...results, ...verdict }));
  return verdict;
}
