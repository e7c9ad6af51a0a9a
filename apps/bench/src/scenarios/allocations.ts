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

const warmUpMs = 3_000;
/** The bytes that the client and the three replicas together may allocate per command. */
const bytesMax = 60;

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

/** Keeps `inFlight` commands outstanding. Returns a getter for the number of results so far. */
function startLoad(client: Client, inFlight: number): () => number {
  const commands = Array.from({ length: inFlight }, (_, i) => new Uint8Array(64).fill(i));
  let completed = 0;
  let refillCount = inFlight;
  let isRefillScheduled = false;

  function refill(): void {
    isRefillScheduled = false;
    const batch = commands.slice(0, refillCount);
    // Each result arrives through either `result` or the allocation-free `resultRange`.
    const listener = { result: onResult, resultRange: onResult, error: onError };
    refillCount = 0;
    client.proposeMany(batch, listener, { timeoutMs: 30_000 });
  }

  function onResult(): void {
    completed += 1;
    refillCount += 1;
    if (isRefillScheduled) return;
    isRefillScheduled = true;
    queueMicrotask(refill);
  }

  function onError(_: number, cause: Error): void {
    throw cause;
  }

  refill();
  return () => completed;
}

export async function run({ inFlight, seconds }: Options): Promise<Verdict> {
  const measureMs = 1_000 * seconds;
  const client = await startGroup();
  await client.propose(new Uint8Array(64));
  const countCompleted = startLoad(client, inFlight);
  await sleep(warmUpMs);
  const cpuAtStart = process.cpuUsage();
  const completedBeforeTiming = countCompleted();
  await sleep(measureMs);
  const { system, user } = process.cpuUsage(cpuAtStart);
  const cpuUsPerCommand = roundTo((system + user) / (countCompleted() - completedBeforeTiming), 2);

  const session = new Session();
  session.connect();
  const includeGarbage = {
    includeObjectsCollectedByMajorGC: true,
    includeObjectsCollectedByMinorGC: true,
  };
  await session.post('HeapProfiler.startSampling', { samplingInterval: 16_384, ...includeGarbage });
  const completedBeforeSampling = countCompleted();
  await sleep(measureMs);
  const { profile } = await session.post('HeapProfiler.stopSampling');
  const count = countCompleted() - completedBeforeSampling;

  const bytesByCallSite = new Map<string, number>();
  addAllocations(profile.head, bytesByCallSite);
  const bytesPerCommand = Math.round(sum([...bytesByCallSite.values()]) / count);
  const top = [...bytesByCallSite].sort(([, a], [, b]) => b - a).slice(0, 10);
  console.table(top.map(([callSite, total]) => ({ callSite, bytes: Math.round(total / count) })));
  console.log(JSON.stringify({ inFlight, cpuUsPerCommand, bytesPerCommand, bytesMax }));
  return { isCorrect: bytesPerCommand <= bytesMax, isFast: true }; // There is no speed target.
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
