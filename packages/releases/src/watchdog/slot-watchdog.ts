/**
 * Ends a process that hangs in a slot, a query or a schema, and tells the next process about the
 * slot. The watchdog has a thread of its own, which serves all nodes of this thread, because only
 * one of them runs at a time.
 *
 * Invariant: the marker of a slot is durably gone before `endSlot` returns, and so before any
 * result of that slot or a later one leaves the process.
 */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import threads from 'node:worker_threads';
import {
  InvalidOptionError,
  type Logger,
  RslError,
  type Slot,
  type UnfinishedSlot,
} from '@rsl/core';
import { describePlace } from '@rsl/core/internal';
import { jsRuntime, messageOf, resolveWorkerModule } from '@rsl/core/protocol';
import { hasWatchdogThread, type MachineWatchdog, pollsLeft } from '@rsl/machine/internal';
import { OpenDirectory } from '@rsl/platform';
import { createDirectory, withStorageErrors } from '@rsl/storage/data-files';
import {
  hasHostMarker,
  type Marker,
  readMarker,
  removeMarker,
  setHostMarker,
  writeMarker,
} from './slot-marker.ts';
import {
  allocateWatchedWork,
  cells,
  type Directories,
  inspectorUrlKey,
  phaseMask,
  phases,
  readHandler,
  withPhase,
} from './watched-work.ts';

const defaultSlotTimeoutMs = 30_000;
/** One process may have ended for another reason, such as a power failure. */
const attemptsMax = 2;

const threadFile = resolveWorkerModule('./watchdog-thread.js', import.meta.url);

/** This thread's end of the memory that it shares with the watchdog's thread. */
export class WatchedThread {
  readonly work = allocateWatchedWork();
  readonly #nameOffsets = new Map<string, number>();
  #namesBytes = 1;
  #name = '';
  #directories: Directories | undefined;
  /** The cell `state` as this thread last wrote it. */
  #state = 0;

