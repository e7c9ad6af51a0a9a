/** The work of the file log's writer thread, in steps between which the thread may sleep. */
import fs from 'node:fs';
import threads, { type MessagePort } from 'node:worker_threads';
import type { FileSystem, FileTask } from '../format/file-system.ts';
import { createFileSystem, runTask, taskSteps, zeroFillStepBytes } from '../format/file-system.ts';
import { ThrottledDeleter } from './throttled-deleter.ts';
import type { WriterFailure, WriterRequest, WriterResponse } from './writer-messages.ts';
import type { WriterThreadData, WriteTarget } from './writer-messages.ts';
import { controlIndex, successfulWriteResponse } from './writer-messages.ts';

const allBytes = Infinity;
/** After this long without a request, the thread preallocates the next log file at full speed. */
const idleThresholdMs = 2;
/**
 * After this long, preallocation yields to a waiting write, and catches up later. A fast disk never
 * reaches the limit, so that its preallocation keeps pace with the writes.
 */
const preallocationMsMax = 250;

/** Serves the requests of a `ThreadWriter`. */
export class WriterLoop {
  readonly #control: Int32Array;
  readonly #port: MessagePort;
  readonly #files: FileSystem;
  readonly #deleter = new ThrottledDeleter(() => performance.now());
  readonly #buffers: Uint8Array[] = [];
  readonly #tasks: FileTask[] = [];
  #activeTaskSteps: Generator<void> | undefined;
  #writesDone = 0;
  /**
   * The file being written. Set only on Deno, where this thread cannot use another thread's file
   * descriptor and must open the file itself.
   */
  #target: WriteTarget | undefined;
  #targetFd: number | undefined;
  #isIdle = false;
  /**
   * How many bytes of preallocation are due. Two bytes are preallocated for every byte appended, so
   * that preallocation stays ahead of the writes.
   */
  #preallocationDueBytes = 0;

  constructor({ control, durability, port }: WriterThreadData) {
    this.#control = new Int32Array(control);
    this.#port = port;
    this.#files = createFileSystem(durability);
  }

