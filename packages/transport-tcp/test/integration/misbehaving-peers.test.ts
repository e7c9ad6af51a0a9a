/** How the transport handles peers that violate the protocol, stall or flood it. */
import { frameError } from '@rsl/core/protocol';
import { afterEach, expect, test } from 'vitest';
import { encodeHandshake, envelopeBytes, refusalReasons, writeEnvelope } from '@rsl/peering';
import { ManualClock } from '../client-helpers.ts';
import {
  openTestPeer,
  closeAll,
  waitUntilConnected,
  encodeEnvelope,
  joinAsRawPeer,
  RawClient,
  openOnSameTransport,
  storeOf,
  rawPeerHello,
  openRawLink,
  startFakeProcess,
  until,
} from '../peer-helpers.ts';

afterEach(closeAll);

const envelopeHeader = (type: number, length: number, channel = 1): Buffer => {
  const bytes = Buffer.alloc(envelopeBytes);
  writeEnvelope(bytes, 0, type, channel, length);
  return bytes;
};

test('closes and counts connections that send garbage, and logs only once', async () => {
  const peer1 = await openTestPeer(1);
  for (let i = 1; i <= 5; i++) {
    const rawClient = new RawClient(peer1.address);
    rawClient.socket.write('GET / HTTP/1.1\r\n');
    await until(() => rawClient.closed, 'the socket is closed');
    expect(rawClient.received.length).toBe(0);
    expect(peer1.counter('invalid.handshake')).toBe(i);
  }
  const warnings = peer1.logLines.filter(({ level }) => level === 'warn');
  expect(warnings.length).toBe(1);
  expect(warnings[0]?.fields['code']).toBe('RSL_FRAME_INVALID');
});

test('closes a connection that sends no complete hello within the timeout', async () => {
  const peer1 = await openTestPeer(1, { handshakeTimeoutMs: 100 });
  const silent = new RawClient(peer1.address);
  const partial = new RawClient(peer1.address);
  partial.socket.write(encodeHandshake(rawPeerHello).subarray(0, 30));
  await until(() => silent.closed && partial.closed, 'both sockets are closed');
  expect(peer1.counter('handshakesTimedOut')).toBe(2);
});

test('closes a votes lane if no bulk lane follows within the handshake timeout', async () => {
  const peer1 = await openTestPeer(1, { handshakeTimeoutMs: 100 });
  const rawClient = new RawClient(peer1.address);
  rawClient.sendHello();
  await rawClient.waitForWelcome();
  await until(() => rawClient.closed, 'the socket is closed');
  expect(peer1.peerEvents).toEqual([]);
});

test('at handshakesMax, a new connection evicts a stalled handshake', async () => {
  const peer1 = await openTestPeer(1, { handshakesMax: 2 });
  const [first, second] = [new RawClient(peer1.address), new RawClient(peer1.address)];
  for (const { socket } of [first, second]) socket.write('RSLT');
  await until(() => peer1.counter('bytesIn') === 8, 'two handshakes have begun');
  const third = new RawClient(peer1.address);
  third.socket.write('RSLT');
  await until(() => first.closed || second.closed || third.closed, 'a socket is closed');
  expect(third.closed).toBe(false);
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
});

test('a peer that stalls in the middle of a frame goes down, and the frame is lost', async () => {
  const peer1 = await openTestPeer(1, { pingIntervalMs: 50, deadAfterMs: 200 });
  const { votes, bulk } = await joinAsRawPeer(peer1);
  votes.socket.write(Buffer.concat([envelopeHeader(1, 1_000_000), Buffer.alloc(10_000)]));
  await until(() => !peer1.up.has(9), 'peer 9 is down');
  await until(() => votes.closed && bulk.closed, 'both lanes are closed');
  expect(peer1.frames).toEqual([]);
  expect(peer1.peerEvents).toEqual(['up 9', 'down 9']);
});

test('an invalid envelope closes the connection and is counted by reason', async () => {
  const peer1 = await openTestPeer(1, { limits: { frameBytesMax: 1_000 } });
  for (const [reason, bytes] of [
    ['length', envelopeHeader(1, 1_001)],
    ['length', envelopeHeader(2, 1_000, 0)],
    ['type', envelopeHeader(77, 4)],
    ['channel', envelopeHeader(1, 1, 0)],
    ['channel', Buffer.concat([envelopeHeader(1, 1, 3), Buffer.from('x')])],
    ['channel', Buffer.concat([envelopeHeader(1, 1, 2), Buffer.from('x')])],
    ['channel', encodeEnvelope('leave', 3)],
    ['early', encodeEnvelope('joined', 1, Buffer.alloc(20))],
  ] as const) {
    const before = peer1.counter(`invalid.${reason}`);
    const { votes: rawClient } = await joinAsRawPeer(peer1);
    rawClient.socket.write(bytes);
    await until(() => rawClient.closed && !peer1.up.has(9), 'the link is closed');
    expect(peer1.counter(`invalid.${reason}`)).toBe(before + 1);
  }
  expect(peer1.frames).toEqual([]);
});

