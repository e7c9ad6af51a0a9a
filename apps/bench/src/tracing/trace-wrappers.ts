/** Wraps a replica's log, transport and state machine to record events while tracing is on. */
import type { Batch, BatchResults, Factory, StateMachine } from '@rsl/core';
import type {
  Endpoint,
  LogStore,
  ProcessContext,
  Transport,
  TransportEvents,
} from '@rsl/core/protocol';
import { isSampled, type Tracer } from './tracer.ts';

// The layout of 2a and 2b frames is specified in docs/reference/wire-format.md.
/** Byte 2 of a frame is its channel, which is 0 for Paxos messages. Byte 3 is the message kind. */
const paxosChannel = 0;
const [phase2aKind, phase2bKind] = [3, 4];
/** The offset of the last voted slot in a 2b: after the frame header (32) and the ballot (10). */
const votedThroughOffset = 32 + 10;
/** The offset of the slot in a 2a: after the header (32), ballot (10) and one other field (8). */
const proposedSlotOffset = 32 + 10 + 8;

/** Records when each vote is appended and when it becomes durable. */
export function traceLog(log: Factory<LogStore>, tracer: Tracer): Factory<LogStore> {
  return { open: async (context) => wrapStore(await log.open(context), tracer) };
}

function wrapStore(log: LogStore, tracer: Tracer): LogStore {
  return {
    append(records, done) {
      if (!tracer.isEnabled) return log.append(records, done);
      const slots = records.flatMap((record) => (record.kind === 'vote' ? [record.slot] : []));
      for (const slot of slots) tracer.record('appended', slot);
      log.append(records, (error) => {
        for (const slot of slots) tracer.record('durable', slot);
        done(error);
      });
    },
    ...(log.probe && { probe: log.probe.bind(log) }),
    ...(log.ioProgress && { ioProgress: log.ioProgress.bind(log) }),
    recover: (visit) => log.recover(visit),
    read: (from, to, bytesMax) => log.read(from, to, bytesMax),
    changeStoreId: () => log.changeStoreId(),
    truncate: (before) => log.truncate(before),
    info: () => log.info(),
    close: () => log.close(),
  };
}

type TransportFactory = Factory<Transport, ProcessContext>;

/** Records when each 2a and 2b is sent or received. */
export function traceTransport(factory: TransportFactory, tracer: Tracer): TransportFactory {
  return {
    async open(context) {
      const transport = await factory.open(context);
      return {
        address: transport.address,
        open: (local, on) => wrapEndpoint(transport.open(local, wrapEvents(on, tracer)), tracer),
        close: () => transport.close(),
      };
    },
  };
}

function wrapEvents(events: TransportEvents, tracer: Tracer): TransportEvents {
  return {
    frame(from, frame) {
      if (tracer.isEnabled) {
        // `record` does nothing if the slot is undefined.
        tracer.record('received', slotIf2a(frame), from.id);
        tracer.record('vote-received', slotIf2b(frame), from.id);
      }
      events.frame(from, frame);
    },
    peer: (peer, up) => events.peer(peer, up),
    drain: (to) => events.drain(to),
  };
}

function wrapEndpoint(endpoint: Endpoint, tracer: Tracer): Endpoint {
  return {
    send(to, lane, parts) {
      const [head] = parts;
      if (tracer.isEnabled && head !== undefined) {
        tracer.record('sent', slotIf2a(head), to);
        tracer.record('voted', slotIf2b(head), to);
      }
      return endpoint.send(to, lane, parts);
    },
    setPeers: (peers) => endpoint.setPeers(peers),
    queuedBytes: (to) => endpoint.queuedBytes(to),
    close: () => endpoint.close(),
  };
}

/** Records the start and end of each slot's execution, and the sampled commands in the slot. */
export function traceStateMachine(
  machine: StateMachine,
  tracer: Tracer,
  samplingInterval: number,
): StateMachine {
  return {
    execute(batch, results: BatchResults) {
      tracer.record('executing', batch.slot);
      machine.execute(batch, results);
      tracer.record('executed', batch.slot);
      if (tracer.isEnabled) recordSampledCommands(batch, tracer, samplingInterval);
    },
    endSlot: (context) => machine.endSlot?.(context),
    save: (version, heap) => machine.save(version, heap),
    load: (chunks, version) => machine.load(chunks, version),
  };
}

function recordSampledCommands(batch: Batch, tracer: Tracer, samplingInterval: number): void {
  const { bytes, count, slot } = batch;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let i = 0; i < count; i += 1) {
    const commandId = view.getUint32(batch.start(i), true);
    if (isSampled(commandId, samplingInterval)) tracer.recordSampledCommand(commandId, slot);
  }
}

const slotIf2a = (frame: Uint8Array) => readSlot(frame, phase2aKind, proposedSlotOffset);
const slotIf2b = (frame: Uint8Array) => readSlot(frame, phase2bKind, votedThroughOffset);

/** Reads the slot at `offset`. Returns undefined unless the frame is a Paxos message of `kind`. */
function readSlot(frame: Uint8Array, kind: number, offset: number): number | undefined {
  if (frame[2] !== paxosChannel || frame[3] !== kind) return undefined;
  let slot = 0;
  for (let i = 7; i >= 0; i -= 1) slot = 256 * slot + (frame[offset + i] ?? 0);
  return slot;
}
