/** Three rsl-server processes, and the ways to send them raw requests. */
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connectClient } from '@rsl/client';
import { tcpConnector } from '@rsl/transport-tcp';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import {
  createGroup,
  createServers,
  portsPerServer,
  type ServerProcess,
  waitForLeader,
} from '../../cluster/servers.ts';
import type { Group, PreparedRequest } from './target.ts';

/** The argument of the PING that follows each request. Its reply marks the end of the replies. */
const endMarker = 'end-of-replies';
const replyStartBytes = 64;

export class ServerGroup implements Group {
  readonly #servers: readonly ServerProcess[];
  readonly #clients: readonly Redis[];
  /** The connections of `leaveWaiting`. */
  readonly #waiting: Socket[] = [];
  #leaderIndex = 0;

  private constructor(servers: readonly ServerProcess[]) {
    this.#servers = servers;
    this.#clients = servers.map((server) => server.createClient());
  }

  static async start(
    this: void,
    directory: string,
    environment: Readonly<Record<string, string>>,
  ): Promise<ServerGroup> {
    const firstPort = await freePortRange(3 * portsPerServer);
    const servers = createServers({ hosts: localHosts(3), directory, firstPort, environment });
    for (const server of servers) {
      mkdirSync(server.options.directory, { recursive: true });
      server.start();
    }
    const group = new ServerGroup(servers);
    await createGroup(servers).catch(async (error: unknown) => {
      await group.close();
      throw error;
    });
    return group;
  }

  get pids(): readonly number[] {
    return this.#servers.map(({ pid }) => pid);
  }

  async reset(): Promise<number> {
    this.#closeWaiting();
    this.#leaderIndex = (await waitForLeader(this.#clients)) - 1;
    await this.store(['CONFIG', 'SET', 'notify-keyspace-events', '']);
    await this.store(['FLUSHALL']);
    return this.#leaderIndex;
  }

  async fetchBallot(): Promise<string> {
    const statuses = await Promise.all(this.#servers.map((server) => server.status()));
    return JSON.stringify(statuses.map(({ ballot }) => ballot));
  }

  ping(index: number): Promise<unknown> {
    return (this.#clients[index] as Redis).ping();
  }

  async close(): Promise<void> {
    this.#closeWaiting();
    for (const client of this.#clients) client.disconnect();
    await Promise.all(this.#servers.map((server) => server.kill()));
  }

  /** Runs a write until it succeeds, or until memory is full. */
  async store([name = '', ...args]: readonly string[]): Promise<void> {
    const client = this.#clients[this.#leaderIndex] as Redis;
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
      await this.ping(this.#leaderIndex);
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
      const { host, peerPort } = this.#leader.options;
      const addresses = [`${host.address}:${peerPort}`];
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

  get #leader(): ServerProcess {
    return this.#servers[this.#leaderIndex] as ServerProcess;
  }
}
