/** Tests recovery from queue pairs that the device moves to the error state. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { sharedKey } from '../test-peer.ts';
import { SequencedPeer } from '../sequenced-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

const rounds = 5;
const framesPerRound = 200;

/**
 * Breaks the queue pairs of one side during traffic. Both sides must notice and reconnect. Frames
 * may be lost, but never duplicated or reordered.
 */
export async function testBrokenQueuePair({ host }: Device): Promise<string> {
  const { breakAll, libraryFolder } = loadBreakableVerbs();
  const common = { listen: `${host}:0`, sharedKey };
  const sequenced1 = await SequencedPeer.open(1, { ...common, libraryFolder });
  const sequenced2 = await SequencedPeer.open(2, common);
  const [peer1, peer2] = [sequenced1.peer, sequenced2.peer];
  peer1.addPeer(2, peer2.transport.address);
  await until('both peers are up', () => peer1.up.has(2) && peer2.up.has(1));
  for (let round = 1; round <= rounds; round += 1) {
    const before = [
      sequenced1.received.length,
      sequenced2.received.length,
      peer1.upEvents.length,
      peer2.upEvents.length,
    ];
    const haveIncreased = (counts: readonly number[], offset: number): boolean =>
      counts.every((count, i) => count > (before[offset + i] ?? 0));
    sequenced1.send(2, framesPerRound);
    sequenced2.send(1, framesPerRound);
    await until('traffic is flowing', () =>
      haveIncreased([sequenced1.received.length, sequenced2.received.length], 0),
    );
    assert.equal(breakAll(), 2, 'a peer has two queue pairs');
    await until('both peers are up again', () =>
      haveIncreased([peer1.upEvents.length, peer2.upEvents.length], 2),
    );
    sequenced1.send(2, 1);
    sequenced2.send(1, 1);
    await until(
      'the last frames have arrived',
      () =>
        sequenced1.hasReceivedLastFrom(sequenced2) && sequenced2.hasReceivedLastFrom(sequenced1),
    );
  }
  sequenced1.assertReceivedInOrder();
  sequenced2.assertReceivedInOrder();
  const reasons = `${peer1.lastDownReason(2)}; on the other side: ${peer2.lastDownReason(1)}`;
  await Promise.all([peer1.close(), peer2.close()]);
  const arrived = sequenced1.received.length + sequenced2.received.length;
  const total = sequenced1.sentCount + sequenced2.sentCount;
  const frames = `${arrived} of ${total} frames arrived, in order and without duplicates`;
  return `reconnected ${rounds} times after: ${reasons}; ${frames}`;
}

/** Loads breakable-verbs.cc, which is compiled into a directory next to this program. */
function loadBreakableVerbs(): { breakAll: () => number; libraryFolder: string } {
  const [, program = ''] = process.argv;
  const libraryFolder = join(dirname(program), 'breakable');
  const module = { exports: {} as { breakAll: () => number } };
  process.dlopen(module, join(libraryFolder, 'libibverbs.so.1'));
  return { breakAll: module.exports.breakAll, libraryFolder };
}
