/** The conformance suite for connections between clients and replicas. */
import assert from 'node:assert/strict';
import { frameError } from '@rsl/core/protocol';
import { type ConformanceCase, KiB, MiB } from './case.ts';
import {
  defineClientCase,
  fillSendQueue,
  type ClientNetworkFactory,
  ConnectionProbe,
  type ClientTransportFixture,
} from './client-transport-fixture.ts';
import { bytesOf, numberedFrame, frameNumberOf, waitUntil } from './transport-fixture.ts';

type ClientCase = ConformanceCase<ClientNetworkFactory>;

/** Asserts that frames 0 to `count - 1` arrived, each once and in order. */
function assertInOrder(probe: ConnectionProbe, count: number): void {
  assert.equal(probe.frames.length, count);
  for (const [i, frame] of probe.frames.entries()) assert.equal(frameNumberOf(frame), i);
}

/**
 * Sends numbered frames to a paused receiver until the sender blocks. Returns the number sent. A
 * later send may still succeed, because the network can take more bytes from the queue at any time.
 */
async function sendUntilBlocked(
  fixture: ClientTransportFixture,
  from: ConnectionProbe,
  frameBytes: number,
): Promise<number> {
  // More than any kernel will buffer for one connection.
  const bytesMax = 64 * MiB;
  const filler = new Uint8Array(frameBytes - numberedFrame(0).length);
  for (let sent = 0; sent * frameBytes < bytesMax; sent++) {
    if (from.connection.send([numberedFrame(sent), filler])) continue;
    const { drainCount: drainsBefore } = from;
    // The send was refused. Wait briefly: if `drain` follows, the sender is not blocked yet.
    await fixture.runRoundTrips(20);
    if (from.drainCount === drainsBefore) {
      // A transport may delay `drain` until much of its queue is free, so the queue may have some
      // space left. Fill that space too.
      while (sent * frameBytes < bytesMax && from.connection.send([numberedFrame(sent), filler]))
        sent += 1;
      return sent;
    }
    sent -= 1; // Retry the refused frame.
  }
  assert.fail(`sent ${bytesMax} bytes to a paused receiver without backpressure`);
}

