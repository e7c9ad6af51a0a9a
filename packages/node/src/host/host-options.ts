/** Checks the options of a host, and combines them with those of each of its nodes. */
import { resolve } from 'node:path';
import { defaultLimits, InvalidOptionError, type Logger, type PeerAddress } from '@rsl/core';
import { describeValue, hasMethod, isRecord, resolveUsers } from '@rsl/client/internal';
import { checkGroup, withInternalOptions } from '@rsl/core/internal';
import { checkOptionNames, type OptionNames, resolveLogger } from '@rsl/core/protocol';
import type { Users } from '@rsl/client';
import type { FileSnapshotsOptions } from '@rsl/snapshot';
import { haveSameAddresses, parseMembers } from '../addresses.ts';
import type { NodeOptions } from '../api.ts';
import { checkNodeOptions, nodeOptionNames } from '../startup/options.ts';
import type { HostedNodeOptions, HostOptions } from './api.ts';
import { groupDirectoryOf } from './group-storage.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** Each group can fill these buffers, so they are far smaller than those of a single node. */
const defaultBuffers = { cacheBytesMax: 256 * KiB, streamBytesMax: 256 * KiB };
/** Each group keeps this much of the shared log, and the log's index of it is in memory. */
const defaultSnapshots = {
  everySlots: 50_000,
  everyBytes: 32 * MiB,
  retainSlots: 1_000,
  retainBytes: 4 * MiB,
};
/** A client of each of many groups needs a connection of its own. */
const defaultConnectionsMax = 16_384;

const hostOptionNames: OptionNames<HostOptions> = {
  id: true,
  members: true,
  dataDir: true,
  listen: true,
  tls: true,
  resolve: true,
  allowPlaintext: true,
  allowMemoryStorage: true,
  log: true,
  transport: true,
  clients: true,
  users: true,
  limits: true,
  logger: true,
};

export interface HostSettings extends HostOptions {
  readonly users?: Users;
  /** This host's entry in `members`. */
  readonly ownMember: PeerAddress | undefined;
}

/** Validates the options without any I/O. Throws RSL_INVALID_OPTION. */
export function resolveHostOptions(options: HostOptions): HostSettings {
  checkOptionNames(options, hostOptionNames);
  const { clients = {}, dataDir, id, users: givenUsers, ...rest } = options;
  const members = checkNodeOptions(options);
  if (dataDir === undefined)
    throw new InvalidOptionError('dataDir', 'is required; give each host its own directory');
  for (const name of ['log', 'transport', 'clients'] as const) {
    if (!hasMethod(options[name], 'open')) continue;
    throw new InvalidOptionError(
      name,
      'a host takes only options here; for others, see openSharedTransport',
    );
  }
  if (options.limits !== undefined) checkOptionNames(options.limits, defaultLimits, 'limits.');
  const users = resolveUsers(givenUsers);
  return {
    ...rest,
    id,
    // An absolute path stays valid if the process changes its working directory.
    dataDir: resolve(dataDir),
    clients: clients && withDefaults('clients', { connectionsMax: defaultConnectionsMax }, clients),
    ...(users && { users }),
    ownMember: members.find((member) => member.id === id),
  };
}

