import { join } from 'node:path';
import { type Logger, type Replica, type RslError, startReplica } from '@rsl/core';
import { type ClientServer as Gateway, serveClients } from '@rsl/core/client';
import type { Layer } from '@rsl/core/protocol';
import { fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { formatAddress, tcpListener } from '@rsl/transport-tcp';
import { defaultClientLimits } from '../client-limits.ts';
import { RespServer } from '../connection/resp-server.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { MembersAdmin } from '../members/members-admin.ts';
import { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { formatFailure } from './failure.ts';
import { bootstrapGroup } from './bootstrap-group.ts';
import { logReplicaEvents } from './event-logging.ts';
import { openLog, computeSnapshotLimits } from './log-store.ts';
import { createLogger } from './logger.ts';
import { openTransport } from './replica-transport.ts';
import type { StartSettings } from './start-settings.ts';
import { scaleSlowThresholds, scaleTimings } from './timings.ts';

/** What was sent before a stop is answered within this; then connections are cut. */
const answerWithinMs = 5_000;
const stopWithinMs = 15_000;
/** Clients of a server that was removed go elsewhere in this time, while it still answers. */
const leaveWithinMs = 2_500;
/** Its replica has ended long before, unless it was added again meanwhile: then it starts anew. */
const endWithinMs = 15_000;

/** `rsl-server start`: resolves once it serves; the process then runs until it is stopped. */
export async function startServer(settings: StartSettings): Promise<void> {
  const { id, logLevel: level, logFormat: format } = settings;
  const logger = createLogger({ id, level, format });
  const machine = new KeyValueMachine(settings.maxOutputBytes);
  const desk = new SnapshotAdmin(logger);
  const members = new MembersAdmin(logger, { renewsLostStores: settings.renewLostStores });
  const layers = [openSnapshots(settings, desk), members.layer];
  const replica = await openReplica(settings, machine, layers, logger);
  const ended = endOf(replica);
  logReplicaEvents(replica, logger);
  const { server, gateway } = await serve({ settings, replica, machine, desk, members, logger });
  const stop = stopOn({ replica, ended }, server, logger);
  void members.retired.then(() => {
    server.drain(leaveWithinMs);
    setTimeout(() => void stop('it is a member again', 1), endWithinMs).unref();
    // Those have sessions, and repeat elsewhere what was not answered here.
    return gateway?.close();
  });
  const endpoints = {
    clients: server.address,
    ...(gateway === undefined ? {} : { sessionClients: gateway.address }),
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
  const { id, group, lease, members } = settings;
  return startReplica({
    group,
    self: id,
    stateMachine: machine,
    layers,
    log: openLog(settings),
    transport: openTransport(settings),
    peers: members.filter((member) => member.id !== id),
    skip: settings.skipSlots,
    limits: {
      slotsInFlightMax: settings.window,
      batchCommandsMax: settings.batchCommands,
      batchBytesMax: settings.batchBytes,
    },
    timings: scaleTimings(settings.electionTimeoutMs),
    slow: scaleSlowThresholds(settings.electionTimeoutMs),
    isolation: settings.isolation,
    ...(lease === undefined ? {} : { lease }),
    logger,
  });
}

function openSnapshots(settings: StartSettings, desk: SnapshotAdmin): Snapshots {
  const kept = snapshots({
    store: fileSnapshots(join(settings.data, 'snapshots'), { direct: settings.direct }),
    ...computeSnapshotLimits(settings),
    everyMs: settings.snapshotEveryMs,
    keep: settings.snapshotKeep,
    followersOnly: settings.snapshotFollowersOnly,
    bytesPerSecondMax: settings.snapshotBytesPerSecond,
    onProgress: desk.onProgress,
  });
  desk.attach(kept);
  return kept;
}

/** What serving takes. */
interface Served {
  readonly settings: StartSettings;
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  readonly desk: SnapshotAdmin;
  readonly members: MembersAdmin;
  readonly logger: Logger;
}

interface Serving {
  readonly server: RespServer;
  readonly gateway: Gateway | undefined;
}

async function serve(served: Served): Promise<Serving> {
  try {
    // It ends with the replica.
    const gateway = await serveSessions(served);
    return { gateway, server: await serveRedis(served) };
  } catch (error) {
    await served.replica.close();
    throw error;
  }
}

function serveRedis({ settings, desk, ...rest }: Served): Promise<RespServer> {
  const limits = {
    ...defaultClientLimits,
    connectionsMax: settings.maxConnections,
    commandBytesMax: settings.maxCommandBytes,
    outputBytesMax: settings.maxOutputBytes,
    stallMs: settings.stallMs,
    timeoutMs: settings.timeoutMs,
  };
  const { client: listen, allowPlaintext } = settings;
  return RespServer.listen({ listen, allowPlaintext, snapshots: desk, limits, ...rest });
}

/** Clients of @rsl/core/client, if they are wanted. */
async function serveSessions({
  settings,
  replica,
  machine,
  logger,
}: Served): Promise<Gateway | undefined> {
  const { sessionListen, allowPlaintext, maxConnections: connectionsMax } = settings;
  if (sessionListen === undefined) return undefined;
  const listen = tcpListener(formatAddress(sessionListen), { allowPlaintext, connectionsMax });
  return serveClients(replica, { listen, stateMachine: machine, logger });
}

/** Why it ended by itself. It says so once, and may do that before clients are served. */
const endOf = (replica: Replica): Promise<RslError | undefined> =>
  new Promise((resolve) => replica.on('stopped', ({ error }) => resolve(error)));

interface Ending {
  readonly replica: Replica;
  readonly ended: Promise<RslError | undefined>;
}

type Stop = (why: string, exitCode: number) => Promise<void>;

/** A signal, or a replica that cannot go on, ends the process; a second signal does so at once. */
function stopOn({ ended, replica }: Ending, server: RespServer, logger: Logger): Stop {
  let isStopping = false;
  const stop: Stop = async (why, exitCode) => {
    if (isStopping) return;
    isStopping = true;
    logger.info({ event: 'stopping', why }, 'stopping');
    setTimeout(() => {
      process.stderr.write(`rsl-server: did not stop within ${stopWithinMs} ms\n`);
      process.exit(1);
    }, stopWithinMs).unref();
    await server.close(answerWithinMs);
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
  void ended.then((error) => {
    if (error === undefined) return;
    process.stderr.write(`${formatFailure(error)}\n`);
    // It was removed on purpose: whoever keeps servers up has nothing to start again.
    void stop(error.code, error.code === 'RSL_RETIRED' ? 0 : 1);
  });
  return stop;
}
