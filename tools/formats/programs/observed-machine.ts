/** The machine of observed-fields.ts. Its store shows the records of its pending work. */
import { defineMachine, onDisk } from '@rsl/node';
import type { ItemsStore } from '../items-store.ts';
import { effects, timers, workCommands } from './work-definition.ts';

export const observedMachine = defineMachine({
  module: import.meta.url,
  state: onDisk<ItemsStore>(),
  effects,
  timers,
  commands: workCommands(({ items }: Pick<ItemsStore, 'items'>, text) => items.push(text)),
  queries: { items: ({ items }) => items },
});
