/**
 * The log for the baseline benchmark, which replicates raw bytes without consensus. A worker thread
 * performs blocking writes one at a time.
 */
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { childCommand, programPath } from '../child.ts';

const MiB = 1024 * 1024;
/** There are two buffers of this size. One is filled while the other is written. */
const bufferBytes = 16 * MiB;
/** The file is preallocated and reused as a ring, so that no write extends it. */
const fileBytes = 64 * MiB;
/**
 * Indexes into the shared `control` array, which holds the number of writes requested and the
 * length of the latest write.
 */
const [writeCountIndex, lengthIndex] = [0, 1];

export interface LogThreadOptions {
  readonly file: string;
  /** Whether each write waits until it is durable (O_DSYNC). */
  readonly isSynced: boolean;
}

interface ThreadData extends LogThreadOptions {
  readonly sharedBuffers: SharedArrayBuffer;
  readonly control: SharedArrayBuffer;
}

export function runWriteLoop(): void {
  const { control: controlBuffer, file, isSynced, sharedBuffers } = workerData as ThreadData;
  const { O_CREAT, O_DSYNC, O_RDWR } = constants;
  const zeroes = new Uint8Array(4 * MiB);
  const initFd = openSync(file, O_RDWR | O_CREAT);
  for (let at = 0; at < fileBytes; at += zeroes.length) writeSync(initFd, zeroes, 0, undefined, at);
  closeSync(initFd);
  const fd = openSync(file, O_RDWR | (isSynced ? O_DSYNC : 0));
  const control = new Int32Array(controlBuffer);
  parentPort?.postMessage('ready');
  for (let [writeCount, position] = [0, 0]; ; writeCount += 1) {
    Atomics.wait(control, writeCountIndex, writeCount);
    const length = control[lengthIndex] ?? 0;
    const buffer = new Uint8Array(sharedBuffers, (writeCount % 2) * bufferBytes, length);
    if (position + length > fileBytes) position = 0;
    for (let written = 0; written < length;) {
      written += writeSync(fd, buffer, written, length - written, position + written);
    }
    position += length;
    parentPort?.postMessage(length);
  }
}

/** Batches writes: all bytes that arrive during one write go into the next write. */
export class LogThread {
  readonly #sharedBuffers = new SharedArrayBuffer(2 * bufferBytes);
  readonly #bytes = new Uint8Array(this.#sharedBuffers);
  readonly #control = new Int32Array(new SharedArrayBuffer(8));
  readonly #worker: Worker;
  #writeCount = 0;
  #bufferedBytes = 0;
  #isWriting = true; // The thread starts by preallocating the file.
  /** Resolves once the file is preallocated. */
  readonly ready: Promise<void>;

  /** `onDurable` receives the size in bytes of each completed write. */
  constructor(options: LogThreadOptions, onDurable: (bytes: number) => void) {
    const data: ThreadData = {
      ...options,
      sharedBuffers: this.#sharedBuffers,
      control: this.#control.buffer,
    };
    this.#worker = new Worker(programPath(), {
      argv: [childCommand, 'log-thread'],
      workerData: data,
    });
    this.ready = new Promise((resolve) => {
      this.#worker.on('message', (bytes: number | 'ready') => {
        this.#isWriting = false;
        if (bytes === 'ready') resolve();
        else onDurable(bytes);
        this.#flush();
      });
    });
  }

  append(bytes: Uint8Array): void {
    if (this.#bufferedBytes + bytes.length > bufferBytes) {
      throw new RangeError(`the baseline supports at most ${bufferBytes} bytes in flight`);
    }
    this.#bytes.set(bytes, (this.#writeCount % 2) * bufferBytes + this.#bufferedBytes);
    this.#bufferedBytes += bytes.length;
    this.#flush();
  }

  #flush(): void {
    if (this.#isWriting || this.#bufferedBytes === 0) return;
    this.#isWriting = true;
    this.#control[lengthIndex] = this.#bufferedBytes;
    this.#bufferedBytes = 0;
    this.#writeCount += 1;
    Atomics.store(this.#control, writeCountIndex, this.#writeCount);
    Atomics.notify(this.#control, writeCountIndex);
  }
}
