// The machine has a file of its own, because each member keeps a copy of this file.
import { defineMachine } from '@rsl/machine';

export const counter = defineMachine({
  module: import.meta.url,
  state: () => ({ total: 0 }),
  commands: { add: (state, amount) => (state.total += amount) },
  queries: { total: (state) => state.total },
});
