/**
 * Runs the functions of a release's copy under its guards. If the guards say that an evaluation of
 * the copy can no longer be trusted, the next call gets a new one, as it would after a restart.
 */
import type { AnyDefinition, Schema } from '../definition/definition.ts';
import { wrappedFunctions } from '../definition/handler-table.ts';
import { CopyGuards } from '../guards/copy-guards.ts';
import { countRealUses } from '../guards/determinism.ts';
import { runningCodeKind, withPatchedGlobals } from '../guards/global-patches.ts';

interface Evaluation {
  readonly guards: CopyGuards;
  readonly definition: AnyDefinition;
}

type Method = (first?: unknown, second?: unknown, third?: unknown) => never;

/** Calls `evaluate` at once, and returns a definition that stays valid when it is called again. */
export function definitionOfCopy(evaluate: (guards: CopyGuards) => AnyDefinition): AnyDefinition {
  const create = (): Evaluation =>
    withPatchedGlobals('copy', () => {
      const guards = new CopyGuards();
      return { guards, definition: evaluate(guards) };
    });
  let forSlots = create();
  let forLocalCalls = forSlots;
  const replicated = (): AnyDefinition => {
    if (forSlots.guards.usableFor !== 'all') forSlots = create();
    return forSlots.definition;
  };
  const local = (): AnyDefinition => {
    if (forLocalCalls.guards.usableFor === 'none') {
      replicated();
      forLocalCalls = forSlots;
    }
    return forLocalCalls.definition;
  };
  return delegateAll(replicated, (partOf, key) => {
    const call = delegate(local, partOf, key);
    const method: Method = (first, second) => {
      const uses = countRealUses();
      try {
        return call(first, second);
      } finally {
        // A package may keep what it has read, as luxon keeps the time of its first use.
        if (countRealUses() !== uses) forLocalCalls.guards.usableFor = 'local';
      }
    };
    wrappedFunctions.set(method, wrappedFunctions.get(call) ?? call);
    return method;
  });
}

/** Like `delegate`, for a function that runs on one replica. */
type DelegateLocal = (partOf: (definition: AnyDefinition) => unknown, key: string) => Method;

function delegateAll(replicated: () => AnyDefinition, local: DelegateLocal): AnyDefinition {
  const definition = replicated();
  const { commands, effects, migrate, queries, schemas, sessionEnded, state } = definition;
  const schemaOf = (name: string): Schema => ({
    '~standard': { validate: local((d) => d.schemas?.[name]?.['~standard'], 'validate') },
  });
  return {
    ...definition,
    state: typeof state === 'function' ? delegate(replicated, (d) => d, 'state') : state,
    commands: mapTable(commands, (name) => delegate(replicated, (d) => d.commands, name)),
    migrate: mapTable(migrate, (version) => delegate(replicated, (d) => d.migrate, version)),
    ...(sessionEnded && { sessionEnded: delegate(replicated, (d) => d, 'sessionEnded') }),
    queries: mapTable(queries, (name) => local((d) => d.queries, name)),
    schemas: mapTable(schemas, schemaOf),
    effects: mapTable(effects, (name, effect) =>
      effect.key ? { ...effect, key: local((d) => d.effects?.[name], 'key') } : effect,
    ),
  };
}

const mapTable = <T, U>(
  table: Readonly<Record<string, T>> | undefined,
  map: (name: string, value: T) => U,
): Record<string, U> =>
  Object.fromEntries(Object.entries(table ?? {}).map(([name, value]) => [name, map(name, value)]));

/** Returns a function that calls the method `key` of a part of the `current` definition. */
function delegate(
  current: () => AnyDefinition,
  partOf: (definition: AnyDefinition) => unknown,
  key: string,
): Method {
  const find = (definition: AnyDefinition) => {
    const part = partOf(definition) as Record<string, Method>;
    // As without a copy, `this` in a migration is the definition.
    const self = part === definition.migrate ? definition : part;
    return { definition, self, method: part[key] as Method };
  };
  let found = find(current());
  const withPatches: Method = (...args) => withPatchedGlobals('copy', () => call(...args));
  const call: Method = (first, second, third) => {
    // A slot patches the globals once for all of its commands.
    if (runningCodeKind() !== 'copy') return withPatches(first, second, third);
    if (found.definition !== current()) found = find(current());
    return found.method.call(found.self, first, second, third);
  };
  wrappedFunctions.set(call, found.method);
  return call;
}
