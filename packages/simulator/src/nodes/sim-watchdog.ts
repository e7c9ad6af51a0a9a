/** A node's watchdog, with its real marker file. The faults take the place of its thread. */
import { silentLogger } from '@rsl/core';
import { markRun, NodeWatchdog, watchedCells, WatchedThread } from '@rsl/releases/internal';

export class SimWatchdog extends NodeWatchdog {
  readonly #thread: WatchedThread;

  /** Call this within the simulated process. */
  constructor(directory: string) {
    const thread = new WatchedThread();
    super({ dataDir: directory }, silentLogger, /* timeoutMs */ undefined, thread);
    this.#thread = thread;
  }

  /** Does what the watchdog's thread does once the current slot has run for a while. */
  markSlot(): void {
    const { work } = this.#thread;
    markRun(work, work.cells[watchedCells.state] as number, /* handler */ '', /* place */ '');
  }
}
