/** The entry point of the worker thread that runs the engine: the protocol, log and transport. */
import { workerData } from 'node:worker_threads';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import type { ProtocolWrapper } from '../ports/optional-parts.ts';
import type { LogStore } from '../ports/log-store.ts';
import { factoryFromSpec } from '../system/factory-spec.ts';
import type { Transport } from '../ports/transport.ts';
import { EngineWorker } from './engine-worker.ts';
import { SpanBuffer } from './span-buffer.ts';
import { transferListOf } from './transfer-list.ts';
import type { EngineThreadData, MessageFromEngine, MessageToEngine } from './messages.ts';

const {
  port: messagePort,
  log,
  transport,
  snapshots,
  configChange,
  ...data
} = workerData as EngineThreadData;

// A factory cannot be sent to another thread, so each one is rebuilt here from its description.
const worker = new EngineWorker({
  data,
  factories: {
    log: factoryFromSpec<LogStore>(log),
    transport: factoryFromSpec<Transport>(transport),
    snapshots: snapshots && { wrapper: factoryFromSpec<ProtocolWrapper>(snapshots) },
    configChange: configChange && { wrapper: factoryFromSpec<ProtocolWrapper>(configChange) },
  },
  clock: systemClock,
  random: systemRandom,
  send: (response) => {
    messagePort.postMessage(response, transferListOf(response));
    if (response.kind === 'closed') messagePort.close();
  },
});
const spanBuffer = new SpanBuffer();
messagePort.on('message', (request: MessageToEngine) => {
  if (request.kind !== 'take-spans') return worker.onMessage(request);
  const spans = spanBuffer.take(request.isTracing);
  if (spans.length > 0)
    messagePort.postMessage({ kind: 'spans', spans } satisfies MessageFromEngine);
});
// If the state machine's thread exits, no command can execute, so this replica must stop leading.
messagePort.on('close', () => void worker.close());
void worker.open();
