/** A writer thread that a test can pause right after it has found its request queue empty. */
import { syncBuiltinESMExports } from 'node:module';
import workers from 'node:worker_threads';
import { gate } from './gate.ts';

const control = new Int32Array(workers.getEnvironmentData('gate') as SharedArrayBuffer);
const { receiveMessageOnPort } = workers;

workers.receiveMessageOnPort = (port) => {
  const received = receiveMessageOnPort(port);
  if (received === undefined && Atomics.load(control, gate.state) === gate.closed) {
    Atomics.add(control, gate.arrivals, 1);
    Atomics.wait(control, gate.state, gate.closed);
  }
  return received;
};
syncBuiltinESMExports();

await import('../src/write/writer-thread.ts');
