// A machine whose command blocks the thread for a number of milliseconds.
import { defineMachine } from '@rsl/node';

export const blocker = defineMachine({
  module: import.meta.url,
  state: () => ({}),
  commands: { block: (_, ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms) },
});