/** Returns the options of a node of `host`, except for `log`. Throws RSL_INVALID_OPTION. */
export function combineOptions(host: HostSettings, options: HostedNodeOptions): NodeOptions {
  checkHostedOptions(host, options);
  const { group, members = host.members } = options;
  const { id, listen, users } = host;
  const limits = withDefaults('limits', host.limits ?? {}, options.limits);
  const { commandBytesMax = defaultLimits.commandBytesMax } = limits;
  const pendingBytesMax = Math.max(8 * MiB, 4 * commandBytesMax);
  const snapshots = withDefaults('snapshots', defaultSnapshots, options.snapshots);
  const store = withDefaults('snapshots.store', {}, snapshots.store);
  const timings = defaultTimingsFor(options.timings);
  // Every group reports the same delay of the event loop, so warn only if it risks an election.
  const turnMs = Math.ceil(timings.electionTimeoutMsMin / 2);
  return {
    ...options,
    id,
    members,
    dataDir: groupDirectoryOf(host.dataDir, group),
    ...(listen !== undefined && { listen }),
    ...(users && { users }),
    ...(host.allowMemoryStorage && { allowMemoryStorage: true }),
    // The default logger names the group by itself.
    ...(host.logger && { logger: withGroupField(resolveLogger(host.logger), group) }),
    limits: withDefaults('limits', { ...defaultBuffers, pendingBytesMax }, limits),
    timings: withDefaults('timings', timings, options.timings),
    slow: withDefaults('slow', { turnMs }, options.slow),
    snapshots: {
      ...snapshots,
      store: withInternalOptions<FileSnapshotsOptions>({ ...store, locksDirectory: false }),
    },
  };
}

function checkHostedOptions(host: HostSettings, options: HostedNodeOptions): void {
  checkOptionNames(options, nodeOptionNames);
  checkGroup(options.group);
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || name === 'limits' || name === 'members') continue;
    if (Object.hasOwn(hostOptionNames, name))
      throw new InvalidOptionError(name, 'is shared by all groups; pass it to startHost');
    if (['clock', 'isolation', 'random'].includes(name))
      throw new InvalidOptionError(name, 'is not supported on a host; remove it');
  }
  const { limits, members, snapshots } = options;
  const reason = "must stay in the group's directory, so that deleteGroup can delete them";
  if (hasMethod(snapshots, 'saveNow') || hasMethod(snapshots?.store, 'open'))
    throw new InvalidOptionError('snapshots', reason);
  // The host's limit determines the size of clients' frames, and the log's reserve of disk space.
  const bytesMax = host.limits?.commandBytesMax ?? defaultLimits.commandBytesMax;
  if ((limits?.commandBytesMax ?? 0) > bytesMax) {
    const problem = `exceeds the host's limit of ${bytesMax}; raise that in startHost`;
    throw new InvalidOptionError('limits.commandBytesMax', problem);
  }
  const own = parseMembers('members', members ?? {}).find(({ id }) => id === host.id);
  if (own && host.ownMember && !haveSameAddresses(own.addresses, host.ownMember.addresses)) {
    const problem = "differs from this host's address in startHost; list the same address";
    throw new InvalidOptionError(`members.${host.id}`, problem);
  }
}

/**
 * An idle group stops its timers and heartbeats. The other timings are long, because many busy
 * groups can hold up the event loop. Each default yields to the timings that are given.
 */
function defaultTimingsFor(given: NodeOptions['timings']) {
  const electionTimeoutMsMin =
    given?.electionTimeoutMsMin ?? Math.max(2_000, 6 * (given?.heartbeatMs ?? 0));
  const heartbeatMs = given?.heartbeatMs ?? Math.min(100, Math.ceil(electionTimeoutMsMin / 6));
  const quiesceAfterMs = Math.max(2_000, electionTimeoutMsMin);
  return { heartbeatMs, electionTimeoutMsMin, quiesceAfterMs };
}

/** Like spreading `given` over `defaults`, but an undefined value keeps its default. */
function withDefaults<T extends object>(name: string, defaults: NoInfer<T>, given?: T): T {
  if (given !== undefined && !isRecord(given))
    throw new InvalidOptionError(name, `expected an object, got ${describeValue(given)}`);
  const defined = Object.entries(given ?? {}).filter(([, value]) => value !== undefined);
  return { ...defaults, ...Object.fromEntries(defined) };
}

const withGroupField = (logger: Logger, group: string): Logger => ({
  debug: (fields, message) => logger.debug({ group, ...fields }, message),
  info: (fields, message) => logger.info({ group, ...fields }, message),
  warn: (fields, message) => logger.warn({ group, ...fields }, message),
  error: (fields, message) => logger.error({ group, ...fields }, message),
  get droppedLines() {
    return logger.droppedLines ?? 0;
  },
});
