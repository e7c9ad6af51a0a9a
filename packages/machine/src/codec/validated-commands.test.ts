/** Tests the limit on the decoded commands that the machines of a process keep. */
import { type Heap, processHeap } from '@rsl/core';
import { expect, test } from 'vitest';
import { ValidatedCommands } from './validated-commands.ts';

test('all machines together keep a 64th of the heap, by the size of the decoded commands', () => {
  const heap = processHeap() as Heap;
  const command = new Uint8Array(300);
  // Other test files share this heap. Displace their commands, and leave out their clients.
  const filler = new ValidatedCommands();
  filler.add(command, Math.floor((heap.sizeBytes / 64 - 2 * command.length) / 128), () => []);
  filler.take(command, 0, command.length);
  const otherBytes = heap.clientBytes ?? 0;
  // Three of these fit.
  const tokenCount = Math.floor(heap.sizeBytes / 64 / 128 / 3.5);
  const caches = Array.from({ length: 5 }, () => new ValidatedCommands());
  for (const cache of caches) cache.add(command, tokenCount, () => []);
  expect(heap.clientBytes).toBeGreaterThan(otherBytes + 3 * 128 * tokenCount);
  const areKept = caches.map((cache) => cache.take(command, 0, command.length) !== undefined);
  expect(areKept).toEqual([false, false, true, true, true]);
  expect(heap.clientBytes).toBe(otherBytes);
});
