/** `bench allocations`: measures CPU time and garbage per command, without disk or network. */
import { type HeapProfiler, Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Batch,
  type BatchResults,
  type StateMachine,
  silentLogger,
  startReplica,
} from '@rsl/core';
import { type Client, connectClient, serveClients } from '@rsl/client';
import { MemoryClientNetwork, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { roundTo, sum } from '../math.ts';
import type { Verdict } from '../verdict.ts';

interface Options {
  readonly inFlight: number;
  readonly seconds: number;
}

interface Sample {
  readonly bytesByCallSite: ReadonlyMap<string, number>;
  readonly bytes: number;
  readonly seconds: number;
}

/** V8 optimizes code after a number of calls, so the warm-up is a count and not a duration. */
const warmUpRounds = 500;
/** The bytes that the client and the three replicas together may allocate per command. */
const bytesMax = 48;
/** The bytes that their ticks and heartbeats may allocate per second. */
const idleBytesMax = 3_000_000;

/** Adds the first byte of each command to a sum. A command's result is its first four bytes. */
class SumStateMachine implements StateMachine {
  readonly #result = new Uint8Array(4);
  sum = 0;

  execute(batch: Batch, results: BatchResults): void {
    const { bytes, count } = batch;
    for (let i = 0; i < count; i += 1) {
      const start = batch.start(i);
      for (let b = 0; b < 4; b += 1) this.#result[b] = bytes[start + b] as number;
      this.sum = (this.sum + (bytes[start] as number)) >>> 0;
      results.push(this.#result);
    }
  }

  save(): Uint8Array[] {
    return [new Uint8Array(0)];
  }

  async load(): Promise<void> {}
}

async function startGroup(): Promise<Client> {
  const ids = [1, 2, 3];
  const network = new MemoryNetwork();
  const clientNetwork = new MemoryClientNetwork();
  const replicas = await Promise.all(
    ids.map(async (self) => {
      const replica = await startReplica({
        group: 'measured',
        self,
        stateMachine: new SumStateMachine(),
        log: memoryLog(),
        transport: memoryTransport(network, `r${self}`),
        logger: silentLogger,
      });
      await serveClients(replica, { listen: clientNetwork.listener(`c${self}`) });
      return replica;
    }),
  );
  const members = ids.map((id) => ({ id, addresses: { memory: `r${id}`, client: `c${id}` } }));
  await replicas[0]?.createGroup(members);
  const addresses = ids.map((id) => `c${id}`);
  return connectClient({ group: 'measured', addresses, connector: clientNetwork.connector() });
}

/**
 * Proposes the commands, and waits for all their results. Refilling a window instead would let the
 * host's timing decide the size of the slots, and with it each command's share of their garbage.
 */
function proposeRound(client: Client, commands: readonly Uint8Array[]): Promise<void> {
  const { promise, reject, resolve } = Promise.withResolvers<void>();
  let outstanding = commands.length;
  function onResult(): void {
    outstanding -= 1;
    if (outstanding === 0) resolve();
  }
  const onError = (_: number, cause: Error): void => reject(cause);
  // Each result arrives through either `result` or the allocation-free `resultRange`.
  const listener = { result: onResult, resultRange: onResult, error: onError };
  client.proposeMany(commands, listener, { timeoutMs: 30_000 });
  return promise;
}

export async function run({ inFlight, seconds }: Options): Promise<Verdict> {
  const measureMs = 1_000 * seconds;
  const client = await startGroup();
  const commands = Array.from({ length: inFlight }, (_, i) => new Uint8Array(64).fill(i));
  let count = 0;
  async function runLoad(): Promise<void> {
    const endMs = performance.now() + measureMs;
    for (count = 0; performance.now() < endMs; count += inFlight)
      await proposeRound(client, commands);
  }

  for (let round = 0; round < warmUpRounds; round += 1) await proposeRound(client, commands);
  const cpuAtStart = process.cpuUsage();
  await runLoad();
  const { system, user } = process.cpuUsage(cpuAtStart);
  const cpuUsPerCommand = roundTo((system + user) / count, 2);

  const busy = await sampleAllocations(runLoad);
  const idle = await sampleAllocations(() => sleep(measureMs));

  // Timers allocate by the second. Charged to the commands, they would weigh more on a slower host.
  const idleBytesPerSecond = Math.round(idle.bytes / idle.seconds);
  const bytesPerCommand = Math.round((busy.bytes - idleBytesPerSecond * busy.seconds) / count);
  const top = [...busy.bytesByCallSite].sort(([, a], [, b]) => b - a).slice(0, 10);
  console.table(top.map(([callSite, total]) => ({ callSite, bytes: Math.round(total / count) })));
  const garbage = { bytesPerCommand, bytesMax, idleBytesPerSecond, idleBytesMax };
  console.log(JSON.stringify({ inFlight, cpuUsPerCommand, ...garbage }));
  const isCorrect = bytesPerCommand <= bytesMax && idleBytesPerSecond <= idleBytesMax;
  return { isCorrect, isFast: true }; // There is no speed target.
}

async function sampleAllocations(work: () => Promise<void>): Promise<Sample> {
  const session = new Session();
  session.connect();
  const includeGarbage = {
    includeObjectsCollectedByMajorGC: true,
    includeObjectsCollectedByMinorGC: true,
  };
  await session.post('HeapProfiler.startSampling', { samplingInterval: 16_384, ...includeGarbage });
  const startMs = performance.now();
  await work();
  const seconds = (performance.now() - startMs) / 1_000;
  const { profile } = await session.post('HeapProfiler.stopSampling');
  session.disconnect();

  const bytesByCallSite = new Map<string, number>();
  addAllocations(profile.head, bytesByCallSite);
  return { bytesByCallSite, bytes: sum([...bytesByCallSite.values()]), seconds };
}

function addAllocations(
  { callFrame, children, selfSize }: HeapProfiler.SamplingHeapProfileNode,
  bytesByCallSite: Map<string, number>,
): void {
  const file = callFrame.url.split('/').at(-1);
  const callSite = `${callFrame.functionName} ${file}:${callFrame.lineNumber + 1}`;
  bytesByCallSite.set(callSite, (bytesByCallSite.get(callSite) ?? 0) + selfSize);
  for (const child of children) addAllocations(child, bytesByCallSite);
}
