/**
 * Runs one replica of the ledger application as a child process. The first argument holds its
 * options as JSON. It answers every message from its parent with a `LedgerReport`.
 */
import { join } from 'node:path';
import { type PeerAddress, type ReplicaStatus, silentLogger, startReplica } from '@rsl/core';
import { serveClients } from '@rsl/client';
import { withInternalOptions } from '@rsl/core/internal';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { tcp, tcpListener } from '@rsl/transport-tcp';
import { ledgerV1, ledgerV2 } from './ledger.ts';

export interface LedgerOptions {
  readonly id: number;
  readonly release: 1 | 2;
  readonly groupVersionMax?: number;
  readonly members: readonly PeerAddress[];
  readonly directory: string;
  readonly bootstraps: boolean;
}

export interface LedgerReport {
  readonly status: ReplicaStatus;
  /** The linearizable state, with the balances as a list of entries. */
  readonly state: unknown;
}

const { id, release, members, directory, bootstraps, ...hold } = JSON.parse(
  process.argv[2] ?? '',
) as LedgerOptions;
const { client = '', tcp: listen = '' } = members[id - 1]?.addresses ?? {};
const stateMachine = (release === 1 ? ledgerV1 : ledgerV2).create();

function exitWith(error: unknown): never {
  const { code, message } = error as { readonly code?: string; readonly message?: string };
  console.error(`${code}: ${message}`);
  process.exit(1);
}

// Frequent snapshots and a short log make each release load what the other release has saved.
const snapshotLayer = snapshots({
  store: fileSnapshots(join(directory, 'snapshots')),
  everySlots: 100,
  compareEverySlots: 100,
  retainSlots: 100,
});
const replica = await startReplica({
  group: 'ledger',
  self: id,
  stateMachine,
  log: fileLog(join(directory, 'log')),
  transport: tcp(withInternalOptions({ listen, reconnectDelayMsMax: 100 })),
  peers: members.filter((member) => member.id !== id),
  layers: [snapshotLayer],
  logger: silentLogger, // The test expects only a fatal error on stderr.
  ...hold,
}).catch(exitWith);
replica.on('stopped', ({ error }) => (error === undefined ? process.exit(0) : exitWith(error)));
process.on('SIGTERM', () => void replica.close());
process.on('disconnect', () => process.exit(1));
await serveClients(replica, { listen: tcpListener(client), stateMachine, logger: silentLogger });
if (bootstraps) await replica.bootstrap(members, { timeoutMs: 60_000 });

async function report(): Promise<LedgerReport> {
  await replica.barrier('linearizable', { timeoutMs: 60_000 });
  const { state } = stateMachine;
  return { status: replica.status(), state: { ...state, balances: [...state.balances] } };
}

process.on('message', () => void report().then((reply) => process.send?.(reply), exitWith));
