/** Establishing, losing and restoring the link between two processes. */
import dns from 'node:dns';
import { createServer } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { skipUnlessAddressAvailable } from '../loopback.ts';
import {
  type TestPeer,
  openTestPeer,
  closeAll,
  waitUntilConnected,
  RawClient,
  storeOf,
  until,
  FaultyProxy,
} from '../peer-helpers.ts';
import { seededRandom } from '../context.ts';

afterEach(closeAll);

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const seeds = process.env['RSL_LONG'] === '1' ? 150 : 50;

async function exchange(peer1: TestPeer, peer2: TestPeer, text: string): Promise<void> {
  expect(peer1.send(peer2.id, text)).toBe(true);
  expect(peer2.send(peer1.id, text)).toBe(true);
  const arrived = (): boolean => peer1.texts.includes(text) && peer2.texts.includes(text);
  await until(arrived, `'${text}' is exchanged`);
}

/** Timeouts that outlast the test: a transport that waited for one of them would hang. */
const withoutTimeouts = {
  handshakeTimeoutMs: 600_000,
  pingIntervalMs: 600_000,
  deadAfterMs: 600_000,
};

test('simultaneous dials produce one link, without flapping', async () => {
  // This must hold for every interleaving, so the proxies delay hellos and replies at random, and
  // either side may start first.
  let crossings = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const random = seededRandom(seed);
    const peer1 = await openTestPeer(1, { seed });
    const peer2 = await openTestPeer(2, { seed: seed + 1_000 });
    const delayTurns = seed % 3 === 0 ? () => 0 : () => 2 + random.nextInt(6);
    const proxyTo1 = await FaultyProxy.start(peer1.address, delayTurns);
    const proxyTo2 = await FaultyProxy.start(peer2.address, delayTurns);
    const isPeer1First = random.nextInt(2) === 0;
    const dials = [
      () => peer1.setPeers({ id: 2, address: proxyTo2.address }),
      () => peer2.setPeers({ id: 1, address: proxyTo1.address }),
    ];
    dials[isPeer1First ? 0 : 1]?.();
    for (let i = random.nextInt(10); i > 0; i--) await nextTurn();
    dials[isPeer1First ? 1 : 0]?.();
    await waitUntilConnected(peer1, peer2);
    await exchange(peer1, peer2, 'first');
    for (let i = 0; i < 20; i++) await nextTurn();
    await exchange(peer1, peer2, 'second');
    expect([peer1.peerEvents, peer2.peerEvents], `seed ${seed}`).toEqual([['up 2'], ['up 1']]);
    expect([peer1.counter('links'), peer2.counter('links')]).toEqual([1, 1]);
    // One dial won, so neither side had to retry.
    expect(Math.max(peer1.counter('dials'), peer2.counter('dials')), `seed ${seed}`).toBe(1);
    crossings += peer1.counter('dials') * peer2.counter('dials');
    await closeAll();
  }
  // Check that the dials really crossed in a good share of the rounds.
  expect(crossings).toBeGreaterThan(seeds / 4);
}, 600_000);

test('a frame sent from the up handler never arrives before the receiver reports up', async () => {
  // The listener is up first, and its frame on the votes lane may overtake its bulk lane welcome.
  for (let seed = 0; seed < 60; seed++) {
    const random = seededRandom(seed);
    const peer1 = await openTestPeer(1);
    const peer2 = await openTestPeer(2);
    const proxy = await FaultyProxy.start(peer1.address, () => random.nextInt(6));
    for (const [from, to] of [
      [peer1, 2],
      [peer2, 1],
    ] as const) {
      from.onPeerUp = () => void from.send(to, 'immediate');
    }
    peer2.setPeers({ id: 1, address: proxy.address });
    await until(
      () => peer1.texts.length + peer2.texts.length === 2,
      `seed ${seed}: both frames have arrived`,
    );
    expect([peer1.peerEvents, peer2.peerEvents], `seed ${seed}`).toEqual([['up 2'], ['up 1']]);
    await closeAll();
  }
});

