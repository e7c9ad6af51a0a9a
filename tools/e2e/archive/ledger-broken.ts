/** A release whose migration fails. */
import { defineMachine } from '@rsl/node';
import { commands, queries, state } from './ledger-parts.ts';

function fail(): void {
  throw new Error('this migration is meant to fail');
}

export const machine = defineMachine({
  module: import.meta.url,
  state,
  commands,
  queries,
  migrate: { 2: fail },
});
