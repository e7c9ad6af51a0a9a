/**
 * Performs the log's writes, either on the calling thread or on a dedicated thread. A dedicated
 * thread cannot be delayed by other work on the main thread or in libuv's pool.
 */
import threads, { type MessagePort } from 'node:worker_threads';
import { jsRuntime, realTimers, resolveWorkerModule } from '@rsl/core/protocol';
import type { Durability, FileSystem, FileTask } from '../format/file-system.ts';
import { runTask, taskSteps } from '../format/file-system.ts';
import type { WriterRequest, WriterResponse, WriteTarget } from './writer-messages.ts';
import { controlBytes, controlIndex, successfulWriteResponse } from './writer-messages.ts';

export type IoCallback = (error?: NodeJS.ErrnoException) => void;

/** See `LogStore.ioProgress`. */
export interface IoProgress {
  readonly steps: number;
  readonly isPending: boolean;
}

/** Accepts one `write` at a time, and any number of other file operations (tasks) via `run`. */
export interface Writer {
  /** Registers the memory behind one of the log's two write buffers. */
  setBuffer(buffer: 0 | 1, memory: SharedArrayBuffer): void;
  /** Announces the file behind the `fd` of subsequent writes. No write may be in progress. */
  setTarget(target: WriteTarget): void;
  /** Calls `done` once the write is durable or has failed, but never synchronously. */
  write(buffer: 0 | 1, length: number, fd: number, position: number, done: IoCallback): void;
  run(task: FileTask, done: IoCallback): void;
  progress(): IoProgress;
  close(): Promise<void>;
}

/** Writes on the calling thread. For `sync: 'none'`, whose writes do not wait for the disk. */
export class InlineWriter implements Writer {
  readonly #files: FileSystem;
  readonly #defer: (run: () => void) => void;
  readonly #buffers: Uint8Array[] = [];
  #preallocation: { readonly steps: Generator<void>; readonly onFinished: IoCallback } | undefined;
  #isClosed = false;
  #steps = 0;

  constructor(files: FileSystem, defer: (run: () => void) => void) {
    this.#files = files;
    this.#defer = defer;
  }

  setBuffer(buffer: 0 | 1, memory: SharedArrayBuffer): void {
    this.#buffers[buffer] = new Uint8Array(memory, 0, memory.byteLength);
  }

  setTarget(): void {}

