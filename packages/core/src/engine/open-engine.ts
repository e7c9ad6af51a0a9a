/** Opens an engine's ports, then creates and starts the engine, on whichever thread runs it. */
import type { LeaseOptions } from '../api.ts';
import { LogTruncatedError } from '../errors/errors.ts';
import type { Timings } from '../limits.ts';
import type { ProtocolFactory } from '../paxos/protocol.ts';
import { MultiPaxos } from '../paxos/multi-paxos.ts';
import type { EngineLayer, Layer } from '../ports/layer.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Port, PortContext } from '../ports/port.ts';
import type { PeerAddress, Transport } from '../ports/transport.ts';
import type { Application } from '../boundary.ts';
import { LocalEngine } from './local-engine.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import { type RecoveredState, recoverLog, advanceToSnapshot } from './recovery.ts';

export interface EnginePorts {
  readonly log: Port<LogStore>;
  readonly transport: Port<Transport>;
  /** Outermost layer first. */
  readonly layers: readonly Pick<Layer, 'channel' | 'engine'>[];
}

/** The opened ports. */
export interface EngineResources {
  readonly log: LogStore;
  readonly recovered: RecoveredState;
  readonly transport: Transport;
  /** Keyed by channel, outermost layer first. */
  readonly layers: ReadonlyMap<number, EngineLayer>;
  close(): Promise<void>;
}

/** Opens and recovers the log, then opens layers and transport. Closes the log on failure. */
export async function openPorts(
  ports: EnginePorts,
  context: PortContext,
): Promise<EngineResources> {
  const { log, recovered } = await openLog(ports.log, context);
  const warnOnFailure = (port: string, closing: Promise<void>): Promise<void> =>
    closing.catch((error: unknown) => {
      context.logger.warn({ err: error }, `failed to close the ${port}`);
    });
  const closeLog = (): Promise<void> => warnOnFailure('log', log.close());
  try {
    const layers = new Map<number, EngineLayer>();
    for (const { channel, engine } of ports.layers) layers.set(channel, await engine.open(context));
    const transport = await ports.transport.open(context);
    const close = async (): Promise<void> => {
      await warnOnFailure('transport', transport.close());
      await closeLog();
    };
    return { log, recovered, transport, layers, close };
  } catch (error) {
    await closeLog();
    throw error;
  }
}

/** Opens and recovers the log. A log whose files were copied gets a new store ID first. */
async function openLog(
  port: Port<LogStore>,
  context: PortContext,
): Promise<Pick<EngineResources, 'log' | 'recovered'>> {
  const log = await port.open(context);
  try {
    const recovered = await recoverLog(log);
    const { copied, store } = recovered.info;
    if (copied === 'device') {
      context.logger.warn({ store }, 'the log was created on a different device');
    }
    if (copied !== 'files') return { log, recovered };
    // Another process may still be voting with the original files.
    await log.renew();
    await log.close();
    context.logger.warn({ store }, 'log files were copied; rejoining as a new, non-voting store');
  } catch (error) {
    await log.close().catch(() => undefined);
    throw error;
  }
  return openLog(port, context);
}

export interface EngineOptions {
  readonly timings: Timings;
  readonly peers: readonly PeerAddress[];
  readonly lease: LeaseOptions | undefined;
  /** A random 48-bit number that identifies this start of the replica. */
  readonly epoch: number;
}

/** Creates an engine that runs Multi-Paxos wrapped in the layers. Call `startEngine` next. */
export function createEngine(
  { timings, peers, lease, epoch }: EngineOptions,
  context: PortContext,
  { layers, log, recovered }: EngineResources,
  wiring: Instrumentation & { readonly application: Application },
): LocalEngine {
  const { group, self, limits, clock, random, logger } = context;
  const { created: isNewStore, store } = recovered.info;
  const makePaxos: ProtocolFactory = (membership, restored) => {
    // No layer is fetching the missing snapshot, and starting from an empty state would diverge.
    if (restored.isAwaitingSnapshot) throw new LogTruncatedError(1, restored.firstSlot);
    const shared = { self, store, limits, timings, random };
    const settings = lease === undefined ? shared : { ...shared, lease };
    return new MultiPaxos(membership, restored, settings, clock.nowMs());
  };
  const randomInt = (limit: number): number => random.nextInt(limit);
  const layerContext = { self, store, isNewStore, limits, timings, randomInt };
  const makeProtocol = [...layers.values()].reduceRight<ProtocolFactory>(
    (inner, layer) => layer.wrap(inner, layerContext),
    makePaxos,
  );
  const codecs = new Map([...layers].map(([channel, { codec }]) => [channel, codec] as const));
  const common = { group, self, limits, timings, clock, logger, peers, epoch, layers: codecs };
  const detectSuspends = lease !== undefined;
  return new LocalEngine({ ...common, ...wiring, log, recovered, makeProtocol, detectSuspends });
}

/** Connects the engine to its peers. The application must have been restored. */
export function startEngine(
  engine: LocalEngine,
  { group, self }: PortContext,
  { log, recovered, transport }: EngineResources,
  epoch: number,
): void {
  const { info, restored } = recovered;
  const { executedThrough } = engine;
  // If the snapshot is ahead of the log, the slots between are missing or hold unconfirmed votes.
  // Truncate them, or a later decided-through record would turn those votes into decisions.
  if (executedThrough > restored.decidedThrough) log.truncate(executedThrough + 1);
  const local = { group, id: self, store: info.store, instance: epoch };
  const state = advanceToSnapshot(restored, executedThrough);
  engine.start((events) => transport.open(local, events), state);
}
