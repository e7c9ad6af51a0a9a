/** Clients and unidentified connections leave file descriptors for the log and for peers. */
import { EventEmitter } from 'node:events';
import { afterEach, expect, test, vi } from 'vitest';
import { DescriptorBudget, descriptorBudget } from '../src/descriptor-budget.ts';
import {
  closeAllClients,
  connectPair,
  createTestConnector,
  openTestListener,
} from './client-helpers.ts';
import { until } from './peer-helpers.ts';

afterEach(async () => {
  vi.restoreAllMocks();
  await closeAllClients();
});

const createSocket = (fd: number, localPort = 1) =>
  Object.assign(new EventEmitter(), { _handle: { fd }, localPort, destroy: vi.fn<() => void>() });

test.each([
  [128, 64],
  [256, 128],
  [1_024, 768],
  [1_048_576, 1_032_192],
])('with a limit of %i, clients may use the descriptors below %i', (limit, end) => {
  const budget = new DescriptorBudget(() => limit);
  expect([end - 1, end].map((fd) => budget.isInReserve(createSocket(fd)))).toEqual([false, true]);
});

test('a flood displaces itself, but no admitted socket and none on another port', () => {
  const budget = new DescriptorBudget(() => 1_024);
  const [client, member, slowPeer] = [createSocket(1), createSocket(2), createSocket(3, 2)];
  const flood = Array.from({ length: 500 }, (_, i) => createSocket(141 + i));
  for (const socket of [client, member, slowPeer]) budget.track(socket, () => {});
  budget.protect(client);
  budget.protect(member, () => true);
  const countOpen = () => flood.filter(({ destroy }) => destroy.mock.calls.length === 0).length;
  for (const socket of flood.slice(0, -1)) budget.track(socket, () => {});
  expect(countOpen()).toBe(500);
  for (const socket of flood.slice(-1)) budget.track(socket, () => {});
  expect(countOpen()).toBe(127);
  for (const socket of [client, member, slowPeer, flood.at(-1)])
    expect(socket?.destroy).not.toHaveBeenCalled();
});

test('floods on the ports of two threads leave a part of the reserve free', () => {
  const used = new Set(Array.from({ length: 768 }, (_, fd) => fd));
  for (const budget of [new DescriptorBudget(() => 1_024), new DescriptorBudget(() => 1_024)]) {
    for (let i = 0; i < 200; i += 1) {
      let fd = 768;
      while (used.has(fd)) fd += 1;
      used.add(fd);
      budget.track(createSocket(fd), () => used.delete(fd));
    }
  }
  expect(1_024 - used.size).toBeGreaterThanOrEqual(96);
});

test('a listener refuses a client that would take a reserved descriptor', async () => {
  const [listener, connector] = [await openTestListener(), createTestConnector()];
  const isInReserve = vi.spyOn(descriptorBudget, 'isInReserve').mockReturnValue(true);
  const refused = connector.dial(listener.address);
  await until(() => refused.events.length > 0, 'the listener answers');
  expect(refused.error?.message).toContain('its limit on open files');
  expect(listener.counter('refused.too-many-open-files')).toBe(1);
  isInReserve.mockRestore();
  await connectPair(connector, listener);
});

test('the limit is read again if the clock has jumped back, as after a simulation', () => {
  let limit = 256;
  const budget = new DescriptorBudget(() => limit);
  const now = vi.spyOn(performance, 'now').mockReturnValue(1e9);
  expect(budget.limit).toBe(256);
  limit = 512;
  now.mockReturnValue(0);
  expect(budget.limit).toBe(512);
});
