/** The baseline's only acknowledgement: the total number of bytes that are durable so far. */
import type { Socket } from 'node:net';

const watermarkBytes = 8;

export function encodeWatermark(bytes: number): Uint8Array {
  const watermark = Buffer.allocUnsafe(watermarkBytes);
  watermark.writeDoubleLE(bytes);
  return watermark;
}

/** Watermarks are cumulative, so only the last one in each read is reported. */
export function onWatermark(socket: Socket, listener: (bytes: number) => void): void {
  let remainder = Buffer.alloc(0);
  socket.on('data', (bytes) => {
    const buffered = remainder.length === 0 ? bytes : Buffer.concat([remainder, bytes]);
    const end = buffered.length - (buffered.length % watermarkBytes);
    remainder = buffered.subarray(end);
    if (end > 0) listener(buffered.readDoubleLE(end - watermarkBytes));
  });
}
