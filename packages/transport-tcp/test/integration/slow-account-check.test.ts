/** Connections that arrive while an account is being looked up must not displace that caller. */
import { once } from 'node:events';
import fs from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { descriptorBudget } from '../../src/descriptor-budget.ts';
import { screenedStreamsMin } from '../../src/protocol-detector.ts';
import {
  closeAllClients,
  createTestConnector,
  ManualClock,
  openTestListener,
  rawClientHello,
  RawServer,
} from '../client-helpers.ts';
import { closeAll, openTestPeer, RawClient, until, waitUntilConnected } from '../peer-helpers.ts';

const patient = { handshakeTimeoutMs: 600_000, allowPlaintext: false };

beforeEach(({ skip }) => {
  if (process.platform !== 'linux') skip('needs Linux');
});

afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all([closeAll(), closeAllClients()]);
});

/** Stalls every lookup of an account until `release` is called. */
function holdLookups() {
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const { open } = fs;
  const spy = vi.spyOn(fs, 'open').mockImplementation((...args) => {
    void promise.then(() => open(...args));
  });
  onTestFinished(() => release());
  return { release, untilHeld: () => until(() => spy.mock.calls.length > 0, 'a lookup has begun') };
}

interface Port {
  readonly address: string;
  counter(name: string): number;
}

/** Opens `count` connections that send `input`, and waits until the port has accepted them. */
async function flood(port: Port, count: number, input: string | Uint8Array) {
  const accepts = port.counter('accepts') + count;
  const clients = [];
  for (let i = 0; i < count; i++) {
    const client = new RawClient(port.address);
    clients.push(client);
    client.socket.write(input);
    await once(client.socket, 'connect');
  }
  await until(() => port.counter('accepts') >= accepts, 'the flood has been accepted');
  return clients;
}

test.each([
  ['silent', ''],
  ['partial', 'RSLT'],
])('a peer outlasts the %s hellos that arrive during its check', async (_, input) => {
  const host = await openTestPeer(1, patient);
  const lookups = holdLookups();
  const peer = new RawClient(host.address);
  peer.sendHello();
  await lookups.untilHeld();
  await flood(host, 200, input);
  lookups.release();
  await peer.waitForWelcome();
});

test('connections whose checks end together do not evict each other unread', async () => {
  const host = await openTestPeer(1, patient);
  const lookups = holdLookups();
  await flood(host, 1, 'RSLT');
  await lookups.untilHeld();
  const peer = new RawClient(host.address);
  peer.sendHello();
  await until(() => host.counter('accepts') === 2, 'the peer has been accepted');
  await flood(host, 200, 'RSLT');
  lookups.release();
  await peer.waitForWelcome();
});

test("a member's connection outlasts a flood while the member checks the listener", async () => {
  const [host, member] = [await openTestPeer(1, patient), await openTestPeer(2, patient)];
  const lookups = holdLookups();
  member.setPeers(host);
  await lookups.untilHeld();
  await until(() => host.counter('accepts') === 1, 'the member has been accepted');
  await flood(host, 200, '');
  lookups.release();
  await waitUntilConnected(host, member);
  // The member has opened its two connections only once.
  expect(host.counter('accepts')).toBe(202);
});

test('a member sends only the name of its protocol until it has checked the listener', async () => {
  const server = await RawServer.open();
  onTestFinished(() => server.close());
  const member = await openTestPeer(2, patient);
  const lookups = holdLookups();
  member.setPeers({ id: 1, address: server.address });
  await until(() => server.chunks.length > 0, 'the first bytes have arrived');
  await member.transport.close();
  await until(() => server.sockets.every(({ closed }) => closed), 'all bytes have arrived');
  lookups.release();
  expect(String(Buffer.concat(server.chunks))).toBe('RSLT');
});

test.each([
  ['fill the port', 2, Infinity],
  ['use up the file descriptors', 1_024, 128],
])('a client outlasts connections that %s during its check', async (_, connectionsMax, limit) => {
  const server = await openTestListener({ ...patient, connectionsMax });
  vi.spyOn(descriptorBudget, 'limit', 'get').mockReturnValue(limit);
  // The flood runs in this process, so its sockets would push the client's into the reserve.
  vi.spyOn(descriptorBudget, 'isInReserve').mockReturnValue(false);
  const lookups = holdLookups();
  const client = createTestConnector({ handshakeTimeoutMs: 600_000 }).dial(server.address);
  await lookups.untilHeld();
  const stalled = await flood(server, 100, '');
  await until(() => stalled.some(({ closed }) => closed), 'the flood is evicted');
  lookups.release();
  await until(() => client.events.length > 0, 'the attempt has ended');
  expect(client.events).toEqual(['open']);
});

test('the connections that await a check are limited in number and in time', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ connectionsMax: 200, clock });
  holdLookups();
  const clients = await flood(server, screenedStreamsMin + 3, rawClientHello);
  const countClosed = (): number => clients.filter(({ closed }) => closed).length;
  await until(() => countClosed() === 3, 'the surplus is closed');
  expect(server.counter('refused.too-many-handshakes')).toBe(3);
  expect(clients[0]?.closed).toBe(false);
  await until(() => {
    clock.advance(100);
    return countClosed() === clients.length;
  }, 'the others have timed out');
  expect(server.counter('handshakesTimedOut')).toBe(screenedStreamsMin);
});
