/** The wire format of the control messages that open and close a channel. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { afterEach, expect, test } from 'vitest';
import {
  type ControlType,
  decodeJoin,
  decodeJoinIdentity,
  decodeRefusalCode,
  encodeJoin,
  encodeJoinIdentity,
  encodeRefused,
  envelopeTypes,
  FrameSplitter,
  groupNameBytesMax,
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
} from '../peer-helpers.ts';
import { seededRandom } from '../context.ts';

afterEach(closeAll);

const golden = Buffer.from(
  readFileSync(new URL('../fixtures/channel.hex', import.meta.url), 'utf8').replace(/#.*|\s/g, ''),
  'hex',
);
const local = {
  group: 'zähler',
  id: 258,
  store: '0123456789abcdef',
  instance: 123_456_789_012_345,
};

test('control messages match the golden bytes', () => {
  // Changing these bytes changes the wire format, which requires a new protocol version.
  const queue = new ChunkQueue(new SlabPool());
  const { join, joined, refused, opened, leave } = envelopeTypes;
  queue.pushControl(join, 5, encodeJoin(local, 772));
  queue.pushControl(joined, 5, encodeJoinIdentity(local, 772));
  queue.pushControl(refused, 5, encodeRefused(3));
  queue.pushControl(opened, 5, new Uint8Array(0));
  queue.pushControl(leave, 5, new Uint8Array(0));
  const wire = Buffer.concat(queue.takeAll().map(({ bytes }) => bytes));
  expect(wire.toString('hex')).toBe(golden.toString('hex'));

  const messages: [ControlType, number, Buffer][] = [];
  new FrameSplitter(10, {
    frame: () => expect.unreachable(),
    ping: () => expect.unreachable(),
    pong: () => expect.unreachable(),
    control: (type, channel, body) => messages.push([type, channel, Buffer.from(body)]),
  }).push(golden);
  expect(messages.map(([type, channel]) => [type, channel])).toEqual(
    ['join', 'joined', 'refused', 'opened', 'leave'].map((type) => [type, 5]),
  );
  const { group, ...identity } = local;
  expect(decodeJoin(messages[0]?.[2] ?? golden)).toEqual({ ...identity, group, targetId: 772 });
  expect(decodeJoinIdentity(messages[1]?.[2] ?? golden)).toEqual({ ...identity, targetId: 772 });
  expect(decodeRefusalCode(messages[2]?.[2] ?? golden)).toBe(3);
});

test('round-trips any join', async () => {
  const group = fc
    .string({ minLength: 1, maxLength: 40, unit: 'grapheme' })
    .filter((name) => Buffer.byteLength(name) <= groupNameBytesMax);
  const store = fc.stringMatching(/^[0-9a-f]{16}$/);
  const instance = fc.double({ noNaN: true, noDefaultInfinity: true });
  const id = fc.nat(65_535);
  await fc.assert(
    fc.property(group, id, id, store, instance, (name, self, targetId, storeId, start) => {
      const identity = { group: name, id: self, store: storeId, instance: start };
      expect(decodeJoin(encodeJoin(identity, targetId))).toEqual({ ...identity, targetId });
    }),
  );
});

test('random envelopes on one link do not affect peers on other links', async () => {
  const peer1 = await openTestPeer(1, { handshakeTimeoutMs: 200 });
  const peer2 = await openTestPeer(2);
  peer2.setPeers(peer1);
  await waitUntilConnected(peer1, peer2);
  const types = Object.keys(envelopeTypes) as (keyof typeof envelopeTypes)[];
  for (let seed = 0; seed < 150; seed++) {
    const random = seededRandom(seed);
    const { votes, bulk } = await openRawLink(peer1.address);
    for (let i = 0; i < 30 && !votes.closed; i++) {
      const type = types[random.nextInt(types.length)] ?? 'frame';
      const number = 1 + random.nextInt(6);
      const lane = random.nextInt(4) === 0 ? bulk : votes;
      const identity = { group: 'test', id: 1 + random.nextInt(9), store: '0'.repeat(16) };
      const body =
        type === 'join'
          ? encodeJoin({ ...identity, instance: random.nextInt(3) }, random.nextInt(2))
          : Buffer.alloc([1, 4, 4, 0, 20, 2, 0, 0][envelopeTypes[type] - 1] ?? 0);
      const hasNoChannel = type === 'ping' || type === 'pong';
      lane.socket.write(encodeEnvelope(type, hasNoChannel ? 0 : number, body));
    }
    votes.socket.destroy();
    bulk.socket.destroy();
  }
  await until(() => peer1.up.size === 1, 'all raw peers are down');
  for (let id = 2; id < 10; id++) {
    const events = peer1.peerEvents.filter((event) => event.endsWith(` ${id}`));
    events.forEach((event, i) => expect(event).toBe(`${i % 2 === 0 ? 'up' : 'down'} ${id}`));
  }
  expect(peer1.peerEvents.filter((event) => event.endsWith(' 2'))).toEqual(['up 2']);
  peer2.send(1, 'still here');
  await until(() => peer1.texts.includes('still here'), 'the frame has arrived');
});