const frameCases: readonly ClientCase[] = [
  defineClientCase('delivers each frame once, unchanged and in order', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    const sizes = [1, 7, 8, 9, 64, 4_095, 16_383, 16_384, 65_527, 65_528, 65_536, 1 << 20];
    const sent = sizes.map((size, i) => new Uint8Array(size).map((_, j) => (j * 31 + i) & 0xff));
    for (const [from, to] of [
      [client, replica],
      [replica, client],
    ] as const) {
      for (const frame of sent) assert.equal(from.connection.send([frame]), true);
      await waitUntil(() => to.frames.length >= sent.length, 'all frames arrive');
      for (const [i, frame] of sent.entries()) {
        assert.ok(Buffer.compare(to.frames[i] ?? new Uint8Array(0), frame) === 0, `frame ${i}`);
      }
    }
    await fixture.runRoundTrips();
    assert.deepEqual([client.frames.length, replica.frames.length], [sizes.length, sizes.length]);
  }),
  defineClientCase('preserves the order of frames of mixed sizes', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    const count = 3_000;
    for (let i = 0; i < count; i++) {
      // Mix in large frames, which may take a different code path in the sender.
      const filler = i % 100 === 0 ? new Uint8Array(20_000) : new Uint8Array(i % 50);
      assert.equal(client.connection.send([numberedFrame(i), filler]), true);
    }
    await waitUntil(() => replica.frames.length >= count, 'all frames arrive');
    assertInOrder(replica, count);
  }),
  defineClientCase('send concatenates its parts into one frame', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    const parts = ['one ', '', 'frame ', 'x'.repeat(40_000), ' of parts'];
    assert.equal(client.connection.send(parts.map(bytesOf)), true);
    await waitUntil(() => replica.frames.length > 0, 'the frame arrives');
    assert.deepEqual(replica.texts, [parts.join('')]);
  }),
  defineClientCase(
    'send throws a RangeError for an empty frame or one larger than frameBytesMax',
    async (fixture) => {
      const [client, replica] = await fixture.connectPair();
      for (const from of [client, replica]) {
        assert.throws(() => from.connection.send([new Uint8Array(300_001)]), RangeError);
        assert.throws(
          () => from.connection.send([new Uint8Array(300_000), new Uint8Array(1)]),
          RangeError,
        );
        assert.throws(() => from.connection.send([]), RangeError);
        assert.throws(() => from.connection.send([new Uint8Array(0)]), RangeError);
      }
      const frame = new Uint8Array(300_000).map((_, i) => i % 251);
      assert.equal(client.connection.send([frame]), true);
      await waitUntil(() => replica.frames.length > 0, 'the frame arrives');
      assert.ok(Buffer.compare(replica.frames[0] ?? new Uint8Array(0), frame) === 0);
      assert.equal(client.isClosed, false);
    },
    { frameBytesMax: 300_000, sendQueueBytesMax: 1_000_000 },
  ),
  defineClientCase('delivers frames sent in both directions at once', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    for (let i = 0; i < 500; i++) {
      assert.ok(client.connection.send([numberedFrame(i)]));
      assert.ok(replica.connection.send([numberedFrame(i)]));
    }
    await waitUntil(() => client.frames.length + replica.frames.length >= 1_000, 'all arrive');
    assertInOrder(client, 500);
    assertInOrder(replica, 500);
  }),
  defineClientCase('connections are independent of each other', async (fixture) => {
    const server = await fixture.startServer();
    const pairs: (readonly [ConnectionProbe, ConnectionProbe])[] = [];
    for (let i = 0; i < 5; i++) pairs.push(await fixture.connect(server));
    for (const [i, [client, replica]] of pairs.entries()) {
      client.send(`from ${i}`);
      replica.send(`to ${i}`);
    }
    await waitUntil(
      () => pairs.every((pair) => pair.every((p) => p.frames.length > 0)),
      'all arrive',
    );
    const [first] = pairs;
    first?.[0].connection.close();
    await waitUntil(() => first?.[1].isClosed === true, 'the first connection closes');
    await fixture.runRoundTrips();
    for (const [i, [client, replica]] of pairs.entries()) {
      assert.deepEqual([client.texts, replica.texts], [[`to ${i}`], [`from ${i}`]]);
      assert.equal(replica.isClosed, i === 0);
    }
  }),
];

const smallLimits = { sendQueueBytesMax: 256 * KiB, frameBytesMax: 100 * KiB };

