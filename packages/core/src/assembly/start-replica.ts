/**
 * Assembles and starts the two sides of a replica: the application, which runs the state machine,
 * and the engine, which runs the protocol, log and transport, optionally on a worker thread.
 */
import { checkNoDuplicateCore } from '../errors/duplicate-core.ts';
import type { Replica } from '../api/api.ts';
import type { ReplicaOptions } from '../api/replica-options.ts';
import { type InProcessThread, startInProcess, startThread } from '../worker/start-thread.ts';
import { ReplicaEventQueue } from '../api/events.ts';
import { chooseRepair } from '../engine/divergence/repair.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import type { RslError } from '../errors/errors.ts';
import type { LocalApplication } from '../application/local-application.ts';
import { openPosition } from '../application/stored-state.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import { checkNotExecuted, restoreState } from '../application/restore.ts';
import type { GroupId, Membership } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import { replicaOptionNames, type ResolvedOptions, resolveOptions } from '../options/options.ts';
import { jsRuntime } from '../system/js-runtime.ts';
import { checkRealTimers } from '../system/real-timers.ts';
import { resolveLogger } from '../system/stderr-logger.ts';
import type { OpenContext } from '../ports/factory.ts';
import type {
  ConfigChangeService,
  Repair,
  SnapshotsService,
  SnapshotsServiceContext,
} from '../ports/optional-parts.ts';
import type { Logger } from '../ports/logger.ts';
import type { StateMachine, StateOwner } from '../ports/state-machine.ts';
import { closeResources } from './close-resources.ts';
import {
  type EngineHost,
  type EngineSettings,
  openInlineHost,
  openWorkerHost,
  type StartingReplica,
} from './engine-host.ts';
import { closeMachine, closeUnusedMachine, withUnusedMachine } from './machine-use.ts';
import { rawCodec } from '../proposals/raw-codec.ts';
import { type ReplicaParts, RunningReplica } from './running-replica.ts';
import type { SharedTransportReplicaOptions } from './shared-transport.ts';
import { createStateOwner } from './state-owner.ts';
import { ReplicaDiagnostics } from '../api/diagnostics.ts';
import { checkOptionNames } from '../options/suggest.ts';

/**
 * Starts a replica: opens its log and transport, replays the decided slots in the log, and rejoins
 * its group. A replica that is not yet in a group waits until `createGroup` is called on any
 * member. With `sharedTransport`, the replica uses one transport with replicas of other groups.
 * Rejects with RSL_INVALID_OPTION or the error from opening a component, leaving nothing open:
 * a state machine with `close` is closed too. With a durable log, a machine that has a `module`
 * must come from `keepReleases` in `@rsl/releases`.
 */
export async function startReplica<C = Uint8Array, R = Uint8Array>(
  options: ReplicaOptions<C, R> | SharedTransportReplicaOptions<C, R>,
): Promise<Replica<C, R>> {
  try {
    checkOptionNames(options, replicaOptionNames);
    checkNoDuplicateCore({ ...options });
    if (options.sharedTransport === undefined) return await startThreadOrInline(options);
    return await options.sharedTransport.addReplica(options, startThreadOrInline);
  } catch (error) {
    await closeUnusedMachine(options?.stateMachine);
    throw error;
  }
}

const startThreadOrInline = <C, R>(options: ReplicaOptions<C, R>): Promise<Replica<C, R>> =>
  startReplicaOn(options, (settings, context) =>
    options.isolation === 'thread'
      ? openWorkerHost((data) => startThread(options, data, context), settings, context)
      : openInlineHost(options, settings, context),
  );

/**
 * Starts a replica as `isolation: 'thread'` does, but runs its engine (the protocol, log and
 * transport) on the calling thread. Messages to and from the engine are still cloned or
 * transferred, and still arrive asynchronously. By default, both sides use the replica's clock.
 */
export const startReplicaWithInProcessWorker = <C = Uint8Array, R = Uint8Array>(
  options: ReplicaOptions<C, R>,
  thread?: InProcessThread,
): Promise<Replica<C, R>> =>
  startReplicaOn(options, (settings, context) =>
    openWorkerHost((data) => startInProcess(options, data, context, thread), settings, context),
  );

async function startReplicaOn<C, R>(
  options: ReplicaOptions<C, R>,
  openHost: (settings: EngineSettings, context: OpenContext) => Promise<EngineHost>,
): Promise<Replica<C, R>> {
  const resolved = resolveOptions(options);
  jsRuntime.checkVersion();
  checkRealTimers();
  const { limits } = resolved;
  const { group, lease, peers = [], self, stateMachine } = options;
  const clock = options.clock ?? systemClock;
  const random = options.random ?? systemRandom;
  const logger = resolveLogger(options.logger, group, self);
  if (options.log.isInMemory !== true) stateMachine.releases?.checkDurableLog?.(logger);
  const findSnapshotSlot = async (id: GroupId): Promise<Slot> =>
    (await options.snapshots?.findSnapshotSlot(context, id)) ?? 0;
  const context: OpenContext = { group, self, limits, clock, random, logger, findSnapshotSlot };
  const source = { group, replica: self };
  const events = new ReplicaEventQueue(clock, new ReplicaDiagnostics(source));
  const settings = { ...resolved, group, self, peers, lease };
  const sides = await withUnusedMachine(stateMachine, logger, () =>
    assemble(openHost(settings, context), options, resolved, context, events),
  );
  const codec = stateMachine.codec ?? rawCodec<C, R>();
  return new RunningReplica(options, {
    ...resolved,
    ...sides,
    events,
    codec,
    clock,
    logger,
    source,
  });
}

