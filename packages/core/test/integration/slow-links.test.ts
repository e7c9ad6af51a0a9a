/** Runs groups on links with little bandwidth, where a value takes longer than any timeout. */
import { type Logger, type Replica, silentLogger } from '@rsl/core';
import { clock, Cluster, type ClusterOptions, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { SimulatedLinks } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

const KiB = 1024;
/** A value of 100 KiB takes a second. */
const slowBytesPerSecond = 100 * KiB;
const timeoutMs = 120_000;

let cluster: Cluster;
afterEach(() => cluster.close());

async function setUp(options: ClusterOptions = {}) {
  cluster = await new Cluster(options).createGroup();
  const leader = await cluster.leader();
  await write(leader, 1, 1);
  const links = new SimulatedLinks(clock);
  links.latencyMs = 1;
  cluster.network.links = links;
  const [first, second] = cluster.ids.filter((id) => id !== leader.id) as [number, number];
  const valueBytesTo = (to: number): number =>
    links.sentBytes({ to, kind: '2a' }) + links.sentBytes({ to, kind: 'learn-reply' });
  return { leader, links, first, second, valueBytesTo };
}

/** Proposes the commands one at a time, so that each takes its own slot. */
async function write(replica: Replica, count: number, bytes: number): Promise<void> {
  for (let i = 0; i < count; i += 1) await replica.propose(new Uint8Array(bytes), { timeoutMs });
}

const caughtUp = (id: number, leader: Replica): Promise<void> =>
  until('the follower', () => cluster.replica(id).executedThrough >= leader.executedThrough);

test('a leader on a slow link sends each value once, stays leader, and logs why', async () => {
  const warnings: unknown[] = [];
  const warn: Logger['warn'] = (fields, message) => void warnings.push({ ...fields, message });
  const logger: Logger = { ...silentLogger, warn };
  const { leader, links, first, second, valueBytesTo } = await setUp({ logger });
  const { ballot } = leader.status();
  links.setSenderRate(leader.id, slowBytesPerSecond);
  await Promise.all([write(leader, 2, 100 * KiB), write(leader, 2, 100 * KiB)]);
  expect(valueBytesTo(first) + valueBytesTo(second)).toBeLessThan(810 * KiB);
  expect(leader.status()).toMatchObject({ state: 'leader', ballot });
  // A replica cannot tell a slow network from a peer that is too busy to read, so it names both.
  const message = expect.stringMatching(/CPU.*bandwidth/);
  expect(warnings).toContainEqual(expect.objectContaining({ event: 'slow-link', message }));
  expect(warnings.length).toBeLessThanOrEqual(3);
});

test('a leader is not stalled while its value is arriving, but does not wait forever', async () => {
  const { leader } = await setUp();
  const { ballot } = leader.status();
  const partialFrameBytes = (from: number): number => (from === leader.id ? clock.nowMs() : 0);
  for (const endpoint of cluster.network.endpoints())
    Object.assign(endpoint, { partialFrameBytes });
  // The value keeps arriving, and never completes.
  cluster.shouldDeliver = (from, _, lane) => from !== leader.id || lane === 'votes';
  void write(leader, 1, 64 * KiB).catch(() => {});
  const startMs = clock.nowMs();
  // Without signs of progress, the limit for this value is 5 s.
  await until('the usual limit', () => clock.nowMs() > startMs + 8_000);
  expect(leader.status()).toMatchObject({ state: 'leader', ballot });
  await until('the extended limit', () => clock.nowMs() > startMs + 13_000);
  expect(leader.status()).not.toMatchObject({ state: 'leader', ballot });
});

test('values on a fast link cause no probes', async () => {
  const { leader, links, first } = await setUp();
  await Promise.all([write(leader, 20, KiB), write(cluster.replica(first), 20, KiB)]);
  expect(links.sentBytes({ kind: 'link-probe' })).toBe(0);
});

test('a slow follower delays no command, gets each value once, and has a short queue', async () => {
  const { leader, links, first, valueBytesTo } = await setUp();
  links.setLinkRate(leader.id, first, 5 * slowBytesPerSecond);
  const startMs = clock.nowMs();
  await write(leader, 15, 200 * KiB);
  expect(clock.nowMs() - startMs).toBeLessThan(200);
  expect(links.backlogBytes(leader.id)).toBeLessThan(1_100 * KiB);
  await caughtUp(first, leader);
  expect(valueBytesTo(first)).toBeLessThan(3_010 * KiB);
});

test('a follower forwards each command once over a slow link', async () => {
  const { links, first } = await setUp();
  links.setSenderRate(first, slowBytesPerSecond);
  await write(cluster.replica(first), 2, 100 * KiB);
  expect(links.sentBytes({ kind: 'forward' })).toBeLessThan(210 * KiB);
});

test('a lagging replica does not request values again while they are in transit', async () => {
  const { leader, links, first, second, valueBytesTo } = await setUp({
    limits: { cacheBytesMax: KiB },
  });
  await cluster.stop(first);
  await write(leader, 3, 100 * KiB);
  await write(leader, 1, 2 * KiB);
  for (const from of [leader.id, second]) links.setLinkRate(from, first, slowBytesPerSecond);
  await cluster.start(first);
  await caughtUp(first, leader);
  expect(valueBytesTo(first)).toBeLessThan(320 * KiB);
});

test('an election waits for a large promise, which is sent once', async () => {
  const { leader, links, first, second } = await setUp();
  // Both followers vote, so either one's promise holds the value. Neither learns the decision.
  cluster.shouldDeliver = (_, to) => to !== leader.id;
  void write(leader, 1, 200 * KiB).catch(() => {});
  const sentAtMs = clock.nowMs();
  await until('the votes', () => clock.nowMs() > sentAtMs + 20);
  await cluster.stop(leader.id);
  for (const id of [first, second]) links.setSenderRate(id, slowBytesPerSecond);
  await until('a successor', () => cluster.replica(first).status().leader !== leader.id);
  await write(await cluster.leader(), 1, 1);
  expect(links.sentBytes({ kind: '1b' })).toBeGreaterThan(200 * KiB);
  expect(links.sentBytes({ kind: '1b' })).toBeLessThan(210 * KiB);
});

test('a lost value is sent again after the usual timeout', async () => {
  const { leader } = await setUp();
  const startMs = clock.nowMs();
  cluster.shouldDeliver = (_, __, lane) => lane === 'votes' || clock.nowMs() > startMs + 50;
  await write(leader, 1, KiB);
  expect(clock.nowMs() - startMs).toBeGreaterThanOrEqual(200);
  expect(clock.nowMs() - startMs).toBeLessThanOrEqual(250);
});

test('a value that was lost with its connection is sent again without a timeout', async () => {
  const { leader, links, first, second } = await setUp();
  await cluster.stop(second);
  links.setSenderRate(leader.id, slowBytesPerSecond);
  const written = write(leader, 1, KiB);
  await until('the 2a', () => links.backlogBytes(leader.id) > KiB);
  const startMs = clock.nowMs();
  cluster.network.disconnect(leader.id, first);
  cluster.network.updateConnections();
  await written;
  expect(clock.nowMs() - startMs).toBeLessThan(100);
});

test('a restarted follower gets no values until it votes again', async () => {
  const { leader, first, valueBytesTo } = await setUp();
  await cluster.stop(first);
  // The follower may not vote until its peers confirm that its store is current.
  cluster.shouldDeliver = (from) => from !== first;
  await cluster.start(first);
  const startMs = clock.nowMs();
  await until('the connection', () => clock.nowMs() > startMs + 20);
  await write(leader, 3, 10 * KiB);
  cluster.shouldDeliver = () => true;
  await caughtUp(first, leader);
  expect(valueBytesTo(first)).toBeLessThan(35 * KiB);
});

test('a large frame that is arriving stands in for heartbeats, but not forever', async () => {
  const { leader } = await setUp();
  const { ballot } = leader.status();
  let partialBytes = 0;
  const partialFrameBytes = (from: number): number => (from === leader.id ? ++partialBytes : 0);
  for (const endpoint of cluster.network.endpoints())
    Object.assign(endpoint, { partialFrameBytes });
  // The network queues all that the leader sends behind that frame.
  cluster.shouldDeliver = (from) => from !== leader.id;
  const startMs = clock.nowMs();
  await until('many election timeouts', () => clock.nowMs() > startMs + 2_000);
  for (const replica of cluster.replicas.values())
    expect(replica.status()).toMatchObject({ leader: leader.id });
  expect(leader.status()).toMatchObject({ state: 'leader', ballot });
  clock.block(8_000);
  await until('an election', () => clock.nowMs() > startMs + 12_000);
  expect([...cluster.replicas.values()].filter((r) => r.status().leader === leader.id)).toEqual([]);
});

test('a leader that is cut off after long congestion is replaced within 1.5 s', async () => {
  const { leader, first } = await setUp();
  const cutAtMs = clock.nowMs() + 2_500;
  const partialFrameBytes = (): number => Math.min(clock.nowMs(), cutAtMs);
  for (const endpoint of cluster.network.endpoints())
    Object.assign(endpoint, { partialFrameBytes });
  cluster.shouldDeliver = (from, to) => clock.nowMs() < cutAtMs || ![from, to].includes(leader.id);
  await until('the deadline', () => clock.nowMs() > cutAtMs + 1_500);
  expect([undefined, leader.id]).not.toContain(cluster.replica(first).status().leader);
  expect(leader.status().state).not.toBe('leader');
});

test('forwarded frames that arrive promptly are no sign of congestion', async () => {
  const { leader, links, first } = await setUp();
  // Each tick finds a later frame, of which a little more has arrived.
  let partialBytes = 0;
  const partialFrameBytes = (from: number): number => (from === first ? ++partialBytes + KiB : 0);
  links.setSenderRate(first, 1_000 * KiB);
  for (const endpoint of cluster.network.endpoints())
    if (endpoint.local.id === leader.id) Object.assign(endpoint, { partialFrameBytes });
  await write(cluster.replica(first), 50, 2 * KiB);
  expect(partialBytes).toBeGreaterThan(2);
  expect(links.sentBytes({ kind: 'link-progress' })).toBe(0);
});

test('a candidate that receives no promises does not suppress elections forever', async () => {
  const { leader, first } = await setUp();
  await cluster.stop(leader.id);
  // Promises and their probes are lost, while the echoes on the votes lane show signs of life.
  cluster.shouldDeliver = (_, __, lane) => lane === 'votes';
  const round = (): number => cluster.replica(first).status().ballot.round;
  const waitMs = (ms: number, endMs = clock.nowMs() + ms): Promise<void> =>
    until(`${ms} ms`, () => clock.nowMs() > endMs);
  await waitMs(1_000);
  const before = round();
  await waitMs(12_000);
  expect(round()).toBeGreaterThan(before);
});

test('polls do not speed up when replies are too late to serve as clock readings', async () => {
  const { leader, links, first } = await setUp({ timings: { statusIntervalMs: 500 } });
  const requestBytesIn = async (ms: number): Promise<number> => {
    const filter = { from: leader.id, to: first, kind: 'status-request' } as const;
    const before = links.sentBytes(filter);
    await wait(ms);
    return links.sentBytes(filter) - before;
  };
  const usualBytes = await requestBytesIn(5_000);
  // A reading is used for ten status intervals, which is less than this round trip.
  cluster.latencyMs = 3_000;
  await wait(10_000);
  expect(usualBytes).toBeGreaterThan(0);
  expect(await requestBytesIn(5_000)).toBeLessThan(2 * usualBytes);
});