test('five peers that start at the same time connect without flapping', async () => {
  const peers = await Promise.all([1, 2, 3, 4, 5].map((id) => openTestPeer(id)));
  for (const peer of peers) peer.setPeers(...peers);
  await until(() => peers.every(({ up }) => up.size === 4), 'all peers are up');
  expect(peers.every(({ peerEvents }) => peerEvents.length === 4)).toBe(true);
});

test('a dropped link is restored exactly once, whichever side dials first', async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2);
  const proxies = [
    await FaultyProxy.start(peer1.address),
    await FaultyProxy.start(peer2.address),
  ] as const;
  peer1.setPeers({ id: 2, address: proxies[1].address });
  peer2.setPeers({ id: 1, address: proxies[0].address });
  for (let round = 1; round <= 5; round++) {
    await waitUntilConnected(peer1, peer2);
    await exchange(peer1, peer2, `round ${round}`);
    proxies[0].dropConnections();
    proxies[1].dropConnections();
    await until(
      () => peer1.peerEvents.length >= 2 * round && peer2.peerEvents.length >= 2 * round,
      'both peers have gone down',
    );
  }
  await waitUntilConnected(peer1, peer2);
  expect(peer1.peerEvents.length).toBe(11);
});

test('a peer that silently becomes unreachable times out, and its queue is freed', async () => {
  const timeouts = { pingIntervalMs: 50, deadAfterMs: 200, reconnectDelayMsMax: 100 };
  const peer1 = await openTestPeer(1, timeouts);
  const peer2 = await openTestPeer(2, timeouts);
  const proxy = await FaultyProxy.start(peer1.address);
  peer2.setPeers({ id: 1, address: proxy.address });
  await waitUntilConnected(peer1, peer2);
  proxy.blackhole();
  peer1.send(2, 'lost');
  while (peer1.endpoint.send(2, 'bulk', [new Uint8Array(1 << 20)]));
  expect(peer1.endpoint.queuedBytes(2)).toBeGreaterThan(0);
  await until(() => !peer1.up.has(2) && !peer2.up.has(1), 'both peers are down');
  expect(peer1.endpoint.queuedBytes(2)).toBe(0);

  proxy.heal();
  await waitUntilConnected(peer1, peer2);
  await exchange(peer1, peer2, 'again');
  expect(peer2.texts).not.toContain('lost');
  // The send that was rejected by the full queue causes exactly one drain.
  expect(peer1.drains).toBe(1);
});

test('pings keep idle peers up', async () => {
  const timeouts = { pingIntervalMs: 25, deadAfterMs: 200 };
  const peer1 = await openTestPeer(1, timeouts);
  const peer2 = await openTestPeer(2, timeouts);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  const before = peer1.counter('bytesIn');
  // A ping and a pong are 12 bytes each. This many, over two lanes, take far longer than 200 ms.
  await until(() => peer1.counter('bytesIn') - before > 50 * 24, 'many pings have arrived');
  expect(peer1.peerEvents).toEqual(['up 2']);
});

test('a stall of the local event loop does not time out peers', async () => {
  const timeouts = { pingIntervalMs: 50, deadAfterMs: 250 };
  const peer1 = await openTestPeer(1, timeouts);
  const peer2 = await openTestPeer(2, timeouts);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  const endMs = performance.now() + 1_000;
  while (performance.now() < endMs);
  await exchange(peer1, peer2, 'still here');
  expect(peer1.peerEvents).toEqual(['up 2']);
});

test('refuses a second store or instance with the ID of a live peer', async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  for (const duplicate of [
    await openTestPeer(2, { store: storeOf(77), reconnectDelayMsMax: 50 }),
    await openTestPeer(2, { instance: 4_711, reconnectDelayMsMax: 50 }),
  ]) {
    duplicate.setPeers(peer1);
    await until(
      () => duplicate.counter('refusedBy.duplicate-id') >= 3,
      'three joins have been refused',
    );
    const warnings = duplicate.logLines.filter(({ level }) => level === 'warn');
    expect(warnings.length).toBe(1);
    await duplicate.transport.close();
  }
  await exchange(peer1, peer2, 'undisturbed');
  expect(peer1.peerEvents).toEqual(['up 2']);
});

