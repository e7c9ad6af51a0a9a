/**
 * Resolves host names. `dns.lookup` cannot be cancelled: if a name server does not respond, the
 * lookup occupies a thread of the pool that the log and snapshots use, and keeps the process from
 * exiting. An application can therefore ask for lookups to run in a helper process. The helper
 * itself calls `dns.lookup`, so /etc/hosts, search domains and NSS apply as usual.
 */
import type { ChildProcess } from 'node:child_process';
import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import type { LookupFunction, Socket } from 'node:net';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { startHelperProcess } from './helper-process.ts';

/** Unlike a variable, environment data reaches worker threads and each copy of this module. */
const helperEnabledKey = 'rsl-dns';

export const enableLookupProcess = (): void => setEnvironmentData(helperEnabledKey, true);

/** The helper is killed after this long without any answer, whether it is idle or stuck. */
const silenceMsMax = 30_000;
/** How long to wait before trying again after a helper failed to start. */
const restartDelayMs = 30_000;

/**
 * The helper's source code. The helper exits with SIGKILL, because a normal exit would wait for
 * pending lookups.
 *
 * The last line calls `randomBytes` to check that the thread pool works, and then signals readiness
 * with an `Answer` whose key is empty.
 */
const helperScript = `
const dns = require('node:dns');
const end = () => process.kill(process.pid, 'SIGKILL');
process.on('disconnect', end).on('error', end).on('message', (key) => {
  const [host, options] = JSON.parse(key);
  const reply = (error, addresses) => process.send({ key, code: error?.code, addresses });
  try { dns.lookup(host, { ...options, all: true }, reply); } catch (error) { reply(error); }
});
require('node:crypto').randomBytes(1, () => process.send({ key: '' }));`;

interface Answer {
  readonly key: string; // The host and options of the lookup, as JSON.
  readonly code?: string;
  readonly addresses?: LookupAddress[];
}

/** A callback for a lookup's answer. It receives undefined if the helper failed to start. */
type Waiter = (answer: Answer | undefined) => void;

class Resolver {
  readonly #helper: ChildProcess;
  readonly #timer: NodeJS.Timeout;
  /** The lookups in progress. Callers share them, so that retries do not pile up in the helper. */
  readonly #lookups = new Map<string, Set<Waiter>>();
  #hasStarted = false;
  /**
   * The earliest time at which a new helper may start, or undefined while this helper runs. There
   * is a delay only if this helper failed to start.
   */
  replaceAtMs: number | undefined;

