/**
 * Frees a deleted snapshot's disk space gradually. A file system mounted with `discard` trims each
 * freed block, which stalls the Paxos log on the same disk. Based on RocksDB's DeleteScheduler.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenFile } from './file-system.ts';

const stepMs = 25;

export class ThrottledDeleter {
  readonly #stepBytes: number;
  readonly #onError: (error: unknown) => void;
  /** The latest file, which is freed gradually. Queuing another frees the rest of it at once. */
  #file: OpenFile | undefined;
  #done: Promise<unknown> = Promise.resolve();

  constructor(bytesPerSecondMax: number, onError: (error: unknown) => void) {
    this.#stepBytes = Math.ceil((bytesPerSecondMax * stepMs) / 1_000);
    this.#onError = onError;
  }

  /** Takes ownership of a file that has no readers and is durably unlinked. */
  enqueue(file: OpenFile): void {
    this.#file = file;
    this.#done = this.#done.then(() => this.#free(file)).catch(this.#onError);
  }

  /** Frees the remaining space at once. */
  async flush(): Promise<void> {
    this.#file = undefined;
    await this.#done;
  }

  async #free(file: OpenFile): Promise<void> {
    try {
      // Do not truncate a file that has another hard link, such as a backup.
      if ((await file.linkCount()) > 0) return;
      for (let length = await file.length(); length > this.#stepBytes && this.#file === file; ) {
        length -= this.#stepBytes;
        await file.truncate(length);
        await sleep(stepMs);
      }
    } finally {
      await file.close();
    }
  }
}
