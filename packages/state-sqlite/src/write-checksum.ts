/**
 * Adds a statement that has written to the checksum of its call. Replicas store and compare that
 * checksum, so the way in which it is computed must never change.
 */
import { mixLeaf, mixPrimitive } from '@rsl/machine/internal';

/** What is computed only once for a prepared statement. */
export interface StatementText {
  readonly checksum: number;
  /** The names of the parameters. Words in strings and comments may be among them. */
  readonly names: readonly string[];
}

const parameterName = /(?<=[:@#$])[\w$\x80-\uffff]+|(?<=\?)\d+/g;

export const analyzeText = (source: string): StatementText => ({
  checksum: mixPrimitive(0, source),
  names: [...new Set(source.match(parameterName))],
});

function mixParameter(hash: number, value: unknown): number {
  if (ArrayBuffer.isView(value)) return mixLeaf(hash, '', value);
  // Most integers are small, and a number is much faster to hash.
  const number = typeof value === 'bigint' ? Number(value) : undefined;
  return mixPrimitive(hash, Number.isSafeInteger(number) ? number : value);
}

export interface Write {
  readonly text: StatementText;
  /** As `bindParameters` returns them. */
  readonly values: readonly unknown[];
  readonly changedRows: number;
}

export function mixWrite(hash: number, write: Write): number {
  let mixed = mixPrimitive(mixPrimitive(hash, write.text.checksum), write.changedRows);
  for (const value of write.values) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value))
      mixed = mixParameter(mixed, value);
    else mixed = mixNamed(mixed, value, write.text.names);
  }
  return mixed;
}

/** Ignores the fields that the statement does not name. */
function mixNamed(hash: number, named: object, names: readonly string[]): number {
  let mixed = hash;
  for (const name of names) mixed = mixParameter(mixed, Reflect.get(named, name));
  return mixed;
}
