/** Many groups that share one link between two processes. */
import { afterEach, expect, test } from 'vitest';
import {
  type TestPeer,
  type TestPeerOptions,
  openTestPeer,
  closeAll,
  waitUntilConnected,
  openOnSameTransport,
  RawClient,
  openRawLink,
  until,
  FaultyProxy,
} from '../peer-helpers.ts';
import { seededRandom } from '../context.ts';

afterEach(closeAll);

const KiB = 1024;
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const groupName = (i: number): string => `group ${i}`;

/** Opens two transports with this many groups on both. No peers are set yet. */
async function openGroupPairs(
  groupCount: number,
  options: TestPeerOptions = {},
): Promise<readonly (readonly [TestPeer, TestPeer])[]> {
  const peer1 = await openTestPeer(1, { ...options, group: groupName(0) });
  const peer2 = await openTestPeer(2, { ...options, group: groupName(0) });
  const pairs: (readonly [TestPeer, TestPeer])[] = [[peer1, peer2]];
  for (let i = 1; i < groupCount; i++) {
    pairs.push([
      openOnSameTransport(peer1, 1, groupName(i)),
      openOnSameTransport(peer2, 2, groupName(i)),
    ]);
  }
  return pairs;
}

const areAllUp = (pairs: readonly (readonly [TestPeer, TestPeer])[]): boolean =>
  pairs.every(([peer1, peer2]) => peer1.up.has(2) && peer2.up.has(1));

async function exchangeOnAll(
  pairs: readonly (readonly [TestPeer, TestPeer])[],
  text: string,
): Promise<void> {
  for (const [peer1, peer2] of pairs) {
    expect(peer1.send(2, `${peer1.local.group} ${text}`)).toBe(true);
    expect(peer2.send(1, `${peer1.local.group} ${text}`)).toBe(true);
  }
  const matchingTexts = (peer: TestPeer) =>
    peer.texts.filter((t) => t === `${peer.local.group} ${text}`);
  await until(
    () => pairs.every((pair) => pair.every((peer) => matchingTexts(peer).length === 1)),
    `'${text}' has arrived at every peer`,
  );
  // No group receives the frames of another.
  for (const peer of pairs.flat()) {
    expect(peer.texts.every((t) => t.startsWith(`${peer.local.group} `))).toBe(true);
  }
}

test('200 groups share one link, and each side dials at most once', async () => {
  const pairs = await openGroupPairs(200);
  for (const [peer1, peer2] of pairs) {
    peer1.setPeers(peer2);
    peer2.setPeers(peer1);
  }
  await until(() => areAllUp(pairs), 'all groups are up');
  await exchangeOnAll(pairs, 'hello');
  const [[peer1, peer2] = expect.unreachable()] = pairs;
  for (const peer of [peer1, peer2]) {
    expect(peer.counter('links')).toBe(1);
    expect(peer.counter('dials')).toBeLessThanOrEqual(1);
    // If both sides join at once, one join wins, so neither side has to retry.
    expect(peer.counter('joins')).toBeLessThanOrEqual(200);
  }
  for (const peer of pairs.flat()) expect(peer.peerEvents.length).toBe(1);
});

test('sends the frames of all groups to a process with a single write', async () => {
  const pairs = await openGroupPairs(200);
  for (const [peer1, peer2] of pairs) peer1.setPeers(peer2);
  await until(() => areAllUp(pairs), 'all groups are up');
  const [[peer1] = expect.unreachable()] = pairs;
  await nextTurn();
  const before = peer1.counter('writes');
  for (const [peer] of pairs) peer.send(2, `${peer.local.group} x`);
  await until(
    () => pairs.every(([, peer2]) => peer2.frames.length === 1),
    'all frames have arrived',
  );
  expect(peer1.counter('writes') - before).toBe(1);
});

