/**
 * Finds a key that the schema of the group's release would drop from an argument, although the
 * replica's own release has a use for it. That happens during a deploy that adds a field to a call.
 */
import { isObject, propertyPath } from '../values/contents.ts';
import { copyValue } from '../values/value-codec.ts';

const nameLengthMax = 64;

/**
 * Returns the keys of `value`, at any depth, that `other` does not have in the same place. The
 * result maps the name of such a key to its path, which has no indexes: `args.lines[].quantity`.
 */
export function keysMissingFrom(other: unknown, value: unknown): Map<string, string> {
  const missing = new Map<string, string>();
  const visit = (parent: unknown, counterpart: unknown, parentPath: string): void => {
    if (!isObject(parent) || parent === counterpart) return;
    const counterparts = childrenOf(counterpart);
    for (const [name, child] of childrenOf(parent)) {
      const isNamed = typeof name === 'string';
      const path = parentPath + (isNamed ? propertyPath(name.slice(0, nameLengthMax)) : '[]');
      if (isNamed && child !== undefined && !counterparts.has(name)) missing.set(name, path);
      visit(child, counterparts.get(name), path);
    }
  };
  visit(value, other, 'args');
  return missing;
}

function childrenOf(value: unknown): ReadonlyMap<unknown, unknown> {
  if (!isObject(value) || ArrayBuffer.isView(value)) return new Map();
  if (value instanceof Map) return value;
  const isList = Array.isArray(value) || value instanceof Set;
  return new Map<unknown, unknown>(isList ? [...value].entries() : Object.entries(value));
}

/** Unlike `copyValue`, this accepts the class instances that a local caller may give a schema. */
export function copyArgument(value: unknown): unknown {
  if (!isObject(value)) return value;
  try {
    return copyValue(value, 'args');
  } catch {
    // Copy the parts instead.
  }
  const entries = [...childrenOf(value)].map(([key, child]) => [key, copyArgument(child)] as const);
  if (value instanceof Map) return new Map(entries);
  if (value instanceof Set) return new Set(entries.map(([, child]) => child));
  if (Array.isArray(value)) return entries.map(([, child]) => child);
  // An object such as a URL keeps its contents in private fields.
  if (entries.length === 0) return value;
  return Object.setPrototypeOf(Object.fromEntries(entries), Reflect.getPrototypeOf(value));
}
