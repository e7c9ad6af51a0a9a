/** The callers that generate the load of `rsl-bench --api typed`. */
import type { Commands, Queries } from '@rsl/machine';
import type { Measurement } from '../workload.ts';
import { type Callers, measureCallers, optionsFactory, type OptionsKind } from './callers.ts';
import type { ledger } from './machines/ledger.ts';

/** The ledger's API, as provided by a node or a remote client. */
export interface LedgerCalls {
  readonly commands: Commands<typeof ledger>;
  readonly queries: Queries<typeof ledger>;
}

const depositMax = 997;

interface Account {
  readonly calls: LedgerCalls;
  readonly id: string;
  /** The sum of the deposits that were sent. */
  balance: number;
}

/** Runs concurrent callers. Each uses a separate account, so it can predict every result. */
export class LedgerCallers implements Callers {
  readonly #accounts: readonly Account[];

  /** Spreads `count` callers evenly over `targets`. */
  constructor(targets: readonly LedgerCalls[], idPrefix: string, count: number) {
    this.#accounts = Array.from({ length: count }, (_, i) => ({
      calls: targets[i % targets.length] as LedgerCalls,
      id: idPrefix + i,
      balance: 0,
    }));
  }

  /** The expected entries in the state machine's `balances` for these callers' accounts. */
  get balances(): [string, number][] {
    return this.#accounts.flatMap(({ id, balance }) => (balance === 0 ? [] : [[id, balance]]));
  }

  measureWrites(
    ms: number,
    options: OptionsKind = 'none',
    perSecond?: number,
  ): Promise<Measurement> {
    const createOptions = optionsFactory(options, this.#accounts.length);
    return this.#measure(ms, perSecond, (account) => {
      const amount = 1 + (account.balance % depositMax); // An arbitrary, varying amount.
      account.balance += amount;
      return account.calls.commands.deposit({ id: account.id, amount }, createOptions());
    });
  }

  measureQueries(ms: number, perSecond?: number): Promise<Measurement> {
    return this.#measure(ms, perSecond, ({ calls, id }) => calls.queries.balance(id));
  }

  #measure(
    ms: number,
    perSecond: number | undefined,
    call: (account: Account) => Promise<number>,
  ): Promise<Measurement> {
    return measureCallers(this.#accounts, ms, call, {
      perSecond,
      checkResult({ balance, id }, result) {
        if (result !== balance) throw new Error(`the balance of ${id} was not ${balance}`);
      },
    });
  }
}
