import assert from 'node:assert/strict';
import { FrameError } from '../errors/errors.ts';
import type { ConformanceCase } from './case.ts';
import {
  defineClientCase,
  type OpenClientNetwork,
  ConnectionProbe,
} from './client-transport-fixture.ts';
import { numberedFrame, numberOf, until } from './transport-fixture.ts';

type ClientCase = ConformanceCase<OpenClientNetwork>;

const coded = (wanted: string) => (error: unknown) =>
  typeof error === 'object' && error !== null && 'code' in error && error.code === wanted;

const beginnings: readonly ClientCase[] = [
  defineClientCase(
    'open is told once it stands, and nothing before connect returns',
    async (stage) => {
      const { listener, probes } = await stage.startServer();
      const client = stage.dial(listener.address);
      assert.deepEqual(client.events, []);
      assert.equal(client.send('too early'), false);
      await until(() => client.events.length > 0, 'it is told');
      assert.deepEqual(client.events, ['open']);
      assert.equal(probes.length, 1, 'the replica has taken it in');
      await stage.runRoundTrips();
      assert.deepEqual(probes[0]?.events, []);
      assert.equal(client.connection.remote, listener.address);
      assert.notEqual(probes[0]?.connection.remote, '');
    },
  ),
  defineClientCase('what a replica sends while it takes one in comes after open', async (stage) => {
    const { listener } = await stage.startServer((party) => party.send('welcome'));
    const client = stage.dial(listener.address);
    await until(() => client.frames.length > 0, 'it arrives');
    assert.deepEqual(client.events, ['open', 'frame']);
    assert.deepEqual(client.texts, ['welcome']);
  }),
  defineClientCase('what a client sends as it hears open arrives', async (stage) => {
    const { listener, probes } = await stage.startServer();
    const client = new ConnectionProbe();
    client.onEvent = (what) => what === 'open' && client.send('hello');
    stage.dial(listener.address, client);
    await until(() => probes[0]?.texts[0] === 'hello', 'it arrives');
  }),
  defineClientCase('closed is told if it does not come to open', async (stage) => {
    const listener = await stage.openListener();
    const { address } = listener;
    await listener.close();
    const client = stage.dial(address);
    assert.deepEqual(client.events, []);
    await until(() => client.events.length > 0, 'it is told');
    assert.deepEqual(client.events, ['closed']);
    assert.ok(client.error instanceof Error);
    assert.equal(client.send('to nobody'), false);
  }),
  defineClientCase('an address that is none is closed with an error', async (stage) => {
    const client = stage.dial('no address');
    assert.deepEqual(client.events, []);
    await until(() => client.events.length > 0, 'it is told');
    assert.deepEqual(client.events, ['closed']);
    assert.ok(client.error instanceof Error);
  }),
  defineClientCase('takes connections in from serve on, and none before', async (stage) => {
    const listener = await stage.openListener();
    const early = stage.dial(listener.address);
    await until(() => early.events.length > 0, 'the end of the first is heard');
    assert.deepEqual(early.lifecycleEvents, ['closed']);
    const parties: ConnectionProbe[] = [];
    listener.serve((connection) => {
      const party = new ConnectionProbe();
      party.connection = connection;
      parties.push(party);
      return party.on;
    });
    const late = stage.dial(listener.address);
    await until(() => late.lifecycleEvents.includes('open'), 'the second is in');
    assert.equal(parties.length, 1);
    assert.throws(() => listener.serve(() => new ConnectionProbe().on));
  }),
  defineClientCase('a client that closes before open hears nothing', async (stage) => {
    const { listener, probes } = await stage.startServer();
    const client = stage.dial(listener.address);
    client.connection.close();
    client.connection.close();
    await stage.runRoundTrips();
    assert.deepEqual(client.events, []);
    await until(() => probes.every((party) => party.isClosed), 'no connection is left of it');
  }),
  defineClientCase(
    'an address in use is RSL_LISTEN_FAILED, and free after close',
    async (stage) => {
      const listener = await stage.openListener();
      await assert.rejects(stage.openListener(listener.address), coded('RSL_LISTEN_FAILED'));
      await listener.close();
      const again = await stage.openListener(listener.address);
      assert.equal(again.address, listener.address);
    },
  ),
];

