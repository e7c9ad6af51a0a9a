/** The body of an engine's thread: protocol, log and transport of one replica. */
import { workerData } from 'node:worker_threads';
import { systemClock } from '../ports/system-clock.ts';
import { systemRandom } from '../ports/system-random.ts';
import type { EngineLayer } from '../ports/layer.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Transport } from '../ports/transport.ts';
import { EngineWorker } from './engine-worker.ts';
import { transferListOf } from './transfer-list.ts';
import { remotePort } from './remote-port.ts';
import type { EngineThreadData, WorkerRequest } from './messages.ts';

const { port, log, transport, layers, ...data } = workerData as EngineThreadData;

const side = new EngineWorker({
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
  send: (report) => {
    port.postMessage(report, transferListOf(report));
    if (report.kind === 'closed') port.close();
  },
});
port.on('message', (order: WorkerRequest) => side.onMessage(order));
// Nobody executes what is decided any more, nor waits for it: who led on would only be in the way.
port.on('close', () => void side.close());
void side.open();
