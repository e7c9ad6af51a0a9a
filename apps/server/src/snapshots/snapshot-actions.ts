/** Implements `rsl-server snapshot` by calling a running server. Results are printed as JSON. */
import type { SnapshotMeta } from '@rsl/core/protocol';
import { copySnapshot, type SavedSnapshot } from '@rsl/snapshot';
import {
  type AdminClient,
  type ServerAddress,
  withAdminClient,
  withPolling,
} from '../cli-common/admin-client.ts';
import { parseJsonReply } from '../cli-common/admin-reply.ts';
import { printJson, printToStderr } from '../cli-common/output.ts';
import { canShowProgress, showProgress, withProgress } from '../cli-common/progress.ts';
import type { SnapshotActions } from './snapshot-command.ts';
import type { SnapshotStatus } from './snapshot-tracker.ts';

const chunkBytes = 256 * 1024;
/** The server may delete a snapshot while it is being copied. The copy then starts again. */
const copyAttemptsMax = 5;

export const snapshotActions: SnapshotActions = {
  async saveSnapshot(client) {
    const reply = await requestWithProgress(client, 'SAVE');
    const { meta, location } = parseJsonReply(reply) as SavedSnapshot;
    printJson({ ...summarize(meta), location });
  },
  async fetchSnapshot(client) {
    const reply = await requestWithProgress(client, 'FETCH');
    const fetched = parseJsonReply(reply) as SavedSnapshot | { readonly meta: null };
    if (fetched.meta === null) printToStderr('no connected member has a newer snapshot');
    else printJson({ ...summarize(fetched.meta), location: fetched.location });
  },
  async listSnapshots(client) {
    for (const meta of await withAdminClient(client, requestSnapshotList))
      printJson(summarize(meta));
  },
  async pauseSnapshots(client) {
    await withAdminClient(client, (server) => server.request('RSL.SNAPSHOT', 'PAUSE'));
  },
  async resumeSnapshots(client) {
    await withAdminClient(client, (server) => server.request('RSL.SNAPSHOT', 'RESUME'));
  },
  async copySnapshot({ client, to }) {
    await withProgress(() => withAdminClient(client, (server) => copyNewest(server, to)));
  },
};

async function copyNewest(server: AdminClient, directory: string): Promise<void> {
  const { group } = await server.requestJson<{ group: string }>('RSL.STATUS');
  for (let attempt = 1; ; attempt++) {
    const [meta] = await requestSnapshotList(server);
    if (meta === undefined) {
      throw new Error('the server has no snapshot yet; run `rsl-server snapshot save` first');
    }
    const read = (offset: number): Promise<Buffer> =>
      server.request('RSL.SNAPSHOT', 'READ', meta.digest, offset, chunkBytes);
    const onBytes = (done: number): void =>
      showProgress({ label: 'copying the snapshot', done, total: meta.bytes });
    try {
      const copy = await copySnapshot({ directory, group, meta, read, onBytes });
      return printJson({ ...summarize(copy.meta), location: copy.location });
    } catch (error) {
      if (!isSnapshotGone(error) || attempt === copyAttemptsMax) throw error;
    }
  }
}

const requestSnapshotList = (server: AdminClient): Promise<readonly SnapshotMeta[]> =>
  server.requestJson('RSL.SNAPSHOT', 'LIST');

function requestWithProgress(client: ServerAddress, subcommand: 'SAVE' | 'FETCH'): Promise<Buffer> {
  const request = (): Promise<Buffer> =>
    withAdminClient(client, (server) =>
      server.requestWithoutClientTimeout('RSL.SNAPSHOT', subcommand),
    );
  if (!canShowProgress()) return request();
  const kind = subcommand === 'SAVE' ? 'saving' : 'copying';
  const label = `${kind} a snapshot`;
  const poll = async (server: AdminClient): Promise<void> => {
    const status = await server.requestJson<{ server: { snapshots: SnapshotStatus } }>(
      'RSL.STATUS',
    );
    const operation = status.server.snapshots.inProgress.find((other) => other.kind === kind);
    if (operation) showProgress({ label, done: operation.bytes, total: operation.bytesTotal });
  };
  return withProgress(() => {
    showProgress({ label });
    return withPolling(client, poll, request);
  });
}

/** The server's error replies start with their code. */
const isSnapshotGone = (error: unknown): boolean =>
  error instanceof Error && error.message.startsWith('RSL_SNAPSHOT_GONE');

const summarize = ({ slot, bytes, digest }: SnapshotMeta): object => ({ slot, bytes, digest });
