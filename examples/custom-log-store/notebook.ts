/** The machine whose commands fill the log. */
import { defineMachine } from '@rsl/machine';

export const notebook = defineMachine({
  module: import.meta.url,
  state: () => ({ notes: [] as string[] }),
  commands: { append: ({ notes }, note: string) => notes.push(note) },
});
