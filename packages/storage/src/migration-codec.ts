/** The JSON encoding of a `migration` record, which tracks a log's move to another store. */
import type { LogRecord, LogMigration } from '@rsl/core/protocol';
import { fieldsOf, isNatural, parseJson, parseVoteBounds } from './json-fields.ts';

const phases = ['incoming', 'outgoing', 'active', 'retired'] as const;

export const encodeMigration = (migration: LogMigration): Uint8Array =>
  Buffer.from(JSON.stringify(migration));

/** Returns undefined if `bytes` are malformed. */
export function decodeMigration(bytes: Uint8Array): LogRecord | undefined {
  const fields = fieldsOf(parseJson(bytes));
  const { commitFile, from, ownStore, store, to, position, positionOffset, startCount } = fields;
  const phase = phases.find((known) => known === fields['phase']);
  const lostTail = parseVoteBounds(fields['lostTail']);
  if (phase === undefined || !isText(commitFile) || !isText(from) || !isText(to)) return undefined;
  if (!isText(store) || !isText(ownStore)) return undefined;
  if (!isNatural(position) || !isNatural(startCount) || !isInteger(positionOffset))
    return undefined;
  if (lostTail === undefined && fields['lostTail'] !== undefined) return undefined;
  const counts = { position, startCount, positionOffset };
  const migration = { phase, commitFile, from, to, store, ownStore, ...counts };
  return { kind: 'migration', migration: lostTail ? { ...migration, lostTail } : migration };
}

const isText = (value: unknown): value is string => typeof value === 'string';
const isInteger = (value: unknown): value is number => Number.isSafeInteger(value);
