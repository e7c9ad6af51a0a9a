/** A release that includes one package, and leaves another external. */
import { defineMachine } from '@rsl/node';
import { parse } from 'yaml';
import { number, object, string } from 'zod/mini';

export const packagesMachine = defineMachine({
  module: import.meta.url,
  external: ['yaml'],
  state: () => ({ orders: [] as object[] }),
  commands: {
    order(state, text: string) {
      const { data } = object({ item: string(), count: number() }).safeParse(parse(text));
      return data === undefined ? 'invalid' : state.orders.push(data);
    },
  },
});
