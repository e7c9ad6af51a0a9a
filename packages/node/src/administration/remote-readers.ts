/** The snapshots that clients are copying. An open snapshot stays readable if it is deleted. */
import { InvalidOptionError, type Logger, OverloadedError } from '@rsl/core';
import type { SnapshotMeta, SnapshotReader } from '@rsl/core/protocol';
import { readBytes } from '../storage/backup.ts';

const readersMax = 4;
/** A stalled client must not keep the disk space of a deleted snapshot for long. */
const idleMsMax = 60_000;

interface Entry {
  readonly reader: Promise<SnapshotReader>;
  /** Settles after the last queued read. A reader allows one read at a time. */
  lastRead: Promise<unknown>;
  idleTimer?: NodeJS.Timeout;
}

/** A connection has one open snapshot at most. The signal of its requests identifies it. */
export class RemoteReaders {
  readonly #logger: Logger;
  readonly #entries = new Map<AbortSignal, Entry>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  async open(connection: AbortSignal, open: () => Promise<SnapshotReader>): Promise<SnapshotMeta> {
    if (this.#entries.has(connection) || this.#entries.size >= readersMax) {
      const reason = `a node serves ${readersMax} copies of snapshots, and one per connection`;
      throw new OverloadedError('readersMax', `${reason}; wait for the others`);
    }
    const entry: Entry = { reader: open(), lastRead: Promise.resolve() };
    this.#entries.set(connection, entry);
    connection.addEventListener('abort', this.#onAbort);
    try {
      const { meta } = await entry.reader;
      if (this.#entries.get(connection) === entry)
        entry.idleTimer = setTimeout(() => this.close(connection), idleMsMax).unref();
      return meta;
    } catch (error) {
      if (this.#entries.get(connection) === entry) this.close(connection);
      throw error;
    }
  }

  read(connection: AbortSignal, offset: number): Promise<Uint8Array> {
    const entry = this.#entries.get(connection);
    if (entry === undefined) {
      const problem = `no snapshot is open, or it was not read for ${idleMsMax} ms`;
      throw new InvalidOptionError('operation', `${problem}; start the copy again`);
    }
    entry.idleTimer?.refresh();
    const read = entry.lastRead.then(async () => (await entry.reader).read(offset, readBytes));
    entry.lastRead = read.catch(() => {});
    return read;
  }

  close(connection: AbortSignal): void {
    const entry = this.#entries.get(connection);
    this.#entries.delete(connection);
    connection.removeEventListener('abort', this.#onAbort);
    clearTimeout(entry?.idleTimer);
    entry?.lastRead
      .then(async () => (await entry.reader.catch(() => undefined))?.close())
      .catch((err: unknown) => this.#logger.warn({ err }, 'failed to close a snapshot reader'));
  }

  readonly #onAbort = ({ target }: Event): void => this.close(target as AbortSignal);
}
