/** Random network faults and restarts among three processes with three groups each. */
import { afterEach, expect, test } from 'vitest';
import {
  type TestPeer,
  openTestPeer,
  closeAll,
  openOnSameTransport,
  until,
  FaultyProxy,
} from '../peer-helpers.ts';
import { seededRandom } from '../context.ts';

afterEach(closeAll);

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const ids = [1, 2, 3];
const timeouts = {
  pingIntervalMs: 50,
  deadAfterMs: 200,
  probeTimeoutMs: 100,
  handshakeTimeoutMs: 300,
  reconnectDelayMsMin: 5,
  reconnectDelayMsMax: 40,
};

/** Asserts that each frame comes from a peer that is up, with the identity that was reported. */
function checkIncomingFrames(peer: TestPeer): void {
  peer.onFrame = (from, frame) => {
    const text = Buffer.from(frame).toString();
    expect(peer.up.get(from.id), 'frames come only from peers that are up').toEqual(from);
    expect(text).toBe(`from ${from.id}`);
    peer.frames.push(frame.slice());
  };
}

function expectAlternatingEvents(peer: TestPeer): void {
  for (const id of ids) {
    const events = peer.peerEvents.filter((event) => event.endsWith(` ${id}`));
    events.forEach((event, i) => expect(event).toBe(`${i % 2 === 0 ? 'up' : 'down'} ${id}`));
  }
}

const openGroups = (first: TestPeer): TestPeer[] => {
  const groups = [
    first,
    ...['second', 'third'].map((name) => openOnSameTransport(first, first.id, name)),
  ];
  for (const peer of groups) checkIncomingFrames(peer);
  return groups;
};

/**
 * Each process dials each other process through a slow proxy, which may drop its connections or
 * discard all traffic. Whole processes restart, and so do single groups.
 */
async function runRandomFaults(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const delayTurns = () => (random.nextInt(4) === 0 ? random.nextInt(8) : 0);
  const processes = new Map<number, TestPeer[]>();
  const proxies = new Map<string, FaultyProxy>();
  const peerAddressesOf = (id: number) =>
    ids
      .filter((other) => other !== id)
      .map((other) => ({ id: other, address: proxies.get(`${id} ${other}`)?.address ?? '' }));
  const peersIn = (id: number): TestPeer[] => processes.get(id) ?? expect.unreachable();
  const allPeers = (): TestPeer[] => [...processes.values()].flat();
  for (const id of ids) {
    processes.set(id, openGroups(await openTestPeer(id, { ...timeouts, seed: seed * 10 + id })));
  }
  for (const id of ids) {
    for (const to of ids) {
      const target = peersIn(to)[0]?.address ?? '';
      if (to !== id) proxies.set(`${id} ${to}`, await FaultyProxy.start(target, delayTurns));
    }
  }
  for (const peer of allPeers()) peer.setPeers(...peerAddressesOf(peer.id));
  const retired: TestPeer[] = [];
  const restart = async (id: number, step: number): Promise<void> => {
    const [first = expect.unreachable()] = peersIn(id);
    await first.transport.close();
    retired.push(...peersIn(id));
    const reopened = await openTestPeer(id, {
      ...timeouts,
      listen: first.address,
      seed: seed + step,
    });
    processes.set(id, openGroups(reopened));
    for (const peer of peersIn(id)) peer.setPeers(...peerAddressesOf(id));
  };
  const reopen = (id: number, groupIndex: number): void => {
    const peer = peersIn(id)[groupIndex] ?? expect.unreachable();
    peer.endpoint.close();
    retired.push(peer);
    const reopened = openOnSameTransport(peer, id, peer.local.group);
    checkIncomingFrames(reopened);
    peersIn(id)[groupIndex] = reopened;
    reopened.setPeers(...peerAddressesOf(id));
  };
  for (let step = 0; step < 30; step++) {
    const id = ids[random.nextInt(3)] ?? 1;
    const proxy = [...proxies.values()][random.nextInt(6)];
    const action = random.nextInt(9);
    if (action === 0) proxy?.dropConnections();
    else if (action === 1) proxy?.blackhole();
    else if (action === 2) proxy?.heal();
    else if (action === 3)
      peersIn(id)[random.nextInt(3)]?.setPeers(...peerAddressesOf(id).slice(random.nextInt(3)));
    else if (action === 4) await restart(id, step);
    else if (action === 5) reopen(id, random.nextInt(3));
    else for (const peer of peersIn(id)) for (const to of ids) peer.send(to, `from ${id}`);
    for (let i = random.nextInt(200); i > 0; i--) await nextTurn();
  }
  for (const proxy of proxies.values()) proxy.heal();
  for (const peer of allPeers()) peer.setPeers(...peerAddressesOf(peer.id));
  const areAllConnected = () => allPeers().every(({ up }) => up.size === 2);
  await until(areAllConnected, `seed ${seed}: all peers are connected again`);
  for (const peer of [...retired, ...allPeers()]) expectAlternatingEvents(peer);
  for (const peer of allPeers()) peer.frames.length = 0;
  await until(() => {
    for (const peer of allPeers()) for (const to of ids) peer.send(to, `from ${peer.id}`);
    return allPeers().every(({ frames }) => frames.length > 4);
  }, `seed ${seed}: every peer receives frames`);
}

const seeds = process.env['RSL_LONG'] === '1' ? 12 : 4;

test('all peers reconnect after random faults and restarts', async () => {
  for (let seed = 1; seed <= seeds; seed++) {
    await runRandomFaults(seed);
    await closeAll();
  }
}, 600_000);
