/**
 * Preloaded into each process of the soak test. It answers a connection to its Unix socket with the
 * memory in use after a full garbage collection, and ends the process if the test has ended.
 */
import { createServer } from 'node:net';
import { getHeapCodeStatistics, getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

if (isMainThread) {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc');
  const server = createServer((socket) => {
    // Buffers are freed in the background, and the second collection waits for that.
    collectGarbage();
    collectGarbage();
    const { external, heapUsed, rss } = process.memoryUsage();
    // Leave out compiled code, which grows for as long as V8 finds functions to optimize.
    const code = getHeapCodeStatistics();
    const heap = heapUsed - code.code_and_metadata_size - code.bytecode_and_metadata_size;
    // Leave out the young generation, which V8 resizes by tens of MiB to suit the load.
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
    const usage = { heap, external, rss: rss - young.physical_space_size };
    socket.on('error', () => {}).end(JSON.stringify(usage));
  });
  server.listen(`${process.env.SOAK_PROBES}/${process.pid}`).unref();

  const parent = process.ppid;
  setInterval(() => process.ppid === parent || process.kill(process.pid, 'SIGKILL'), 1_000).unref();
}
