/** Turns the paths that a slot has changed into the rows to delete and to write. */
import type { History, StatePath } from '@rsl/node';

export interface Row {
  /** A top-level field of the state. */
  readonly field: string;
  /** The key or index in that field, as JSON. Empty if the field is no collection. */
  readonly key: string;
  /** As JSON, or null if the row is deleted. */
  readonly value: string | null;
}

export interface RowChanges {
  /** The fields whose old rows must be deleted first. */
  readonly cleared: 'all' | readonly string[];
  readonly rows: readonly Row[];
}

/** `state` must be at the slot that has changed `paths`. */
export function changesOf(
  state: Pick<History, 'get' | 'has'>,
  paths: readonly StatePath[],
): RowChanges {
  if (paths.some((path) => path.length === 0)) {
    const fields = entriesOf(state.get([])) ?? [];
    return { cleared: 'all', rows: fields.flatMap(([field, value]) => rowsOf(field, value)) };
  }
  const replaced = new Set(paths.filter((path) => path.length === 1).map(([field]) => field));
  const rows = new Map<string, Row>();
  for (const [field, key] of paths) {
    const id = toJson([field, key]);
    if (replaced.has(field) || rows.has(id)) continue;
    const value = state.has([field, key]) ? toJson(state.get([field, key])) : null;
    rows.set(id, { field: String(field), key: toJson(key), value });
  }
  const remaining = [...replaced].filter((field) => state.has([field]));
  return {
    cleared: [...replaced].map(String),
    rows: [...rows.values(), ...remaining.flatMap((field) => rowsOf(field, state.get([field])))],
  };
}

function rowsOf(name: unknown, value: unknown): Row[] {
  const field = String(name);
  const rows = entriesOf(value)?.map(([key, item]) => ({
    field,
    key: toJson(key),
    value: toJson(item),
  }));
  return rows ?? [{ field, key: '', value: toJson(value) }];
}

/** Returns undefined unless `value` is a map, a set, an array or a plain object. */
function entriesOf(value: unknown): [unknown, unknown][] | undefined {
  if (value instanceof Map || value instanceof Set) return [...value.entries()];
  if (Array.isArray(value)) return value.flatMap((item, i): [number, unknown][] => [[i, item]]);
  const isPlain = Object.prototype.toString.call(value) === '[object Object]';
  return isPlain ? Object.entries(value as object) : undefined;
}

const toJson = (value: unknown): string =>
  JSON.stringify(value ?? null, (_, item: unknown) => {
    if (item instanceof Map || item instanceof Set) return [...item];
    return typeof item === 'bigint' ? String(item) : item;
  });
