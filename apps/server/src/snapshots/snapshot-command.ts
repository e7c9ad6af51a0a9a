/** Defines the `snapshot save`, `fetch`, `list`, `pause`, `resume` and `copy` subcommands. */
import type { HostPort } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import { clientOption } from '../cli-common/option-parsers.ts';

export interface SnapshotCopyOptions {
  readonly client: HostPort;
  /** A snapshot directory, created if missing. */
  readonly to: string;
}

export interface SnapshotActions {
  saveSnapshot(this: void, client: HostPort): Promise<void>;
  fetchSnapshot(this: void, client: HostPort): Promise<void>;
  listSnapshots(this: void, client: HostPort): Promise<void>;
  pauseSnapshots(this: void, client: HostPort): Promise<void>;
  resumeSnapshots(this: void, client: HostPort): Promise<void>;
  copySnapshot(this: void, options: SnapshotCopyOptions): Promise<void>;
}

export function addSnapshotCommands(root: Command, actions: SnapshotActions): void {
  const snapshot = root
    .command('snapshot')
    .description('Manages the snapshots of a running server; see README.md.');
  const add = (name: string, description: string): Command =>
    snapshot.command(name).description(description).addOption(clientOption());
  for (const [name, action, description] of [
    ['save', actions.saveSnapshot, 'Saves a snapshot and prints its location once it is durable.'],
    ['fetch', actions.fetchSnapshot, 'Downloads a newer snapshot from another member, if any.'],
    ['list', actions.listSnapshots, 'Lists the snapshots of the server, newest first.'],
    ['pause', actions.pauseSnapshots, 'Pauses automatic snapshots until `resume` or a restart.'],
    ['resume', actions.resumeSnapshots, 'Resumes automatic snapshots after `pause`.'],
  ] as const) {
    add(name, description).action(({ client }: { client: HostPort }) => action(client));
  }
  add('copy', 'Copies the newest snapshot to a directory and verifies it.')
    .requiredOption('--to <directory>', 'snapshot directory, created if missing')
    .action((options: SnapshotCopyOptions) => actions.copySnapshot(options));
}
