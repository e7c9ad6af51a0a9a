/** The child processes of a `NodeGroup`. Each one runs a node or a client. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectClient } from '@rsl/client';
import { withInternalOptions } from '@rsl/core/internal';
import { nvmLog } from '@rsl/log-nvm';
import type { EffectsOf } from '@rsl/machine';
import { connect, type RslNode, startNode } from '@rsl/node';
import type { NodeMachine } from '@rsl/node/internal';
import { memoryLog } from '@rsl/testing';
import { tcpConnector } from '@rsl/transport-tcp';
import { ChecksumStateMachine } from '../checksum-state-machine.ts';
import { LoadGenerator, LoadStats, type SendCommands, startLoad } from '../load/load-generator.ts';
import { RandomCommands } from '../load/random-commands.ts';
import type { MemberSetup } from '../process-group.ts';
import { isOrderLoad, type Measurement, type Workload } from '../workload.ts';
import { BankCallers, readBalances } from './bank.ts';
import type { Callers, OptionsKind } from './callers.ts';
import { LedgerCallers } from './ledger.ts';
import { bank } from './machines/bank.ts';
import { ledger } from './machines/ledger.ts';
import { shop } from './machines/shop.ts';
import { createShopCallers } from './shop.ts';

const connectsAtOnceMax = 100;

interface NodeSetup extends MemberSetup {
  readonly workload: Workload;
}

interface ClientSetup {
  readonly addresses: readonly string[];
  readonly workload: Workload;
}

/** The RPC functions of every process that can generate load. */
interface LoadSource {
  measureWrites(ms: number, options?: OptionsKind): Promise<Measurement>;
  /** What this process's acknowledged commands have added to the `totals` of the state. */
  acknowledgedTotals(): Promise<[name: string, total: number][]>;
}

export interface NodeProcess extends LoadSource {
  leader(): Promise<number | undefined>;
  /** `totals` holds the balance of each account, or the number of raw commands. */
  state(): Promise<{ readonly totals: ReadonlyMap<string, number>; readonly checksum?: number }>;
}

export interface ClientProcess extends LoadSource {
  measureQueries(ms: number): Promise<Measurement>;
}

function logOptionOf({ dataDir, workload: { assumesPmem, store } }: NodeSetup) {
  if (store === 'memory') return memoryLog();
  if (store !== 'nvm') return store === 'unsynced' ? ({ sync: 'none' } as const) : {};
  return nvmLog(
    join(dataDir, 'nvm-log'),
    withInternalOptions({ assumePmem: assumesPmem, allowMemoryStorage: true }),
  );
}

async function start<M extends NodeMachine>(
  machine: M,
  setup: NodeSetup,
  options: { readonly effects?: EffectsOf<M> } = {},
): Promise<RslNode<M>> {
  const { dataDir, id, members, workload } = setup;
  const { isolation } = workload;
  const log = logOptionOf(setup);
  const node = await startNode({ machine, id, members, dataDir, isolation, log, ...options });
  if (id === 1) await node.createGroup(); // Every run has new data directories.
  return node;
}

function bytesLoadSource(senders: Promise<SendCommands[]>, workload: Workload): LoadSource {
  const { inFlight, payloadBytes, perSecond } = workload;
  const commands = new RandomCommands(payloadBytes);
  let acknowledged = 0;
  const measure = async (sends: SendCommands[], ms: number): Promise<Measurement> => {
    const stats = new LoadStats();
    const generators = sends.map((send) => new LoadGenerator(send, commands, stats));
    const schedule = startLoad(generators, { inFlight, perSecond });
    await sleep(ms);
    schedule?.stop();
    await Promise.all(generators.map((generator) => generator.drain()));
    return stats.measurement;
  };
  return {
    async measureWrites(ms) {
      const measurement = await measure(await senders, ms);
      acknowledged += measurement.completed;
      return measurement;
    },
    acknowledgedTotals: async () => [['commands', acknowledged]],
  };
}

