/** The first release of the suite's machine, which lists the IDs of its commands in order. */
import { defineMachine } from '@rsl/node';
import { commands, queries, state } from './ledger-parts.ts';

export const machine = defineMachine({ module: import.meta.url, state, commands, queries });
