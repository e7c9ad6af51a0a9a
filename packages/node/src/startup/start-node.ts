/** `startNode`: assembles a replica with a log, a transport, snapshots and membership changes. */
import { configChange } from '@rsl/config-change';
import {
  type Clock,
  type Logger,
  type PeerAddress,
  RslError,
  type SharedTransport,
  startReplica,
} from '@rsl/core';
import type { Invocation } from '@rsl/machine';
import { combineTlsControls, defaultGroup, resolveUsers } from '@rsl/client/internal';
import { checkNoDuplicateCore } from '@rsl/core/internal';
import { checkRealTimers, jsRuntime, resolveLogger } from '@rsl/core/protocol';
import { type ClientServer, serveClients, type ServeClientsOptions } from '@rsl/client';
import { createAdministration } from '../administration/administration.ts';
import type { LocalNodeOptions, NodeMachine, NodeOptions, RslNode } from '../api.ts';
import { FailureReporter } from '../running/failure-report.ts';
import { warnOfFileSystem } from '../storage/file-system-warnings.ts';
import { checkedStorageOf } from '../storage/memory-storage.ts';
import { warnOfIgnoredOptions } from './ignored-options.ts';
import {
  checkDirectoryKind,
  completeOptions,
  isLocalNode,
  markLocalDirectory,
  startLocalGroup,
} from './local-node.ts';
import { checkLogLocation, recordLogLocation } from '../storage/log-location.ts';
import { warnOfMembership } from '../membership/membership-warnings.ts';
import { type Network, resolveNetwork } from './network.ts';
import {
  checkNodeOptions,
  resolveHeap,
  resolveMachine,
  forwardedOptionsOf,
  ownEngineOptions,
} from './options.ts';
import { OwnAddressUpdater, readExpectedAddresses } from '../membership/own-address.ts';
import { prepareMachine } from './node-machine.ts';
import { type NodeReplica, RunningNode } from '../running/running-node.ts';
import { recentOutcomesIn } from '../storage/recent-outcomes-file.ts';
import { checkDataDirectory, type Storage } from '../storage/storage.ts';
import { logWhileWaiting } from './waiting-log.ts';

/**
 * Starts one member of a group: restores its state from `dataDir`, and listens for peers and
 * clients. It does not wait for the other members. The node finds its group in the background, but
 * never creates one; see `RslNode.createGroup`. Commands and queries wait for the group, up to
 * their timeout.
 *
 * Without `id` and `members`, it starts a single local node instead; see `LocalNodeOptions`.
 *
 * A failed start leaves nothing open. It rejects with:
 *
 * - RSL_INVALID_OPTION, before anything is created.
 * - RSL_UNSUPPORTED_ENVIRONMENT under `node --permission`, if the packages were bundled, or if
 *   esbuild cannot run.
 * - RSL_INVALID_MACHINE if the machine's module or one of its packages cannot be copied or loaded,
 *   or if the module starts a node.
 * - RSL_WRONG_STORE if `dataDir` belongs to another ID or group, to a host, or to the other kind of
 *   node (local or not), if it is a copy or holds another program's files, or if `log` is not
 *   the log that it last used.
 * - RSL_WRONG_STATE if the machine's state on disk does not match the log, and no snapshot can
 *   replace it.
 * - RSL_REPLAY_MISMATCH if the replay differs from what the group did originally.
 * - RSL_INCOMPATIBLE if the code that the log needs cannot run; see docs/guide/upgrades.md.
 * - RSL_INCOMPATIBLE if a later RSL version has written `dataDir` in a newer format.
 * - RSL_STATE_MACHINE_FAILED if a slot overflows the stack, or if a local node is stuck before one.
 * - RSL_STORAGE_LOCKED if `dataDir` is in use.
 * - RSL_LISTEN_FAILED if the node cannot listen on its address.
 */
export function startNode<M extends NodeMachine>(
  options: NodeOptions<M> | LocalNodeOptions<M>,
): Promise<RslNode<M>>;
export async function startNode(options: NodeOptions | LocalNodeOptions): Promise<unknown> {
  jsRuntime.checkVersion();
  checkRealTimers();
  return assembleNode(completeOptions(options));
}

/** What a node shares with the nodes of other groups in its process, apart from its options. */
export interface SharedParts {
  readonly transport: SharedTransport;
  /** The transport's clock. Nodes with the same clock share the budgets for their clients. */
  readonly clock: Clock;
  readonly network: Network;
  /** The directory that holds the shared log and the directories of all groups. */
  readonly dataDir: string;
}

/**
 * Starts a node. Without `shared`, the node has its own port, and its own log in `dataDir`. The
 * simulator replaces `start`.
 */
