/** Tests which address is dialed if the stored one and the listed one differ. */
import { expect, test } from 'vitest';
import type { Member } from '../../paxos/membership.ts';
import { silentLogger } from '../../system/silent-logger.ts';
import { AddressChooser } from './address-chooser.ts';

test('tries both addresses in turn, stays with one that works, and follows a move', () => {
  const chooser = new AddressChooser([{ id: 2, addresses: { tcp: 'listed' } }], silentLogger);
  const dialedAt = (nowMs: number, isConnected = false, tcp = 'stored'): string | undefined => {
    const member: Member = { id: 2, store: '2'.repeat(16), role: 'voter', addresses: { tcp } };
    chooser.update([member], () => isConnected, nowMs);
    return chooser.choose(member).addresses.tcp;
  };
  const dialed = [0, 1_000, 2_000, 3_000, 4_000].map((nowMs) => dialedAt(nowMs));
  expect(dialed).toEqual(['stored', 'listed', 'stored', 'stored', 'listed']);
  expect(dialedAt(60_000, true)).toBe('listed');
  expect(dialedAt(60_100, true, 'moved')).toBe('moved');
});
