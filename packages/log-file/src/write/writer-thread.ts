/** The writer thread. It blocks in a loop, and returns to its event loop only to exit. */
import { receiveMessageOnPort, workerData } from 'node:worker_threads';
import type { FileTask } from '../format/file-system.ts';
import { createFileSystem, runTask, taskSteps, zeroFillStepBytes } from '../format/file-system.ts';
import { ThrottledDeleter } from './throttled-deleter.ts';
import type { WriterFailure, WriterRequest, WriterResponse } from './writer-messages.ts';
import { controlIndex, type WriterThreadData } from './writer-messages.ts';

const { control: memory, port, durability } = workerData as WriterThreadData;
const control = new Int32Array(memory);
const files = createFileSystem(durability);
const deleter = new ThrottledDeleter(() => performance.now());
const buffers: Uint8Array[] = [];
const tasks: FileTask[] = [];
let steps: Generator<void> | undefined;
let writesDone = 0;

/** Preallocation runs at full speed once no request has arrived for this long. */
const quietMs = 2;
let isQuiet = false;
/** Under constant load, preallocation advances by two bytes for every byte appended. */
let owedBytes = 0;

for (;;) {
  const wake = Atomics.load(control, controlIndex.wake);
  // Read before the requests, so that a write is never seen before its `set-buffer` request.
  const writes = Atomics.load(control, controlIndex.writes);
  if (!receiveRequests()) break;
  const writtenBytes = writeIfRequested(writes);
  const idleMs = deleter.runDueStep();
  const [task] = tasks;
  isQuiet &&= writtenBytes === 0;
  if (task !== undefined && task.kind !== 'prepare') stepTask();
  else if (writtenBytes > 0) {
    owedBytes = task === undefined ? 0 : owedBytes + 2 * writtenBytes;
    for (; owedBytes >= zeroFillStepBytes && tasks[0] === task; owedBytes -= zeroFillStepBytes)
      stepTask();
  } else if (task === undefined) Atomics.wait(control, controlIndex.wake, wake, idleMs);
  else if (isQuiet) stepTask();
  else isQuiet = Atomics.wait(control, controlIndex.wake, wake, quietMs) === 'timed-out';
}
steps?.return(undefined);
deleter.freeNow(Infinity);
port.close();

/** Returns false if the thread should exit. */
function receiveRequests(): boolean {
  for (;;) {
    const request = receiveMessageOnPort(port)?.message as WriterRequest | undefined;
    if (request === undefined) return true;
    if (request.kind === 'end') return false;
    if (request.kind === 'task') tasks.push(request.task);
    else buffers[request.buffer] = new Uint8Array(request.memory, 0, request.memory.byteLength);
  }
}

/** Returns the number of bytes written, or 0 if no write was requested. */
function writeIfRequested(writes: number): number {
  if (writes === writesDone) return 0;
  writesDone = writes;
  const length = readControl(controlIndex.length);
  const bytes = (buffers[readControl(controlIndex.buffer)] as Uint8Array).subarray(0, length);
  runAndRespond('write', () => {
    files.write(readControl(controlIndex.fd), bytes, readControl(controlIndex.position));
    return true;
  });
  return length;
}

function stepTask(): void {
  const [task] = tasks;
  if (task === undefined) return;
  steps ??= stepsOf(task);
  const current = steps;
  const isDone = runAndRespond('task', () => current.next().done === true);
  if (isDone) {
    tasks.shift();
    steps = undefined;
  }
}

function* stepsOf(task: FileTask): Generator<void> {
  // Release pending deletes first, so that throttling does not increase the log's disk usage.
  if (task.kind === 'prepare') deleter.freeNow(task.bytes);
  if (task.kind !== 'retire' || task.spare !== undefined) yield* taskSteps(files, task);
  else deleter.deleteFile(task.file, () => runTask(files, task));
}

/** If `work` returns true or throws, sends the response and returns true. */
function runAndRespond(kind: WriterResponse['kind'], work: () => boolean): boolean {
  let failure: WriterFailure | undefined;
  try {
    if (!work()) return false;
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    failure = { message, code };
    // The cause may be a full disk, or a quota, which statfs does not show.
    deleter.freeNow(Infinity);
  }
  port.postMessage({ kind, failure } satisfies WriterResponse);
  return true;
}

function readControl(index: number): number {
  return control[index] as number;
}
