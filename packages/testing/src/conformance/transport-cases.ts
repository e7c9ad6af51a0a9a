/**
 * The Transport conformance suite. Two peers are connected by two ordered streams, called lanes:
 * `votes` for small messages and `bulk` for large ones. A peer is identified by its replica ID, its
 * `store` (the ID of its durable state) and its `instance` (a random number picked at startup). A
 * *guest* is a connected peer that is not listed in `setPeers`.
 */
import assert from 'node:assert/strict';
import { RslError } from '@rsl/core';
import { guestFrameBytesMax, guestQueueBytesMax } from '@rsl/core/protocol';
import { KiB } from './case.ts';
import {
  type TestPeer,
  bytesOf,
  waitUntilConnected,
  sendAndAwaitDelivery,
  framesReceivedBy,
  connectAll,
  isConnectedTo,
  setPeers,
  runRoundTrips,
  numberedFrame,
  frameNumberOf,
  type TransportFixture,
  storeOf,
  yieldToEventLoop,
  waitUntil,
  bothLanes,
  countEvents,
  defineCase,
  textsReceivedBy,
  type TransportCase,
} from './transport-fixture.ts';
import { transportOptionalCases } from './transport-optional-cases.ts';

/** Queues frames, numbered from 0, until one is refused. Returns the number accepted. */
function fillLane(from: TestPeer, to: number, lane: 'votes' | 'bulk', frameBytes: number): number {
  const filler = new Uint8Array(frameBytes - numberedFrame(0).length);
  const attemptsMax = 5_000;
  for (let sent = 0; sent < attemptsMax; sent++) {
    if (!from.endpoint.send(to, lane, [numberedFrame(sent), filler])) return sent;
  }
  assert.fail(`${attemptsMax} frames were queued and none was refused`);
}

