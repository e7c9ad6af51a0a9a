/** A key-value store. */
import { ApplicationError, defineMachine } from '@rsl/node';
import { z } from 'zod';

export const store = defineMachine({
  module: import.meta.url,
  state: () => ({ values: new Map<string, string>() }),
  schemas: { put: z.strictObject({ key: z.string().min(1).max(100), value: z.string() }) },
  commands: {
    put({ values }, { key, value }) {
      values.set(key, value);
    },
  },
  queries: {
    get({ values }, key: string) {
      const value = values.get(key);
      if (value === undefined) throw new ApplicationError('not-found', `no key ${key}`);
      return value;
    },
  },
});