/** Opens the application and its services, loads the saved state, and starts the engine. */
async function assemble<C, R>(
  opening: Promise<EngineHost>,
  options: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  context: OpenContext,
  events: ReplicaEventQueue,
): Promise<ReplicaParts> {
  const { acceptMismatchAt, heap, stateMachine } = options;
  const { clock, logger } = context;
  const host = await opening;
  const { membership, skips, store } = host.log;
  const opened: Opened = {};
  // Close the machine while the log is still locked, so that the next replica finds it closed.
  const steps = [() => closeApplication(opened, stateMachine, logger), () => host.close()];
  const close = (failure: RslError | undefined): Promise<void> =>
    closeResources(steps, { clock, logger, failure, watchLog: host.watchLog });
  try {
    const snapshots = (opened.snapshots = await options.snapshots?.openService(context));
    const configChange = (opened.configChange = options.configChange?.openService(context));
    const position = await openPosition(stateMachine, ownerOf(host, options));
    const instrumentation = createInstrumentation(resolved, clock, logger, context);
    const applicationOptions = {
      ...context,
      ...host.log,
      runId: host.runId,
      skip: skips.agreed,
      acceptMismatchAt,
      // A state on disk has committed a slot before it answers, and does not execute it again.
      recentOutcomes: position === undefined ? options.recentOutcomes : undefined,
      position,
      memoryBytesMax: resolved.offers.memoryBytesMax,
      heap,
      snapshots,
      configChange,
      stateMachine,
      metrics: instrumentation.metrics,
      emit: events.emit,
    };
    const starting = host.connect(applicationOptions, instrumentation);
    const application = (opened.application = starting.application);
    const { engine, progress } = application;
    await restore(starting, { host, logger, snapshots }, repairOf(host, options, resolved));
    configChange?.start({
      state: application.state,
      group: membership?.group,
      submit: (submission) => engine.sendToWrapper({ kind: 'change-submission', submission }),
      fail: (error) => engine.fail(asRslError(error)),
    });
    checkNotExecuted(skips.requested, progress);
    stateMachine.watchdog?.start();
    opened.watchdog = stateMachine.watchdog;
    await starting.start();
    application.guardHeap();
    return { application, engine, store, close };
  } catch (error) {
    // A failure to close is logged, and must not hide the reason why the start failed.
    await close(asRslError(error)).catch(() => {});
    throw error;
  }
}

function ownerOf<C, R>(host: EngineHost, { group, log, self }: ReplicaOptions<C, R>): StateOwner {
  const { membership, store } = host.log;
  return createStateOwner({ group, self, membership, store: log.isInMemory ? undefined : store });
}

function restore(
  starting: StartingReplica,
  { host, logger, snapshots }: Pick<Opened, 'snapshots'> & { host: EngineHost; logger: Logger },
  repair: Repair | undefined,
): Promise<void> {
  const { checksumAt, log } = host;
  return restoreState({ ...log, logger, repair, checksumAt }, starting.application.progress, {
    startAndLoadSnapshot: async (firstSlot) =>
      snapshots?.start({ ...snapshotsContextOf(starting, log.membership), repair }, firstSlot),
  });
}

function repairOf<C, R>(
  { log }: EngineHost,
  { acceptMismatchAt, self, snapshots }: ReplicaOptions<C, R>,
  { installed }: ResolvedOptions,
): Repair | undefined {
  const repair = snapshots && chooseRepair(log, self, installed.runtime);
  // The operator may overrule a recorded outcome without a quorum.
  return repair === 'replace-if-agreed' && acceptMismatchAt !== undefined ? 'rebuild' : repair;
}

function snapshotsContextOf(
  { application, setInitialState, setMembership }: StartingReplica,
  membership: Membership | undefined,
): SnapshotsServiceContext {
  const { engine, snapshotsContext } = application;
  return {
    ...snapshotsContext,
    group: membership?.group,
    initialState: membership?.initialState,
    membership,
    setInitialState,
    setMembership,
    sendToEngine: (response) => engine.sendToWrapper({ kind: 'snapshot-response', response }),
    fail: (error) => engine.fail(asRslError(error)),
  };
}

/** What the start has opened so far on the state machine's thread. */
interface Opened {
  snapshots?: SnapshotsService | undefined;
  configChange?: ConfigChangeService | undefined;
  application?: LocalApplication;
  watchdog?: StateMachine['watchdog'];
}

/** Closes the machine once nothing reads its state, even if the snapshots fail to close. */
async function closeApplication(
  { application, configChange, snapshots, watchdog }: Opened,
  stateMachine: StateMachine,
  logger: Logger,
): Promise<void> {
  try {
    await snapshots?.close(application?.failure);
  } catch (error) {
    logger.warn({ err: error }, 'failed to close the snapshots');
  }
  configChange?.close();
  watchdog?.close?.();
  await application?.state.releaseImages();
  await closeMachine(stateMachine, logger);
}
