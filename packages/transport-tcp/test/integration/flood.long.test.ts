/** A flood of connections or join requests must not exhaust memory or keep members out. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { guestFrameBytesMax } from '@rsl/core/protocol';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { encodeJoin } from '@rsl/peering';
import {
  openTestPeer,
  closeAll,
  encodeEnvelope,
  frameHeader,
  joinAsRawPeer,
  storeOf,
  openRawLink,
  RawClient,
  until,
  waitUntilConnected,
} from '../peer-helpers.ts';

afterEach(closeAll);

const rawIdentity = { id: 9, store: storeOf(9), instance: 99 };

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function measureMemory(): { readonly heapUsed: number; readonly arrayBuffers: number } {
  collectGarbage();
  collectGarbage(); // The first collection may still be freeing buffers.
  return process.memoryUsage();
}

// This test runs first, so that no other test's garbage is freed during the measurement.
test('a guest that stalls in its largest frames and reads nothing retains a few KiB', async () => {
  const timeouts = { handshakeTimeoutMs: 600_000, deadAfterMs: 600_000, pingIntervalMs: 600_000 };
  const host = await openTestPeer(1, timeouts);
  host.listOnly();
  const guests = 120;
  const partialFrame = Buffer.concat([
    frameHeader(1, guestFrameBytesMax),
    Buffer.alloc(guestFrameBytesMax - 1),
  ]);
  const before = measureMemory();
  for (let id = 100; id < 100 + guests; id++) {
    const { votes, bulk } = await openRawLink(host.address, { processId: storeOf(id) });
    votes.sendJoin({ id });
    await votes.waitForEnvelope('joined', 1);
    votes.socket.write(encodeEnvelope('opened', 1));
    await until(() => host.up.has(id), 'the guest is up');
    const bytesIn = host.counter('bytesIn') + 2 * partialFrame.length;
    for (const { socket } of [votes, bulk]) socket.pause().write(partialFrame);
    await until(() => host.counter('bytesIn') === bytesIn, 'the bytes have arrived');
  }
  const after = measureMemory();
  expect(host.up.size).toBe(guests);
  const perConnection = (name: keyof typeof after) => (after[name] - before[name]) / (2 * guests);
  // Each connection holds a partial frame, so a lower value would be an error of measurement.
  expect(perConnection('arrayBuffers')).toBeGreaterThan(guestFrameBytesMax);
  expect(perConnection('arrayBuffers')).toBeLessThan(6 * 1024);
  // This includes the attacker's end of the connection.
  expect(perConnection('heapUsed')).toBeLessThan(20 * 1024);
});

test('closes the link of a member that sends joins but never reads the replies', async () => {
  // Each join causes a 10-byte refusal, which the transport must not queue without limit.
  const peer = await openTestPeer(1, {
    deadAfterMs: 60_000,
    pingIntervalMs: 60_000,
    handshakeTimeoutMs: 60_000,
  });
  const { votes } = await joinAsRawPeer(peer);
  votes.socket.pause();
  const join = encodeEnvelope('join', 1, encodeJoin({ ...rawIdentity, group: 'none' }, 1));
  const joins = Buffer.concat(Array.from({ length: 20_000 }, () => join));
  let number = 3;
  const closed = once(votes.socket, 'close');
  while (!votes.closed && peer.counter('invalid.join') === 0) {
    for (let offset = 0; offset < joins.length; offset += join.length, number += 2) {
      joins.writeUIntLE(number, offset + 5, 3);
    }
    const written = new Promise((resolve) => votes.socket.write(joins, resolve));
    await Promise.race([written, closed]);
    expect(number).toBeLessThan(2_400_000);
  }
  expect(peer.counter('invalid.join')).toBe(1);
});

test('a member restarts and reconnects during a flood at every stage', async () => {
  const host = await openTestPeer(1);
  host.endpoint.setPeers([{ id: 2, addresses: {} }]); // Only the member can dial.
  let isFlooding = true;
  let count = 0;
  const attack = (stage: number): void => {
    if (!isFlooding) return;
    const client = new RawClient(host.address);
    const hello = client.helloBytes({ processId: storeOf(1_000 + count++) });
    client.socket.write(hello.subarray(0, [0, 20, hello.length][stage]));
    client.socket.once('close', () => attack(stage));
  };
  // More connections than each stage has room for, so that they evict each other continuously.
  for (const [stage, size] of [70, 70, 288].entries()) for (let i = 0; i < size; i++) attack(stage);
  try {
    await until(() => host.counter('evicted.too-many-connections') > 100, 'the host is full');
    for (let run = 0; run < 3; run++) {
      const member = await openTestPeer(2);
      member.setPeers(host);
      await waitUntilConnected(host, member);
      const evicted = host.counter('evicted.too-many-connections');
      await until(
        () => host.counter('evicted.too-many-connections') > evicted + 256,
        'the flood goes on',
      );
      expect(member.peerEvents).toEqual(['up 1']);
      await member.transport.close();
      await until(() => !host.up.has(2), 'the member is down');
    }
  } finally {
    isFlooding = false;
  }
  expect(host.counter('refused.too-many-connections')).toBe(0);
});

test('a member connects during a flood from another account, which is refused', async ({
  skip,
}) => {
  if (process.platform !== 'linux' || process.geteuid?.() !== 0) skip('needs root on Linux');
  const host = await openTestPeer(1);
  host.endpoint.setPeers([{ id: 2, addresses: {} }]); // Only the member can dial.
  const code = `
    process.setuid(65534);
    const attack = (input) =>
      net.connect(${host.address.split(':')[1]}, '127.0.0.1')
        .on('error', () => {}).on('close', () => attack(input)).resume().write(input);
    for (let i = 0; i < 100; i++) for (const input of ['', 'RSLT']) attack(input);
    process.stdin.resume().on('end', () => process.exit());`;
  const attacker = spawn(process.execPath, ['-e', code], { env: {} });
  onTestFinished(() => void attacker.kill());
  const countEvicted = (): number => host.counter('refused.too-many-handshakes');
  await until(() => countEvicted() > 100, 'the host is full');
  const member = await openTestPeer(2);
  member.setPeers(host);
  await waitUntilConnected(host, member);
  const evicted = countEvicted();
  await until(() => countEvicted() > evicted + 100, 'the flood goes on');
  expect(host.counter('refused.other-account')).toBeGreaterThan(0);
  // An attacker that passed the check would overflow the pending handshakes.
  expect(host.counter('evicted.too-many-handshakes')).toBe(0);
});
