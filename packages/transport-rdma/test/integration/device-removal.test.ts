/** Losing and regaining the device under a running transport, with the fake verbs. */
import { beforeEach, expect, test } from 'vitest';
import { type FakeDevice, loadFakeDevice, buildFakeVerbs } from '../fake-verbs.ts';
import { TestPeer, sharedKey, type TestOptions } from '../test-peer.ts';
import { SequencedPeer } from '../sequenced-peer.ts';
import { until } from '../until.ts';

let device: FakeDevice;
let options: TestOptions;
const opened: TestPeer[] = [];

// Not beforeAll: that would compile even on a machine where these tests are skipped.
beforeEach(() => {
  device ??= loadFakeDevice();
  const libraryFolder = buildFakeVerbs();
  options = { listen: '127.0.0.1:0', sharedKey, libraryFolder, reconnectDelayMsMin: 5 };
  return async () => {
    await Promise.all(opened.splice(0).map((peer) => peer.close()));
    device.restore();
  };
});

async function openConnectedPair(): Promise<readonly [SequencedPeer, SequencedPeer]> {
  const peer1 = await SequencedPeer.open(1, options);
  const peer2 = await SequencedPeer.open(2, options);
  opened.push(peer1.peer, peer2.peer);
  peer1.peer.addPeer(2, peer2.peer.transport.address);
  peer2.peer.addPeer(1, peer1.peer.transport.address);
  await until('both peers are up', () => peer1.isConnectedTo(2) && peer2.isConnectedTo(1));
  return [peer1, peer2];
}

test('peers go down once when the device is removed, and come up when it returns', async () => {
  const [peer1, peer2] = await openConnectedPair();
  for (const round of [1, 2, 3]) {
    peer1.send(2, 200);
    peer2.send(1, 200);
    device.remove();
    await until('both peers are down', () => !peer1.isConnectedTo(2) && !peer2.isConnectedTo(1));
    expect(peer1.peer.lastDownReason(2)).toMatch(/the device was removed/);
    await until('a retry has failed', () => peer1.peer.hasLogged('there is no RDMA device yet'));
    device.restore();
    await until('both peers are up again', () => peer1.isConnectedTo(2) && peer2.isConnectedTo(1));
    peer1.send(2, 200);
    peer2.send(1, 200);
    await until(
      'the last frames have arrived',
      () => peer1.hasReceivedLastFrom(peer2) && peer2.hasReceivedLastFrom(peer1),
    );
    for (const side of [peer1, peer2]) {
      const { peer } = side;
      expect(peer.upEvents.length, 'one up event per connection').toBe(round + 1);
      expect(peer.downEvents.length, 'one down event per removal').toBe(round);
      side.assertReceivedInOrder();
      expect(peer.counter('deviceRemovals')).toBe(round);
      expect(peer.counter('deviceReturns')).toBe(round);
    }
  }
});

test.each([
  ['a bond fails over', 'failOverBond', 'the address has moved to another device'],
  ['the address moves without an event', 'moveAddress', 'the address has moved to another device'],
  ['a completion queue fails', 'failQueues', 'the device or its completion queue has failed'],
  ['polling fails', 'failPolling', 'the device or its completion queue has failed'],
  ['the device fails', 'fail', 'the device or its completion queue has failed'],
] as const)('peers reconnect after %s', async (_, fault, reason) => {
  const [peer1, peer2] = await openConnectedPair();
  peer1.send(2, 200);
  peer2.send(1, 200);
  device[fault]();
  // Both transports share the device's events, so one of them reads those of the other.
  await until('both listen again', () => opened.every((peer) => peer.counter('deviceReturns') > 0));
  await until('both peers are up again', () => peer1.isConnectedTo(2) && peer2.isConnectedTo(1));
  peer1.send(2, 1);
  peer2.send(1, 1);
  await until(
    'the last frames have arrived',
    () => peer1.hasReceivedLastFrom(peer2) && peer2.hasReceivedLastFrom(peer1),
  );
  for (const side of [peer1, peer2]) {
    side.assertReceivedInOrder();
    const losses = side.peer.logLines.filter(({ message }) => message.startsWith('lost the RDMA'));
    expect(losses.map(({ fields }) => fields['reason'])).toEqual([reason]);
    expect(side.peer.counter('deviceRemovals')).toBe(1);
  }
});

test('connections get the traffic class, or else the default of the port', async () => {
  for (const trafficClass of [106, 0, undefined]) {
    options = { ...options, trafficClass } as TestOptions;
    await openConnectedPair();
    expect(device.trafficClass()).toBe(trafficClass ?? -1);
    await Promise.all(opened.splice(0).map((peer) => peer.close()));
  }
});

test('counters survive the removal and return of the device', async () => {
  const [peer1, peer2] = await openConnectedPair();
  const before = peer1.peer.counter('messagesOut');
  device.remove();
  await until('both peers are down', () => !peer1.isConnectedTo(2) && !peer2.isConnectedTo(1));
  expect(peer1.peer.counter('messagesOut')).toBeGreaterThanOrEqual(before);
  device.restore();
  await until('both peers are up again', () => peer1.isConnectedTo(2) && peer2.isConnectedTo(1));
  expect(peer1.peer.counter('messagesOut')).toBeGreaterThan(before);
});

test('a peer that is added while the device is missing comes up when it returns', async () => {
  const peer1 = await TestPeer.open(1, options);
  const peer2 = await TestPeer.open(2, options);
  opened.push(peer1, peer2);
  device.remove();
  await until('the removal is detected', () => peer1.counter('deviceRemovals') === 1);
  peer1.addPeer(2, peer2.transport.address);
  await until('a dial has failed', () => peer1.hasLogged('could not connect'));
  expect(peer1.logLines.map(({ fields }) => fields['reason'])).toContain(
    'cannot connect (there is no RDMA device)',
  );
  device.restore();
  await until('both peers are up', () => peer1.up.has(2) && peer2.up.has(1));
});

test('a transport can be closed during or after the removal of its device', async () => {
  const [peer1, peer2] = await openConnectedPair();
  peer1.send(2, 200);
  const closing = peer1.peer.close();
  device.remove();
  await closing;
  await until('peer 1 is down', () => !peer2.isConnectedTo(1));
  await peer2.peer.close();
});