test('a restarted replica connects although its old link still looks alive', async () => {
  // The old machine died without closing its connections. Only a probe can detect that.
  const peer1 = await openTestPeer(1, withoutTimeouts);
  const peer2 = await openTestPeer(2);
  const proxy = await FaultyProxy.start(peer1.address);
  peer2.setPeers({ id: 1, address: proxy.address });
  await waitUntilConnected(peer1, peer2);
  proxy.blackhole();
  const restarted = await openTestPeer(2, { store: peer2.local.store, instance: 4_712 });
  restarted.setPeers(peer1);
  await waitUntilConnected(peer1, restarted);
  expect(peer1.peerEvents).toEqual(['up 2', 'down 2', 'up 2']);
  await exchange(peer1, restarted, 'back');
});

test('a peer that lost its link reconnects before the other side notices the loss', async () => {
  const peer1 = await openTestPeer(1, {
    pingIntervalMs: 60_000,
    deadAfterMs: 60_000,
    probeTimeoutMs: 100,
  });
  const peer2 = await openTestPeer(2, {
    pingIntervalMs: 50,
    deadAfterMs: 200,
    reconnectDelayMsMax: 50,
  });
  const proxy = await FaultyProxy.start(peer2.address);
  peer1.setPeers({ id: 2, address: proxy.address });
  await waitUntilConnected(peer1, peer2);
  // Peer 1 dialed through the proxy, which then discards all traffic. Peer 2 dials back directly.
  proxy.blackhole();
  await until(() => !peer2.up.has(1), 'peer 2 has detected the loss');
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  await exchange(peer1, peer2, 'again');
});

test('a wrong address on one side does not prevent the other side from connecting', async () => {
  // Peer 2's address for peer 1 leads to a server that never answers.
  const silentServer = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => silentServer.once('listening', resolve));
  const bound = silentServer.address();
  const silentPort = typeof bound === 'object' && bound !== null ? bound.port : 0;
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2, { handshakeTimeoutMs: 200 });
  peer2.setPeers({ id: 1, address: `127.0.0.1:${silentPort}` });
  await until(() => peer2.counter('dials') > 0, 'peer 2 has dialed the silent server');
  peer1.setPeers(peer2);
  await waitUntilConnected(peer1, peer2);
  await exchange(peer1, peer2, 'connected');
  // Peer 1's first dial succeeded, without a retry.
  expect(peer1.counter('dials')).toBe(1);
  silentServer.close();
});

test('reconnects to a replica that restarts at the same address', async () => {
  const peer1 = await openTestPeer(1, { reconnectDelayMsMax: 100 });
  let peer2 = await openTestPeer(2);
  const { address: listen } = peer2;
  const store = peer2.local.store;
  peer1.setPeers({ id: 2, address: listen });
  for (let round = 1; round <= 3; round++) {
    await waitUntilConnected(peer1, peer2);
    await exchange(peer1, peer2, `round ${round}`);
    await peer2.transport.close();
    await until(() => !peer1.up.has(2), 'peer 2 is down');
    peer2 = await openTestPeer(2, { listen, store });
  }
  await waitUntilConnected(peer1, peer2);
  expect(peer1.peerEvents.length).toBe(7);
});

test('resolves a host name on every dial, so that a peer can move', async (context) => {
  await skipUnlessAddressAvailable('127.0.0.2', context);
  let resolvedIp = '127.0.0.1';
  const lookups: string[] = [];
  type LookupCallback = (error: null, address: unknown, family: number) => void;
  const resolve = (name: string, options: { all?: boolean }, callback: LookupCallback): void => {
    // `listen` also calls `lookup`, with an IP address.
    const address = name.startsWith('127.') ? name : resolvedIp;
    if (address !== name) lookups.push(name);
    callback(null, options.all === true ? [{ address, family: 4 }] : address, 4);
  };
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation(resolve as typeof dns.lookup);
  try {
    const peer1 = await openTestPeer(1);
    let peer2 = await openTestPeer(2);
    const port = Number(peer2.address.split(':').at(-1));
    peer1.setPeers({ id: 2, address: `replica-2.example:${port}` });
    await waitUntilConnected(peer1, peer2);
    await peer2.transport.close();
    await until(() => !peer1.up.has(2), 'peer 2 is down');
    resolvedIp = '127.0.0.2';
    peer2 = await openTestPeer(2, { listen: `127.0.0.2:${port}` });
    await waitUntilConnected(peer1, peer2);
    await exchange(peer1, peer2, 'by name');
    expect(new Set(lookups)).toEqual(new Set(['replica-2.example']));
    expect(lookups.length).toBeGreaterThan(1);
  } finally {
    lookup.mockRestore();
  }
});

