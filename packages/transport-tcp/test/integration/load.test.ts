/** Large volumes, large frames and backpressure between replicas. */
import { crc32 } from 'node:zlib';
import { afterEach, expect, test } from 'vitest';
import {
  type TestPeer,
  openTestPeer,
  closeAll,
  waitUntilConnected,
  joinAsRawPeer,
  type RawClient,
  until,
} from '../peer-helpers.ts';

afterEach(closeAll);

const MiB = 1024 * 1024;

async function openConnectedPair(): Promise<[TestPeer, TestPeer]> {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2);
  peer1.setPeers(peer2);
  await waitUntilConnected(peer1, peer2);
  return [peer1, peer2];
}

// The volume exceeds the kernel's socket buffers, so some sends must be rejected.
test('100,000 small frames arrive in order in both directions, under backpressure', async () => {
  const total = 100_000;
  const limits = { sendQueueBytesMax: 256 * 1024, frameBytesMax: 64 * 1024 };
  const peer1 = await openTestPeer(1, { limits });
  const peer2 = await openTestPeer(2, { limits });
  peer1.setPeers(peer2);
  await waitUntilConnected(peer1, peer2);
  const expected = new Map<TestPeer, number>([
    [peer1, 0],
    [peer2, 0],
  ]);
  const sent = new Map<TestPeer, number>([
    [peer1, 0],
    [peer2, 0],
  ]);
  for (const receiver of [peer1, peer2]) {
    receiver.onFrame = (_, frame) => {
      const number = new DataView(frame.buffer, frame.byteOffset, frame.length).getUint32(0);
      const expectedNumber = expected.get(receiver) ?? 0;
      if (number !== expectedNumber) {
        throw new Error(`expected frame ${expectedNumber}, got ${number}`);
      }
      expected.set(receiver, expectedNumber + 1);
    };
  }
  const refused = new Set<TestPeer>();
  const sendUntilFull = (from: TestPeer, to: number): void => {
    let next = sent.get(from) ?? 0;
    const frame = Buffer.alloc(512);
    for (; next < total; next++) {
      frame.writeUInt32BE(next);
      if (
        !from.endpoint.send(to, 'votes', [
          frame.subarray(0, 4),
          frame.subarray(4, 9 + (next % 503)),
        ])
      ) {
        refused.add(from);
        break;
      }
    }
    sent.set(from, next);
  };
  await until(
    () => {
      sendUntilFull(peer1, 2);
      sendUntilFull(peer2, 1);
      return expected.get(peer1) === total && expected.get(peer2) === total;
    },
    'all frames have arrived',
    100_000,
  );
  expect(refused.size).toBeGreaterThan(0);
  await until(
    () => [...refused].every(({ drains }) => drains > 0),
    'every rejected sender has had a drain',
  );
});

test('8 MiB frames arrive intact, whether sent as one part or as many', async () => {
  const [peer1, peer2] = await openConnectedPair();
  const large = new Uint8Array(8 * MiB).map((_, offset) => (offset * 7 + (offset >> 12)) & 0xff);
  const checksums: number[] = [];
  for (const receiver of [peer1, peer2]) {
    receiver.onFrame = (_, frame) =>
      void checksums.push(frame.length === large.length ? crc32(frame) : -1);
  }
  const parts: Uint8Array[] = [];
  for (
    let offset = 0, size = 1;
    offset < large.length;
    offset += size, size = (size * 2) % 100_003
  ) {
    parts.push(large.subarray(offset, offset + size));
  }
  let sent = 0;
  for (const frame of [[large], parts, [large]]) {
    for (const [from, to] of [
      [peer1, peer2],
      [peer2, peer1],
    ] as const) {
      await until(() => from.endpoint.send(to.id, 'bulk', frame), 'the send queue has space');
      sent += 1;
    }
  }
  await until(() => checksums.length === sent, 'all frames have arrived');
  expect(new Set(checksums)).toEqual(new Set([crc32(large)]));
});

