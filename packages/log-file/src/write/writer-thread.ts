/** The file log's writer thread. It runs one blocking loop and does not use the event loop. */
import { workerData } from 'node:worker_threads';
import { WriterLoop } from './writer-loop.ts';
import { controlIndex, type WriterThreadData } from './writer-messages.ts';

const data = workerData as WriterThreadData;
const control = new Int32Array(data.control);
const loop = new WriterLoop(data);

for (let hasTimedOut = false; ;) {
  const wakeCount = Atomics.load(control, controlIndex.wake);
  const waitMs = loop.step(hasTimedOut);
  if (waitMs === undefined) break;
  hasTimedOut =
    waitMs > 0 && Atomics.wait(control, controlIndex.wake, wakeCount, waitMs) === 'timed-out';
}
