/** The child processes of a `NodeGroup`. Each one runs a node or a client. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectClient } from '@rsl/client';
import { withInternalOptions } from '@rsl/core/internal';
import { nvmLog } from '@rsl/log-nvm';
import { connect, type NodeMachine, type RslNode, startNode } from '@rsl/node';
import { tcpConnector } from '@rsl/transport-tcp';
import { ChecksumStateMachine } from '../checksum-state-machine.ts';
import { LoadGenerator, LoadStats, type SendCommands } from '../load/load-generator.ts';
import { RandomCommands } from '../load/random-commands.ts';
import { profilerFunctions } from '../processes/profiler.ts';
import type { Measurement, Workload } from '../workload.ts';
import { LedgerCallers, type LedgerCalls, ledger } from './ledger.ts';

const connectsAtOnceMax = 100;

export interface ProcessSetup {
  /** The ID of the node. A client ignores it. */
  readonly id: number;
  readonly members: Readonly<Record<number, string>>;
  readonly dataDir: string;
  readonly workload: Workload;
}

/** The RPC functions of every process that can generate load. */
interface LoadSource extends Readonly<typeof profilerFunctions> {
  measureWrites(ms: number): Promise<Measurement>;
  /** What this process's acknowledged commands have added to the `totals` of the state. */
  acknowledgedTotals(): Promise<[name: string, total: number][]>;
}

export interface NodeProcess extends LoadSource {
  isLeader(): Promise<boolean>;
  resetCpu(): Promise<void>;
  /** The CPU time of the process since `resetCpu`. */
  cpuMs(): Promise<number>;
  /** `totals` holds the balance of each account, or the number of raw commands. */
  state(): Promise<{ readonly totals: ReadonlyMap<string, number>; readonly checksum?: number }>;
}

export interface ClientProcess extends LoadSource {
  measureQueries(ms: number): Promise<Measurement>;
}

function logOptionOf({ dataDir, workload: { store } }: ProcessSetup) {
  if (store !== 'nvm') return store === 'unsynced' ? ({ sync: 'none' } as const) : {};
  mkdirSync(dataDir, { recursive: true });
  return nvmLog(join(dataDir, 'nvm-log'), withInternalOptions({ assumePmem: true }));
}

async function start<M extends NodeMachine>(machine: M, setup: ProcessSetup): Promise<RslNode<M>> {
  const { dataDir, id, members, workload } = setup;
  const { isolation } = workload;
  const log = logOptionOf(setup);
  const isTypedMachine = 'create' in machine;
  // Disable the development checks, whose overhead would distort the results.
  const checks = isTypedMachine && { checks: false };
  const node = await startNode({ machine, id, members, dataDir, isolation, log, ...checks });
  if (id === 1) await node.createGroup(); // Every run has new data directories.
  return node;
}

function commonNodeFunctions(started: Promise<Pick<RslNode, 'status'>>) {
  let cpuAtStart = process.cpuUsage();
  return {
    isLeader: async () => (await started).status().state === 'leader',
    async resetCpu() {
      cpuAtStart = process.cpuUsage();
    },
    async cpuMs() {
      const { system, user } = process.cpuUsage(cpuAtStart);
      return (system + user) / 1_000;
    },
  };
}

function bytesLoadSource(sender: Promise<SendCommands>, workload: Workload) {
  const commands = new RandomCommands(workload.payloadBytes);
  let acknowledged = 0;
  const measure = async (send: SendCommands, ms: number): Promise<Measurement> => {
    const stats = new LoadStats();
    const generator = new LoadGenerator(send, commands, stats);
    generator.startClosedLoop(workload.inFlight);
    await sleep(ms);
    await generator.drain();
    return stats.measurement;
  };
  const source: LoadSource = {
    ...profilerFunctions,
    async measureWrites(ms) {
      const measurement = await measure(await sender, ms);
      acknowledged += measurement.completed;
      return measurement;
    },
    acknowledgedTotals: async () => [['commands', acknowledged]],
  };
  return source;
}

/** Starts a node whose commands are raw bytes, and returns its RPC functions. */
export function bytesNodeFunctions(setup: ProcessSetup): NodeProcess {
  const machine = new ChecksumStateMachine();
  const started = start(machine, setup);
  const sender = started.then(({ replica }): SendCommands => {
    return (commands, results) => replica.proposeMany(commands, results);
  });
  return {
    ...commonNodeFunctions(started),
    ...bytesLoadSource(sender, setup.workload),
    async state() {
      await (await started).replica.barrier('linearizable');
      return { totals: new Map([['commands', machine.commandCount]]), checksum: machine.checksum };
    },
  };
}

export function bytesClientFunctions({ members, workload }: ProcessSetup): LoadSource {
  const addresses = Object.values(members);
  const client = connectClient({ group: 'default', addresses, connector: tcpConnector() });
  const send: SendCommands = (commands, results) => client.proposeMany(commands, results);
  return bytesLoadSource(Promise.resolve(send), workload);
}

export function typedNodeFunctions(setup: ProcessSetup): NodeProcess {
  const { id, workload } = setup;
  const started = start(ledger, setup);
  const callers = started.then(
    (node) => new LedgerCallers([node], `node${id}-`, workload.inFlight),
  );
  return {
    ...profilerFunctions,
    ...commonNodeFunctions(started),
    measureWrites: async (ms) => (await callers).measureDeposits(ms),
    acknowledgedTotals: async () => (await callers).balances,
    state: async () => ({ totals: await (await started).queries.balances() }),
  };
}

/** Connects in small groups, because one process cannot complete 1,000 handshakes in time. */
async function connectClients({ members, workload }: ProcessSetup): Promise<LedgerCalls[]> {
  const clients: LedgerCalls[] = [];
  while (clients.length < workload.sessions) {
    const length = Math.min(connectsAtOnceMax, workload.sessions - clients.length);
    const added = Array.from({ length }, () =>
      connect({ machine: ledger, addresses: Object.values(members) }),
    );
    await Promise.all(added.map(({ queries }) => queries.balance('', { timeoutMs: 60_000 })));
    clients.push(...added);
  }
  return clients;
}

export function typedClientFunctions(setup: ProcessSetup): ClientProcess {
  const callers = connectClients(setup).then(
    (clients) => new LedgerCallers(clients, 'client-', setup.workload.inFlight),
  );
  return {
    ...profilerFunctions,
    measureWrites: async (ms) => (await callers).measureDeposits(ms),
    measureQueries: async (ms) => (await callers).measureQueries(ms),
    acknowledgedTotals: async () => (await callers).balances,
  };
}
