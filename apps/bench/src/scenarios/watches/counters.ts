/** The state machine of `bench watches`. */
import { defineMachine } from '@rsl/machine';

/** `view` has no effect, except that it makes the queries of one counter differ. */
interface Query {
  readonly counter: number;
  readonly view: number;
}

export const machine = defineMachine({
  module: import.meta.url,
  state: () => new Map<number, number>(),
  commands: {
    increment(values, counter: number) {
      const value = (values.get(counter) ?? 0) + 1;
      values.set(counter, value);
      return value;
    },
  },
  queries: { value: (values, { counter }: Query) => values.get(counter) ?? 0 },
});
