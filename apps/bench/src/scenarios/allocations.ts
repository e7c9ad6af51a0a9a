// What one command costs in JavaScript alone: processor time and heap, of a client and three
// replicas in this very process, without a disk and without a network. Exit code 1 if it makes more
// garbage than it should. The last line is JSON.
import { type HeapProfiler, Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Batch, type Results, silentLogger, type StateMachine, startReplica } from '@rsl/core';
import { connectClient, serveClients } from '@rsl/core/client';
import { MemoryClientNetwork, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/core/testing';

const { values } = parseArgs({
  options: {
    'in-flight': { type: 'string', default: '4096' },
    seconds: { type: 'string', default: '4' },
  },
});
const inFlight = Number(values['in-flight']);
const measureMs = 1_000 * Number(values.seconds);
const warmUpMs = 3_000;
/** Of all four together. */
const bytesMax = 60;

/** Adds up; its results are its commands' first four bytes. */
class Sum implements StateMachine {
  readonly #result = new Uint8Array(4);
  sum = 0;

  execute(batch: Batch, results: Results): void {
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
const client = connectClient({ group: 'measured', addresses, connector: clients.connector() });
const commands = Array.from({ length: inFlight }, (_, i) => new Uint8Array(64).fill(i));

let done = 0;
let free = inFlight;
let isDue = false;

function refill(): void {
  isDue = false;
  const given = commands.slice(0, free);
  free = 0;
  client.proposeMany(given, { result: answered, resultIn: answered, error }, { timeoutMs: 30_000 });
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

await client.propose(new Uint8Array(64));
refill();
await sleep(warmUpMs);
const cpu = process.cpuUsage();
const before = done;
await sleep(measureMs);
const { system, user } = process.cpuUsage(cpu);
const microseconds = (system + user) / (done - before);

const session = new Session();
session.connect();
const all = { includeObjectsCollectedByMajorGC: true, includeObjectsCollectedByMinorGC: true };
await session.post('HeapProfiler.startSampling', { samplingInterval: 16_384, ...all });
const from = done;
await sleep(measureMs);
const { profile } = await session.post('HeapProfiler.stopSampling');
const counted = done - from;

const places = new Map<string, number>();
visit(profile.head);
const bytes = [...places.values()].reduce((a, b) => a + b, 0) / counted;
const most = [...places].sort(([, a], [, b]) => b - a).slice(0, 10);
console.table(most.map(([place, sum]) => ({ place, bytes: Math.round(sum / counted) })));
const bytesPerCommand = Math.round(bytes);
const cpuUsPerCommand = Number(microseconds.toFixed(2));
console.log(JSON.stringify({ inFlight, cpuUsPerCommand, bytesPerCommand, bytesMax }));
process.exit(bytesPerCommand > bytesMax ? 1 : 0);

function visit({ callFrame, children, selfSize }: HeapProfiler.SamplingHeapProfileNode): void {
  const file = callFrame.url.split('/').at(-1);
  const place = `${callFrame.functionName} ${file}:${callFrame.lineNumber + 1}`;
  places.set(place, (places.get(place) ?? 0) + selfSize);
  for (const child of children) visit(child);
}
