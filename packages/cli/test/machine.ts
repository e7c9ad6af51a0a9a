/** A machine that stores any value. */
import { defineMachine } from '@rsl/node';

export const box = defineMachine({
  module: import.meta.url,
  state: () => ({ value: undefined as unknown }),
  commands: {
    put(state, value: unknown) {
      state.value = value;
    },
  },
  queries: { get: ({ value }) => value },
});
