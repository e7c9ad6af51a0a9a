/** RSL in `bench compare`: `startNode` and `connect`, with their defaults and Node's. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, silentLogger, startNode } from '@rsl/node';
import { startFixedRate } from '../../load/fixed-rate.ts';
import { LoadStats } from '../../load/load-generator.ts';
import { type MemberSetup, ProcessGroup } from '../../process-group.ts';
import { type BankCalls, readBalances } from '../../typed/bank.ts';
import { accountCount, bank, idOf } from '../../typed/machines/bank.ts';
import { addressOf, type Host } from './hosts.ts';
import type { System } from './system.ts';
import { connectionPool, RandomTransfers, type Transfer } from './transfers.ts';

export const forms: System['forms'] = [
  { name: '64 clients', connections: 64, callerCounts: [64, 1_000] },
  { name: 'with timeoutMs', connections: 1, timeoutMs: 10_000, callerCounts: [64, 1_000, 1] },
  { name: 'one client', connections: 1, callerCounts: [64, 1_000, 1] },
];

const ids = Array.from({ length: accountCount }, (_, n) => idOf(n));

function transferOf({ commands }: BankCalls, timeoutMs?: number): Transfer {
  return (payer, payee, amount) => {
    const args = { from: ids[payer] as string, to: ids[payee] as string, amount };
    return timeoutMs ? commands.transfer(args, { timeoutMs }) : commands.transfer(args);
  };
}

export const start: System['start'] = async (testbed, hosts) => {
  type Functions = ReturnType<typeof nodeFunctions>;
  const group = new ProcessGroup<Functions>(testbed, 'compared-node', hosts.map(addressOf), {
    nodeFlags: [],
    launchers: hosts.map(({ launcher }) => launcher),
  });
  const { rpc } = await group.findLeader();
  return {
    version: '',
    findLeader: async () => hosts[(await group.findLeader()).id - 1] as Host,
    measureOnLeader: (perSecond, ms) => rpc.measureAtRate(perSecond, ms),
    leaderBalances: () => rpc.balances(),
  };
};

/** The RPC functions of a node's process. */
export function nodeFunctions({ dataDir, id, members }: MemberSetup) {
  const transfers = new RandomTransfers();
  const started = (async () => {
    // Warnings about a busy event loop are expected under full load, and would bury the results.
    const logger = { ...silentLogger, error: console.error };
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