/** Starts a node whose commands are raw bytes, and returns its RPC functions. */
export function bytesNodeFunctions(setup: NodeSetup): NodeProcess {
  const machine = new ChecksumStateMachine();
  const started = start(machine, setup);
  const senders = started.then(({ replica }): SendCommands[] => [
    (commands, results) => replica.proposeMany(commands, results),
  ]);
  return {
    leader: async () => (await started).status().leader,
    ...bytesLoadSource(senders, setup.workload),
    async state() {
      await (await started).replica.barrier('linearizable');
      return { totals: new Map([['commands', machine.commandCount]]), checksum: machine.checksum };
    },
  };
}

export function bytesClientFunctions({ addresses, workload }: ClientSetup): LoadSource {
  const senders = Array.from({ length: workload.sessions }, (): SendCommands => {
    const client = connectClient({ group: 'default', addresses, connector: tcpConnector() });
    return (commands, results) => client.proposeMany(commands, results);
  });
  return bytesLoadSource(Promise.resolve(senders), workload);
}

async function startTypedNode(setup: NodeSetup) {
  const { inFlight, typedLoad } = setup.workload;
  if (typedLoad === 'transfers') {
    const node = await start(bank, setup);
    return { node, callers: new BankCallers([node], inFlight), balances: () => readBalances(node) };
  }
  if (isOrderLoad(typedLoad)) {
    const node = await start(shop, setup, { effects: { async receipt() {} } });
    const callers = createShopCallers([node], inFlight, { withReceipt: typedLoad === 'orders' });
    return { node, callers, balances: () => node.queries.totals() };
  }
  const node = await start(ledger, setup);
  const callers = new LedgerCallers([node], `node${setup.id}-`, inFlight);
  return { node, callers, balances: () => node.queries.balances() };
}

export function typedNodeFunctions(setup: NodeSetup): NodeProcess {
  const started = startTypedNode(setup);
  return {
    leader: async () => (await started).node.status().leader,
    measureWrites: async (ms, options) =>
      (await started).callers.measureWrites(ms, options, setup.workload.perSecond),
    acknowledgedTotals: async () => (await started).callers.balances,
    state: async () => ({ totals: await (await started).balances() }),
  };
}

interface BalanceClient {
  readonly queries: { balance(id: string, options: { timeoutMs: number }): Promise<number> };
}

/** Connects in small groups, because one process cannot complete 1,000 handshakes in time. */
async function connectClients<C extends BalanceClient>(
  count: number,
  connectOne: () => C,
): Promise<C[]> {
  const clients: C[] = [];
  while (clients.length < count) {
    const length = Math.min(connectsAtOnceMax, count - clients.length);
    const added = Array.from({ length }, connectOne);
    await Promise.all(added.map(({ queries }) => queries.balance('', { timeoutMs: 60_000 })));
    clients.push(...added);
  }
  return clients;
}

async function connectCallers({ addresses, workload }: ClientSetup): Promise<Callers> {
  const { inFlight, sessions, typedLoad } = workload;
  if (typedLoad === 'transfers') {
    const clients = await connectClients(sessions, () => connect({ machine: bank, addresses }));
    return new BankCallers(clients, inFlight);
  }
  if (isOrderLoad(typedLoad)) {
    const clients = await connectClients(sessions, () => connect({ machine: shop, addresses }));
    return createShopCallers(clients, inFlight, { withReceipt: typedLoad === 'orders' });
  }
  const clients = await connectClients(sessions, () => connect({ machine: ledger, addresses }));
  return new LedgerCallers(clients, 'client-', inFlight);
}

export function typedClientFunctions(setup: ClientSetup): ClientProcess {
  const callers = connectCallers(setup);
  const { perSecond } = setup.workload;
  return {
    measureWrites: async (ms, options) => (await callers).measureWrites(ms, options, perSecond),
    measureQueries: async (ms) => (await callers).measureQueries(ms, perSecond),
    acknowledgedTotals: async () => (await callers).balances,
  };
}