test('idle groups share the pings of their link', async () => {
  const timeouts = { pingIntervalMs: 25, deadAfterMs: 400 };
  const pairs = await openGroupPairs(200, timeouts);
  for (const [peer1, peer2] of pairs) peer1.setPeers(peer2);
  await until(() => areAllUp(pairs), 'all groups are up');
  const [[peer1] = expect.unreachable()] = pairs;
  await nextTurn();
  const [bytes, writes] = [peer1.counter('bytesIn'), peer1.counter('writes')];
  await until(() => peer1.counter('writes') - writes >= 40, '40 pings or pongs have been written');
  // Each write is a ping, a pong or both, on either lane, and about as many are received.
  expect(peer1.counter('bytesIn') - bytes).toBeLessThan(100 * 24);
  expect(pairs.every(([peer]) => peer.peerEvents.length === 1)).toBe(true);
});

test('each group gets one channel, regardless of which side joins first', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const random = seededRandom(seed);
    const pairs = await openGroupPairs(12, { reconnectDelayMsMax: 50, seed });
    const [[peer1, peer2] = expect.unreachable()] = pairs;
    const delayTurns = () => random.nextInt(5);
    const proxyTo1 = await FaultyProxy.start(peer1.address, delayTurns);
    const proxyTo2 = await FaultyProxy.start(peer2.address, delayTurns);
    for (const [near, far] of pairs) {
      const dials = [
        () => near.setPeers({ id: 2, address: proxyTo2.address }),
        () => far.setPeers({ id: 1, address: proxyTo1.address }),
      ];
      const first = random.nextInt(2);
      dials[first]?.();
      for (let i = random.nextInt(4); i > 0; i--) await nextTurn();
      if (random.nextInt(3) > 0) dials[1 - first]?.();
    }
    await until(() => areAllUp(pairs), `seed ${seed}: all groups are up`);
    await exchangeOnAll(pairs, 'hello');
    for (let i = 0; i < 20; i++) await nextTurn();
    for (const peer of pairs.flat()) {
      expect(peer.peerEvents, `seed ${seed}, ${peer.local.group}`).toHaveLength(1);
    }
    expect([peer1.counter('links'), peer2.counter('links')]).toEqual([1, 1]);
    await closeAll();
  }
});

test('a broken link takes all groups down, and one dial brings them all back', async () => {
  const pairs = await openGroupPairs(50);
  const [[peer1, peer2] = expect.unreachable()] = pairs;
  const proxy = await FaultyProxy.start(peer2.address);
  for (const [near] of pairs) near.setPeers({ id: 2, address: proxy.address });
  for (let round = 1; round <= 3; round++) {
    await until(() => areAllUp(pairs), `round ${round}: all groups are up`);
    await exchangeOnAll(pairs, `round ${round}`);
    proxy.dropConnections();
    const expectedEvents = 2 * round;
    await until(
      () => pairs.flat().every(({ peerEvents }) => peerEvents.length >= expectedEvents),
      'all groups are down',
    );
  }
  await until(() => areAllUp(pairs), 'all groups are up again');
  expect([peer1.counter('dials'), peer2.counter('dials')]).toEqual([4, 0]);
});

test('a refused group retries without affecting other groups', async () => {
  const pairs = await openGroupPairs(20, { reconnectDelayMsMax: 50 });
  const [[peer1, peer2] = expect.unreachable()] = pairs;
  const unmatched = openOnSameTransport(peer1, 1, 'unmatched');
  const wrongIdNear = openOnSameTransport(peer1, 1, 'wrong-id');
  const wrongIdFar = openOnSameTransport(peer2, 3, 'wrong-id');
  const sameIdNear = openOnSameTransport(peer1, 2, 'same-id');
  const sameIdFar = openOnSameTransport(peer2, 2, 'same-id');
  for (const [near, far] of pairs) near.setPeers(far);
  for (const peer of [unmatched, wrongIdNear]) peer.setPeers(peer2);
  sameIdNear.setPeers({ id: 4, address: peer2.address });
  for (const [reason, count] of [
    ['no-such-group', 3],
    ['wrong-id', 6],
  ] as const) {
    await until(() => peer1.counter(`refusedBy.${reason}`) >= count, `repeated ${reason} refusals`);
  }
  await until(() => areAllUp(pairs), 'the other groups are up');
  for (const peer of pairs.flat()) expect(peer.peerEvents.length).toBe(1);
  for (const peer of [unmatched, wrongIdNear, wrongIdFar, sameIdNear, sameIdFar]) {
    expect(peer.peerEvents).toEqual([]);
  }
  expect(peer1.counter('links')).toBe(1);

  const late = openOnSameTransport(peer2, 2, 'unmatched');
  await waitUntilConnected(unmatched, late);
  await exchangeOnAll([...pairs, [unmatched, late]], 'still here');
});

