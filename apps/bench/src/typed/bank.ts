/** The callers that generate the load of `rsl-bench --api typed --load transfers`. */
import type { Commands, Queries } from '@rsl/machine';
import { randomBelow } from '../math.ts';
import type { Measurement } from '../workload.ts';
import {
  type Callers,
  measureCallers,
  optionsFactory,
  type OptionsKind,
  spreadCallers,
} from './callers.ts';
import { accountCount, accountsPerQuery, type bank, idOf } from './machines/bank.ts';

const amountMax = 997;

/** The bank's API, as provided by a node or a remote client. */
export interface BankCalls {
  readonly commands: Commands<typeof bank>;
  readonly queries: Queries<typeof bank>;
}

/** Reads the balance of every account. */
export async function readBalances({ queries }: BankCalls): Promise<Map<string, number>> {
  const balances = new Map<string, number>();
  for (let first = 0; first < accountCount; first += accountsPerQuery) {
    const page = await queries.balancesFrom(first);
    for (const [i, balance] of page.entries()) balances.set(idOf(first + i), balance ?? NaN);
  }
  return balances;
}

/** Runs concurrent callers. They share the accounts, so only the final balances can be checked. */
export class BankCallers implements Callers {
  readonly #targets: readonly BankCalls[];
  readonly #ids = Array.from({ length: accountCount }, (_, n) => idOf(n));
  /** By account, the sum of the transfers that were sent. */
  readonly #balances = new Float64Array(accountCount);

  /** Spreads `count` callers evenly over `targets`. */
  constructor(targets: readonly BankCalls[], count: number) {
    this.#targets = spreadCallers(targets, count);
  }

  get balances(): [string, number][] {
    return this.#ids.map((id, n) => [id, this.#balances[n] as number]);
  }

  measureWrites(
    ms: number,
    options: OptionsKind = 'none',
    perSecond?: number,
  ): Promise<Measurement> {
    const createOptions = optionsFactory(options, this.#targets.length);
    return measureCallers(
      this.#targets,
      ms,
      ({ commands }) => {
        const payer = randomBelow(accountCount);
        const payee = (payer + 1 + randomBelow(accountCount - 1)) % accountCount;
        const amount = 1 + randomBelow(amountMax);
        const from = this.#addToBalance(payer, -amount);
        const to = this.#addToBalance(payee, amount);
        return commands.transfer({ from, to, amount }, createOptions());
      },
      { perSecond },
    );
  }

  measureQueries(ms: number, perSecond?: number): Promise<Measurement> {
    return measureCallers(
      this.#targets,
      ms,
      ({ queries }) => queries.balance(this.#ids[randomBelow(accountCount)] as string),
      { perSecond },
    );
  }

  /** Returns the ID of the account. */
  #addToBalance(n: number, amount: number): string {
    this.#balances[n] = (this.#balances[n] as number) + amount;
    return this.#ids[n] as string;
  }
}
