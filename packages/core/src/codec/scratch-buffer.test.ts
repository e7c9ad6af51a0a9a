/** Tests memory reuse in ScratchBuffer. */
import { expect, test } from 'vitest';
import { ScratchBuffer } from './scratch-buffer.ts';
import { encodeSubBatch, SubBatchWriter } from './sub-batch.ts';

const session = { slot: 7, offset: 1, firstSequence: 3, acknowledged: 2 };
const header = { origin: 1, runId: 9, firstSequence: 5, session };
const command = Uint8Array.of(1, 2, 3);

test('encodes the same sub-batch regardless of stale bytes in the buffer', () => {
  const scratch = new ScratchBuffer();
  scratch.allocate(200).fill(255);
  scratch.clear();
  const subBatch = new SubBatchWriter(header, 1, command.length, scratch);
  subBatch.add(command, 0, command.length);
  expect(subBatch.end()).toEqual(encodeSubBatch(header, [command]));
});

test('preserves allocations until clear, then reuses their memory', () => {
  const scratch = new ScratchBuffer();
  const first = scratch.allocate(4).fill(1);
  scratch.allocate(1_000).fill(2);
  expect([...first]).toEqual([1, 1, 1, 1]);
  const { buffer } = scratch.allocate(4);
  scratch.clear();
  expect(scratch.allocate(900).buffer).toBe(buffer);
});
