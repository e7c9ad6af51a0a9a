/** Writes to a ring at full speed. Record i has (7,919 × i) mod 3,000 bytes of value i mod 256. */
import { parentPort, workerData } from 'node:worker_threads';
import { RingWriter } from '../../src/worker/ring.ts';

const { memory, records } = workerData as { memory: SharedArrayBuffer; records: number };
const writer = new RingWriter(memory, () => parentPort?.postMessage('wake'));
for (let i = 0; i < records; i += 1) {
  const record = new Uint8Array((i * 7_919) % 3_000).fill(i % 256);
  while (!writer.tryWrite(1 + (i % 255), [record]));
}
while (!writer.flush());
