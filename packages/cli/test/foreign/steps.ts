/** The things that an operator does with a path. As a child process, does them as another user. */
import { nvmLog } from '@rsl/log-nvm';
import { startHost, startNode } from '@rsl/node';
import { fileSnapshots } from '@rsl/snapshot';
import { addOperatorCommands, createBaseProgram } from 'rsl';
import { formatFailure } from 'rsl/internal';
import { machine } from './machine.ts';

export interface Start {
  readonly kind: 'node' | 'host';
  readonly dataDir: string;
  readonly address: string;
  readonly id?: number;
  readonly group?: string;
  readonly moved?: boolean;
  readonly nvm?: string;
  /** A directory for the snapshots, instead of the one in `dataDir`. */
  readonly snapshots?: string;
  /** Also creates the group, executes a command, and backs it up to this directory. */
  readonly backupTo?: string;
}

export type Step = Start | readonly string[];

const logger = { debug() {}, info() {}, warn() {}, error() {} };

async function start(step: Start): Promise<void> {
  const { address, backupTo, dataDir, group = 'default', id = 1, kind, moved = false, nvm } = step;
  const log = { segmentBytes: 64 * 1024, sync: 'none', moved } as const;
  const limits = { slotsInFlightMax: 2, commandBytesMax: 65_536, batchBytesMax: 65_536 };
  const options = { id, members: { [id]: address }, dataDir, log, logger };
  const host = kind === 'host' ? await startHost(options) : undefined;
  try {
    const custom = nvm && { log: nvmLog(nvm, { bytes: 4 * 1024 * 1024, moved }), limits };
    const store = step.snapshots && { snapshots: { store: fileSnapshots(step.snapshots) } };
    const node = await (host?.startNode({ group, machine }) ??
      startNode({ ...options, group, machine, ...custom, ...store }));
    try {
      if (backupTo === undefined) return;
      if (node.status().configuration === 0) await node.createGroup();
      node.campaign().catch(() => {});
      await node.commands.read(undefined, { timeoutMs: 60_000 });
      await node.backup(backupTo, { timeoutMs: 60_000 });
    } finally {
      await node.close();
    }
  } finally {
    await host?.close();
  }
}

/** Resolves with the error as `rsl` would print it, or with `done`. */
export async function perform(step: Step): Promise<string> {
  try {
    if ('kind' in step) await start(step);
    else await addOperatorCommands(createBaseProgram('rsl')).parseAsync(step, { from: 'user' });
    return 'done';
  } catch (error) {
    return formatFailure(error);
  }
}

if (process.argv[2] === 'as-user') {
  if (process.getuid?.() === 0) {
    process.setgroups?.([]);
    process.setgid?.(65_534);
    process.setuid?.(65_534);
  }
  process.on('message', (step: Step) => void perform(step).then((text) => process.send?.(text)));
}
