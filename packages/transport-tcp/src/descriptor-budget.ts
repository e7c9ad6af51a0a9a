/**
 * Keeps inbound connections from using the file descriptors that logs, snapshots and peers need.
 *
 * The kernel always assigns the lowest free descriptor, so the number of an accepted socket shows
 * that all lower numbers are in use. Clients may not keep the highest numbers, the *reserve*. This
 * covers every listener, group and thread of the process, and the application's own files, without
 * counting any of them.
 */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { chooseEvicted } from '@rsl/peering';

/** An accepted socket, or the TLS socket that wraps one. */
export interface InboundSocket {
  readonly remoteAddress?: string | undefined;
  readonly localPort?: number | undefined;
  /** Reports that the descriptor has been released. */
  once(event: 'close', listener: () => void): unknown;
  /** Closes the socket at once. */
  destroy(): unknown;
}

/** A connection that is not yet known to be a member or a client with access. */
interface Stranger {
  readonly descriptor: number;
  readonly socket: InboundSocket;
  /** Includes the local port, so that a flood on one port displaces no connection on another. */
  readonly remoteAddress: string;
  readonly onEvicted: () => void;
  isAdmitted: (() => boolean) | undefined;
}

/** An operator can change the limit of a running process. */
const limitAgeMsMax = 1_000;

/** Shares the process's limit on open files among its listeners. Use {@link descriptorBudget}. */
export class DescriptorBudget {
  readonly #readLimit: (previous: number | undefined) => number | undefined;
  /** By descriptor, oldest first. */
  readonly #strangers = new Map<number, Stranger>();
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
    if (nowMs - this.#limitReadAtMs >= limitAgeMsMax) {
      this.#limitReadAtMs = nowMs;
      this.#limit = this.#readLimit(this.#limit);
    }
    return this.#limit ?? Infinity;
  }

  /** A quarter of the limit, from 128 to 16,384 descriptors, but at most half of the limit. */
  get reserve(): number {
    const { limit } = this;
    return Math.floor(Math.min(limit / 2, 16_384, Math.max(128, limit / 4)));
  }

  /**
   * True if no descriptor was free within the last second. Node then closes new connections without
   * any event, so a listener that wants to log the cause has to ask.
   */
  get isExhausted(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#probedAtMs >= limitAgeMsMax) {
      this.#probedAtMs = nowMs;
      this.#isExhausted = !hasFreeDescriptor();
    }
    return this.#isExhausted;
  }

  /** True if the socket holds a descriptor of the reserve, so that a client must be refused. */
  isInReserve(socket: InboundSocket): boolean {
    return descriptorOf(socket) >= this.limit - this.reserve;
  }

  /**
   * Tracks a socket from when it is accepted until `admit`. When descriptors are scarce, such
   * sockets may number half of the reserve. Beyond that, the busiest host loses its oldest, whose
   * `onEvicted` is called. Refusing the newest instead would let idle sockets keep a peer out.
   * Once half of the reserve is in use, they may number only an eighth, because the sockets of
   * another thread, or the application's files, may have taken that half.
   */
  track(socket: InboundSocket, onEvicted: () => void): void {
    const descriptor = descriptorOf(socket);
    if (descriptor < 0) return;
    const remoteAddress = `${socket.remoteAddress} ${socket.localPort}`;
    const stranger = { descriptor, socket, remoteAddress, onEvicted, isAdmitted: undefined };
    // The `close` event of the descriptor's previous socket may still be pending.
    this.#strangers.delete(descriptor);
    this.#strangers.set(descriptor, stranger);
    socket.once('close', () => {
      if (this.#strangers.get(descriptor) === stranger) this.#strangers.delete(descriptor);
    });
    const { limit, reserve } = this;
    if (descriptor >= limit - reserve / 2) this.#evictDownTo(Math.ceil(reserve / 8));
    else if (descriptor >= limit - reserve - reserve / 2) this.#evictDownTo(reserve / 2);
  }

  /** Protects a tracked socket from eviction: now, or from when `isAdmitted` returns true. */
  admit(socket: InboundSocket, isAdmitted?: () => boolean): void {
    const stranger = this.#strangers.get(descriptorOf(socket));
    if (stranger === undefined) return;
    if (isAdmitted === undefined) this.#strangers.delete(stranger.descriptor);
    else stranger.isAdmitted = isAdmitted;
  }

  #evictDownTo(count: number): void {
    const strangers = this.#strangers;
    if (strangers.size <= count) return;
    for (const { descriptor, isAdmitted } of strangers.values())
      if (isAdmitted?.() === true) strangers.delete(descriptor);
    while (strangers.size > count) {
      const evicted = chooseEvicted(strangers.values());
      if (evicted === undefined) return;
      strangers.delete(evicted.descriptor);
      evicted.onEvicted();
      evicted.socket.destroy();
    }
  }
}

/** The budget that all TCP listeners use. A listener for another protocol can use it too. */
export const descriptorBudget: DescriptorBudget = new DescriptorBudget();

/** Returns −1 for a closed socket, for a stream that is not a socket, and on Windows. */
const descriptorOf = (socket: object): number =>
  (socket as { readonly _handle?: { readonly fd?: number } | null })['_handle']?.fd ?? -1;

function hasFreeDescriptor(): boolean {
  try {
    closeSync(openSync(devNull, 'r'));
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== 'EMFILE' && code !== 'ENFILE';
  }
}

/** Node raises the soft limit to the hard limit when it starts, so `ulimit -n` may show less. */
function readOpenFilesLimit(previous: number | undefined): number | undefined {
  if (process.platform !== 'linux') return previous ?? readLimitFromReport();
  try {
    const soft = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
    return soft === undefined ? Infinity : Number(soft);
  } catch {
    // Either no descriptor is free, or /proc is not mounted.
    return previous ?? readLimitFromReport();
  }
}

/** A diagnostic report is slow to create, so it is the fallback and is read only once. */
function readLimitFromReport(): number {
  const report = process.report as typeof process.report & { excludeNetwork?: boolean };
  const { excludeNetwork = false } = report;
  report.excludeNetwork = true; // Otherwise the report looks up the host name of every socket.
  const { userLimits } = report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  report.excludeNetwork = excludeNetwork;
  const soft = userLimits?.open_files?.soft;
  return typeof soft === 'number' ? soft : Infinity;
}
