/**
 * Runs the engine (protocol, log and transport) on this thread or on a worker thread. A replica is
 * assembled in the same way in both cases.
 */
import {
  LocalApplication,
  type LocalApplicationOptions,
} from '../application/local-application.ts';
import { replayLog } from '../application/restore.ts';
import type { Engine } from '../boundary.ts';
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
import type { SnapshotsServiceContext } from '../ports/optional-parts.ts';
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
  /** Creates the application and the engine, which call each other. */
  connect(options: LocalApplicationOptions, instrumentation: Instrumentation): StartingReplica;
  /** Calls `onStalled` if a write to the log hangs before `close` ends. */
  watchLog(this: void, onStalled: () => void): void;
  /** Closes the log and the transport. */
  close(): Promise<void>;
}

export interface StartingReplica
  extends Pick<SnapshotsServiceContext, 'setInitialState' | 'setMembership'> {
  readonly application: LocalApplication<Engine>;
  /** Replays the log after the saved state, which must be loaded, and connects to the peers. */
  start(): Promise<void>;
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
  const { log, recovered } = resources;
  const { clock } = context;
  const runId = drawRunId(context);
  let writes: WriteMonitor | undefined;
  const connect: EngineHost['connect'] = (options, instrumentation) => {
    const application = new LocalApplication(options, (created) =>
      createEngine({ ...settings, runId }, context, resources, {
        ...instrumentation,
        application: created,
      }),
    );
    const { engine, metrics, progress } = application;
    writes = engine.writes;
    return {
      application,
      setInitialState: (initialState) => engine.groupCreator.setInitialState(initialState),
      setMembership: (membership) => engine.groupCreator.setSnapshotMembership(membership),
      async start() {
        const { stateThrough } = progress;
        const through = progress.isAwaitingSnapshot ? 0 : recovered.restored.decidedThrough;
        await replayLog(metrics.measureReads(log), through, progress, options.snapshots, clock);
        engine.onStateRestored(stateThrough);
        await application.onReplayEnded();
        const { isAwaitingSnapshot } = progress;
        startEngine(engine, context, resources, { runId, isAwaitingSnapshot });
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
  const log = await handle.opened.catch(async (error: unknown) => {
    await handle.close();
    throw error;
  });
  const { clock, logger } = context;
  const send = (request: MessageToEngine): void => handle.send(request);
  const onFailure = (error: RslError): void => handle.failStartup(error);
  const connect: EngineHost['connect'] = (options, { counters }) => {
    const deps = { ...data, clock, logger, counters, send, onFailure };
    const application = new LocalApplication(
      options,
      (created) => new EngineProxy({ ...deps, application: created }),
    );
    const { engine } = application;
    return {
      application,
      setInitialState: (initialState) => send({ kind: 'set-initial-state', initialState }),
      setMembership: (membership) => send({ kind: 'set-membership', membership }),
      async start() {
        engine.start();
        handle.attachEngine(engine);
        await handle.replayed;
        await application.onReplayEnded().catch((error: unknown) => {
          engine.stopWith(asRslError(error));
          throw error;
        });
        engine.run();
        await handle.running;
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