  get isIdle(): boolean {
    return (this.#state & phaseMask) === phases.idle;
  }

  setHandler(name: string, timeoutMs: number): void {
    const shared = this.work.cells;
    (shared[cells.handlerCount] as number) += 1;
    shared[cells.timeoutMs] = timeoutMs;
    if (name === this.#name) return;
    this.#name = name;
    shared[cells.nameOffset] = this.#nameOffsets.get(name) ?? this.#addName(name);
  }

  #addName(name: string): number {
    const [offset, bytes] = [this.#namesBytes, Buffer.from(name)];
    if (offset + bytes.length >= this.work.names.length) return 0;
    this.work.names.set(bytes, offset);
    this.#namesBytes += bytes.length + 1;
    this.#nameOffsets.set(name, offset);
    return offset;
  }

  begin(directories: Directories, slot: Slot, attempts: number, isReplay: boolean): void {
    const { work } = this;
    if (directories !== this.#directories) {
      this.#directories = directories;
      const text = JSON.stringify(directories);
      work.cells[cells.directoriesBytes] = Buffer.from(work.directories.buffer).write(text);
    }
    work.slot[0] = slot;
    work.cells[cells.attempts] = attempts;
    work.cells[cells.isReplay] = Number(isReplay);
    this.#state = withPhase(this.#state + phaseMask + 1, phases.running);
    Atomics.store(work.cells, cells.state, this.#state);
    if (Atomics.load(work.cells, cells.isAsleep) === 1) Atomics.notify(work.cells, cells.state);
  }

  /** Returns true if the watchdog has written a marker. It writes none after this call. */
  end(): boolean {
    const shared = this.work.cells;
    const running = this.#state;
    const idle = (this.#state = withPhase(running, phases.idle));
    if (Atomics.compareExchange(shared, cells.state, running, idle) === running) return false;
    const marked = withPhase(running, phases.marked);
    while (Atomics.compareExchange(shared, cells.state, marked, idle) !== marked)
      Atomics.wait(shared, cells.state, withPhase(running, phases.writing));
    return true;
  }
}

function startWatching(logger: Logger): WatchedThread {
  const thread = new WatchedThread();
  const warn = (err: unknown): void =>
    logger.warn({ err }, 'the watchdog has failed, so a slot that hangs will not end the process');
  try {
    const inspector = process.features.inspector && process.getBuiltinModule('node:inspector');
    const wasDebugged = inspector && inspector.url() !== undefined;
    if (inspector)
      Reflect.defineProperty(globalThis, Symbol.for(inspectorUrlKey), { value: inspector.url });
    const workerData = { work: thread.work, wasDebugged, hasWatchdogThread, pollsLeft };
    const options = { workerData, name: 'rsl-watchdog' };
    const entry = jsRuntime.workerEntryOf(threadFile, options.name);
    new threads.Worker(entry, options).on('error', warn).unref();
  } catch (error) {
    warn(error);
  }
  if (process.pid !== 1) return thread;
  const problem = 'this is process 1, which the watchdog cannot kill if a slot hangs';
  const advice = 'start the container with an init process (`--init`), and restart it if it ends';
  logger.warn({ event: 'process-1' }, `${problem}; ${advice}`);
  return thread;
}

let watchedThread: WatchedThread | undefined;

/** Whether the previous process of each host has ended in a slot. */
const hostEndings = new Map<string, boolean>();

function hasEndedInSlot(hostDir: string): boolean {
  const hasEnded = hostEndings.get(hostDir) ?? hasHostMarker(hostDir);
  hostEndings.set(hostDir, hasEnded);
  return hasEnded;
}

export class NodeWatchdog implements MachineWatchdog {
  readonly unfinished: UnfinishedSlot | undefined;
  readonly #directories: Directories;
  readonly #dataDir: string;
  readonly #timeoutMs: number;
  readonly #logger: Logger;
  readonly #thread: WatchedThread;
  /** The marker that an earlier process has left, until this one has got past its slot. */
  #old: Marker | undefined;
  #hasStarted = false;
  /** Is open from `start` to `close`, so that a lack of file descriptors cannot stop the node. */
  #openDataDir: OpenDirectory | undefined;
  #running: 'nothing' | 'timed-slot' | 'untimed-slot' = 'nothing';

  /**
   * Changes no file, because another process may still use `dataDir`. The simulator passes a
   * `thread` that it watches by itself.
   */
  constructor(
    { dataDir, hostDir }: Directories,
    logger: Logger,
    timeoutMs = defaultSlotTimeoutMs,
    thread = (watchedThread ??=
      startWatching(logger)),
  ) {
    this.#dataDir = resolve(dataDir);
    this.#directories = { dataDir: this.#dataDir, hostDir: hostDir && resolve(hostDir) };
    this.#timeoutMs = timeoutMs;
    this.#logger = logger;
    this.#thread = thread;
    const old = (this.#old = readMarker(this.#dataDir));
    // After a wait, a restart may have brought more memory. But if another group's slot has caused
    // the restart, two stuck groups would end the process in turn, forever.
    const wasEndedByOther = hostDir !== undefined && hasEndedInSlot(resolve(hostDir));
    const triesAgain = old?.hasWaited === true && !wasEndedByOther;
    this.unfinished = old && { ...old, isStuck: old.attempts >= attemptsMax && !triesAgain };
  }

  start(): void {
    // `unfinished` and the list of copies describe the directory as it was before the first start.
    if (this.#hasStarted) {
      const problem = `another replica has used its releases in ${this.#dataDir}`;
      const advice = 'call keepReleases again for each start of each replica';
      throw new InvalidOptionError('stateMachine', `${problem}; ${advice}`);
    }
    this.#hasStarted = true;
    const old = this.#old;
    if (!isDeepStrictEqual(readMarker(this.#dataDir), old)) {
      const message = `another process has used ${this.#dataDir} during this start; start again`;
      throw new RslError('RSL_STORAGE_LOCKED', message);
    }
    this.#openDataDir = withStorageErrors(`use ${this.#dataDir}`, () => {
      createDirectory(this.#dataDir);
      return new OpenDirectory(this.#dataDir);
    });
    this.#setHostMarker(/* isPresent */ false);
    if (old === undefined) return;
    const { handler, slot } = old;
    this.#logger.error(
      { event: 'unfinished-slot', slot, handler },
      `an earlier process has ended in ${describePlace(old)}, which may hang, or need more ` +
        'memory or stack. If another member has finished the slot, give this one as much as that ' +
        'member has. A member that has failed twice waits before the slot, and says what to do',
    );
    if (this.unfinished?.isStuck === true) this.#rewriteOld({ ...old, hasWaited: true });
  }

  close(): void {
    this.#openDataDir?.close();
    this.#openDataDir = undefined;
  }

  #setHostMarker(isPresent: boolean): void {
    const { hostDir } = this.#directories;
    if (hostDir !== undefined) setHostMarker(hostDir, isPresent);
  }

  #rewriteOld(marker: Marker): void {
    writeMarker(this.#dataDir, (this.#old = marker));
  }

  beginSlot(slot: Slot, isReplay: boolean, isTimed: boolean): void {
    if (this.#old !== undefined && slot > this.#old.slot) this.#removeMarker();
    const old = this.#old;
    this.#running = isTimed ? 'timed-slot' : 'untimed-slot';
    this.onHandler('', /* isTimed */ true);
    if (old === undefined) return this.#thread.begin(this.#directories, slot, 1, isReplay);
    // An earlier slot must not replace the old marker, which is this member's proof.
    const attempts = slot < old.slot ? 0 : old.attempts + 1;
    if (attempts > 0) writeMarker(this.#dataDir, { ...old, attempts, hasWaited: false });
    this.#thread.begin(this.#directories, slot, attempts, old.isReplay);
  }

  onHandler(name: string, isTimed: boolean): void {
    this.#thread.setHandler(name, isTimed && this.#running === 'timed-slot' ? this.#timeoutMs : 0);
  }

  endSlot(): void {
    this.#running = 'nothing';
    const isMarked = this.#thread.end();
    if (isMarked || this.#old?.slot === this.#thread.work.slot[0]) this.#removeMarker();
  }

  failSlot(): void {
    if (!this.#tryStopSlot()) return;
    const { work } = this.#thread;
    const [[slot = 0], attempts = 0] = [work.slot, work.cells[cells.attempts]];
    const isReplay = work.cells[cells.isReplay] === 1;
    const marker = { slot, attempts, isReplay, handler: readHandler(work), place: '' };
    if (attempts === 0) return;
    writeMarker(this.#dataDir, marker);
    this.#setHostMarker(/* isPresent */ true);
  }

  abandonSlot(): void {
    if (!this.#tryStopSlot()) return;
    if (this.#old !== undefined) return this.#rewriteOld(this.#old);
    try {
      removeMarker(this.#dataDir, this.#openDataDir);
    } catch {
      // The marker is true, and only counts an attempt too many.
    }
  }

  #tryStopSlot(): boolean {
    if (this.#running === 'nothing') return false;
    this.#running = 'nothing';
    this.#thread.end();
    return true;
  }

  #removeMarker(): void {
    try {
      removeMarker(this.#dataDir, this.#openDataDir);
    } catch (cause) {
      const problem = `cannot remove the marker of a slot from ${this.#dataDir}`;
      const message = `${problem}: ${messageOf(cause)}; repair the disk, and restart this node`;
      throw new RslError('RSL_STORAGE_FAILED', message, { cause });
    }
    this.#old = undefined;
    this.#setHostMarker(/* isPresent */ false);
  }

  tryBeginCall(name: string, limitMs: number): boolean {
    if (!this.#thread.isIdle) return false;
    // The call's own time limit must get its chance first.
    this.#thread.setHandler(name, Math.max(this.#timeoutMs, 2 * limitMs));
    this.#thread.begin(this.#directories, /* slot */ 0, /* attempts */ 0, /* isReplay */ false);
    return true;
  }

  endCall(): void {
    this.#thread.end();
  }
}
