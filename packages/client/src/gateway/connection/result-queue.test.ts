/** Tests how ResultQueue packs results into frames. */
import { checkSubBatch, iterateCommands } from '@rsl/core/src/codec/sub-batch.ts';
import { expect, test } from 'vitest';
import { readClientMessage } from '../../protocol/client-messages.ts';
import { ResultQueue } from './result-queue.ts';

const sessionA = { slot: 5, offset: 1 };
const sessionB = { slot: 6, offset: 1 };

/** Flushes the queue and formats each frame as `session firstSequence: results`. */
function framesOf(queue: ResultQueue, framesMax = Infinity): string[] {
  const frames: string[] = [];
  const send = (parts: readonly Uint8Array[]): boolean => {
    if (frames.length >= framesMax) return false;
    const message = readClientMessage(Buffer.concat(parts));
    if (message.kind !== 'results') throw new Error('no results');
    const header = checkSubBatch(message.subBatch);
    const results = [...iterateCommands(message.subBatch, header)].map((r) =>
      Buffer.from(r).toString(),
    );
    const { session } = header;
    frames.push(`${session?.slot}.${session?.offset} ${session?.firstSequence}: ${results.join()}`);
    return true;
  };
  queue.flush(send);
  return frames;
}

test('packs consecutive results of one session into one frame', () => {
  const queue = new ResultQueue();
  for (const [key, sequence] of [
    [sessionA, 1],
    [sessionA, 2],
    [sessionB, 3],
    [sessionA, 3],
    [sessionA, 5],
  ] as const) {
    queue.add(key, sequence, Buffer.from(`r${sequence}`));
  }
  expect(framesOf(queue)).toEqual(['5.1 1: r1,r2', '6.1 3: r3', '5.1 3: r3', '5.1 5: r5']);
  expect(queue.isEmpty).toBe(true);
});

test('starts a new frame when the size limit would be exceeded', () => {
  const queue = new ResultQueue();
  const large = Buffer.alloc(200 * 1_024, 'x');
  for (const sequence of [1, 2, 3]) queue.add(sessionA, sequence, large);
  expect(framesOf(queue)).toHaveLength(3);
});

test('keeps unsent frames for the next flush', () => {
  const queue = new ResultQueue();
  for (const sequence of [1, 3, 5]) queue.add(sessionA, sequence, Buffer.from('r'));
  expect(framesOf(queue, 1)).toEqual(['5.1 1: r']);
  expect(framesOf(queue)).toEqual(['5.1 3: r', '5.1 5: r']);
});
