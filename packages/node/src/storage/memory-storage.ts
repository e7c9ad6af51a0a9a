/** Refuses to keep the files of a node in memory (tmpfs, ramfs) if other machines can reach it. */
import { isAbsolute, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { findNonlocalStorage } from '@rsl/platform';
import { isLoopback, parseAddress } from '@rsl/transport-tcp';
import { parseMembers } from '../addresses.ts';
import type { NodeOptions } from '../api.ts';
import { resolveStorage, type Storage } from './storage.ts';

type MemoryOptions = Pick<NodeOptions, 'allowMemoryStorage' | 'id' | 'listen' | 'members'>;

/**
 * Throws RSL_INVALID_OPTION if one of `locations` is an absolute path in memory. The path need not
 * exist. A node that listens only on loopback passes, because that suits tests.
 */
export function checkMemoryStorage(options: MemoryOptions, locations: readonly unknown[]): void {
  const exposed = findExposedAddress(options);
  if (options.allowMemoryStorage === true || exposed === undefined) return;
  const paths = locations.filter((at): at is string => typeof at === 'string' && isAbsolute(at));
  const path = paths.find((at) => findNonlocalStorage(at) === 'memory');
  if (path === undefined) return;
  throw new InvalidOptionError(
    'allowMemoryStorage',
    `${path} is in memory, so a reboot erases it, and ${exposed} can be reached from other ` +
      'machines. Put it on a disk, and check that the disk is mounted. If the data may be lost, ' +
      'pass allowMemoryStorage: true',
  );
}

function findExposedAddress({ id, listen, members }: MemoryOptions): string | undefined {
  const ownMember = parseMembers('members', members).find((member) => member.id === id);
  const { client, rdma, tcp } = ownMember?.addresses ?? {};
  const addresses = listen === undefined ? [tcp, rdma] : [listen];
  return [...addresses, client === tcp ? undefined : client].find((address) => {
    const host = parseAddress(address ?? '')?.host;
    return host !== undefined && !isLoopback(host);
  });
}

/** Like `resolveStorage`, but also checks where the log, the snapshots and `dataDir` are. */
export function checkedStorageOf(options: NodeOptions): Storage {
  const { log, snapshots } = resolveStorage(options);
  const dataDir = options.dataDir && resolve(options.dataDir);
  checkMemoryStorage(options, [dataDir, log.location, snapshots.location]);
  return { log, snapshots };
}

/** Wraps the `store` option, whose location is known only once the store has been created. */
export function checkedStoreOf(options: NodeOptions): NodeOptions['store'] {
  const { store } = options;
  if (typeof store !== 'function') return store;
  return () => {
    const created = store() as { readonly location?: unknown } | undefined;
    checkMemoryStorage(options, [created?.location]);
    return created;
  };
}
