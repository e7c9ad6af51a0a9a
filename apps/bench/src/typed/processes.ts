/** The child processes of `--api typed`. Each one runs a node or a client of @rsl/node. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type NodeMachine, type RslNode, startNode } from '@rsl/node';
import { ChecksumStateMachine } from '../checksum-state-machine.ts';
import { LoadGenerator, LoadStats, type SendCommands } from '../load/load-generator.ts';
import { RandomCommands } from '../load/random-commands.ts';
import { profilerFunctions } from '../processes/profiler.ts';
import type { Measurement, Workload } from '../workload.ts';
import { LedgerCallers, ledger } from './ledger.ts';

export interface ProcessSetup {
  /** The ID of the node. A client ignores it. */
  readonly id: number;
  readonly members: Readonly<Record<number, string>>;
  readonly dataDir: string;
  readonly workload: Workload;
}

async function start<M extends NodeMachine>(machine: M, setup: ProcessSetup): Promise<RslNode<M>> {
  const { dataDir, id, members, workload } = setup;
  const { isolation, store } = workload;
  const log = store === 'unsynced' ? ({ sync: 'none' } as const) : {};
  const isTypedMachine = 'create' in machine;
  // Disable the development checks, whose overhead would distort the results.
  const checks = isTypedMachine && { checks: false };
  const node = await startNode({ machine, id, members, dataDir, isolation, log, ...checks });
  if (id === 1) await node.createGroup(); // Every run has new data directories.
  return node;
}

/** Starts a node whose commands are raw bytes, and returns its RPC functions. */
export function bytesNodeFunctions(setup: ProcessSetup) {
  const { inFlight, payloadBytes } = setup.workload;
  const machine = new ChecksumStateMachine();
  const started = start(machine, setup);
  const commands = new RandomCommands(payloadBytes);
  return {
    ...profilerFunctions,
    isLeader: async () => (await started).status().state === 'leader',
    async measure(ms: number): Promise<Measurement> {
      const { replica } = await started;
      const send: SendCommands = (list, results) => replica.proposeMany(list, results);
      const stats = new LoadStats();
      const generator = new LoadGenerator(send, commands, stats);
      generator.startClosedLoop(inFlight);
      await sleep(ms);
      await generator.drain();
      return stats.measurement;
    },
    async state() {
      await (await started).replica.barrier('linearizable');
      return { commandCount: machine.commandCount, checksum: machine.checksum };
    },
  };
}

export function typedNodeFunctions(setup: ProcessSetup) {
  const { id, workload } = setup;
  const started = start(ledger, setup);
  const callers = started.then((node) => new LedgerCallers(node, `node${id}-`, workload.inFlight));
  return {
    ...profilerFunctions,
    isLeader: async () => (await started).status().state === 'leader',
    measure: async (ms: number) => (await callers).measureDeposits(ms),
    expectedBalances: async () => (await callers).balances,
    state: async () => (await started).queries.balances(),
  };
}

export function typedClientFunctions({ members, workload }: ProcessSetup) {
  const client = connect({ machine: ledger, addresses: Object.values(members) });
  const callers = new LedgerCallers(client, 'client-', workload.inFlight);
  return {
    ...profilerFunctions,
    measureWrites: (ms: number) => callers.measureDeposits(ms),
    measureQueries: (ms: number) => callers.measureQueries(ms),
    expectedBalances: async () => callers.balances,
  };
}

export type BytesNode = ReturnType<typeof bytesNodeFunctions>;
export type TypedNode = ReturnType<typeof typedNodeFunctions>;
export type TypedClient = ReturnType<typeof typedClientFunctions>;
