/** Addresses, option validation and reconnect backoff of the TCP transport. */
import { createServer } from 'node:net';
import { parseTcpOptions } from '../src/options.ts';
import { expect, test } from 'vitest';
import { Backoff, formatAddress, isLoopback, parseAddress } from '@rsl/peering';
import { skipUnlessAddressAvailable } from './loopback.ts';
import { type TcpOptions, tcp } from '../src/index.ts';
import { createPortContext, seededRandom } from './context.ts';

const invalid = (option: string) => expect.objectContaining({ code: 'RSL_INVALID_OPTION', option });

test('addresses are host:port, with brackets around IPv6', () => {
  expect(parseAddress('127.0.0.1:7001')).toEqual({ host: '127.0.0.1', port: 7001 });
  expect(parseAddress('[::1]:0')).toEqual({ host: '::1', port: 0 });
  expect(parseAddress('db1.example:65535')).toEqual({ host: 'db1.example', port: 65_535 });
  for (const address of [
    '',
    '7001',
    ':7001',
    'a:',
    'a:65536',
    '::1:7001',
    '[a]:1',
    'a:1x',
    'a b:1',
  ]) {
    expect(parseAddress(address), address).toBeUndefined();
  }
  expect(formatAddress({ host: '::1', port: 7 })).toBe('[::1]:7');
});

test('only addresses that no other machine can reach count as loopback', () => {
  for (const host of ['127.0.0.1', '127.9.9.9', '::1', 'localhost', '::ffff:127.0.0.1']) {
    expect(isLoopback(host), host).toBe(true);
  }
  for (const host of ['0.0.0.0', '::', '10.0.0.1', 'localhost.evil.example', '127.evil.example']) {
    expect(isLoopback(host), host).toBe(false);
  }
});

test('listening on a non-loopback address requires allowPlaintext', () => {
  expect(() => tcp('0.0.0.0:7001')).toThrow(invalid('listen'));
  expect(() => tcp('db1.example:7001')).toThrow(/allowPlaintext: true/);
  expect(tcp({ listen: '0.0.0.0:7001', allowPlaintext: true })).toBeDefined();
});

test('validates options immediately, and states the allowed range', () => {
  const createWith = (options: object) => () =>
    tcp({ listen: '127.0.0.1:0', ...options } as unknown as TcpOptions);
  expect(createWith({ listen: 7001 })).toThrow(invalid('listen'));
  expect(createWith({ connectionsMax: 1 })).toThrow(
    /connectionsMax: expected an integer from 2 to/,
  );
  expect(createWith({ pingIntervalMs: 500 })).toThrow(invalid('pingIntervalMs'));
  expect(createWith({ deadAfterMs: '5' })).toThrow(invalid('deadAfterMs'));
  expect(createWith({ conectionsMax: 10 })).toThrow(/did you mean connectionsMax\?/);
});

test('pings after at most a third of the time allowed for a silent connection', () => {
  const intervals = [300, 3_000, 60_000].map(
    (deadAfterMs) => parseTcpOptions({ listen: '127.0.0.1:0', deadAfterMs }).peering.pingIntervalMs,
  );
  expect(intervals).toEqual([100, 1_000, 1_000]);
});

test('describes itself in a form that can be cloned to another thread', async () => {
  const port = tcp({ listen: '127.0.0.1:0', connectionsMax: 10 });
  const { module, name, options } = structuredClone(port.remote) ?? expect.unreachable();
  expect(name).toBe('remoteTcp');
  expect(module).toMatch(/^file:/);
  expect(options).toEqual({ options: { listen: '127.0.0.1:0', connectionsMax: 10 } });
});

test('port 0 picks a free port, which the address reports', async (context) => {
  await skipUnlessAddressAvailable('::1', context);
  for (const [listen, pattern] of [
    ['127.0.0.1:0', /^127\.0\.0\.1:[1-9]\d*$/],
    ['[::1]:0', /^\[::1\]:[1-9]\d*$/],
  ] as const) {
    const transport = await tcp(listen).open(createPortContext());
    expect(transport.address).toMatch(pattern);
    await transport.close();
  }
});

test('reports an address in use as RSL_LISTEN_FAILED', async () => {
  const blocker = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => blocker.once('listening', resolve));
  const bound = blocker.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : 0;
  await expect(tcp(`127.0.0.1:${port}`).open(createPortContext())).rejects.toMatchObject({
    code: 'RSL_LISTEN_FAILED',
  });
  blocker.close();
});

test('rejects an identity that the wire format cannot represent', async () => {
  const transport = await tcp('127.0.0.1:0').open(createPortContext());
  const handlers = { frame: () => {}, peer: () => {}, drain: () => {} };
  const local = { group: 'g', id: 1, store: '0123456789abcdef', instance: 1 };
  expect(() => transport.open({ ...local, group: '' }, handlers)).toThrow(invalid('group'));
  expect(() => transport.open({ ...local, group: 'ä'.repeat(65) }, handlers)).toThrow(
    invalid('group'),
  );
  expect(() => transport.open({ ...local, id: 65_536 }, handlers)).toThrow(invalid('self'));
  expect(() => transport.open({ ...local, store: 'XYZ' }, handlers)).toThrow(invalid('store'));
  expect(() => transport.open({ ...local, instance: Number.NaN }, handlers)).toThrow(
    invalid('instance'),
  );
  await transport.close();
  expect(() => transport.open(local, handlers)).toThrow(invalid('group'));
});

test('the backoff limit doubles up to the maximum, and each delay is in its upper half', () => {
  for (let seed = 0; seed < 50; seed++) {
    const backoff = new Backoff(50, 5_000, seededRandom(seed));
    for (const limitMs of [50, 100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000]) {
      const delayMs = backoff.nextDelayMs();
      expect(delayMs).toBeLessThanOrEqual(limitMs);
      expect(delayMs).toBeGreaterThanOrEqual(limitMs / 2);
    }
    backoff.reset();
    expect(backoff.nextDelayMs()).toBeLessThanOrEqual(50);
  }
});
