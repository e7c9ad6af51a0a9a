/**
 * Gives the room of a removed snapshot back in steps. A file system that tells its disk of every
 * block that is freed (`discard`) holds up the log beside it for as long as that takes.
 * The idea is that of RocksDB's DeleteScheduler.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenFile } from './file-system.ts';

const stepMs = 25;

export class ThrottledDeleter {
  readonly #stepBytes: number;
  readonly #failed: (error: unknown) => void;
  /** The one that is freed in steps; any other one goes at once. */
  #file: OpenFile | undefined;
  #done: Promise<unknown> = Promise.resolve();

  constructor(bytesPerSecondMax: number, failed: (error: unknown) => void) {
    this.#stepBytes = Math.ceil((bytesPerSecondMax * stepMs) / 1_000);
    this.#failed = failed;
  }

  /** Takes over a file that nobody reads, and whose name is durably gone. */
  enqueue(file: OpenFile): void {
    this.#file = file;
    this.#done = this.#done.then(() => this.#free(file)).catch(this.#failed);
  }

  /** Frees what is left at once. */
  async flush(): Promise<void> {
    this.#file = undefined;
    await this.#done;
  }

  async #free(file: OpenFile): Promise<void> {
    try {
      // Under another name it is somebody's backup.
      if ((await file.linkCount()) > 0) return;
      for (let left = await file.length(); left > this.#stepBytes && this.#file === file; ) {
        left -= this.#stepBytes;
        await file.truncate(left);
        await sleep(stepMs);
      }
    } finally {
      await file.close();
    }
  }
}