test('dials a changed address immediately, without waiting for the backoff', async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2, { reconnectDelayMsMin: 60_000, reconnectDelayMsMax: 60_000 });
  peer2.setPeers({ id: 1, address: '127.0.0.1:1' });
  await until(
    () => peer2.logLines.some(({ message }) => message.includes('trying again')),
    'the first dial has failed',
  );
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
});

test('resolves a name again if it led to another peer, whose link stays open', async () => {
  const [peer2, peer3] = [await openTestPeer(2), await openTestPeer(3)];
  let recordOf2 = peer3.address;
  const resolve = (address: string): string => (address === 'two:1' ? recordOf2 : address);
  const peer1 = await openTestPeer(1, { resolve, ...withoutTimeouts });
  peer1.setPeers(peer3);
  await waitUntilConnected(peer1, peer3);
  peer1.setPeers({ id: 2, address: 'two:1' }, peer3);
  await until(() => peer1.endpoint.lastError?.(2) !== undefined, 'peer 3 has refused the join');
  recordOf2 = peer2.address;
  await until(() => peer1.up.has(2), 'peer 2 is up', 60_000);
  expect(peer1.peerEvents).toEqual(['up 3', 'up 2']);
});

test('disconnects a removed peer after sending its queued frames', async () => {
  const peer1 = await openTestPeer(1, { handshakeTimeoutMs: 300 });
  const peer2 = await openTestPeer(2);
  peer1.setPeers(peer2);
  await waitUntilConnected(peer1, peer2);
  peer1.send(2, 'you were removed');
  peer1.listOnly();
  await until(() => !peer1.up.has(2) && !peer2.up.has(1), 'both peers are down');
  expect(peer2.texts).toEqual(['you were removed']);
  // A removed peer may still connect on its own, for example to ask for the current membership.
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  peer1.setPeers();
  await exchange(peer1, peer2, 'membership request');
});

test('warns about a peer without a usable address, but accepts its connection', async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2);
  peer1.endpoint.setPeers([
    { id: 2, addresses: { rdma: 'somewhere' } },
    { id: 3, addresses: { tcp: 'nonsense' } },
  ]);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  expect(peer1.logLines.filter(({ level }) => level === 'warn').length).toBe(2);
});

test('delivers frames that were sent just before close', async () => {
  const peer1 = await openTestPeer(1);
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  for (let i = 0; i < 1_000; i++) peer2.send(1, `${i}`);
  await peer2.transport.close();
  await until(() => !peer1.up.has(2), 'peer 2 is down');
  expect(peer1.texts.length).toBe(1_000);
});

test('close resolves despite a pending handshake and an unresponsive link', async () => {
  const peer1 = await openTestPeer(1, withoutTimeouts);
  const peer2 = await openTestPeer(2, withoutTimeouts);
  const proxy = await FaultyProxy.start(peer1.address);
  peer2.setPeers({ id: 1, address: proxy.address }, { id: 3, address: '127.0.0.1:1' });
  await waitUntilConnected(peer1, peer2);
  const rawClient = new RawClient(peer1.address);
  await until(() => peer1.counter('accepts') >= 3, 'the raw client is accepted');
  proxy.blackhole();
  peer2.endpoint.send(1, 'bulk', [new Uint8Array(4 << 20)]);
  await Promise.all([peer1.transport.close(), peer2.transport.close()]);
  await until(() => rawClient.closed, 'the raw client is closed');
});