  write(buffer: 0 | 1, length: number, fd: number, position: number, done: IoCallback): void {
    const bytes = (this.#buffers[buffer] as Uint8Array).subarray(0, length);
    tryIo(() => this.#files.write(fd, bytes, position), deferCallback(done));
    this.#steps += 1;
  }

  run(task: FileTask, done: IoCallback): void {
    if (task.kind !== 'preallocate')
      return tryIo(() => runTask(this.#files, task), deferCallback(done));
    this.#finishPendingPreallocation();
    // Zero-fill one chunk per event loop iteration. A whole file would block for too long.
    this.#preallocation = { steps: taskSteps(this.#files, task), onFinished: done };
    this.#defer(() => this.#stepPreallocation());
  }

  /** Only a preallocation spans several turns of the event loop, and no step is ever pending. */
  progress(): IoProgress {
    return { steps: this.#steps, isPending: false };
  }

  #stepPreallocation(): void {
    const preallocation = this.#preallocation;
    if (preallocation === undefined || this.#isClosed) return;
    this.#steps += 1;
    tryIo(
      () => {
        if (preallocation.steps.next().done) this.#preallocation = undefined;
      },
      (error) => {
        if (error !== undefined) this.#preallocation = undefined;
        if (this.#preallocation === undefined) preallocation.onFinished(error);
        else this.#defer(() => this.#stepPreallocation());
      },
    );
  }

  #finishPendingPreallocation(): void {
    const preallocation = this.#preallocation;
    if (preallocation === undefined) return;
    this.#preallocation = undefined;
    tryIo(() => {
      while (!preallocation.steps.next().done);
    }, deferCallback(preallocation.onFinished));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#preallocation?.steps.return(undefined);
  }
}

const deferCallback =
  (done: IoCallback): IoCallback =>
  (error) =>
    realTimers.queueMicrotask(() => done(error));

function tryIo(work: () => void, done: IoCallback): void {
  let failure: NodeJS.ErrnoException | undefined;
  try {
    work();
  } catch (error) {
    failure = error as NodeJS.ErrnoException;
  }
  done(failure);
}

const threadFile = resolveWorkerModule('./writer-thread.js', import.meta.url);

/**
 * Performs writes on a dedicated thread. The thread sleeps in `Atomics.wait` on the `wake` counter,
 * which each request increments. It sleeps only if the counter has not changed since it checked for
 * work, so no wake-up is lost.
 *
 * Responses use a message port, which keeps the process alive while a request is outstanding.
 */
export class ThreadWriter implements Writer {
  readonly #worker: threads.Worker;
  readonly #port: MessagePort;
  readonly #control = new Int32Array(new SharedArrayBuffer(controlBytes));
  #onWritten: IoCallback | undefined;
  readonly #taskCallbacks: IoCallback[] = [];
  #exitError: Error | undefined;
  #isClosing = false;

  /** `file` is the thread's script. Tests pass an instrumented one. */
  constructor(durability: Durability, file: URL = threadFile) {
    const { port1, port2 } = new threads.MessageChannel();
    this.#port = port1;
    const workerData = { control: this.#control.buffer, port: port2, durability };
    const options = { workerData, transferList: [port2], name: 'rsl-log-writer' };
    this.#worker = new threads.Worker(jsRuntime.workerEntryOf(file, options.name), options);
    port1.on('message', (response: WriterResponse | typeof successfulWriteResponse) =>
      this.#onResponse(
        response === successfulWriteResponse ? { kind: 'write', failure: undefined } : response,
      ),
    );
    this.#worker.on('error', (error: Error) => this.#onExit(error));
    this.#worker.on('exit', () => this.#onExit(new Error('the writer thread exited')));
    this.#worker.unref();
    port1.unref();
  }

  setBuffer(buffer: 0 | 1, memory: SharedArrayBuffer): void {
    this.#send({ kind: 'set-buffer', buffer, memory });
  }

  /**
   * Tells the writer thread to open the file itself. Only Deno needs this, because its file
   * descriptors are valid only on the thread that opened them.
   */
  setTarget(target: WriteTarget): void {
    if ('deno' in process.versions) this.#send({ kind: 'set-target', target });
  }

  write(buffer: 0 | 1, length: number, fd: number, position: number, done: IoCallback): void {
    if (this.#exitError !== undefined) return deferCallback(done)(this.#exitError);
    this.#onWritten = done;
    this.#port.ref();
    this.#control[controlIndex.buffer] = buffer;
    this.#control[controlIndex.length] = length;
    this.#control[controlIndex.fd] = fd;
    this.#control[controlIndex.position] = position;
    Atomics.add(this.#control, controlIndex.writes, 1);
    this.#wake();
  }

  run(task: FileTask, done: IoCallback): void {
    if (this.#exitError !== undefined) return deferCallback(done)(this.#exitError);
    this.#taskCallbacks.push(done);
    this.#port.ref();
    this.#send({ kind: 'task', task });
  }

  progress(): IoProgress {
    const hasRequests = this.#onWritten !== undefined || this.#taskCallbacks.length > 0;
    const steps = Atomics.load(this.#control, controlIndex.steps);
    return { steps, isPending: hasRequests && this.#exitError === undefined };
  }

  close(): Promise<void> {
    this.#isClosing = true;
    this.#worker.ref();
    if (this.#exitError === undefined) this.#send({ kind: 'end' });
    return new Promise<void>((resolve) => {
      if (this.#exitError !== undefined) resolve();
      else this.#worker.once('exit', () => resolve());
    }).then(() => this.#port.close());
  }

  /** Kills the thread immediately. For tests. */
  async terminate(): Promise<void> {
    await this.#worker.terminate();
  }

  #send(request: WriterRequest): void {
    this.#port.postMessage(request);
    this.#wake();
  }

  #wake(): void {
    Atomics.add(this.#control, controlIndex.wake, 1);
    Atomics.notify(this.#control, controlIndex.wake);
  }

  #onResponse(response: WriterResponse): void {
    const { failure } = response;
    const error = failure && Object.assign(new Error(failure.message), failure);
    const done = response.kind === 'write' ? this.#onWritten : this.#taskCallbacks.shift();
    if (response.kind === 'write') this.#onWritten = undefined;
    if (this.#onWritten === undefined && this.#taskCallbacks.length === 0) this.#port.unref();
    done?.(error as NodeJS.ErrnoException | undefined);
  }

  #onExit(error: Error): void {
    if (this.#exitError !== undefined) return;
    this.#exitError = error;
    if (this.#isClosing) return;
    const callbacks = [this.#onWritten, ...this.#taskCallbacks.splice(0)];
    this.#onWritten = undefined;
    for (const done of callbacks) done?.(error);
  }
}
