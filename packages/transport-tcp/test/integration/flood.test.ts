/** A flood of join requests must not exhaust the log or memory. */
import { once } from 'node:events';
import { afterEach, expect, test } from 'vitest';
import { encodeJoin } from '@rsl/peering';
import { openTestPeer, closeAll, encodeEnvelope, storeOf, openRawLink } from '../peer-helpers.ts';

afterEach(closeAll);

const rawIdentity = { id: 9, store: storeOf(9), instance: 99 };

test('logs at most 1,024 warnings for a flood of joins for unknown groups', async () => {
  const peer = await openTestPeer(1);
  const { votes } = await openRawLink(peer.address);
  let number = 1;
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 1_500; i++, number += 2) votes.sendJoin({ group: `unknown ${i}`, number });
  }
  await votes.waitForEnvelope('refused', number - 2);
  expect(peer.counter('refused.no-such-group')).toBe(4_500);
  expect(peer.logLines.filter(({ level }) => level === 'warn').length).toBe(1_024);
});

test('closes the link of a peer that keeps sending joins but never reads the replies', async () => {
  // Each join causes a 10-byte refusal, which the transport must not queue without limit.
  const peer = await openTestPeer(1, {
    deadAfterMs: 60_000,
    pingIntervalMs: 60_000,
    handshakeTimeoutMs: 60_000,
  });
  const { votes } = await openRawLink(peer.address);
  votes.socket.pause();
  const join = encodeEnvelope('join', 1, encodeJoin({ ...rawIdentity, group: 'none' }, 1));
  const joins = Buffer.concat(Array.from({ length: 20_000 }, () => join));
  let number = 1;
  const closed = once(votes.socket, 'close');
  while (!votes.closed && peer.counter('invalid.join') === 0) {
    for (let offset = 0; offset < joins.length; offset += join.length, number += 2) {
      joins.writeUIntLE(number, offset + 5, 3);
    }
    const written = new Promise((resolve) => votes.socket.write(joins, resolve));
    await Promise.race([written, closed]);
    expect(number).toBeLessThan(2_400_000);
  }
  expect(peer.counter('invalid.join')).toBe(1);
});
