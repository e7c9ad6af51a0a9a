/**
 * What an attacker who knows the group name and the wire format can cost a transport. A *guest* is
 * a peer that the group does not list, and a *stranger* is a connection that has joined no group.
 */
import { guestFrameBytesMax } from '@rsl/core/protocol';
import { decodeHandshake, encodeJoin, envelopeTypes } from '@rsl/peering';
import { afterEach, expect, test } from 'vitest';
import { ManualClock } from './client-helpers.ts';
import { skipUnlessAddressAvailable } from './loopback.ts';
import {
  closeAll,
  encodeEnvelope,
  frameHeader,
  joinAsRawPeer,
  openOnSameTransport,
  openRawLink,
  openTestPeer,
  RawClient,
  storeOf,
  type TestPeer,
  type TestPeerOptions,
  until,
  waitUntilConnected,
} from './peer-helpers.ts';

afterEach(closeAll);

/** Opens replica 1, which lists nobody. Its time is frozen until the test advances `clock`. */
async function openHost(options: TestPeerOptions = {}) {
  const clock = new ManualClock();
  const host = await openTestPeer(1, { clock, ...options });
  host.listOnly();
  return { host, clock };
}

const ping = encodeEnvelope('ping', 0, Buffer.alloc(4));
const joinEnvelope = (number: number, id: number, group = 'test'): Buffer =>
  encodeEnvelope('join', number, encodeJoin({ group, id, store: storeOf(id), instance: 1 }, 1));
const loudLines = ({ logLines }: TestPeer) => logLines.filter(({ level }) => level !== 'debug');

test('pings and new joins do not keep a guest connected beyond the handshake timeout', async () => {
  const { host, clock } = await openHost({ handshakeTimeoutMs: 500 });
  const { votes, bulk } = await joinAsRawPeer(host);
  for (let number = 3; number <= 9; number += 2) {
    clock.advance(100);
    votes.socket.write(Buffer.concat([ping, encodeEnvelope('leave', number - 2)]));
    votes.sendJoin({ number });
    await votes.waitForEnvelope('joined', number);
  }
  clock.advance(100);
  expect(host.counter('linksTimedOut')).toBe(1);
  await until(() => votes.closed && bulk.closed, 'both lanes are closed');
});

test('a slow hello uses up the time of the stages after it', async () => {
  const { host, clock } = await openHost({ handshakeTimeoutMs: 200 });
  const slow = new RawClient(host.address);
  await until(() => host.counter('accepts') === 1, 'the socket is accepted');
  clock.advance(100);
  slow.sendHello();
  await slow.waitForWelcome();
  clock.advance(100);
  expect(host.counter('linksTimedOut')).toBe(1);
});

test('the header of a large frame closes a link at every stage before admission', async () => {
  const { host } = await openHost();
  const withoutBulk = new RawClient(host.address);
  withoutBulk.sendHello({ processId: storeOf(1) });
  await withoutBulk.waitForWelcome();
  const withoutJoin = await openRawLink(host.address, { processId: storeOf(2) });
  const guest = await joinAsRawPeer(host);
  for (const client of [withoutBulk, withoutJoin.votes, guest.bulk]) {
    client.socket.write(frameHeader(1, guestFrameBytesMax + 1));
    await until(() => client.closed, 'the socket is closed');
  }
  expect(host.counter('invalid.length')).toBe(3);
});

test("skips a guest's large frame on a link that is admitted in another group", async () => {
  const { host } = await openHost();
  const other = openOnSameTransport(host, 1, 'other');
  const { votes } = await joinAsRawPeer(host);
  votes.sendJoin({ group: 'other', number: 3 });
  await votes.waitForEnvelope('joined', 3);
  const large = Buffer.alloc(200_000);
  votes.socket.write(encodeEnvelope('frame', 1, large));
  votes.socket.write(encodeEnvelope('frame', 1, Buffer.from('small')));
  votes.socket.write(encodeEnvelope('frame', 3, large));
  await until(() => other.frames.length === 1, 'the frame of the other group has arrived');
  expect(host.texts).toEqual(['small']);
  expect(host.counter('framesSkipped')).toBe(1);
});

test('closes a link that carries too much before it is admitted', async () => {
  const { host } = await openHost();
  const { votes } = await joinAsRawPeer(host);
  votes.socket.pause();
  votes.socket.write(Buffer.concat(Array.from({ length: 50_000 }, () => ping)));
  await until(() => !host.up.has(9), 'the guest is down');
  expect(host.counter('evicted.too-much-traffic')).toBe(1);
  expect(host.counter('bytesIn')).toBeLessThan(160 * 1024);
});

test('joins under a thousand IDs cause few events and no log messages', async () => {
  const { host } = await openHost();
  const { votes } = await openRawLink(host.address);
  const visits = Array.from({ length: 1_000 }, (_, i) => {
    const number = 2 * i + 1;
    const rest = [encodeEnvelope('opened', number), encodeEnvelope('leave', number)];
    return Buffer.concat([joinEnvelope(number, 100 + i), ...rest]);
  });
  votes.socket.write(Buffer.concat(visits));
  await votes.waitForEnvelope('refused', 1_999);
  expect(host.peerEvents.length).toBe(20);
  expect(loudLines(host)).toEqual([]);
});

