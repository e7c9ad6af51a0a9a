/** The machine of work-fixture.ts whose state is in memory. */
import { defineMachine, effect } from '@rsl/node';
import { effects, timers, workCommands } from './work-definition.ts';

/** The release before `memoryMachine`, which lacks its effect and so sets it aside. */
export const firstMemoryMachine = defineMachine({
  module: import.meta.url,
  state: () => ({ notes: [] as string[], sum: 0 }),
  effects: { retired: effect<string>() },
  commands: { begin: (_, text: string, context) => context.effects.retired(text) },
});

export const memoryMachine = defineMachine({
  module: import.meta.url,
  state: () => ({ notes: [] as string[], sum: 0 }),
  effects,
  timers,
  commands: {
    ...workCommands(({ notes }: { notes: string[] }, text) => notes.push(text)),
    add: (state, { amount }: { amount: number }) => (state.sum += amount),
  },
  queries: { describe: ({ notes, sum }) => ({ notes, sum }) },
});
