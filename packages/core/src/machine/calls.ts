/** Presents the commands and queries of a machine as objects of functions. */
import type { CallOptions } from '../api.ts';
import type { QueryCallOptions } from './definition.ts';
import type { Invocation } from './machine-codec.ts';

export type Invoke = (
  call: Invocation,
  options?: QueryCallOptions & CallOptions,
) => Promise<unknown>;

const functionFor =
  (name: string, invoke: Invoke) =>
  (args?: unknown, options?: CallOptions): Promise<unknown> =>
    invoke({ name, args }, options);

export const callsByName = (names: readonly string[], invoke: Invoke): object =>
  Object.freeze(Object.fromEntries(names.map((name) => [name, functionFor(name, invoke)])));

/** For a client, which does not know the names. The replica rejects a name that does not exist. */
export function callsOfAnyName(invoke: Invoke): object {
  return new Proxy(Object.freeze({}), {
    // `await` and `JSON.stringify` probe for `then` and `toJSON`, and must not send a command.
    get: (_, name) =>
      typeof name === 'symbol' || name === 'then' || name === 'toJSON'
        ? undefined
        : functionFor(name, invoke),
  });
}
