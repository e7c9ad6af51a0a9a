/**
 * The workload that messages.ts traces: exchanges frames with a worker thread over one transport
 * and prints its own measurements as JSON. Two marker system calls delimit the measured part.
 */
import { existsSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { withInternalOptions } from '@rsl/core/internal';
import type { Endpoint } from '@rsl/core/protocol';
import { rdma } from '@rsl/transport-rdma';
import { tcp } from '@rsl/transport-tcp';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';
import type { TrafficResult, TrafficOptions } from './messages.ts';

const traffic = (isMainThread ? JSON.parse(process.argv[2] ?? '') : workerData) as TrafficOptions;
const { kind, bytes, burst, rounds } = traffic;
const listen = '127.0.0.1:0';
const port =
  kind === 'tcp'
    ? tcp(listen)
    : rdma(
        withInternalOptions({
          listen,
          sharedKey: 'known to both sides',
          libraryFolder: buildFakeVerbs(),
        }),
      );
const transport = await port.open(createPortContext());
const frame = new Uint8Array(bytes);
const id = isMainThread ? 1 : 2;
let arrived = 0;
let onBurstReceived = (): void => {};
const endpoint: Endpoint = transport.open(
  { group: 'traffic', id, store: `${id}`.repeat(16), instance: id },
  {
    frame: () => {
      arrived += 1;
      if (arrived % burst === 0) onBurstReceived();
    },
    peer: (_, isUp) => {
      if (isUp && isMainThread) runRounds();
    },
    drain: () => {},
  },
);

function send(): void {
  for (let i = 0; i < burst; i++) endpoint.send(3 - id, 'votes', [frame]);
}

/** Rounds between heap samples. A garbage collection distorts at most one sample. */
const roundsPerSample = 25;

function runRounds(): void {
  let round = 0;
  const heapSamples: number[] = [];
  onBurstReceived = () => {
    round += 1;
    // The first half of the rounds is warm-up.
    if (round === rounds) existsSync('/traffic-begins');
    if (round >= rounds && round % roundsPerSample === 0)
      heapSamples.push(getHeapStatistics().used_heap_size);
    if (round < 2 * rounds) return send();
    existsSync('/traffic-ends');
    const deltas = heapSamples.slice(1).map((heap, i) => heap - (heapSamples[i] ?? 0));
    const [heapBytes = 0] = deltas.sort((a, b) => a - b).slice(deltas.length / 2);
    const result: TrafficResult = {
      heapBytesPerRound: heapBytes / roundsPerSample,
      counters: transport.counters(),
    };
    process.stdout.write(JSON.stringify(result), () => process.exit());
  };
  send();
}

if (isMainThread) {
  const peer = new Worker(new URL(import.meta.url), { workerData: traffic });
  peer.on('message', (address: string) => {
    endpoint.setPeers([{ id: 2, addresses: { [kind]: address } }]);
  });
} else {
  onBurstReceived = send;
  endpoint.setPeers([{ id: 1, addresses: {} }]);
  parentPort?.postMessage(transport.address);
}
