/** Finds the handler of a command or query, either by name or directly from the encoded call. */
import { InvalidOptionError, type Role, RslError } from '@rsl/core';
import { suggestName } from '@rsl/core/internal';
import { firstTokenAt } from '../values/tokens.ts';
import { queryOptionNames } from './calls.ts';
import type { AnyDefinition, CommandContext, Schema } from './definition.ts';

/**
 * The maximum length of a handler's name. Keep it below 256: `findEncoded` reads one length byte.
 */
export const nameBytesMax = 64;

export interface Handler {
  readonly kind: 'command' | 'query';
  readonly name: string;
  readonly nameBytes: Uint8Array;
  readonly run: (state: unknown, args: unknown, context: CommandContext) => unknown;
  readonly schema: Schema | undefined;
  /** These identify the handler and its schema in errors. */
  readonly label: string;
  readonly schemaLabel: string;
  /** The role that a remote client needs, if the definition names one. */
  readonly role: Role | undefined;
  /** True if no remote client may call the handler. */
  readonly isInternal: boolean;
  readonly freesMemory: boolean;
  /** True if the handler is known not to read its argument. */
  readonly ignoresArgument: boolean;
  /** True if the handler is known not to read its context. */
  readonly ignoresContext: boolean;
  /** The last slot in which the command ran. */
  lastSlot: number;
}

/** Maps a function that only passes its arguments on to the application's function. */
export const wrappedFunctions = new WeakMap<object, object>();

/**
 * Returns the number of parameters that a function can read, or Infinity if its source does not
 * make that obvious. `run.length` is not enough, because it omits rest and default parameters.
 */
function parameterCountOf(run: Handler['run']): number {
  const source = Function.prototype.toString.call(wrappedFunctions.get(run) ?? run);
  if (/\b(?:arguments|eval)\b|\[native code]/.test(source)) return Infinity;
  if (/^[\w$]+\s*=>/.test(source)) return 1;
  // Match only parameter lists that consist of plain names and flat `{ a, b }` patterns.
  const [, list] = /^[\w$\s]*\(((?:[\w$\s,]|\{[\w$\s,:]*})*)\)/.exec(source) ?? [];
  return list === undefined ? Infinity : (list.match(/\{.*?}|[\w$]+/gs) ?? []).length;
}

/** Throws RSL_INVALID_OPTION if the caller passed call options where the argument belongs. */
export function checkArgument({ ignoresArgument, name }: Handler, args: unknown): void {
  if (!ignoresArgument || typeof args !== 'object' || args === null) return;
  const option = Object.keys(queryOptionNames).find((key) => Object.hasOwn(args, key));
  if (option === undefined) return;
  const reason = `pass options as the second argument: ${name}(undefined, { ${option} })`;
  throw new InvalidOptionError(option, reason);
}

/** By the kind of a call whose name belongs to a handler of the other kind. */
const otherKindAdvice = {
  command: (name: string) => `it is a query, so use queries.${name}() or \`rsl query ${name}\``,
  query: (name: string) => `it is a command, so use commands.${name}() or \`rsl call ${name}\``,
};

export class HandlerTable {
  readonly #kind: 'command' | 'query';
  /** The names of the queries in a table of commands, and the reverse. */
  readonly #otherNames: readonly string[];
  readonly #byName = new Map<string, Handler>();
  readonly #byNameLength: Handler[][] = Array.from({ length: nameBytesMax + 1 }, () => []);
  #lastName: string | undefined;
  #lastHandler: Handler | undefined;

  constructor(definition: AnyDefinition, kind: 'command' | 'query') {
    this.#kind = kind;
    const { commands, queries = {} } = definition;
    const [handlers, others] = kind === 'command' ? [commands, queries] : [queries, commands];
    this.#otherNames = Object.keys(others);
    const schemas = new Map(Object.entries(definition.schemas ?? {}));
    const roles = new Map(Object.entries(definition.roles ?? {}));
    for (const [name, run] of Object.entries<Handler['run']>(handlers)) {
      const parameterCount = parameterCountOf(run);
      const role = roles.get(name);
      const handler: Handler = {
        kind,
        name,
        nameBytes: Buffer.from(name),
        run: run.bind(handlers), // So that one handler can call another through `this`.
        schema: schemas.get(name),
        label: `the ${kind} ${name}`,
        schemaLabel: `the schema of ${name}`,
        role: role === 'internal' ? undefined : role,
        isInternal: role === 'internal',
        freesMemory: definition.freesMemory?.includes(name) === true,
        ignoresArgument: !schemas.has(name) && parameterCount <= 1,
        ignoresContext: parameterCount <= 2,
        lastSlot: 0,
      };
      this.#byName.set(name, handler);
      this.#byNameLength[handler.nameBytes.length]?.push(handler);
    }
  }

  get names(): string[] {
    return [...this.#byName.keys()];
  }

  find(name: string): Handler | undefined {
    // Consecutive calls often have the same name, and comparing it is faster than a map lookup.
    if (name !== this.#lastName) this.#lastHandler = this.#byName.get(name);
    this.#lastName = name;
    return this.#lastHandler;
  }

  /**
   * Returns the handler for `name`. An unknown name may belong to a later release, so
   * it causes RSL_VERSION_NOT_ACTIVE.
   */
  get(name: string): Handler {
    const handler = this.find(name);
    if (handler !== undefined) return handler;
    const problem = `the group's release has no ${this.#kind} named ${name.slice(0, nameBytesMax)}`;
    const advice = this.#otherNames.includes(name)
      ? `; ${otherKindAdvice[this.#kind](name)}`
      : ` (${suggestName(name, this.names)}). If it is new, retry after the deploy`;
    throw new RslError('RSL_VERSION_NOT_ACTIVE', problem + advice);
  }

  /** Finds the handler of the encoded call in [start, end). Throws if the call has no name. */
  findEncoded(bytes: Uint8Array, start: number, end: number): Handler | undefined {
    // A call is encoded as an array whose first element is the name.
    const position = firstTokenAt(bytes, start);
    const type = bytes[position] ?? 0;
    // The name is a MessagePack fixstr (0xa0 + length) or str8 (0xd9, then a length byte).
    const isShort = type >= 0xa0 && type < 0xc0;
    const from = position + (isShort ? 1 : 2);
    const length = isShort ? type - 0xa0 : (bytes[position + 1] ?? 0);
    if ((!isShort && type !== 0xd9) || from + length > end) throw new Error('the call has no name');
    for (const handler of this.#byNameLength[length] ?? []) {
      let i = 0;
      while (i < length && handler.nameBytes[i] === bytes[from + i]) i += 1;
      if (i === length) return handler;
    }
    return undefined;
  }
}