const frameCases: readonly TransportCase[] = [
  defineCase('never alters, truncates, merges or invents a frame', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const smallSizes = [1, 2, 7, 8, 9, 63, 64, 65];
    const sizes = [...smallSizes, 4_095, 16_383, 16_384, 65_527, 65_536, 65_537, 1 << 20];
    const sent = sizes.map((size, i) => new Uint8Array(size).map((_, j) => (j * 31 + i) & 0xff));
    for (const lane of bothLanes)
      await Promise.all(sent.map((frame) => sendAndAwaitDelivery(one, two, [frame.slice()], lane)));
    await yieldToEventLoop();
    // A transport may duplicate frames, so check only that each received frame was sent.
    for (const frame of framesReceivedBy(two)) {
      const original = sent.find((candidate) => candidate.length === frame.length);
      assert.ok(original !== undefined, `a frame of ${frame.length} bytes was never sent`);
      assert.ok(Buffer.compare(original, frame) === 0, `the ${frame.length}-byte frame changed`);
    }
  }),
  defineCase('delivers a frame of exactly frameBytesMax', async (fixture) => {
    const limits = { frameBytesMax: 300_000, sendQueueBytesMax: 1_000_000 };
    const [one, two] = await fixture.connectPair(limits);
    const frame = new Uint8Array(limits.frameBytesMax).map((_, i) => i % 251);
    for (const lane of bothLanes) await sendAndAwaitDelivery(one, two, [frame], lane);
  }),
  defineCase('send concatenates its parts, and does not modify them', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const texts = ['one ', '', 'frame ', 'x'.repeat(40_000), ' of parts'];
    // Each part is a view into a larger buffer.
    const parts = texts.map((text) => bytesOf(`[${text}]`).subarray(1, -1));
    for (const lane of bothLanes) {
      await sendAndAwaitDelivery(one, two, parts, lane);
      await sendAndAwaitDelivery(one, two, parts.slice(0, 1), lane);
    }
    assert.deepEqual(parts, texts.map(bytesOf));
  }),
  defineCase('preserves the order of frames on each lane', async (fixture) => {
    const frameCount = 2_000;
    for (const lane of bothLanes) {
      const [one, two] = await fixture.connectPair();
      for (let i = 1; i < frameCount; i++) {
        // Mix in large frames, which may take a different code path in the sender.
        const filler = i % 100 === 0 ? new Uint8Array(20_000) : new Uint8Array(i % 50);
        assert.equal(one.endpoint.send(2, lane, [numberedFrame(i), filler]), true);
      }
      await sendAndAwaitDelivery(one, two, [numberedFrame(frameCount)], lane);
      await runRoundTrips(one, two, 5); // Lets an overtaken frame arrive.
      const numbers = framesReceivedBy(two).map(frameNumberOf).filter(Number.isInteger);
      const order = [...new Set(numbers)];
      const isSorted = order.every((n, i) => n > (order[i - 1] ?? 0));
      assert.ok(isSorted, `frames arrived out of order on the ${lane} lane`);
      if (two.isReliable)
        assert.deepEqual([numbers.length, order.length], [frameCount, frameCount]);
    }
  }),
  defineCase("reports each frame with its sender's ID and store", async (fixture) => {
    const [one, two] = await fixture.connectPair();
    await sendAndAwaitDelivery(one, two, 'who?');
    const frame = two.events.find((event) => event.kind === 'frame');
    assert.equal(frame?.peer.id, 1);
    assert.equal(frame.peer.store, storeOf(1));
  }),
  defineCase("reports a new connection with the peer's ID, store and instance", async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const up = two.events.find((event) => event.kind === 'up');
    const { id, store, instance } = one.local;
    assert.deepEqual(up?.kind === 'up' ? { ...up.peer } : undefined, { id, store, instance });
  }),
  defineCase('delivers frames in both directions on both lanes', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    await sendAndAwaitDelivery(one, two, 'votes there', 'votes');
    await sendAndAwaitDelivery(two, one, 'votes back', 'votes');
    await sendAndAwaitDelivery(one, two, 'bulk there', 'bulk');
    await sendAndAwaitDelivery(two, one, 'bulk back', 'bulk');
  }),
  defineCase('a full bulk lane does not block the votes lane', async (fixture) => {
    const limits = { sendQueueBytesMax: 256 * KiB, frameBytesMax: 128 * KiB };
    const [one, two] = await fixture.connectPair(limits);
    fillLane(one, 2, 'bulk', 64 * KiB);
    assert.equal(one.endpoint.send(2, 'votes', [bytesOf('a vote')]), true);
    await sendAndAwaitDelivery(one, two, 'another vote');
  }),
];

