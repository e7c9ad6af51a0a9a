/** Tests the bandwidth model through the in-memory transport. */
import { expect, test } from 'vitest';
import { defaultLimits } from '@rsl/core';
import type { Endpoint, Lane } from '@rsl/core/protocol';
import { MemoryNetwork, MemoryTransport } from './memory-transport.ts';
import { SimulatedClock } from './simulated-clock.ts';
import { SimulatedLinks } from './simulated-links.ts';

/** Connects three replicas. Replica 1 sends 1,000 bytes per second, and queues 3,000 per lane. */
function connect() {
  const clock = new SimulatedClock();
  const network = new MemoryNetwork();
  const links = new SimulatedLinks(clock);
  network.links = links;
  links.setSenderRate(1, 1_000);
  const events: string[] = [];
  const record = (event: string): void =>
    void events.push(`${event} at ${Math.round(clock.nowMs())}`);
  const peers = [1, 2, 3].map((id) => ({ id, addresses: { memory: `${id}` } }));
  const [sender] = peers.map(({ id }) => {
    const limits = { ...defaultLimits, sendQueueBytesMax: 3_000 };
    const transport = new MemoryTransport(network, `${id}`, clock, limits);
    network.transports.set(`${id}`, transport);
    const endpoint = transport.open(
      { group: 'g', id, store: `${id}`, instance: 1 },
      {
        frame: (_, frame) => record(`${frame.length} to ${id}`),
        peer() {},
        drain: () => record('drain'),
      },
    );
    endpoint.setPeers(peers.filter((peer) => peer.id !== id));
    return endpoint;
  }) as [Endpoint];
  /** Sends a frame with the wire code of a 2a. */
  const send = (to: number, bytes: number, lane: Lane = 'bulk'): boolean =>
    sender.send(to, lane, [Uint8Array.of(0, 0, 0, 3), new Uint8Array(bytes - 4)]);
  const awaitEvents = async (count: number): Promise<readonly string[]> => {
    await clock.until('events', () => events.length >= count);
    clock.cancelTimers();
    return events;
  };
  return { clock, network, links, sender, send, awaitEvents };
}

test('a frame waits for the earlier frames of its lane, but not for the other lane', async () => {
  const { send, awaitEvents } = connect();
  send(2, 1_000);
  send(2, 10);
  send(2, 50, 'votes');
  expect(await awaitEvents(3)).toEqual(['50 to 2 at 100', '1000 to 2 at 1050', '10 to 2 at 1060']);
});

test("peers share the sender's bandwidth, and a slow link leaves its share to them", async () => {
  const { links, send, awaitEvents } = connect();
  links.setLinkRate(1, 3, 200);
  send(2, 800);
  send(3, 400);
  expect(await awaitEvents(2)).toEqual(['800 to 2 at 1000', '400 to 3 at 2000']);
  expect(links.sentBytes({ from: 1, kind: '2a' })).toBe(1_200);
  expect(links.sentBytes({ to: 3 })).toBe(400);
  expect(links.sentBytes({ kind: 'forward' })).toBe(0);
});

test('a new rate applies to the rest of the frame that is being transmitted', async () => {
  const { clock, links, send, awaitEvents } = connect();
  send(2, 1_000);
  clock.schedule(500, () => links.setSenderRate(1, 100));
  expect(await awaitEvents(1)).toEqual(['1000 to 2 at 5500']);
});

test('a full queue refuses frames until one has been transmitted', async () => {
  const { send, awaitEvents } = connect();
  expect([send(2, 2_000), send(2, 1_000), send(2, 10)]).toEqual([true, true, false]);
  expect(await awaitEvents(2)).toEqual(['drain at 2000', '2000 to 2 at 2000']);
});

test('a broken connection loses its backlog', async () => {
  const { network, sender, send, awaitEvents } = connect();
  send(2, 3_000);
  network.disconnect(1, 2);
  network.updateConnections();
  expect(sender.queuedBytes(2)).toBe(0);
  send(2, 100);
  expect(await awaitEvents(1)).toEqual(['100 to 2 at 100']);
});
