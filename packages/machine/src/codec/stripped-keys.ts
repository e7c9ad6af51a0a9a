/**
 * Finds the keys of an argument that a schema *strips*: its output lacks them, and is the same
 * without them. A key that the schema renames, or only checks, is thus not stripped.
 */
import { isDeepStrictEqual } from 'node:util';
import { InvalidArgumentError } from '@rsl/core';
import { isObject, propertyPath } from '../values/contents.ts';
import { copyValue } from '../values/value-codec.ts';

/** Returns a schema's output, or throws RSL_INVALID_ARGUMENT. It may change `args`. */
type Validate = (args: unknown) => unknown;

/** A property, an element or an entry, at any depth of an argument. */
interface Key {
  readonly parent: object;
  readonly name: unknown;
  readonly value: unknown;
  /** Has no indexes, as in `args.lines[].quantity`. */
  readonly path: string;
}

/** Keys that are left out of the argument together. The first one names the group. */
type KeyGroup = [Key, ...Key[]];

const nameLengthMax = 64;
const pathLengthMax = 200;

/** One schema's result for one argument. Never changes the argument. */
export class SchemaResult {
  readonly #validate: Validate;
  readonly #args: unknown;
  readonly #output: unknown;
  /** The keys that the argument has, and the output lacks. */
  readonly #missing: Key[] = [];

  constructor(validate: Validate, args: unknown, output: unknown) {
    this.#validate = validate;
    this.#args = args;
    this.#output = output;
    this.#findMissing(args, output, 'args');
  }