/** Joins as a raw peer that reads from its bulk lane only when the test does so. */
async function joinAsSlowPeer(peer: TestPeer): Promise<{ votes: RawClient; bulk: RawClient }> {
  const link = await joinAsRawPeer(peer, { frameBytesMax: 8 * MiB });
  link.bulk.socket.removeAllListeners('data').pause();
  return link;
}

test('a slow receiver causes rejected sends and a later drain, in bounded memory', async () => {
  const limits = { frameBytesMax: 8 * MiB, sendQueueBytesMax: 16 * MiB };
  const peer1 = await openTestPeer(1, { deadAfterMs: 60_000, pingIntervalMs: 60_000, limits });
  const { bulk } = await joinAsSlowPeer(peer1);
  const before = process.memoryUsage().arrayBuffers;
  // Send until the queue stays full. Parts of 1 KiB are copied, so any excess would show in memory.
  const frame = new Uint8Array(1_024);
  let refused = 0;
  while (refused < 2_000) {
    if (peer1.endpoint.send(9, 'bulk', [frame])) refused = 0;
    else refused += 1;
    if (refused > 0) await new Promise((resolve) => setImmediate(resolve));
    expect(peer1.endpoint.queuedBytes(9)).toBeLessThanOrEqual(16 * MiB);
  }
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(24 * MiB);
  expect(peer1.endpoint.queuedBytes(9)).toBeGreaterThan(15 * MiB);
  expect(peer1.drains).toBe(0);
  // The other lane is unaffected.
  expect(peer1.endpoint.send(9, 'votes', [frame])).toBe(true);

  bulk.socket.resume();
  await until(() => peer1.drains === 1, 'drain is emitted');
  expect(peer1.endpoint.queuedBytes(9)).toBeLessThanOrEqual(8 * MiB);
  expect(peer1.endpoint.send(9, 'bulk', [frame])).toBe(true);
});

test('a peer that reads slowly does not time out', async () => {
  const limits = { sendQueueBytesMax: 12 * MiB };
  const peer1 = await openTestPeer(1, { deadAfterMs: 1_000, pingIntervalMs: 100, limits });
  const { votes, bulk } = await joinAsSlowPeer(peer1);
  while (peer1.endpoint.send(9, 'bulk', [new Uint8Array(100_000)]));
  // The peer sends nothing on the bulk lane. That it consumes our bytes proves that it is alive.
  const ping = Buffer.from([4, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0]);
  const startedMs = performance.now();
  const readTimer = setInterval(() => {
    votes.socket.write(ping);
    bulk.socket.read();
  }, 10);
  await until(() => peer1.endpoint.queuedBytes(9) === 0 || !peer1.up.has(9), 'the queue is empty');
  clearInterval(readTimer);
  expect(peer1.peerEvents).toEqual(['up 9']);
  expect(performance.now() - startedMs).toBeGreaterThan(1_200);
});

test('a peer that reads nothing times out, even with frames queued for it', async () => {
  const peer1 = await openTestPeer(1, { deadAfterMs: 400, pingIntervalMs: 100 });
  const { votes } = await joinAsSlowPeer(peer1);
  while (peer1.endpoint.send(9, 'bulk', [new Uint8Array(100_000)]));
  const ping = Buffer.from([4, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0]);
  const pingTimer = setInterval(() => votes.socket.write(ping), 50);
  await until(() => !peer1.up.has(9), 'peer 9 is down');
  clearInterval(pingTimer);
  expect(peer1.logLines.at(-1)?.fields['reason']).toBe('silent for 400 ms');
  expect(peer1.endpoint.queuedBytes(9)).toBe(0);
});

test("the sender rejects a frame above the receiver's size limit", async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2, { limits: { frameBytesMax: 1_000 } });
  peer1.setPeers(peer2);
  await waitUntilConnected(peer1, peer2);
  expect(peer1.endpoint.send(2, 'votes', [new Uint8Array(1_001)])).toBe(false);
  expect(peer1.endpoint.send(2, 'votes', [new Uint8Array(1_000)])).toBe(true);
  await until(() => peer2.frames.length === 1, 'the smaller frame has arrived');
  expect(peer1.peerEvents).toEqual(['up 2']);
});
