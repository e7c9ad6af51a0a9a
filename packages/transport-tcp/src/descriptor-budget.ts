/**
 * Keeps inbound connections from using the file descriptors that logs, snapshots and peers need.
 *
 * The highest descriptor numbers below the process's limit form the *reserve*. A client whose
 * socket gets one of these numbers is refused. The kernel always assigns the lowest free
 * descriptor, so a high number shows that all lower numbers are in use. The check therefore
 * accounts for every file and socket in the process, on any thread, without counting them.
 */
import fs from 'node:fs';
import { devNull } from 'node:os';
import { chooseConnectionToEvict } from '@rsl/peering';

/** An accepted socket, or the TLS socket that wraps one. */
export interface InboundSocket {
  readonly remoteAddress?: string | undefined;
  readonly localPort?: number | undefined;
  /** Reports that the descriptor has been released. */
  once(event: 'close', listener: () => void): unknown;
  /** Closes the socket at once. */
  destroy(): unknown;
}

/** A connection that is not yet known to come from a member or an authorized client. */
interface TrackedSocket {
  readonly descriptor: number;
  readonly socket: InboundSocket;
  /**
   * The key by which `chooseConnectionToEvict` groups sockets. It includes the local port, so that
   * a flood on one port does not evict the same host's connections to another port.
   */
  readonly remoteAddress: string;
  readonly onEvicted: () => void;
  isAdmitted?: () => boolean;
  isLoggingIn?: () => boolean;
}

/**
 * How long to cache `limit` and `isExhausted`. An operator can change the limit at run time. An age
 * can be negative, because simulations replace the clock and share the process's budget.
 */
const cacheAgeMsMax = 1_000;

/** Shares the process's limit on open files among its listeners. Use {@link descriptorBudget}. */
export class DescriptorBudget {
  readonly #readLimit: (previous: number | undefined) => number | undefined;
  /** The sockets that can be evicted, by descriptor, oldest first. */
  readonly #trackedSockets = new Map<number, TrackedSocket>();
  #limit: number | undefined;
  #limitReadAtMs = -Infinity;
  #probedAtMs = -Infinity;
  #isExhausted = false;

  constructor(readLimit = readOpenFilesLimit) {
    this.#readLimit = readLimit;
  }

