import { expect, test } from 'vitest';
import { InvalidOptionError, ListenError } from '../errors/errors.ts';
import { defaultLimits } from '../limits.ts';
import type { Port, ProcessContext } from '../ports/port.ts';
import { silentLogger } from '../ports/logger.ts';
import type { Endpoint, Lane, Transport } from '../ports/transport.ts';
import { MemoryNetwork, memoryTransport, SeededRandom } from '../testing/index.ts';
import { lanes } from './lanes.ts';

/** Time passes when it is told to; what is due `soon` has happened after `settled`. */
class Stage {
  readonly networks = { votes: new MemoryNetwork(), bulk: new MemoryNetwork() };
  readonly #ticks = new Set<() => void>();
  #instances = 0;

  get context(): ProcessContext {
    const clock = {
      nowMs: () => 0,
      wallMs: () => 0,
      everyMs: (_: number, tick: () => void) => {
        this.#ticks.add(tick);
        return () => void this.#ticks.delete(tick);
      },
      defer: (run: () => void) => void setImmediate(run),
    };
    return { clock, limits: defaultLimits, random: new SeededRandom(1), logger: silentLogger };
  }

  get isTicking(): boolean {
    return this.#ticks.size > 0;
  }

  /** Somebody at `address` who has these transports. */
  async actor(id: number, address: string, has: readonly Lane[] = ['votes', 'bulk'], store = id) {
    const { votes, bulk } = this.networks;
    const ports = {
      votes: memoryTransport(votes, address),
      bulk: memoryTransport(bulk, address),
    };
    const [only = 'votes'] = has;
    const port: Port<Transport, ProcessContext> = has.length === 2 ? lanes(ports) : ports[only];
    const transport = await port.open(this.context);
    const seen: string[] = [];
    const name = store.toString(16).padStart(16, '0');
    const local = { group: 'stage', id, store: name, instance: (this.#instances += 1) };
    const endpoint = transport.open(local, {
      frame: (from, frame) => void seen.push(`${from.id}: ${Buffer.from(frame).toString()}`),
      peer: (peer, up) => void seen.push(`${peer.id} ${up ? 'up' : 'down'}`),
      drain: (to) => void seen.push(`${to} drain`),
    });
    return { transport, endpoint, seen, address };
  }

  cut(way: Lane): void {
    this.networks[way].isReachable = () => false;
    this.networks[way].updateConnections();
  }

  mend(way: Lane): void {
    this.networks[way].isReachable = () => true;
    this.networks[way].updateConnections();
  }

  tick(times: number): void {
    for (let i = 0; i < times; i++) for (const tick of this.#ticks) tick();
  }
}

const settled = async (): Promise<void> => {
  for (let i = 0; i < 5; i++) await new Promise((resolve) => setImmediate(resolve));
};
const say = (from: Endpoint, to: number, lane: Lane, text: string): boolean =>
  from.send(to, lane, [Buffer.from(text)]);

test('each lane has its own transport', async () => {
  const stage = new Stage();
  const one = await stage.actor(1, 'a');
  const two = await stage.actor(2, 'b');
  one.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
  expect(two.seen).toEqual(['1 up']);
  // What is on its way on a network is lost when that one is cut.
  say(one.endpoint, 2, 'votes', 'a vote');
  say(one.endpoint, 2, 'bulk', 'a value');
  stage.cut('bulk');
  await settled();
  // A frame shows that its sender is up: nobody has to wait for a second then.
  expect(two.seen).toEqual(['1 up', '1 down', '1 up', '1: a vote']);
});

test('when one of the two breaks the other carries both lanes after a second', async () => {
  for (const [broken, left] of [
    ['votes', 'bulk'],
    ['bulk', 'votes'],
  ] as const) {
    const stage = new Stage();
    const one = await stage.actor(1, 'a');
    const two = await stage.actor(2, 'b');
    one.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
    stage.tick(1);
    expect(stage.isTicking).toBe(false);
    stage.cut(broken);
    expect(one.seen).toEqual(['2 up', '2 down']);
    expect(say(one.endpoint, 2, 'votes', 'too early')).toBe(false);
    stage.tick(3);
    expect(one.seen).toEqual(['2 up', '2 down']);
    stage.tick(1);
    expect(one.seen).toEqual(['2 up', '2 down', '2 up', '2 drain']);
    expect(stage.isTicking).toBe(false);
    say(one.endpoint, 2, broken, 'still here');
    await settled();
    expect(two.seen.at(-1)).toBe('1: still here');
    // Whoever is back takes its lane again, and nobody is told: nothing was lost.
    stage.mend(broken);
    expect(one.seen).toHaveLength(4);
    say(one.endpoint, 2, broken, 'on its own again');
    stage.networks[left].isReachable = () => false;
    await settled();
    expect(two.seen.at(-1)).toBe('1: on its own again');
  }
});

test('members that have one of the two are reached by that one', async () => {
  const stage = new Stage();
  const both = await stage.actor(1, 'a');
  const old = await stage.actor(2, 'b', ['bulk']);
  const young = await stage.actor(3, 'c', ['votes']);
  const [a, b, c] = ['a', 'b', 'c'].map((memory, at) => ({ id: at + 1, addresses: { memory } }));
  if (a === undefined || b === undefined || c === undefined) return expect.unreachable();
  both.endpoint.setPeers([b, c]);
  // For them we are up at once, and what they say shows it.
  say(old.endpoint, 1, 'votes', 'from an old one');
  say(young.endpoint, 1, 'bulk', 'from a young one');
  await settled();
  expect(both.seen).toEqual(['2 up', '2: from an old one', '3 up', '3: from a young one']);
  for (const lane of ['votes', 'bulk'] as const) {
    expect(say(both.endpoint, 2, lane, lane)).toBe(true);
    expect(say(both.endpoint, 3, lane, lane)).toBe(true);
  }
  await settled();
  expect(old.seen).toEqual(['1 up', '1: votes', '1: bulk']);
  expect(young.seen).toEqual(['1 up', '1: votes', '1: bulk']);
});

test('a twin that comes by the other transport is sent away, and carries nothing', async () => {
  const stage = new Stage();
  const one = await stage.actor(1, 'a');
  const two = await stage.actor(2, 'b', ['votes']);
  one.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
  stage.tick(4);
  const twin = await stage.actor(2, 'twin', ['bulk']);
  twin.endpoint.setPeers([{ id: 1, addresses: { memory: 'a' } }]);
  say(one.endpoint, 2, 'bulk', 'for the first of them');
  say(twin.endpoint, 1, 'votes', 'from the twin');
  await settled();
  expect(two.seen).toEqual(['1 up', '1: for the first of them']);
  expect(one.seen).toEqual(['2 up']);
  expect(twin.seen.slice(0, 2)).toEqual(['1 up', '1 down']);
});

test('whoever closes it while it is told something hears no more; no timer is left', async () => {
  for (const closes of ['endpoint', 'transport'] as const) {
    const stage = new Stage();
    const one = await stage.actor(1, 'a');
    await stage.actor(2, 'b');
    one.endpoint.setPeers([{ id: 2, addresses: { memory: 'b' } }]);
    stage.tick(1);
    one.seen.push = () => {
      void one[closes].close();
      return 0;
    };
    stage.cut('votes');
    expect([...one.seen]).toEqual(['2 up']);
    // The other side goes on waiting for it: that is the one timer.
    stage.tick(4);
    expect(stage.isTicking, closes).toBe(false);
    // The group may be served anew.
    if (closes === 'endpoint') {
      const local = { group: 'stage', id: 1, store: '1'.repeat(16), instance: 9 };
      const on = { frame: () => {}, peer: () => {}, drain: () => {} };
      expect(() => one.transport.open(local, on)).not.toThrow();
    }
  }
});

test('whoever closes it when a frame has brought its sender up gets no frame', async () => {
  const stage = new Stage();
  const one = await stage.actor(1, 'a');
  const two = await stage.actor(2, 'b', ['bulk']);
  two.endpoint.setPeers([{ id: 1, addresses: { memory: 'a' } }]);
  const seen: string[] = [];
  one.seen.push = (event) => {
    one.endpoint.close();
    return seen.push(event);
  };
  say(two.endpoint, 1, 'votes', 'too late');
  await settled();
  expect(seen).toEqual(['2 up']);
});

test('if one cannot be opened the other is closed again', async () => {
  const stage = new Stage();
  const votes = memoryTransport(stage.networks.votes, 'a');
  const bulk = { open: () => Promise.reject(new ListenError('a', new Error('in use'))) };
  await expect(lanes({ votes, bulk }).open(stage.context)).rejects.toThrow(ListenError);
  expect(stage.networks.votes.transports.size).toBe(0);
});

test('if one already serves the group the other does not begin to', async () => {
  const stage = new Stage();
  const { transport } = await stage.actor(1, 'a', ['bulk']);
  const port = { open: async () => transport };
  const both = await lanes({ votes: memoryTransport(stage.networks.votes, 'a'), bulk: port }).open(
    stage.context,
  );
  const local = { group: 'stage', id: 1, store: '1'.repeat(16), instance: 9 };
  const on = { frame: () => {}, peer: () => {}, drain: () => {} };
  expect(() => both.open(local, on)).toThrow(InvalidOptionError);
  expect([...stage.networks.votes.endpoints()]).toEqual([]);
});
