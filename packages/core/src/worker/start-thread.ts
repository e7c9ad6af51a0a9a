import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { ReplicaOptions } from '../api.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import type { ReplicaEventEmitter } from '../events.ts';
import type { ResolvedOptions } from '../options.ts';
import type { Logger } from '../ports/logger.ts';
import type { Port, PortContext } from '../ports/port.ts';
import type { ReplicaSides } from '../running-replica.ts';
import { type RemoteEngineData, startRemoteEngine } from './start-remote-engine.ts';
import { WorkerHandle } from './worker-handle.ts';
import { transferListOf } from './transfer-list.ts';
import type { EngineThreadData, RemotePortSpec, WorkerResponse } from './messages.ts';

const threadFile = new URL(
  import.meta.url.endsWith('.ts') ? './engine-thread.ts' : './engine-thread.js',
  import.meta.url,
);

/** The engine on a thread of its own; the state machine and the callers stay on this one. */
export async function startThread<C, R>(
  options: ReplicaOptions<C, R>,
  checked: ResolvedOptions,
  context: PortContext,
  events: ReplicaEventEmitter,
): Promise<ReplicaSides> {
  const log = remoteOf('log', options.log);
  const transport = remoteOf('transport', options.transport);
  const layers = (options.layers ?? []).map(({ name, channel, engine }) => ({
    channel,
    engine: remoteOf(`layers: ${name}`, engine),
  }));
  return startRemoteEngine(options, checked, context, events, (data) =>
    launched({ ...data, log, transport, layers }, context.logger),
  );
}

function remoteOf(option: string, { remote }: Port<unknown>): RemotePortSpec {
  if (remote !== undefined) return remote;
  const why = 'cannot be opened on another thread, for it has no `remote`';
  throw new InvalidOptionError(option, `${why}; use another one, or isolation: 'inline'`);
}

function launched(
  data: RemoteEngineData & Pick<EngineThreadData, 'layers' | 'log' | 'transport'>,
  logger: Logger,
): WorkerHandle {
  const { port1: port, port2 } = new MessageChannel();
  const workerData = { ...data, port: port2 } satisfies EngineThreadData;
  const worker = startedWorker(workerData);
  const link: WorkerHandle = new WorkerHandle(
    {
      post: (order) => port.postMessage(order, transferListOf(order)),
      terminate: () => void worker.terminate(),
    },
    logger,
  );
  port.on('message', (report: WorkerResponse) => link.onMessage(report));
  // What it said last may come behind its end when this thread was busy: above all, why.
  const hear = (): void => {
    for (let last = receiveMessageOnPort(port); last; last = receiveMessageOnPort(port))
      link.onMessage(last.message as WorkerResponse);
  };
  worker.on('error', (error) => {
    hear();
    link.onError(error);
  });
  worker.on('exit', () => {
    hear();
    port.close();
    link.onExit();
  });
  return link;
}

function startedWorker(workerData: EngineThreadData): Worker {
  try {
    const transferList = [workerData.port];
    return new Worker(threadFile, { workerData, transferList, name: 'rsl-engine' });
  } catch (error) {
    if (!(error instanceof DOMException) || error.name !== 'DataCloneError') throw error;
    const why = `what the engine's thread is given cannot be cloned: ${error.message}`;
    throw new InvalidOptionError('isolation', why);
  }
}