  /** Returns the paths of the stripped keys. Runs the schema up to twice for each of `triesMax`. */
  findStripped(triesMax: number): string[] {
    const groups = groupByPath(this.#missing, triesMax);
    return groups.filter((group) => !this.#dependsOn(group)).map(pathOf);
  }

  /**
   * Returns the path of a key that this schema strips, and that `validate` keeps or uses. Throws
   * RSL_INVALID_ARGUMENT if `validate` rejects the argument, and checks a stripped key.
   */
  findStrippedButUsedBy(validate: Validate, triesMax: number): string | undefined {
    if (this.#missing.length === 0) return undefined;
    const output = outputOrRejection(validate, copyArgument(this.#args));
    const findAmong = (keys: Key[], isUsed: (group: KeyGroup) => boolean = () => true) =>
      groupByPath(keys, triesMax).find((group) => isUsed(group) && !this.#dependsOn(group));
    if (output instanceof InvalidArgumentError) {
      const paths = output.issues.flatMap(({ path }) =>
        path.map((_, i) => ['args', ...path.slice(0, i + 1).map(stepOf)].join('')),
      );
      const rejected = new Set(paths);
      if (findAmong(this.#missing.filter(({ path }) => rejected.has(path)))) throw output;
      // There is no output to look at, but a bad value changes the issues only for a known key.
      const isChecked = (group: KeyGroup): boolean => {
        const spoiled = copyArgument(this.#args, namesByParent(group), Number.NaN);
        const other = outputOrRejection(validate, spoiled);
        return !(
          other instanceof InvalidArgumentError && isDeepStrictEqual(other.issues, output.issues)
        );
      };
      if (findAmong(this.#missing, isChecked)) throw output;
      return undefined;
    }
    if (isDeepStrictEqual(output, this.#output)) return undefined;
    const other = new SchemaResult(validate, this.#args, output);
    // A transform can move more keys than there are tries, so start with the values that are gone.
    const values = valuesIn(this.#output);
    const rankOf = ({ value }: Key): number => (isObject(value) ? 2 : values.has(value) ? 1 : 0);
    this.#missing.sort((a, b) => rankOf(a) - rankOf(b));
    const missingThere = namesByParent(other.#missing);
    const kept = this.#missing.filter(({ name, parent }) => !missingThere.get(parent)?.has(name));
    const found = findAmong(kept) ?? findAmong(this.#missing, (group) => other.#dependsOn(group));
    return found && pathOf(found);
  }

  #findMissing(parent: unknown, output: unknown, parentPath: string): void {
    if (!isObject(parent) || parent === output) return;
    const outputs = childrenOf(output);
    for (const [name, child] of childrenOf(parent)) {
      const isMissing = child !== undefined && !outputs.has(name);
      if (!isMissing && !isObject(child)) continue;
      const path = parentPath.length < pathLengthMax ? parentPath + stepOf(name) : parentPath;
      if (isMissing) this.#missing.push({ parent, name, value: child, path });
      // The schema may have renamed the child, and stripped one of the child's own keys.
      this.#findMissing(child, outputs.get(name), path);
    }
  }

  #dependsOn(keys: KeyGroup): boolean {
    const reduced = copyArgument(this.#args, namesByParent(keys));
    const without = outputOrRejection(this.#validate, reduced);
    if (without instanceof InvalidArgumentError) return true;
    if (isDeepStrictEqual(this.#output, without)) return false;
    const repeated = outputOrRejection(this.#validate, copyArgument(this.#args));
    return differsInStablePart(this.#output, repeated, without);
  }
}

function outputOrRejection(validate: Validate, args: unknown): unknown {
  try {
    return validate(args);
  } catch (error) {
    if (error instanceof InvalidArgumentError) return error;
    throw error;
  }
}

/** Ignores what differs between `first` and `repeated`, since a schema may add a time or a UUID. */
function differsInStablePart(first: unknown, repeated: unknown, other: unknown): boolean {
  if (isDeepStrictEqual(first, repeated)) return !isDeepStrictEqual(first, other);
  const [firsts, repeats, others] = [childrenOf(first), childrenOf(repeated), childrenOf(other)];
  if (firsts.size !== others.size) return true;
  return [...firsts].some(([name, child]) =>
    differsInStablePart(child, repeats.get(name), others.get(name)),
  );
}

const noChildren: ReadonlyMap<unknown, unknown> = new Map();

function childrenOf(value: unknown): ReadonlyMap<unknown, unknown> {
  if (!isObject(value) || ArrayBuffer.isView(value)) return noChildren;
  if (value instanceof Map) return value;
  const isList = Array.isArray(value) || value instanceof Set;
  return new Map<unknown, unknown>(isList ? [...value].entries() : Object.entries(value));
}

function valuesIn(root: unknown): Set<unknown> {
  const values = new Set([root]);
  for (const value of values) for (const child of childrenOf(value).values()) values.add(child);
  return values;
}

/**
 * Leaves out `keys`, or gives them the value `replacement`. Unlike `copyValue`, this accepts the
 * class instances that a local caller may give a schema.
 */
export function copyArgument(
  value: unknown,
  keys?: Map<object, Set<unknown>>,
  replacement?: number,
): unknown {
  if (!isObject(value)) return value;
  if (value instanceof Date || value instanceof ArrayBuffer || ArrayBuffer.isView(value))
    return copyIfPlain(value);
  const children = childrenOf(value);
  const names = keys?.get(value);
  const entries = [...children]
    .filter(([name]) => replacement !== undefined || !names?.has(name))
    .map(
      ([name, child]) =>
        [name, names?.has(name) ? replacement : copyArgument(child, keys, replacement)] as const,
    );
  if (value instanceof Map)
    return new Map(entries.map(([key, child]) => [copyArgument(key), child]));
  if (value instanceof Set) return new Set(entries.map(([, child]) => child));
  if (Array.isArray(value)) return entries.map(([, child]) => child);
  const prototype = Reflect.getPrototypeOf(value);
  // An object such as a URL keeps its contents in private fields.
  if (children.size === 0 && prototype !== Object.prototype) return value;
  return Object.setPrototypeOf(Object.fromEntries(entries), prototype);
}

function copyIfPlain(value: object): unknown {
  try {
    return copyValue(value, 'args');
  } catch {
    return value;
  }
}

const stepOf = (name: unknown): string =>
  typeof name === 'string' ? propertyPath(name.slice(0, nameLengthMax)) : '[]';

const pathOf = ([{ path }, ...others]: KeyGroup): string =>
  others.every((key) => key.path.startsWith(path)) ? path : `${path} and other keys`;

/** The last group also takes all the keys for which no group is left. */
function groupByPath(keys: readonly Key[], groupsMax: number): KeyGroup[] {
  const groups = new Map<string, KeyGroup>();
  for (const key of keys) {
    const path = groups.has(key.path) || groups.size < groupsMax - 1 ? key.path : '';
    const group = groups.get(path);
    if (group === undefined) groups.set(path, [key]);
    else group.push(key);
  }
  return [...groups.values()];
}

function namesByParent(keys: readonly Key[]): Map<object, Set<unknown>> {
  const names = new Map<object, Set<unknown>>();
  for (const { name, parent } of keys)
    names.set(parent, (names.get(parent) ?? new Set()).add(name));
  return names;
}
