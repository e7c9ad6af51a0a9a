/**
 * Builds the objects through which callers use a machine, with one function per command or query.
 */
import {
  type CallOptions,
  InvalidOptionError,
  type ProposeOptions,
  type ReadLevel,
} from '@rsl/core';
import { callOptionNames, suggestName } from '@rsl/core/internal';
import { checkOptionNames, type OptionNames } from '@rsl/core/protocol';
import type { Invocation, QueryCallOptions, Watch } from './definition.ts';

export type Invoke = (
  call: Invocation,
  options?: QueryCallOptions & ProposeOptions,
) => Promise<unknown> | Watch<unknown>;

/** A function of kind `watch` reports its errors through the watch, and never returns a promise. */
type CallKind = 'call' | 'watch';

export const queryOptionNames: OptionNames<QueryCallOptions> = {
  ...callOptionNames,
  consistency: true,
};

/** Returns the consistency level of a query. Throws RSL_INVALID_OPTION if any option is invalid. */
export function consistencyOf(options: QueryCallOptions): ReadLevel {
  checkOptionNames(options, queryOptionNames);
  const { consistency = 'linearizable' } = options;
  if (consistency === 'linearizable' || consistency === 'local') return consistency;
  if (typeof consistency === 'string') {
    const advice = suggestName(consistency, ['linearizable', 'local', '{ atLeast: slot }']);
    throw new InvalidOptionError('consistency', `unknown level ${String(consistency)}; ${advice}`);
  }
  checkOptionNames(consistency, { atLeast: true }, 'consistency.');
  return consistency;
}

const functionFor =
  (name: string, invoke: Invoke, kind: CallKind) =>
  (args?: unknown, options?: CallOptions): ReturnType<Invoke> =>
    options === undefined || typeof options === 'object' || kind === 'watch'
      ? invoke({ name, args }, options)
      : Promise.reject(secondArgumentError(name, options));

function secondArgumentError(name: string, options: unknown): InvalidOptionError {
  const advice = `${name} takes one argument before its options, so pass all values in one object`;
  return new InvalidOptionError('options', `expected an object, got ${typeof options}; ${advice}`);
}

export const callsByName = (
  names: readonly string[],
  invoke: Invoke,
  kind: CallKind = 'call',
): object =>
  Object.freeze(Object.fromEntries(names.map((name) => [name, functionFor(name, invoke, kind)])));

/**
 * Returns a proxy that has a function for every name. Clients use it because they do not have the
 * machine's definition. The replica rejects unknown names.
 */
export function createCallProxy(invoke: Invoke, kind: CallKind = 'call'): object {
  return new Proxy(Object.freeze({}), {
    // `await` and `JSON.stringify` probe for `then` and `toJSON`, and must not send a command.
    get: (_, name) =>
      typeof name === 'symbol' || name === 'then' || name === 'toJSON'
        ? undefined
        : functionFor(name, invoke, kind),
  });
}
