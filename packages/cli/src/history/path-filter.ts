/** Implements `--path`: keeps the calls that have changed the value at one path of the state. */
import { isDeepStrictEqual } from 'node:util';
import { InvalidOptionError } from '@rsl/core';
import { type ChangeRecorder, tooLarge } from '@rsl/machine/internal';
import type { HistoryCall, StatePath } from '@rsl/node';
import { InvalidArgumentError } from 'commander';

/** A larger value is shown only at the end. */
const shownItemsMax = 200;

/** A call that has changed the path, and the value that it has left there, if that is small. */
export type MatchedCall = HistoryCall & { readonly value?: unknown };

/** Returns the keys as texts, each of which matches any key that reads the same. */
export function parsePath(text: string): readonly string[] {
  if (!text.startsWith('[') && text !== '') return text.split('.');
  try {
    const keys = JSON.parse(text) as unknown[];
    if (keys.every((key) => Object(key) !== key)) return keys.map(String);
  } catch {
    // The error below has the advice.
  }
  const examples = `tenants.42, or '["users","ann@example.com"]' if a key has a dot`;
  throw new InvalidArgumentError(`Expected a path such as ${examples}.`);
}

function overlaps(path: StatePath, texts: readonly string[]): boolean {
  for (let i = Math.min(path.length, texts.length) - 1; i >= 0; i -= 1)
    if (String(path[i]) !== texts[i]) return false;
  return true;
}

export function createPathFilter(
  texts: readonly string[],
  changes: ChangeRecorder | undefined,
): (call: HistoryCall) => MatchedCall | undefined {
  if (changes === undefined)
    throw new InvalidOptionError('--path', 'a state on disk has no paths; omit the flag');
  // A map may have both 42 and "42".
  const copyValues = (itemsMax?: number): unknown[] =>
    changes.find(texts).map((path) => changes.copy(path, itemsMax));
  /** Undefined once a large value has changed, because copying it each time would be slow. */
  let previous: unknown[] | undefined = copyValues();
  let isLarge = false;
  return (call) => {
    const matches = call.changed.filter((path) => overlaps(path, texts));
    if (matches.length === 0) return undefined;
    // A call that has replaced an ancestor, or spliced its array, may have changed only neighbors.
    if (matches.every(({ length }) => length < texts.length)) {
      const before = call.kind === 'snapshot' ? [] : previous;
      previous = copyValues();
      if (isDeepStrictEqual(before, previous)) return undefined;
    } else previous = undefined;
    isLarge &&= matches.every(({ length }) => length > texts.length);
    const values: unknown[] = isLarge ? [tooLarge] : copyValues(shownItemsMax);
    isLarge = values.includes(tooLarge);
    if (!isLarge) previous = values;
    return isLarge || values.length !== 1 ? call : { ...call, value: values[0] };
  };
}
