/** A peer on a worker thread that stalls or is terminated. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { withInternalOptions } from '@rsl/core/internal';
import { afterEach, expect, test } from 'vitest';
import { until } from '../until.ts';
import { rdma, type RdmaOptions } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';
import type { PeerThreadRequest, PeerThreadResponse } from '../fixtures/peer-thread.ts';

const credits = 16;
const opened: { close(): Promise<unknown> }[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((resource) => resource.close()));
});

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Connects replica 1 on this thread to replica 2 on a worker thread. */
async function setUp() {
  const options: RdmaOptions = withInternalOptions({
    listen: '127.0.0.1:0',
    sharedKey: 'known to all members',
    libraryFolder: buildFakeVerbs(),
    credits,
  });
  const thread = new Worker(new URL('../fixtures/peer-thread.ts', import.meta.url), {
    workerData: options,
  });
  opened.push({ close: () => thread.terminate() });
  const nextResponse = async (): Promise<PeerThreadResponse> => {
    const [response] = (await once(thread, 'message')) as [PeerThreadResponse];
    return response;
  };
  const request = (message: PeerThreadRequest): Promise<PeerThreadResponse> => {
    thread.postMessage(message);
    return nextResponse();
  };
  const started = await nextResponse();
  const transport = await rdma(options).open(createPortContext());
  opened.push(transport);
  let isUp = false;
  const local = { group: 'test', id: 1, store: '0000000000000001', instance: 1 };
  const endpoint = transport.open(local, {
    frame: () => {},
    peer: (_, up) => {
      isUp = up;
    },
    drain: () => {},
  });
  const address = typeof started === 'object' && 'address' in started ? started.address : '';
  endpoint.setPeers([{ id: 2, addresses: { rdma: address } }]);
  await until('replica 2 is up', () => isUp);
  const count = (name: string): number => transport.counters()[name] ?? 0;
  const close = (): Promise<void> => transport.close();
  return { thread, endpoint, request, nextResponse, count, close, isUp: () => isUp };
}

test('a sender stops at its credit limit if the receiver stalls, and loses no frames', async () => {
  const { endpoint, request, count } = await setUp();
  expect(await request({ stallMs: 300 })).toBe('stalled');
  const before = count('messagesOut');
  const frames = 200;
  const frame = new Uint8Array(4_000);
  // The bulk lane is paced, so it would stop before the credits run out.
  for (let i = 0; i < frames; i++) expect(endpoint.send(2, 'votes', [frame])).toBe(true);
  await until('the sender is out of credits', () => count('stalls') > 0);
  for (let i = 0; i < 100; i++) await nextTurn();
  expect(count('messagesOut') - before).toBeLessThanOrEqual(credits);
  await until('all frames have arrived', async () => {
    const response = await request('count');
    return typeof response === 'object' && 'frames' in response && response.frames === frames;
  });
});

test('counters remain readable after the transport is closed', async () => {
  const { close, count } = await setUp();
  const before = count('messagesOut');
  expect(before).toBeGreaterThan(0);
  await close();
  expect(count('messagesOut')).toBeGreaterThanOrEqual(before);
});

test('a peer goes down when its thread is terminated', async () => {
  const { thread, isUp } = await setUp();
  await thread.terminate();
  await until('replica 2 is down', () => !isUp());
});

test('terminating a thread inside its frame handler does not crash the process', async () => {
  const { thread, endpoint, request, nextResponse, isUp } = await setUp();
  await request('hang-on-next-frame');
  const stuck = nextResponse();
  endpoint.send(2, 'votes', [new Uint8Array(1)]);
  expect(await stuck).toBe('stalled');
  await thread.terminate();
  await until('replica 2 is down', () => !isUp());
});
