/** `startHost`: opens the log and the port that the nodes of many groups share. */
import { join } from 'node:path';
import { type Factory, type Logger, openSharedTransport, RslError } from '@rsl/core';
import { GroupRouter, withOptionPrefix } from '@rsl/client/internal';
import { checkNoDuplicateCore, systemRandom } from '@rsl/core/internal';
import {
  checkRealTimers,
  createOpenContext,
  jsRuntime,
  type ProcessContext,
  resolveLogger,
  systemClock,
  type Transport,
} from '@rsl/core/protocol';
import { type OpenSharedLog, sharedFileLog } from '@rsl/log-file';
import { checkHostDirectory } from '../storage/check-directory.ts';
import { warnOfFileSystem } from '../storage/file-system-warnings.ts';
import { checkMemoryStorage } from '../storage/memory-storage.ts';
import { resolveNetwork } from '../startup/network.ts';
import type { HostOptions, RslHost } from './api.ts';
import { GroupStorage } from './group-storage.ts';
import { type HostSettings, resolveHostOptions } from './host-options.ts';
import { type HostParts, RunningHost } from './running-host.ts';

/**
 * Starts a host, which runs the nodes of up to 4,096 groups on one port and one log. It finishes
 * any deletions that a crash has interrupted, but starts no node; see `RslHost.listGroups`.
 *
 * A failed start leaves nothing open. It rejects with:
 *
 * - RSL_INVALID_OPTION, before anything is created.
 * - RSL_UNSUPPORTED_ENVIRONMENT under `node --permission`, or if the packages were bundled.
 * - RSL_WRONG_STORE if `dataDir` belongs to a single node from `startNode` or to another ID, is a
 *   copy, or holds another program's files.
 * - RSL_STORAGE_LOCKED if `dataDir` is in use.
 * - RSL_LISTEN_FAILED if the host cannot listen on its address.
 */
export function startHost(options: HostOptions): Promise<RslHost> {
  return openHost(options, { clock: systemClock, random: systemRandom });
}

/** Implements `startHost`. The simulator passes its own `environment`. */
export async function openHost(
  options: HostOptions,
  environment: Pick<ProcessContext, 'clock' | 'random'> & Pick<HostParts, 'startReplica'>,
): Promise<RslHost> {
  const { clock, random, startReplica } = environment;
  const settings = resolveHostOptions(options);
  jsRuntime.checkVersion();
  checkRealTimers();
  checkNoDuplicateCore({ ...options });
  const { dataDir, id, limits = {} } = settings;
  const logger = resolveLogger(settings.logger);
  const context = { ...createOpenContext({ group: '', self: id, limits }), clock, random, logger };
  const network = resolveNetwork(settings, settings.ownMember);
  const log = withOptionPrefix('log', () => sharedFileLog(join(dataDir, 'log'), settings.log));
  checkMemoryStorage(settings, [dataDir, join(dataDir, 'log'), join(dataDir, 'groups')]);
  checkHostDirectory(dataDir);
  /** What has been opened so far, in the order in which to close it. */
  const opened: { close(): Promise<void> }[] = [];
  const close = async (): Promise<void> => {
    const errors: unknown[] = [];
    for (const part of opened) await part.close().catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
  };
  try {
    const openLog = await log.open({ ...context, refusesCopies: true });
    opened.unshift(openLog);
    checkOwnId(openLog, settings);
    warnOfFileSystem(dataDir, logger);
    const storage = new GroupStorage(dataDir, openLog);
    await storage.recover(logger);
    // The built-in transport, unlike a custom one, needs no group in its context.
    const transport = network.transport as Factory<Transport, ProcessContext>;
    const sharedTransport = await openSharedTransport({
      transport,
      clock,
      random,
      logger: withoutMissingGroupWarnings(logger),
    });
    opened.unshift(sharedTransport);
    const isStored = (group: string): boolean => storage.hasDirectory(group);
    const access = { ...context, requiresLogin: settings.users !== undefined };
    const router = network.clients && (await GroupRouter.open(network.clients, access, isStored));
    if (router !== undefined) opened.unshift(router);
    const shared = {
      transport: sharedTransport,
      clock,
      dataDir,
      network: { ...network, clients: router?.listen },
    };
    const parts = { settings, shared, log: log.group(), openLog, storage, close };
    return new RunningHost({ ...parts, startReplica });
  } catch (error) {
    // A failure to close must not hide the reason why the start failed.
    await close().catch(() => {});
    throw error;
  }
}

function checkOwnId(log: OpenSharedLog, { dataDir, id }: HostSettings): void {
  const otherId = [...log.listGroups().values()].find((replica) => replica !== id);
  if (otherId === undefined) return;
  const problem = `${dataDir} belongs to host ${otherId}, not ${id}`;
  throw new RslError('RSL_WRONG_STORE', `${problem}; give each host its own directory`);
}

/**
 * The transport warns whenever a peer asks for a group that is not running, which is normal while
 * hosts start and delete groups. A node that lacks a majority logs a warning of its own.
 */
const withoutMissingGroupWarnings = (logger: Logger): Logger => ({
  debug: (fields, message) => logger.debug(fields, message),
  info: (fields, message) => logger.info(fields, message),
  warn(fields, message) {
    const isMissingGroup = 'reason' in fields && fields.reason === 'no-such-group';
    logger[isMissingGroup ? 'debug' : 'warn'](fields, message);
  },
  error: (fields, message) => logger.error(fields, message),
});
