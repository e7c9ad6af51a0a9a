/** A replica for the baseline benchmark, which forwards and writes raw bytes without consensus. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Workload } from '../workload.ts';
import { LogThread } from './log-thread.ts';
import { encodeAck, listenForAcks } from './ack.ts';

export interface BaselineReplicaOptions {
  readonly file: string;
  readonly store: Workload['store'];
}

/** The RPC functions of a `baseline-replica` child process. */
export const baselineReplicaFunctions = {
  /** Starts the replica, and returns the port to which the client or the leader connects. */
  open: async (options: BaselineReplicaOptions): Promise<number> => {
    const server = createServer({ noDelay: true }, (socket) => replica?.serve(socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    replica = new BaselineReplica(options);
    await replica.ready;
    return (server.address() as AddressInfo).port;
  },

  /** Makes this replica the leader, which forwards all bytes and waits for a majority. */
  connectToFollowers: async (ports: readonly number[]): Promise<void> => {
    for (const port of ports) await replica?.addFollower(port);
  },
} as const;

export type BaselineReplicaFunctions = typeof baselineReplicaFunctions;

let replica: BaselineReplica | undefined;

class BaselineReplica {
  readonly #log: LogThread | undefined;
  /** The number of durable bytes on this replica (index 0) and on each follower. */
  readonly #durableBytes = [0];
  readonly #followers: Socket[] = [];
  /** The connection from the client (on the leader) or from the leader (on a follower). */
  #upstream: Socket | undefined;
  #acknowledgedBytes = 0;

  constructor({ file, store }: BaselineReplicaOptions) {
    // Writes to volatile or persistent memory never wait for I/O, so they need no log thread.
    if (store !== 'file' && store !== 'unsynced') return;
    const options = { file, isSynced: store === 'file' };
    this.#log = new LogThread(options, (bytes) => this.#onDurable(bytes));
  }

  get ready(): Promise<void> | undefined {
    return this.#log?.ready;
  }

  serve(socket: Socket): void {
    this.#upstream = socket;
    socket.on('error', () => {});
    socket.on('data', (bytes: Buffer) => {
      for (const follower of this.#followers) follower.write(bytes);
      if (this.#log === undefined) this.#onDurable(bytes.length);
      else this.#log.append(bytes);
    });
  }

  async addFollower(port: number): Promise<void> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    socket.on('error', () => {});
    await once(socket, 'connect');
    this.#followers.push(socket);
    const index = this.#durableBytes.push(0) - 1;
    listenForAcks(socket, (bytes) => {
      this.#durableBytes[index] = bytes;
      this.#acknowledgeMajority();
    });
  }

  #onDurable(addedBytes: number): void {
    this.#durableBytes[0] = (this.#durableBytes[0] ?? 0) + addedBytes;
    this.#acknowledgeMajority();
  }

  #acknowledgeMajority(): void {
    const sorted = this.#durableBytes.toSorted((a, b) => b - a);
    const bytes = sorted[Math.floor(sorted.length / 2)] ?? 0;
    if (bytes <= this.#acknowledgedBytes) return;
    this.#acknowledgedBytes = bytes;
    this.#upstream?.write(encodeAck(bytes));
  }
}
