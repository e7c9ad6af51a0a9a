/** One of the processes of a bare pipeline: no protocol, no checksums, no commands; only bytes. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Workload } from '../workload.ts';
import { LogThread } from './log-thread.ts';
import { encodeWatermark, onWatermark } from './watermark.ts';

export interface BaselineReplicaOptions {
  readonly folder: string;
  readonly store: Workload['store'];
}

/** What a `pipe` can be asked. */
export const baselineReplicaFunctions = {
  /** Gives the port where whoever writes connects. */
  open: async (setup: BaselineReplicaOptions): Promise<number> => {
    const server = createServer({ noDelay: true }, (socket) => pipe?.serve(socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    pipe = new Pipe(setup);
    await pipe.ready;
    return (server.address() as AddressInfo).port;
  },

  /** What it is given goes there too, from now on; a quorum is needed before it is answered. */
  connectToFollowers: async (ports: readonly number[]): Promise<void> => {
    for (const port of ports) await pipe?.follow(port);
  },
} as const;

export type BaselineReplicaFunctions = typeof baselineReplicaFunctions;

let pipe: Pipe | undefined;

class Pipe {
  readonly #log: LogThread | undefined;
  /** Bytes that are durable here, then at each of the others. */
  readonly #durable = [0];
  readonly #others: Socket[] = [];
  #writer: Socket | undefined;
  #answered = 0;

  constructor({ folder, store }: BaselineReplicaOptions) {
    // Nothing that writes to persistent memory waits for anybody.
    if (store !== 'file' && store !== 'unsynced') return;
    const given = { file: join(folder, 'baseline'), isSynced: store === 'file' };
    this.#log = new LogThread(given, (bytes) => this.#onDurable(bytes));
  }

  get ready(): Promise<void> | undefined {
    return this.#log?.ready;
  }

  serve(socket: Socket): void {
    this.#writer = socket;
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      for (const other of this.#others) other.write(bytes);
      if (this.#log === undefined) this.#onDurable(bytes.length);
      else this.#log.append(bytes);
    });
  }

  async follow(port: number): Promise<void> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    socket.on('error', () => {});
    await once(socket, 'connect');
    this.#others.push(socket);
    const at = this.#durable.push(0) - 1;
    onWatermark(socket, (bytes) => {
      this.#durable[at] = bytes;
      this.#answer();
    });
  }

  #onDurable(bytes: number): void {
    this.#durable[0] = (this.#durable[0] ?? 0) + bytes;
    this.#answer();
  }

  #answer(): void {
    const sorted = this.#durable.toSorted((a, b) => b - a);
    const bytes = sorted[Math.floor(sorted.length / 2)] ?? 0;
    if (bytes <= this.#answered) return;
    this.#answered = bytes;
    this.#writer?.write(encodeWatermark(bytes));
  }
}
