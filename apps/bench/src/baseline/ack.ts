/**
 * Acknowledgements for the baseline benchmark, which replicates raw bytes without consensus. Each
 * acknowledgement holds the total number of bytes made durable so far.
 */
import type { Socket } from 'node:net';

const ackBytes = 8;

export function encodeAck(bytes: number): Uint8Array {
  const ack = Buffer.allocUnsafe(ackBytes);
  ack.writeDoubleLE(bytes);
  return ack;
}

/**
 * Calls `listener` with the total number of bytes acknowledged. Acknowledgements are cumulative, so
 * only the last one in each received chunk is reported.
 */
export function listenForAcks(socket: Socket, listener: (bytes: number) => void): void {
  let remainder: Buffer = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => {
    const buffered = remainder.length === 0 ? bytes : Buffer.concat([remainder, bytes]);
    const end = buffered.length - (buffered.length % ackBytes);
    remainder = buffered.subarray(end);
    if (end > 0) listener(buffered.readDoubleLE(end - ackBytes));
  });
}
