/** The body of the writer's thread: never returns to its event loop until it is told to end. */
import { receiveMessageOnPort, workerData } from 'node:worker_threads';
import {
  runTask,
  zeroFillStepBytes,
  createFileSystem,
  type FileTask,
  taskSteps,
} from '../format/file-system.ts';
import { ThrottledDeleter } from './throttled-deleter.ts';
import {
  type WriterFailure,
  type WriterRequest,
  type WriterResponse,
  type WriterThreadData,
  controlIndex,
} from './writer-messages.ts';

const { control: memory, port, durability } = workerData as WriterThreadData;
const control = new Int32Array(memory);
const files = createFileSystem(durability);
const freeing = new ThrottledDeleter(() => performance.now());
const buffers: Uint8Array[] = [];
const tasks: FileTask[] = [];
let steps: Generator<void> | undefined;
let writesDone = 0;

/** How long nothing has to be asked for until a long task goes on by itself. */
const quietMs = 2;
let quiet = false;
/** A long task also goes on, twice as fast as groups are written, when it is never quiet. */
let owedBytes = 0;

for (;;) {
  const wake = Atomics.load(control, controlIndex.wake);
  // Before the orders: then the memory that was lent for a write is known when that is seen.
  const writes = Atomics.load(control, controlIndex.writes);
  if (!takeOrders()) break;
  const writtenBytes = writeIfAsked(writes);
  const idleMs = freeing.runDueStep();
  const [task] = tasks;
  quiet &&= writtenBytes === 0;
  if (task !== undefined && task.kind !== 'prepare') stepTask();
  else if (writtenBytes > 0) {
    owedBytes = task === undefined ? 0 : owedBytes + 2 * writtenBytes;
    for (; owedBytes >= zeroFillStepBytes && tasks[0] === task; owedBytes -= zeroFillStepBytes)
      stepTask();
  } else if (task === undefined) Atomics.wait(control, controlIndex.wake, wake, idleMs);
  else if (quiet) stepTask();
  else quiet = Atomics.wait(control, controlIndex.wake, wake, quietMs) === 'timed-out';
}
steps?.return(undefined);
freeing.freeNow(Infinity);
port.close();

/** False when it is time to end. */
function takeOrders(): boolean {
  for (;;) {
    const order = receiveMessageOnPort(port)?.message as WriterRequest | undefined;
    if (order === undefined) return true;
    if (order.kind === 'end') return false;
    if (order.kind === 'set-buffer') buffers[order.buffer] = bytesOf(order.memory);
    else tasks.push(order.task);
  }
}

/** The bytes that were written; 0 if nothing was asked for. */
function writeIfAsked(writes: number): number {
  if (writes === writesDone) return 0;
  writesDone = writes;
  const bytes = buffers[at(controlIndex.buffer)] as Uint8Array;
  report('write', () => {
    files.write(
      at(controlIndex.fd),
      bytes.subarray(0, at(controlIndex.length)),
      at(controlIndex.position),
    );
    return true;
  });
  return at(controlIndex.length);
}

function stepTask(): void {
  const [task] = tasks;
  if (task === undefined) return;
  steps ??= stepsOf(task);
  const current = steps;
  const over = report('task', () => current.next().done === true);
  if (over) {
    tasks.shift();
    steps = undefined;
  }
}

function* stepsOf(task: FileTask): Generator<void> {
  // The log takes no new room while it holds as much that it does not need.
  if (task.kind === 'prepare') freeing.freeNow(task.bytes);
  if (task.kind !== 'retire' || task.spare !== undefined) yield* taskSteps(files, task);
  else freeing.deleteFile(task.file, () => runTask(files, task));
}

/** Reports, and is true, when `work` is over: it says so, or has failed. */
function report(kind: WriterResponse['kind'], work: () => boolean): boolean {
  let failure: WriterFailure | undefined;
  try {
    if (!work()) return false;
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    failure = { message, code };
    // It may be for lack of room, of a quota too, which the medium does not tell of.
    freeing.freeNow(Infinity);
  }
  port.postMessage({ kind, failure } satisfies WriterResponse);
  return true;
}

function bytesOf(lent: SharedArrayBuffer): Uint8Array {
  return new Uint8Array(lent, 0, lent.byteLength);
}

function at(name: number): number {
  return control[name] as number;
}
