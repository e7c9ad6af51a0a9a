/** A minimal Redis client that sends no setup commands and can send arbitrary bytes. */
import { connect, type Socket } from 'node:net';
import { once } from 'node:events';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { RespReader, type RespValue, textOf } from './resp-reader.ts';

/** Encodes a command as a RESP array. Strings are encoded as latin1. */
export function encodeRequest(...words: readonly (string | number)[]): Buffer {
  const parts = words.map((word) => {
    const text = String(word);
    return `$${text.length}\r\n${text}\r\n`;
  });
  return Buffer.from(`*${words.length}\r\n${parts.join('')}`, 'latin1');
}

export class RedisClient {
  readonly socket: Socket;
  readonly #reader = new RespReader();
  readonly #waiters: ((value: RespValue | undefined) => void)[] = [];
  #isClosed = false;

  static async connect(port: number, host = '127.0.0.1'): Promise<RedisClient> {
    const socket = connect({ port, host });
    await once(socket, 'connect');
    return new RedisClient(socket);
  }

  static async connectTls(port: number, options: ConnectionOptions): Promise<RedisClient> {
    const socket = connectTls({ port, host: '127.0.0.1', ...options });
    await once(socket, 'secureConnect');
    return new RedisClient(socket);
  }

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', (bytes) => {
      this.#reader.push(bytes);
      this.#deliver();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#isClosed = true;
      this.#deliver();
    });
  }

  send(bytes: string | Uint8Array): void {
    this.socket.write(typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes);
  }

  /** Resolves with the next reply, or with undefined if the connection closes first. */
  reply(): Promise<RespValue | undefined> {
    return new Promise((resolve) => {
      this.#waiters.push(resolve);
      this.#deliver();
    });
  }

  async replies(count: number): Promise<(RespValue | undefined)[]> {
    return await Promise.all(Array.from({ length: count }, () => this.reply()));
  }

  async call(...words: readonly (string | number)[]): Promise<RespValue | undefined> {
    this.send(encodeRequest(...words));
    return await this.reply();
  }

  /** Sends all commands in one write, and returns their replies. */
  async pipeline(
    ...commands: readonly (readonly (string | number)[])[]
  ): Promise<(RespValue | undefined)[]> {
    this.send(Buffer.concat(commands.map((words) => encodeRequest(...words))));
    return await this.replies(commands.length);
  }

  /** Resolves once the connection is closed, or immediately if it already is. */
  async waitForClose(): Promise<void> {
    if (!this.#isClosed) await new Promise((resolve) => this.socket.once('close', resolve));
  }

  close(): void {
    this.socket.destroy();
  }

  #deliver(): void {
    while (this.#waiters.length > 0) {
      const value = this.#reader.next();
      if (value === undefined && !this.#isClosed) return;
      this.#waiters.shift()?.(value);
    }
  }
}

/** Sends one command on a new connection, and returns its reply, which must be text. */
export async function callOnce(port: number, ...words: readonly string[]): Promise<string> {
  const client = await RedisClient.connect(port);
  return textOf(await client.call(...words).finally(() => client.close()));
}
