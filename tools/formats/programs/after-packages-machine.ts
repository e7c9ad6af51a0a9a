/** The release after `packagesMachine`. It has neither that machine's command nor its packages. */
import { defineMachine } from '@rsl/node';

export const afterPackagesMachine = defineMachine({
  module: import.meta.url,
  state: () => ({ orders: [] as object[] }),
  commands: { count: ({ orders }) => orders.length },
  queries: { orders: ({ orders }) => orders },
});
