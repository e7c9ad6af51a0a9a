/** A fake client transport that lets a test act as the replicas that a client connects to. */
import type { ClientConnection, ClientConnectionEvents, ClientConnector } from '@rsl/core/protocol';
import {
  encodeClientMessage,
  type ClientMessage,
  type ClientMessageKind,
  leaderCondition,
  readClientMessage,
  type Welcome,
} from '../src/protocol/client-messages.ts';

/** The replica's end of one client connection. */
export class FakeReplica {
  readonly address: string;
  readonly on: ClientConnectionEvents & { open(): void };
  readonly received: ClientMessage[] = [];
  isClosed = false;
  /** While false, the client's sends are refused, as under backpressure. */
  isWritable = true;
  frameBytesMax = Infinity;

  constructor(address: string, on: ClientConnectionEvents & { open(): void }) {
    this.address = address;
    this.on = on;
  }

  send(message: ClientMessage): void {
    this.on.frame(Uint8Array.from(Buffer.concat(encodeClientMessage(message))));
  }

  acceptConnection(leader = '', replica = 7, fields: Partial<Welcome> = {}): void {
    this.on.open();
    this.send({
      kind: 'welcome',
      multicallBytesMax: 0,
      replica,
      leader,
      condition: 'is up',
      commandBytesMax: 1_000,
      pendingBytesMax: 2 ** 31,
      pendingCommandsMax: 2 ** 23,
      ...fields,
    });
  }

  acceptAsLeader(replica = 9): void {
    this.acceptConnection(this.address, replica, { condition: leaderCondition });
  }

  /** Removes and returns the received messages of this kind. */
  takeReceived<K extends ClientMessageKind>(kind: K): (ClientMessage & { kind: K })[] {
    const messages = this.received.filter((m): m is ClientMessage & { kind: K } => m.kind === kind);
    for (const message of messages) this.received.splice(this.received.indexOf(message), 1);
    return messages;
  }
}

/** Creates a `FakeReplica` for each connection attempt. */
export class FakeConnector implements ClientConnector {
  /** Oldest first. */
  readonly all: FakeReplica[] = [];

  get last(): FakeReplica {
    const last = this.all.at(-1);
    if (last === undefined) throw new Error('the client has not tried to connect');
    return last;
  }

  connect(address: string, on: FakeReplica['on']): ClientConnection {
    const replica = new FakeReplica(address, on);
    this.all.push(replica);
    return {
      remote: address,
      queuedBytes: 0,
      send: (parts) => {
        const bytes = parts.reduce((sum, part) => sum + part.length, 0);
        if (bytes > replica.frameBytesMax) throw new RangeError(`a frame of ${bytes} bytes`);
        if (!replica.isWritable) return false;
        replica.received.push(readClientMessage(Uint8Array.from(Buffer.concat(parts))));
        return true;
      },
      pause: () => undefined,
      resume: () => undefined,
      close: () => void (replica.isClosed = true),
    };
  }
}
