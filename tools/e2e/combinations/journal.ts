/** The machine that every combination runs. */
import { defineMachine } from '@rsl/machine';

export const journal = defineMachine({
  module: import.meta.url,
  state: () => ({ entries: [] as string[] }),
  commands: { append: ({ entries }, entry: string) => entries.push(entry) },
  queries: { entries: ({ entries }) => [...entries] },
});
