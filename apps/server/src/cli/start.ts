/** `rsl-server start`: starts the replica and its listeners, and handles shutdown. */
import { join } from 'node:path';
import { type Logger, type Replica, type RslError, startReplica } from '@rsl/core';
import { type ClientServer, serveClients } from '@rsl/core/client';
import type { Layer } from '@rsl/core/protocol';
import { fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { formatAddress, tcpListener } from '@rsl/transport-tcp';
import { formatFailure } from '../cli-common/failure.ts';
import { defaultClientLimits } from '../client-limits.ts';
import { RespServer } from '../connection/resp-server.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { MembersAdmin } from '../members/members-admin.ts';
import { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { bootstrapGroup } from './bootstrap-group.ts';
import { logReplicaEvents } from './event-logging.ts';
import { computeSnapshotLimits, createLogFactory } from './log-store.ts';
import { createLogger } from './logger.ts';
import { createTransportFactory } from './replica-transport.ts';
import type { StartSettings } from './start-settings.ts';
import { scaleSlowThresholds, scaleTimings } from './timings.ts';

/** How long shutdown waits for pending commands before it destroys client connections. */
const clientCloseTimeoutMs = 5_000;
/** The process exits with code 1 if the whole shutdown takes longer than this. */
const shutdownTimeoutMs = 15_000;
/** A server that was removed from the group disconnects its clients gradually over this period. */
const drainMs = 2_500;
/** A removed replica stops by itself. If it still runs after this long, it has been added back. */
const retireTimeoutMs = 15_000;

/** Resolves once clients are being served. The process then runs until it is stopped. */
export async function startServer(settings: StartSettings): Promise<void> {
  const { id, logLevel: level, logFormat: format } = settings;
  const logger = createLogger({ id, level, format });
  const machine = new KeyValueMachine(settings.maxOutputBytes);
  const snapshotAdmin = new SnapshotAdmin(logger);
  const members = new MembersAdmin(logger, { renewsLostStores: settings.renewLostStores });
  // Layers are plugins that extend the replica, here with snapshots and membership changes.
  const layers = [openSnapshots(settings, snapshotAdmin), members.layer];
  const replica = await openReplica(settings, machine, layers, logger);
  // Subscribe before the next await, because `stopped` fires only once and may fire during startup.
  const stopped = new Promise<RslError | undefined>((resolve) => {
    replica.on('stopped', ({ error }) => resolve(error));
  });
  logReplicaEvents(replica, logger);
  const context = { settings, replica, machine, snapshots: snapshotAdmin, members, logger };
  const { server, sessionServer } = await serve(context);
  const stop = installShutdown(context, server, stopped);
  void members.retired.then(() => {
    server.drain(drainMs);
    setTimeout(() => void stop('added back to the group', 1), retireTimeoutMs).unref();
    // Clients of @rsl/core/client need no draining, because they retry on another replica.
    return sessionServer?.close();
  });
  const endpoints = {
    clients: server.address,
    ...(sessionServer === undefined ? {} : { sessionClients: sessionServer.address }),
    replicas: formatAddress(settings.listen),
    data: settings.data,
  };
  logger.info({ event: 'ready', group: settings.group, ...endpoints }, 'ready');
  if (settings.bootstrap) await bootstrapGroup(replica, settings.members, logger);
}

function openReplica(
  settings: StartSettings,
  machine: KeyValueMachine,
  layers: readonly Layer[],
  logger: Logger,
): Promise<Replica> {
  const { id, group, groupVersionMax, lease, members } = settings;
  return startReplica({
    group,
    self: id,
    stateMachine: machine,
    layers,
    log: createLogFactory(settings),
    transport: createTransportFactory(settings),
    peers: members.filter((member) => member.id !== id),
    skip: settings.skipSlots,
    unskip: settings.unskipSlots,
    limits: {
      slotsInFlightMax: settings.window,
      batchCommandsMax: settings.batchCommands,
      batchBytesMax: settings.batchBytes,
    },
    timings: scaleTimings(settings.electionTimeoutMs),
    slow: scaleSlowThresholds(settings.electionTimeoutMs),
    isolation: settings.isolation,
    ...(groupVersionMax === undefined ? {} : { groupVersionMax }),
    ...(lease === undefined ? {} : { lease }),
    logger,
  });
}

function openSnapshots(settings: StartSettings, admin: SnapshotAdmin): Snapshots {
  const layer = snapshots({
    store: fileSnapshots(join(settings.data, 'snapshots'), { direct: settings.direct }),
    ...computeSnapshotLimits(settings),
    everyMs: settings.snapshotEveryMs,
    keep: settings.snapshotKeep,
    followersOnly: settings.snapshotFollowersOnly,
    bytesPerSecondMax: settings.snapshotBytesPerSecond,
    onProgress: admin.onProgress,
  });
  admin.attach(layer);
  return layer;
}

interface StartContext {
  readonly settings: StartSettings;
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  readonly snapshots: SnapshotAdmin;
  readonly members: MembersAdmin;
  readonly logger: Logger;
}

interface Servers {
  readonly server: RespServer;
  readonly sessionServer: ClientServer | undefined;
}

async function serve(context: StartContext): Promise<Servers> {
  try {
    const sessionServer = await serveSessions(context);
    return { sessionServer, server: await serveRedis(context) };
  } catch (error) {
    // Closing the replica also closes the session server, if that has already started.
    await context.replica.close();
    throw error;
  }
}

function serveRedis({ settings, ...rest }: StartContext): Promise<RespServer> {
  const limits = {
    ...defaultClientLimits,
    connectionsMax: settings.maxConnections,
    commandBytesMax: settings.maxCommandBytes,
    outputBytesMax: settings.maxOutputBytes,
    stallMs: settings.stallMs,
    timeoutMs: settings.timeoutMs,
  };
  const { client: listen, allowPlaintext } = settings;
  return RespServer.listen({ listen, allowPlaintext, limits, ...rest });
}

/** Serves *session clients*, those that use @rsl/core/client, if `--session-listen` is set. */
async function serveSessions(context: StartContext): Promise<ClientServer | undefined> {
  const { settings, replica, machine, logger } = context;
  const { sessionListen, allowPlaintext, maxConnections: connectionsMax } = settings;
  if (sessionListen === undefined) return undefined;
  const listen = tcpListener(formatAddress(sessionListen), { allowPlaintext, connectionsMax });
  return serveClients(replica, { listen, stateMachine: machine, logger });
}

type Stop = (reason: string, exitCode: number) => Promise<void>;

/** Shuts down on a signal or a fatal replica error. A second signal exits immediately. */
function installShutdown(
  { replica, logger }: StartContext,
  server: RespServer,
  stopped: Promise<RslError | undefined>,
): Stop {
  let isStopping = false;
  const stop: Stop = async (reason, exitCode) => {
    if (isStopping) return;
    isStopping = true;
    logger.info({ event: 'stopping', reason }, 'stopping');
    setTimeout(() => {
      process.stderr.write(`rsl-server: did not stop within ${shutdownTimeoutMs} ms\n`);
      process.exit(1);
    }, shutdownTimeoutMs).unref();
    await server.close(clientCloseTimeoutMs);
    await replica.close();
    logger.info({ event: 'stopped', exitCode }, 'stopped');
    process.exit(exitCode);
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      if (isStopping) process.exit(1);
      void stop(signal, 0);
    });
  }
  void stopped.then((error) => {
    if (error === undefined) return;
    process.stderr.write(`${formatFailure(error)}\n`);
    // RSL_RETIRED means that the replica was removed. Exit with 0, so no supervisor restarts it.
    void stop(error.code, error.code === 'RSL_RETIRED' ? 0 : 1);
  });
  return stop;
}