const queueCases: readonly TransportCase[] = [
  defineCase('send returns false on a full queue, and drain fires later', async (fixture) => {
    const limits = { sendQueueBytesMax: 256 * KiB, frameBytesMax: 128 * KiB };
    for (const lane of bothLanes) {
      const [one, two] = await fixture.connectPair(limits);
      const drains = () => one.events.filter((e) => e.kind === 'drain' && e.to === 2).length;
      const drainsBefore = drains();
      const acceptedCount = fillLane(one, 2, lane, 16 * KiB);
      assert.equal(drains(), drainsBefore, 'drain fired while the queue was full');
      await waitUntil(() => drains() > drainsBefore, 'drain fires');
      assert.equal(one.endpoint.send(2, lane, [bytesOf('fits')]), true);
      await sendAndAwaitDelivery(one, two, 'the last', lane);
      const numbers = framesReceivedBy(two).map(frameNumberOf);
      assert.ok(!numbers.includes(acceptedCount), 'the refused frame was sent, not dropped');
    }
  }),
  defineCase('queues at most sendQueueBytesMax per lane', async (fixture) => {
    const limits = { sendQueueBytesMax: 256 * KiB, frameBytesMax: 128 * KiB };
    const [one] = await fixture.connectPair(limits);
    fillLane(one, 2, 'bulk', 16 * KiB);
    const bulk = one.endpoint.queuedBytes(2);
    assert.ok(bulk > 0 && bulk <= limits.sendQueueBytesMax, `${bulk} bytes on one lane`);
    fillLane(one, 2, 'votes', 16 * KiB);
    const both = one.endpoint.queuedBytes(2);
    assert.ok(both > bulk && both <= 2 * limits.sendQueueBytesMax, `${both} bytes on two lanes`);
    await waitUntil(() => one.endpoint.queuedBytes(2) === 0, 'the queues empty');
    assert.equal(one.endpoint.queuedBytes(3), 0);
  }),
  defineCase('send returns false for a frame larger than frameBytesMax', async (fixture) => {
    const limits = { frameBytesMax: 64 * KiB, sendQueueBytesMax: 1024 * KiB };
    const [one, two] = await fixture.connectPair(limits);
    const half = new Uint8Array(32 * KiB);
    for (const lane of bothLanes) {
      assert.equal(one.endpoint.send(2, lane, [half, half, bytesOf('x')]), false);
      await sendAndAwaitDelivery(one, two, lane, lane);
    }
    assert.deepEqual(textsReceivedBy(two), bothLanes);
  }),
  defineCase('send returns false until a peer is up, then drain fires', async (fixture) => {
    const one = await fixture.openPeer({ id: 1 });
    assert.equal(one.endpoint.send(2, 'votes', [bytesOf('too early')]), false);
    assert.equal(one.endpoint.queuedBytes(2), 0);
    const two = await fixture.openPeer({ id: 2 });
    connectAll(one, two);
    await waitUntil(() => one.events.some((e) => e.kind === 'drain' && e.to === 2), 'drain fires');
    const order = one.events.map((e) => e.kind);
    assert.ok(order.indexOf('up') < order.indexOf('drain'), 'drain fired before the peer was up');
    await sendAndAwaitDelivery(one, two, 'now');
    assert.deepEqual(textsReceivedBy(two), ['now']);
  }),
];

