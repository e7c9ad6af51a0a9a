/** Compares simulated sockets with real ones, and tests the faults that only they can have. */
import { once } from 'node:events';
import net, { type AddressInfo, type Server, type Socket } from 'node:net';
import { describe, expect, test } from 'vitest';
import { createHosts } from './fixture.ts';

interface Pair {
  readonly dialer: Socket;
  readonly listener: Socket;
}

function listen(host: string): Promise<[Server, number]> {
  return new Promise((resolve) => {
    const server = net.createServer(() => {});
    server.listen({ host, port: 0 }, () =>
      resolve([server, (server.address() as AddressInfo).port]),
    );
  });
}

const closeServer = (server: Server): Promise<unknown> =>
  new Promise((resolve) => server.close(resolve));

async function connectPair(host: string): Promise<Pair> {
  const [server, port] = await listen(host);
  const dialer = net.connect({ host, port });
  const [[listener]] = await Promise.all([once(server, 'connection'), once(dialer, 'connect')]);
  void closeServer(server);
  return { dialer, listener: listener as Socket };
}

/** Resolves with a socket's events once it has closed. Adjacent `data` events are merged. */
function eventsOf(socket: Socket): Promise<string[]> {
  const events: string[] = [];
  socket.on('data', (bytes) => {
    const text = events.at(-1)?.startsWith('data') ? events.pop() : 'data ';
    events.push(`${text}${bytes.toString()}`);
  });
  for (const name of ['connect', 'end']) socket.on(name, () => events.push(name));
  socket.on('error', ({ code }: NodeJS.ErrnoException) => events.push(`error ${code}`));
  return new Promise((resolve) =>
    socket.on('close', (hadError) => resolve([...events, `close ${hadError}`])),
  );
}

/** More than the buffers of any kernel hold. */
const largeBytes = 64 * 1024 * 1024;

type Scenario = (host: string) => Promise<void>;

describe.each<[string, (scenario: Scenario) => Promise<void>]>([
  ['a real socket', (scenario) => scenario('127.0.0.1')],
  ['a simulated socket', (scenario) => createHosts().run(() => scenario('10.0.0.1'))],
])('%s', (_, run) => {
  test('sends what was written before it connected, and then the end', () =>
    run(async (host) => {
      const [server, port] = await listen(host);
      const dialer = net.connect({ host, port });
      const dialerEvents = eventsOf(dialer);
      dialer.write('a');
      dialer.end('b');
      const [listener] = await once(server, 'connection');
      expect(await eventsOf(listener as Socket)).toEqual(['data ab', 'end', 'close false']);
      expect(await dialerEvents).toEqual(['connect', 'end', 'close false']);
      await closeServer(server);
    }));

  test('is refused if nothing listens', () =>
    run(async (host) => {
      const [server, port] = await listen(host);
      await closeServer(server);
      const events = await eventsOf(net.connect({ host, port }));
      expect(events).toEqual(['error ECONNREFUSED', 'close true']);
    }));

  test('cannot listen on a port that is in use', () =>
    run(async (host) => {
      const [server, port] = await listen(host);
      const second = net.createServer(() => {}).listen({ host, port }, () => {});
      expect(await once(second, 'error')).toMatchObject([{ code: 'EADDRINUSE' }]);
      await closeServer(server);
    }));

  test('closes later, not during `destroy`, and its peer reads the rest', () =>
    run(async (host) => {
      const { dialer, listener } = await connectPair(host);
      const events = Promise.all([eventsOf(dialer), eventsOf(listener)]);
      await new Promise((resolve) => dialer.write('a', resolve));
      dialer.destroy();
      await once(dialer, 'close');
      expect(await events).toEqual([['close false'], ['data a', 'end', 'close false']]);
    }));

  test('is reset if its peer closes without reading, which fails the blocked write', () =>
    run(async (host) => {
      const { dialer, listener } = await connectPair(host);
      const events = eventsOf(dialer);
      const written = new Promise((resolve) => dialer.write(Buffer.alloc(largeBytes), resolve));
      await once(listener, 'readable');
      listener.destroy();
      expect(await events).toEqual([expect.stringMatching(/ECONNRESET|EPIPE/), 'close true']);
      await written;
    }));

  test('drains only after a paused peer has resumed', () =>
    run(async (host) => {
      const { dialer, listener } = await connectPair(host);
      let receivedBytes = 0;
      listener.on('data', (bytes) => (receivedBytes += bytes.length)).pause();
      expect(dialer.write(Buffer.alloc(largeBytes))).toBe(false);
      // A round trip in the other direction gives the write time to complete, if it could.
      listener.write('a');
      await once(dialer, 'data');
      expect([receivedBytes, dialer.writableLength]).toEqual([0, largeBytes]);
      listener.resume();
      await once(dialer, 'drain');
      dialer.end();
      await Promise.all([once(dialer, 'close'), once(listener, 'close')]);
      expect(receivedBytes).toBe(largeBytes);
    }));

  test.each(['pause', 'returning false'])('reads into its `onread` buffer until %s', (how) =>
    run(async (host) => {
      const [server, port] = await listen(host);
      const reads: string[] = [];
      const callback = (length: number, bytes: Uint8Array): boolean => {
        reads.push(Buffer.from(bytes.subarray(0, length)).toString());
        if (reads.length > 1) return true;
        if (how === 'pause') dialer.pause();
        dialer.write('paused');
        return how === 'pause';
      };
      const dialer = net.connect({ host, port, onread: { buffer: Buffer.alloc(2), callback } });
      const [listener] = (await once(server, 'connection')) as [Socket];
      listener.write('abcde');
      await once(listener, 'data');
      expect(reads).toEqual(['ab']);
      listener.end();
      dialer.resume();
      await once(dialer, 'close');
      expect(reads).toEqual(['ab', 'cd', 'e']);
      await closeServer(server);
    }),
  );
});

