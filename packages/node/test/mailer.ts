/** A machine with an effect, for the tests of watches and effects on real nodes. */
import { defineMachine, effect } from '../src/index.ts';

export const mailer = defineMachine({
  state: () => ({ receipts: [] as string[] }),
  effects: { send: effect<string>() },
  commands: {
    send: (_, text: string, { effects }) => effects.send(text),
    confirm: ({ receipts }, receipt: string) => void receipts.push(receipt),
  },
  queries: { receipts: ({ receipts }) => receipts },
});
