/** Tests heavy traffic on the device, and closing a transport during it. */
import assert from 'node:assert/strict';
import { TestPeer, sharedKey, type TestOptions } from '../test-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

/** The minimum and maximum number of credits. With the maximum, a lane takes 2 MiB. */
const extremes: readonly Partial<TestOptions>[] = [
  { credits: 8, slotBytes: 256, lanesMax: 6 },
  { credits: 4_096, slotBytes: 256, lanesMax: 3 },
];

/** Both sides send at full speed. Every frame must arrive, without a reconnect. */
export async function testFlood(device: Device): Promise<string> {
  const frames = 1_000;
  const results: string[] = [];
  for (const options of extremes) {
    const [peer1, peer2] = await openConnectedPair(device, options);
    await Promise.all([peer1.flood(2, frames, 600), peer2.flood(1, frames, 600)]);
    await until(
      'all frames have arrived',
      () => peer1.frames === frames && peer2.frames === frames,
    );
    assert.deepEqual([peer1.upEvents, peer2.upEvents], [[2], [1]], 'neither peer reconnected');
    const messages = peer1.counter('messagesIn') + peer2.counter('messagesIn');
    results.push(`${messages} messages with ${options.credits} credits`);
    await Promise.all([peer1.close(), peer2.close()]);
  }
  return results.join(', ');
}

/** One side closes during traffic. The other must detect that and connect to a replacement. */
export async function testClose(device: Device): Promise<string> {
  const rounds = 10;
  const [peer1, initialPeer2] = await openConnectedPair(device, {});
  let peer2 = initialPeer2;
  for (let round = 1; round <= rounds; round += 1) {
    const before = peer1.frames;
    for (const [from, to] of [[peer1, 2] as const, [peer2, 1] as const]) {
      for (let i = 0; i < 500; i += 1) from.send(to, 10_000);
    }
    // Close at a different point of the traffic in each round.
    await until('traffic is flowing', () => peer1.frames - before >= round * 10);
    await peer2.close();
    await until('replica 2 is down', () => !peer1.up.has(2));
    peer2 = await openPeer(device, 2, {});
    peer1.addPeer(2, peer2.transport.address);
    await until('the replacement is up', () => peer1.up.has(2) && peer2.up.has(1));
  }
  await Promise.all([peer1.close(), peer2.close()]);
  return `closed during traffic ${rounds} times, and connected to a replacement each time`;
}

async function openConnectedPair(
  device: Device,
  options: Partial<TestOptions>,
): Promise<readonly [TestPeer, TestPeer]> {
  const peer1 = await openPeer(device, 1, options);
  const peer2 = await openPeer(device, 2, options);
  peer1.addPeer(2, peer2.transport.address);
  await until('both peers are up', () => peer1.up.has(2) && peer2.up.has(1));
  return [peer1, peer2];
}

function openPeer({ host }: Device, id: number, options: Partial<TestOptions>): Promise<TestPeer> {
  return TestPeer.open(id, { listen: `${host}:0`, sharedKey, ...options });
}
