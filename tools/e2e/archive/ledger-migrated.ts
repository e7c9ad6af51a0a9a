/** A release whose migration succeeds. */
import { defineMachine } from '@rsl/node';
import { commands, type Ledger, queries, state } from './ledger-parts.ts';

export const machine = defineMachine({
  module: import.meta.url,
  state,
  commands,
  queries,
  migrate: { 2: (ledger: Ledger) => void (ledger.isMigrated = true) },
});
