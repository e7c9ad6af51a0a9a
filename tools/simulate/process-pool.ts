/** Runs seeds in a pool of child processes, one seed at a time in each. */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { BuildName } from './arguments.ts';
import type { SeedCase, SeedResult } from './run-seed.ts';

const worker = fileURLToPath(new URL('worker.ts', import.meta.url));
const loader = new URL('../repo/build/run-sources.mjs', import.meta.url).href;

const conditions: Readonly<Record<BuildName, readonly string[]>> = {
  source: ['--conditions=@rsl/source'],
  development: ['--conditions=development'],
  production: [],
};

/**
 * GC settings for throughput. Most garbage dies young, so a larger young generation helps until it
 * outgrows the CPU caches. Every core already runs a process, so helper threads would only compete.
 * Pauses do not matter, so full collections are rare and not incremental, and they retain bytecode.
 */
const gcFlags = [
  '--max-semi-space-size=16',
  '--single-threaded-gc',
  '--initial-old-space-size=512',
  '--no-incremental-marking',
  '--no-allocation-site-pretenuring',
  '--no-flush-bytecode',
];

export class ProcessPool {
  readonly #idle: ChildProcess[];
  readonly #children: readonly ChildProcess[];
  readonly #waiting: ((child: ChildProcess) => void)[] = [];

  constructor(jobs: number, build: BuildName) {
    const execArgv = [...conditions[build], ...gcFlags, '--import', loader];
    this.#children = Array.from({ length: jobs }, () => fork(worker, { execArgv }));
    this.#idle = [...this.#children];
  }

  async run(seedCase: SeedCase): Promise<SeedResult> {
    const child = await this.#acquire();
    try {
      return await new Promise<SeedResult>((resolve, reject) => {
        const onExit = (code: number | null): void =>
          reject(new Error(`seed ${seedCase.seed}: the worker exited with code ${code}`));
        child.once('exit', onExit);
        child.once('message', (result: SeedResult) => {
          child.off('exit', onExit);
          resolve(result);
        });
        child.send(seedCase);
      });
    } finally {
      this.#release(child);
    }
  }

  close(): void {
    for (const child of this.#children) child.kill();
  }

  #acquire(): Promise<ChildProcess> {
    const child = this.#idle.pop();
    if (child !== undefined) return Promise.resolve(child);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #release(child: ChildProcess): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#idle.push(child);
    else next(child);
  }
}
