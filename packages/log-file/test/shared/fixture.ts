/** Helpers that open shared logs and generate background traffic from other replica groups. */
import type { LogRecord, LogStore, OpenContext } from '@rsl/core/protocol';
import type { FileLogOptions } from '../../src/options.ts';
import {
  resolveSharedOptions,
  createSharedFileLog,
  type SharedFileLog,
} from '../../src/shared/shared-file-log.ts';
import {
  createContext,
  decidedRecord,
  filesFor,
  KiB,
  recoverRecords,
  smallOptions,
  vote,
} from '../fixture.ts';

export const createSharedLog = (
  directory: string,
  options: FileLogOptions = smallOptions,
  files = filesFor(options),
): SharedFileLog =>
  createSharedFileLog(directory, resolveSharedOptions(directory, options), { files });

export const openGroup = (
  shared: SharedFileLog,
  group: string,
  overrides: Partial<OpenContext> = {},
): Promise<LogStore> => shared.group().open(createContext({ group, ...overrides }));

export interface RecoveredGroup {
  readonly log: LogStore;
  readonly records: LogRecord[];
}

export async function recoverGroup(
  shared: SharedFileLog,
  group: string,
  overrides: Partial<OpenContext> = {},
): Promise<RecoveredGroup> {
  const log = await openGroup(shared, group, overrides);
  return { log, records: await recoverRecords(log) };
}

/** A replica group that generates votes, decided values and truncations on demand. */
export class BackgroundGroup {
  readonly #log: LogStore;
  #slot: number;

  private constructor(log: LogStore) {
    this.#log = log;
    this.#slot = log.info().lastSlot;
  }

  static async start(shared: SharedFileLog, group = 'noise'): Promise<BackgroundGroup> {
    return new BackgroundGroup((await recoverGroup(shared, group)).log);
  }

  appendNext(): void {
    const slot = ++this.#slot;
    const length = slot % 7 === 0 ? 9 * KiB : slot % 300;
    const records = [vote(slot, 1, length), ...(slot % 5 === 0 ? [decidedRecord(slot - 1)] : [])];
    // Errors are ignored: the group under test observes a full or failing disk itself.
    this.#log.append([...records, { kind: 'decided-through', slot }], () => {});
    if (slot % 20 === 0) this.#log.truncate(slot - 10);
  }

  close(): Promise<void> {
    return this.#log.close();
  }
}

/** Wraps a log so that the other groups append before and after each of its appends. */
export function withBackgroundGroups(log: LogStore, others: readonly BackgroundGroup[]): LogStore {
  return {
    recover: (visit) => log.recover(visit),
    append(records, done) {
      for (const other of others) other.appendNext();
      log.append(records, done);
      for (const other of others) other.appendNext();
    },
    ...(log.probe && { probe: log.probe.bind(log) }),
    ...(log.ioProgress && { ioProgress: log.ioProgress.bind(log) }),
    read: (from, to, bytesMax) => log.read(from, to, bytesMax),
    truncate: (before) => log.truncate(before),
    changeStoreId: () => log.changeStoreId(),
    info: () => log.info(),
    close: () => log.close(),
  };
}