const endings: readonly ClientCase[] = [
  ...(['client', 'replica'] as const).map((closer) =>
    defineClientCase(`what is queued is sent before a ${closer}'s end`, async (stage) => {
      const [client, replica] = await stage.connectPair();
      const [from, to] = closer === 'client' ? [client, replica] : [replica, client];
      for (let i = 0; i < 200; i++) assert.ok(from.connection.send([numberedFrame(i)]));
      from.connection.close();
      await until(() => to.isClosed, 'the end is heard');
      assert.deepEqual(to.frames.map(numberOf), [...numbers(200)]);
      assert.equal(to.error, undefined);
      assert.equal(to.events.at(-1), 'closed');
      assert.ok(!from.isClosed, 'it is not told to whoever closed it');
    }),
  ),
  ...(['client', 'replica'] as const).map((closer) =>
    defineClientCase(`no event comes after a ${closer}'s close`, async (stage) => {
      const [client, replica] = await stage.connectPair();
      const [from, to] = closer === 'client' ? [replica, client] : [client, replica];
      to.onEvent = () => to.frames.length === 3 && to.connection.close();
      for (let i = 0; i < 100; i++) from.connection.send([numberedFrame(i)]);
      await until(() => from.isClosed, 'the end is heard');
      await stage.runRoundTrips();
      assert.deepEqual(to.frames.map(numberOf), [0, 1, 2]);
      assert.ok(!to.isClosed);
      assert.equal(to.send('too late'), false);
      assert.equal(to.connection.queuedBytes, 0);
    }),
  ),
  defineClientCase('nothing comes after closed, and it is told once', async (stage) => {
    const [client, replica] = await stage.connectPair();
    client.connection.close();
    client.connection.close();
    await until(() => replica.isClosed, 'the end is heard');
    assert.equal(replica.send('too late'), false);
    replica.connection.pause();
    replica.connection.resume();
    replica.connection.close();
    await stage.runRoundTrips();
    assert.deepEqual(replica.events, ['closed']);
    assert.deepEqual(client.events, ['open']);
  }),
  defineClientCase('both may close at once', async (stage) => {
    const [client, replica] = await stage.connectPair();
    client.connection.close();
    replica.connection.close();
    await stage.runRoundTrips();
    assert.deepEqual([client.lifecycleEvents, replica.lifecycleEvents], [['open'], []]);
  }),
  defineClientCase('a side that is paused can close', async (stage) => {
    const [client, replica] = await stage.connectPair();
    replica.connection.pause();
    for (let i = 0; i < 50; i++) client.connection.send([new Uint8Array(10_000)]);
    await stage.runRoundTrips();
    const taken = replica.frames.length;
    replica.connection.close();
    await until(() => client.isClosed, 'the end is heard');
    assert.equal(replica.frames.length, taken);
    assert.ok(!replica.isClosed);
  }),
  ...[new Error('the receiver fails'), new FrameError('not a frame of ours')].map((error) =>
    defineClientCase(`if frame throws ${error.name}, the connection is closed`, async (stage) => {
      const served = await stage.startServer();
      const [client, replica] = await stage.connect(served);
      const [bystander, itsReplica] = await stage.connect(served);
      replica.onEvent = (what) => {
        if (what === 'frame') throw error;
      };
      for (let i = 0; i < 5; i++) client.connection.send([numberedFrame(i)]);
      await until(() => replica.events.length > 1, 'the replica hears the end');
      assert.deepEqual(replica.events, ['frame', 'closed']);
      await until(() => client.isClosed, 'the client hears the end');
      assert.equal(replica.error, error);
      bystander.send('still here');
      await until(() => itsReplica.frames.length === 1, 'others go on');
    }),
  ),
  defineClientCase('a listener that closes ends every connection, untold itself', async (stage) => {
    const served = await stage.startServer();
    const pairs = [await stage.connect(served), await stage.connect(served)];
    for (const [client] of pairs) client.send('on its way');
    const closing = served.listener.close();
    await Promise.all([closing, served.listener.close()]);
    await until(() => pairs.every(([client]) => client.isClosed), 'clients hear the end');
    await stage.runRoundTrips();
    for (const [, replica] of pairs) assert.deepEqual(replica.events, []);
    const late = stage.dial(served.listener.address);
    await until(() => late.isClosed, 'nobody is there any more');
    assert.deepEqual(late.lifecycleEvents, ['closed']);
  }),
];

const numbers = (count: number): Iterable<number> => Array.from({ length: count }).keys();

/** How connections begin and end. */
export const clientLifecycleCases: readonly ClientCase[] = [...beginnings, ...endings];
