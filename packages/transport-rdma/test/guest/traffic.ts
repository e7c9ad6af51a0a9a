import assert from 'node:assert/strict';
import type { RdmaOptions } from '../../src/index.ts';
import { TestPeer, sharedKey } from '../test-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

/** The smallest and the largest that options allow; a lane of the second has 2 MiB. */
const extremes: readonly Partial<RdmaOptions>[] = [
  { credits: 8, slotBytes: 256, lanesMax: 6 },
  { credits: 4_096, slotBytes: 256, lanesMax: 3 },
];

/** Both sides send as fast as they can: no completion is lost, and no message without a slot. */
export async function testFlood(device: Device): Promise<string> {
  const frames = 1_000;
  const seen: string[] = [];
  for (const options of extremes) {
    const [one, two] = await connected(device, options);
    await Promise.all([one.flood(2, frames, 600), two.flood(1, frames, 600)]);
    await until('all have arrived', () => one.frames === frames && two.frames === frames);
    assert.deepEqual([one.upEvents, two.upEvents], [[2], [1]], 'no connection has broken');
    const messages = one.counter('messagesIn') + two.counter('messagesIn');
    seen.push(`${messages} messages with ${options.credits} credits`);
    await Promise.all([one.close(), two.close()]);
  }
  return seen.join(', ');
}

/** Whoever closes in the middle of traffic is gone for the other one, who serves on. */
export async function testClose(device: Device): Promise<string> {
  const rounds = 10;
  const [one, first] = await connected(device, {});
  let two = first;
  for (let round = 1; round <= rounds; round += 1) {
    const before = one.frames;
    for (const [from, to] of [[one, 2] as const, [two, 1] as const]) {
      for (let i = 0; i < 500; i += 1) from.send(to, 10_000);
    }
    // In another moment of the traffic each time.
    await until('it is under way', () => one.frames - before >= round * 10);
    await two.close();
    await until('the other one has noticed', () => !one.up.has(2));
    two = await memberAt(device, 2, {});
    one.addPeer(2, two.transport.address);
    await until('its successor is up', () => one.up.has(2) && two.up.has(1));
  }
  await Promise.all([one.close(), two.close()]);
  return `${rounds} times, and ${rounds} times its successor came up`;
}

async function connected(
  device: Device,
  options: Partial<RdmaOptions>,
): Promise<readonly [TestPeer, TestPeer]> {
  const one = await memberAt(device, 1, options);
  const two = await memberAt(device, 2, options);
  one.addPeer(2, two.transport.address);
  await until('both are up', () => one.up.has(2) && two.up.has(1));
  return [one, two];
}

function memberAt({ host }: Device, id: number, options: Partial<RdmaOptions>): Promise<TestPeer> {
  return TestPeer.open(id, { listen: `${host}:0`, sharedKey, ...options });
}
