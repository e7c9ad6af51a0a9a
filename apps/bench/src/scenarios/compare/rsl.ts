/** RSL in `bench compare`: `startNode` and `connect`, with their defaults and Node's. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, silentLogger, startNode } from '@rsl/node';
import { startFixedRate } from '../../load/fixed-rate.ts';
import { LoadStats } from '../../load/load-generator.ts';
import { sum } from '../../math.ts';
import { type MemberSetup, ProcessGroup } from '../../process-group.ts';
import { type BankCalls, readBalances } from '../../typed/bank.ts';
import { accountCount, bank, idOf } from '../../typed/machines/bank.ts';
import { shop } from '../../typed/machines/shop.ts';
import { waitFor } from '../../wait-for.ts';
import { addressOf, type Host } from './hosts.ts';
import type { System } from './system.ts';
import { connectionPool, RandomTransfers, type Transfer } from './transfers.ts';

export const forms: System['forms'] = {
  transfers: [
    { name: '64 clients', connections: 64, callerCounts: [64, 1_000] },
    { name: 'with timeoutMs', connections: 1, timeoutMs: 10_000, callerCounts: [64, 1_000, 1] },
    { name: 'one client', connections: 1, callerCounts: [64, 1_000, 1] },
  ],
  orders: [
    { name: 'one client', connections: 1, callerCounts: [1, 64, 1_000] },
    { name: 'without the effect', connections: 1, withReceipt: false, callerCounts: [1_000] },
  ],
};

/** V8 needs about 20 s to optimize a node on two cores. */
export const warmUpMs = 27_000;

const ids = Array.from({ length: accountCount }, (_, n) => idOf(n));

function transferOf({ commands }: BankCalls, timeoutMs?: number): Transfer {
  return (payer, payee, amount) => {
    const args = { from: ids[payer] as string, to: ids[payee] as string, amount };
    return timeoutMs ? commands.transfer(args, { timeoutMs }) : commands.transfer(args);
  };
}

export const start: System['start'] = async (testbed, hosts, _secret, workload) => {
  type Functions = ReturnType<typeof bankNodeFunctions> & ReturnType<typeof shopNodeFunctions>;
  const group = new ProcessGroup<Functions>(testbed, `${workload}-node`, hosts.map(addressOf), {
    nodeFlags: [],
    launchers: hosts.map(({ launcher }) => launcher),
  });
  const { rpc: leader } = await group.findLeader();
  const findLeader = async () => hosts[(await group.findLeader()).id - 1] as Host;
  if (workload === 'transfers')
    return {
      version: '',
      findLeader,
      measureOnLeader: (perSecond, ms) => leader.measureAtRate(perSecond, ms),
      readActivity: async () => ({ balances: await leader.balances() }),
    };
  const countAll = async (name: 'receipts' | 'snapshots'): Promise<number> =>
    sum(await group.callAll(async ({ rpc }) => (await rpc.counts())[name]));
  return {
    version: '',
    findLeader,
    waitForReceipts: () => leader.waitForReceipts(),
    readActivity: async () => ({ receiptsSent: await countAll('receipts') }),
    countSnapshots: () => countAll('snapshots'),
  };
};

/** Warnings about a busy event loop are expected under full load, and would bury the results. */
const logger = { ...silentLogger, error: console.error };

/** The RPC functions of a node's process for orders. */
export function shopNodeFunctions({ dataDir, id, members }: MemberSetup) {
  const counts = { receipts: 0, snapshots: 0 };
  const info = (_fields: object, message: string): void => {
    if (message === 'snapshot saved') counts.snapshots += 1;
  };
  const started = (async () => {
    const options = { id, members, dataDir, logger: { ...logger, info }, allowPlaintext: true };
    const effects = {
      receipt: async () => {
        counts.receipts += 1;
      },
    };
    const node = await startNode({ machine: shop, effects, ...options });
    if (id === 1) await node.createGroup();
    await node.queries.balance('', { timeoutMs: 120_000 });
    return node;
  })();
  return {
    leader: async () => (await started).status().leader,
    counts: async () => counts,
    async waitForReceipts(): Promise<void> {
      const node = await started;
      const isDone = (): boolean => node.status().effects.every(({ pending }) => pending === 0);
      await waitFor('the receipts to be sent', isDone, { intervalMs: 5 });
    },
  };
}

/** The RPC functions of a node's process for transfers. */
export function bankNodeFunctions({ dataDir, id, members }: MemberSetup) {
  const transfers = new RandomTransfers();
  const started = (async () => {
    const options = { id, members, dataDir, logger, allowPlaintext: true };
    const node = await startNode({ machine: bank, ...options });
    if (id === 1) await node.createGroup();
    // Creating the state blocks the event loop, and may cause an election. Wait until that is over.
    await node.queries.balance('', { timeoutMs: 120_000 });
    return node;
  })();
  return {
    leader: async () => (await started).status().leader,
    balances: async () => transfers.balances,
    async measureAtRate(perSecond: number, ms: number) {
      const transfer = transferOf(await started);
      const stats = new LoadStats();
      const recordError = (error: unknown): void => stats.recordError(String(error));
      const calls: Promise<unknown>[] = [];
      const schedule = startFixedRate(perSecond, (count, dueMs) => {
        for (let i = 0; i < count; i += 1)
          calls.push(transfers.send(transfer).then(() => stats.recordSuccess(dueMs), recordError));
      });
      await sleep(ms);
      schedule.stop();
      await Promise.all(calls);
      return stats.measurement;
    },
  };
}

export const openBank: System['openBank'] = async (leader) => {
  const open = async () => connect({ machine: bank, addresses: [addressOf(leader)] });
  const clientsFor = connectionPool(open);
  return {
    connect: async ({ connections, timeoutMs }) =>
      (await clientsFor(connections)).map((client) => transferOf(client, timeoutMs)),
    readBalances: async () => [...(await readBalances(await open())).values()],
  };
};

export const openShop: Required<System>['openShop'] = async (leader) => {
  const { commands, queries } = connect({ machine: shop, addresses: [addressOf(leader)] });
  return { connect: async () => [commands], readTotals: () => queries.totals() };
};
