/** Owns the temporary files and the processes of a benchmark, so that none of them outlives it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ChildOptions, ChildRpc } from './child.ts';

interface Killable {
  /** Sends a fatal signal before it returns, and resolves at the exit. */
  kill(): Promise<unknown>;
}

export class Testbed {
  /** A new temporary directory. */
  readonly directory: string;
  readonly #processes: Killable[] = [];

  constructor(parentDir: string) {
    this.directory = mkdtempSync(join(parentDir, 'rsl-bench-'));
  }

  /** Starts a child process of this program. */
  start<F extends object>(role: string, options?: ChildOptions): ChildRpc<F> {
    const child = new ChildRpc<F>(role, options);
    this.adopt(child);
    return child;
  }

  /** Makes `close` kill a process that the caller has started. */
  adopt(child: Killable): void {
    this.#processes.push(child);
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((child) => child.kill()));
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Calls `use` with a new testbed, and then closes it, even on SIGINT or SIGTERM. */
export async function withTestbed<T>(
  use: (testbed: Testbed) => Promise<T>,
  parentDir = tmpdir(),
): Promise<T> {
  const testbed = new Testbed(parentDir);
  const onSignal = (signal: NodeJS.Signals): void => {
    void testbed.close(); // Signals every process, but there is no time to wait for them.
    rmSync(testbed.directory, { recursive: true, force: true, maxRetries: 5 });
    // Exit only after the handlers of any other testbeds have run.
    process.nextTick(() => process.exit(128 + constants.signals[signal]));
  };
  process.once('SIGINT', onSignal).once('SIGTERM', onSignal);
  try {
    return await use(testbed);
  } finally {
    await testbed.close();
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal);
  }
}
