import { beforeEach, expect, test } from 'vitest';
import type { RdmaOptions } from '../src/index.ts';
import { type FakeDevice, loadFakeDevice, buildFakeVerbs } from './fake-verbs.ts';
import { TestPeer, sharedKey } from './test-peer.ts';
import { SequencedPeer } from './sequenced-peer.ts';
import { until } from './until.ts';

let device: FakeDevice;
let options: RdmaOptions;
const opened: TestPeer[] = [];

// Not beforeAll: that would compile even on a machine where these tests are skipped.
beforeEach(() => {
  device ??= loadFakeDevice();
  const libraryFolder = buildFakeVerbs();
  options = { listen: '127.0.0.1:0', sharedKey, libraryFolder, reconnectDelayMsMin: 5 };
  return async () => {
    await Promise.all(opened.splice(0).map((member) => member.close()));
    device.restore();
  };
});

async function talkers(): Promise<readonly [SequencedPeer, SequencedPeer]> {
  const one = await SequencedPeer.open(1, options);
  const two = await SequencedPeer.open(2, options);
  opened.push(one.peer, two.peer);
  one.peer.addPeer(2, two.peer.transport.address);
  two.peer.addPeer(1, one.peer.transport.address);
  await until('both are up', () => one.isConnectedTo(2) && two.isConnectedTo(1));
  return [one, two];
}

test('peers of a device that was removed go down once, and are back with it', async () => {
  const [one, two] = await talkers();
  for (const round of [1, 2, 3]) {
    one.send(2, 200);
    two.send(1, 200);
    device.remove();
    await until('both are down', () => !one.isConnectedTo(2) && !two.isConnectedTo(1));
    expect(one.peer.lastDownReason(2)).toMatch(/the device was removed/);
    await until('it is looked for', () => one.peer.hasLogged('there is no RDMA device yet'));
    device.restore();
    await until('both are up again', () => one.isConnectedTo(2) && two.isConnectedTo(1));
    one.send(2, 200);
    two.send(1, 200);
    await until('frames go on', () => one.hasReceivedLastFrom(two) && two.hasReceivedLastFrom(one));
    for (const talker of [one, two]) {
      const { peer } = talker;
      expect(peer.upEvents.length, 'up once for each time').toBe(round + 1);
      expect(peer.downEvents.length, 'down once for each time').toBe(round);
      talker.assertReceivedInOrder();
      expect(peer.counter('deviceRemovals')).toBe(round);
      expect(peer.counter('deviceReturns')).toBe(round);
    }
  }
});

test('what was counted stays counted when the device has changed', async () => {
  const [one, two] = await talkers();
  const before = one.peer.counter('messagesOut');
  device.remove();
  await until('both are down', () => !one.isConnectedTo(2) && !two.isConnectedTo(1));
  expect(one.peer.counter('messagesOut')).toBeGreaterThanOrEqual(before);
  device.restore();
  await until('both are up again', () => one.isConnectedTo(2) && two.isConnectedTo(1));
  expect(one.peer.counter('messagesOut')).toBeGreaterThan(before);
});

test('whoever dials while there is none comes up when there is one', async () => {
  const one = await TestPeer.open(1, options);
  const two = await TestPeer.open(2, options);
  opened.push(one, two);
  device.remove();
  await until('it is known', () => one.counter('deviceRemovals') === 1);
  one.addPeer(2, two.transport.address);
  await until('a dial has failed', () => one.hasLogged('could not connect'));
  expect(one.logLines.map(({ fields }) => fields['why'])).toContain('there is no RDMA device');
  device.restore();
  await until('both are up', () => one.up.has(2) && two.up.has(1));
});

test('it may be removed while a transport closes, or closed while there is none', async () => {
  const [one, two] = await talkers();
  one.send(2, 200);
  const closing = one.peer.close();
  device.remove();
  await closing;
  await until('the other one is down', () => !two.isConnectedTo(1));
  await two.peer.close();
});
