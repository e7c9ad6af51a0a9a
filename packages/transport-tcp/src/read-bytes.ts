/**
 * Reads accepted sockets into one reused buffer. By default, Node allocates a buffer for each read,
 * which costs more than the read itself and makes V8 collect garbage more often.
 *
 * Node's `onread` option reuses a buffer, but only for outbound sockets. This file sets the
 * internal fields behind that option on an accepted socket. A stream without those fields falls
 * back to `data` events.
 */
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';

/** One buffer serves all sockets of a thread, because each read is handled before the next. */
let buffer: Uint8Array | undefined;
const bufferBytes = 256 * 1024;

/**
 * Sharing the buffer is safe only if one read is in progress at a time. Deno, Bun and Node on
 * Windows have the same internal fields, but may run several reads at once.
 */
const canShareBuffer =
  !('deno' in process.versions || 'bun' in process.versions) && process.platform !== 'win32';

type OnBytes = (bytes: Uint8Array) => void;

/**
 * Passes all input to `onBytes`, whose argument is valid only during the call. The stream must have
 * no other `data` listener. After `pause`, `onBytes` may be called once more, with up to `bytesMax`
 * bytes.
 */
export function readBytes(stream: Readable, onBytes: OnBytes, bytesMax = bufferBytes): void {
  let canSwitch = canShareBuffer && stream.constructor === Socket;
  stream.on('data', (chunk: Buffer) => {
    // To keep the bytes in order, switch to the shared buffer only when no data is still buffered.
    if (canSwitch && stream.readableLength === 0) {
      canSwitch = false;
      useSharedBuffer(stream, onBytes, bytesMax);
    }
    // Pass a plain Uint8Array: receivers copy frames with `slice`, but `Buffer.slice` never copies.
    onBytes(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
  });
  stream.resume();
}

function useSharedBuffer(socket: Readable, onBytes: OnBytes, bytesMax: number): void {
  const symbols = Object.getOwnPropertySymbols(socket);
  const bufferKey = symbols.find(({ description }) => description === 'kBuffer');
  const callbackKey = symbols.find(({ description }) => description === 'kBufferCb');
  const handle = Reflect.get(socket, '_handle') as {
    useUserBuffer?(bytes: Uint8Array): void;
  } | null;
  if (bufferKey === undefined || callbackKey === undefined || !handle?.useUserBuffer) return;
  buffer ??= new Uint8Array(bufferBytes);
  const view = buffer.subarray(0, bytesMax);
  Reflect.set(socket, bufferKey, view);
  Reflect.set(socket, callbackKey, (length: number, bytes: Uint8Array): boolean => {
    onBytes(bytes.subarray(0, length));
    // Return false to stop reading while paused. `pause` alone is not enough, because the stream
    // restarts reading to refill its own buffer.
    return !socket.isPaused();
  });
  handle.useUserBuffer(view);
}
