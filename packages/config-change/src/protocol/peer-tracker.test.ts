/** Tests when a peer counts as running. */
import { expect, test } from 'vitest';
import { PeerTracker } from './peer-tracker.ts';

test('a silent peer counts as running for as long as it is connected', () => {
  const peers = new PeerTracker({ peerMs: 1_500 });
  peers.onConnected(3);
  peers.recordContact(3, 0);
  expect(peers.isConnectedOrUp(3, 60_000)).toBe(true);
  peers.onDisconnected(3);
  expect(peers.isConnectedOrUp(3, 60_000)).toBe(false);
});
