/** `rsl-server start`: starts the node and the listener for Redis clients, and handles shutdown. */
import { type Logger, type RslError, readProcessLimits } from '@rsl/core';
import { jsRuntime } from '@rsl/core/protocol';
import { type RslNode, startNode } from '@rsl/node';
import type { NodeSnapshotOptions } from '@rsl/node/internal';
import { formatAddress, isLoopback } from '@rsl/transport-tcp';
import { serverSignals } from '@rsl/platform';
import { formatFailure } from 'rsl/internal';
import { AdminServer } from '../admin/admin-server.ts';
import { createAdminHandler } from '../admin/create-handler.ts';
import { defaultClientLimits } from '../client-limits.ts';
import { RespServer, type RespServerOptions } from '../connection/resp-server.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { reduceFullGcFrequency } from '../memory/heap-growth.ts';
import { raiseHeapLimit } from '../memory/heap-limit.ts';
import { LimitMonitor } from '../memory/limit-monitor.ts';
import { heapBytesNeededFor, type MemoryPlan, planMemory } from '../memory/memory-plan.ts';
import { acceptsPlaintext } from '../security/security-options.ts';
import { ServerSecurity } from '../security/server-security.ts';
import { SnapshotTracker } from '../snapshots/snapshot-tracker.ts';
import { advertiseClientAddress, toAdvertisedAddress } from './advertised-address.ts';
import { logNodeEvents } from './event-logging.ts';
import { exitWithoutClosing, killProcess } from './exit.ts';
import { findIgnoredFlags } from './ignored-flags.ts';
import { createLogOption } from './log-store.ts';
import { captureProcessOutput, createLogger, printFailure } from './logger.ts';
import { createNetwork } from './replica-transport.ts';
import type { StartSettings } from './start-settings.ts';
import { scaleSlowThresholds, scaleTimings } from './timings.ts';

/** How long shutdown waits for pending commands before it destroys client connections. */
const clientCloseTimeoutMs = 5_000;
/** The process kills itself if the whole shutdown takes longer than this. */
const shutdownTimeoutMs = 15_000;
/** A server that was removed from the group disconnects its clients gradually over this period. */
const drainMs = 2_500;
/**
 * A removed replica normally stops by itself. If it is still running after this long, it has been
 * added back to the group. The server has already dropped its clients, so it exits with code 1 for
 * its supervisor to restart it.
 */
const removedStopTimeoutMs = 15_000;

/** Resolves once clients are being served. The process then runs until it is stopped. */
export async function startServer(settings: StartSettings): Promise<void> {
  jsRuntime.checkCanSyncFiles(); // Before any other call that Node might forbid.
  raiseHeapLimit(settings.maxMemory);
  const { id, logLevel: level, logFormat: format } = settings;
  const logger = createLogger({ id, level, format });
  captureProcessOutput(logger);
  const security = new ServerSecurity(settings, logger);
  for (const signal of serverSignals().reload) process.on(signal, () => void security.reload());
  warnOfExposure(settings, logger);
  for (const { option, reason } of findIgnoredFlags(settings))
    logger.warn({ event: 'ignored-option', option }, `ignoring ${option}: ${reason}`);
  reduceFullGcFrequency();
  const memory = chooseMemoryLimit(settings, logger);
  const machine = new KeyValueMachine(settings.maxOutputBytes, memory);
  const snapshots = new SnapshotTracker(logger);
  // Open the admin port before `openNode` replays the log. Otherwise liveness probes would fail
  // during a long replay, which could get the server killed.
  const adminServer = settings.admin && new AdminServer(security, logger);
  const adminAddress = settings.admin && (await adminServer?.listen(settings.admin));
  const node = await openNode(settings, machine, snapshots, security, logger);
  const { replica } = node;
  const stopped = new Promise<RslError | undefined>((resolve) => {
    node.once('stopped', ({ error }) => resolve(error));
  });
  snapshots.attach(node.snapshots);
  logNodeEvents(node, logger);
  new LimitMonitor(replica, machine, memory, logger).start();
  const admin = createAdminHandler(node, security, settings, adminServer, logger);
  const parts = { replica, machine, snapshots, registry: admin.registry, logger };
  const server = await serveRedis(settings, parts, security).catch(async (error: unknown) => {
    await node.close();
    throw error;
  });
  advertiseClientAddress(replica, server.address, settings);
  if (adminServer !== undefined) adminServer.handler = admin;
  const stop = installShutdown(node, server, adminServer, stopped, logger);
  node.once('retired', () => {
    server.drain(drainMs);
    const exitForRestart = (): void => void stop('added back to the group', /* exitCode */ 1);
    setTimeout(exitForRestart, removedStopTimeoutMs).unref();
  });
  const endpoints = {
    clients: server.address,
    address: node.clients?.address,
    replicas: formatAddress(settings.listen),
    admin:
      adminAddress &&
      adminServer?.urlAt(toAdvertisedAddress(adminAddress, settings, replica.status().members)),
    data: settings.data,
  };
  logger.info({ event: 'ready', group: settings.group, ...endpoints }, 'ready');
}

function chooseMemoryLimit({ maxMemory }: StartSettings, logger: Logger): MemoryPlan {
  const plan = planMemory(readProcessLimits(), maxMemory);
  if (maxMemory === undefined || maxMemory <= plan.safeBytesMax) return plan;
  logger.warn(
    { event: 'heap-too-small', maxMemory, ...plan, heapBytes: heapBytesNeededFor(maxMemory) },
    plan.bytesMax < maxMemory
      ? 'lowered --max-memory to fit the heap; raise --max-old-space-size'
      : '--max-memory leaves little room for snapshots; raise --max-old-space-size',
  );
  return plan;
}

