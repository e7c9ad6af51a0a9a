/** Saving, hashing and loading yield to the event loop when the state machine is slow. */
import type { Clock } from '@rsl/core';
import { expect, test } from 'vitest';
import { paceChunks } from '../../src/service/pace-chunks.ts';
import { hashImage } from '../../src/service/save-image.ts';

test('a save yields after every few milliseconds of work, even with tiny chunks', async () => {
  let nowMs = 0;
  const yieldTimes: number[] = [];
  async function* image(): AsyncGenerator<Uint8Array, undefined, undefined> {
    while ((nowMs += 3) < 20) yield new Uint8Array(1);
  }
  await hashImage(image(), {
    isAborted: () => false,
    onWritten: () => {},
    nowMs: () => nowMs,
    throttle: async () => void yieldTimes.push(nowMs),
  });
  expect(yieldTimes).toEqual([6, 12, 18]);
});

test('a load yields after every few milliseconds of work, also within one chunk', async () => {
  let nowMs = 0;
  const yieldTimes: number[] = [];
  const defer = (run: () => void): void => {
    yieldTimes.push(nowMs);
    run();
  };
  const chunk = Buffer.alloc(300_000, 'abcdefg');
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield chunk;
  }
  const pieces: Uint8Array[] = [];
  for await (const piece of paceChunks(chunks(), { nowMs: () => nowMs, defer } as Clock)) {
    pieces.push(piece);
    nowMs += 3;
  }
  expect(yieldTimes).toEqual([6, 12]);
  expect(Buffer.concat(pieces).equals(chunk)).toBe(true);
});