  /**
   * Does the next piece of work. Returns how many milliseconds the thread may then sleep unless it
   * is woken, or undefined if it should exit. `hasTimedOut` is true if it has just slept that long.
   */
  step(hasTimedOut: boolean): number | undefined {
    // Read the write count before receiving messages. Any `set-buffer` message that the write
    // depends on is then handled before the write.
    const writeCount = Atomics.load(this.#control, controlIndex.writes);
    if (hasTimedOut && this.#tasks.length > 0) this.#isIdle = true;
    if (!this.#receiveRequests()) {
      this.#close();
      return undefined;
    }
    const writtenBytes = this.#writeIfRequested(writeCount);
    const deleteWaitMs = this.#deleter.runDueStep();
    const [task] = this.#tasks;
    this.#isIdle &&= writtenBytes === 0;
    if (task === undefined) {
      this.#preallocationDueBytes = 0;
      return deleteWaitMs;
    }
    // Preallocation keeps pace with the writes, or runs when idle. All other tasks run at once.
    if (task.kind !== 'preallocate') this.#stepTask();
    else if (writtenBytes > 0) this.#preallocateAfterWrite(task, writtenBytes);
    else if (this.#isIdle) this.#stepTask();
    else return idleThresholdMs;
    return 0;
  }

  #close(): void {
    this.#activeTaskSteps?.return(undefined);
    this.#deleter.freeNow(allBytes);
    this.#setTarget(undefined);
    this.#port.close();
  }

  #preallocateAfterWrite(task: FileTask, writtenBytes: number): void {
    this.#preallocationDueBytes += 2 * writtenBytes;
    if (this.#preallocationDueBytes < zeroFillStepBytes) return;
    const yieldAtMs = performance.now() + preallocationMsMax;
    while (this.#preallocationDueBytes >= zeroFillStepBytes && this.#tasks[0] === task) {
      this.#stepTask();
      this.#preallocationDueBytes -= zeroFillStepBytes;
      const isWriteWaiting = Atomics.load(this.#control, controlIndex.writes) !== this.#writesDone;
      if (isWriteWaiting && performance.now() >= yieldAtMs) return;
    }
  }

  /** Handles all queued messages. Returns false if the thread should exit. */
  #receiveRequests(): boolean {
    for (;;) {
      const request = threads.receiveMessageOnPort(this.#port)?.message as
        | WriterRequest
        | undefined;
      if (request === undefined) return true;
      if (request.kind === 'end') return false;
      if (request.kind === 'task') this.#tasks.push(request.task);
      else if (request.kind === 'set-target') this.#setTarget(request.target);
      else
        this.#buffers[request.buffer] = new Uint8Array(
          request.memory,
          0,
          request.memory.byteLength,
        );
    }
  }

  /** Returns the number of bytes written, or 0 if no write was requested. */
  #writeIfRequested(writeCount: number): number {
    if (writeCount === this.#writesDone) return 0;
    this.#writesDone = writeCount;
    const length = this.#readControl(controlIndex.length);
    const buffer = this.#buffers[this.#readControl(controlIndex.buffer)] as Uint8Array;
    this.#runAndRespond('write', () => {
      const fd =
        this.#target === undefined
          ? this.#readControl(controlIndex.fd)
          : (this.#targetFd ??= this.#open(this.#target));
      this.#files.write(fd, buffer.subarray(0, length), this.#readControl(controlIndex.position));
      return true;
    });
    return length;
  }

  #setTarget(next: WriteTarget | undefined): void {
    if (this.#targetFd !== undefined) this.#files.close(this.#targetFd);
    this.#targetFd = undefined;
    this.#target = next;
  }

  #open({ file, inode }: WriteTarget): number {
    const fd = this.#files.open(file, 'existing');
    if (fs.fstatSync(fd).ino === inode) return fd;
    this.#files.close(fd);
    throw new Error(`${file} was replaced while the log was open`);
  }

  #stepTask(): void {
    const [task] = this.#tasks;
    if (task === undefined) return;
    const steps = (this.#activeTaskSteps ??= this.#stepsOf(task));
    if (!this.#runAndRespond('task', () => steps.next().done === true)) return;
    this.#tasks.shift();
    this.#activeTaskSteps = undefined;
  }

  *#stepsOf(task: FileTask): Generator<void> {
    const deleter = this.#deleter;
    // `deleter` frees the space of deleted files gradually. Before a preallocation, make it free as
    // much as the new file needs, so that disk usage does not grow.
    if (task.kind === 'preallocate') deleter.freeNow(task.bytes);
    // A `retire` task deletes an obsolete log file, or keeps it for reuse if `spare` is set.
    if (task.kind === 'retire' && task.isUrgent) deleter.freeNow(allBytes);
    const isDeletion = task.kind === 'retire' && task.spare === undefined;
    if (isDeletion && !task.isUrgent)
      deleter.deleteFile(task.file, () => runTask(this.#files, task));
    else yield* taskSteps(this.#files, task);
  }

  /**
   * Runs `work`, which returns whether it has finished. If it finishes or throws, sends the
   * response and returns true.
   */
  #runAndRespond(kind: WriterResponse['kind'], work: () => boolean): boolean {
    let failure: WriterFailure | undefined;
    try {
      if (!work()) return false;
    } catch (error) {
      const { message, code, errno, syscall } = error as NodeJS.ErrnoException;
      failure = { message, code, errno, syscall };
      // The cause may be a full disk or an exceeded quota, so free the deleted files' space now.
      this.#deleter.freeNow(allBytes);
    } finally {
      Atomics.add(this.#control, controlIndex.steps, 1);
    }
    if (kind === 'write' && failure === undefined) this.#port.postMessage(successfulWriteResponse);
    else this.#port.postMessage({ kind, failure } satisfies WriterResponse);
    return true;
  }

  #readControl(index: number): number {
    return this.#control[index] as number;
  }
}
