/** Tests MemoryClientNetwork: the conformance suite, then resets and backpressure. */
import { clientTransportCases, MemoryClientNetwork, SeededRandom } from '@rsl/testing';
import { defaultLimits, silentLogger } from '@rsl/core';
import { type ClientTransportLimits, systemClock } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { ConnectionProbe } from '../src/conformance/client-transport-fixture.ts';

const context = (limits: Partial<ClientTransportLimits> = {}) => ({
  group: 'conformance',
  self: 1,
  limits: { ...defaultLimits, ...limits },
  clock: systemClock,
  random: new SeededRandom(1),
  logger: silentLogger,
});

describe('MemoryClientNetwork conformance', () => {
  for (const { name, run } of clientTransportCases) {
    test(name, () => {
      const network = new MemoryClientNetwork();
      let opened = 0;
      return run((limits) => ({
        listen(address) {
          opened += 1;
          return network.listener(address ?? `memory:${opened}`).open(context(limits));
        },
        connector: network.connector(systemClock, { ...defaultLimits, ...limits }),
      }));
    });
  }
});

/** A network on which nothing arrives until `deliver` is called. */
class ManualNetwork {
  readonly #deferred: (() => void)[] = [];
  readonly #clock = { ...systemClock, defer: (run: () => void) => void this.#deferred.push(run) };
  readonly network = new MemoryClientNetwork();
  /** The listeners' ends of the connections, in the order accepted. */
  readonly accepted: ConnectionProbe[] = [];

  async listen(address: string, limits?: Partial<ClientTransportLimits>): Promise<void> {
    const listener = await this.network
      .listener(address)
      .open({ ...context(limits), clock: this.#clock });
    listener.serve((connection) => {
      const probe = new ConnectionProbe();
      probe.connection = connection;
      this.accepted.push(probe);
      return probe.handlers;
    });
  }

  connect(address: string, limits: Partial<ClientTransportLimits> = {}): ConnectionProbe {
    const client = new ConnectionProbe();
    const connector = this.network.connector(this.#clock, { ...defaultLimits, ...limits });
    client.connection = connector.connect(address, client.handlers);
    return client;
  }

  deliver(countMax = Infinity): void {
    for (let i = 0; i < countMax && this.#deferred.length > 0; i += 1) this.#deferred.shift()?.();
  }
}

test('a reset drops the frames in flight in both directions', async () => {
  const world = new ManualNetwork();
  await world.listen('a');
  await world.listen('b');
  const [first, second, other] = [world.connect('a'), world.connect('a'), world.connect('b')];
  world.deliver();
  const [firstPeer, secondPeer, otherPeer] = world.accepted;
  const probes = [first, second, other, firstPeer, secondPeer, otherPeer];
  for (const probe of probes) probe?.send('arrives');
  world.deliver();
  for (const probe of probes) probe?.send('in flight');
  world.network.resetConnections('a');
  world.deliver();
  for (const probe of [first, second, firstPeer, secondPeer]) {
    expect(probe?.texts).toEqual(['arrives']);
    expect(probe?.events.at(-1)).toBe('closed');
    expect(probe?.error).toBeInstanceOf(Error);
  }
  for (const probe of [other, otherPeer]) expect(probe?.texts).toEqual(['arrives', 'in flight']);
  // The listener still accepts connections.
  const reconnected = world.connect('a');
  world.deliver();
  expect(reconnected.events).toEqual(['open']);
});

test('a reset after the client has closed drops the frames that it sent last', async () => {
  const world = new ManualNetwork();
  await world.listen('a');
  const client = world.connect('a');
  world.deliver();
  client.send('lost');
  client.connection.close();
  world.network.resetConnections('a');
  world.deliver();
  expect(world.accepted[0]?.events).toEqual(['closed']);
  expect(world.accepted[0]?.error).toBeInstanceOf(Error);
  expect(client.events).toEqual(['open']);
});

test('the smaller frameBytesMax of the two ends applies to both', async () => {
  const world = new ManualNetwork();
  await world.listen('a', { frameBytesMax: 100 });
  const client = world.connect('a');
  world.deliver();
  const [replica] = world.accepted;
  for (const probe of [client, replica]) {
    expect(() => probe?.connection.send([new Uint8Array(101)])).toThrow(RangeError);
    expect(probe?.connection.send([new Uint8Array(100)])).toBe(true);
  }
});

test('copies frames, so the sender may reuse its buffer', async () => {
  const world = new ManualNetwork();
  await world.listen('a');
  const client = world.connect('a');
  world.deliver();
  const bytes = new TextEncoder().encode('before');
  client.connection.send([bytes]);
  bytes.fill(0);
  world.deliver();
  expect(world.accepted[0]?.texts).toEqual(['before']);
});

test('delays drain until the refused frame fits, even if the queue is half empty', async () => {
  const world = new ManualNetwork();
  await world.listen('a');
  const client = world.connect('a', { frameBytesMax: 100, sendQueueBytesMax: 120 });
  world.deliver();
  for (let i = 0; i < 3; i++) expect(client.connection.send([new Uint8Array(20)])).toBe(true);
  expect(client.connection.send([new Uint8Array(100)])).toBe(false);
  world.deliver(1);
  expect([client.connection.queuedBytes, client.drainCount]).toEqual([40, 0]);
  world.deliver(1);
  expect(client.connection.queuedBytes).toBe(20);
  expect(client.drainCount).toBe(1);
  expect(client.connection.send([new Uint8Array(100)])).toBe(true);
});
