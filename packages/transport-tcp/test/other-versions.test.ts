/** A peer or client that cannot be served learns both versions, and so does the other side. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { decodeHandshake, encodeHandshake } from '@rsl/peering/src/connection/handshake.ts';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { encodeClientHello } from '../src/client-handshake.ts';
import * as clients from './client-helpers.ts';
import { closeAll, openTestPeer, rawPeerHello, until } from './peer-helpers.ts';

afterEach(async () => {
  await clients.closeAllClients();
  await closeAll();
});

async function answerWith(reply: Uint8Array): Promise<string> {
  const raw = await clients.RawServer.open();
  onTestFinished(() => raw.close());
  raw.server.on('connection', (socket) => socket.once('data', () => socket.write(reply)));
  return raw.address;
}

async function replyTo(hello: Uint8Array, address: string): Promise<Buffer> {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.write(hello);
  return (await once(socket, 'data'))[0] as Buffer;
}

const clientHelloOf = (otherVersion: number) =>
  encodeClientHello({ frameBytesMax: 1_000, otherVersion });

test('a replica tells a peer its version, and logs both', async () => {
  const peer = await openTestPeer(1);
  const hello = encodeHandshake({ ...rawPeerHello, versionMin: 2, versionMax: 3 });
  const reply = decodeHandshake(await replyTo(hello, peer.address));
  expect(reply).toMatchObject({ kind: 'refusal', reason: 1, versionMin: 1, versionMax: 1 });
  expect(peer.logLines.map(({ message }) => message)).toContainEqual(
    expect.stringContaining('version 2 to 3, but this replica has 1; upgrade RSL on this replica'),
  );
});

test.each(['refusal', 'welcome'] as const)('a %s of another version names both', async (kind) => {
  const reply = { ...rawPeerHello, kind, reason: 1, versionMin: 0, versionMax: 0 };
  const peer = await openTestPeer(1);
  peer.setPeers({ id: 2, address: await answerWith(encodeHandshake(reply)) });
  await until(() => peer.endpoint.lastError?.(2) !== undefined, 'the dial has failed');
  const text = 'the peer has protocol version 0, but this replica has 1; upgrade RSL on the peer';
  expect(peer.endpoint.lastError?.(2)).toContain(text);
});

test('a replica tells a client of another handshake version its own', async () => {
  const { address } = await clients.openTestListener();
  expect((await replyTo(clientHelloOf(2), address))[4]).toBe(1);
});

test('a client names both versions of the handshake', async () => {
  const client = clients.createTestConnector().dial(await answerWith(clientHelloOf(2)));
  await until(() => client.isClosed, 'the attempt has failed');
  const message = expect.stringContaining(
    'version 2, but this client has 1; upgrade RSL on the cl',
  );
  expect(client.error).toMatchObject({ reason: 'incompatible', message });
});
