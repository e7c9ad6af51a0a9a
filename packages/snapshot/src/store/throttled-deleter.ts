/**
 * Frees a deleted snapshot's disk space gradually, like RocksDB's DeleteScheduler. With the mount
 * option `discard`, freeing many blocks at once causes TRIMs that stall the log on the same disk.
 */
import { realTimers } from '@rsl/core/protocol';
import type { OpenFile } from './file-system.ts';

const stepMs = 25;

export class ThrottledDeleter {
  readonly #stepBytes: number;
  readonly #onError: (error: unknown) => void;
  /** The last file enqueued. Only this file is throttled, so that files do not pile up. */
  #latest: OpenFile | undefined;
  #allFreed: Promise<unknown> = Promise.resolve();

  constructor(bytesPerSecondMax: number, onError: (error: unknown) => void) {
    this.#stepBytes = Math.ceil((bytesPerSecondMax * stepMs) / 1_000);
    this.#onError = onError;
  }

  /** Queues `file` to be freed and closed. It must have no readers and be durably unlinked. */
  enqueue(file: OpenFile): void {
    this.#latest = file;
    this.#allFreed = this.#allFreed.then(() => this.#free(file)).catch(this.#onError);
  }

  /** Frees the remaining space at once. */
  async flush(): Promise<void> {
    this.#latest = undefined;
    await this.#allFreed;
  }

  async #free(file: OpenFile): Promise<void> {
    try {
      // Do not truncate a file that still has a hard link, because the link may be a backup.
      if ((await file.linkCount()) > 0) return;
      for (let length = await file.length(); length > this.#stepBytes && this.#latest === file;) {
        length -= this.#stepBytes;
        await file.truncate(length);
        await realTimers.sleep(stepMs);
      }
    } finally {
      await file.close();
    }
  }
}