test('a closed endpoint immediately goes down at its peer, and can be reopened', async () => {
  const pairs = await openGroupPairs(3);
  const [stablePair = expect.unreachable(), reopenedPair = expect.unreachable()] = pairs;
  for (const [near, far] of pairs) near.setPeers(far);
  await until(() => areAllUp(pairs), 'all groups are up');
  for (let round = 1; round <= 3; round++) {
    const [near] = reopenedPair;
    const far =
      round === 1
        ? reopenedPair[1]
        : openOnSameTransport(reopenedPair[1], 2, reopenedPair[1].local.group);
    await waitUntilConnected(near, far);
    far.send(1, 'last frame');
    far.endpoint.close();
    await until(() => near.peerEvents.length === 2 * round, 'the peer is down');
    expect(near.texts.filter((text) => text === 'last frame').length).toBe(round);
  }
  await exchangeOnAll([stablePair], 'undisturbed');
  expect(stablePair[0].peerEvents).toEqual(['up 2']);
});

test('two addresses of the same process share one link', async () => {
  const pairs = await openGroupPairs(10);
  const [[peer1, peer2] = expect.unreachable()] = pairs;
  const aliasAddress = peer2.address.replace('127.0.0.1', 'localhost');
  for (const [i, [near]] of pairs.entries()) {
    near.setPeers({ id: 2, address: i % 2 === 0 ? peer2.address : aliasAddress });
  }
  await until(() => areAllUp(pairs), 'all groups are up');
  await exchangeOnAll(pairs, 'hello');
  expect([peer1.counter('links'), peer2.counter('links')]).toEqual([1, 1]);
  expect(peer2.counter('refused.connected')).toBe(1);
});

test('refuses a peer whose address is that of the local process', async () => {
  const peer1 = await openTestPeer(1, { reconnectDelayMsMax: 50 });
  peer1.setPeers({ id: 2, address: peer1.address });
  await until(() => peer1.counter('refused.own-process') >= 3, 'three dials have been refused');
  expect(peer1.peerEvents).toEqual([]);
});

test('a flooding group delays other groups by at most one write and one round', async () => {
  const limits = { sendQueueBytesMax: 8 * 1024 * KiB, frameBytesMax: 64 * KiB };
  const timeouts = { deadAfterMs: 60_000, pingIntervalMs: 60_000 };
  const peer1 = await openTestPeer(1, { ...timeouts, limits });
  const others = Array.from({ length: 199 }, (_, i) => openOnSameTransport(peer1, 1, groupName(i)));
  const { votes, bulk } = await openRawLink(peer1.address, { frameBytesMax: 64 * KiB });
  const joined = [peer1, ...others];
  for (const [i, { local }] of joined.entries()) {
    votes.sendJoin({ group: local.group, number: 2 * i + 1 });
  }
  await votes.waitForEnvelope('joined', 2 * joined.length - 1);
  for (const i of joined.keys()) votes.socket.write(encodeOpened(2 * i + 1));
  await until(() => joined.every(({ up }) => up.has(9)), 'all groups are up');

  // Stop reading, and send until both the kernel's buffers and the flooding group's queue are full.
  bulk.socket.pause();
  const controlBytes = peer1.counter('bytesOut');
  const filler = new Uint8Array(32 * KiB);
  let refused = 0;
  let sent = 0;
  while (refused < 50) {
    if (peer1.endpoint.send(9, 'bulk', [filler])) refused = 0;
    else refused += 1;
    sent += 1;
    expect(sent).toBeLessThan(4_000);
    if (refused > 0) await nextTurn();
  }
  const queuedBytes = peer1.endpoint.queuedBytes(9);
  expect(queuedBytes).toBeGreaterThan(7 * 1024 * KiB);
  const writtenBytes = peer1.counter('bytesOut') - controlBytes;
  for (const peer of others) {
    expect(peer.endpoint.send(9, 'bulk', [Buffer.from('quick')])).toBe(true);
    expect(peer.endpoint.queuedBytes(9)).toBe(8 + 'quick'.length);
  }
  bulk.socket.resume();
  const lastChannel = 2 * 199 + 1;
  await until(
    () => bulk.envelopes.some(({ channel }) => channel === lastChannel),
    'the frame of the last group has arrived',
  );

  const received = bulk.envelopes;
  const lastQuick = received.findLastIndex(({ channel }) => channel !== 1);
  const bytes = received
    .slice(0, lastQuick + 1)
    .reduce((sum, { body }) => sum + body.length + 8, 0);
  // Apart from bytes already written, only one round of the flood comes first, not its whole queue.
  expect(bytes - writtenBytes).toBeLessThanOrEqual(64 * KiB + 32 * KiB + 8 + 199 * 13);
  expect(received.filter(({ channel }) => channel !== 1).length).toBe(199);
  await until(() => peer1.endpoint.queuedBytes(9) === 0, 'the flood has been sent');
  expect(joined.every(({ peerEvents }) => peerEvents.length === 1)).toBe(true);
});

