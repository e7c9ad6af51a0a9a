/** Stress-tests the shared-memory ring with a real writer thread. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { RingReader, allocateRing } from '../../../src/worker/ring.ts';

test('records arrive intact and in order when both threads run at full speed', async () => {
  // A small ring is often full or empty, and often wraps around.
  const memory = allocateRing(4_096);
  const reader = new RingReader(memory);
  const records = 20_000;
  const file = new URL('../../worker/ring-writer-thread.ts', import.meta.url);
  const worker = new Worker(file, { workerData: { memory, records } });
  // Listen at once, because Node can emit the last message and the exit in the same turn.
  const exited = once(worker, 'exit');
  let received = 0;
  let onWakeup: () => void = () => undefined;
  worker.on('message', () => onWakeup());
  const check = (kind: number, record: Uint8Array): void => {
    const isExpected =
      kind === 1 + (received % 255) && record.length === (received * 7_919) % 3_000;
    const value = received % 256;
    if (!isExpected || record.some((byte) => byte !== value))
      throw new Error(`record ${received} is corrupt`);
    received += 1;
  };
  while (received < records) {
    while (reader.read(check));
    const wakeup = new Promise<void>((resolve) => (onWakeup = resolve));
    if (received < records && reader.requestWakeup()) await wakeup;
  }
  await exited;
  expect(reader.read(check)).toBe(false);
});