test("joins for a thousand groups log little, and do not hide the members' messages", async () => {
  const { host } = await openHost();
  const { votes } = await openRawLink(host.address);
  const joins = Array.from({ length: 1_100 }, (_, i) => joinEnvelope(2 * i + 1, 9, `g${i}`));
  votes.socket.write(Buffer.concat(joins));
  await votes.waitForEnvelope('refused', 2_199);
  expect(loudLines(host).length).toBe(32);
  host.listOnly({ id: 2, address: 'nonsense' });
  expect(loudLines(host).at(-1)?.message).toContain('no usable address');
});

test('names another group only to a process that is admitted', async () => {
  const { host } = await openHost();
  const { votes } = await joinAsRawPeer(host);
  votes.sendJoin({ group: 'guess', number: 3 });
  expect([...(await votes.waitForEnvelope('refused', 3))]).toEqual([2, 0, 0, 0, 0, 0]);
  host.endpoint.setPeers([{ id: 9, addresses: {} }]);
  votes.sendJoin({ group: 'guess', number: 5 });
  expect((await votes.waitForEnvelope('refused', 5)).toString()).toContain('test');
});

test('at connectionsMax, a member evicts a guest, and guests never evict a member', async () => {
  const { host } = await openHost({ connectionsMax: 4 });
  host.endpoint.setPeers([{ id: 2, addresses: {} }]);
  const oldest = await joinAsRawPeer(host);
  await openRawLink(host.address, { processId: storeOf(100) });
  const member = await openTestPeer(2);
  member.setPeers(host);
  await waitUntilConnected(host, member);
  expect(member.counter('dials')).toBe(1);
  await until(() => oldest.votes.closed, 'the oldest guest is evicted');
  for (let i = 101; i < 110; i++) await openRawLink(host.address, { processId: storeOf(i) });
  expect(host.peerEvents).toEqual(['up 9', 'down 9', 'up 2']);
});

test.for([
  ['silent sockets', '', 'refused.too-many-handshakes'],
  ['partial hellos', 'RSLT', 'evicted.too-many-handshakes'],
] as const)(
  '%s do not evict the handshake of another host',
  async ([, bytes, counter], context) => {
    await skipUnlessAddressAvailable('127.0.0.2', context);
    const { host } = await openHost({ handshakesMax: 4 });
    const slow = new RawClient(host.address, '127.0.0.2');
    slow.socket.write(bytes);
    const isSeen = (count: number) => () =>
      host.counter('accepts') === count && host.counter('bytesIn') === count * bytes.length;
    await until(isSeen(1), 'the slow handshake has begun');
    for (let i = 2; i <= 10; i++) {
      new RawClient(host.address).socket.write(bytes);
      await until(isSeen(i), 'the next handshake has begun');
    }
    expect(host.counter(counter)).toBe(6);
    slow.socket.write(slow.helloBytes().subarray(bytes.length));
    await slow.waitForWelcome();
  },
);

test("a member's process ID, which anyone can ask for, does not block its link", async () => {
  const { host } = await openHost();
  const member = await openTestPeer(2);
  const spy = new RawClient(member.address);
  spy.sendHello();
  await spy.waitForWelcome();
  const { processId } = decodeHandshake(spy.received.subarray(0, 44));
  const { votes } = await openRawLink(host.address, { processId });
  host.listOnly(member);
  await waitUntilConnected(host, member);
  expect(votes.envelopes).toEqual([]);
  expect(votes.closed).toBe(false);
});

test('the process at the listed address replaces one that has claimed its ID', async () => {
  const host = await openTestPeer(1);
  const member = await openTestPeer(2);
  const impostor = await openTestPeer(2, { store: storeOf(77), reconnectDelayMsMax: 50 });
  impostor.setPeers(host);
  await waitUntilConnected(host, impostor);
  host.setPeers(member);
  member.setPeers(host);
  await until(() => host.up.get(2)?.store === member.local.store, 'the member is up');
  const refusals = impostor.counter('refusedBy.duplicate-id');
  await until(() => impostor.counter('refusedBy.duplicate-id') > refusals + 1, 'it is refused');
  expect(host.peerEvents).toEqual(['up 2', 'down 2', 'up 2']);
});

test('a probe caused by a claim does not disconnect a member that keeps sending', async () => {
  const { host, clock } = await openHost({ probeTimeoutMs: 200 });
  host.endpoint.setPeers([{ id: 9, addresses: {} }]);
  const member = await joinAsRawPeer(host); // It never answers pings.
  const { votes } = await openRawLink(host.address, { processId: storeOf(77) });
  const { length } = member.votes.received;
  votes.sendJoin({ instance: 77 });
  await until(() => member.votes.received[length + 4] === envelopeTypes.ping, 'the probe is sent');
  for (let i = 1; i <= 5; i++) {
    clock.advance(100);
    member.votes.socket.write(encodeEnvelope('frame', 1, Buffer.from('x')));
    await until(() => host.frames.length === i || host.peerEvents.length > 1, 'the frame arrives');
    expect(host.peerEvents).toEqual(['up 9']);
  }
});

test('a guest that is disconnected says why, and connects again', async () => {
  const { host, clock } = await openHost({ handshakeTimeoutMs: 100 });
  const guest = await openTestPeer(2);
  const errors: unknown[] = [];
  guest.onPeerDown = (id) => errors.push(guest.endpoint.lastError?.(id));
  guest.setPeers(host);
  await waitUntilConnected(host, guest);
  clock.advance(100);
  await until(() => guest.peerEvents.length === 3, 'the guest is up again');
  expect(errors).toEqual([expect.stringContaining('does not list this replica')]);
});