test('a frame before both lanes are up is a protocol violation', async () => {
  const peer1 = await openTestPeer(1);
  const rawClient = new RawClient(peer1.address);
  rawClient.socket.write(
    Buffer.concat([encodeHandshake(rawPeerHello), envelopeHeader(1, 1), Buffer.from('x')]),
  );
  await until(() => rawClient.closed, 'the socket is closed');
  expect(peer1.counter('invalid.early')).toBe(1);
  expect(peer1.peerEvents).toEqual([]);
});

test('RSL_FRAME_INVALID from the frame handler closes only that channel', async () => {
  const peer1 = await openTestPeer(1);
  const other = openOnSameTransport(peer1, 1, 'other');
  peer1.onFrame = () => {
    throw frameError('malformed frame');
  };
  const { votes } = await joinAsRawPeer(peer1);
  votes.sendJoin({ group: 'other', number: 3 });
  await votes.waitForEnvelope('joined', 3);
  votes.socket.write(Buffer.concat([envelopeHeader(1, 1), Buffer.from('x')]));
  await votes.waitForEnvelope('leave', 1);
  expect(peer1.peerEvents).toEqual(['up 9', 'down 9']);
  expect(peer1.counter('invalid.refused')).toBe(1);
  // Frames in flight to the closed channel are dropped. The link and the other group still work.
  votes.socket.write(Buffer.concat([envelopeHeader(1, 1), Buffer.from('y')]));
  votes.socket.write(Buffer.concat([envelopeHeader(1, 1, 3), Buffer.from('z')]));
  await until(() => other.texts.includes('z'), 'the frame of the other group has arrived');
  expect(other.peerEvents).toEqual(['up 9']);
  expect(peer1.counter('invalid.refused')).toBe(1);
});

test('a flood of pings causes few pongs and does not block other peers', async () => {
  const peer1 = await openTestPeer(1);
  const { votes: rawClient } = await joinAsRawPeer(peer1);
  rawClient.socket.pause();
  const ping = Buffer.concat([envelopeHeader(2, 4, 0), Buffer.from([1, 0, 0, 0])]);
  const flood = Buffer.concat(Array.from({ length: 50_000 }, () => ping));
  for (let i = 0; i < 10; i++) {
    await new Promise((resolve) => rawClient.socket.write(flood, resolve));
  }
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  // A pong for each of the 500,000 pings would take 6,000,000 bytes.
  expect(peer1.counter('bytesOut')).toBeLessThan(1_000_000);
});

test('the refusal of a hello includes its reason', async () => {
  const peer1 = await openTestPeer(1, { connectionsMax: 2 });
  const refusalCodeFor = async (
    overrides: Parameters<RawClient['sendHello']>[0],
  ): Promise<number> => {
    const rawClient = new RawClient(peer1.address);
    rawClient.sendHello(overrides);
    return rawClient.waitForRefusal();
  };
  expect(await refusalCodeFor({ versionMin: 2, versionMax: 3 })).toBe(refusalReasons.version.code);
  expect(await refusalCodeFor({ flags: 0x8000_0000 })).toBe(refusalReasons.flags.code);
  expect(await refusalCodeFor({ lane: 'bulk' })).toBe(refusalReasons['no-such-link'].code);
  const warnings = peer1.logLines.filter(({ level }) => level === 'warn');
  expect(warnings.every(({ fields }) => fields['code'] === 'RSL_PEER_REFUSED')).toBe(true);
  expect(warnings.length).toBe(3);

  // An unknown optional flag is ignored.
  const rawClient = new RawClient(peer1.address);
  rawClient.sendHello({ flags: 1 });
  await rawClient.waitForWelcome();
});

test('the refusal of a join includes its reason and leaves the link open', async () => {
  const peer1 = await openTestPeer(1);
  const { votes } = await openRawLink(peer1.address);
  let number = 1;
  for (const [reason, overrides] of [
    ['no-such-group', { group: 'other' }],
    ['wrong-id', { targetId: 2 }],
    ['wrong-id', { id: 0 }],
    ['own-id', { id: 1 }],
  ] as const) {
    votes.sendJoin({ ...overrides, number });
    const body = await votes.waitForEnvelope('refused', number);
    expect(body.readUInt16LE(0)).toBe(refusalReasons[reason].code);
    number += 2;
  }
  expect(peer1.counter('refused.wrong-id')).toBe(2);
  const warnings = peer1.logLines.filter(({ level }) => level === 'warn');
  expect(warnings.every(({ fields }) => fields['code'] === 'RSL_PEER_REFUSED')).toBe(true);
  expect(warnings.length).toBe(4);

  // Target ID 0 matches any replica. A process may join with only one replica per group.
  votes.sendJoin({ targetId: 0, number });
  await votes.waitForEnvelope('joined', number);
  votes.sendJoin({ id: 8, number: number + 2 });
  const body = await votes.waitForEnvelope('refused', number + 2);
  expect(body.readUInt16LE(0)).toBe(refusalReasons['group-already-joined'].code);
  expect(votes.closed).toBe(false);
});

