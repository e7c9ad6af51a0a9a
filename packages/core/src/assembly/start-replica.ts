/**
 * Assembles and starts the two sides of a replica: the application, which runs the state machine,
 * and the engine, which runs the protocol, log and transport, optionally on a worker thread.
 */
import { checkNoDuplicateCore } from '../errors/duplicate-core.ts';
import type { Replica, ReplicaOptions } from '../api/api.ts';
import { startThread } from '../worker/start-thread.ts';
import { ReplicaEventQueue } from '../api/events.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import { ApplicationLayers } from '../application/application-layers.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import {
  checksumAt,
  createEngine,
  type EngineResources,
  openEngineResources,
  startEngine,
} from '../engine/open-engine.ts';
import { restoreStateMachine } from '../application/restore.ts';
import type { GroupId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import { replicaOptionNames, type ResolvedOptions, resolveOptions } from '../options/options.ts';
import { resolveLogger } from '../system/stderr-logger.ts';
import type { OpenContext } from '../ports/factory.ts';
import { rawCodec } from '../proposals/raw-codec.ts';
import { type ReplicaParts, RunningReplica } from './running-replica.ts';
import type { RuntimeReplicaOptions } from './runtime.ts';
import { ReplicaDiagnostics } from '../api/diagnostics.ts';
import { checkOptionNames } from '../options/suggest.ts';

/**
 * Starts a replica: opens its log and transport, replays the decided slots in the log, and rejoins
 * its group. A replica that is not yet in a group waits until `bootstrap` is called on any member.
 * With the `runtime` option, the replica shares a transport with replicas of other groups. Rejects
 * with RSL_INVALID_OPTION or the error from opening a component, leaving nothing open.
 */
export async function startReplica<C = Uint8Array, R = Uint8Array>(
  options: ReplicaOptions<C, R> | RuntimeReplicaOptions<C, R>,
): Promise<Replica<C, R>> {
  checkOptionNames(options, replicaOptionNames);
  checkNoDuplicateCore({ ...options });
  if (options.runtime !== undefined)
    return options.runtime.addReplica(options, startThreadOrInline);
  return startThreadOrInline(options);
}

const startThreadOrInline = <C, R>(options: ReplicaOptions<C, R>): Promise<Replica<C, R>> =>
  startReplicaWith(options.isolation === 'thread' ? startThread : startInline, options);

/** Creates and connects the application and the engine. */
type StartSides = <C, R>(
  options: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  context: OpenContext,
  events: ReplicaEventQueue,
) => Promise<ReplicaParts>;

export async function startReplicaWith<C, R>(
  start: StartSides,
  options: ReplicaOptions<C, R>,
): Promise<Replica<C, R>> {
  const resolved = resolveOptions(options);
  for (const layer of options.layers ?? []) checkNoDuplicateCore({ [layer.name]: layer.engine });
  const { limits } = resolved;
  const { group, self, stateMachine } = options;
  const clock = options.clock ?? systemClock;
  const random = options.random ?? systemRandom;
  const logger = resolveLogger(options.logger, group, self);
  const findSnapshotSlot = async (id: GroupId): Promise<Slot> => {
    const layer = options.layers?.find((one) => one.findSnapshotSlot !== undefined);
    return (await layer?.findSnapshotSlot?.(context, id)) ?? 0;
  };
  const context: OpenContext = { group, self, limits, clock, random, logger, findSnapshotSlot };
  const diagnosticsSource = { group, replica: self };
  const events = new ReplicaEventQueue(clock, new ReplicaDiagnostics(diagnosticsSource));
  const sides = await withUnusedMachine(stateMachine, () =>
    start(options, resolved, context, events),
  );
  const codec = stateMachine.codec ?? rawCodec<C, R>();
  const { policy, timings } = resolved;
  const settings = { limits, policy, timings };
  return new RunningReplica(options, {
    ...sides,
    ...settings,
    events,
    codec,
    clock,
    logger,
    source: diagnosticsSource,
  });
}

const usedMachines = new WeakSet<StateMachine>();
/** A start fails with these errors before it replays the log, and a later attempt may succeed. */
const codesBeforeReplay: ReadonlySet<string> = new Set([
  'RSL_DEVICE_UNAVAILABLE',
  'RSL_INVALID_OPTION',
  'RSL_LISTEN_FAILED',
  'RSL_STORAGE_LOCKED',
  'RSL_STORAGE_UNUSABLE',
  'RSL_WRONG_STORE',
]);

/**
 * Runs `start`, unless another replica has used `machine`: the log would then be applied on top of
 * that replica's state. A machine with `open` is exempt, because it reports where to resume.
 */
async function withUnusedMachine<T>(machine: StateMachine, start: () => Promise<T>): Promise<T> {
  if (usedMachines.has(machine) && machine.open === undefined) {
    const advice = 'create a new one, with a new state, for each start of each replica';
    throw new InvalidOptionError('stateMachine', `another replica uses or has used it; ${advice}`);
  }
  usedMachines.add(machine);
  try {
    return await start();
  } catch (error) {
    if (codesBeforeReplay.has(asRslError(error).code)) usedMachines.delete(machine);
    throw error;
  }
}

/** Runs both sides on this thread, where they call each other directly. */
async function startInline<C, R>(
  options: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  context: OpenContext,
  events: ReplicaEventQueue,
): Promise<ReplicaParts> {
  const { self, limits, clock, logger } = context;
  const { timings, skips: skipOptions, support, policy } = resolved;
  const { layers = [], stateMachine, lease, peers = [] } = options;
  const resources = await openEngineResources({ ...options, layers }, context, skipOptions);
  let applicationLayers: ApplicationLayers | undefined;
  const close = async (): Promise<void> => {
    await applicationLayers?.close();
    await resources.close();
  };
  try {
    const { recovered } = resources;
    const runId = context.random.nextInt(2 ** 47); // Identifies this start of the replica.
    const instrumentation = createInstrumentation(resolved, clock, logger);
    const application: LocalApplication = new LocalApplication({
      group: context.group,
      self,
      runId,
      limits,
      skip: new Set(recovered.skippedSlots),
      recordedDivergence: recovered.recordedDivergence,
      truncatesLog: resolved.support.truncatesLog,
      clock,
      logger,
      stateMachine,
      metrics: instrumentation.metrics,
      emit: events.emit,
      engine: () => engine,
    });
    const deps = { ...instrumentation, application };
    const engineOptions = { timings, peers, lease, runId, support, policy };
    const engine = createEngine(engineOptions, context, resources, deps);
    applicationLayers = await ApplicationLayers.open(layers, context, {
      ...application.layerServices,
      group: recovered.membership?.group,
      initialState: recovered.membership?.initialState,
      membership: recovered.membership,
      setInitialState: (initialState) => engine.bootstrapper.setInitialState(initialState),
      setMembership: (membership) => engine.bootstrapper.setSnapshotMembership(membership),
      sendToEngine: (channel, response) => engine.handleLayerResponse(channel, response),
      fail: (error) => engine.fail(asRslError(error)),
    });
    application.attachLayers(applicationLayers);
    engine.onStateRestored(
      await restoreState(application, applicationLayers, resources, stateMachine, context),
    );
    const { isAwaitingSnapshot } = application.progress;
    startEngine(engine, context, resources, { runId, isAwaitingSnapshot });
    return { application, engine, store: recovered.info.store, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Loads the saved state and replays the log after it. Resolves with the saved state's slot. */
function restoreState(
  { metrics, progress }: LocalApplication,
  layers: ApplicationLayers,
  resources: EngineResources,
  stateMachine: StateMachine,
  { clock, group, logger }: OpenContext,
): Promise<Slot> {
  const { log, recovered, skipPlan } = resources;
  const { info, membership } = recovered;
  const restored = {
    ...recovered.restored,
    group,
    store: info.store,
    membership,
    logger,
    checksumAt: (slot: Slot) => checksumAt(resources, slot),
  };
  const snapshots = layers.isEmpty ? undefined : layers;
  const reader = metrics.measureReads(log);
  return restoreStateMachine(reader, restored, stateMachine, progress, snapshots, skipPlan, clock);
}