  /** The process's limit on open files, or Infinity if it has none. */
  get limit(): number {
    const nowMs = performance.now();
    if (Math.abs(nowMs - this.#limitReadAtMs) >= cacheAgeMsMax) {
      this.#limitReadAtMs = nowMs;
      this.#limit = this.#readLimit(this.#limit);
    }
    return this.#limit ?? Infinity;
  }

  /**
   * The number of descriptors that clients may not use. It is a quarter of the limit, clamped to
   * between 128 and 16,384, and never more than half of the limit.
   */
  get reserve(): number {
    const { limit } = this;
    return Math.floor(Math.min(limit / 2, 16_384, Math.max(128, limit / 4)));
  }

  /**
   * True if no descriptor was free at the last check, which is at most a second old. Without a free
   * descriptor, Node closes new connections and emits no event, so a listener must poll this
   * property to log the cause.
   */
  get isExhausted(): boolean {
    const nowMs = performance.now();
    if (Math.abs(nowMs - this.#probedAtMs) >= cacheAgeMsMax) {
      this.#probedAtMs = nowMs;
      this.#isExhausted = !hasFreeDescriptor();
    }
    return this.#isExhausted;
  }

  /** True if the socket uses a reserved descriptor. A client on such a socket must be refused. */
  isInReserve(socket: InboundSocket): boolean {
    return descriptorOf(socket) >= this.limit - this.reserve;
  }

  /**
   * Tracks a newly accepted socket. Until `protect` is called, the socket may be evicted (closed)
   * to free its descriptor, in which case `onEvicted` is called.
   *
   * As descriptors run out, fewer unprotected sockets are kept. With a limit of 1,024 open files,
   * at most 128 are kept once 640 files are open, and at most 32 once 896 are open.
   *
   * The evicted socket is the oldest one of the host with the most sockets. Refusing the newest
   * socket instead would let idle sockets keep a peer from connecting.
   */
  track(socket: InboundSocket, onEvicted: () => void): void {
    const descriptor = descriptorOf(socket);
    if (descriptor < 0) return;
    const remoteAddress = `${socket.remoteAddress} ${socket.localPort}`;
    const entry = { descriptor, socket, remoteAddress, onEvicted };
    // Remove any stale entry. The descriptor's previous socket may not have emitted `close` yet.
    this.#trackedSockets.delete(descriptor);
    this.#trackedSockets.set(descriptor, entry);
    socket.once('close', () => {
      if (this.#trackedSockets.get(descriptor) === entry) this.#trackedSockets.delete(descriptor);
    });
    const { limit, reserve } = this;
    if (descriptor >= limit - reserve / 2) this.#evictDownTo(Math.ceil(reserve / 8));
    else if (descriptor >= limit - reserve - reserve / 2) this.#evictDownTo(reserve / 2);
  }

  /**
   * Protects a tracked socket from eviction. If `isAdmitted` is given, the protection starts only
   * when that function returns true.
   */
  protect(socket: InboundSocket, isAdmitted?: () => boolean): void {
    const entry = this.#trackedSockets.get(descriptorOf(socket));
    if (entry === undefined) return;
    if (isAdmitted === undefined) this.#trackedSockets.delete(entry.descriptor);
    else entry.isAdmitted = isAdmitted;
  }

  /**
   * Notes that the certificate, password or account of a tracked socket is being checked. As long
   * as `isPending` returns true, newer sockets of the same host are evicted first.
   */
  markLoggingIn(socket: InboundSocket, isPending: () => boolean = () => true): void {
    const entry = this.#trackedSockets.get(descriptorOf(socket));
    if (entry !== undefined) entry.isLoggingIn = isPending;
  }

  #evictDownTo(count: number): void {
    const trackedSockets = this.#trackedSockets;
    if (trackedSockets.size <= count) return;
    for (const { descriptor, isAdmitted } of trackedSockets.values())
      if (isAdmitted?.() === true) trackedSockets.delete(descriptor);
    while (trackedSockets.size > count) {
      const evicted = chooseConnectionToEvict(trackedSockets.values(), {
        isLoggingIn: ({ isLoggingIn }) => isLoggingIn?.() === true,
      });
      if (evicted === undefined) return;
      trackedSockets.delete(evicted.descriptor);
      evicted.onEvicted();
      evicted.socket.destroy();
    }
  }
}

/** The budget that all TCP listeners use. A listener for another protocol can use it too. */
export const descriptorBudget: DescriptorBudget = new DescriptorBudget();

/** Returns the file descriptor, or −1 for a closed socket, a non-socket stream, or on Windows. */
const descriptorOf = (socket: object): number =>
  (socket as { readonly _handle?: { readonly fd?: number } | null })['_handle']?.fd ?? -1;

function hasFreeDescriptor(): boolean {
  try {
    fs.closeSync(fs.openSync(devNull, 'r'));
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== 'EMFILE' && code !== 'ENFILE';
  }
}

/**
 * Reads the soft limit on open files. It may be higher than `ulimit -n` shows, because Node raises
 * the soft limit to the hard limit at startup.
 */
function readOpenFilesLimit(previous: number | undefined): number | undefined {
  if (process.platform === 'win32') return Infinity; // Sockets are not file descriptors there.
  if (process.platform !== 'linux') return previous ?? readLimitFromReport();
  try {
    const soft = /^Max open files +(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'utf8'))?.[1];
    return soft === undefined ? Infinity : Number(soft);
  } catch {
    // Either no descriptor is free, or /proc is not mounted.
    return previous ?? readLimitFromReport();
  }
}

/** Reads the limit from a diagnostic report. This is slow, so it is only a one-time fallback. */
function readLimitFromReport(): number {
  const report = process.report as typeof process.report & { excludeNetwork?: boolean };
  const { excludeNetwork = false } = report;
  report.excludeNetwork = true; // Otherwise the report looks up the host name of every socket.
  const { userLimits } = report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  report.excludeNetwork = excludeNetwork;
  const soft = userLimits?.open_files?.soft;
  return typeof soft === 'number' ? soft : Infinity;
}
