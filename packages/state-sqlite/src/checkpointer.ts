/**
 * Keeps the checkpoint that follows a save off the event loop. A checkpoint copies the write-ahead
 * log (WAL) into the main file. SQLite cannot do that while a save reads, so the WAL grows, and the
 * next commit would otherwise copy all of it at once.
 */
import { statfsSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { freeBytesOf } from '@rsl/platform';
import type Database from 'better-sqlite3';

/** SQLite's default, which is about 4 MiB. */
const checkpointPages = 1_000;
const inlineBytesMax = 8 * 1024 * 1024;
/** The second checkpoint copies what was committed during the first. */
const program = `
  const { driver, file } = require('node:worker_threads').workerData;
  const db = new (require(driver))(file, { fileMustExist: true });
  db.pragma('checkpoint_fullfsync = ON');
  for (let i = 0; i < 2; i += 1) db.pragma('wal_checkpoint(PASSIVE)');
  db.close();`;

export class Checkpointer {
  readonly #db: Database.Database;
  /** The number of saves and threads for which the connection's own checkpoints are off. */
  #pauses = 0;
  #thread: Promise<void> | undefined;

  constructor(db: Database.Database) {
    this.#db = db;
  }

  /** Resolves once no thread has the file open. */
  get idle(): Promise<void> | undefined {
    return this.#thread;
  }

  /** True if the disk may lack the room to copy the WAL, should the WAL grow any further. */
  get isWalTooLarge(): boolean {
    const walBytes = walBytesOf(this.#db.name);
    return walBytes > inlineBytesMax && walBytes > readFreeBytes(this.#db.name);
  }

  onSaveStart(): void {
    this.#pauses += 1;
    this.#db.exec('PRAGMA wal_autocheckpoint = 0');
  }

  onSaveEnd(): void {
    if (this.#pauses > 1 || !this.#db.open) return this.#resume();
    if (walBytesOf(this.#db.name) <= inlineBytesMax) return this.#resume();
    this.#thread = checkpointOnThread(this.#db.name)
      // A failed checkpoint loses nothing, and the connection's next commit repeats it.
      .catch(() => {})
      .then(() => this.#resume());
  }

  #resume(): void {
    this.#pauses -= 1;
    if (this.#pauses > 0 || !this.#db.open) return;
    this.#db.exec(`PRAGMA wal_autocheckpoint = ${checkpointPages}`);
  }
}

export const walBytesOf = (file: string): number =>
  statSync(`${file}-wal`, { throwIfNoEntry: false })?.size ?? 0;

/** Returns Infinity if the file system cannot be asked. */
function readFreeBytes(file: string): number {
  try {
    return freeBytesOf(statfsSync(file));
  } catch {
    return Infinity;
  }
}

async function checkpointOnThread(file: string): Promise<void> {
  const workerData = { driver: createRequire(import.meta.url).resolve('better-sqlite3'), file };
  const worker = new Worker(program, { eval: true, execArgv: [], workerData });
  await new Promise((resolve, reject) => worker.on('exit', resolve).on('error', reject));
}
