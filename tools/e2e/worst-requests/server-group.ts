/** Three rsl-server processes, and the ways to send them raw requests. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectClient } from '@rsl/client';
import { tcpConnector } from '@rsl/transport-tcp';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';
import { TestCluster } from '../../cluster/test-cluster.ts';

export interface PreparedRequest {
  /** The size of the request. */
  readonly bytes: number;
  /** Sends the request to the leader, and returns the start of the reply or of the error. */
  send(): Promise<string>;
}

/** Waits longer than work budgets take to refill. */
export const settle = (): Promise<void> => sleep(800);

/** The argument of the PING that follows each request. Its reply marks the end of the replies. */
const endMarker = 'end-of-replies';
const replyStartBytes = 64;

export class ServerGroup {
  readonly #cluster: TestCluster;
  /** The connections of `leaveWaiting`. */
  readonly #waiting: Socket[] = [];
  #leader: ServerProcess;

  private constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    this.#leader = cluster.servers[0] as ServerProcess;
  }

  /** Starts a group in an empty directory. `environment` is added to that of each process. */
  static async start(
    directory: string,
    environment: Readonly<Record<string, string>>,
  ): Promise<ServerGroup> {
    const cluster = await TestCluster.create(directory, { environment });
    await cluster.start().catch(async (error: unknown) => {
      await cluster.close();
      throw error;
    });
    return new ServerGroup(cluster);
  }

  get pids(): readonly number[] {
    return this.#cluster.servers.map(({ pid }) => pid);
  }

  /** Removes the data of the previous request, and returns the index of the leader in `pids`. */
  async reset(): Promise<number> {
    this.#closeWaiting();
    this.#leader = (await this.#cluster.findRoles()).leader;
    await this.store(['CONFIG', 'SET', 'notify-keyspace-events', '']);
    await this.store(['FLUSHALL']);
    return this.#leader.id - 1;
  }

  /** Resolves once the process at `index` in `pids` has answered a trivial request. */
  ping(index: number): Promise<unknown> {
    return this.#cluster.clientOf(this.#cluster.servers[index] as ServerProcess).ping();
  }

  async close(): Promise<void> {
    this.#closeWaiting();
    await this.#cluster.close();
  }

  /** Runs a write until it succeeds, or until memory is full. */
  async store([name = '', ...args]: readonly string[]): Promise<void> {
    const client = this.#cluster.clientOf(this.#leader);
    const isSettled = (error: Error): boolean => {
      if (error.message.startsWith('RSL_')) return false;
      if (error.message.startsWith('OOM')) return true;
      throw error;
    };
    const write = (): Promise<boolean> => client.call(name, args).then(() => true, isSettled);
    await pWaitFor(write, waitOptions(`${name} to succeed`));
  }

  /** Sends each text to the leader, on a connection that stays open until the next `reset`. */
  async leaveWaiting(texts: readonly string[]): Promise<void> {
    const { clientPort, host } = this.#leader.options;
    for (const text of texts) {
      const socket = connect(clientPort, host.address).resume();
      this.#waiting.push(socket.on('error', () => {})); // The server may disconnect the client.
      await new Promise((resolve) => socket.write(text, 'latin1', resolve));
      await this.ping(this.#leader.id - 1);
    }
  }

  /** Prepares to send `text`, one byte per character, on a new Redis connection. */
  overResp(text: string): PreparedRequest {
    const input = Buffer.from(`${text}PING ${endMarker}\r\n`, 'latin1');
    const send = async (): Promise<string> => {
      const { clientPort, host } = this.#leader.options;
      const socket = connect(clientPort, host.address);
      let [start, end] = ['', ''];
      socket.setTimeout(hangTimeoutMs, () => socket.destroy(new Error('no reply')));
      socket.on('data', (chunk: Buffer) => {
        start ||= chunk.toString('latin1', 0, replyStartBytes);
        end = (end + chunk.subarray(-replyStartBytes).toString('latin1')).slice(-replyStartBytes);
        if (end.endsWith(`${endMarker}\r\n`)) socket.destroy();
      });
      socket.write(input);
      await once(socket, 'close');
      return start || 'the connection was closed';
    };
    return { bytes: text.length, send };
  }

  /** Prepares to send `count` copies of an encoded bundle of commands as a session client. */
  overSession(method: 'propose' | 'query', bundle: Uint8Array, count = 1): PreparedRequest {
    const send = async (): Promise<string> => {
      const addresses = [this.#leader.address];
      const client = connectClient({ group: 'default', addresses, connector: tcpConnector() });
      try {
        const calls = Array.from({ length: count }, () => client[method](bundle));
        const [reply = []] = await Promise.all(calls);
        return Buffer.from(reply.slice(0, replyStartBytes)).toString('latin1');
      } finally {
        await client.close();
      }
    };
    return { bytes: count * bundle.length, send };
  }

  #closeWaiting(): void {
    for (const socket of this.#waiting.splice(0)) socket.destroy();
  }
}
