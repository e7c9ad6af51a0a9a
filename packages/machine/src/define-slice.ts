/** `defineSlice`: a part of a machine's definition, which can have a file of its own. */
import { checkSlice } from './definition/check-definition.ts';
import type { CommandCalls, QueryCalls, SliceDefinition } from './definition/definition.ts';
import type { AfterError, Given, Slice } from './definition/inference.ts';
import type { OnDisk } from './definition/store.ts';

/**
 * Defines some of a machine's commands and queries, with their schemas, roles, timers and effects.
 * Pass the result to `defineMachine`, as in `slices: { orders }`. The name comes from Redux
 * Toolkit, but all slices share one state, and their handlers merge as in tRPC's `mergeRouters`.
 * Throws RSL_INVALID_OPTION if the definition is invalid. See docs/guide/slices.md.
 *
 * @typeParam S - The state. All type arguments are inferred; see `SliceDefinition`.
 * @param state - The machine's `state`. It only gives the handlers their type, and is not called.
 */
export function defineSlice<
  S,
  CN extends PropertyKey = never,
  QN extends PropertyKey = never,
  C = { [K in CN]: AfterError },
  Q = { [K in QN]: AfterError },
  V = Record<never, never>,
  E = Record<never, never>,
  T = Record<never, never>,
>(
  state: (() => S) | OnDisk<S>,
  definition: SliceDefinition<S, CN, QN, C, Q, V, E, T>,
): Given<Slice<S, CommandCalls<C, V>, QueryCalls<Q, V>, E, T>>;
export function defineSlice(state: unknown, definition: object): Slice {
  return Object.freeze({ kind: 'slice', definition: checkSlice(state, definition) });
}
