/** Tests routing, failover and shutdown of the `lanes` transport on two in-memory networks. */
import { expect, test } from 'vitest';
import { lanes } from '@rsl/core';
import { MemoryNetwork, memoryTransport, SeededRandom } from '@rsl/testing';
import { InvalidOptionError, listenError } from '../errors/errors.ts';
import { defaultLimits } from '../limits.ts';
import type { Factory, ProcessContext } from '../ports/factory.ts';
import { silentLogger } from '../system/silent-logger.ts';
import type { Endpoint, Lane, Transport } from '../ports/transport.ts';

/** Ticks fire only when `tick` is called. Deferred work runs during `settle`. */
class Fixture {
  readonly networks = { votes: new MemoryNetwork(), bulk: new MemoryNetwork() };
  readonly #ticks = new Set<() => void>();
  #instances = 0;

  get context(): ProcessContext {
    const clock = {
      nowMs: () => 0,
      wallMs: () => 0,
      everyMs: (periodMs: number, tick: () => void) => {
        // Slower timers, such as the one that disconnects a guest, never fire.
        if (periodMs < 1_000) this.#ticks.add(tick);
        return () => void this.#ticks.delete(tick);
      },
      defer: (run: () => void) => void setImmediate(run),
    };
    return { clock, limits: defaultLimits, random: new SeededRandom(1), logger: silentLogger };
  }

  get isTicking(): boolean {
    return this.#ticks.size > 0;
  }