/** Connects a process on one simulated host to a process on another. */
async function connectHosts() {
  const hosts = createHosts();
  const { finish, host, otherHost } = hosts;
  const [client, server] = [host.spawn(), otherHost.spawn()];
  const [listening, port] = await finish(server.call(() => listen(otherHost.ip)));
  const accepted = once(listening, 'connection');
  const dial = (): Promise<Socket> => client.call(() => net.connect({ host: otherHost.ip, port }));
  const dialer = await finish(dial());
  const [listener] = (await finish(accepted)) as [Socket];
  return { ...hosts, client, server, dial, dialer, listener };
}

test('reads are merged, or split at random, but keep the bytes in order', async () => {
  const readsWith = async (splitReadPercent: number): Promise<string[]> => {
    const { client, dialer, finish, listener, network, server } = await connectHosts();
    const reads: string[] = [];
    network.splitReadPercent = splitReadPercent;
    listener.on('data', (bytes) => reads.push(bytes.toString()));
    server.pause(10);
    void client.call(() => {
      for (let i = 0; i < 5_000; i += 1) dialer.write(`${i},`);
      dialer.end();
    });
    await finish(once(listener, 'end'));
    return reads;
  };
  const [merged, split] = [await readsWith(0), await readsWith(100)];
  expect(merged).toEqual([`${Array.from({ length: 5_000 }, (_, i) => i).join()},`]);
  expect(split.length).toBeGreaterThan(5);
  expect(split.join('')).toBe(merged[0]);
});

test('the death of a process ends its connections', async () => {
  const { dialer, finish, server } = await connectHosts();
  server.kill();
  expect(await finish(eventsOf(dialer))).toEqual(['end', 'close false']);
});

test('a power loss leaves a connection half-open until a write meets the new kernel', async () => {
  const { client, dialer, finish, otherHost, world } = await connectHosts();
  const events = eventsOf(dialer);
  otherHost.losePower();
  otherHost.spawn();
  await world.run(world.nowMs + 600_000);
  expect(dialer.destroyed).toBe(false);
  void client.call(() => dialer.write('a'));
  expect(await finish(events)).toEqual(['error ECONNRESET', 'close true']);
});

test('a cut delays bytes in one direction, and loses none', async () => {
  const { client, dialer, finish, host, listener, network, otherHost, server, world } =
    await connectHosts();
  network.link(host, otherHost).cutUntilMs = 1_000;
  void client.call(() => dialer.end('a'));
  void server.call(() => listener.write('b'));
  const events = eventsOf(listener);
  await finish(once(dialer, 'data'));
  expect(world.nowMs).toBeLessThan(10);
  expect(await finish(events)).toEqual(['data a', 'end', 'close false']);
  expect(world.nowMs).toBeGreaterThan(1_000);
});

test('a write and a dial to an unreachable host time out', async () => {
  const { client, dial, dialer, finish, otherHost } = await connectHosts();
  otherHost.losePower();
  void client.call(() => dialer.write('a'));
  expect(await finish(eventsOf(dialer))).toEqual(['error ETIMEDOUT', 'close true']);
  expect(await finish(dial().then(eventsOf))).toEqual(['error ETIMEDOUT', 'close true']);
});
