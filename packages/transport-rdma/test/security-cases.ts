/** Authentication tests that run on both the fake verbs and a real device. */
import assert from 'node:assert/strict';
import type { RdmaOptions } from '../src/index.ts';
import { createHello, computeProof, decodeHello } from '../src/hello.ts';
import { TestPeer, sharedKey } from './test-peer.ts';
import { RawClient } from './raw-client.ts';
import { until } from './until.ts';

/** The device that a case runs on. `libraryFolder` selects the fake verbs. */
export interface DeviceTarget {
  readonly host: string;
  readonly libraryFolder?: string;
}

interface SecurityCase {
  readonly name: string;
  run(target: DeviceTarget): Promise<void>;
}

const mismatches: readonly [name: string, options: Partial<RdmaOptions>, expectedError: RegExp][] =
  [
    ['a different key', { sharedKey: 'known only to an intruder' }, /different sharedKey/],
    ['no key', { allowUnauthenticated: true }, /'(none|authenticated)'/],
    ['a different seal option', { sharedKey, seal: true }, /'(sealed|authenticated)'/],
  ];

/** Each case also checks that a legitimate peer can still connect. */
export const securityCases: readonly SecurityCase[] = [
  ...mismatches.map(([name, options, expectedError]) => ({
    name: `rejects a peer with ${name} and logs the reason`,
    run: (target: DeviceTarget) => rejectsMismatchedPeer(target, options, expectedError),
  })),
  { name: 'rejects a hello from another protocol', run: rejectsForeignHello },
  { name: 'rejects a replayed proof', run: rejectsReplayedProof },
];

async function rejectsMismatchedPeer(
  target: DeviceTarget,
  options: Partial<RdmaOptions>,
  expectedError: RegExp,
): Promise<void> {
  const peer1 = await openPeer(1, target, { sharedKey });
  const peer2 = await openPeer(2, target, options);
  peer2.addPeer(1, peer1.transport.address);
  const refusals = (): number =>
    peer1.counter('invalid.handshake') + peer2.counter('invalid.handshake');
  await until('three handshakes have failed', () => refusals() >= 3);
  const errors = [...peer1.logLines, ...peer2.logLines].map(({ fields }) =>
    String(fields['error']),
  );
  assert.ok(errors.some((error) => expectedError.test(error)));
  await assertAcceptsValidPeer(peer1, target);
  assert.deepEqual([...peer2.up], []);
  await Promise.all([peer1.close(), peer2.close()]);
}

async function rejectsForeignHello(target: DeviceTarget): Promise<void> {
  const peer1 = await openPeer(1, target, { sharedKey });
  const rawClient = new RawClient(target.host, target.libraryFolder);
  assert.equal(await rawClient.dial(peer1.transport.address, Buffer.from('GET / HTTP')), undefined);
  assert.equal(peer1.counter('invalid.handshake'), 1);
  rawClient.close();
  await assertAcceptsValidPeer(peer1, target);
  await peer1.close();
}

async function rejectsReplayedProof(target: DeviceTarget): Promise<void> {
  const peer1 = await openPeer(1, target, { sharedKey });
  const rawClient = new RawClient(target.host, target.libraryFolder);
  const hello = createHello(32, 4_096, 'authenticated');
  const sendHello = async (): Promise<Buffer> => {
    const reply = await rawClient.dial(peer1.transport.address, hello.bytes);
    assert.ok(reply !== undefined, 'the hello is answered');
    return reply;
  };
  const proof = computeProof(sharedKey, 'dialed', [hello, decodeHello(await sendHello())]);
  rawClient.send(proof);
  await until('the proof is received', () => peer1.counter('messagesIn') === 1);
  assert.equal(peer1.counter('invalid.handshake'), 0, 'the proof is valid the first time');
  rawClient.disconnect();
  // An eavesdropper on the fabric has both the hello and the proof.
  await sendHello();
  rawClient.send(proof);
  await rawClient.waitForDisconnect();
  assert.match(
    peer1.logLines.map(({ fields }) => String(fields['error'])).join(),
    /different sharedKey/,
  );
  rawClient.close();
  await assertAcceptsValidPeer(peer1, target);
  await peer1.close();
}

async function assertAcceptsValidPeer(peer1: TestPeer, target: DeviceTarget): Promise<void> {
  const peer3 = await openPeer(3, target, { sharedKey });
  peer3.addPeer(1, peer1.transport.address);
  await until('the legitimate peer is up', () => peer1.up.has(3));
  assert.deepEqual(peer1.upEvents, [3]);
  await peer3.close();
}

function openPeer(
  id: number,
  target: DeviceTarget,
  options: Partial<RdmaOptions>,
): Promise<TestPeer> {
  const { host, libraryFolder } = target;
  const libraries = libraryFolder === undefined ? {} : { libraryFolder };
  return TestPeer.open(id, { listen: `${host}:0`, ...libraries, ...options });
}
