/** Preloaded into the replicas of `npm start`, so that they stop even if it is killed. */
import { isMainThread } from 'node:worker_threads';

// The parent holds the other end of stdin, and the operating system closes it when the parent ends.
if (isMainThread) {
  process.stdin.on('close', () => process.kill(process.pid, 'SIGTERM'));
  process.stdin.resume().unref();
}
