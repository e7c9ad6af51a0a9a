/**
 * Reads the whole database in the background, so that an idle node notices a damaged file. SQLite's
 * own `quick_check` cannot be paused or interrupted, which matters for a file of gigabytes.
 */
import { statSync } from 'node:fs';
import { realTimers } from '@rsl/core/protocol';
import { RowBatch } from '@rsl/machine/internal';
import Database from 'better-sqlite3';
import { walBytesOf } from './checkpointer.ts';
import { codeOf, isFileFault } from './errors.ts';
import { openView, saveItems } from './snapshot.ts';

/** A scan alternates between reading and pausing. */
const readMs = 2;
const pauseMs = 6;
/** After a scan, the scanner rests for this multiple of the time that it has spent reading. */
const restFactor = 200;
const restMsMin = 2_000;
const restMsMax = 24 * 60 * 60 * 1_000;
/** A scan keeps the write-ahead log from being emptied, so it gives way to a stream of writes. */
const commitsPerSecondMax = 10;
const walGrowthBytesMax = 4 * 1024 * 1024;

export class DamageScanner {
  readonly #file: string;
  readonly #onFault: (error: unknown) => void;
  #timer: NodeJS.Timeout | undefined;
  #steps: Generator<unknown> | undefined;
  /** These two count from the start of the current wait or scan. */
  #commits = 0;
  #spentMs = 0;
  #walBytesMax = 0;

  /** Starts the first scan. */
  constructor(file: string, onFault: (error: unknown) => void) {
    this.#file = file;
    this.#onFault = onFault;
    this.#rest(0);
  }

  onCommit(): void {
    this.#commits += 1;
    if (this.#steps !== undefined && walBytesOf(this.#file) > this.#walBytesMax) this.#endScan();
  }

  stop(): void {
    realTimers.clearTimeout(this.#timer);
    this.#steps?.return(undefined);
    this.#steps = undefined;
  }

  /** An interrupted scan also rests in full, or one that never finishes would run all the time. */
  #endScan(): void {
    this.#rest(Math.min(Math.max(restMsMin, restFactor * this.#spentMs), restMsMax));
  }

  #rest(ms: number): void {
    this.stop();
    this.#commits = this.#spentMs = 0;
    const commitsMax = (commitsPerSecondMax * Math.max(ms, restMsMin)) / 1_000;
    const onRested = (): void =>
      this.#commits > commitsMax ? this.#rest(restMsMin) : this.#read();
    this.#timer = realTimers.setTimeout(onRested, ms).unref();
  }

  #read(): void {
    const startMs = performance.now();
    let isDone = false;
    try {
      if (this.#steps === undefined) this.#walBytesMax = walBytesOf(this.#file) + walGrowthBytesMax;
      const steps = (this.#steps ??= scan(this.#file));
      do isDone = steps.next().done === true;
      while (!isDone && performance.now() - startMs < readMs);
    } catch (error) {
      this.stop();
      if (isFileFault(error)) return this.#onFault(error);
      isDone = true; // An error such as a lack of file descriptors says nothing about the file.
    }
    this.#spentMs += performance.now() - startMs;
    if (isDone) this.#endScan();
    else this.#timer = realTimers.setTimeout(() => this.#read(), pauseMs).unref();
  }
}

/** Reads the pages of all tables and indexes, and then the rows. */
function* scan(file: string): Generator<unknown> {
  if (!statSync(file, { throwIfNoEntry: false })?.size)
    throw damageError('the file has been deleted or emptied');
  const view = openView(file);
  try {
    type Page = { pageno: number; pagetype: string };
    const pageCount = view.pragma('page_count', { simple: true }) as number;
    const pages = view.prepare<[], Page>('SELECT pageno, pagetype FROM dbstat');
    for (const { pageno, pagetype } of pages.iterate()) {
      if (pagetype === 'corrupted' || pageno > pageCount)
        throw damageError(`page ${pageno} is malformed`);
      yield;
    }
    yield* saveItems(view, { batch: new RowBatch() });
  } catch (error) {
    // This is how `dbstat` reports a page number above the largest possible one.
    throw codeOf(error) === 'SQLITE_FULL' ? damageError('a page number is out of range') : error;
  } finally {
    view.close();
  }
}

const damageError = (problem: string): Error => new Database.SqliteError(problem, 'SQLITE_CORRUPT');
