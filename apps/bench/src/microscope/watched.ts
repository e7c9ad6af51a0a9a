/** A replica's ports, looked at from outside. While the marker is off they only pass calls on. */
import type { Batch, Port, ProcessContext, Results, StateMachine } from '@rsl/core';
import type { Endpoint, LogStore, Transport, TransportEvents } from '@rsl/core/protocol';
import { proposedIn, votedIn } from './frames.ts';
import { isFollowed, type Marker } from './marks.ts';

/** The same log; each vote is marked when it is given to it, and when it is durable. */
export function watchedLog(log: Port<LogStore>, marker: Marker): Port<LogStore> {
  return { open: async (context) => watchedStore(await log.open(context), marker) };
}

function watchedStore(log: LogStore, marker: Marker): LogStore {
  return {
    append(records, done) {
      if (!marker.isOn) return log.append(records, done);
      const slots = records.flatMap((record) => (record.kind === 'vote' ? [record.slot] : []));
      for (const slot of slots) marker.mark('appended', slot);
      log.append(records, (error) => {
        for (const slot of slots) marker.mark('durable', slot);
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
export function watchedTransport(port: TransportPort, marker: Marker): TransportPort {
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

function watchedEvents(on: TransportEvents, marker: Marker): TransportEvents {
  return {
    frame(from, frame) {
      if (marker.isOn) {
        marker.mark('received', proposedIn(frame), from.id);
        marker.mark('heard', votedIn(frame), from.id);
      }
      on.frame(from, frame);
    },
    peer: (peer, up) => on.peer(peer, up),
    drain: (to) => on.drain(to),
  };
}

function watchedEnd(endpoint: Endpoint, marker: Marker): Endpoint {
  return {
    send(to, lane, parts) {
      const [head] = parts;
      if (marker.isOn && head !== undefined) {
        marker.mark('sent', proposedIn(head), to);
        marker.mark('voted', votedIn(head), to);
      }
      return endpoint.send(to, lane, parts);
    },
    peers: (peers) => endpoint.peers(peers),
    queuedBytes: (to) => endpoint.queuedBytes(to),
    close: () => endpoint.close(),
  };
}

/** The same state machine; each slot is marked before and after, and who is followed is found. */
export function watchedMachine(machine: StateMachine, marker: Marker, oneIn: number): StateMachine {
  return {
    execute(batch, results: Results) {
      marker.mark('executing', batch.slot);
      machine.execute(batch, results);
      marker.mark('executed', batch.slot);
      if (marker.isOn) find(batch, marker, oneIn);
    },
    save: () => machine.save(),
    load: (chunks) => machine.load(chunks),
  };
}

function find(batch: Batch, marker: Marker, oneIn: number): void {
  const { bytes, count, slot } = batch;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let i = 0; i < count; i += 1) {
    const word = view.getUint32(batch.start(i), true);
    if (isFollowed(word, oneIn)) marker.followed(word, slot);
  }
}
