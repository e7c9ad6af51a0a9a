/**
 * Finds sockets whose peer has stopped acknowledging what was sent. TCP keepalive probes only idle
 * sockets, and Linux resends data for about 15 minutes before it gives up. Node cannot set
 * `TCP_USER_TIMEOUT`, so this file reads the kernel's tables of sockets. Other systems have no such
 * tables, and keep their own timeout.
 */
import { fstatSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';

const checksPerTimeout = 6;

/**
 * Matches the row of a socket whose send queue is not empty. It captures the consecutive
 * retransmissions (hexadecimal), the unanswered probes of a closed window, and the inode.
 */
const rowWithOutput = /^ *\d+: \S+ \S+ \w\w (?!0{8})\w{8}:\w{8} \S+ (\w{8}) +\d+ +(\d+) (\d+) /gm;

/** Consecutive checks in which a socket had unanswered packets, and their count never fell. */
interface Silence {
  readonly firstCount: number;
  readonly count: number;
  readonly checks: number;
}

export interface UnacknowledgedOutputOptions {
  readonly sockets: () => Iterable<Socket>;
  readonly timeoutMs: number;
  /** Called at most a third of `timeoutMs` late, unless the round trip takes seconds. */
  readonly onTimeout: (socket: Socket) => void;
  /** For tests. Returns the contents of `/proc/net/tcp` and `/proc/net/tcp6`. */
  readonly readTables?: () => Promise<string>;
}

export class UnacknowledgedOutputMonitor {
  readonly #options: UnacknowledgedOutputOptions;
  readonly #timer: NodeJS.Timeout;
  /** Each socket's `bytesWritten` when its send queue was last found empty. */
  readonly #acknowledgedBytes = new WeakMap<Socket, number>();
  #silences = new Map<Socket, Silence>();
  #isChecking = false;

  constructor(options: UnacknowledgedOutputOptions) {
    this.#options = options;
    this.#timer = setInterval(() => void this.check(), options.timeoutMs / checksPerTimeout);
    this.#timer.unref();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Called periodically. Reads nothing while all sockets are idle. */
  async check(): Promise<void> {
    const { onTimeout, readTables = readKernelTables, sockets } = this.#options;
    const writers = [...sockets()]
      .map((socket) => ({ socket, bytes: socket.bytesWritten }))
      .filter(({ socket, bytes }) => bytes !== (this.#acknowledgedBytes.get(socket) ?? 0));
    if (this.#isChecking || writers.length === 0) return;
    this.#isChecking = true;
    const tables = await readTables().catch(() => undefined);
    this.#isChecking = false;
    // A failed read, as when file descriptors run out, says nothing about the sockets.
    if (tables === undefined) return;
    const counts = parseUnansweredCounts(tables);
    const previous = this.#silences;
    this.#silences = new Map();
    for (const { socket, bytes } of writers) {
      const count = counts.size === 0 ? undefined : counts.get(inodeOf(socket));
      if (count === undefined) this.#acknowledgedBytes.set(socket, bytes);
      if (count === undefined || count === 0) continue;
      const silence = extendSilence(previous.get(socket), count);
      this.#silences.set(socket, silence);
      // A count that has not grown may come from unrelated losses on a connection that works.
      if (silence.checks >= checksPerTimeout && count > silence.firstCount) onTimeout(socket);
    }
  }
}

/** Any acknowledgement resets the kernel's count, so a lower count starts a new silence. */
function extendSilence(silence: Silence | undefined, count: number): Silence {
  if (silence === undefined || count < silence.count)
    return { firstCount: count, count, checks: 0 };
  return { ...silence, count, checks: silence.checks + 1 };
}

async function readKernelTables(): Promise<string> {
  const read = (name: string): Promise<string> =>
    readFile(`/proc/net/${name}`, 'latin1').catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
      throw error;
    });
  return (await read('tcp')) + (await read('tcp6'));
}

/** Returns the number of unanswered packets of each socket that has output, by inode. */
function parseUnansweredCounts(tables: string): Map<number | undefined, number> {
  const counts = new Map<number | undefined, number>();
  for (const [, retransmissions = '', probes, inode] of tables.matchAll(rowWithOutput))
    counts.set(Number(inode), Math.max(Number.parseInt(retransmissions, 16), Number(probes)));
  return counts;
}

/** Returns undefined if the socket has closed. */
function inodeOf(socket: Socket & { _handle?: { fd?: number } | null }): number | undefined {
  const fd = socket['_handle']?.fd ?? -1;
  return fd < 0 ? undefined : fstatSync(fd).ino;
}
