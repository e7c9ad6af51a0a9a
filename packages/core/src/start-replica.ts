import type { Replica, ReplicaOptions } from './api.ts';
import { startThread } from './worker/start-thread.ts';
import { ReplicaEventEmitter } from './events.ts';
import { asRslError } from './errors/as-rsl-error.ts';
import { ApplicationLayers } from './application/application-layers.ts';
import { LocalApplication } from './application/local-application.ts';
import { createInstrumentation } from './metrics/instrumentation.ts';
import { createEngine, openPorts, startEngine } from './engine/open-engine.ts';
import { restoreStateMachine } from './engine/recovery.ts';
import { systemClock } from './ports/system-clock.ts';
import { systemRandom } from './ports/system-random.ts';
import { type ResolvedOptions, resolveOptions } from './options.ts';
import type { InitialState, Membership } from './paxos/membership.ts';
import { silentLogger } from './ports/logger.ts';
import type { LayerResponse } from './ports/layer.ts';
import type { PortContext } from './ports/port.ts';
import { rawCodec } from './raw-codec.ts';
import { type ReplicaSides, RunningReplica } from './running-replica.ts';
import type { RuntimeReplicaOptions } from './runtime.ts';

/**
 * Starts one replica: opens its log and transport, executes what the log knows to be decided, and
 * joins the group, if this store is in one; otherwise it waits for `bootstrap`, on whichever
 * member. With a `runtime` it shares that one's transport with replicas of other groups. Rejects
 * with RSL_INVALID_OPTION and with the errors of the ports; nothing stays open then.
 */
export async function startReplica<C = Uint8Array, R = Uint8Array>(
  options: ReplicaOptions<C, R> | RuntimeReplicaOptions<C, R>,
): Promise<Replica<C, R>> {
  if (options.runtime !== undefined) return options.runtime.addReplica(options, startAlone);
  return startAlone(options);
}

/** With a log and a transport of its own, or with what it takes for them. */
const startAlone = <C, R>(options: ReplicaOptions<C, R>): Promise<Replica<C, R>> =>
  startReplicaWith(options.isolation === 'thread' ? startThread : startInline, options);

/** How the two halves come to be. */
type Start = <C, R>(
  options: ReplicaOptions<C, R>,
  checked: ResolvedOptions,
  context: PortContext,
  events: ReplicaEventEmitter,
) => Promise<ReplicaSides>;

export async function startReplicaWith<C, R>(
  start: Start,
  options: ReplicaOptions<C, R>,
): Promise<Replica<C, R>> {
  const checked = resolveOptions(options);
  const { limits, skip } = checked;
  const { group, self, stateMachine } = options;
  const clock = options.clock ?? systemClock;
  const random = options.random ?? systemRandom;
  const logger = options.logger ?? silentLogger;
  if (skip.size > 0) {
    const why = 'these slots are not executed: start every replica with the same ones';
    logger.warn({ skip: [...skip] }, why);
  }
  const context: PortContext = { group, self, limits, clock, random, logger };
  const events = new ReplicaEventEmitter(logger, (run) => clock.defer(run));
  const halves = await start(options, checked, context, events);
  const codec = stateMachine.codec ?? rawCodec<C, R>();
  return new RunningReplica(options, { ...halves, events, codec, limits });
}

/** Both halves on this thread: they call each other. */
async function startInline<C, R>(
  options: ReplicaOptions<C, R>,
  checked: ResolvedOptions,
  context: PortContext,
  events: ReplicaEventEmitter,
): Promise<ReplicaSides> {
  const { self, limits, clock, logger } = context;
  const { timings, skip } = checked;
  const { layers = [], stateMachine, lease, peers = [] } = options;
  const opened = await openPorts({ ...options, layers }, context);
  let besides: ApplicationLayers | undefined;
  const close = async (): Promise<void> => {
    await besides?.close();
    await opened.close();
  };
  try {
    const { log, recovered } = opened;
    const epoch = context.random.nextInt(2 ** 47);
    const measures = createInstrumentation(checked, clock, logger);
    const application: LocalApplication = new LocalApplication({
      self,
      epoch,
      limits,
      skip,
      clock,
      stateMachine,
      metrics: measures.metrics,
      emit: events.emit.bind(events) as ReplicaEventEmitter['emit'],
      engine: () => engine,
    });
    const parts = { ...measures, application };
    const engine = createEngine({ timings, peers, lease, epoch }, context, opened, parts);
    const host = {
      state: application.state,
      group: recovered.membership?.group,
      initialState: recovered.membership?.initialState,
      setInitialState: (on: InitialState) => engine.bootstrapper.setInitialState(on),
      setMembership: (by: Membership) => engine.bootstrapper.setMembership(by),
      respond: (channel: number, answer: LayerResponse) =>
        engine.handleLayerResponse(channel, answer),
      fail: (error: Error) => engine.fail(asRslError(error)),
    };
    besides = await ApplicationLayers.open(layers, context, host);
    application.attachLayers(besides);
    const kept = besides.isEmpty ? undefined : besides;
    await restoreStateMachine(log, recovered.restored, stateMachine, application.progress, kept);
    startEngine(engine, context, opened, epoch);
    return { application, engine, store: recovered.info.store, close };
  } catch (error) {
    await close();
    throw error;
  }
}
