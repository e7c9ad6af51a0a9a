/** The file log's writer thread. It runs one blocking loop and does not use the event loop. */
import fs from 'node:fs';
import { receiveMessageOnPort, workerData } from 'node:worker_threads';
import type { FileTask } from '../format/file-system.ts';
import { createFileSystem, runTask, taskSteps, zeroFillStepBytes } from '../format/file-system.ts';
import { ThrottledDeleter } from './throttled-deleter.ts';
import type { WriterFailure, WriterRequest, WriterResponse } from './writer-messages.ts';
import type { WriterThreadData, WriteTarget } from './writer-messages.ts';
import { controlIndex, successfulWriteResponse } from './writer-messages.ts';

const { control: memory, port, durability } = workerData as WriterThreadData;
const control = new Int32Array(memory);
const files = createFileSystem(durability);
const deleter = new ThrottledDeleter(() => performance.now());
const allBytes = Infinity;
const buffers: Uint8Array[] = [];
const tasks: FileTask[] = [];
let activeTaskSteps: Generator<void> | undefined;
let writesDone = 0;
/**
 * The file being written. Set only on Deno, where this thread cannot use another thread's file
 * descriptor and must open the file itself.
 */
let target: WriteTarget | undefined;
let targetFd: number | undefined;

/** After this long without a request, the thread preallocates the next log file at full speed. */
const idleThresholdMs = 2;
let isIdle = false;
/**
 * How many bytes of preallocation are due. Two bytes are preallocated for every byte appended, so
 * that preallocation stays ahead of the writes.
 */
let preallocationDueBytes = 0;

for (;;) {
  const wakeCount = Atomics.load(control, controlIndex.wake);
  // Read the write count before receiving messages. Any `set-buffer` message that the write depends
  // on is then handled before the write.
  const writeCount = Atomics.load(control, controlIndex.writes);
  if (!receiveRequests()) break;
  const writtenBytes = writeIfRequested(writeCount);
  const deleteWaitMs = deleter.runDueStep();
  const [task] = tasks;
  isIdle &&= writtenBytes === 0;
  // Preallocation keeps pace with the writes, or runs when idle. All other tasks run at once.
  if (task !== undefined && task.kind !== 'preallocate') stepTask();
  else if (writtenBytes > 0) preallocateAfterWrite(writtenBytes);
  else if (task === undefined) waitForRequest(wakeCount, deleteWaitMs);
  else if (isIdle) stepTask();
  else isIdle = waitForRequest(wakeCount, idleThresholdMs) === 'timed-out';
}
activeTaskSteps?.return(undefined);
deleter.freeNow(allBytes);
setTarget(undefined);
port.close();

function waitForRequest(wakeCount: number, timeoutMs: number | undefined) {
  return Atomics.wait(control, controlIndex.wake, wakeCount, timeoutMs);
}

function preallocateAfterWrite(writtenBytes: number): void {
  const task = tasks[0];
  preallocationDueBytes = task === undefined ? 0 : preallocationDueBytes + 2 * writtenBytes;
  while (preallocationDueBytes >= zeroFillStepBytes && tasks[0] === task) {
    stepTask();
    preallocationDueBytes -= zeroFillStepBytes;
  }
}

/** Handles all queued messages. Returns false if the thread should exit. */
function receiveRequests(): boolean {
  for (;;) {
    const request = receiveMessageOnPort(port)?.message as WriterRequest | undefined;
    if (request === undefined) return true;
    if (request.kind === 'end') return false;
    if (request.kind === 'task') tasks.push(request.task);
    else if (request.kind === 'set-target') setTarget(request.target);
    else buffers[request.buffer] = new Uint8Array(request.memory, 0, request.memory.byteLength);
  }
}

/** Returns the number of bytes written, or 0 if no write was requested. */
function writeIfRequested(writeCount: number): number {
  if (writeCount === writesDone) return 0;
  writesDone = writeCount;
  const length = readControl(controlIndex.length);
  const bytes = (buffers[readControl(controlIndex.buffer)] as Uint8Array).subarray(0, length);
  runAndRespond('write', () => {
    const fd = target === undefined ? readControl(controlIndex.fd) : (targetFd ??= open(target));
    files.write(fd, bytes, readControl(controlIndex.position));
    return true;
  });
  return length;
}

function setTarget(next: WriteTarget | undefined): void {
  if (targetFd !== undefined) files.close(targetFd);
  targetFd = undefined;
  target = next;
}

function open({ file, inode, isDirect }: WriteTarget): number {
  const fd = files.open(file, 'existing', isDirect);
  if (fs.fstatSync(fd).ino === inode) return fd;
  files.close(fd);
  throw new Error(`${file} was replaced while the log was open`);
}

function stepTask(): void {
  const [task] = tasks;
  if (task === undefined) return;
  activeTaskSteps ??= stepsOf(task);
  const current = activeTaskSteps;
  const isDone = runAndRespond('task', () => current.next().done === true);
  if (isDone) {
    tasks.shift();
    activeTaskSteps = undefined;
  }
}

function* stepsOf(task: FileTask): Generator<void> {
  // `deleter` frees the space of deleted files gradually. Before a preallocation, make it free as
  // much as the new file needs, so that disk usage does not grow.
  if (task.kind === 'preallocate') deleter.freeNow(task.bytes);
  // A `retire` task deletes an obsolete log file, or keeps it for reuse if `spare` is set.
  if (task.kind === 'retire' && task.isUrgent) deleter.freeNow(allBytes);
  const isDeletion = task.kind === 'retire' && task.spare === undefined;
  if (isDeletion && !task.isUrgent) deleter.deleteFile(task.file, () => runTask(files, task));
  else yield* taskSteps(files, task);
}

/**
 * Runs `work`, which returns whether it has finished. If it finishes or throws, sends the response
 * and returns true.
 */
function runAndRespond(kind: WriterResponse['kind'], work: () => boolean): boolean {
  let failure: WriterFailure | undefined;
  try {
    if (!work()) return false;
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    failure = { message, code };
    // The cause may be a full disk or an exceeded quota, so free the deleted files' space at once.
    deleter.freeNow(allBytes);
  }
  if (kind === 'write' && failure === undefined) port.postMessage(successfulWriteResponse);
  else port.postMessage({ kind, failure } satisfies WriterResponse);
  return true;
}

function readControl(index: number): number {
  return control[index] as number;
}
