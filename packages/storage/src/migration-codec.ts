/** The JSON encoding of a `migration` record, which tracks a log's move to another store. */
import type { LogRecord, LogMigration } from '@rsl/core/protocol';

export const encodeMigration = (migration: LogMigration): Uint8Array =>
  Buffer.from(JSON.stringify(migration));

/** Returns undefined if `bytes` are malformed. */
export function decodeMigration(bytes: Uint8Array): LogRecord | undefined {
  try {
    const migration = JSON.parse(new TextDecoder().decode(bytes)) as LogMigration;
    const { commitFile, from, ownStore, phase, store, to } = migration;
    const { position, positionOffset, startCount } = migration;
    const isValid =
      ['incoming', 'outgoing', 'active', 'retired'].includes(phase) &&
      [commitFile, from, to, store, ownStore].every((text) => typeof text === 'string') &&
      [position, positionOffset, startCount].every(Number.isSafeInteger);
    return isValid ? { kind: 'migration', migration } : undefined;
  } catch {
    return undefined;
  }
}