test('refuses a join with the ID of a live peer in another process', async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  const { votes } = await openRawLink(peer1.address);
  for (const [number, overrides, reason] of [
    [1, { store: storeOf(77) }, 'duplicate-id'],
    [3, { store: peer2.local.store, instance: 4_711 }, 'duplicate-id'],
    [5, { store: peer2.local.store, instance: peer2.local.instance }, 'connected'],
  ] as const) {
    votes.sendJoin({ id: 2, number, ...overrides });
    const body = await votes.waitForEnvelope('refused', number);
    expect(body.readUInt16LE(0)).toBe(refusalReasons[reason].code);
  }
  expect(peer1.peerEvents).toEqual(['up 2']);
});

test('closes the link if a channel number has the wrong parity or is reused', async () => {
  const peer1 = await openTestPeer(1);
  for (const number of [2, 1]) {
    const { votes } = await joinAsRawPeer(peer1);
    votes.sendJoin({ group: 'x', number });
    await until(() => votes.closed, `the link is closed for channel ${number}`);
    await until(() => !peer1.up.has(9), 'peer 9 is down');
  }
  expect(peer1.counter('invalid.channel')).toBe(2);
});

test('treats a join that is answered by the wrong replica as refused', async () => {
  const peer1 = await openTestPeer(1, { reconnectDelayMsMax: 50 });
  const local = { group: 'test', id: 7, store: storeOf(7), instance: 7 };
  const { address } = await startFakeProcess(() => local);
  peer1.setPeers({ id: 9, address });
  const isSettled = (): boolean =>
    peer1.counter('refusedBy.wrong-id') >= 3 || peer1.peerEvents.length > 0;
  await until(isSettled, 'three joins have been refused');
  expect(peer1.peerEvents).toEqual([]);
  expect(peer1.counter('links')).toBe(1);
});

test('withdraws an unanswered join and retries it on the same link', async () => {
  const peer1 = await openTestPeer(1, { handshakeTimeoutMs: 100, reconnectDelayMsMax: 50 });
  const local = { group: 'test', id: 9, store: storeOf(9), instance: 7 };
  const { address } = await startFakeProcess((number) => (number >= 5 ? local : undefined));
  peer1.setPeers({ id: 9, address });
  await until(() => peer1.up.has(9), 'the third join is answered');
  expect(peer1.counter('links')).toBe(1);
});

test('leaves an accepted channel that the peer does not open in time', async () => {
  const peer1 = await openTestPeer(1, { handshakeTimeoutMs: 100 });
  const { votes } = await openRawLink(peer1.address);
  votes.sendJoin();
  await votes.waitForEnvelope('joined', 1);
  await votes.waitForEnvelope('leave', 1);
  expect(peer1.peerEvents).toEqual([]);
});

test('closes a link that no group uses after the handshake timeout', async () => {
  const withoutPings = { pingIntervalMs: 60_000, deadAfterMs: 60_000 };
  const clock = new ManualClock();
  const peer1 = await openTestPeer(1, { ...withoutPings, clock, handshakeTimeoutMs: 100 });
  const { votes, bulk } = await openRawLink(peer1.address);
  votes.sendJoin({ group: 'none' });
  await until(() => {
    clock.advance(1);
    return votes.closed && bulk.closed;
  }, 'the link is closed');
  const used = await joinAsRawPeer(peer1);
  await until(() => used.votes.envelopes.some(({ type }) => type === 5), 'the join is accepted');
  expect(used.votes.closed).toBe(false);
});

test('refuses connections above connectionsMax until another one closes', async () => {
  const peer1 = await openTestPeer(1, { connectionsMax: 2 });
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  const peer3 = await openTestPeer(3, { reconnectDelayMsMax: 50 });
  peer3.setPeers(peer1);
  await until(() => peer3.counter('refusedBy.too-many-connections') > 0, 'peer 3 is refused');
  expect(peer1.up.has(3)).toBe(false);
  await peer2.transport.close();
  await waitUntilConnected(peer1, peer3);
});

test('refuses a bulk lane with a different process ID or link number', async () => {
  const peer1 = await openTestPeer(1);
  for (const overrides of [{ processId: storeOf(8) }, { link: 2 }]) {
    const [votes, bulk] = [new RawClient(peer1.address), new RawClient(peer1.address)];
    votes.sendHello();
    await votes.waitForWelcome();
    bulk.sendHello({ lane: 'bulk', ...overrides });
    expect(await bulk.waitForRefusal()).toBe(refusalReasons['no-such-link'].code);
    votes.socket.destroy();
    await until(() => votes.closed, 'the votes lane is closed');
  }
  expect(peer1.peerEvents).toEqual([]);
});
