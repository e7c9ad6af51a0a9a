// The program that `messages.ts` watches: frames to a replica on another thread and back, over one
// transport. Prints what it counted itself as JSON. Marks in the trace say when it begins and ends.
import { existsSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { Endpoint } from '@rsl/core/protocol';
import { rdma } from '@rsl/transport-rdma';
import { tcp } from '@rsl/transport-tcp';
import { createPortContext } from '../test/context.ts';
import { buildFakeVerbs } from '../test/fake-verbs.ts';
import type { TrafficResult, TrafficOptions } from './messages.ts';

const traffic = (isMainThread ? JSON.parse(process.argv[2] ?? '') : workerData) as TrafficOptions;
const { kind, bytes, burst, rounds } = traffic;
const listen = '127.0.0.1:0';
const port =
  kind === 'tcp'
    ? tcp(listen)
    : rdma({ listen, sharedKey: 'known to both sides', libraryFolder: buildFakeVerbs() });
const transport = await port.open(createPortContext());
const frame = new Uint8Array(bytes);
const id = isMainThread ? 1 : 2;
let arrived = 0;
let whole = (): void => {};
const endpoint: Endpoint = transport.open(
  { group: 'traffic', id, store: `${id}`.repeat(16), instance: id },
  {
    frame: () => {
      arrived += 1;
      if (arrived % burst === 0) whole();
    },
    peer: (_, isUp) => void (isUp && isMainThread && play()),
    drain: () => {},
  },
);

function send(): void {
  for (let i = 0; i < burst; i++) endpoint.send(3 - id, 'votes', [frame]);
}

/** Between two looks at the heap; a collection spoils one of them at most. */
const roundsEach = 25;

function play(): void {
  let round = 0;
  const heaps: number[] = [];
  whole = () => {
    round += 1;
    // What is compiled and made once is made before it begins.
    if (round === rounds) existsSync('/traffic-begins');
    if (round >= rounds && round % roundsEach === 0) heaps.push(getHeapStatistics().used_heap_size);
    if (round < 2 * rounds) return send();
    existsSync('/traffic-ends');
    const made = heaps.slice(1).map((heap, i) => heap - (heaps[i] ?? 0));
    const [heapBytes = 0] = made.sort((a, b) => a - b).slice(made.length / 2);
    const counted: TrafficResult = {
      heapBytesPerRound: heapBytes / roundsEach,
      counters: transport.counters(),
    };
    process.stdout.write(JSON.stringify(counted), () => process.exit());
  };
  send();
}

if (isMainThread) {
  const peer = new Worker(new URL(import.meta.url), { workerData: traffic });
  peer.on('message', (address: string) => {
    endpoint.setPeers([{ id: 2, addresses: { [kind]: address } }]);
  });
} else {
  whole = send;
  parentPort?.postMessage(transport.address);
}