function encodeOpened(channel: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes[4] = 7;
  bytes.writeUIntLE(channel, 5, 3);
  return bytes;
}

test('a full send queue in one group does not reduce the queues of others', async () => {
  const limits = { sendQueueBytesMax: 256 * KiB, frameBytesMax: 64 * KiB };
  const pairs = await openGroupPairs(20, { limits, deadAfterMs: 60_000, pingIntervalMs: 60_000 });
  const [[peer1, peer2] = expect.unreachable()] = pairs;
  const proxy = await FaultyProxy.start(peer2.address);
  for (const [near] of pairs) near.setPeers({ id: 2, address: proxy.address });
  await until(() => areAllUp(pairs), 'all groups are up');
  proxy.blackhole();
  const filler = new Uint8Array(16 * KiB);
  for (const [peer] of pairs) {
    let sent = 0;
    while (sent < 4_000 && peer.endpoint.send(2, 'bulk', [filler])) sent += 1;
    expect(sent).toBeGreaterThanOrEqual(15);
    await nextTurn();
    while (sent < 8_000 && peer.endpoint.send(2, 'bulk', [filler])) sent += 1;
    expect(peer.endpoint.queuedBytes(2)).toBeLessThanOrEqual(256 * KiB);
  }
  expect(peer1.endpoint.queuedBytes(2)).toBeLessThanOrEqual(256 * KiB);
});

test('closes a link when its last group leaves', async () => {
  const pairs = await openGroupPairs(5, { handshakeTimeoutMs: 100 });
  for (const [near, far] of pairs) near.setPeers(far);
  await until(() => areAllUp(pairs), 'all groups are up');
  const [[peer1, peer2] = expect.unreachable()] = pairs;
  for (const [near] of pairs) near.listOnly();
  await until(() => pairs.every(([near]) => !near.up.has(2)), 'all groups have left');
  await until(
    () => peer2.logLines.some(({ message }) => message === 'link closed'),
    'the link is closed',
  );
  peer1.setPeers(peer2);
  await waitUntilConnected(peer1, peer2);
  expect(peer1.counter('links')).toBe(2);
});

test('distinguishes two processes that use the same link and channel numbers', async () => {
  const peer1 = await openTestPeer(1);
  const links = [];
  for (const id of [8, 9]) {
    const link = await openRawLink(peer1.address, { processId: id.toString(16).padStart(16, '0') });
    link.votes.sendJoin({ id, store: id.toString(16).padStart(16, '0') });
    await link.votes.waitForEnvelope('joined', 1);
    link.votes.socket.write(encodeOpened(1));
    links.push(link);
  }
  await until(() => peer1.up.size === 2, 'both peers are up');
  expect(peer1.endpoint.send(8, 'votes', [Buffer.from('to 8')])).toBe(true);
  expect((await links[0]?.votes.waitForEnvelope('frame', 1))?.toString()).toBe('to 8');
  links[1]?.votes.socket.destroy();
  await until(() => !peer1.up.has(9), 'peer 9 is down');
  expect(peer1.peerEvents).toEqual(['up 8', 'up 9', 'down 9']);
  expect(new RawClient(peer1.address).closed).toBe(false);
});
