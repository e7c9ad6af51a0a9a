/** The soak test's `connect` clients: writers, watches, side effects and orders. */
import assert from 'node:assert/strict';
import { RandomOrders } from '@rsl/bench/src/typed/shop.ts';
import type { ClientConnector } from '@rsl/core/protocol';
import { connect, isRslError, type RslClient } from '@rsl/node';
import { tcpConnector } from '@rsl/transport-tcp';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { Load } from './load.ts';
import { catalogSize, machine } from './machine.ts';
import { Sequence } from './sequence.ts';

type Client = RslClient<typeof machine>;

const options = { timeoutMs: hangTimeoutMs };
const padding = 'x'.repeat(2_000);
/** Short, so that the sessions of vanished clients expire soon. */
const sessionTtlMs = 10_000;
/** Orders are placed together, so that their calls travel in multicalls. */
const ordersPerBurst = 8;

/** Starts the clients, and returns the checks to run after `load` has stopped. */
export function startMachineLoad(load: Load): () => Promise<void> {
  const toLeader = open(load, 'leader');
  const toAny = open(load, 'any');
  const first = new Sequence('first');
  const second = new Sequence('second');
  const visitors = new Sequence('visitors');
  const vanishers = new Sequence('vanishers');
  load.repeat('machine writes to the leader', 8, () => tolerate(append(toLeader, first)));
  load.repeat('machine writes to any member', 4, () => tolerate(append(toAny, second)));
  load.repeat('machine results of a long watch', 4, follow(toAny, first));
  load.repeat('machine results of another long watch', 2, follow(toLeader, second));
  let tag = 0;
  load.repeat('machine short watches', 4, () => peek(toLeader, second, ++tag));
  load.repeat('machine side effects', 2, () => tolerate(runJob(toAny)));
  const orders = new RandomOrders(catalogSize);
  load.repeat('machine bursts of orders', 1, () =>
    Promise.all(Array.from({ length: ordersPerBurst }, () => placeOrder(toAny, orders))),
  );

  const visit = async (sequence: Sequence, vanishes: boolean): Promise<boolean> => {
    const { connector, cut } = createCuttableConnector();
    const client = open(load, load.random.pick(['leader', 'any']), connector);
    const watch = client.watch.highest({ list: sequence.name, tag: ++tag }, options);
    const work = async (): Promise<void> => {
      await client.commands.register(undefined, options);
      await append(client, sequence);
      // The watch stays open.
      assert.equal((await watch[Symbol.asyncIterator]().next()).value, sequence.acknowledged);
    };
    const isDone = await tolerate(work());
    if (vanishes) cut();
    await client.close();
    return isDone;
  };
  load.repeat('machine clients that close', 2, () => visit(visitors, false));
  load.repeat('machine clients that vanish', 1, () => visit(vanishers, true));

  return async () => {
    for (const sequence of [first, second, visitors, vanishers]) await append(toLeader, sequence);
    // Every side effect must have run, and the session of every short-lived client must end.
    const signal = AbortSignal.timeout(hangTimeoutMs);
    for await (const count of toAny.watch.leftovers(undefined, { ...options, signal }))
      if (count === 0) break;
    for await (const sent of toAny.watch.receiptsSent(undefined, { ...options, signal }))
      if (sent >= orders.receiptCount) break;
    orders.verify(await toAny.queries.totals(undefined, options), orders.receiptCount);
    await Promise.all([toLeader.close(), toAny.close()]);
  };
}

function open(load: Load, connectTo: 'leader' | 'any', transport?: ClientConnector): Client {
  const addresses = load.ports.machine.map(({ peer }) => `127.0.0.1:${peer}`);
  return connect({ machine, addresses, connectTo, sessionTtlMs, ...(transport && { transport }) });
}

/** Returns false after the errors that a command must expect on a slow machine with faults. */
async function tolerate(work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    const codes = ['RSL_SESSION_EXPIRED', 'RSL_OUTCOME_UNKNOWN'];
    if (!isRslError(error) || !codes.includes(error.code)) throw error;
    console.error(`tolerated ${error.code}: ${error.message}`);
    return false;
  }
}

const append = (client: Client, sequence: Sequence): Promise<void> =>
  sequence.append((number) =>
    client.commands.append({ list: sequence.name, number, padding }, options),
  );

/** Keeps one watch open. Each step reads it up to the last acknowledged write. */
function follow(client: Client, sequence: Sequence): () => Promise<boolean> {
  const { name } = sequence;
  let results: AsyncIterator<number> | undefined;
  let last = -1;
  const readThrough = async (target: number): Promise<void> => {
    results ??= client.watch.highest({ list: name }, options)[Symbol.asyncIterator]();
    while (last < target) {
      const { value } = (await results.next()) as { value: number };
      assert(value > last, `The watch of ${name} went from ${last} to ${value}.`);
      last = value;
    }
  };
  return async () => {
    if (last >= sequence.acknowledged) return false;
    await readThrough(sequence.acknowledged);
    return true;
  };
}

async function peek(client: Client, { acknowledged, name }: Sequence, tag: number): Promise<void> {
  for await (const value of client.watch.highest({ list: name, tag }, options)) {
    assert(value >= acknowledged, `A watch of ${name} began at ${value}, after ${acknowledged}.`);
    break;
  }
}

async function runJob(client: Client): Promise<void> {
  const job = await client.commands.startJob(undefined, options);
  for await (const isPending of client.watch.isPending(job, options)) if (!isPending) break;
}

/** Reserves, buys and ships an order, each exactly once. */
async function placeOrder({ commands, queries }: Client, orders: RandomOrders): Promise<void> {
  const order = orders.create();
  const { id } = order;
  const advanceTo = async (status: string | undefined, send: () => Promise<unknown>) => {
    // After an unknown outcome, repeat the command only if it has had no effect.
    while (!(await tolerate(send())))
      if ((await queries.orderStatus(id, options)) === status) break;
  };
  await advanceTo('reserved', () => commands.reserve(order, options));
  orders.receiptCount += 1;
  await advanceTo('bought', () => commands.buy({ id, withReceipt: true }, options));
  await advanceTo(undefined, () => commands.ship(id, options));
}

/** After `cut`, the group sees what it would see if the client's process had been killed. */
function createCuttableConnector(): { connector: ClientConnector; cut: () => void } {
  const tcp = tcpConnector();
  let isCut = false;
  let closeConnection = (): void => {};
  const connector: ClientConnector = {
    connect(address, events, group) {
      const connection = tcp.connect(isCut ? '127.0.0.1:1' : address, events, group);
      closeConnection = () => {
        connection.close();
        events.closed(new Error('the connection was cut'));
      };
      return connection;
    },
  };
  const cut = (): void => {
    isCut = true;
    closeConnection();
  };
  return { connector, cut };
}
