import type { Command } from 'commander';
import type { HostPort } from '@rsl/transport-tcp';

/** What `rsl-server snapshot copy` was told. */
export interface SnapshotCopyOptions {
  readonly client: HostPort;
  /** A directory of snapshots; made if missing. */
  readonly to: string;
}

export interface SnapshotActions {
  saveSnapshot(this: void, client: HostPort): Promise<void>;
  listSnapshots(this: void, client: HostPort): Promise<void>;
  pauseSnapshots(this: void, client: HostPort): Promise<void>;
  resumeSnapshots(this: void, client: HostPort): Promise<void>;
  copySnapshot(this: void, given: SnapshotCopyOptions): Promise<void>;
}

interface Address {
  readonly flags: string;
  readonly parse: (text: string) => HostPort;
}

/** `snapshot save|list|stop|allow|copy`: an operator's hand on a server that runs. */
export function addSnapshotCommands(
  root: Command,
  actions: SnapshotActions,
  address: Address,
): void {
  const snapshot = root
    .command('snapshot')
    .description('Saves, lists and copies the snapshots of a running server; see README.md.');
  const asking = (name: string, about: string): Command =>
    snapshot
      .command(name)
      .description(about)
      .requiredOption(address.flags, 'where the server listens for clients', address.parse);
  type Given = { readonly client: HostPort };
  asking('save', 'Saves one now, waits until it is durable, and prints where it is.').action(
    ({ client }: Given) => actions.saveSnapshot(client),
  );
  asking('list', 'Prints those that the server has, the newest first.').action(
    ({ client }: Given) => actions.listSnapshots(client),
  );
  asking('pause', 'None is saved by itself until `allow` or a restart; the log grows.').action(
    ({ client }: Given) => actions.pauseSnapshots(client),
  );
  asking('resume', 'They are saved by themselves again.').action(({ client }: Given) =>
    actions.resumeSnapshots(client),
  );
  asking('copy', 'Copies the newest one into a directory while the server runs, and verifies it.')
    .requiredOption('--to <directory>', 'a directory of snapshots; made if missing')
    .action((given: SnapshotCopyOptions) => actions.copySnapshot(given));
}
