/** A writer thread whose writes block while the gate is closed. The gate can also make it exit. */
import fs from 'node:fs';
import { getEnvironmentData } from 'node:worker_threads';
import { gate } from './gate.ts';

const control = new Int32Array(getEnvironmentData('gate') as SharedArrayBuffer);
const { writeSync } = fs;

fs.writeSync = ((...args: Parameters<typeof writeSync>) => {
  Atomics.add(control, gate.arrivals, 1);
  Atomics.notify(control, gate.arrivals);
  Atomics.wait(control, gate.state, gate.closed);
  if (Atomics.load(control, gate.state) === gate.exit) process.exit(3);
  return writeSync(...args);
}) as typeof writeSync;

await import('../src/write/writer-thread.ts');
