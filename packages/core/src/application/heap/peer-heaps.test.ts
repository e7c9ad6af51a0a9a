/** How long commands wait for a voter that is behind, and for what reasons. */
import { expect, test } from 'vitest';
import { silentLogger } from '../../index.ts';
import { PeerHeaps } from './peer-heaps.ts';

function createFixture() {
  const warnings: object[] = [];
  const warn = (fields: object) => void warnings.push(fields);
  const peers = new PeerHeaps(1_000, { ...silentLogger, warn });
  const report = (slot: number, roomBytes: number) =>
    peers.onNews(3, { slot, roomBytes, isFull: false }, 0);
  return { peers, report, warnings };
}

test('garbage, and data that was deleted and written again, use up no room', () => {
  const { peers, report } = createFixture();
  peers.onMeasured(0, 320);
  report(0, 280);
  for (let slot = 1; slot < 40; slot += 2) {
    peers.onMeasured(slot, 480);
    peers.onCollected(slot, slot === 11 ? 0 : 320);
    peers.onMeasured(slot + 1, 320);
    expect(peers.predictRoomBytes(slot)).toBe(280);
  }
});

test('the collection of earlier garbage does not hide later growth', () => {
  const { peers, report } = createFixture();
  peers.onMeasured(1, 300);
  report(1, 60);
  peers.onMeasured(2, 20);
  peers.onMeasured(3, 70);
  expect(peers.predictRoomBytes(0)).toBe(10);
});

test.each([
  ['advances', () => 100],
  ['has room now and then', (slot: number) => (slot % 4 === 0 ? 500 : 100)],
])('commands wait for 5 s in all for a voter that %s but stays behind', (_, roomAt) => {
  const { peers, report, warnings } = createFixture();
  peers.onMeasured(0, 0);
  peers.onMeasured(1_000, 300);
  let waitedMs = 0;
  for (let slot = 1; slot < 500; slot += 1) {
    report(slot, roomAt(slot));
    if (peers.predictRoomBytes(250 * slot) === 0) waitedMs += 250;
  }
  expect(waitedMs).toBe(5_000);
  expect(warnings).toMatchObject([{ member: 3 }, { member: 3 }]);

  report(1_000, 50);
  expect(peers.predictRoomBytes(250 * 500)).toBe(50);
});