const connectionCases: readonly TransportCase[] = [
  defineCase('reports a peer as up only when both lanes work', async (fixture) => {
    const [one, two] = [await fixture.openPeer({ id: 1 }), await fixture.openPeer({ id: 2 })];
    const results = new Set<boolean>();
    one.hooks.onEvent = ({ kind }) => {
      if (kind !== 'up') return;
      for (const lane of bothLanes) results.add(one.endpoint.send(2, lane, [bytesOf(lane)]));
    };
    connectAll(one, two);
    await waitUntilConnected(one, two);
    assert.deepEqual([...results], [true]);
    if (two.isReliable) await waitUntil(() => countEvents(two, 'frame') === 2, 'both arrive');
  }),
  defineCase('connects peers that all dial each other', async (fixture) => {
    const peers = await Promise.all([1, 2, 3, 4].map((id) => fixture.openPeer({ id })));
    connectAll(...peers);
    for (const a of peers) {
      for (const b of peers) if (a.local.id < b.local.id) await waitUntilConnected(a, b);
    }
    const [one, two] = peers;
    if (one !== undefined && two !== undefined) await runRoundTrips(one, two);
    for (const { events, local } of peers.filter(({ isReliable }) => isReliable)) {
      const changes = events.filter((e) => e.kind === 'up' || e.kind === 'down');
      assert.deepEqual(
        changes.map((e) => e.kind),
        ['up', 'up', 'up'],
        `replica ${local.id} did not connect exactly once to each peer`,
      );
    }
  }),
  defineCase('accepts a peer that is not listed in setPeers', async (fixture) => {
    for (const [serverId, dialerId] of [
      [1, 2],
      [4, 3],
    ] as const) {
      const server = await fixture.openPeer({ id: serverId });
      const dialer = await fixture.openPeer({ id: dialerId });
      setPeers(dialer, server);
      await waitUntilConnected(server, dialer);
      await sendAndAwaitDelivery(dialer, server, 'hello');
      await sendAndAwaitDelivery(server, dialer, 'welcome');
    }
  }),
  defineCase("delivers a peer's frames only between its up and down events", async (fixture) => {
    const one = await fixture.openPeer({ id: 1 });
    for (let run = 0; run < 5; run++) {
      const two = await fixture.openPeer({ id: 2, instance: 100 + run });
      setPeers(two, one);
      await sendAndAwaitDelivery(two, one, `run ${run}`);
      for (let i = 0; i < 100; i++) two.endpoint.send(1, 'votes', [bytesOf('last frame')]);
      await two.transport.close();
      await waitUntil(() => !isConnectedTo(one, 2), 'the peer is down');
    }
    // `checkEvents` checks the order of the events, as it does after every case.
  }),
  defineCase('reconnects to a peer that restarts', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    two.endpoint.close();
    await waitUntil(() => !isConnectedTo(one, 2), 'the peer is down');
    assert.equal(one.endpoint.send(2, 'votes', [bytesOf('lost')]), false);
    const drainsBefore = countEvents(one, 'drain');
    const restarted = await fixture.openPeer({ id: 2 }, { runsOn: two }); // Same transport.
    await waitUntilConnected(one, restarted);
    await waitUntil(() => countEvents(one, 'drain') > drainsBefore, 'drain fires');
    await sendAndAwaitDelivery(one, restarted, 'again');
    assert.deepEqual(textsReceivedBy(restarted), ['again']);
  }),
  defineCase('connects to the new address of a peer', async (fixture) => {
    for (const isDownFirst of [true, false]) {
      const [one, two] = await fixture.connectPair();
      // The moved peer has no address to dial, so replica 1 must open the connection.
      const moved = await fixture.openPeer({ id: 2 });
      moved.endpoint.setPeers([{ id: 1, addresses: {} }]);
      if (isDownFirst) {
        await two.transport.close();
        await waitUntil(() => !isConnectedTo(one, 2), 'the peer is down');
      }
      setPeers(one, moved);
      await two.transport.close();
      await waitUntilConnected(one, moved);
      await sendAndAwaitDelivery(one, moved, 'moved');
    }
  }),
  defineCase('setPeers keeps the connection to a peer that stays listed', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    await runRoundTrips(one, two, 5);
    const downsBefore = countEvents(one, 'down');
    const three = await fixture.openPeer({ id: 3 });
    setPeers(one, three, two);
    await waitUntilConnected(one, three);
    await runRoundTrips(one, two, 5);
    const downs = one.events.filter((event) => event.kind === 'down' && event.peer.id === 2);
    assert.equal(downs.length, downsBefore);
  }),
  defineCase("a frame handler that throws resets only its group's connection", async (fixture) => {
    for (const lane of bothLanes) {
      const [one, two] = await fixture.connectPair();
      const otherOne = await fixture.openPeer({ id: 1, group: 'other' }, { runsOn: one });
      const otherTwo = await fixture.openPeer({ id: 2, group: 'other' }, { runsOn: two });
      connectAll(otherOne, otherTwo);
      await waitUntilConnected(otherOne, otherTwo);
      two.hooks.onEvent = ({ kind }) => {
        if (kind !== 'frame') return;
        delete two.hooks.onEvent;
        throw new RslError('RSL_FRAME_INVALID', 'the transport must catch this error');
      };
      await sendAndAwaitDelivery(one, two, 'invalid', lane);
      for (const peer of [two, one])
        await waitUntil(() => countEvents(peer, 'down') > 0, 'the connection closes');
      await waitUntilConnected(one, two);
      await sendAndAwaitDelivery(one, two, 'valid', lane);
      await sendAndAwaitDelivery(otherOne, otherTwo, 'unaffected', lane);
      assert.equal(countEvents(otherTwo, 'down'), 0, 'another group was disconnected');
    }
  }),
];

const largeFrame = new Uint8Array(guestFrameBytesMax + 1);

/** Connects replica 2 (the guest) to replica 1 (the host), which never calls `setPeers`. */
async function connectGuest(
  fixture: TransportFixture,
): Promise<readonly [host: TestPeer, guest: TestPeer]> {
  const [host, guest] = [await fixture.openPeer({ id: 1 }), await fixture.openPeer({ id: 2 })];
  setPeers(guest, host);
  await waitUntilConnected(host, guest);
  return [host, guest];
}

