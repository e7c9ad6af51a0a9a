/** Notices older log files (*segments*) that another program deletes while the log is open. */
import fs from 'node:fs/promises';
import { basename } from 'node:path';
import type { Logger, Slot } from '@rsl/core';
import type { SegmentCatalog } from './segment-catalog.ts';

export class DeletedSegments {
  readonly #directory: string;
  readonly #catalog: Pick<SegmentCatalog, 'segments'>;
  readonly #logger: Logger;
  #isListing = false;
  #lostThrough: Slot = 0;

  constructor(directory: string, catalog: Pick<SegmentCatalog, 'segments'>, logger: Logger) {
    this.#directory = directory;
    this.#catalog = catalog;
    this.#logger = logger;
  }

  /** See `LogStore.pollLostThrough`. */
  poll(): Slot {
    if (!this.#isListing && this.#catalog.segments.length > 1) void this.#compareWithDirectory();
    return this.#lostThrough;
  }

  async #compareWithDirectory(): Promise<void> {
    this.#isListing = true;
    const finished = new Set(this.#catalog.segments.slice(0, -1));
    // After an error, the next poll tries again.
    const names = await fs.readdir(this.#directory).then(
      (list) => new Set(list),
      () => undefined,
    );
    this.#isListing = false;
    // The log takes a segment out of the catalog before it removes the file itself.
    const { segments } = this.#catalog;
    const index = segments.findLastIndex(
      (segment) => finished.has(segment) && names?.has(basename(segment.file)) === false,
    );
    // A restart cannot use the segments before a gap either.
    const through = Math.max(0, ...segments.slice(0, index + 1).map(({ maxSlot }) => maxSlot));
    if (through <= this.#lostThrough) return;
    this.#lostThrough = through;
    const message =
      'a log file was deleted; a restart needs a snapshot that covers it. Keep cleanup jobs out ' +
      "of the log's directory";
    this.#logger.error({ file: segments[index]?.file, through }, message);
  }
}
