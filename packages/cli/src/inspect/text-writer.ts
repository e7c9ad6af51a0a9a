/** Buffered text output that respects backpressure, so that memory use stays bounded. */
import { once } from 'node:events';
import type { Writable } from 'node:stream';

/** Bytes are encoded in chunks of this size. It is a multiple of 3, so base64 adds no padding. */
const chunkBytes = 48 * 1024;
const bufferedLengthMax = 64 * 1024;

export type BytesEncoding = 'base64' | 'escaped';

export class TextWriter {
  readonly #stream: Writable;
  #buffered = '';

  constructor(stream: Writable) {
    this.#stream = stream;
  }

  async write(text: string): Promise<void> {
    this.#buffered += text;
    if (this.#buffered.length >= bufferedLengthMax) await this.flush();
  }

  /** Writes out the buffered text. Must be called after the last `write`. */
  async flush(): Promise<void> {
    const text = this.#buffered;
    this.#buffered = '';
    if (!this.#stream.write(text)) await once(this.#stream, 'drain');
  }

  async writeLine(text: string): Promise<void> {
    await this.write(`${text}\n`);
  }

  async writeBytes(bytes: Uint8Array, encoding: BytesEncoding): Promise<void> {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let offset = 0; offset < buffer.length; offset += chunkBytes) {
      const chunk = buffer.subarray(offset, offset + chunkBytes);
      await this.write(encoding === 'base64' ? chunk.toString('base64') : escapeBytes(chunk));
    }
  }
}

/** Replaces each backslash, and each byte that is not printable ASCII, with an escape: `\x0a`. */
function escapeBytes(bytes: Buffer): string {
  const toHex = (char: string): string => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return bytes.toString('latin1').replace(/[^\x20-\x5b\x5d-\x7e]/g, toHex);
}