const guestCases: readonly TransportCase[] = [
  defineCase('a guest exchanges only frames of up to guestFrameBytesMax', async (fixture) => {
    const [host, guest] = await connectGuest(fixture);
    for (const [from, to] of [
      [host, guest],
      [guest, host],
    ] as const) {
      for (const lane of ['votes', 'bulk'] as const) {
        assert.equal(from.endpoint.send(to.local.id, lane, [largeFrame]), false);
        await sendAndAwaitDelivery(from, to, lane.padEnd(guestFrameBytesMax), lane);
      }
      assert.equal(textsReceivedBy(to).length, 2);
    }
  }),
  defineCase('queues at most guestQueueBytesMax per lane for a guest', async (fixture) => {
    for (const lane of bothLanes) {
      const [host, guest] = await connectGuest(fixture);
      for (const [from, to] of [
        [host, 2],
        [guest, 1],
      ] as const) {
        const drainsBefore = countEvents(from, 'drain');
        assert.ok(fillLane(from, to, lane, KiB) > 0);
        assert.ok(from.endpoint.queuedBytes(to) <= guestQueueBytesMax);
        await waitUntil(() => countEvents(from, 'drain') > drainsBefore, 'drain fires');
      }
    }
  }),
  defineCase('adding a guest to setPeers lifts its limits without a reconnect', async (fixture) => {
    const [host, guest] = await connectGuest(fixture);
    assert.equal(host.endpoint.send(2, 'bulk', [largeFrame]), false);
    assert.equal(guest.endpoint.send(1, 'bulk', [largeFrame]), false);
    host.endpoint.setPeers([{ id: 2, addresses: {} }]);
    for (const [from, to] of [
      [host, guest],
      [guest, host],
    ] as const) {
      await waitUntil(() => countEvents(from, 'drain') > 0, 'drain fires');
      await sendAndAwaitDelivery(from, to, 'x'.repeat(100 * KiB), 'bulk');
      assert.equal(countEvents(from, 'down'), 0);
    }
  }),
  defineCase('a peer demoted to a guest still gets its queued frames', async (fixture) => {
    // On a busy machine, the frames can take longer than a guest may usually stay.
    const [one, two] = await fixture.connectPair(undefined, /* guestTimeoutMs */ 60_000);
    for (let i = 0; i < 8; i++)
      assert.ok(one.endpoint.send(2, 'bulk', [numberedFrame(i), new Uint8Array(256 * KiB)]));
    one.endpoint.setPeers([]);
    assert.equal(one.endpoint.send(2, 'votes', [largeFrame]), false);
    two.endpoint.send(1, 'bulk', [largeFrame]); // Replica 2 may not know yet that it is a guest.
    // A transport may lose any frame, so half of the frames are enough.
    const arrivedCount = () => new Set(framesReceivedBy(two).map(frameNumberOf)).size;
    await waitUntil(() => arrivedCount() >= (two.isReliable ? 8 : 4), 'the queued frames arrive');
    await sendAndAwaitDelivery(two, one, 'small', 'bulk');
    assert.deepEqual(textsReceivedBy(one), ['small']);
  }),
  defineCase('a guest times out, even if another group uses the connection', async (fixture) => {
    const guestTimeoutMs = 200;
    const local = await fixture.openTransport({}, guestTimeoutMs);
    const remote = await fixture.openTransport({}, guestTimeoutMs);
    const one = await fixture.openPeer({ id: 1, group: 'listed' }, { runsOn: local });
    const two = await fixture.openPeer({ id: 2, group: 'listed' }, { runsOn: remote });
    const host = await fixture.openPeer({ id: 1 }, { runsOn: local });
    const guest = await fixture.openPeer({ id: 2 }, { runsOn: remote });
    connectAll(one, two);
    await waitUntilConnected(one, two);
    setPeers(guest, host);
    await waitUntil(() => {
      assert.equal(host.endpoint.send(2, 'bulk', [largeFrame]), false);
      assert.equal(guest.endpoint.send(1, 'bulk', [largeFrame]), false);
      return countEvents(host, 'up') >= 2;
    }, 'the guest is disconnected and connects again');
    assert.equal(countEvents(one, 'down'), 0);
  }),
  defineCase('a demoted peer times out, but an admitted guest does not', async (fixture) => {
    const [host, demoted] = await fixture.connectPair(undefined, /* guestTimeoutMs */ 200);
    const admitted = await fixture.openPeer({ id: 3 });
    setPeers(admitted, host);
    await waitUntilConnected(host, admitted);
    const eventCount = host.events.length;
    host.endpoint.setPeers([{ id: 3, addresses: {} }]);
    const wentDown = ({ local }: TestPeer) =>
      host.events.slice(eventCount).some((e) => e.kind === 'down' && e.peer.id === local.id);
    // The admitted peer was a guest first, so its timeout would have expired first.
    await waitUntil(() => wentDown(demoted), 'the demoted peer is disconnected');
    await runRoundTrips(host, admitted, 5);
    assert.ok(!wentDown(admitted), 'the admitted peer was disconnected');
  }),
];

