/** Checks that a node closes its connection to a vanished client within the documented time. */
import { Host } from '../system/host.ts';
import { SimSocket } from '../system/sockets.ts';
import type { TcpEnd } from '../system/tcp.ts';
import { CheckFailedError } from './check.ts';

/** Time is counted in ticks of the node's process, because a paused process detects nothing. */
const tickMs = 25;
/** The listener's `deadAfterMs`, plus the time for a graceful close. */
const silenceMsMax = 5_000 + 1_000;
/** The limit for a node that has stopped reading to apply backpressure. */
const totalMsMax = 90_000;

/** `end` is the node's end of a connection that no longer carries any new packets. */
export function expectClose(end: TcpEnd, onFailure: (error: unknown) => void): void {
  let [silentMs, totalMs, unreadBytes] = [0, 0, end.other.bufferedBytes];
  const onTick = (): void => {
    const socket = end.events;
    if (!(socket instanceof SimSocket)) return;
    // The client's last packets may be read long after it has vanished.
    const isSilent = !socket.isPaused() && end.other.bufferedBytes === unreadBytes;
    unreadBytes = end.other.bufferedBytes;
    // The node measures the silence on its own clock, which may run slow.
    const rate = end.host instanceof Host ? Math.min(1, end.host.clock.rate) : 1;
    silentMs = isSilent ? silentMs + rate * tickMs : 0;
    totalMs += tickMs;
    if (silentMs <= silenceMsMax && totalMs <= totalMsMax)
      return end.process.schedule(tickMs, onTick);
    const problem = `${end.ip} is still connected to ${end.other.ip}`;
    onFailure(new CheckFailedError('liveness', `${problem}, which vanished ${totalMs} ms ago`));
  };
  end.process.schedule(tickMs, onTick);
}
