/** A machine with a `Map` of rows and a schema, so that a copy of its module includes zod. */
import { defineMachine } from '@rsl/machine';
import { z } from 'zod';
import { tableDefinition } from './rows.ts';

export const zodTableUrl = import.meta.url;

export const zodTable = defineMachine({
  module: import.meta.url,
  ...tableDefinition,
  schemas: { add: z.number() },
});
