/** Logs warnings once its stdin has ended, and prints how many of them were dropped. */
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { stderrLogger } from '../src/system/stderr-logger.ts';

await once(process.stdin.resume(), 'end');
for (let i = 0; i < 2; i += 1) {
  stderrLogger.warn({}, 'first');
  stderrLogger.warn({}, 'second');
  await setImmediate();
}
console.log(stderrLogger.droppedLines);
