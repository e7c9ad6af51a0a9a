/**
 * The writer's thread, which a test can hold at the moment when it has found no more orders, and
 * has not done anything else yet.
 */
import { syncBuiltinESMExports } from 'node:module';
import workers from 'node:worker_threads';
import { gate } from './gate.ts';

const words = new Int32Array(workers.getEnvironmentData('gate') as SharedArrayBuffer);
const { receiveMessageOnPort } = workers;

workers.receiveMessageOnPort = (port) => {
  const received = receiveMessageOnPort(port);
  if (received === undefined && Atomics.load(words, gate.state) === gate.shut) {
    Atomics.add(words, gate.writes, 1);
    Atomics.wait(words, gate.state, gate.shut);
  }
  return received;
};
syncBuiltinESMExports();

await import('../src/write/writer-thread.ts');
