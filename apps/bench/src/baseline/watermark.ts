import type { Socket } from 'node:net';

const markBytes = 8;

/** “Everything up to here”: so many bytes since the beginning. */
export function encodeWatermark(bytes: number): Uint8Array {
  const mark = Buffer.allocUnsafe(markBytes);
  mark.writeDoubleLE(bytes);
  return mark;
}

/** Only the last mark of all that have come counts. */
export function onWatermark(socket: Socket, heard: (bytes: number) => void): void {
  let rest = Buffer.alloc(0);
  socket.on('data', (bytes) => {
    const all = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
    const whole = all.length - (all.length % markBytes);
    rest = all.subarray(whole);
    if (whole > 0) heard(all.readDoubleLE(whole - markBytes));
  });
}
