/**
 * Preloaded into the replicas of `npm start`. It stops a replica cleanly when stdin closes, which
 * happens when the parent closes the other end, or is killed.
 */
import { isMainThread } from 'node:worker_threads';

if (isMainThread) {
  process.stdin.on('close', () => {
    // Call the handler directly, because on Windows a signal would end the process without it.
    const hasHandler = process.emit('SIGTERM', 'SIGTERM');
    if (!hasHandler) process.kill(process.pid, 'SIGTERM');
  });
  process.stdin.resume().unref();
}
