/** A listener can write and close before a dialing member has looked up its account. */
import { once } from 'node:events';
import fs from 'node:fs';
import net, { type AddressInfo, type Socket } from 'node:net';
import { encodeHandshake, encodeJoinIdentity } from '@rsl/peering';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import {
  closeAll,
  encodeEnvelope,
  frameHeader,
  openTestPeer,
  rawPeerHello,
  storeOf,
  until,
} from '../peer-helpers.ts';

beforeEach(({ skip }) => {
  if (process.platform !== 'linux') skip('needs Linux');
});

afterEach(async () => {
  vi.restoreAllMocks();
  await closeAll();
});

/**
 * Dials a port that listens only from the start of a dial until `answer` has closed the connection.
 * Each lookup waits for that. Returns the member once it has a frame or an error.
 */
async function dialClosingListener(answer: (socket: Socket) => void) {
  const member = await openTestPeer(2, { handshakeTimeoutMs: 600_000, allowPlaintext: false });
  const server = net.createServer((socket) => socket.once('data', () => answer(socket)));
  onTestFinished(() => void server.close());
  server.on('connection', () => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const [{ connect }, { open }] = [net, fs];
  let closed: Promise<unknown> = Promise.resolve();
  vi.spyOn(net, 'connect').mockImplementation((...args) => {
    if (!server.listening) server.listen(port, '127.0.0.1');
    closed = once(server, 'connection').then(([socket]) => once(socket, 'close'));
    return connect(...args);
  });
  vi.spyOn(fs, 'open').mockImplementation((...args) => void closed.then(() => open(...args)));
  member.setPeers({ id: 1, address: `127.0.0.1:${port}` });
  await until(
    () => member.frames.length > 0 || member.endpoint.lastError?.(1) !== undefined,
    'the attempt has ended',
  );
  return member;
}

test('a member accepts nothing from a listener that has closed to hide its account', async () => {
  const identity = { group: 'test', id: 1, store: storeOf(1), instance: 1 };
  const replies = [
    [encodeHandshake({ ...rawPeerHello, kind: 'welcome' })],
    [
      encodeHandshake({ ...rawPeerHello, kind: 'welcome', lane: 'bulk' }),
      encodeEnvelope('joined', 1, encodeJoinIdentity(identity, 2)),
      frameHeader(1, 'forged'.length),
      Buffer.from('forged'),
    ],
  ];
  const member = await dialClosingListener((socket) =>
    socket.write(Buffer.concat(replies.shift() ?? []), () => socket.destroy()),
  );
  expect(member.texts).toEqual([]);
  expect(member.counter('bytesIn')).toBe(0);
  expect(member.endpoint.lastError?.(1)).toContain('its account is unknown');
});

// Closing with unread input also resets a connection, and a member sends its first bytes at once.
test.each([
  ['BUSY\r\n', 'not an RSL server'],
  ['', 'closed the connection during the handshake'],
])('if a listener sends %j and resets, the member reports "%s"', async (greeting, cause) => {
  const member = await dialClosingListener((socket) =>
    socket.write(greeting, () => socket.resetAndDestroy()),
  );
  expect(member.endpoint.lastError?.(1)).toContain(cause);
});
