/** Merges a machine's slices into one definition, so that no other code has to know of slices. */
import { InvalidOptionError } from '@rsl/core';
import type { AnyDefinition, AnySliceDefinition } from './definition.ts';

/** The machine's own definition, or that of a slice. */
interface Part extends AnySliceDefinition {
  /** Names the part in errors. */
  readonly label: string;
}

type Table = Exclude<keyof AnySliceDefinition, 'freesMemory'>;

/** Throws RSL_INVALID_OPTION if an entry of `slices` is not a slice, or if two names clash. */
export function mergeSlices(own: AnyDefinition, slices: object): AnyDefinition {
  const parts: Part[] = [{ ...own, label: 'the machine' }, ...Object.entries(slices).map(partOf)];
  checkHandlerNames(parts);
  checkDeclarations(parts, 'effects');
  checkDeclarations(parts, 'timers');
  const merge = <K extends Table>(table: K) =>
    Object.fromEntries(parts.flatMap((part) => Object.entries(part[table] ?? {}))) as NonNullable<
      AnyDefinition[K]
    >;
  const timers = merge('timers');
  for (const part of parts) checkTimersOfCommands(part, timers);
  const merged = {
    ...own,
    schemas: merge('schemas'),
    commands: merge('commands'),
    queries: merge('queries'),
    effects: merge('effects'),
    timers,
    roles: merge('roles'),
    freesMemory: parts.flatMap(({ freesMemory = [] }) => freesMemory),
  };
  Reflect.deleteProperty(merged, 'slices');
  return merged;
}

function partOf([name, slice]: [string, unknown]): Part {
  const { definition, kind } = (slice ?? {}) as { kind?: unknown; definition?: AnySliceDefinition };
  if (kind === 'slice') return { ...definition, label: `the slice ${name}` };
  throw new InvalidOptionError(`slices.${name}`, 'expected the result of defineSlice');
}

/** A command and a query clash too, because a schema or a role would apply to both of them. */
function checkHandlerNames(parts: readonly Part[]): void {
  const owners = new Map<string, Part>();
  for (const part of parts)
    for (const table of ['commands', 'queries'] as const)
      for (const name of Object.keys(part[table] ?? {})) {
        const owner = owners.get(name) ?? part;
        owners.set(name, owner);
        if (owner === part) continue;
        const problem = `both ${owner.label} and ${part.label} have a handler of this name`;
        throw new InvalidOptionError(`${table}.${name}`, `${problem}; rename one of them`);
      }
}

/** Parts may share a declaration. Two declarations could differ in their types or options. */
function checkDeclarations(parts: readonly Part[], table: 'effects' | 'timers'): void {
  const owners = new Map<string, Part>();
  for (const part of parts)
    for (const [name, declaration] of Object.entries(part[table] ?? {})) {
      const owner = owners.get(name) ?? part;
      owners.set(name, owner);
      if (owner[table]?.[name] === declaration) continue;
      throw new InvalidOptionError(
        `${table}.${name}`,
        `both ${owner.label} and ${part.label} declare this name. Rename one of them, or ` +
          'declare it once in a file that both import',
      );
    }
}

/** The compiler checks a handler against a timer's argument only if its part lists the timer. */
function checkTimersOfCommands({ commands = {}, label, timers = {} }: Part, all: object): void {
  for (const name of Object.keys(commands)) {
    if (!Object.hasOwn(all, name) || Object.hasOwn(timers, name)) continue;
    throw new InvalidOptionError(
      `timers.${name}`,
      `${label} has the command that this timer runs; add the same timer to its \`timers\``,
    );
  }
}