const backpressureCases: readonly ClientCase[] = [
  defineClientCase(
    'send returns false and drops the frame if the queue would exceed sendQueueBytesMax',
    async (fixture) => {
      const [client, replica] = await fixture.connectPair();
      let peakBytes = 0;
      for (let round = 0; round < 5; round++) {
        const before = replica.frames.length;
        const { drainCount: drainsBefore } = client;
        const sent = fillSendQueue(client, new Uint8Array(32 * KiB));
        peakBytes = Math.max(peakBytes, client.connection.queuedBytes);
        await waitUntil(() => client.drainCount > drainsBefore, 'a drain follows');
        await waitUntil(() => replica.frames.length >= before + sent, 'the queued frames arrive');
        await waitUntil(() => client.connection.queuedBytes === 0, 'the queue is empty');
        assert.equal(replica.frames.length, before + sent);
      }
      assert.ok(peakBytes <= smallLimits.sendQueueBytesMax, `${peakBytes} bytes were queued`);
      assert.ok(peakBytes > smallLimits.sendQueueBytesMax / 2, 'the queue should have filled up');
      await fixture.runRoundTrips();
      assert.equal(client.drainCount, 5, 'expected one drain per refused send');
    },
    smallLimits,
  ),
  defineClientCase(
    'a sender that resumes sending on each drain event loses no frames',
    async (fixture) => {
      const [client, replica] = await fixture.connectPair();
      const count = 2_000;
      const filler = new Uint8Array(5_000);
      let next = 0;
      const sendUntilRefused = (): void => {
        while (next < count && client.connection.send([numberedFrame(next), filler])) next += 1;
      };
      client.onEvent = (event) => event === 'drain' && sendUntilRefused();
      sendUntilRefused();
      assert.ok(next < count, 'expected at least one refused send');
      await waitUntil(() => replica.frames.length >= count, 'all frames arrive');
      assertInOrder(replica, count);
    },
    smallLimits,
  ),
  defineClientCase(
    'emits drain only when the queue has space for the frame that was refused',
    async (fixture) => {
      const [client, replica] = await fixture.connectPair(({ connection }) => connection.pause());
      let sent = await sendUntilBlocked(fixture, client, 20 * KiB);
      const large = new Uint8Array(100 * KiB);
      let isAccepted: boolean | undefined;
      client.onEvent = (event) => {
        if (event === 'drain') isAccepted ??= client.connection.send([large]);
      };
      sent += fillSendQueue(client, large);
      replica.connection.resume();
      await waitUntil(() => isAccepted !== undefined, 'a drain follows');
      assert.ok(isAccepted, 'the frame was refused again after drain');
      await waitUntil(() => replica.frames.length > sent, 'all arrive');
    },
    { sendQueueBytesMax: 120 * KiB, frameBytesMax: 100 * KiB },
  ),
  defineClientCase(
    'pause stops delivery until resume',
    async (fixture) => {
      const [client, replica] = await fixture.connectPair(({ connection }) => connection.pause());
      const sent = await sendUntilBlocked(fixture, client, 32 * KiB);
      await fixture.runRoundTrips();
      // Only frames that arrived before the pause may be delivered, and all were sent after it.
      assert.equal(replica.frames.length, 0, 'frames arrived while paused');
      assert.ok(sent > 0, 'an empty queue refused a frame');
      replica.connection.resume();
      await waitUntil(() => replica.frames.length >= sent, 'all arrive');
      assertInOrder(replica, sent);
    },
    smallLimits,
  ),
  defineClientCase('pause affects only one direction of one connection', async (fixture) => {
    const server = await fixture.startServer();
    const [client, replica] = await fixture.connect(server);
    const [otherClient, otherReplica] = await fixture.connect(server);
    replica.connection.pause();
    replica.connection.pause(); // A second call has no effect.
    client.send('held up');
    replica.send('the other way');
    otherClient.send('another connection');
    await waitUntil(() => client.frames.length + otherReplica.frames.length === 2, 'others arrive');
    replica.connection.resume();
    replica.connection.resume();
    await waitUntil(() => replica.texts.includes('held up'), 'the held frame arrives');
    client.send('after it');
    await waitUntil(() => replica.frames.length === 2, 'the next frame arrives');
  }),
];

