/** The client's process of `bench compare`, which sends the transfers to one system. */
import { measureCallers } from '../../typed/callers.ts';
import * as etcd from './etcd.ts';
import type { Host } from './hosts.ts';
import * as postgresql from './postgresql.ts';
import * as rsl from './rsl.ts';
import type { System } from './system.ts';
import { type BankClient, type Form, RandomTransfers, type Transfer } from './transfers.ts';

export const systems = { RSL: rsl, PostgreSQL: postgresql, etcd } satisfies Record<string, System>;

export type SystemName = keyof typeof systems;

export class ComparedClient {
  readonly #transfers = new RandomTransfers();
  #bank: BankClient | undefined;
  #connections: readonly Transfer[] = [];

  async open(name: SystemName, leader: Host, secret: string): Promise<void> {
    this.#bank = await systems[name].openBank(leader, secret);
  }

  async useForm(form: Form): Promise<void> {
    this.#connections = await (this.#bank as BankClient).connect(form);
  }

  measure(callerCount: number, ms: number) {
    const callers = Array.from(
      { length: callerCount },
      (_, i) => this.#connections[i % this.#connections.length] as Transfer,
    );
    return measureCallers(callers, ms, (transfer) => this.#transfers.send(transfer));
  }

  /** `others` has, by account, the sum of the transfers that other processes had acknowledged. */
  async verify(others?: Float64Array): Promise<void> {
    const balances = await (this.#bank as BankClient).readBalances();
    this.#transfers.verify(balances.map((balance, n) => balance - (others?.[n] ?? 0)));
  }
}
