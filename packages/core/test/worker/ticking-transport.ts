/** Lets a test observe from outside whether an engine thread is still running. */
import { getEnvironmentData } from 'node:worker_threads';
import type { Factory } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { singleNodeTransport } from './single-node-ports.ts';

/** Increments the shared `ticks` counter every 10 ms until its thread exits. */
export function tickingTransport(): Factory<Transport> {
  const tickCount = new Int32Array(getEnvironmentData('ticks') as SharedArrayBuffer);
  setInterval(() => Atomics.add(tickCount, 0, 1), 10);
  return singleNodeTransport();
}
