/** Runs seeds in a pool of child processes, one seed at a time in each. */
import { Tinypool } from 'tinypool';
import type { BuildName } from './arguments.ts';
import type { SeedCase, SeedResult } from './run-seed.ts';

const worker = new URL('worker.ts', import.meta.url).href;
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
  readonly #pool: Tinypool;

  constructor(jobs: number, build: BuildName) {
    this.#pool = new Tinypool({
      runtime: 'child_process',
      minThreads: jobs,
      maxThreads: jobs,
      execArgv: [...conditions[build], ...gcFlags, '--import', loader],
      env: process.env as Record<string, string>,
    });
  }

  /** Rejects if the worker cannot load the code, or exits. */
  async run(seedCase: SeedCase): Promise<SeedResult> {
    try {
      return (await this.#pool.run(seedCase, { filename: worker, name: 'run' })) as SeedResult;
    } catch (cause) {
      throw new Error(`seed ${seedCase.seed}: ${(cause as Error).message}`, { cause });
    }
  }

  async close(): Promise<void> {
    // Idle workers do not keep this process alive, so it could exit before a slow one has ended.
    using _keepAlive = setInterval(() => {}, 1_000);
    await this.#pool.destroy();
  }
}
