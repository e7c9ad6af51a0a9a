/**
 * Runs one node of the ledger application as a child process. The first argument holds its options
 * as JSON. It answers every message from its parent with a `LedgerReport`.
 */
import type { ReplicaStatus } from '@rsl/core';
import { type MemberAddresses, silentLogger, startNode } from '@rsl/node';
import { releases } from './ledger.ts';

export interface LedgerOptions {
  readonly id: number;
  readonly release: keyof typeof releases;
  readonly members: MemberAddresses;
  readonly dataDir: string;
  readonly createsGroup: boolean;
}

export interface LedgerReport {
  readonly status: ReplicaStatus;
  /** The linearizable state, with the balances as a list of entries. */
  readonly state: unknown;
}

const { createsGroup, release, ...options } = JSON.parse(process.argv[2] ?? '') as LedgerOptions;
const patiently = { timeoutMs: 60_000 };

function exitWith(error: unknown): never {
  const { code, message } = error as { readonly code?: string; readonly message?: string };
  console.error(`${code}: ${message}`);
  process.exit(1);
}

const node = await startNode({
  ...options,
  machine: releases[release],
  // Frequent snapshots and a short log make each release load what another release has saved.
  snapshots: { everySlots: 100, compareEverySlots: 100, retainSlots: 100 },
  logger: silentLogger, // The test expects only a fatal error on stderr.
}).catch(exitWith);
node.on('stopped', ({ error }) => (error === undefined ? process.exit(0) : exitWith(error)));
process.on('SIGTERM', () => void node.close());
process.on('disconnect', () => process.exit(1));
if (createsGroup) await node.createGroup(patiently);

async function report(): Promise<LedgerReport> {
  const state = await node.queries.state(undefined, patiently);
  return { status: node.status(), state };
}

process.on('message', () => void report().then((reply) => process.send?.(reply), exitWith));
