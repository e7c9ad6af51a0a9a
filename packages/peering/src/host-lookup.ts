/**
 * Resolves host names in a helper process. `dns.lookup` cannot be cancelled: while a name server is
 * silent, it occupies the thread pool that the log and snapshots need, and the process cannot exit.
 * The helper calls `dns.lookup` too, so /etc/hosts, search domains and NSS apply as usual.
 */
import type { ChildProcess } from 'node:child_process';
import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import type { LookupFunction, Socket } from 'node:net';
import { startHelperProcess } from '@rsl/core/protocol';

/** The helper is ended after this long without any answer, whether it is idle or stuck. */
const silenceMsMax = 30_000;

/** It kills itself, because a normal exit would wait for its lookups. */
const helperScript = `
const dns = require('node:dns');
const end = () => process.kill(process.pid, 'SIGKILL');
process.on('disconnect', end).on('error', end).on('message', (key) => {
  const [host, options] = JSON.parse(key);
  const reply = (error, addresses) => process.send({ key, code: error?.code, addresses });
  try { dns.lookup(host, { ...options, all: true }, reply); } catch (error) { reply(error); }
});`;

interface Answer {
  readonly key: string;
  readonly code?: string;
  readonly addresses?: LookupAddress[];
}

type Waiter = (answer: Omit<Answer, 'key'>) => void;

class Resolver {
  readonly #helper: ChildProcess;
  readonly #timer: NodeJS.Timeout;
  /** The lookups in progress. Callers share them, so that retries do not pile up in the helper. */
  readonly #lookups = new Map<string, Set<Waiter>>();
  isClosed = false;

  constructor(helper: ChildProcess) {
    this.#helper = helper;
    this.#timer = setTimeout(() => this.#close(), silenceMsMax).unref();
    helper.on('message', (answer: Answer) => this.#onAnswer(answer));
    helper.once('exit', () => this.#close());
  }

  /** Returns a function that cancels the call. */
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

  #onAnswer({ key, ...answer }: Answer): void {
    const waiters = this.#lookups.get(key) ?? [];
    this.#lookups.delete(key);
    if (!this.isClosed) this.#timer.refresh();
    this.#updateRef();
    for (const waiter of waiters) waiter(answer);
  }

  /** Only a caller that still waits keeps this process alive. */
  #updateRef(): void {
    if ([...this.#lookups.values()].some(({ size }) => size > 0)) this.#helper.channel?.ref();
    else this.#helper.channel?.unref();
  }

  #close(): void {
    this.isClosed = true;
    clearTimeout(this.#timer);
    this.#helper.kill('SIGKILL');
    for (const key of this.#lookups.keys()) this.#onAnswer({ key, code: 'EAI_AGAIN' });
  }
}

const originalLookup = dns.lookup;
let resolver: Resolver | undefined;

function openResolver(): Resolver | undefined {
  if (resolver?.isClosed === false) return resolver;
  const helper = startHelperProcess('rsl-dns', helperScript, ['ignore', 'ignore', 'ignore', 'ipc']);
  resolver = helper && new Resolver(helper);
  return resolver;
}

/** Like `dns.lookup`, but returns a function that cancels the call. */
export function lookUpHost(
  host: string,
  options: LookupOptions,
  callback: Parameters<LookupFunction>[2],
): () => void {
  // No name server is asked for `localhost`. An application may have replaced `dns.lookup`.
  const isLocal = host.toLowerCase() === 'localhost' || dns.lookup !== originalLookup;
  const active = isLocal ? undefined : openResolver();
  if (active === undefined) {
    dns.lookup(host, options, callback);
    return () => {};
  }
  const { all, family, hints } = options;
  const verbatim = dns.getDefaultResultOrder() === 'verbatim';
  const key = JSON.stringify([host, { family, hints, verbatim }]);
  return active.resolve(key, ({ addresses = [], code = 'ENOTFOUND' }) => {
    const [first] = addresses;
    if (first === undefined) {
      const details = { code, syscall: 'getaddrinfo', hostname: host };
      callback(Object.assign(new Error(`getaddrinfo ${code} ${host}`), details), '');
    } else if (all === true) callback(null, addresses);
    else callback(null, first.address, first.family);
  });
}

/** Passes `connect` a `lookup` option for its socket. Closing the socket cancels the lookup. */
export function withHostLookup<S extends Socket>(connect: (lookup: LookupFunction) => S): S {
  let cancel: (() => void) | undefined;
  const socket = connect((host, options, callback) => {
    cancel = lookUpHost(host, options, callback);
  });
  return socket.once('close', () => cancel?.());
}
