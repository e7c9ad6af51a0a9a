/** Keeps the event loop responsive while a state machine decodes the chunks of a snapshot. */
import type { Clock } from '@rsl/core';
import { yieldToEventLoop } from './write-throttle.ts';

const pieceBytes = 64 * 1024;
const busyMsMax = 4;

/** Splits the chunks into small pieces, and yields to the event loop after `busyMsMax` of work. */
export async function* paceChunks(
  chunks: AsyncIterable<Uint8Array>,
  clock: Clock,
): AsyncGenerator<Uint8Array> {
  let busyMs = 0;
  for await (const chunk of chunks) {
    for (let start = 0; start < chunk.length; start += pieceBytes) {
      if (busyMs >= busyMsMax) {
        await yieldToEventLoop(clock);
        busyMs = 0;
      }
      const startMs = clock.nowMs();
      yield chunk.subarray(start, start + pieceBytes);
      busyMs += clock.nowMs() - startMs;
    }
  }
}