const connectCases: readonly ClientCase[] = [
  defineClientCase('emits open asynchronously, once connected', async (fixture) => {
    const { listener, probes } = await fixture.startServer();
    const client = fixture.dial(listener.address);
    assert.deepEqual(client.events, []);
    assert.equal(client.send('too early'), false);
    await waitUntil(() => client.events.length > 0, 'the client gets an event');
    assert.deepEqual(client.events, ['open']);
    assert.equal(probes.length, 1, 'the replica should have accepted the connection');
    await fixture.runRoundTrips();
    assert.deepEqual(probes[0]?.events, []);
    assert.equal(client.connection.remote, listener.address);
    assert.notEqual(probes[0]?.connection.remote, '');
  }),
  defineClientCase('delivers a frame that the server sends while accepting', async (fixture) => {
    const { listener } = await fixture.startServer((probe) => probe.send('welcome'));
    const client = fixture.dial(listener.address);
    await waitUntil(() => client.frames.length > 0, 'the frame arrives');
    assert.deepEqual(client.events, ['open', 'frame']);
    assert.deepEqual(client.texts, ['welcome']);
  }),
  defineClientCase('delivers a frame sent from the open handler', async (fixture) => {
    const { listener, probes } = await fixture.startServer();
    const client = new ConnectionProbe();
    client.onEvent = (event) => event === 'open' && client.send('hello');
    fixture.dial(listener.address, client);
    await waitUntil(() => probes[0]?.texts[0] === 'hello', 'the frame arrives');
  }),
  defineClientCase('emits closed with an error if connecting fails', async (fixture) => {
    const listener = await fixture.openListener();
    const { address } = listener;
    await listener.close();
    const client = fixture.dial(address);
    assert.deepEqual(client.events, []);
    await waitUntil(() => client.events.length > 0, 'the client gets an event');
    assert.deepEqual(client.events, ['closed']);
    assert.ok(client.error instanceof Error);
    assert.equal(client.send('undeliverable'), false);
  }),
  defineClientCase('emits closed with an error for an invalid address', async (fixture) => {
    const client = fixture.dial('no address');
    assert.deepEqual(client.events, []);
    await waitUntil(() => client.events.length > 0, 'the client gets an event');
    assert.deepEqual(client.events, ['closed']);
    assert.ok(client.error instanceof Error);
  }),
  defineClientCase('accepts connections only after serve is called', async (fixture) => {
    const listener = await fixture.openListener();
    const earlyClient = fixture.dial(listener.address);
    await waitUntil(() => earlyClient.events.length > 0, 'the early client is refused');
    assert.deepEqual(earlyClient.lifecycleEvents, ['closed']);
    const probes: ConnectionProbe[] = [];
    listener.serve((connection) => {
      const probe = new ConnectionProbe();
      probe.connection = connection;
      probes.push(probe);
      return probe.handlers;
    });
    const lateClient = fixture.dial(listener.address);
    await waitUntil(() => lateClient.lifecycleEvents.includes('open'), 'the late client connects');
    assert.equal(probes.length, 1);
    assert.throws(() => listener.serve(() => new ConnectionProbe().handlers));
  }),
  defineClientCase('a client that closes before open gets no events', async (fixture) => {
    const { listener, probes } = await fixture.startServer();
    const client = fixture.dial(listener.address);
    client.connection.close();
    client.connection.close(); // A second call has no effect.
    await fixture.runRoundTrips();
    assert.deepEqual(client.events, []);
    await waitUntil(() => probes.every((probe) => probe.isClosed), 'the replica side closes');
  }),
  defineClientCase('an address in use fails with RSL_LISTEN_FAILED', async (fixture) => {
    const listener = await fixture.openListener();
    await assert.rejects(fixture.openListener(listener.address), { code: 'RSL_LISTEN_FAILED' });
    await listener.close();
    const reopened = await fixture.openListener(listener.address);
    assert.equal(reopened.address, listener.address);
  }),
];

