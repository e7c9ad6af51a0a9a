/**
 * Preloaded into each node. It appends each long turn of the event loop to a file. It counts CPU
 * time, which depends little on the machine's other load.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const cpuMs = () => Number.parseInt(readFileSync('/proc/self/schedstat', 'utf8'), 10) / 1e6;

if (isMainThread) {
  let beforeMs = cpuMs();
  setInterval(() => {
    const stallMs = Math.round(cpuMs() - beforeMs);
    beforeMs += stallMs;
    if (stallMs > 50) appendFileSync(`${process.env.SOAK_PROBES}/stalls`, `${stallMs}\n`);
  }, 10).unref();
}
