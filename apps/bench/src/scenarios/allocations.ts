// `rsl-bench allocations`: measures the CPU time and garbage of one command in JavaScript alone. A
// client and three replicas run in this process, without a disk or a network.
import { type HeapProfiler, Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Batch,
  type BatchResults,
  silentLogger,
  type StateMachine,
  startReplica,
} from '@rsl/core';
import { type Client, connectClient, serveClients } from '@rsl/core/client';
import { MemoryClientNetwork, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import type { Verdict } from '../verdict.ts';

interface Options {
  readonly inFlight: number;
  readonly seconds: number;
}

const warmUpMs = 3_000;
/** Of all four together. */
const bytesMax = 60;

/** Adds up; its results are its commands' first four bytes. */
class Sum implements StateMachine {
  readonly #result = new Uint8Array(4);
  sum = 0;

  execute(batch: Batch, results: BatchResults): void {
    const { bytes, count } = batch;
    for (let i = 0; i < count; i += 1) {
      const at = batch.start(i);
      for (let b = 0; b < 4; b += 1) this.#result[b] = bytes[at + b] as number;
      this.sum = (this.sum + (bytes[at] as number)) >>> 0;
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
  const clients = new MemoryClientNetwork();
  const replicas = await Promise.all(
    ids.map(async (self) => {
      const replica = await startReplica({
        group: 'measured',
        self,
        stateMachine: new Sum(),
        log: memoryLog(),
        transport: memoryTransport(network, `r${self}`),
        logger: silentLogger,
      });
      await serveClients(replica, { listen: clients.listener(`c${self}`) });
      return replica;
    }),
  );
  const members = ids.map((id) => ({ id, addresses: { memory: `r${id}`, client: `c${id}` } }));
  await replicas[0]?.bootstrap(members);
  const addresses = ids.map((id) => `c${id}`);
  return connectClient({ group: 'measured', addresses, connector: clients.connector() });
}

/** Keeps `inFlight` commands outstanding. Returns a function that counts the results so far. */
function startLoad(client: Client, inFlight: number): () => number {
  const commands = Array.from({ length: inFlight }, (_, i) => new Uint8Array(64).fill(i));

  let done = 0;
  let free = inFlight;
  let isDue = false;

  function refill(): void {
    isDue = false;
    const given = commands.slice(0, free);
    free = 0;
    client.proposeMany(
      given,
      { result: answered, resultRange: answered, error },
      { timeoutMs: 30_000 },
    );
  }

  function answered(): void {
    done += 1;
    free += 1;
    if (isDue) return;
    isDue = true;
    queueMicrotask(refill);
  }

  function error(_: number, why: Error): void {
    throw why;
  }

  refill();
  return () => done;
}

export async function run({ inFlight, seconds }: Options): Promise<Verdict> {
  const measureMs = 1_000 * seconds;
  const client = await startGroup();
  await client.propose(new Uint8Array(64));
  const done = startLoad(client, inFlight);
  await sleep(warmUpMs);
  const cpu = process.cpuUsage();
  const before = done();
  await sleep(measureMs);
  const { system, user } = process.cpuUsage(cpu);
  const microseconds = (system + user) / (done() - before);

  const session = new Session();
  session.connect();
  const all = { includeObjectsCollectedByMajorGC: true, includeObjectsCollectedByMinorGC: true };
  await session.post('HeapProfiler.startSampling', { samplingInterval: 16_384, ...all });
  const from = done();
  await sleep(measureMs);
  const { profile } = await session.post('HeapProfiler.stopSampling');
  const counted = done() - from;

  const places = new Map<string, number>();
  visit(profile.head, places);
  const bytes = [...places.values()].reduce((a, b) => a + b, 0) / counted;
  const most = [...places].sort(([, a], [, b]) => b - a).slice(0, 10);
  console.table(most.map(([callSite, sum]) => ({ callSite, bytes: Math.round(sum / counted) })));
  const bytesPerCommand = Math.round(bytes);
  const cpuUsPerCommand = Number(microseconds.toFixed(2));
  console.log(JSON.stringify({ inFlight, cpuUsPerCommand, bytesPerCommand, bytesMax }));
  return { isCorrect: bytesPerCommand <= bytesMax, isFast: true };
}

function visit(
  { callFrame, children, selfSize }: HeapProfiler.SamplingHeapProfileNode,
  places: Map<string, number>,
): void {
  const file = callFrame.url.split('/').at(-1);
  const place = `${callFrame.functionName} ${file}:${callFrame.lineNumber + 1}`;
  places.set(place, (places.get(place) ?? 0) + selfSize);
  for (const child of children) visit(child, places);
}
