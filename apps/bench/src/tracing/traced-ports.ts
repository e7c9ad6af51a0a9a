/** A replica's ports, looked at from outside. While the marker is off they only pass calls on. */
import type { Batch, Port, ProcessContext, BatchResults, StateMachine } from '@rsl/core';
import type { Endpoint, LogStore, Transport, TransportEvents } from '@rsl/core/protocol';
import { proposedSlotOf, votedThroughOf } from './frames.ts';
import { isSampled, type Tracer } from './tracer.ts';

/** The same log; each vote is marked when it is given to it, and when it is durable. */
export function traceLog(log: Port<LogStore>, marker: Tracer): Port<LogStore> {
  return { open: async (context) => watchedStore(await log.open(context), marker) };
}

function watchedStore(log: LogStore, marker: Tracer): LogStore {
  return {
    append(records, done) {
      if (!marker.isEnabled) return log.append(records, done);
      const slots = records.flatMap((record) => (record.kind === 'vote' ? [record.slot] : []));
      for (const slot of slots) marker.record('appended', slot);
      log.append(records, (error) => {
        for (const slot of slots) marker.record('durable', slot);
        done(error);
      });
    },
    recover: (visit) => log.recover(visit),
    read: (from, to, bytesMax) => log.read(from, to, bytesMax),
    renew: () => log.renew(),
    truncate: (before) => log.truncate(before),
    info: () => log.info(),
    close: () => log.close(),
  };
}

type TransportPort = Port<Transport, ProcessContext>;

/** The same transport; values and votes are marked when it is given them, and when they come. */
export function traceTransport(port: TransportPort, marker: Tracer): TransportPort {
  return {
    async open(context) {
      const transport = await port.open(context);
      return {
        address: transport.address,
        open: (local, on) => watchedEnd(transport.open(local, watchedEvents(on, marker)), marker),
        close: () => transport.close(),
      };
    },
  };
}

function watchedEvents(on: TransportEvents, marker: Tracer): TransportEvents {
  return {
    frame(from, frame) {
      if (marker.isEnabled) {
        marker.record('received', proposedSlotOf(frame), from.id);
        marker.record('vote-received', votedThroughOf(frame), from.id);
      }
      on.frame(from, frame);
    },
    peer: (peer, up) => on.peer(peer, up),
    drain: (to) => on.drain(to),
  };
}

function watchedEnd(endpoint: Endpoint, marker: Tracer): Endpoint {
  return {
    send(to, lane, parts) {
      const [head] = parts;
      if (marker.isEnabled && head !== undefined) {
        marker.record('sent', proposedSlotOf(head), to);
        marker.record('voted', votedThroughOf(head), to);
      }
      return endpoint.send(to, lane, parts);
    },
    setPeers: (peers) => endpoint.setPeers(peers),
    queuedBytes: (to) => endpoint.queuedBytes(to),
    close: () => endpoint.close(),
  };
}

/** The same state machine; each slot is marked before and after, and who is followed is found. */
export function traceStateMachine(
  machine: StateMachine,
  marker: Tracer,
  oneIn: number,
): StateMachine {
  return {
    execute(batch, results: BatchResults) {
      marker.record('executing', batch.slot);
      machine.execute(batch, results);
      marker.record('executed', batch.slot);
      if (marker.isEnabled) find(batch, marker, oneIn);
    },
    save: () => machine.save(),
    load: (chunks) => machine.load(chunks),
  };
}

function find(batch: Batch, marker: Tracer, oneIn: number): void {
  const { bytes, count, slot } = batch;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let i = 0; i < count; i += 1) {
    const word = view.getUint32(batch.start(i), true);
    if (isSampled(word, oneIn)) marker.followed(word, slot);
  }
}