const refusalCases: readonly TransportCase[] = [
  defineCase('refuses a peer from another group', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const other = await fixture.openPeer({ id: 3, group: 'another' });
    setPeers(other, one, two);
    setPeers(one, two, other);
    // Let some time pass, in case the peer connects late. The cases below do the same.
    await runRoundTrips(one, two);
    assert.deepEqual(other.events, []);
    assert.ok(!isConnectedTo(one, 3) && !isConnectedTo(two, 3));
  }),
  defineCase('refuses a peer whose ID is not the one dialed', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const three = await fixture.openPeer({ id: 3 });
    one.endpoint.setPeers([
      { id: 2, addresses: two.addresses },
      { id: 7, addresses: three.addresses },
    ]);
    await runRoundTrips(one, two);
    assert.ok(!isConnectedTo(one, 7) && !isConnectedTo(one, 3));
    assert.deepEqual(three.events, []);
  }),
  defineCase('refuses a peer that claims the local ID', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const duplicate = await fixture.openPeer({ id: 1, store: storeOf(77) });
    duplicate.endpoint.setPeers([{ id: 2, addresses: one.addresses }]);
    await runRoundTrips(one, two);
    assert.deepEqual(duplicate.events, []);
    assert.ok(!isConnectedTo(one, 1));
  }),
  defineCase('refuses a second peer with the same ID but a different store', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const duplicate = await fixture.openPeer({ ...two.local, store: storeOf(77) });
    setPeers(duplicate, one);
    await runRoundTrips(one, two);
    assert.deepEqual(duplicate.events, []);
    await two.transport.close();
    // Once the first peer is gone, the duplicate may connect: transports do not check membership.
    await waitUntilConnected(one, duplicate);
    const lastUp = one.events.findLast((event) => event.kind === 'up');
    assert.equal(lastUp?.kind === 'up' ? lastUp.peer.store : '', storeOf(77));
  }),
  defineCase('refuses a second instance of a connected peer', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    const duplicate = await fixture.openPeer({ id: 2, instance: 77 });
    setPeers(duplicate, one);
    await runRoundTrips(one, two);
    assert.deepEqual(duplicate.events, []);
    await two.transport.close();
    await waitUntilConnected(one, duplicate);
  }),
];

