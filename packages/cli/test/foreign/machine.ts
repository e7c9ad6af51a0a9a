/**
 * A machine without a module, which starts fast. Its release is named after the text of its
 * functions, so they are written in the way that the test runner's compiler prints them.
 */
import { defineMachine } from '@rsl/node';

export const machine = defineMachine({
  state: () => ({ total: 0 }),
  commands: { read: (state) => state.total },
});
