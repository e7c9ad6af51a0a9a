import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, test } from 'vitest';
import { until } from '../until.ts';
import { rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';
import type { PeerThreadRequest, PeerThreadResponse } from '../fixtures/peer-thread.ts';

const credits = 16;
const opened: { close(): Promise<unknown> }[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((thing) => thing.close()));
});

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Replica 1 here, connected with replica 2 on a thread. */
async function stage() {
  const options = {
    listen: '127.0.0.1:0',
    sharedKey: 'known to all members',
    libraryFolder: buildFakeVerbs(),
    credits,
  };
  const thread = new Worker(new URL('../fixtures/peer-thread.ts', import.meta.url), {
    workerData: options,
  });
  opened.push({ close: () => thread.terminate() });
  const told = async (): Promise<PeerThreadResponse> => {
    const [report] = (await once(thread, 'message')) as [PeerThreadResponse];
    return report;
  };
  const order = (what: PeerThreadRequest): Promise<PeerThreadResponse> => {
    thread.postMessage(what);
    return told();
  };
  const started = await told();
  const transport = await rdma(options).open(createPortContext());
  opened.push(transport);
  let isUp = false;
  const local = { group: 'stage', id: 1, store: '0000000000000001', instance: 1 };
  const endpoint = transport.open(local, {
    frame: () => {},
    peer: (_, up) => {
      isUp = up;
    },
    drain: () => {},
  });
  const address = typeof started === 'object' && 'address' in started ? started.address : '';
  endpoint.setPeers([{ id: 2, addresses: { rdma: address } }]);
  await until('it is up', () => isUp);
  const count = (name: string): number => transport.counters()[name] ?? 0;
  const close = (): Promise<void> => transport.close();
  return { thread, endpoint, order, told, count, close, isUp: () => isUp };
}

test('a peer that stands still stops its sender at its credits, and loses nothing', async () => {
  const { endpoint, order, count } = await stage();
  expect(await order({ stallMs: 300 })).toBe('stalled');
  const before = count('messagesOut');
  const frames = 200;
  const frame = new Uint8Array(4_000);
  for (let i = 0; i < frames; i++) expect(endpoint.send(2, 'bulk', [frame])).toBe(true);
  await until('the sender waits', () => count('stalls') > 0);
  for (let i = 0; i < 100; i++) await turn();
  expect(count('messagesOut') - before).toBeLessThanOrEqual(credits);
  await until('all frames are there', async () => {
    const report = await order('count');
    return typeof report === 'object' && 'frames' in report && report.frames === frames;
  });
});

test('what was counted can be read after it is closed', async () => {
  const { close, count } = await stage();
  const before = count('messagesOut');
  expect(before).toBeGreaterThan(0);
  await close();
  expect(count('messagesOut')).toBeGreaterThanOrEqual(before);
});

test('of a thread that ends without a word its peer hears, and nothing is left', async () => {
  const { thread, isUp } = await stage();
  await thread.terminate();
  await until('it is down', () => !isUp());
});

test('a thread that ends while it is told of a message ends nothing else', async () => {
  const { thread, endpoint, order, told, isUp } = await stage();
  await order('never return from a frame');
  const stuck = told();
  endpoint.send(2, 'votes', [new Uint8Array(1)]);
  expect(await stuck).toBe('stalled');
  await thread.terminate();
  await until('it is down', () => !isUp());
});
