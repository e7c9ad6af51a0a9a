import assert from 'node:assert/strict';
import type { RdmaOptions } from '../src/index.ts';
import { createHello, computeProof, decodeHello } from '../src/hello.ts';
import { TestPeer, sharedKey } from './test-peer.ts';
import { RawClient } from './raw-client.ts';
import { until } from './until.ts';

/** Where a case is played: an address of a device, real or not. */
export interface DeviceTarget {
  readonly host: string;
  readonly libraryFolder?: string;
}

interface SecurityCase {
  readonly name: string;
  run(place: DeviceTarget): Promise<void>;
}

const others: readonly [who: string, options: Partial<RdmaOptions>, told: RegExp][] = [
  ['another key', { sharedKey: 'known to somebody else' }, /another key/],
  ['no key', { allowUnauthenticated: true }, /'(none|authenticated)'/],
  ['the key, but no seal', { sharedKey, seal: true }, /'(sealed|authenticated)'/],
];

/** Who must not come in, while others do: over any device. */
export const securityCases: readonly SecurityCase[] = [
  ...others.map(([who, options, told]) => ({
    name: `whoever has ${who} never comes up, and both are told why`,
    run: (place: DeviceTarget) => keepsOut(place, options, told),
  })),
  { name: 'a greeting of something else is refused', run: refusesOtherGreetings },
  { name: 'a proof is worth nothing a second time', run: refusesOldProofs },
];

async function keepsOut(
  place: DeviceTarget,
  options: Partial<RdmaOptions>,
  told: RegExp,
): Promise<void> {
  const one = await member(1, place, { sharedKey });
  const two = await member(2, place, options);
  two.addPeer(1, one.transport.address);
  const refusals = (): number =>
    one.counter('invalid.handshake') + two.counter('invalid.handshake');
  await until('either side has refused the other', () => refusals() >= 3);
  const errors = [...one.logLines, ...two.logLines].map(({ fields }) => String(fields['error']));
  assert.ok(errors.some((error) => told.test(error)));
  await letsOthersIn(one, place);
  assert.deepEqual([...two.up], []);
  await Promise.all([one.close(), two.close()]);
}

async function refusesOtherGreetings(place: DeviceTarget): Promise<void> {
  const one = await member(1, place, { sharedKey });
  const stranger = new RawClient(place.host, place.libraryFolder);
  assert.equal(await stranger.dial(one.transport.address, Buffer.from('GET / HTTP')), undefined);
  assert.equal(one.counter('invalid.handshake'), 1);
  stranger.close();
  await letsOthersIn(one, place);
  await one.close();
}

async function refusesOldProofs(place: DeviceTarget): Promise<void> {
  const one = await member(1, place, { sharedKey });
  const stranger = new RawClient(place.host, place.libraryFolder);
  const hello = createHello(32, 4_096, 'authenticated');
  const answered = async (): Promise<Buffer> => {
    const answer = await stranger.dial(one.transport.address, hello.bytes);
    assert.ok(answer !== undefined, 'a greeting is answered');
    return answer;
  };
  const proof = computeProof(sharedKey, 'dialed', [hello, decodeHello(await answered())]);
  stranger.send(proof);
  await until('it is looked at', () => one.counter('messagesIn') === 1);
  assert.equal(one.counter('invalid.handshake'), 0, 'it was right');
  stranger.disconnect();
  // Whoever has listened on the fabric has both the greeting and the proof.
  await answered();
  stranger.send(proof);
  await stranger.waitForDisconnect();
  assert.match(one.logLines.map(({ fields }) => String(fields['error'])).join(), /another key/);
  stranger.close();
  await letsOthersIn(one, place);
  await one.close();
}

async function letsOthersIn(one: TestPeer, place: DeviceTarget): Promise<void> {
  const three = await member(3, place, { sharedKey });
  three.addPeer(1, one.transport.address);
  await until('a member is up', () => one.up.has(3));
  assert.deepEqual(one.upEvents, [3]);
  await three.close();
}

function member(id: number, place: DeviceTarget, options: Partial<RdmaOptions>): Promise<TestPeer> {
  const { host, libraryFolder } = place;
  const libraries = libraryFolder === undefined ? {} : { libraryFolder };
  return TestPeer.open(id, { listen: `${host}:0`, ...libraries, ...options });
}