  constructor(helper: ChildProcess) {
    this.#helper = helper;
    this.#timer = setTimeout(() => this.#close({ hasFailed: false }), silenceMsMax).unref();
    helper.on('message', (answer: Answer) => this.#onAnswer(answer));
    // Do not wait for `exit`: this process could end before that event, with lookups unanswered.
    helper.once('disconnect', () => this.#close({ hasFailed: !this.#hasStarted }));
  }

  /** Looks up `key` and passes the answer to `waiter`. Returns a function that cancels the call. */
  resolve(key: string, waiter: Waiter): () => void {
    let waiters = this.#lookups.get(key);
    if (waiters === undefined) {
      if (this.#lookups.size === 0) this.#timer.refresh();
      waiters = new Set();
      this.#lookups.set(key, waiters);
      this.#helper.send(key);
    }
    waiters.add(waiter);
    this.#updateRef();
    return () => {
      if (waiters.delete(waiter)) this.#updateRef();
    };
  }

  /** Ends the helper and waits for it to exit. Does nothing if a caller is waiting for a lookup. */
  async closeIfUnused(): Promise<void> {
    const helper = this.#helper;
    if (this.#hasWaiters || helper.exitCode !== null || helper.signalCode !== null) return;
    this.#close({ hasFailed: false });
    helper.ref();
    // Avoid `once` from node:events, which would reject if a pending message fails to send.
    await new Promise((resolve) => helper.once('exit', resolve));
  }

  #onAnswer(answer: Answer): void {
    if (this.replaceAtMs !== undefined) return;
    this.#hasStarted = true;
    this.#timer.refresh();
    this.#finish(answer.key, answer);
  }

  #finish(key: string, answer: Answer | undefined): void {
    const waiters = this.#lookups.get(key) ?? [];
    this.#lookups.delete(key);
    this.#updateRef();
    for (const waiter of waiters) waiter(answer);
  }

  get #hasWaiters(): boolean {
    return [...this.#lookups.values()].some(({ size }) => size > 0);
  }

  /** Keeps this process alive only while a caller is waiting for a lookup. */
  #updateRef(): void {
    if (this.#hasWaiters) this.#helper.channel?.ref();
    else this.#helper.channel?.unref();
  }

  #close({ hasFailed }: { readonly hasFailed: boolean }): void {
    if (this.replaceAtMs !== undefined) return;
    this.replaceAtMs = hasFailed ? performance.now() + restartDelayMs : -Infinity;
    clearTimeout(this.#timer);
    this.#helper.kill('SIGKILL');
    for (const key of this.#lookups.keys())
      this.#finish(key, hasFailed ? undefined : { key, code: 'EAI_AGAIN' });
  }
}

let resolver: Resolver | undefined;

/** Returns the resolver, starting a helper if needed. Undefined if no helper can start now. */
function openResolver(): Resolver | undefined {
  if (resolver !== undefined) {
    if (resolver.replaceAtMs === undefined) return resolver;
    if (performance.now() < resolver.replaceAtMs) return undefined;
  }
  const helper = startHelperProcess('rsl-dns', helperScript, ['ignore', 'ignore', 'ignore', 'ipc']);
  resolver = helper && new Resolver(helper);
  return resolver;
}

/**
 * Kills this thread's helper, unless a caller is waiting for a lookup. A worker thread must call
 * this before it exits, or its helper becomes a zombie process.
 */
export const closeUnusedResolver = (): Promise<void> | undefined => resolver?.closeIfUnused();

/**
 * True if the application has patched `dns.lookup`. The helper would bypass such a patch. The
 * source code of Node's own `dns.lookup` mentions the internal class `GetAddrInfoReqWrap`.
 */
const isLookupReplaced = (): boolean => !String(dns.lookup).includes('GetAddrInfoReqWrap');

type LookupCallback = Parameters<LookupFunction>[2];

/** The lookups in this process. Callers share them, so that retries do not pile up in the pool. */
const directLookups = new Map<string, Set<LookupCallback>>();

function lookUpDirectly(
  host: string,
  options: LookupOptions,
  callback: LookupCallback,
): () => void {
  const key = JSON.stringify([host, options]);
  const callbacks = directLookups.get(key) ?? new Set();
  if (!directLookups.has(key)) {
    dns.lookup(host, options, (...answer) => {
      directLookups.delete(key);
      for (const waiting of callbacks) waiting(...answer);
    });
    directLookups.set(key, callbacks);
  }
  callbacks.add(callback);
  return () => void callbacks.delete(callback);
}

/** Like `dns.lookup`, but returns a function that cancels the call. */
export function lookUpHost(
  host: string,
  options: LookupOptions,
  callback: LookupCallback,
): () => void {
  // Skip the helper for `localhost`, which needs no name server.
  if (host.toLowerCase() === 'localhost' || isLookupReplaced()) {
    dns.lookup(host, options, callback);
    return () => {};
  }
  const activeResolver = getEnvironmentData(helperEnabledKey) === true ? openResolver() : undefined;
  if (activeResolver === undefined) return lookUpDirectly(host, options, callback);
  const { all, family, hints } = options;
  const key = JSON.stringify([host, { family, hints, order: dns.getDefaultResultOrder() }]);
  return activeResolver.resolve(key, (answer) => {
    if (answer === undefined) return dns.lookup(host, options, callback);
    const { addresses = [], code = 'ENOTFOUND' } = answer;
    const [first] = addresses;
    if (first === undefined) {
      const details = { code, syscall: 'getaddrinfo', hostname: host };
      callback(Object.assign(new Error(`getaddrinfo ${code} ${host}`), details), '');
    } else if (all === true) callback(null, addresses);
    else callback(null, first.address, first.family);
  });
}

/** Calls `connect` with a `lookup` function. Closing the returned socket cancels the lookup. */
export function withHostLookup<S extends Socket>(connect: (lookup: LookupFunction) => S): S {
  let cancel: (() => void) | undefined;
  const socket = connect((host, options, callback) => {
    cancel = lookUpHost(host, options, callback);
  });
  return socket.once('close', () => cancel?.());
}
