/** The release before `valuesMachine`. A test can replay its slots only with the stored copy. */
import { defineMachine } from '@rsl/node';

export const firstRelease = defineMachine({
  module: import.meta.url,
  state: () => ({ sum: 0, stamp: 0 }),
  commands: {
    addTwice(state, amount: number) {
      state.stamp = Date.now() + Math.random();
      return (state.sum += 2 * amount);
    },
  },
});
