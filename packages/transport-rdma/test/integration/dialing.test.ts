/** How a transport reaches its peers, and what it reports if it cannot, with the fake verbs. */
import dns from 'node:dns';
import { afterEach, expect, test, vi } from 'vitest';
import { buildFakeVerbs } from '../fake-verbs.ts';
import { sharedKey, type TestOptions, TestPeer } from '../test-peer.ts';
import { until } from '../until.ts';

const opened: TestPeer[] = [];

afterEach(async () => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  await Promise.all(opened.splice(0).map((peer) => peer.close()));
});

async function open(id: number, options: Partial<TestOptions> = {}): Promise<TestPeer> {
  const libraryFolder = buildFakeVerbs();
  const peer = await TestPeer.open(id, {
    listen: '127.0.0.1:0',
    sharedKey,
    libraryFolder,
    ...options,
  });
  opened.push(peer);
  return peer;
}

async function dialError(peer: TestPeer, address: string): Promise<unknown> {
  peer.addPeer(2, address);
  await until('a dial has failed', () => peer.hasLogged('could not connect'));
  return peer.logLines.find(({ message }) => message.startsWith('could not'))?.fields['reason'];
}

async function exchangeFrames(one: TestPeer, two: TestPeer): Promise<void> {
  one.addPeer(2, two.transport.address);
  await until('both peers are up', () => one.up.has(2) && two.up.has(1));
  await Promise.all([one.flood(2, 100, 10_000), two.flood(1, 100, 10_000)]);
  await until('all frames have arrived', () => one.frames === 100 && two.frames === 100);
  expect([one.downEvents, two.downEvents]).toEqual([[], []]);
}

test('a peer with the larger buffers of earlier versions is compatible', async () => {
  await exchangeFrames(await open(1), await open(2, { credits: 32 }));
});

test('a device that allows less inline data works', async () => {
  vi.stubEnv('RSL_FAKE_VERBS', 'broadcom');
  await exchangeFrames(await open(1), await open(2));
});

test('a dual-stack name resolves to the IP version of the listen address', async () => {
  const [one, two] = [await open(1), await open(2)];
  const lookup = (_: string, { family }: dns.LookupOptions, done: (...all: unknown[]) => void) =>
    setImmediate(done, null, family === 4 ? '127.0.0.1' : '::1');
  vi.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  one.addPeer(2, two.transport.address.replace('127.0.0.1', 'db2'));
  await until('the peer is up', () => one.up.has(2));
  expect(one.hasLogged('could not connect')).toBe(false);
});

test('an address of the other IP version is reported as such', async () => {
  expect(await dialError(await open(1), '[::1]:7001')).toContain('::1 has no IPv4 address');
});

test('a timeout is reported by name', async () => {
  expect(await dialError(await open(1), '10.9.0.2:7001')).toContain(
    'host unreachable (ETIMEDOUT: connection timed out)',
  );
});

test('a failed send reports its own error', async () => {
  const [one, two] = [await open(1), await open(2)];
  vi.stubEnv('RSL_FAKE_VERBS', 'sends');
  expect(await dialError(one, two.transport.address)).toContain('ENOMEM');
});

test('locked memory that runs out after the start is named', async () => {
  const [one, two] = [await open(1), await open(2)];
  vi.stubEnv('RSL_FAKE_LOCKED_BYTES', '0');
  expect(await dialError(one, two.transport.address)).toContain('out of locked memory; raise');
});
