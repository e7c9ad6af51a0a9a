/** Checks for the JSON that logs store. A valid checksum does not make its content well formed. */
import type { StoreId } from '@rsl/core';
import type { VoteBounds } from '@rsl/core/protocol';

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Returns undefined unless `bytes` are JSON in UTF-8. */
export function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decoder.decode(bytes));
  } catch {
    return undefined;
  }
}

/** Returns `value` if it is an object, and otherwise an object without fields. */
export const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};

export const isNatural = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;

export const isStoreId = (value: unknown): value is StoreId =>
  typeof value === 'string' && /^[0-9a-f]{16}$/.test(value);

/** Returns undefined if `value` is malformed, or if its ballot would not fit a record header. */
export function parseVoteBounds(value: unknown): VoteBounds | undefined {
  const { through, ballot } = fieldsOf(value);
  const { configuration, round, proposer } = fieldsOf(ballot);
  if (!isNatural(through) || !isUint(configuration, 32) || !isUint(round, 32)) return undefined;
  return isUint(proposer, 16) ? { through, ballot: { configuration, round, proposer } } : undefined;
}

const isUint = (value: unknown, bits: number): value is number =>
  isNatural(value) && value < 2 ** bits;
