import type { Replica, ReplicaOptions } from '../api.ts';
import type { ReplicaEventEmitter } from '../events.ts';
import type { ResolvedOptions } from '../options.ts';
import { systemClock } from '../ports/system-clock.ts';
import type { Clock } from '../ports/clock.ts';
import type { PortContext } from '../ports/port.ts';
import type { ReplicaSides } from '../running-replica.ts';
import { startReplicaWith } from '../start-replica.ts';
import { startRemoteEngine } from '../worker/start-remote-engine.ts';
import { WorkerHandle } from '../worker/worker-handle.ts';
import { EngineWorker } from '../worker/engine-worker.ts';
import { transferListOf } from '../worker/transfer-list.ts';

/**
 * A replica as with `isolation: 'thread'`, but both halves, with all that is between them, on one
 * thread; on one clock unless the engine is given another. The words take a turn of the event loop
 * each way, and are cloned or moved as between threads.
 */
export const startReplicaWithInProcessWorker = <C = Uint8Array, R = Uint8Array>(
  options: ReplicaOptions<C, R>,
  engineClock: Clock = options.clock ?? systemClock,
): Promise<Replica<C, R>> =>
  startReplicaWith(
    (given, checked, context, events) => startBeside(given, checked, context, events, engineClock),
    options,
  );

function startBeside<C, R>(
  options: ReplicaOptions<C, R>,
  checked: ResolvedOptions,
  context: PortContext,
  events: ReplicaEventEmitter,
  engineClock: Clock,
): Promise<ReplicaSides> {
  const { clock, random, logger } = context;
  return startRemoteEngine(options, checked, context, events, (data) => {
    const link: WorkerHandle = new WorkerHandle(
      {
        post: (order) => {
          const cloned = structuredClone(order, { transfer: transferListOf(order) });
          engineClock.defer(() => side.onMessage(cloned));
        },
        terminate: () => link.onExit(),
      },
      logger,
    );
    const side = new EngineWorker({
      data,
      ports: { ...options, layers: options.layers ?? [] },
      clock: engineClock,
      random,
      send: (report) => {
        const cloned = structuredClone(report, { transfer: transferListOf(report) });
        clock.defer(() => link.onMessage(cloned));
      },
    });
    void side.open();
    return link;
  });
}
