/**
 * Starts a replica whose engine (protocol, log and transport) runs on a worker thread. The state
 * machine stays on this thread. Each layer (a plug-in, such as snapshots) has a part on each
 * thread.
 */
import type { ReplicaOptions } from '../api/api.ts';
import type { RslError } from '../errors/errors.ts';
import type { ReplicaEventQueue } from '../api/events.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { ApplicationLayers } from '../application/application-layers.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import { checkSkippedSlotsNotExecuted, openStateMachine } from '../application/restore.ts';
import type { StateMachineRunner } from '../application/state-machine-runner.ts';
import type { ResolvedOptions } from '../options/options.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { ReplicaParts } from '../assembly/running-replica.ts';
import { allocateSharedStatus } from './shared-status.ts';
import type { WorkerHandle } from './worker-handle.ts';
import { EngineProxy } from './engine-proxy.ts';
import { allocateRing } from './ring.ts';
import type { EngineThreadData, MessageToEngine } from './messages.ts';

/** An engine thread's startup data, without its MessagePort and its component factories. */
export type EngineStartupData = Omit<EngineThreadData, 'layers' | 'log' | 'port' | 'transport'>;

export async function startWorkerEngine<C, R>(
  options: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  context: OpenContext,
  events: ReplicaEventQueue,
  launchThread: (data: EngineStartupData) => WorkerHandle,
): Promise<ReplicaParts> {
  const { clock, logger } = context;
  const data = createEngineData(options, resolved, context);
  const handle = launchThread(data);
  handle.findSnapshotSlot = context.findSnapshotSlot;
  let applicationLayers: ApplicationLayers | undefined;
  let startedEngine: EngineProxy | undefined;
  const close = async (): Promise<void> => {
    await applicationLayers?.close();
    await handle.close();
  };
  try {
    const { recordedDivergence, initialState, group, membership, store, skips } =
      await handle.opened;
    const { counters, metrics } = createInstrumentation(resolved, clock, logger);
    const application: LocalApplication = new LocalApplication({
      ...context,
      runId: data.runId,
      skip: new Set(skips.slots),
      recordedDivergence,
      truncatesLog: resolved.support.truncatesLog,
      stateMachine: options.stateMachine,
      metrics,
      emit: events.emit,
      engine: () => engine,
    });
    const onFailure = (error: RslError): void => handle.failStartup(error);
    const send = (request: MessageToEngine): void => handle.send(request);
    applicationLayers = await ApplicationLayers.open(options.layers ?? [], context, {
      ...application.layerServices,
      group,
      initialState,
      membership,
      setInitialState: (state) => send({ kind: 'set-initial-state', initialState: state }),
      setMembership: (membership) => send({ kind: 'set-membership', membership }),
      sendToEngine: (channel, response) => send({ kind: 'layer-response', channel, response }),
      fail: (error) => (startedEngine ? startedEngine.fail(error) : onFailure(asRslError(error))),
    });
    application.attachLayers(applicationLayers);
    const { progress } = application;
    await restoreState(handle, context, options.stateMachine, progress, applicationLayers);
    const deps = { ...data, application, clock, logger, counters, send, onFailure };
    const engine = (startedEngine = new EngineProxy(deps, progress.executedThrough));
    handle.attachEngine(engine);
    await handle.running;
    return { application, engine, store, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Loads the saved state, and reports it to the engine, which will replay the log after it. */
async function restoreState(
  handle: WorkerHandle,
  { group, logger }: OpenContext,
  stateMachine: StateMachine,
  runner: StateMachineRunner,
  layers: ApplicationLayers,
): Promise<void> {
  const { decidedThrough, firstSlot, membership, skips, store } = await handle.opened;
  const checksumAt = handle.checksumAt.bind(handle);
  const log = { decidedThrough, firstSlot, group, store, membership, logger, checksumAt };
  await openStateMachine(log, stateMachine, runner, layers.isEmpty ? undefined : layers);
  checkSkippedSlotsNotExecuted(skips.slotsToCheck, runner);
  const { stateThrough: through, isAwaitingSnapshot } = runner;
  handle.send({ kind: 'state-restored', through, isAwaitingSnapshot });
}

function createEngineData<C, R>(
  { peers = [], lease }: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  { group, self, random }: OpenContext,
): EngineStartupData {
  const { limits } = resolved;
  const shared = {
    slots: allocateRing(limits.slotRingBytesMax),
    // Twice the limit on queued commands: this ring also carries reads and execution progress.
    commands: allocateRing(2 * limits.stagedBytesMax),
    status: allocateSharedStatus(limits.membersMax),
    // For flow control: counts the bytes of commands that have left the engine's queue.
    releasedBytes: new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT),
  };
  const runId = random.nextInt(2 ** 47); // Identifies this start of the replica.
  return { ...resolved, shared, group, self, peers, lease, runId };
}
