/**
 * Runs scrypt on one worker thread that the whole process shares. Node's asynchronous `scrypt` runs
 * on libuv's thread pool, where a flood of login attempts would delay file I/O.
 */
import { Worker } from 'node:worker_threads';
import { OverloadedError, RslError } from '@rsl/core';

export interface ScryptJob {
  readonly password: Uint8Array;
  readonly salt: Uint8Array;
  readonly keyBytes: number;
  readonly options: { N: number; r: number; p: number; maxmem: number };
}

/**
 * The worker's code, inlined so that it survives bundling. `getBuiltinModule` works in both
 * CommonJS and ES modules.
 */
const source = `
const { scryptSync } = process.getBuiltinModule('node:crypto');
const { parentPort } = process.getBuiltinModule('node:worker_threads');
parentPort.on('message', ({ password, salt, keyBytes, options }) => {
  parentPort.postMessage(scryptSync(password, salt, keyBytes, options));
});`;

const idleMsMax = 10_000;

class ScryptThread {
  readonly #worker = new Worker(source, { eval: true, execArgv: [], env: {} });
  /** The pending jobs, oldest first. The worker answers them in this order. */
  readonly #waiters: { resolve(key: Uint8Array): void; reject(error: unknown): void }[] = [];
  #idleTimer: NodeJS.Timeout | undefined;
  isUsable = true;

  constructor() {
    this.#worker.on('message', (key: Uint8Array) => this.#onKey(key));
    this.#worker.on('error', (error: Error) => this.#stop(explainStartFailure(error)));
    this.#worker.on('exit', () => this.#stop(new Error('the thread that runs scrypt exited')));
  }

  run(job: ScryptJob): Promise<Uint8Array> {
    clearTimeout(this.#idleTimer);
    this.#worker.ref();
    // Copy just the needed bytes. Posting a view would clone its entire underlying buffer.
    const copies = { password: new Uint8Array(job.password), salt: new Uint8Array(job.salt) };
    this.#worker.postMessage({ ...job, ...copies });
    return new Promise((resolve, reject) => this.#waiters.push({ resolve, reject }));
  }

  #onKey(key: Uint8Array): void {
    this.#waiters.shift()?.resolve(key);
    if (this.#waiters.length > 0) return;
    this.#worker.unref();
    this.#idleTimer = setTimeout(() => this.#stop(undefined), idleMsMax).unref();
  }

  #stop(error: unknown): void {
    this.isUsable = false;
    for (const waiter of this.#waiters.splice(0)) waiter.reject(error);
    void this.#worker.terminate();
  }
}

/**
 * Converts a failure to start the thread, as when file descriptors run out, into a retryable error.
 * The next job tries to start a new thread.
 */
function explainStartFailure(error: NodeJS.ErrnoException): Error {
  if (error.code !== 'ERR_WORKER_INIT_FAILED') return error;
  const problem = `the thread that checks passwords could not start (${error.message})`;
  return new OverloadedError('openFilesMax', `${problem}; retry with backoff`);
}

let thread: ScryptThread | undefined;

/** Derives a key. Jobs run one at a time, and the caller must bound how many it submits. */
export async function runScrypt(job: ScryptJob): Promise<Uint8Array> {
  if (process.permission?.has('worker') === false) {
    const problem = "Node's permission model forbids the thread that hashes passwords";
    throw new RslError('RSL_UNSUPPORTED_ENVIRONMENT', `${problem}; add --allow-worker`);
  }
  if (thread?.isUsable !== true) thread = new ScryptThread();
  return thread.run(job);
}
