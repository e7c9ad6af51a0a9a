/**
 * Describes the fields of an initial state, for a group's manifest, and compares code with such a
 * description. A snapshot holds the state as the first `state()` and the migrations made it, so a
 * field that a later release merely adds to `state()` would be missing after a restart.
 *
 * A description maps the path of each field, such as `state.limits.daily`, to `Object` if the
 * field's own fields are listed too. Otherwise it maps the path to a type and a checksum.
 */
import { mixValue } from '../state/checksum.ts';
import { isObject, propertyPath } from '../values/contents.ts';
import { typeOf } from '../values/object-types.ts';
import { tags } from '../values/tokens.ts';

export type Fields = ReadonlyMap<string, string>;

/** How a state differs from a description in one field. */
export interface FieldChange {
  readonly kind: 'added' | 'removed' | 'type' | 'value';
  readonly path: string;
  readonly problem: string;
}

type PlainObject = Record<string, unknown>;

const root = 'state';
const listed = 'Object';
/** Bounds a description. Objects that do not fit are described by a checksum. */
const pathBytesMax = 6 * 1024;
const bytesPerFieldMax = 32;

function hasFields(value: unknown): value is PlainObject {
  const type = isObject(value) ? typeOf(value) : '';
  return typeof type !== 'string' && type.tag >= tags.object;
}

function summarize(value: unknown): string {
  const type = isObject(value) ? typeOf(value) : { name: value === null ? 'null' : typeof value };
  const name = typeof type === 'string' ? '' : type.name;
  return `${name || 'Object'} #${(mixValue(0, value) >>> 0).toString(36)}`;
}

const childrenOf = (path: string, object: PlainObject): [path: string, key: string][] =>
  Object.keys(object).map((key) => [path + propertyPath(key), key]);

export function describeFields(state: unknown): Fields {
  const fields = new Map<string, string>();
  const queue: [string, unknown][] = [[root, state]];
  const visited = new Set<unknown>();
  let bytes = 0;
  for (const [path, value] of queue) {
    const isNew = hasFields(value) && !visited.has(value);
    const children = isNew ? childrenOf(path, value) : [];
    let cost = 0;
    for (const [child] of children) cost += Buffer.byteLength(child) + bytesPerFieldMax;
    // Paths shorten long keys, so they can be ambiguous.
    const isAmbiguous = new Set(children.map(([child]) => child)).size < children.length;
    if (!isNew || isAmbiguous || bytes + cost > pathBytesMax) {
      fields.set(path, summarize(value));
      continue;
    }
    visited.add(value);
    bytes += cost;
    fields.set(path, listed);
    for (const [child, key] of children) queue.push([child, value[key]]);
  }
  return fields;
}

/** Visits each field that both `state` and `fields` have, parents first. */
function* sharedFields(
  state: unknown,
  fields: Fields,
): Iterable<{ path: string; value: unknown; isListed: boolean }> {
  const queue: [string, unknown][] = [[root, state]];
  for (const [path, value] of queue) {
    const isListed = fields.get(path) === listed && hasFields(value);
    yield { path, value, isListed };
    if (!isListed) continue;
    for (const [child, key] of childrenOf(path, value))
      if (fields.has(child)) queue.push([child, value[key]]);
  }
}

/** Lists the differences between `state` and the state that `fields` describes. */
export function findChanges(state: unknown, fields: Fields): FieldChange[] {
  const changes: FieldChange[] = [];
  const found = new Set<string>();
  for (const { isListed, path, value } of sharedFields(state, fields)) {
    found.add(path);
    if (isListed) {
      for (const [child] of childrenOf(path, value as PlainObject))
        if (!fields.has(child)) changes.push({ kind: 'added', path: child, problem: 'is new' });
      continue;
    }
    const [before, after] = [fields.get(path) ?? '', summarize(value)];
    if (before === after) continue;
    const [from, to] = [before, after].map((text) => text.split(' #')[0]);
    const problem = from === to ? 'has another value' : `has changed from ${from} to ${to}`;
    changes.push({ kind: from === to ? 'value' : 'type', path, problem });
  }
  for (const path of fields.keys())
    if (!found.has(path)) changes.push({ kind: 'removed', path, problem: 'is missing' });
  return changes;
}

/**
 * Deletes the `added` fields from an initial state, and puts the others in the order of `fields`.
 * The result is the state that the group started from, whichever release created `state`.
 */
export function conformFields(state: unknown, fields: Fields, added: readonly FieldChange[]): void {
  const ranks = new Map([...fields.keys()].map((path, rank) => [path, rank]));
  // A migration may derive a key from its context, so the description may not have that key.
  const rankOf = ([path]: [string, string]): number => ranks.get(path) ?? ranks.size;
  for (const { isListed, path, value } of sharedFields(state, fields)) {
    if (!isListed) continue;
    const object = value as PlainObject;
    const children = childrenOf(path, object);
    const kept = children
      .filter(([child]) => !added.some((field) => field.path === child))
      .sort((a, b) => rankOf(a) - rankOf(b));
    if (children.every((child, i) => child === kept[i])) continue;
    const descriptors = Object.getOwnPropertyDescriptors(object);
    for (const [, key] of children) Reflect.deleteProperty(object, key);
    for (const [, key] of kept) Reflect.defineProperty(object, key, descriptors[key] ?? {});
  }
}