const groupCases: readonly TransportCase[] = [
  defineCase('multiplexes several groups without mixing their frames', async (fixture) => {
    const [local, remote] = [await fixture.openTransport(), await fixture.openTransport()];
    const pairs: (readonly [TestPeer, TestPeer])[] = [];
    for (const group of ['one', 'two', 'drei €']) {
      const one = await fixture.openPeer({ id: 1, group }, { runsOn: local });
      const two = await fixture.openPeer({ id: 2, group }, { runsOn: remote });
      connectAll(one, two);
      pairs.push([one, two]);
    }
    for (const [one, two] of pairs) await sendAndAwaitDelivery(one, two, `in ${one.local.group}`);
    for (const [one, two] of pairs) {
      assert.deepEqual(textsReceivedBy(two), [`in ${one.local.group}`]);
    }
  }),
  defineCase('opening a group twice throws RSL_INVALID_OPTION', async (fixture) => {
    const transport = await fixture.openTransport();
    const first = await fixture.openPeer({ id: 1 }, { runsOn: transport });
    await assert.rejects(fixture.openPeer({ id: 2 }, { runsOn: transport }), {
      code: 'RSL_INVALID_OPTION',
    });
    first.endpoint.close();
    await fixture.openPeer({ id: 1 }, { runsOn: transport });
  }),
];

const lifecycleCases: readonly TransportCase[] = [
  defineCase('has an address once it is listening', async (fixture) => {
    const { transport } = await fixture.openTransport();
    assert.ok(transport.address.length > 0);
  }),
  defineCase('closing a transport closes its endpoints and stops all events', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    two.endpoint.send(1, 'votes', [bytesOf('too late')]);
    const closing = one.transport.close();
    const eventCount = one.events.length;
    await closing;
    await waitUntil(() => !isConnectedTo(two, 1), 'the other side notices');
    for (let i = 0; i < 50; i++) await yieldToEventLoop();
    assert.equal(one.events.length, eventCount);
    assert.equal(one.endpoint.send(2, 'votes', [bytesOf('x')]), false);
  }),
  defineCase(
    'closing an endpoint stops its events, even from inside a handler',
    async (fixture) => {
      const [one, two] = await fixture.connectPair();
      let eventCount = 0;
      one.hooks.onEvent = ({ kind }) => {
        if (kind !== 'frame') return;
        delete one.hooks.onEvent;
        one.endpoint.close();
        eventCount = one.events.length;
      };
      await waitUntil(() => {
        for (let i = 0; i < 10; i++) two.endpoint.send(1, 'votes', [numberedFrame(i)]);
        return !isConnectedTo(two, 1);
      }, 'the other side notices');
      assert.equal(one.endpoint.send(2, 'votes', [bytesOf('x')]), false);
      for (let i = 0; i < 50; i++) await yieldToEventLoop();
      assert.equal(one.events.length, eventCount);
    },
  ),
  defineCase('close is idempotent', async (fixture) => {
    const [one] = await fixture.connectPair();
    one.endpoint.close();
    one.endpoint.close();
    await Promise.all([one.transport.close(), one.transport.close()]);
    await one.transport.close();
    one.endpoint.close();
  }),
  defineCase('closing an endpoint does not affect other groups', async (fixture) => {
    const [local, remote] = [await fixture.openTransport(), await fixture.openTransport()];
    const one = await fixture.openPeer({ id: 1, group: 'stays' }, { runsOn: local });
    const two = await fixture.openPeer({ id: 2, group: 'stays' }, { runsOn: remote });
    const closingOne = await fixture.openPeer({ id: 1, group: 'goes' }, { runsOn: local });
    const closingTwo = await fixture.openPeer({ id: 2, group: 'goes' }, { runsOn: remote });
    connectAll(one, two);
    connectAll(closingOne, closingTwo);
    await waitUntilConnected(one, two);
    await waitUntilConnected(closingOne, closingTwo);
    closingOne.endpoint.close();
    await waitUntil(() => !isConnectedTo(closingTwo, 1), 'the other side notices');
    await sendAndAwaitDelivery(one, two, 'still here');
    assert.ok(!one.events.some((event) => event.kind === 'down'));
  }),
];

/** The cases that every `Transport` must pass. */
export const transportCases: readonly TransportCase[] = [
  ...frameCases,
  ...queueCases,
  ...connectionCases,
  ...guestCases,
  ...refusalCases,
  ...groupCases,
  ...lifecycleCases,
  ...transportOptionalCases,
];
