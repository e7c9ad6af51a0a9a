/**
 * Supports a *local node*: one that is started without `id` and `members`, and is the only member
 * of its group. It creates that group by itself, so its `dataDir` is marked, and never passes
 * between a local node and a member of a larger group.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { hasMethod, isRecord } from '@rsl/client/internal';
import {
  type Alarm,
  type Factory,
  InvalidOptionError,
  type Logger,
  RslError,
  type Slot,
} from '@rsl/core';
import { realTimers, type Transport } from '@rsl/core/protocol';
import { removeFileSync, replaceFile } from '@rsl/platform';
import type { LocalNodeOptions, NodeOptions } from '../api.ts';
import { readLocation } from '../storage/log-location.ts';
import { createDirectory, withStorageErrors } from '@rsl/storage/data-files';
import type { RunningNode } from '../running/running-node.ts';

const address = 'local';
const pollMs = 2;
const markerOf = (dataDir: string): string => resolve(dataDir, 'local-node');

const noPeers: Factory<Transport> = {
  open: async () => ({
    address,
    open: () => ({ setPeers() {}, send: () => false, queuedBytes: () => 0, close() {} }),
    close: async () => {},
  }),
};

export const isLocalNode = ({ transport }: Pick<NodeOptions, 'transport'>): boolean =>
  transport === noPeers;

/** Fills in the options of a local node, and returns any others unchanged. */
export function completeOptions(options: NodeOptions | LocalNodeOptions): NodeOptions {
  const given = options as Partial<NodeOptions>;
  if (!isRecord(options as unknown) || (given.id !== undefined && given.members !== undefined))
    return options as NodeOptions;
  if (given.id !== undefined || given.members !== undefined) {
    const [missing, other] = given.id === undefined ? ['id', 'members'] : ['members', 'id'];
    const reason = `is required with \`${other}\`; omit both to run a single local node`;
    throw new InvalidOptionError(missing, reason);
  }
  if (given.dataDir === undefined)
    throw new InvalidOptionError('dataDir', 'is required; give each node its own directory');
  const peerOption = (['transport', 'resolve'] as const).find((name) => given[name] !== undefined);
  const unsupported = given.isolation === 'thread' ? 'isolation' : peerOption;
  if (unsupported !== undefined) {
    const reason = 'does not apply to a single local node; remove it, or pass `id` and `members`';
    throw new InvalidOptionError(unsupported, reason);
  }
  const members = { 1: { local: address } };
  const local = { ...options, id: 1, members, transport: noPeers };
  const { clients = {}, tls } = options;
  if (tls === undefined || !isRecord(clients) || hasMethod(clients, 'open')) return local;
  // Clients are the only traffic to encrypt.
  return { ...local, tls: undefined, clients: { ...clients, tls } };
}

/** Throws RSL_WRONG_STORE if `dataDir` was last used by the other kind of node. */
export function checkDirectoryKind(dataDir: string, isLocal: boolean): void {
  const isMarked = fs.existsSync(markerOf(dataDir));
  if (isMarked && !isLocal) {
    throw new RslError(
      'RSL_WRONG_STORE',
      `${dataDir} belongs to a single local node; start it without \`id\` and \`members\`. To ` +
        'move its data to a larger group, call node.backup(), and restoreBackup() for each member',
    );
  }
  if (isMarked || !isLocal) return;
  const hasFile = (name: string): boolean => fs.existsSync(resolve(dataDir, name));
  if (readLocation(dataDir) !== undefined || ['address.json', 'groups'].some(hasFile))
    throw memberDataError(dataDir);
}

const memberDataError = (place: string): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    `${place} belongs to a node that was started with \`id\` and \`members\`; pass them again, ` +
      'or give the local node another directory',
  );

/** Call this before the log is created. Returns a function to call if the start then fails. */
export function markLocalDirectory(dataDir: string): () => void {
  const marker = markerOf(dataDir);
  if (fs.existsSync(marker)) return () => {};
  withStorageErrors(`write ${marker}`, () => {
    createDirectory(resolve(dataDir));
    replaceFile(marker, '');
  });
  return () => {
    if (readLocation(dataDir) === undefined) removeFileSync(marker);
  };
}

