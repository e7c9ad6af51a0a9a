/** The client's process of `bench compare`, which sends a workload to one system. */
import { setTimeout as sleep } from 'node:timers/promises';
import { measureCallers, spreadCallers } from '../../typed/callers.ts';
import { type OrderCommands, RandomOrders } from '../../typed/shop.ts';
import type { Measurement } from '../../workload.ts';
import * as etcd from './etcd.ts';
import type { Host } from './hosts.ts';
import * as postgresql from './postgresql.ts';
import * as rsl from './rsl.ts';
import type { ReplicaActivity, ShopClient, System } from './system.ts';
import { type BankClient, type Form, RandomTransfers, type Transfer } from './transfers.ts';

export type SystemName = 'RSL' | 'PostgreSQL' | 'etcd';

export const systems: Record<SystemName, System> = { RSL: rsl, PostgreSQL: postgresql, etcd };

export interface ComparedClient {
  open(name: SystemName, leader: Host, secret: string): Promise<void>;
  useForm(form: Form): Promise<void>;
  measure(callerCount: number, ms: number): Promise<Measurement>;
  /** Throws unless the system's state is the result of exactly the acknowledged commands. */
  verify(activity: ReplicaActivity): Promise<void>;
}

export class TransferClient implements ComparedClient {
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
    const callers = spreadCallers(this.#connections, callerCount);
    return measureCallers(callers, ms, (transfer) => this.#transfers.send(transfer));
  }

  async verify({ balances: others }: ReplicaActivity): Promise<void> {
    const balances = await (this.#bank as BankClient).readBalances();
    this.#transfers.verify(balances.map((balance, n) => balance - (others?.[n] ?? 0)));
  }
}

const outboxPollMs = 50;

export class OrderClient implements ComparedClient {
  readonly #orders = new RandomOrders();
  #shop: ShopClient | undefined;
  #connections: readonly OrderCommands[] = [];
  #withReceipt = true;
  #receiptsSent = 0;

  async open(name: SystemName, leader: Host, secret: string): Promise<void> {
    this.#shop = await systems[name].openShop?.(leader, secret);
  }

  async useForm(form: Form): Promise<void> {
    this.#connections = await (this.#shop as ShopClient).connect(form);
    this.#withReceipt = form.withReceipt ?? true;
  }

  async measure(callerCount: number, ms: number): Promise<Measurement> {
    const callers = spreadCallers(this.#connections, callerCount);
    const load = this.#orders.measure(callers, { ms, withReceipt: this.#withReceipt });
    await this.#sendReceiptsOf(load);
    return load;
  }

  async #sendReceiptsOf(load: Promise<unknown>): Promise<void> {
    const { sendReceipts } = this.#shop as ShopClient;
    if (sendReceipts === undefined) return;
    const ended = load.then(() => true);
    for (;;) {
      const hasEnded = await Promise.race([ended, sleep(outboxPollMs, false)]);
      const count = await sendReceipts();
      this.#receiptsSent += count;
      if (hasEnded && count === 0) return;
    }
  }

  async verify({ receiptsSent = this.#receiptsSent }: ReplicaActivity): Promise<void> {
    this.#orders.verify(await (this.#shop as ShopClient).readTotals(), receiptsSent);
  }
}
