/** The entry point of the engine's worker thread, which runs the protocol, log and transport. */
import { workerData } from 'node:worker_threads';
import { systemClock } from '../ports/system-clock.ts';
import { systemRandom } from '../ports/system-random.ts';
import type { EngineLayer } from '../ports/layer.ts';
import type { LogStore } from '../ports/log-store.ts';
import { remotePort } from '../ports/remote-port.ts';
import type { Transport } from '../ports/transport.ts';
import { EngineWorker } from './engine-worker.ts';
import { transferListOf } from './transfer-list.ts';
import type { EngineThreadData, WorkerRequest } from './messages.ts';

const { port, log, transport, layers, ...data } = workerData as EngineThreadData;

const worker = new EngineWorker({
  data,
  ports: {
    log: remotePort<LogStore>(log),
    transport: remotePort<Transport>(transport),
    layers: layers.map(({ channel, engine }) => ({
      channel,
      engine: remotePort<EngineLayer>(engine),
    })),
  },
  clock: systemClock,
  random: systemRandom,
  send: (response) => {
    port.postMessage(response, transferListOf(response));
    if (response.kind === 'closed') port.close();
  },
});
port.on('message', (request: WorkerRequest) => worker.onMessage(request));
// Without its application the replica cannot execute anything, so it must not remain leader.
port.on('close', () => void worker.close());
void worker.open();
