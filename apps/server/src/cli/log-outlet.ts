/**
 * Writes to stdout or stderr without blocking. `process.stdout` is unsuitable: it blocks on a
 * terminal or a file, and on a pipe it buffers without limit and keeps the process alive.
 */
import type { ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import type { Socket } from 'node:net';
import { isatty } from 'node:tty';
import { startHelperProcess } from '@rsl/peering/helper-process';

export interface LogOutlet {
  /**
   * Writes the bytes of `line` starting at `offset`. Returns the number of bytes accepted, which is
   * 0 if the destination is full. Throws if the destination has failed. `line` must end in `\n`.
   */
  write(line: Uint8Array, offset: number): number;
  /**
   * Returns the outcomes of the writes that have finished since the last call, in order: true for a
   * line that was written, false for one that failed. Only asynchronous outlets have this method.
   */
  takeWriteOutcomes?(): readonly boolean[];
}

/** The part of a stream's internal handle that is used here. Node has no public equivalent. */
interface StreamHandle {
  readonly fd: number;
  setBlocking(isBlocking: boolean): void;
}

const handleOf = (stream: unknown): StreamHandle | undefined =>
  (Reflect.get(stream as object, '_handle') as StreamHandle | null) ?? undefined;

/** Returns an outlet that suits the type of `fd`. Throws if the descriptor is closed. */
export function openLogOutlet(fd: number): LogOutlet {
  const direct: LogOutlet = { write: (line, offset) => writeNow(fd, line, offset) };
  if (process.platform === 'win32') return direct; // Windows has no non-blocking descriptors.
  // `bigint: true` avoids a Node bug: without it, an `fstat` of a pipe stops the next `import` from
  // resolving symbolic links.
  const stats = fs.fstatSync(fd, { bigint: true });
  // A device such as /dev/null never blocks.
  if (stats.isCharacterDevice() && !isatty(fd)) return direct;
  const reopened = stats.isFIFO() || isatty(fd) ? reopen(fd) : undefined;
  if (reopened !== undefined) return { write: (line, offset) => writeNow(reopened, line, offset) };
  // If stdout or stderr is a pipe or socket, make it non-blocking during each write.
  const isStream = (stats.isFIFO() || stats.isSocket()) && (fd === 1 || fd === 2);
  const handle = isStream ? handleOf(fd === 1 ? process.stdout : process.stderr) : undefined;
  if (handle === undefined) return new RelayOutlet(fd);
  return {
    write(line, offset) {
      // Restore blocking mode after the write. The application, or a process that shares the
      // descriptor, may rely on that mode.
      const wasBlocking = isBlocking(fd);
      handle.setBlocking(false);
      try {
        return writeNow(fd, line, offset);
      } finally {
        if (wasBlocking) handle.setBlocking(true);
      }
    },
  };
}

/**
 * True if `fd` is in blocking mode. Only Linux exposes the mode. On other systems, assumes Node's
 * default, which is non-blocking.
 */
function isBlocking(fd: number): boolean {
  try {
    const flags = /^flags:\s*(\d+)/m.exec(fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))?.[1];
    return flags !== undefined && (Number.parseInt(flags, 8) & fs.constants.O_NONBLOCK) === 0;
  } catch {
    return false;
  }
}

/**
 * Reopens `fd` in non-blocking mode, without affecting other processes that share `fd`. Works only
 * on Linux. Returns undefined on failure.
 */