const closeCases: readonly ClientCase[] = [
  ...(['client', 'replica'] as const).map((closingSide) =>
    defineClientCase(`close by the ${closingSide} flushes queued frames`, async (fixture) => {
      const [client, replica] = await fixture.connectPair();
      const [from, to] = closingSide === 'client' ? [client, replica] : [replica, client];
      for (let i = 0; i < 200; i++) assert.ok(from.connection.send([numberedFrame(i)]));
      from.connection.close();
      await waitUntil(() => to.isClosed, 'the other side closes');
      assert.deepEqual(to.frames.map(frameNumberOf), [...Array.from({ length: 200 }).keys()]);
      assert.equal(to.error, undefined);
      assert.equal(to.events.at(-1), 'closed');
      assert.ok(!from.isClosed, 'the side that called close must not get a closed event');
    }),
  ),
  ...(['client', 'replica'] as const).map((closingSide) =>
    defineClientCase(`the ${closingSide} gets no events after it calls close`, async (fixture) => {
      const [client, replica] = await fixture.connectPair();
      const [from, to] = closingSide === 'client' ? [replica, client] : [client, replica];
      // The receiver is the closing side. It closes after the third frame.
      to.onEvent = () => to.frames.length === 3 && to.connection.close();
      for (let i = 0; i < 100; i++) from.connection.send([numberedFrame(i)]);
      await waitUntil(() => from.isClosed, 'the other side closes');
      await fixture.runRoundTrips();
      assert.deepEqual(to.frames.map(frameNumberOf), [0, 1, 2]);
      assert.ok(!to.isClosed);
      assert.equal(to.send('too late'), false);
      assert.equal(to.connection.queuedBytes, 0);
    }),
  ),
  defineClientCase('emits closed once, as the last event', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    client.connection.close();
    client.connection.close(); // A second call has no effect.
    await waitUntil(() => replica.isClosed, 'the replica side closes');
    assert.equal(replica.send('too late'), false);
    replica.connection.pause();
    replica.connection.resume();
    replica.connection.close();
    await fixture.runRoundTrips();
    assert.deepEqual(replica.events, ['closed']);
    assert.deepEqual(client.events, ['open']);
  }),
  defineClientCase('both sides may close at the same time', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    client.connection.close();
    replica.connection.close();
    await fixture.runRoundTrips();
    assert.deepEqual([client.lifecycleEvents, replica.lifecycleEvents], [['open'], []]);
  }),
  defineClientCase('a paused connection can be closed', async (fixture) => {
    const [client, replica] = await fixture.connectPair();
    replica.connection.pause();
    for (let i = 0; i < 50; i++) client.connection.send([new Uint8Array(10_000)]);
    await fixture.runRoundTrips();
    const received = replica.frames.length;
    replica.connection.close();
    await waitUntil(() => client.isClosed, 'the client side closes');
    assert.equal(replica.frames.length, received);
    assert.ok(!replica.isClosed);
  }),
  ...[new Error('the receiver failed'), frameError('malformed frame')].map((error) =>
    defineClientCase(`closes if the frame handler throws ${error.name}`, async (fixture) => {
      const server = await fixture.startServer();
      const [client, replica] = await fixture.connect(server);
      const [otherClient, otherReplica] = await fixture.connect(server);
      replica.onEvent = (event) => {
        if (event === 'frame') throw error;
      };
      for (let i = 0; i < 5; i++) client.connection.send([numberedFrame(i)]);
      await waitUntil(() => replica.events.length > 1, 'the replica side closes');
      assert.deepEqual(replica.events, ['frame', 'closed']);
      await waitUntil(() => client.isClosed, 'the client side closes');
      assert.equal(replica.error, error);
      otherClient.send('still here');
      await waitUntil(() => otherReplica.frames.length === 1, 'the other connection still works');
    }),
  ),
  defineClientCase('listener.close ends connections without local events', async (fixture) => {
    const server = await fixture.startServer();
    const pairs = [await fixture.connect(server), await fixture.connect(server)];
    for (const [client] of pairs) client.send('in flight');
    const closing = server.listener.close();
    await Promise.all([closing, server.listener.close()]);
    await waitUntil(() => pairs.every(([client]) => client.isClosed), 'all clients close');
    await fixture.runRoundTrips();
    for (const [, replica] of pairs) assert.deepEqual(replica.events, []); // Not even `closed`.
    const lateClient = fixture.dial(server.listener.address);
    await waitUntil(() => lateClient.isClosed, 'a new client is refused');
    assert.deepEqual(lateClient.lifecycleEvents, ['closed']);
  }),
];

/** The cases that every `ClientListener` and `ClientConnector` must pass. */
export const clientTransportCases: readonly ClientCase[] = [
  ...frameCases,
  ...backpressureCases,
  ...connectCases,
  ...closeCases,
];
