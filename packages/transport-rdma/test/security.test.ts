import { afterEach, expect, test } from 'vitest';
import { type RdmaTransport, rdma } from '../src/index.ts';
import { createPortContext } from './context.ts';
import { buildFakeVerbs } from './fake-verbs.ts';
import { TestPeer, sharedKey } from './test-peer.ts';
import { securityCases } from './security-cases.ts';
import { until } from './until.ts';

const opened: RdmaTransport[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((transport) => transport.close()));
});

for (const scene of securityCases) {
  test(scene.name, () => scene.run({ host: '127.0.0.1', libraryFolder: buildFakeVerbs() }));
}

test('without a key nothing opens, unless that is asked for', () => {
  const invalid = (option: string) =>
    expect.objectContaining({ code: 'RSL_INVALID_OPTION', option });
  const given = (options: object) => () => rdma({ listen: '10.9.0.1:7001', ...options });
  expect(given({})).toThrow(invalid('sharedKey'));
  expect(given({ sharedKey: 'short' })).toThrow(invalid('sharedKey'));
  expect(given({ allowUnauthenticated: true, seal: true })).toThrow(invalid('seal'));
  expect(given({ allowUnauthenticated: true })()).toBeDefined();
  expect(given({ sharedKey, listen: '0.0.0.0:7001' })).toThrow(invalid('listen'));
  expect(given({ sharedKey, listen: 'db1:7001' })).toThrow(invalid('listen'));
  expect(given({ sharedKey, credits: 7 })).toThrow(invalid('credits'));
});

test('a port that is in use is no fault of the device', async () => {
  const options = { listen: '127.0.0.1:0', sharedKey, libraryFolder: buildFakeVerbs() };
  const { transport } = await TestPeer.open(1, options);
  opened.push(transport);
  const again = rdma({ ...options, listen: transport.address }).open(createPortContext());
  await expect(again).rejects.toMatchObject({ code: 'RSL_LISTEN_FAILED' });
});

test('once a transport is closed its address is free, whatever it was told last', async () => {
  const options = { listen: '127.0.0.1:0', sharedKey, libraryFolder: buildFakeVerbs() };
  const one = await TestPeer.open(1, options);
  opened.push(one.transport);
  let listen = options.listen;
  for (let life = 0; life < 5; life++) {
    const two = await TestPeer.open(2, { ...options, listen });
    opened.push(two.transport);
    listen = two.transport.address;
    two.addPeer(1, one.transport.address);
    await until('they are connected', () => two.up.has(1));
    await two.close();
  }
});
