import type { ReplicaOptions } from '../api.ts';
import type { RslError } from '../errors/errors.ts';
import type { ReplicaEventEmitter } from '../events.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { ApplicationLayers } from '../application/application-layers.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import { openStateMachine } from '../engine/recovery.ts';
import type { ResolvedOptions } from '../options.ts';
import type { InitialState, Membership } from '../paxos/membership.ts';
import type { LayerResponse } from '../ports/layer.ts';
import type { PortContext } from '../ports/port.ts';
import type { ReplicaSides } from '../running-replica.ts';
import { allocateSharedStatus } from './shared-status.ts';
import type { WorkerHandle } from './worker-handle.ts';
import { RemoteEngine } from './remote-engine.ts';
import { allocateRing } from './ring.ts';
import type { EngineThreadData, WorkerRequest } from './messages.ts';

/** What an engine elsewhere is started with, but for how it opens its log and transport. */
export type RemoteEngineData = Omit<EngineThreadData, 'layers' | 'log' | 'port' | 'transport'>;

/** The two halves of a replica, with shared memory and words between them. */
export async function startRemoteEngine<C, R>(
  options: ReplicaOptions<C, R>,
  checked: ResolvedOptions,
  context: PortContext,
  events: ReplicaEventEmitter,
  launch: (data: RemoteEngineData) => WorkerHandle,
): Promise<ReplicaSides> {
  const { self, limits, clock, logger } = context;
  const { timings, skip } = checked;
  const { layers = [], stateMachine } = options;
  const data = dataOf(options, checked, context);
  const { epoch, shared } = data;
  const link = launch(data);
  let besides: ApplicationLayers | undefined;
  let running: RemoteEngine | undefined;
  try {
    const { decidedThrough, firstSlot, initialState, group, store } = await link.opened;
    const { counters, metrics } = createInstrumentation(checked, clock, logger);
    const application: LocalApplication = new LocalApplication({
      self,
      epoch,
      limits,
      skip,
      clock,
      stateMachine,
      metrics,
      emit: events.emit.bind(events) as ReplicaEventEmitter['emit'],
      engine: () => engine,
    });
    const onFailure = (error: RslError): void => link.failStartup(error);
    const host = {
      state: application.state,
      group,
      initialState,
      setInitialState: (initialState: InitialState) =>
        link.send({ kind: 'set-initial-state', initialState }),
      setMembership: (membership: Membership) => link.send({ kind: 'set-membership', membership }),
      respond: (channel: number, response: LayerResponse) =>
        link.send({ kind: 'layer-response', channel, response }),
      fail: (error: Error) => {
        if (running === undefined) onFailure(asRslError(error));
        else running.fail(error);
      },
    };
    besides = await ApplicationLayers.open(layers, context, host);
    application.attachLayers(besides);
    const kept = besides.isEmpty ? undefined : besides;
    await openStateMachine({ firstSlot, decidedThrough }, stateMachine, application.progress, kept);
    const { executedThrough } = application.progress;
    const given = { self, application, shared, limits, timings, clock, logger, counters };
    const send = (what: WorkerRequest): void => link.send(what);
    const engine = new RemoteEngine({ ...given, send, onFailure }, executedThrough);
    running = engine;
    link.attachEngine(engine);
    await link.running;
    return { application, engine, store, close: () => closeBoth(besides, link) };
  } catch (error) {
    await closeBoth(besides, link);
    throw error;
  }
}

async function closeBoth(
  besides: ApplicationLayers | undefined,
  link: WorkerHandle,
): Promise<void> {
  await besides?.close();
  await link.close();
}

function dataOf<C, R>(
  { peers = [], lease }: ReplicaOptions<C, R>,
  { limits, slow, timings }: ResolvedOptions,
  { group, self, random }: PortContext,
): RemoteEngineData {
  const shared = {
    slots: allocateRing(limits.slotRingBytesMax),
    // What is staged, and as much again for what must not wait behind it.
    commands: allocateRing(2 * limits.stagedBytesMax),
    status: allocateSharedStatus(limits.membersMax),
    staged: new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT),
  };
  const epoch = random.nextInt(2 ** 47);
  return { shared, group, self, limits, slow, timings, peers, lease, epoch };
}
