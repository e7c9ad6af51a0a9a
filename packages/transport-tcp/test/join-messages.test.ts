import { readFileSync } from 'node:fs';
import { FrameError } from '@rsl/core';
import fc from 'fast-check';
import { afterEach, expect, test } from 'vitest';
import {
  type ControlType,
  decodeJoin,
  decodeJoined,
  decodeRefused,
  encodeJoin,
  encodeJoined,
  encodeRefused,
  envelopeTypes,
  FrameSplitter,
  groupBytesMax,
  ChunkQueue,
  SlabPool,
} from '@rsl/peering';
import {
  openTestPeer,
  closeAll,
  waitUntilConnected,
  encodeEnvelope,
  openRawLink,
  until,
} from './peer-helpers.ts';
import { seededRandom } from './context.ts';

afterEach(closeAll);

const golden = Buffer.from(
  readFileSync(new URL('./fixtures/channel.hex', import.meta.url), 'utf8').replace(/#.*|\s/g, ''),
  'hex',
);
const local = {
  group: 'zähler',
  id: 258,
  store: '0123456789abcdef',
  instance: 123_456_789_012_345,
};

test('what is said about a channel is what the golden bytes say', () => {
  // Whoever changes this has changed the wire format: raise the version of the handshake.
  const queue = new ChunkQueue(new SlabPool());
  const { join, joined, refused, opened, leave } = envelopeTypes;
  queue.pushControl(join, 5, encodeJoin(local, 772));
  queue.pushControl(joined, 5, encodeJoined(local, 772));
  queue.pushControl(refused, 5, encodeRefused(3));
  queue.pushControl(opened, 5, new Uint8Array(0));
  queue.pushControl(leave, 5, new Uint8Array(0));
  const wire = Buffer.concat(queue.takeAll().map(({ bytes }) => bytes));
  expect(wire.toString('hex')).toBe(golden.toString('hex'));

  const said: [ControlType, number, Buffer][] = [];
  new FrameSplitter(10, {
    frame: () => expect.unreachable(),
    ping: () => expect.unreachable(),
    pong: () => expect.unreachable(),
    control: (type, channel, body) => said.push([type, channel, Buffer.from(body)]),
  }).push(golden);
  expect(said.map(([type, channel]) => [type, channel])).toEqual(
    ['join', 'joined', 'refused', 'opened', 'leave'].map((type) => [type, 5]),
  );
  const { group, ...introduction } = local;
  expect(decodeJoin(said[0]?.[2] ?? golden)).toEqual({ ...introduction, group, targetId: 772 });
  expect(decodeJoined(said[1]?.[2] ?? golden)).toEqual({ ...introduction, targetId: 772 });
  expect(decodeRefused(said[2]?.[2] ?? golden)).toBe(3);
});

test('every join comes back, and any other bytes are a FrameError or another join', () => {
  const group = fc
    .string({ minLength: 1, maxLength: 40, unit: 'grapheme' })
    .filter((name) => Buffer.byteLength(name) <= groupBytesMax);
  const store = fc.stringMatching(/^[0-9a-f]{16}$/);
  const instance = fc.double({ noNaN: true, noDefaultInfinity: true });
  const id = fc.nat(65_535);
  fc.assert(
    fc.property(group, id, id, store, instance, (name, self, targetId, storeId, start) => {
      const given = { group: name, id: self, store: storeId, instance: start };
      expect(decodeJoin(encodeJoin(given, targetId))).toEqual({ ...given, targetId });
    }),
  );
  fc.assert(
    fc.property(fc.uint8Array({ minLength: 21, maxLength: 148 }), (bytes) => {
      try {
        const { targetId, ...join } = decodeJoin(bytes);
        expect(decodeJoin(encodeJoin(join, targetId))).toEqual({ ...join, targetId });
      } catch (error) {
        expect(error).toBeInstanceOf(FrameError);
      }
    }),
  );
});

test('whatever a stranger says on a link, no other peer hears or suffers it', async () => {
  const one = await openTestPeer(1, { handshakeTimeoutMs: 200 });
  const two = await openTestPeer(2);
  two.setPeers(one);
  await waitUntilConnected(one, two);
  const types = Object.keys(envelopeTypes) as (keyof typeof envelopeTypes)[];
  for (let seed = 0; seed < 150; seed++) {
    const random = seededRandom(seed);
    const { votes, bulk } = await openRawLink(one.address);
    for (let i = 0; i < 30 && !votes.closed; i++) {
      const type = types[random.nextInt(types.length)] ?? 'frame';
      const number = 1 + random.nextInt(6);
      const lane = random.nextInt(4) === 0 ? bulk : votes;
      const identity = { group: 'stage', id: 1 + random.nextInt(9), store: '0'.repeat(16) };
      const body =
        type === 'join'
          ? encodeJoin({ ...identity, instance: random.nextInt(3) }, random.nextInt(2))
          : Buffer.alloc([1, 4, 4, 0, 20, 2, 0, 0][envelopeTypes[type] - 1] ?? 0);
      const isOfNone = type === 'ping' || type === 'pong';
      lane.socket.write(encodeEnvelope(type, isOfNone ? 0 : number, body));
    }
    votes.socket.destroy();
    bulk.socket.destroy();
  }
  await until(() => one.up.size === 1, 'all strangers are gone');
  for (let id = 2; id < 10; id++) {
    const own = one.peerEvents.filter((change) => change.endsWith(` ${id}`));
    own.forEach((change, i) => expect(change).toBe(`${i % 2 === 0 ? 'up' : 'down'} ${id}`));
  }
  expect(one.peerEvents.filter((change) => change.endsWith(' 2'))).toEqual(['up 2']);
  two.send(1, 'still here');
  await until(() => one.texts.includes('still here'), 'a frame arrives');
});
