/** Creates the worker thread that runs a replica's engine (the protocol, log and transport). */
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { ReplicaOptions } from '../api/api.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import type { ReplicaEventQueue } from '../api/events.ts';
import type { ResolvedOptions } from '../options/options.ts';
import type { Logger } from '../ports/logger.ts';
import type { Factory, OpenContext } from '../ports/factory.ts';
import type { FactorySpec } from '../system/factory-spec.ts';
import type { ReplicaParts } from '../assembly/running-replica.ts';
import { type EngineStartupData, startWorkerEngine } from './start-worker-engine.ts';
import { workerEntryOf, resolveWorkerModule } from '../system/worker-entry.ts';
import { WorkerHandle } from './worker-handle.ts';
import { transferListOf } from './transfer-list.ts';
import type { EngineThreadData, MessageFromEngine } from './messages.ts';

const threadFile = resolveWorkerModule('./engine-thread.js', import.meta.url);

export async function startThread<C, R>(
  options: ReplicaOptions<C, R>,
  resolved: ResolvedOptions,
  context: OpenContext,
  events: ReplicaEventQueue,
): Promise<ReplicaParts> {
  const log = requireFactorySpec('log', options.log);
  const transport = requireFactorySpec('transport', options.transport);
  // A layer is a protocol extension, such as snapshots. Its `engine` part runs on the worker.
  const layers = (options.layers ?? []).map(({ name, channel, engine }) => ({
    channel,
    engine: requireFactorySpec(`layers: ${name}`, engine),
  }));
  return startWorkerEngine(options, resolved, context, events, (data) =>
    launchWorker({ ...data, log, transport, layers }, context.logger),
  );
}

/** Returns the factory's `remote` field, which describes how to recreate it on a worker thread. */
function requireFactorySpec(option: string, { remote }: Factory<unknown>): FactorySpec {
  if (remote !== undefined) return remote;
  const reason = 'cannot be opened on a worker thread because its factory has no `remote` field';
  throw new InvalidOptionError(
    option,
    `${reason}; use another implementation or isolation: 'inline'`,
  );
}

function launchWorker(
  data: EngineStartupData & Pick<EngineThreadData, 'layers' | 'log' | 'transport'>,
  logger: Logger,
): WorkerHandle {
  const { port1: port, port2 } = new MessageChannel();
  const worker = createWorker({ ...data, port: port2 });
  const handle: WorkerHandle = new WorkerHandle(
    {
      post: (request) => port.postMessage(request, transferListOf(request)),
      terminate: () => void worker.terminate(),
    },
    logger,
  );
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

function createWorker(workerData: EngineThreadData): Worker {
  try {
    const transferList = [workerData.port];
    return new Worker(workerEntryOf(threadFile), { workerData, transferList, name: 'rsl-engine' });
  } catch (error) {
    if (!(error instanceof DOMException) || error.name !== 'DataCloneError') throw error;
    const reason = `the options cannot be cloned for the engine thread: ${error.message}`;
    throw new InvalidOptionError('isolation', reason, { cause: error });
  }
}
