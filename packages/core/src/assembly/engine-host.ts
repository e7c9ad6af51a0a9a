/**
 * Runs the engine (protocol, log and transport) on this thread or on a worker thread. A replica is
 * assembled in the same way in both cases.
 */
import type { LocalApplication } from '../application/local-application.ts';
import { replayLog } from '../application/restore.ts';
import type { Engine, ServiceInput } from '../boundary.ts';
import type { WriteMonitor } from '../engine/health/write-monitor.ts';
import {
  checksumAt,
  createEngine,
  describeLog,
  type EngineFactories,
  type OpenedLog,
  openEngineResources,
  startEngine,
} from '../engine/open-engine.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import type { RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import type { Slot } from '../paxos/slot.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { SnapshotsService, SnapshotsServiceContext } from '../ports/optional-parts.ts';
import { EngineProxy } from '../worker/engine-proxy.ts';
import type { EngineStartupData, MessageToEngine, SharedBuffers } from '../worker/messages.ts';
import { allocateRing } from '../worker/ring.ts';
import { allocateSharedStatus } from '../worker/shared-status.ts';
import type { WorkerHandle } from '../worker/worker-handle.ts';

/** An engine whose log and transport are open. */
export interface EngineHost {
  /** A random number that identifies this start of the replica. */
  readonly runId: number;
  readonly log: OpenedLog;
  /** Resolves with the checksum of the slot's newest value, or undefined if the log has none. */
  readonly checksumAt: (slot: Slot) => Promise<number | undefined>;
  connect(application: LocalApplication, instrumentation: Instrumentation): StartingEngine;
  /** Calls `onStalled` if a write to the log hangs before `close` ends. */
  watchLog(this: void, onStalled: () => void): void;
  /** Closes the log and the transport. */
  close(): Promise<void>;
}

interface StartingEngine
  extends Pick<SnapshotsServiceContext, 'fail' | 'setInitialState' | 'setMembership'> {
  sendToWrapper(input: ServiceInput): void;
  /**
   * Replays the log after the saved state, which must be loaded. Then awaits `afterReplay`, and
   * connects to the peers.
   */
  start(snapshots: SnapshotsService | undefined, afterReplay: () => Promise<void>): Promise<Engine>;
}

/** The settings for the engine, without those that its host chooses. */
export type EngineSettings = Omit<EngineStartupData, 'runId' | 'shared'>;

/** Runs the engine on this thread, where it and the application call each other directly. */
export async function openInlineHost(
  factories: EngineFactories,
  settings: EngineSettings,
  context: OpenContext,
): Promise<EngineHost> {
  const resources = await openEngineResources(factories, context, settings.skips);
  const { log, recovered, skipPlan } = resources;
  const runId = drawRunId(context);
  let writes: WriteMonitor | undefined;
  /** Resolves with the last slot that the state included before the replay. */
  const replay = async ({ metrics, progress }: LocalApplication, snapshots?: SnapshotsService) => {
    await skipPlan.record();
    const { isAwaitingSnapshot, stateThrough } = progress;
    const { decidedThrough } = recovered.restored;
    if (!isAwaitingSnapshot)
      await replayLog(
        metrics.measureReads(log),
        decidedThrough,
        progress,
        snapshots,
        context.clock,
      );
    return stateThrough;
  };
  const connect: EngineHost['connect'] = (application, instrumentation) => {
    const deps = { ...instrumentation, application };
    const engine = createEngine({ ...settings, runId }, context, resources, deps);
    application.engine = engine;
    writes = engine.writes;
    return {
      setInitialState: (initialState) => engine.groupCreator.setInitialState(initialState),
      setMembership: (membership) => engine.groupCreator.setSnapshotMembership(membership),
      sendToWrapper: (input) => engine.sendToWrapper(input),
      fail: (error) => engine.fail(asRslError(error)),
      async start(snapshots, afterReplay) {
        engine.onStateRestored(await replay(application, snapshots));
        await afterReplay();
        const { isAwaitingSnapshot } = application.progress;
        startEngine(engine, context, resources, { runId, isAwaitingSnapshot });
        return engine;
      },
    };
  };
  return {
    runId,
    log: describeLog(resources),
    checksumAt: (slot) => checksumAt(resources, slot),
    connect,
    watchLog: (onStalled) => writes?.watchUntilClosed(onStalled),
    close: () => writes?.closeLog(() => resources.close()) ?? resources.close(),
  };
}

/** Runs the engine on the worker that `launch` starts. The application calls an `EngineProxy`. */
export async function openWorkerHost(
  launch: (data: EngineStartupData) => WorkerHandle,
  settings: EngineSettings,
  context: OpenContext,
): Promise<EngineHost> {
  const data = { ...settings, shared: allocateBuffers(settings.limits), runId: drawRunId(context) };
  const handle = launch(data);
  handle.findSnapshotSlot = context.findSnapshotSlot;
  const log = await handle.opened.catch(async (error: unknown) => {
    await handle.close();
    throw error;
  });
  const { clock, logger } = context;
  const send = (request: MessageToEngine): void => handle.send(request);
  const onFailure = (error: RslError): void => handle.failStartup(error);
  const connect: EngineHost['connect'] = (application, { counters }) => {
    let engine: EngineProxy | undefined;
    // Stands in for the proxy while the saved state is loaded, which may reveal a divergence.
    application.engine = {
      isBlockedByFullLog: false,
      wake() {},
      describeConnections: () => '',
      onStateDivergence: (finding) => send({ kind: 'state-divergence', finding }),
    };
    return {
      setInitialState: (initialState) => send({ kind: 'set-initial-state', initialState }),
      setMembership: (membership) => send({ kind: 'set-membership', membership }),
      sendToWrapper: send,
      fail: (error) => (engine ? engine.fail(error) : onFailure(asRslError(error))),
      async start(_snapshots, afterReplay) {
        const { executedThrough, isAwaitingSnapshot, stateThrough } = application.progress;
        send({ kind: 'state-restored', through: stateThrough, isAwaitingSnapshot });
        const deps = { ...data, application, clock, logger, counters, send, onFailure };
        application.engine = engine = new EngineProxy(deps, executedThrough);
        handle.attachEngine(engine);
        await handle.replayed;
        await afterReplay().catch((error: unknown) => {
          engine?.stopWith(asRslError(error));
          throw error;
        });
        engine.run();
        await handle.running;
        return engine;
      },
    };
  };
  return {
    runId: data.runId,
    log,
    checksumAt: (slot) => handle.checksumAt(slot),
    connect,
    watchLog: (onStalled) => handle.watchLog(onStalled),
    close: () => handle.close(),
  };
}

const drawRunId = ({ random }: OpenContext): number => random.nextInt(2 ** 47);

const allocateBuffers = (limits: Limits): SharedBuffers => ({
  // Room for all undecided values, which may be decided at once. A single value need not fit,
  // because the ring buffer splits large records.
  slots: allocateRing(limits.undecidedBytesMax),
  // Twice the limit on queued commands: this ring also carries reads and execution progress.
  commands: allocateRing(2 * limits.stagedBytesMax),
  status: allocateSharedStatus(limits.membersMax),
  releasedBytes: new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT),
});
