/** Limits how long a closing connection waits for a client that never reads or never closes. */
import type { Socket } from 'node:net';
import type { OutputBuffer } from './output-buffer.ts';

/** The socket is destroyed if its client reads nothing for this many periods. */
const idlePeriodsMax = 10;

/** Starts a timer that destroys the socket one period after all output has been sent. */
export function startLingering(
  socket: Socket,
  output: OutputBuffer,
  periodMs: number,
): NodeJS.Timeout {
  let [idlePeriods, lastProgress] = [0, NaN];
  const check = (): void => {
    const { pendingBytes, progress } = output;
    const isAllSent = socket.writableEnded && pendingBytes === 0;
    const isWaiting = progress === lastProgress && (isAllSent || pendingBytes > 0);
    lastProgress = progress;
    idlePeriods = isWaiting ? idlePeriods + 1 : 0;
    if (idlePeriods >= (isAllSent ? 1 : idlePeriodsMax)) socket.destroy();
  };
  process.nextTick(check);
  return setInterval(check, periodMs).unref();
}
