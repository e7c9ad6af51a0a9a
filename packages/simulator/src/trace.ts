/** A running checksum of every frame, execution and fault, to verify that a run is repeatable. */
import { crc32 as crc32OfText } from 'node:zlib';
import { crc32 } from '@rsl/bytes';

export class Trace {
  readonly #onLine: ((line: string) => void) | undefined;
  readonly #frameInfo = new Float64Array(3);
  readonly #frameInfoBytes = new Uint8Array(this.#frameInfo.buffer);
  #hash = 0;
  frameCount = 0;

  constructor(onLine?: (line: string) => void) {
    this.#onLine = onLine;
  }

  get hash(): string {
    return this.#hash.toString(16).padStart(8, '0');
  }

  record(line: string): void {
    this.#hash = crc32OfText(line, this.#hash);
    this.#onLine?.(line);
  }

  recordFrame(from: number, to: number, nowMs: number, frame: Uint8Array): void {
    this.#frameInfo[0] = from;
    this.#frameInfo[1] = to;
    this.#frameInfo[2] = nowMs;
    this.#hash = crc32(frame, crc32(this.#frameInfoBytes, this.#hash));
    this.frameCount += 1;
    // Bytes 2 and 3 of a frame are its channel and its message kind.
    this.#onLine?.(`frame ${from}>${to} ${frame[2]}.${frame[3]} ${frame.length} bytes ${nowMs}`);
  }
}
