/** Defines `rsl backup` and `rsl snapshot`. Results are printed as JSON. */
import { InvalidOptionError, isRslError } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { AdminConnection } from '@rsl/node';
import { writeBackup } from '@rsl/node/internal';
import type { Command } from 'commander';
import type { FollowFlags } from '../archiver/follow.ts';
import { toPrintable } from '../common/format.ts';
import { parseDuration, parseHostPort, timeoutOption } from '../common/option-parsers.ts';
import { printJson, printToStderr } from '../common/output.ts';
import { showProgress, withProgress } from '../common/progress.ts';
import {
  nodeCommand,
  pollOptions,
  type RemoteFlags,
  remoteCommand,
  withAnyNode,
  withOneNode,
  withPolling,
} from '../common/remote.ts';

type CopyFlags = RemoteFlags & { readonly to: string };
type BackupFlags = CopyFlags &
  Partial<FollowFlags> & { readonly timeout: number; readonly follow?: boolean };

const defaultKeep = '7d';

/** Saving has no time limit. The polling for its progress detects a node that has gone silent. */
const untilDone = { timeoutMs: 2_000_000_000 };
const toOption = ['--to <directory>', 'directory on this machine, created if missing'] as const;

export function addSnapshotCommands(root: Command): void {
  remoteCommand(root, 'backup')
    .description('Writes a backup with every acknowledged command to a directory on this machine.')
    .requiredOption(...toOption)
    .addOption(timeoutOption(10))
    .option('--follow', 'keep running, and archive every slot, so that any time can be restored')
    .option(
      '--keep <duration>',
      `with --follow: how far back the archive reaches (default: ${defaultKeep})`,
      parseDuration,
    )
    .option('--metrics <host:port>', 'with --follow: serve the lag at /metrics', parseHostPort)
    .action(runBackup);
  const snapshot = root.command('snapshot').description('Manages the snapshots of one node.');
  const add = (
    name: string,
    description: string,
    run: (node: AdminConnection, self: number, flags: CopyFlags) => Promise<unknown>,
  ): Command =>
    nodeCommand(snapshot, name)
      .description(description)
      .action(async (flags: CopyFlags) => {
        await withOneNode(flags, (node, self) => run(node, self, flags));
      });
  add(
    'save',
    'Saves a snapshot and prints its location once it is durable.',
    async (node, self) => {
      const { location, meta } = await track(node, node.call('snapshot.save', {}, untilDone));
      printJson({ self, ...summarize(meta), location });
    },
  );
  add('fetch', 'Downloads a newer snapshot from another member, if any.', async (node, self) => {
    const fetched = await track(node, node.call('snapshot.fetch', {}, untilDone));
    if (fetched === null) printToStderr('no connected member has a newer snapshot');
    else printJson({ self, ...summarize(fetched.meta), location: fetched.location });
  });
  add('list', 'Lists the snapshots of the node, newest first.', async (node, self) => {
    const { failure, isSavingPaused, stored } = await node.call('snapshot.list');
    for (const meta of stored) printJson(summarize(meta));
    if (isSavingPaused)
      printToStderr(`member ${self} has paused saving; see \`rsl snapshot resume\``);
    if (failure !== undefined) printToStderr(`member ${self}: ${toPrintable(failure)}`);
  });
  add('pause', 'Pauses automatic snapshots until `resume` or a restart.', (node, self) =>
    node.call('snapshot.pause').then(() => printJson({ self, isSavingPaused: true })),
  );
  add('resume', 'Resumes automatic snapshots after `pause`.', (node, self) =>
    node.call('snapshot.resume').then(() => printJson({ self, isSavingPaused: false })),
  );
  add('copy', 'Copies the newest snapshot, even without a majority.', async (node, _, flags) =>
    download(node, await node.call('snapshot.open-stored'), flags),
  ).requiredOption(...toOption);
}

async function runBackup(flags: BackupFlags, command: Command): Promise<void> {
  if (flags.follow === true) {
    const { followUntilStopped } = await import('../archiver/follow.ts');
    return followUntilStopped({ ...flags, keep: flags.keep ?? parseDuration(defaultKeep) });
  }
  for (const name of ['keep', 'metrics'])
    if (command.getOptionValueSource(name) === 'cli')
      throw new InvalidOptionError(`--${name}`, 'applies only with --follow');
  return withAnyNode(flags, (node) => backUp(node, flags));
}

async function backUp(node: AdminConnection, flags: CopyFlags & { timeout: number }) {
  // The timeout limits only the wait for the group.
  const args = { waitMs: 1_000 * flags.timeout };
  const opening = node.call('snapshot.open-current', args, untilDone);
  const meta = await track(node, opening).catch((error: unknown) => {
    if (isRslError(error, 'RSL_NOT_LEADER'))
      error.message +=
        '; no backup was made, because this node may lack recent commands. Use another node, or ' +
        'take what this one has with `rsl snapshot save` and `rsl snapshot copy`';
    throw error;
  });
  await download(node, meta, flags);
}

/** Copies the snapshot that `node` has opened. */
async function download(node: AdminConnection, meta: SnapshotMeta, { group, to }: CopyFlags) {
  const read = (offset: number) => node.call('snapshot.read', { offset }, pollOptions);
  // The node closes the snapshot with the connection.
  const reader = { meta, read, close: async () => {} };
  const onBytes = (done: number): void =>
    showProgress({ label: 'copying the snapshot', done, total: meta.bytes });
  printJson(await withProgress(() => writeBackup(reader, { directory: to, group, onBytes })));
}

/** Shows what the node is doing with snapshots until `work` settles. */
const track = <T>(node: AdminConnection, work: Promise<T>): Promise<T> => {
  work.catch(() => {}); // `withProgress` may first load its library.
  return withProgress(() =>
    withPolling(work, async () => {
      const [operation] = (await node.call('snapshot.list', {}, pollOptions)).inProgress;
      if (operation === undefined) return showProgress({ label: 'waiting for the node' });
      const { bytes: done, bytesTotal: total, kind } = operation;
      showProgress({ label: `${kind} a snapshot`, done, total });
    }),
  );
};

const summarize = ({ slot, bytes, digest }: SnapshotMeta): object => ({ slot, bytes, digest });
