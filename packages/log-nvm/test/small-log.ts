/** Builds and opens small NVM logs, for tests of damage that a snapshot covers. */
import { emptyMembership, type LogRecord, type LogStore } from '@rsl/core/protocol';
import { layout } from '../src/layout.ts';
import { append, createContext, createTempFilePath, findValueOffset } from './fixture.ts';
import { openLog, testOptions } from './fixture.ts';

const member = { id: 1, store: '0000000000000001', role: 'voter', addresses: {} } as const;
const membership = { ...emptyMembership, group: 'ab'.repeat(16), number: 1, members: [member] };
export const configuration: LogRecord = { kind: 'configuration', membership };
export const lease: LogRecord = { kind: 'lease', leaseMs: 500 };
export const promise = (round: number): LogRecord => ({
  kind: 'promise',
  ballot: { configuration: 1, round, proposer: 2 },
});
export const corrupt = { code: 'RSL_LOG_CORRUPT' };

export const open = (file: string, snapshotSlot: number, moved = false): Promise<LogStore> => {
  const context = createContext({ findSnapshotSlot: async () => snapshotSlot });
  return openLog(file, { ...testOptions, moved }, context);
};

export async function createLog(records: readonly LogRecord[]): Promise<string> {
  const file = createTempFilePath();
  const log = await open(file, 0);
  await append(log, records);
  await log.close();
  return file;
}

export const headerOffset = (file: string, slot: number): number =>
  findValueOffset(file, slot) - layout.lineBytes;
