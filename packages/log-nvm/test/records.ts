/** Builds contexts, records and logs. Does not import vitest, so child processes can use it. */
import { crc32 } from 'node:zlib';
import { type ResolvedOptions } from '../src/options.ts';
import { type Clock, defaultLimits, silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { LogRecord, LogStore, OpenContext } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import { nvmLog } from '../src/index.ts';

export const MiB = 1024 * 1024;

export const testOptions = { assumePmem: true, bytes: MiB };

export const openLog = (
  file: string,
  options: Partial<ResolvedOptions> = testOptions,
  context: OpenContext = createContext(),
): Promise<LogStore> =>
  nvmLog(file, withInternalOptions({ allowMemoryStorage: true, ...options })).open(context);

export const testClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  everyMs(periodMs, tick) {
    const timer = setInterval(tick, periodMs);
    return () => clearInterval(timer);
  },
  defer: (run) => void setImmediate(run),
};

export const createContext = (overrides: Partial<OpenContext> = {}): OpenContext => ({
  group: 'test',
  self: 1,
  limits: { ...defaultLimits, logReserveBytes: 64 * 1024 },
  clock: testClock,
  random: new SeededRandom(Math.floor(Math.random() * 2 ** 32)),
  logger: silentLogger,
  ...overrides,
});

export const append = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });

export function vote(slot: number, round = 1, length = 20): LogRecord {
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i += 1) bytes[i] = slot * 7 + round * 3 + i;
  const ballot = { configuration: 1, round, proposer: 2 };
  return { kind: 'vote', slot, vote: { ballot, value: { bytes, checksum: crc32(bytes) } } };
}

/** Copies the values of votes, which are valid only during the visit. */
export async function recoverRecords(log: LogStore): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  await log.recover((record) => {
    if (record.kind !== 'vote') {
      records.push(record);
      return;
    }
    const { ballot, value } = record.vote;
    const bytes = value.bytes.slice();
    records.push({ ...record, vote: { ballot, value: { ...value, bytes } } });
  });
  return records;
}
