/** Creates the worker that runs a replica's engine (the protocol, log and transport). */
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { ReplicaOptions } from '../api/replica-options.ts';
import type { EngineFactories } from '../engine/open-engine.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import type { Clock } from '../ports/clock.ts';
import type { Factory, OpenContext } from '../ports/factory.ts';
import type { FactorySpec } from '../system/factory-spec.ts';
import { EngineWorker } from './engine-worker.ts';
import { checkWorkerModule, resolveWorkerModule, workerEntryOf } from '../system/worker-entry.ts';
import { WorkerHandle } from './worker-handle.ts';
import { transferListOf } from './transfer-list.ts';
import type {
  EngineStartupData,
  EngineThreadData,
  MessageFromEngine,
  MessageToEngine,
} from './messages.ts';

const threadFile = resolveWorkerModule('./engine-thread.js', import.meta.url);

export function startThread<C, R>(
  options: ReplicaOptions<C, R>,
  data: EngineStartupData,
  context: OpenContext,
): WorkerHandle {
  const log = requireFactorySpec('log', options.log);
  const transport = requireFactorySpec('transport', options.transport);
  const wrapperOf = (name: 'snapshots' | 'configChange'): FactorySpec | undefined =>
    options[name] && requireFactorySpec(name, options[name].wrapper);
  const wrappers = { snapshots: wrapperOf('snapshots'), configChange: wrapperOf('configChange') };
  const { port1: port, port2 } = new MessageChannel();
  const worker = createWorker({ ...data, log, transport, ...wrappers, port: port2 });
  const post = (request: MessageToEngine): void =>
    port.postMessage(request, transferListOf(request));
  const handle = new WorkerHandle({ post, terminate: () => void worker.terminate() }, context);
  port.on('message', (response: MessageFromEngine) => handle.onMessage(response));
  // Handles queued messages. If this thread was busy, the worker's exit event can arrive before its
  // last messages.
  const drainPort = (): void => {
    for (let next = receiveMessageOnPort(port); next; next = receiveMessageOnPort(port))
      handle.onMessage(next.message as MessageFromEngine);
  };
  worker.on('error', (error) => {
    drainPort();
    handle.onError(error);
  });
  worker.on('exit', () => {
    drainPort();
    port.close();
    handle.onExit();
  });
  return handle;
}

/** Stands in for the engine's thread. Each function must keep the order of its callbacks. */
export interface InProcessThread {
  readonly clock: Clock;
  /** Calls `run` later, on the engine's side. */
  toEngine(run: () => void): void;
  /** Calls `run` later, on the application's side. */
  toApplication(run: () => void): void;
}

/** Runs the worker on this thread instead, so that a test or the simulator can schedule it. */
export function startInProcess(
  factories: EngineFactories,
  data: EngineStartupData,
  context: OpenContext,
  thread: InProcessThread = {
    clock: context.clock,
    toEngine: (run) => context.clock.defer(run),
    toApplication: (run) => context.clock.defer(run),
  },
): WorkerHandle {
  const { random } = context;
  const post = (message: MessageToEngine): void => {
    const cloned = structuredClone(message, { transfer: transferListOf(message) });
    thread.toEngine(() => worker.onMessage(cloned));
  };
  const send = (message: MessageFromEngine): void => {
    const cloned = structuredClone(message, { transfer: transferListOf(message) });
    thread.toApplication(() => handle.onMessage(cloned));
  };
  const handle: WorkerHandle = new WorkerHandle(
    { post, terminate: () => handle.onExit() },
    context,
  );
  const worker = new EngineWorker({ data, factories, clock: thread.clock, random, send });
  thread.toEngine(() => void worker.open());
  return handle;
}

/** Returns the factory's `remote` field, which describes how to recreate it on a worker thread. */
function requireFactorySpec(option: string, { remote }: Factory<unknown>): FactorySpec {
  if (remote !== undefined) {
    checkWorkerModule(remote.module);
    return remote;
  }
  const reason = 'cannot be opened on a worker thread because its factory has no `remote` field';
  throw new InvalidOptionError(
    option,
    `${reason}; use another implementation or isolation: 'inline'`,
  );
}

function createWorker(workerData: EngineThreadData): Worker {
  try {
    const transferList = [workerData.port];
    const name = 'rsl-engine';
    return new Worker(workerEntryOf(threadFile, name), { workerData, transferList, name });
  } catch (error) {
    if (!(error instanceof DOMException) || error.name !== 'DataCloneError') throw error;
    const reason = `the options cannot be cloned for the engine thread: ${error.message}`;
    throw new InvalidOptionError('isolation', reason, { cause: error });
  }
}