export async function assembleNode(
  options: NodeOptions,
  shared?: SharedParts,
  start = startReplica,
): Promise<RunningNode> {
  const members = checkNodeOptions(options);
  checkNoDuplicateCore({ ...options }); // All options must use the same copy of @rsl/core.
  const { clock = shared?.clock, dataDir, effects, group = defaultGroup, id, listen } = options;
  const logger = resolveLogger(options.logger, group, id);
  const users = resolveUsers(options.users);
  const { log, snapshots } = checkedStorageOf(options);
  const network = shared?.network ?? resolveNetwork(options, findMember(members, id));
  const reporter = new FailureReporter(options, group, logger);
  const { changes, retired } = createConfigChange(options);
  const ownsLog = dataDir !== undefined && shared === undefined;
  const isLocal = isLocalNode(options);
  if (dataDir !== undefined) await checkDataDirectory(options, dataDir);
  const machine = await prepareMachine(options, members, logger, shared);
  const peerOptions = peerOptionsOf(options, members);
  const unmark = ownsLog ? await claimDirectory(options, dataDir, log, logger) : undefined;
  // Create the machine last. It may open a database, which only `startReplica` would close.
  const { instance, stateMachine } = resolveMachine({ ...options, machine });
  const replica = await start<Invocation, unknown>({
    ...forwardedOptionsOf(options),
    logger,
    group,
    self: id,
    stateMachine,
    heap: resolveHeap(options),
    recentOutcomes: dataDir === undefined ? undefined : recentOutcomesIn(dataDir, logger, shared),
    log,
    ...(shared ? { sharedTransport: shared.transport } : ownEngineOptions(options, log, network)),
    snapshots,
    configChange: changes,
    ...peerOptions,
  }).catch((error: unknown) => {
    unmark?.();
    reporter.write(error);
    throw error;
  });
  reporter.watch(replica);
  const tls = combineTlsControls(network.tlsControls);
  // Create the node before the next await, so that it misses none of the replica's events.
  const parts = { replica, instance, snapshots, configChange: changes, tls, users, logger };
  const rest = { clock, effects, dataDir: shared?.dataDir ?? dataDir, listedMembers: members };
  const node = new RunningNode({ ...parts, ...rest, isLocal, network });
  if (!isLocal) warnOfMembership(replica, members, logger);
  warnOfIgnoredOptions(options, network, logger);
  void retired.then(() => node.onRetired());
  await finishStart(node, async () => {
    if (ownsLog) finishDirectory(dataDir, log, logger);
    if (isLocal && ownsLog) await startLocalGroup(node, { ...options, dataDir }, logger);
    const gateway = { administer: createAdministration(node, members, logger, dataDir), clock };
    node.clients = await serve(replica, network, { ...gateway, logger, stateMachine, users });
  });
  logWhileWaiting(replica, logger);
  if (!isLocal)
    new OwnAddressUpdater(replica, changes, { members, listen, dataDir, logger }).start();
  return node;
}

const findMember = (members: readonly PeerAddress[], id: number): PeerAddress | undefined =>
  members.find((member) => member.id === id);

const peerOptionsOf = ({ dataDir, id, listen }: NodeOptions, members: readonly PeerAddress[]) => ({
  peers: members.filter((member) => member.id !== id),
  expectedAddresses: readExpectedAddresses({ members, listen, dataDir }, id),
});

/** Checks that `dataDir` is this node's. May return a function to call if the start then fails. */
async function claimDirectory(
  options: NodeOptions,
  dataDir: string,
  log: Storage['log'],
  logger: Logger,
): Promise<(() => void) | undefined> {
  const { group = defaultGroup, id, limits } = options;
  checkDirectoryKind(dataDir, isLocalNode(options));
  await checkLogLocation(dataDir, log, { group, self: id, limits, logger });
  return isLocalNode(options) ? markLocalDirectory(dataDir) : undefined;
}

function finishDirectory(dataDir: string, log: Storage['log'], logger: Logger): void {
  recordLogLocation(dataDir, log);
  warnOfFileSystem(dataDir, logger);
}

/** `retired` resolves once this node was removed, and no member needs its log any more. */
function createConfigChange({ renewsLostStores = true }: NodeOptions) {
  let onRetired = (): void => {};
  const retired = new Promise<void>((resolve) => {
    onRetired = resolve;
  });
  return { changes: configChange({ renewsLostStores, onRetired }), retired };
}

/**
 * Runs `finish`. If it fails, closes the node and rejects. An `error` event during `finish` is
 * treated as a failure too, because the caller of `startNode` cannot listen for events yet.
 */
async function finishStart(node: RunningNode, finish: () => Promise<void>): Promise<void> {
  let failure: RslError | undefined;
  const onError = (error: RslError): void => {
    failure = error;
  };
  node.on('error', onError);
  try {
    await finish();
    if (failure !== undefined) throw failure;
  } catch (error) {
    await node.close();
    throw failure ?? error;
  }
  node.off('error', onError);
}

async function serve(
  replica: NodeReplica,
  { clients: listen, toleratesClientPortInUse = false }: Network,
  options: Omit<ServeClientsOptions, 'listen'> & { readonly logger: Logger },
): Promise<ClientServer | undefined> {
  if (listen === undefined) return undefined;
  try {
    return await serveClients(replica, { ...options, listen });
  } catch (err) {
    if (!toleratesClientPortInUse || !(err instanceof RslError) || err.code !== 'RSL_LISTEN_FAILED')
      throw err;
    options.logger.warn(
      { event: 'no-clients', error: err.message },
      'serving no clients, because their address is in use, probably by the custom transport; ' +
        'share the port with tcpEndpoint (see docs/guide/swapping-parts.md), list each member as ' +
        '{ tcp, client } with two ports, or pass clients: false',
    );
    return undefined;
  }
}