/** Logs what `--allow-plaintext` or RDMA leaves unprotected. */
function warnOfExposure(settings: StartSettings, logger: Logger): void {
  const { admin, client, listen, listenRsl, tlsCert, transport, usersFile } = settings;
  const warn = (message: string): void => logger.warn({ event: 'unprotected' }, message);
  if (tlsCert !== undefined && transport !== 'tcp') warn('TLS does not cover RDMA traffic');
  const addresses = [admin, client, listenRsl, transport === 'rdma' ? undefined : listen];
  const isLocal = addresses.every((address) => !address || isLoopback(address.host));
  if (isLocal || !acceptsPlaintext(settings)) return;
  if (usersFile !== undefined) warn('clients may send passwords over the network unencrypted');
  else warn('every client on the network is an admin; use TLS with --tls-mode tls-only');
}

function openNode(
  settings: StartSettings,
  machine: KeyValueMachine,
  snapshots: SnapshotTracker,
  security: ServerSecurity,
  logger: Logger,
): Promise<RslNode<KeyValueMachine>> {
  const { id, group, groupVersionMax, lease, members } = settings;
  return startNode({
    machine,
    // The machine enforces `--max-memory` itself, and must answer with the errors of Redis.
    heap: false,
    id,
    group,
    members: Object.fromEntries(members.map((member) => [member.id, member.addresses])),
    listen: formatAddress(settings.listen),
    dataDir: settings.data,
    allowMemoryStorage: true, // `checkMemoryStorage` has checked, and knows all of the ports.
    renewsLostStores: settings.renewLostStores,
    log: createLogOption(settings),
    ...createNetwork(settings, security),
    ...(security.users && { users: security.users }),
    snapshots: { ...snapshotOptionsOf(settings), onProgress: snapshots.onProgress },
    skip: settings.skipSlots,
    skipWithout: settings.skipWithout,
    ...(settings.acceptMismatchAt !== undefined && { acceptMismatchAt: settings.acceptMismatchAt }),
    limits: { slotsInFlightMax: settings.window },
    timings: { ...scaleTimings(settings.electionTimeoutMs), diskStallMsMax: settings.diskStallMs },
    slow: scaleSlowThresholds(settings.electionTimeoutMs),
    priority: settings.priority ?? 0,
    canLead: settings.veto !== true,
    isolation: settings.isolation,
    ...(groupVersionMax === undefined ? {} : { groupVersionMax }),
    ...(lease === undefined ? {} : { lease }),
    logger,
  });
}

const snapshotOptionsOf = (settings: StartSettings): NodeSnapshotOptions => ({
  everyBytes: settings.snapshotEveryBytes,
  everyExecutionMs: settings.snapshotEveryExecutionMs,
  everySlots: settings.snapshotEverySlots,
  retainBytes: settings.retainBytes,
  retainSlots: settings.retainSlots,
  keep: settings.snapshotKeep,
  alarmBytes: settings.snapshotAlarmBytes,
  followersOnly: settings.snapshotFollowersOnly,
  bytesPerSecondMax: settings.snapshotBytesPerSecond,
});

function serveRedis(
  settings: StartSettings,
  parts: Omit<RespServerOptions, 'limits' | 'listen'>,
  { tlsAcceptor, users }: ServerSecurity,
): Promise<RespServer> {
  const limits = {
    ...defaultClientLimits,
    connectionsMax: settings.maxConnections,
    commandBytesMax: settings.maxCommandBytes,
    outputBytesMax: settings.maxOutputBytes,
    keepAliveMs: 1_000 * settings.tcpKeepalive,
    timeoutMs: settings.timeoutMs,
  };
  const advertise = (bound: string): string =>
    toAdvertisedAddress(bound, settings, parts.replica.status().members);
  return RespServer.listen({
    listen: settings.client,
    advertise,
    sentinelNames: settings.sentinelNames,
    tls: tlsAcceptor,
    users,
    limits,
    ...parts,
  });
}

type Stop = (reason: string, exitCode: number) => Promise<void>;

/** Shuts down on a signal or a fatal replica error. A second signal exits immediately. */
function installShutdown(
  node: Pick<RslNode, 'close'>,
  server: RespServer,
  adminServer: AdminServer | undefined,
  stopped: Promise<RslError | undefined>,
  logger: Logger,
): Stop {
  let isStopping = false;
  const stop: Stop = async (reason, exitCode) => {
    if (isStopping) return;
    isStopping = true;
    if (adminServer !== undefined) adminServer.handler = 'stopping';
    logger.info({ event: 'stopping', reason }, 'stopping');
    setTimeout(() => {
      printFailure(`rsl-server: did not stop within ${shutdownTimeoutMs} ms; check the disk`);
      killProcess();
    }, shutdownTimeoutMs).unref();
    await server.close(clientCloseTimeoutMs);
    await node.close().catch((error: unknown) => {
      printFailure(formatFailure(error));
      exitWithoutClosing();
    });
    logger.info({ event: 'stopped', exitCode }, 'stopped');
    // If the replica's disk still hangs, @rsl/core turns this exit into SIGKILL.
    process.exit(exitCode);
  };
  for (const signal of serverSignals().stop) {
    process.on(signal, () => {
      if (isStopping) exitWithoutClosing();
      void stop(signal, /* exitCode */ 0);
    });
  }
  void stopped.then((error) => {
    if (error === undefined) return;
    printFailure(formatFailure(error));
    // RSL_RETIRED means that the replica was removed. Exit with 0, so no supervisor restarts it.
    void stop(error.code, error.code === 'RSL_RETIRED' ? 0 : 1);
  });
  return stop;
}
