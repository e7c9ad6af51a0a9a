/** The medium of a bare pipeline: one thread that blocks in one write after the other. */
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { childCommand, programPath } from '../child.ts';

const MiB = 1024 * 1024;
/** One of two buffers, which are written in turns. */
const bufferBytes = 16 * MiB;
/** Written over and over, so that the file is never made longer. */
const fileBytes = 64 * MiB;
const [ordersAt, lengthAt] = [0, 1];

export interface LogThreadOptions {
  readonly file: string;
  /** Each write, before it is said to be done. */
  readonly isSynced: boolean;
}

interface Given extends LogThreadOptions {
  readonly memory: SharedArrayBuffer;
  readonly control: SharedArrayBuffer;
}

/** What that thread does; it ends with its process. */
export function runWriteLoop(): void {
  const { control: words, file, isSynced, memory } = workerData as Given;
  const { O_CREAT, O_DSYNC, O_RDWR } = constants;
  const zeroes = new Uint8Array(4 * MiB);
  const made = openSync(file, O_RDWR | O_CREAT);
  for (let at = 0; at < fileBytes; at += zeroes.length) writeSync(made, zeroes, 0, undefined, at);
  closeSync(made);
  const fd = openSync(file, O_RDWR | (isSynced ? O_DSYNC : 0));
  const control = new Int32Array(words);
  parentPort?.postMessage('ready');
  for (let [orders, position] = [0, 0]; ; orders += 1) {
    Atomics.wait(control, ordersAt, orders);
    const length = control[lengthAt] ?? 0;
    const buffer = new Uint8Array(memory, (orders % 2) * bufferBytes, length);
    if (position + length > fileBytes) position = 0;
    for (let done = 0; done < length; ) {
      done += writeSync(fd, buffer, done, length - done, position + done);
    }
    position += length;
    parentPort?.postMessage(length);
  }
}

/** Whatever comes while one write is under way goes into the next. */
export class LogThread {
  readonly #memory = new SharedArrayBuffer(2 * bufferBytes);
  readonly #bytes = new Uint8Array(this.#memory);
  readonly #control = new Int32Array(new SharedArrayBuffer(8));
  readonly #worker: Worker;
  #orders = 0;
  #staged = 0;
  #isWriting = true;
  /** The file is as long as it will be. */
  readonly ready: Promise<void>;

  /** `durable` hears how many more bytes are. */
  constructor(written: LogThreadOptions, durable: (bytes: number) => void) {
    const given = {
      ...written,
      memory: this.#memory,
      control: this.#control.buffer,
    } satisfies Given;
    const options = { argv: [childCommand, 'log-thread'], workerData: given };
    this.#worker = new Worker(programPath(), options);
    this.ready = new Promise((resolve) => {
      this.#worker.on('message', (bytes: number | 'ready') => {
        this.#isWriting = false;
        if (bytes === 'ready') resolve();
        else durable(bytes);
        this.#next();
      });
    });
  }

  append(bytes: Uint8Array): void {
    if (this.#staged + bytes.length > bufferBytes) throw new RangeError('too much is in flight');
    this.#bytes.set(bytes, (this.#orders % 2) * bufferBytes + this.#staged);
    this.#staged += bytes.length;
    this.#next();
  }

  #next(): void {
    if (this.#isWriting || this.#staged === 0) return;
    this.#isWriting = true;
    this.#control[lengthAt] = this.#staged;
    this.#staged = 0;
    this.#orders += 1;
    Atomics.store(this.#control, ordersAt, this.#orders);
    Atomics.notify(this.#control, ordersAt);
  }
}
