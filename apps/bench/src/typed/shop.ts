/** The callers that generate the load of `rsl-bench --api typed --load orders`. */
import { randomUUID } from 'node:crypto';
import type { CallOptions } from '@rsl/core';
import type { Queries } from '@rsl/machine';
import { randomBelow } from '../math.ts';
import type { Measurement } from '../workload.ts';
import {
  type Callers,
  measureCallers,
  optionsFactory,
  type OptionsKind,
  spreadCallers,
} from './callers.ts';
import {
  catalogSize,
  customerIdOf,
  itemIdOf,
  lowestPrice,
  type NewOrder,
  type shop,
} from './machines/shop.ts';

/** The three commands of an order, in any system. Each resolves once it is durable. */
export interface OrderCommands {
  reserve(order: NewOrder, options?: CallOptions): Promise<unknown>;
  buy(purchase: { id: string; withReceipt: boolean }, options?: CallOptions): Promise<unknown>;
  ship(id: string, options?: CallOptions): Promise<unknown>;
}

interface Caller {
  readonly commands: OrderCommands;
  next: keyof OrderCommands;
  orderId: string;
}

interface OrderLoad {
  readonly ms: number;
  readonly withReceipt: boolean;
  readonly options?: OptionsKind;
  /** A fixed rate of calls. The last orders may then stay open. */
  readonly perSecond?: number | undefined;
}

export class RandomOrders {
  readonly #soldByItem: Float64Array;
  readonly #spentByCustomer: Float64Array;
  /** The number of receipts that were asked for. */
  receiptCount = 0;

  /** `size` is the number of items, and also of customers. */
  constructor(size = catalogSize) {
    this.#soldByItem = new Float64Array(size);
    this.#spentByCustomer = new Float64Array(size);
  }

  /** The expected result of the shop's query `totals`, once all created orders have shipped. */
  get totals(): [name: string, total: number][] {
    return [
      ['open orders', 0],
      ...Array.from(this.#soldByItem, (sold, n): [string, number] => [itemIdOf(n), sold]),
      ...Array.from(this.#spentByCustomer, (sum, n): [string, number] => [customerIdOf(n), sum]),
    ];
  }

  create(): NewOrder {
    let total = 0;
    const lines = [1, 2, 3].map((count) => {
      const item = randomBelow(this.#soldByItem.length);
      this.#soldByItem[item] = (this.#soldByItem[item] as number) + count;
      total += (lowestPrice + item) * count;
      return { item: itemIdOf(item), count };
    });
    const customer = randomBelow(this.#spentByCustomer.length);
    this.#spentByCustomer[customer] = (this.#spentByCustomer[customer] as number) + total;
    return { id: randomUUID(), customer: customerIdOf(customer), lines };
  }

  /** Runs one caller for each target, and counts commands. Each caller completes its last order. */
  measure(targets: readonly OrderCommands[], load: OrderLoad): Promise<Measurement> {
    const { ms, options = 'none', perSecond, withReceipt } = load;
    const createOptions = optionsFactory(options, targets.length);
    const sendNext = (caller: Caller): Promise<unknown> => {
      const { commands, next, orderId } = caller;
      if (next === 'reserve') {
        const order = this.create();
        caller.orderId = order.id;
        caller.next = 'buy';
        return commands.reserve(order, createOptions());
      }
      if (next === 'buy') {
        if (withReceipt) this.receiptCount += 1;
        caller.next = 'ship';
        return commands.buy({ id: orderId, withReceipt }, createOptions());
      }
      caller.next = 'reserve';
      return commands.ship(orderId, createOptions());
    };
    const callers = targets.map((commands): Caller => ({ commands, next: 'reserve', orderId: '' }));
    const canStop = ({ next }: Caller): boolean => next === 'reserve';
    return measureCallers(callers, ms, sendNext, { canStop, perSecond });
  }

  /** Throws unless `actual` is the result of exactly these orders. A receipt may be sent twice. */
  verify(actual: ReadonlyMap<string, number>, receiptsSent: number): void {
    for (const [name, total] of this.totals) {
      if (actual.get(name) !== total)
        throw new Error(`the total of ${name} is ${actual.get(name)} instead of ${total}`);
    }
    if (receiptsSent < this.receiptCount)
      throw new Error(`only ${receiptsSent} of ${this.receiptCount} receipts were sent`);
  }
}

/** The shop's API, as provided by a node or a remote client. */
interface ShopCalls {
  readonly commands: OrderCommands;
  readonly queries: Queries<typeof shop>;
}

/** Spreads `count` callers evenly over `targets`. */
export function createShopCallers(
  targets: readonly ShopCalls[],
  count: number,
  { withReceipt }: Pick<OrderLoad, 'withReceipt'>,
): Callers {
  const orders = new RandomOrders();
  const callers = spreadCallers(targets, count);
  const commands = callers.map((caller) => caller.commands);
  return {
    get balances() {
      return orders.totals;
    },
    measureWrites: (ms, options = 'none') => orders.measure(commands, { ms, options, withReceipt }),
    measureQueries: (ms) =>
      measureCallers(callers, ms, ({ queries }) =>
        queries.balance(customerIdOf(randomBelow(catalogSize))),
      ),
  };
}
