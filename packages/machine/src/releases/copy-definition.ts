/**
 * Runs the functions of a release's copy under its guards. If the guards say that an evaluation of
 * the copy can no longer be trusted, the next call gets a new one, as it would after a restart.
 */
import type { AnyDefinition, Schema } from '../definition/definition.ts';
import { wrappedFunctions } from '../definition/handler-table.ts';
import { restoreBuiltIns } from '../guards/built-ins.ts';
import { forgetCaughtLimit, throwIfLimitCaught } from '../guards/caught-limits.ts';
import { CopyGuards } from '../patches/copy-guards.ts';
import {
  callRefusal,
  countRealUses,
  enterLocalCall,
  leaveLocalCall,
} from '../guards/determinism.ts';
import { runningCodeKind, withPatchedGlobals } from '../patches/global-patches.ts';
import { resetSteps } from '../guards/early-steps.ts';
import { setReflectionGuards } from '../guards/frozen-objects.ts';
import { findLimitError } from '../guards/runtime-limits.ts';
import { isTimeUp } from '../patches/time-limit.ts';
import { running, type ViewRules } from '../state/view-rules.ts';

interface Evaluation {
  readonly rules: ViewRules;
  readonly guards: CopyGuards;
  readonly definition: AnyDefinition;
}

type Method = (first?: unknown, second?: unknown, third?: unknown) => never;

/** The guards of the evaluation in which a query or a schema is running. */
let localGuards: CopyGuards | undefined;
/** For each definition of a copy, what gives its queries and schemas a usable evaluation. */
const evaluators = new WeakMap<AnyDefinition, () => Evaluation>();

/** Calls `evaluate` at once, and returns a definition that stays valid when it is called again. */
export function definitionOfCopy(
  evaluate: (guards: CopyGuards) => AnyDefinition,
  mapStack?: (error: unknown) => void,
  rules: ViewRules = 'copy',
): AnyDefinition {
  const create = (): Evaluation =>
    withPatchedGlobals('copy', () => {
      const guards = new CopyGuards();
      forgetCaughtLimit();
      const outer = running.rules;
      running.rules = rules;
      try {
        return { guards, rules, definition: evaluate(guards) };
      } finally {
        running.rules = outer;
      }
    });
  let forSlots = create();
  let forLocalCalls = forSlots;
  const replicated = (): Evaluation => {
    if (forSlots.guards.usableFor !== 'all') forSlots = create();
    return forSlots;
  };
  const local = (): Evaluation => {
    if (forLocalCalls.guards.usableFor === 'none') {
      replicated();
      forLocalCalls = forSlots;
    }
    return forLocalCalls;
  };
  const definition = delegateAll(replicated, (name, partOf, key) => {
    const call = delegate(local, partOf, key);
    const run = (first: unknown, second: unknown): never => {
      const { guards } = local();
      localGuards = guards;
      enterLocalCall(name);
      const uses = countRealUses();
      try {
        return call(first, second);
      } finally {
        // A package may keep what it has read, as luxon keeps the time of its first use.
        if (countRealUses() !== uses) guards.onLocalInput();
        if (isTimeUp()) guards.onAborted();
        throwIfRefused(endLocalCall(), mapStack);
      }
    };
    const method: Method = (first, second) => withPatchedGlobals('copy', () => run(first, second));
    wrappedFunctions.set(method, wrappedFunctions.get(call) ?? call);
    return method;
  });
  evaluators.set(definition, local);
  return definition;
}

/** Returns the call's refusal, which replaces whatever it has returned or thrown. */
function endLocalCall(): Error | undefined {
  setReflectionGuards(/* turnsOn */ false);
  restoreBuiltIns();
  const refusal = callRefusal();
  leaveLocalCall();
  localGuards = undefined;
  return refusal;
}

function throwIfRefused(refusal: Error | undefined, mapStack?: (error: unknown) => void): void {
  if (refusal === undefined) return;
  mapStack?.(refusal);
  throw refusal;
}

/**
 * Calls `run`, in which a timeout may end a query or a schema of one of the `definitions` without
 * running its `finally` blocks. Whatever must not be interrupted happens before: a new evaluation
 * of a copy, and patching the globals.
 */
export function runAndRecover(definitions: readonly AnyDefinition[], run: () => void): void {
  const evaluations = definitions.flatMap((definition) => evaluators.get(definition)?.() ?? []);
  if (evaluations.length === 0) return run();
  withPatchedGlobals('copy', () => {
    run();
    if (localGuards === undefined) return;
    localGuards.onAborted();
    endLocalCall();
  });
}

/** Like `delegate`, for a function that runs on one replica. `name` identifies it in errors. */
type DelegateLocal = (
  name: string,
  partOf: (definition: AnyDefinition) => unknown,
  key: string,
) => Method;

function delegateAll(replicated: () => Evaluation, local: DelegateLocal): AnyDefinition {
  const { definition } = replicated();
  const { commands, effects, migrate, queries, schemas, sessionEnded, state } = definition;
  const schemaOf = (name: string): Schema => ({
    '~standard': {
      validate: local(`the schema of ${name}`, (d) => d.schemas?.[name]?.['~standard'], 'validate'),
    },
  });
  return {
    ...definition,
    state: typeof state === 'function' ? delegate(replicated, (d) => d, 'state') : state,
    commands: mapTable(commands, (name) => delegate(replicated, (d) => d.commands, name)),
    migrate: mapTable(migrate, (version) => delegate(replicated, (d) => d.migrate, version)),
    ...(sessionEnded && { sessionEnded: delegate(replicated, (d) => d, 'sessionEnded') }),
    queries: mapTable(queries, (name) => local(name, (d) => d.queries, name)),
    schemas: mapTable(schemas, schemaOf),
    effects: mapTable(effects, (name, effect) =>
      effect.key
        ? { ...effect, key: local(`the key of ${name}`, (d) => d.effects?.[name], 'key') }
        : effect,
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
  current: () => Evaluation,
  partOf: (definition: AnyDefinition) => unknown,
  key: string,
): Method {
  const find = ({ definition, guards, rules }: Evaluation) => {
    const part = partOf(definition) as Record<string, Method>;
    // As without a copy, `this` in a migration is the definition.
    const self = part === definition.migrate ? definition : part;
    return { guards, rules, self, method: part[key] as Method };
  };
  let found = find(current());
  const withPatches: Method = (...args) => withPatchedGlobals('copy', () => call(...args));
  const call: Method = (first, second, third) => {
    // A slot patches the globals once for all of its commands.
    if (runningCodeKind() !== 'copy') return withPatches(first, second, third);
    if (found.guards !== current().guards) found = find(current());
    resetSteps(found.guards);
    forgetCaughtLimit();
    found.guards.beginCall?.();
    running.rules = found.rules;
    try {
      try {
        return found.method.call(found.self, first, second, third);
      } finally {
        throwIfLimitCaught();
      }
    } catch (error) {
      // A full stack also fails `finally` blocks. Other groups of a host share this evaluation.
      if (findLimitError(error) !== undefined) found.guards.onAborted();
      throw error;
    }
  };
  wrappedFunctions.set(call, found.method);
  return call;
}
