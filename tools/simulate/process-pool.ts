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
 * A seed makes much garbage that dies young: with more room (in MiB), less of it is looked at; with
 * much more, it no longer stays in the processor's caches. Each core has a process of its own:
 * threads that help one of them to collect would only take from another. Nobody waits for a pause,
 * and the next seed needs the same code: all is collected seldom and at once, and no code with it.
 */
const collection = [
  '--max-semi-space-size=16',
  '--single-threaded-gc',
  '--initial-old-space-size=512',
  '--no-incremental-marking',
  '--no-allocation-site-pretenuring',
  '--no-flush-bytecode',
];

/** As many processes as asked for, each with one case at a time, on one of the builds. */
export class ProcessPool {
  readonly #free: ChildProcess[];
  readonly #all: readonly ChildProcess[];
  readonly #waiting: ((child: ChildProcess) => void)[] = [];

  constructor(jobs: number, build: BuildName) {
    const execArgv = [...conditions[build], ...collection, '--import', loader];
    this.#all = Array.from({ length: jobs }, () => fork(worker, { execArgv }));
    this.#free = [...this.#all];
  }

  async run(one: SeedCase): Promise<SeedResult> {
    const child = await this.#take();
    try {
      return await new Promise<SeedResult>((resolve, reject) => {
        const onExit = (code: number | null): void =>
          reject(new Error(`seed ${one.seed}: the process ended with code ${code}`));
        child.once('exit', onExit);
        child.once('message', (outcome: SeedResult) => {
          child.off('exit', onExit);
          resolve(outcome);
        });
        child.send(one);
      });
    } finally {
      this.#give(child);
    }
  }

  close(): void {
    for (const child of this.#all) child.kill();
  }

  #take(): Promise<ChildProcess> {
    const child = this.#free.pop();
    if (child !== undefined) return Promise.resolve(child);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #give(child: ChildProcess): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free.push(child);
    else next(child);
  }
}
