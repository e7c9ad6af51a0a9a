/** A machine with a `Map` of rows, and two later releases of it. */
import { defineMachine } from '@rsl/machine';
import { convertToCents, tableDefinition } from './rows.ts';

export const table = defineMachine({ module: import.meta.url, ...tableDefinition });

export const redeployedTable = defineMachine({
  module: import.meta.url,
  ...tableDefinition,
  freesMemory: ['add'],
});

export const migratedTable = defineMachine({
  module: import.meta.url,
  ...tableDefinition,
  migrate: { 2: convertToCents },
});
