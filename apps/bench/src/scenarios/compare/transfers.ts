/** A workload of `bench compare`: transfers between random accounts, in any system. */
import { randomBelow } from '../../math.ts';
import { accountCount } from '../../typed/machines/bank.ts';

const amountMax = 997;

/** Moves `amount` between two accounts, which count from 0. Resolves once that is durable. */
export type Transfer = (payer: number, payee: number, amount: number) => Promise<unknown>;

/** One way to use a system's client. */
export interface Form {
  readonly name: string;
  /** The numbers of concurrent callers. */
  readonly callerCounts: readonly number[];
  /** The callers are spread evenly over the connections. */
  readonly connections: number;
  readonly timeoutMs?: number;
  /** For orders. Default: true. */
  readonly withReceipt?: boolean;
}

/** A system's client, connected to the leader. Every account starts with a balance of 0. */
export interface BankClient {
  /** Returns one function for each connection of `form`. */
  connect(form: Form): Promise<Transfer[]>;
  /** Returns the balance of every account, in order. */
  readBalances(): Promise<number[]>;
}

export class RandomTransfers {
  /** By account, the sum of the transfers that were acknowledged. */
  readonly balances = new Float64Array(accountCount);

  async send(transfer: Transfer): Promise<void> {
    const payer = randomBelow(accountCount);
    const payee = (payer + 1 + randomBelow(accountCount - 1)) % accountCount;
    const amount = 1 + randomBelow(amountMax);
    await transfer(payer, payee, amount);
    this.balances[payer] = (this.balances[payer] as number) - amount;
    this.balances[payee] = (this.balances[payee] as number) + amount;
  }

  /** Throws unless `actual` is the result of exactly the acknowledged transfers. */
  verify(actual: readonly number[]): void {
    if (actual.length !== accountCount)
      throw new Error(`there are ${actual.length} accounts instead of ${accountCount}`);
    const n = this.balances.findIndex((expected, i) => actual[i] !== expected);
    if (n >= 0)
      throw new Error(`account ${n} has a balance of ${actual[n]} instead of ${this.balances[n]}`);
  }
}

/** Returns a function that returns `count` connections, and opens only those that are missing. */
export function connectionPool<C>(open: () => Promise<C>): (count: number) => Promise<C[]> {
  const connections: C[] = [];
  return async (count) => {
    while (connections.length < count) connections.push(await open());
    return connections.slice(0, count);
  };
}
