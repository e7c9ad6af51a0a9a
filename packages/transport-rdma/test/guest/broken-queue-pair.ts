import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { sharedKey } from '../test-peer.ts';
import { SequencedPeer } from '../sequenced-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

const rounds = 5;
const framesEach = 200;

/**
 * In the middle of traffic a device gives up the queue pairs of one side. Both notice, connect
 * anew and go on; frames may be lost, but none comes twice or before its time.
 */
export async function testBrokenQueuePair({ host }: Device): Promise<string> {
  const { breakAll, libraryFolder } = breakableVerbs();
  const common = { listen: `${host}:0`, sharedKey };
  const one = await SequencedPeer.open(1, { ...common, libraryFolder });
  const two = await SequencedPeer.open(2, common);
  const [ours, theirs] = [one.peer, two.peer];
  ours.addPeer(2, theirs.transport.address);
  await until('both are up', () => ours.up.has(2) && theirs.up.has(1));
  for (let round = 1; round <= rounds; round += 1) {
    const before = [
      one.received.length,
      two.received.length,
      ours.upEvents.length,
      theirs.upEvents.length,
    ];
    const isBeyond = (now: readonly number[], from: number): boolean =>
      now.every((count, i) => count > (before[from + i] ?? 0));
    one.send(2, framesEach);
    two.send(1, framesEach);
    await until('it is under way', () => isBeyond([one.received.length, two.received.length], 0));
    assert.equal(breakAll(), 2, 'a peer has two queue pairs');
    await until('both are up again', () =>
      isBeyond([ours.upEvents.length, theirs.upEvents.length], 2),
    );
    one.send(2, 1);
    two.send(1, 1);
    await until('frames go on', () => one.hasReceivedLastFrom(two) && two.hasReceivedLastFrom(one));
  }
  one.assertReceivedInOrder();
  two.assertReceivedInOrder();
  const seen = `${ours.lastDownReason(2)}; the other side: ${theirs.lastDownReason(1)}`;
  await Promise.all([ours.close(), theirs.close()]);
  const arrived = one.received.length + two.received.length;
  const frames = `${arrived} of ${one.sentCount + two.sentCount} frames arrived, each once and in order`;
  return `${rounds} times down and up again: ${seen}; ${frames}`;
}

/** breakable-verbs.cc, which is built beside this program. */
function breakableVerbs(): { breakAll: () => number; libraryFolder: string } {
  const [, program = ''] = process.argv;
  const libraryFolder = join(dirname(program), 'breakable');
  const module = { exports: {} as { breakAll: () => number } };
  process.dlopen(module, join(libraryFolder, 'libibverbs.so.1'));
  return { breakAll: module.exports.breakAll, libraryFolder };
}
