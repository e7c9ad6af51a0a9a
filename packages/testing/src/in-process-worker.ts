/** Runs the worker-thread code path on the calling thread, so that tests can control its clock. */
import type { Clock, Replica, ReplicaOptions } from '@rsl/core';
import {
  EngineWorker,
  type ReplicaEventQueue,
  type ReplicaParts,
  type ResolvedOptions,
  startReplicaWith,
  startWorkerEngine,
  systemClock,
  transferListOf,
  WorkerHandle,
} from '@rsl/core/internal';
import type { OpenContext } from '@rsl/core/protocol';

/**
 * Starts a replica as `isolation: 'thread'` does, but runs its engine (the protocol, log and
 * transport) on the calling thread. Messages to and from the engine are still cloned or
 * transferred, and still arrive asynchronously. `engineClock` defaults to the replica's clock.
 */
export const startReplicaWithInProcessWorker = <C = Uint8Array, R = Uint8Array>(
  options: ReplicaOptions<C, R>,
  engineClock: Clock = options.clock ?? systemClock,
): Promise<Replica<C, R>> =>
  startReplicaWith((...args) => startEngineAndApplication(engineClock, ...args), options);

function startEngineAndApplication<C, R>(
  engineClock: Clock,
  options: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  context: OpenContext,
  events: ReplicaEventQueue,
): Promise<ReplicaParts> {
  const { clock, random, logger } = context;
  return startWorkerEngine(options, resolved, context, events, (data) => {
    const handle: WorkerHandle = new WorkerHandle(
      {
        post: (message) => {
          const cloned = structuredClone(message, { transfer: transferListOf(message) });
          engineClock.defer(() => worker.onMessage(cloned));
        },
        terminate: () => handle.onExit(),
      },
      logger,
    );
    const worker = new EngineWorker({
      data,
      factories: { ...options, layers: options.layers ?? [] },
      clock: engineClock,
      random,
      send: (message) => {
        const cloned = structuredClone(message, { transfer: transferListOf(message) });
        clock.defer(() => handle.onMessage(cloned));
      },
    });
    void worker.open();
    return handle;
  });
}