/** Creates the group if needed, and waits until it runs this node's release, or never will. */
export async function startLocalGroup(
  node: RunningNode,
  { dataDir, skip = [] }: Pick<NodeOptions, 'skip'> & { readonly dataDir: string },
  logger: Logger,
): Promise<void> {
  const { members, store } = node.status();
  // A custom log is outside `dataDir`, so the marker does not vouch for it.
  if (members.some(({ addresses }) => addresses['local'] !== address))
    throw memberDataError('the log');
  // A copied log gets a new store ID, and cannot vote until a majority has admitted that ID.
  if (members.some((member) => member.store !== store)) throw copiedDataError();
  await createGroupOnce(node, dataDir);
  // This only saves an election timeout. The loop below finds out why a node cannot lead.
  node.campaign().catch(() => {});
  // Until the node has recovered, it may still execute a switch that its log holds.
  let isRecovered = false;
  node.once('recovered', () => (isRecovered = true));
  for (; node.status().state !== 'stopped'; await realTimers.sleep(pollMs)) {
    const { alarms, release } = node.status();
    for (const alarm of alarms) checkNotStuck(alarm, skip);
    if (release === undefined) return;
    const { active, failed, missing, own } = release;
    if (missing !== undefined) throw missingCopyError(missing);
    if (isRecovered && active === own) return;
    if (!isRecovered || failed !== own) continue;
    const reason = alarms.find(({ kind }) => kind === 'release-failed')?.message;
    const message = `this node's code is not in use: ${reason ?? 'its release has failed'}`;
    return logger.warn({ release: own, active }, message);
  }
}

/** Nobody else can finish a slot before which a local node waits, or confirm its skip. */
function checkNotStuck({ handler, kind, slot = 0 }: Alarm, skip: readonly Slot[]): void {
  if (kind === 'skip-unconfirmed')
    throw new InvalidOptionError(
      'skip',
      `this node cannot tell whether it has finished slot ${slot}, as after a kill. To give up ` +
        'any results that it has returned from there on, add skipWithout: [1]',
    );
  if (kind !== 'slot-stuck' || skip.includes(slot)) return;
  throw new RslError(
    'RSL_STATE_MACHINE_FAILED',
    `the process has ended twice in slot ${slot}${handler ? `, in ${handler}` : ''}. If the slot ` +
      'needs more memory, stack or time (slotTimeoutMs), start again with more. Otherwise start ' +
      `once with skip: [${slot}], which drops the slot's calls, and with a fix if you have one`,
  );
}

/** The marker is empty until the group exists. From then on, a log without a group is a loss. */
async function createGroupOnce(node: RunningNode, dataDir: string): Promise<void> {
  const marker = markerOf(dataDir);
  const hadGroup = withStorageErrors(`read ${marker}`, () => fs.statSync(marker).size > 0);
  if (node.status().members.length === 0) {
    if (hadGroup) throw lostLogError(dataDir);
    await node.createGroup();
  }
  if (!hadGroup) withStorageErrors(`write ${marker}`, () => replaceFile(marker, 'created\n'));
}

const lostLogError = (dataDir: string): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    `the node in ${dataDir} has run before, but its log is empty; mount the log's volume, or ` +
      'put the log back in place of the empty one. If it is lost, restore a backup into a new ' +
      'directory. To start without any data, use a new directory',
  );

const copiedDataError = (): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    'dataDir is a copy, which a single local node cannot use. Start with the original, or ' +
      'copy the stopped original again and start with `log: { moved: true }`. If only this copy ' +
      'is left, run `rsl recover --data COPY --to NEW`, and start with NEW',
  );

/** A local node has no peer to catch up from. */
const missingCopyError = (id: string): RslError =>
  new RslError(
    'RSL_RELEASE_MISSING',
    `the data needs release ${id}, of which this node has no copy; start once with that code. ` +
      'If it has no `module: import.meta.url`, no copy is kept, so then take a backup, and ' +
      'restore that for the new code',
  );
