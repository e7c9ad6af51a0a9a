/** An application's sources, and eleven ordinary edits that a developer makes to them in turn. */
import { withInternalOptions } from '@rsl/core/internal';
import type { Files } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished } from 'vitest';
import {
  connect,
  isRslError,
  type Machine,
  type RslClient,
  silentLogger,
} from '../../src/index.ts';

type Call = (args: unknown, options: typeof patiently) => Promise<unknown>;
export type PayingClient = RslClient<
  Machine<unknown, Record<'pay' | 'ping' | 'size', Call>, Record<'state', Call>>
>;

const machine = `
import { defineMachine } from '@rsl/node';
import { round } from './round.js';
const fee = 3;
const validate = (order) => ({ value: order });
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ receipts: new Map() }),
  schemas: { pay: { '~standard': { validate } } },
  commands: {
    pay(state, { cents, id }) {
      const receipt = { text: 'Thanks', total: round(cents - fee) };
      state.receipts.set(id, receipt);
      return receipt;
    },
    count: () => 'counted',
  },
  queries: { state: (state) => state },
});`;

export const firstSources: Files = { machine, round: 'export const round = Math.floor;' };

export interface Edit {
  readonly name: string;
  readonly sources: Files;
  /** Fails unless the edit has taken effect. `pay` pays 100.5 cents, with a tip of 10. */
  readonly check: (pay: () => Promise<unknown>, client: PayingClient) => Promise<unknown>;
}

const receipt =
  (expected: object): Edit['check'] =>
  (pay) =>
    expect(pay()).resolves.toMatchObject(expected);
const answer =
  (command: 'ping' | 'size', expected: string): Edit['check'] =>
  (_, { commands }) =>
    expect(commands[command](undefined, patiently)).resolves.toBe(expected);
const hasField: Edit['check'] = (_, { queries }) =>
  expect(queries.state(undefined, patiently)).resolves.toMatchObject({ refunds: [] });

export const edits: Edit[] = [];

function edit(name: string, check: Edit['check'], ...replacements: [string, string][]): void {
  const sources = { ...(edits.at(-1)?.sources ?? firstSources) };
  for (const [file, text] of Object.entries(sources))
    sources[file] = replacements.reduce((edited, pair) => edited.replace(...pair), text);
  edits.push({ name, sources, check });
}

edit('a constant', receipt({ total: 95 }), ['fee = 3', 'fee = 5']);
edit('a text', receipt({ text: 'Thank you' }), ['Thanks', 'Thank you']);
edit('a result', receipt({ currency: 'EUR' }), ['{ text:', "{ currency: 'EUR', text:"]);
edit('a schema', receipt({ total: 85 }), [
  '({ value: order })',
  `order.cents < 10
    ? { issues: [{ message: 'too little' }] }
    : { value: { ...order, cents: order.cents - 10 } }`,
]);
edit('a new command', answer('ping', 'pong'), ['count:', "ping: () => 'pong', count:"]);
edit('a renamed command', answer('size', 'counted'), ['count:', 'size:']);
edit(
  'an optional argument',
  receipt({ total: 95 }),
  ['{ cents, id }', '{ cents, id, tip = 0 }'],
  ['round(cents', 'round(tip + cents'],
);
edit('a new field', hasField, ['new Map()', 'new Map(), refunds: []']);
edit('a helper in another file', receipt({ total: 96 }), ['Math.floor', 'Math.ceil']);
edit('a fixed bug', receipt({ total: 106 }), ['cents - fee', 'cents + fee']);
edit('a revert', receipt({ total: 96 }), ['cents + fee', 'cents - fee']);

/** Calls `pay`, and remembers each acknowledged result. */
export class Payer {
  readonly client: PayingClient;
  readonly #receipts = new Map<number, unknown>();
  readonly #idsInDoubt: number[] = [];
  #callCount = 0;

  constructor(client: PayingClient) {
    this.client = client;
  }

  readonly pay = async (cents = 100.5): Promise<unknown> => {
    const id = (this.#callCount += 1);
    const call = this.client.commands.pay({ id, cents, tip: 10 }, patiently);
    const result = await call.catch((error: unknown) => {
      if (isRslError(error, 'RSL_OUTCOME_UNKNOWN')) this.#idsInDoubt.push(id);
      throw error;
    });
    this.#receipts.set(id, result);
    return result;
  };

  /** Expects the state to hold exactly the acknowledged results. Call it while no call is open. */
  async expectReceipts(client = this.client): Promise<void> {
    const state = await client.queries.state(undefined, patiently);
    const { receipts } = state as { receipts: Map<number, unknown> };
    for (const id of this.#idsInDoubt) receipts.delete(id);
    const sorted = (map: Map<number, unknown>) => [...map].sort(([a], [b]) => a - b);
    expect(sorted(receipts)).toEqual(sorted(this.#receipts));
  }
}

/** A client of a single address stays with that node, instead of moving to the leader. */
export function connectTo(...addresses: string[]): PayingClient {
  const quickRetries = withInternalOptions({ timings: { retryMsMax: 100 } });
  const place = addresses.length === 1 ? 'any' : 'leader';
  const client = connect({ addresses, connectTo: place, ...quickRetries, logger: silentLogger });
  onTestFinished(() => client.close());
  return client as unknown as PayingClient;
}
