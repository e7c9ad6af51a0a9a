/** Authentication, option validation and the listen address, with the fake verbs. */
import { withInternalOptions } from '@rsl/core/internal';
import { afterEach, expect, test } from 'vitest';
import { type RdmaTransport, rdma } from '../../src/index.ts';
import { createHello } from '../../src/hello.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';
import { RawClient } from '../raw-client.ts';
import { TestPeer, sharedKey } from '../test-peer.ts';
import { securityCases } from '../security-cases.ts';
import { until } from '../until.ts';

const opened: RdmaTransport[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((transport) => transport.close()));
});

for (const securityCase of securityCases) {
  test(securityCase.name, () =>
    securityCase.run({ host: '127.0.0.1', libraryFolder: buildFakeVerbs() }),
  );
}

test('stalled handshakes cannot occupy the lanes that a member needs', async () => {
  const options = { listen: '127.0.0.1:0', sharedKey, libraryFolder: buildFakeVerbs() };
  const host = await TestPeer.open(1, { ...options, lanesMax: 6, handshakeTimeoutMs: 600_000 });
  const member = await TestPeer.open(2, options);
  opened.push(host.transport, member.transport);
  const strangers = Array.from(
    { length: 8 },
    () => new RawClient('127.0.0.1', options.libraryFolder),
  );
  try {
    const hello = createHello(32, 4_096, 'authenticated');
    for (const stranger of strangers) await stranger.dial(host.transport.address, hello.bytes);
    expect(host.counter('evicted.too-many-handshakes')).toBe(4);
    member.addPeer(1, host.transport.address);
    await until('the member is up', () => host.up.has(2));
  } finally {
    for (const stranger of strangers) stranger.close();
  }
});

test('validates options, and requires a shared key unless allowUnauthenticated is set', () => {
  const invalid = (option: string) =>
    expect.objectContaining({ code: 'RSL_INVALID_OPTION', option });
  const createWith = (options: object) => () => rdma({ listen: '10.9.0.1:7001', ...options });
  expect(createWith({})).toThrow(invalid('sharedKey'));
  expect(createWith({ sharedKey: 'short' })).toThrow(invalid('sharedKey'));
  expect(createWith({ allowUnauthenticated: true, seal: true })).toThrow(invalid('seal'));
  expect(createWith({ allowUnauthenticated: true })()).toBeDefined();
  expect(createWith({ sharedKey, listen: '0.0.0.0:7001' })).toThrow(invalid('listen'));
  expect(createWith({ sharedKey, listen: 'db1:7001' })).toThrow(invalid('listen'));
  expect(createWith({ sharedKey, lanesMax: 1 })).toThrow(invalid('lanesMax'));
  expect(createWith({ sharedKey, trafficClass: 256 })).toThrow(invalid('trafficClass'));
});

test('reports a port in use as RSL_LISTEN_FAILED rather than as a device problem', async () => {
  const options = { listen: '127.0.0.1:0', sharedKey, libraryFolder: buildFakeVerbs() };
  const { transport } = await TestPeer.open(1, options);
  opened.push(transport);
  const opening = rdma(withInternalOptions({ ...options, listen: transport.address })).open(
    createPortContext(),
  );
  await expect(opening).rejects.toMatchObject({ code: 'RSL_LISTEN_FAILED' });
});

test('the address can be reused as soon as close resolves', async () => {
  const options = { listen: '127.0.0.1:0', sharedKey, libraryFolder: buildFakeVerbs() };
  const peer1 = await TestPeer.open(1, options);
  opened.push(peer1.transport);
  let listen = options.listen;
  for (let round = 0; round < 5; round++) {
    const peer2 = await TestPeer.open(2, { ...options, listen });
    opened.push(peer2.transport);
    listen = peer2.transport.address;
    peer2.addPeer(1, peer1.transport.address);
    await until('peer 1 is up', () => peer2.up.has(1));
    await peer2.close();
  }
});
