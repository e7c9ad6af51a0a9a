/** The three ways in which a simulated process can run its node. */
import {
  type Factory,
  type ReplicaOptions,
  type RslError,
  type SharedTransportReplicaOptions,
  startReplica,
} from '@rsl/core';
import { startReplicaWithInProcessWorker } from '@rsl/core/internal';
import type { LogStore, Transport } from '@rsl/core/protocol';
import { type FileLogOptions, fileLog } from '@rsl/log-file';
import {
  type HostOptions,
  type NodeMachine,
  type NodeOptions,
  type RslHost,
  type RslNode,
  startNode,
} from '@rsl/node';
import { assembleNode, openHost } from '@rsl/node/internal';
import { tcpEndpoint } from '@rsl/transport-tcp';
import type { HostProcess } from '../system/host.ts';
import { dataDir, groupName, logDirectory } from './data-directory.ts';

/**
 * - `inline`: `startNode`, with everything on one thread.
 * - `thread`: `startNode` with `isolation: 'thread'`.
 * - `host`: `startHost`, whose log and connections the group shares with a second group.
 */
export type NodeMode = (typeof nodeModes)[number];
export const nodeModes = ['inline', 'thread', 'host'] as const;

/** What a process needs to start its node in any mode. */
export interface Launch {
  readonly running: HostProcess;
  readonly address: string;
  /** The options that `startNode` and `startHost` have in common. */
  readonly shared: Pick<HostOptions, 'id' | 'limits' | 'listen' | 'logger' | 'members'>;
  readonly node: Omit<Parameters<RslHost['startNode']>[0], 'group' | 'machine'> & {
    readonly machine: NodeMachine;
  };
  readonly log: FileLogOptions;
  /** `thread` is the thread that uses the log. */
  observeLog(this: void, log: Factory<LogStore>, thread: HostProcess): Factory<LogStore>;
  observeTransport(this: void, transport: Factory<Transport>): Factory<Transport>;
  onHostOpened(this: void, host: RslHost): void;
  onHostFailed(this: void, error: RslError): void;
}

export const launchers: Record<NodeMode, (launch: Launch) => Promise<unknown>> = {
  inline: (launch) => startNode(nodeOptionsOf(launch, launch.running)),
  thread: startWithThread,
  host: startOnHost,
};

function nodeOptionsOf(launch: Launch, engine: HostProcess): NodeOptions {
  const { address, log, node, running, shared } = launch;
  const endpoint = tcpEndpoint({ listen: address, allowPlaintext: true });
  return {
    ...shared,
    ...node,
    group: groupName,
    dataDir,
    clock: running,
    random: running.host.random,
    clients: endpoint.clients,
    transport: launch.observeTransport(endpoint.transport),
    log: launch.observeLog(fileLog(logDirectory, log), engine),
  };
}

function startWithThread(launch: Launch): Promise<unknown> {
  const { running } = launch;
  const clock = running.spawnThread();
  const thread = { clock, toEngine: portTo(clock), toApplication: portTo(running) };
  return assembleNode(nodeOptionsOf(launch, clock), undefined, (all) =>
    startReplicaWithInProcessWorker(
      all as Exclude<typeof all, { sharedTransport: object }>,
      thread,
    ),
  );
}

/** Like a message port: delivers in order, after a delay that is usually short. */
function portTo(receiver: HostProcess): (run: () => void) => void {
  const { random } = receiver.host;
  const queue: (() => void)[] = [];
  return (run) => {
    queue.push(run);
    const delayMs = random.nextInt(random.chance(2) ? 1_000 : 20) / 100;
    receiver.schedule(delayMs, () => queue.shift()?.());
  };
}

/** Opens a host as `startHost` does, but with the clock and the random source of `running`. */
export const openSimulatedHost = (
  running: HostProcess,
  options: Omit<HostOptions, 'dataDir'>,
  start?: typeof startReplica,
): Promise<RslHost> =>
  openHost(
    { ...options, dataDir, allowPlaintext: true },
    { clock: running, random: running.host.random, startReplica: start },
  );

async function startOnHost(launch: Launch): Promise<RslNode> {
  const { log, node, observeLog, observeTransport, running, shared } = launch;
  const start = <C, R>(options: ReplicaOptions<C, R> | SharedTransportReplicaOptions<C, R>) => {
    if (options.sharedTransport === undefined || options.group !== groupName)
      return startReplica(options);
    // Only `addReplica` can supply the group's view of the shared transport.
    return options.sharedTransport.addReplica(options, (all) => {
      const transport = observeTransport(all.transport);
      return startReplica({ ...all, transport, log: observeLog(all.log, running) });
    });
  };
  const host = await openSimulatedHost(running, { ...shared, log }, start);
  let failure: RslError | undefined;
  host.on('error', (error) => launch.onHostFailed((failure = error)));
  launch.onHostOpened(host);
  try {
    // The real heap would make the run irreproducible.
    return await host.startNode({ ...node, group: groupName, heap: false });
  } catch (error) {
    await host.close({ transfer: false }).catch(() => {});
    throw failure ?? error; // A host that fails rejects the starts in progress with RSL_CLOSED.
  }
}