function reopen(fd: number): number | undefined {
  const { O_NOCTTY, O_NONBLOCK, O_WRONLY } = fs.constants;
  try {
    return fs.openSync(`/proc/self/fd/${fd}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
  } catch {
    return undefined;
  }
}

function writeNow(fd: number, bytes: Uint8Array, offset: number): number {
  try {
    return fs.writeSync(fd, bytes, offset);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0;
    throw error;
  }
}

/**
 * The helper process's code. It copies log lines from stdin to descriptor 3, and answers each with
 * 1 (written) or 0 (failed). A log line may contain line breaks, so NUL marks its end on stdin, and
 * the helper turns the NUL back into a line break.
 */
const relayScript = `
const fs = require('node:fs');
const chunk = Buffer.alloc(65536);
let rest = Buffer.alloc(0);
const newline = 10;
const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
let hasUnfinishedLine = false;
function copy(line) {
  if (hasUnfinishedLine) line = Buffer.concat([Buffer.of(newline), line]);
  for (let at = 0; at < line.length; ) {
    try {
      at += fs.writeSync(3, line, at);
      hasUnfinishedLine = line[at - 1] !== newline;
    } catch (error) {
      if (error.code !== 'EAGAIN') return 0;
      sleep(50);
    }
  }
  return 1;
}
function read() {
  try { return fs.readSync(0, chunk); } catch (e) { return e.code === 'EINTR' ? read() : 0; }
}
for (let length; (length = read()) > 0; ) {
  rest = Buffer.concat([rest, chunk.subarray(0, length)]);
  for (let end; (end = rest.indexOf(0)) >= 0; rest = rest.subarray(end + 1)) {
    rest[end] = newline;
    const outcome = copy(rest.subarray(0, end + 1));
    try { fs.writeSync(1, Buffer.of(outcome)); } catch {}
  }
}`;

/** The minimum time between attempts to start the helper process. */
const restartDelayMs = 10_000;

/**
 * Writes lines through a helper process, because files have no non-blocking mode. Even if this
 * process crashes, the helper writes the lines that it has received. While no helper is running,
 * lines are written directly.
 */
class RelayOutlet implements LogOutlet {
  readonly #fd: number;
  #helper: ChildProcess | undefined;
  #outcomes: boolean[] = [];
  #unansweredCount = 0;
  #hasHelperAnswered = false;
  #nextStartAtMs = -Infinity;

  constructor(fd: number) {
    this.#fd = fd;
  }

  #startHelper(): void {
    const helper = startHelperProcess('rsl-log', relayScript, ['pipe', 'pipe', 'ignore', this.#fd]);
    this.#helper = helper;
    this.#nextStartAtMs = performance.now() + restartDelayMs;
    for (const pipe of [helper?.stdin, helper?.stdout])
      (pipe as Socket | undefined)?.on('error', () => {}).unref();
    helper?.stdout?.on('data', (answers: Buffer) => this.#onAnswers(answers));
    helper?.once('close', () => {
      this.#helper = undefined;
      // Stop restarting if no helper has ever answered: each attempt would only lose more lines.
      if (!this.#hasHelperAnswered) this.#nextStartAtMs = Infinity;
      for (; this.#unansweredCount > 0; this.#unansweredCount -= 1) this.#outcomes.push(false);
    });
  }

  write(line: Uint8Array, offset: number): number {
    if (this.#helper === undefined && performance.now() >= this.#nextStartAtMs) this.#startHelper();
    if (this.#helper === undefined) {
      const bytesWritten = writeNow(this.#fd, line, offset);
      if (offset + bytesWritten === line.length) this.#outcomes.push(true);
      return bytesWritten;
    }
    const handle = handleOf(this.#helper.stdin);
    if (handle === undefined) return 0; // The helper was killed, and `close` follows.
    const terminated = Buffer.concat([line.subarray(0, -1), Buffer.of(0)]);
    const bytesWritten = writeNow(handle.fd, terminated, offset);
    if (offset + bytesWritten === line.length) this.#unansweredCount += 1;
    return bytesWritten;
  }

  /**
   * Reads the helper's answers synchronously, because no `data` events fire during process exit.
   */
  takeWriteOutcomes(): readonly boolean[] {
    const handle = this.#helper && handleOf(this.#helper.stdout);
    if (handle !== undefined && this.#unansweredCount > 0) {
      const answers = new Uint8Array(this.#unansweredCount);
      try {
        this.#onAnswers(answers.subarray(0, fs.readSync(handle.fd, answers)));
      } catch {
        // No answer is ready.
      }
    }
    return this.#outcomes.splice(0);
  }

  #onAnswers(answers: Uint8Array): void {
    this.#hasHelperAnswered ||= answers.length > 0;
    this.#unansweredCount -= answers.length;
    for (const answer of answers) this.#outcomes.push(answer === 1);
  }
}