  /** Starts a member at `address` with the given transports. */
  async startMember(
    id: number,
    address: string,
    laneNames: readonly Lane[] = ['votes', 'bulk'],
    store = id,
  ) {
    const { votes, bulk } = this.networks;
    const ports = {
      votes: memoryTransport(votes, address),
      bulk: memoryTransport(bulk, address),
    };
    const [only = 'votes'] = laneNames;
    const port: Factory<Transport, ProcessContext> =
      laneNames.length === 2 ? lanes(ports) : ports[only];
    const transport = await port.open(this.context);
    const events: string[] = [];
    const name = store.toString(16).padStart(16, '0');
    const local = { group: 'tested', id, store: name, instance: (this.#instances += 1) };
    const endpoint = transport.open(local, {
      frame: (from, frame) => void events.push(`${from.id}: ${Buffer.from(frame).toString()}`),
      peer: (peer, up) => void events.push(`${peer.id} ${up ? 'up' : 'down'}`),
      drain: (to) => void events.push(`${to} drain`),
    });
    return { transport, endpoint, events, address };
  }

  disconnect(lane: Lane): void {
    this.networks[lane].isReachable = () => false;
    this.networks[lane].updateConnections();
  }

  reconnect(lane: Lane): void {
    this.networks[lane].isReachable = () => true;
    this.networks[lane].updateConnections();
  }

  tick(times: number): void {
    for (let i = 0; i < times; i++) for (const tick of this.#ticks) tick();
  }
}

const settle = async (): Promise<void> => {
  for (let i = 0; i < 5; i++) await new Promise((resolve) => setImmediate(resolve));
};
const send = (from: Endpoint, to: number, lane: Lane, text: string): boolean =>
  from.send(to, lane, [Buffer.from(text)]);

test('sends each lane over its own transport', async () => {
  const fixture = new Fixture();
  const first = await fixture.startMember(1, 'a');
  const second = await fixture.startMember(2, 'b');
  first.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
  expect(second.events).toEqual(['1 up']);
  // Frames in flight are lost when their network is disconnected.
  send(first.endpoint, 2, 'votes', 'a vote');
  send(first.endpoint, 2, 'bulk', 'a value');
  fixture.disconnect('bulk');
  await settle();
  // A received frame proves that its sender is up, so there is no one-second wait.
  expect(second.events).toEqual(['1 up', '1 down', '1 up', '1: a vote']);
});

test('moves both lanes to the remaining transport one second after a failure', async () => {
  for (const [broken, remaining] of [
    ['votes', 'bulk'],
    ['bulk', 'votes'],
  ] as const) {
    const fixture = new Fixture();
    const first = await fixture.startMember(1, 'a');
    const second = await fixture.startMember(2, 'b');
    first.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
    fixture.tick(1);
    expect(fixture.isTicking).toBe(false);
    fixture.disconnect(broken);
    expect(first.events).toEqual(['2 up', '2 down']);
    expect(send(first.endpoint, 2, 'votes', 'too early')).toBe(false);
    fixture.tick(3);
    expect(first.events).toEqual(['2 up', '2 down']);
    fixture.tick(1);
    expect(first.events).toEqual(['2 up', '2 down', '2 up', '2 drain']);
    expect(fixture.isTicking).toBe(false);
    send(first.endpoint, 2, broken, 'still here');
    await settle();
    expect(second.events.at(-1)).toBe('1: still here');
    // The restored transport takes its lane back without an event, because nothing was lost.
    fixture.reconnect(broken);
    expect(first.events).toHaveLength(4);
    send(first.endpoint, 2, broken, 'restored');
    fixture.networks[remaining].isReachable = () => false;
    await settle();
    expect(second.events.at(-1)).toBe('1: restored');
  }
});

test('reaches members that have only one of the transports', async () => {
  const fixture = new Fixture();
  const both = await fixture.startMember(1, 'a');
  const bulkOnly = await fixture.startMember(2, 'b', ['bulk']);
  const votesOnly = await fixture.startMember(3, 'c', ['votes']);
  const [a, b, c] = ['a', 'b', 'c'].map((memory, index) => ({
    id: index + 1,
    addresses: { memory },
  }));
  if (a === undefined || b === undefined || c === undefined) return expect.unreachable();
  both.endpoint.setPeers([b, c]);
  // They consider member 1 up immediately, and their first frame brings them up on its side.
  send(bulkOnly.endpoint, 1, 'votes', 'over bulk');
  send(votesOnly.endpoint, 1, 'bulk', 'over votes');
  await settle();
  expect(both.events).toEqual(['2 up', '2: over bulk', '3 up', '3: over votes']);
  for (const lane of ['votes', 'bulk'] as const) {
    expect(send(both.endpoint, 2, lane, lane)).toBe(true);
    expect(send(both.endpoint, 3, lane, lane)).toBe(true);
  }
  await settle();
  expect(bulkOnly.events).toEqual(['1 up', '1: votes', '1: bulk']);
  expect(votesOnly.events).toEqual(['1 up', '1: votes', '1: bulk']);
});

test('disconnects a duplicate replica that connects over the other transport', async () => {
  const fixture = new Fixture();
  const first = await fixture.startMember(1, 'a');
  const second = await fixture.startMember(2, 'b', ['votes']);
  first.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
  fixture.tick(4);
  const duplicate = await fixture.startMember(2, 'duplicate', ['bulk']);
  duplicate.endpoint.setPeers([{ id: 1, addresses: { memory: 'a' } }]);
  send(first.endpoint, 2, 'bulk', 'for the original');
  send(duplicate.endpoint, 1, 'votes', 'from the duplicate');
  await settle();
  expect(second.events).toEqual(['1 up', '1: for the original']);
  expect(first.events).toEqual(['2 up']);
  expect(duplicate.events.slice(0, 2)).toEqual(['1 up', '1 down']);
});

test('emits no more events and leaves no timer when closed from a listener', async () => {
  for (const closed of ['endpoint', 'transport'] as const) {
    const fixture = new Fixture();
    const first = await fixture.startMember(1, 'a');
    await fixture.startMember(2, 'b');
    first.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
    fixture.tick(1);
    first.events.push = () => {
      void first[closed].close();
      return 0;
    };
    fixture.disconnect('votes');
    expect([...first.events]).toEqual(['2 up']);
    // The only remaining timer is the other member's wait for its second transport.
    fixture.tick(4);
    expect(fixture.isTicking, closed).toBe(false);
    // The group can be opened again.
    if (closed === 'endpoint') {
      const local = { group: 'tested', id: 1, store: '1'.repeat(16), instance: 9 };
      const on = { frame: () => {}, peer: () => {}, drain: () => {} };
      expect(() => first.transport.open(local, on)).not.toThrow();
    }
  }
});

test("drops the frame if the endpoint is closed from its sender's up event", async () => {
  const fixture = new Fixture();
  const first = await fixture.startMember(1, 'a');
  const second = await fixture.startMember(2, 'b', ['bulk']);
  second.endpoint.setPeers([{ id: 1, addresses: { memory: 'a' } }]);
  const events: string[] = [];
  first.events.push = (event) => {
    first.endpoint.close();
    return events.push(event);
  };
  send(second.endpoint, 1, 'votes', 'too late');
  await settle();
  expect(events).toEqual(['2 up']);
});

test('closes one transport if the other fails to open', async () => {
  const fixture = new Fixture();
  const votes = memoryTransport(fixture.networks.votes, 'a');
  const bulk = { open: () => Promise.reject(listenError('a', new Error('in use'))) };
  await expect(lanes({ votes, bulk }).open(fixture.context)).rejects.toThrow(
    expect.objectContaining({ code: 'RSL_LISTEN_FAILED' }),
  );
  expect(fixture.networks.votes.transports.size).toBe(0);
});

test('opens the group on neither transport if one already serves it', async () => {
  const fixture = new Fixture();
  const { transport } = await fixture.startMember(1, 'a', ['bulk']);
  const port = { open: async () => transport };
  const both = await lanes({
    votes: memoryTransport(fixture.networks.votes, 'a'),
    bulk: port,
  }).open(fixture.context);
  const local = { group: 'tested', id: 1, store: '1'.repeat(16), instance: 9 };
  const on = { frame: () => {}, peer: () => {}, drain: () => {} };
  expect(() => both.open(local, on)).toThrow(InvalidOptionError);
  expect([...fixture.networks.votes.endpoints()]).toEqual([]);
});
