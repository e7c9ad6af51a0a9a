// A fake cluster with deliberate bugs, for testing the torture suite itself.
import { createServer, type Server, type Socket } from 'node:net';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Endpoint } from '../../cluster/connection.ts';
import type { ClusterUnderTest } from './cluster.ts';
import {
  applyCommand,
  isRead,
  type RedisInput,
  type RedisOutput,
  type RedisState,
} from './redis-model.ts';

/** What a fake does wrong, now and then. */
export type InjectedBug =
  | 'does nothing wrong'
  | 'loses a write that it acknowledged'
  | 'serves a stale read'
  | 'executes twice'
  | 'executes what it rejected'
  | 'has another state on one replica'
  | 'has another snapshot on one replica'
  | 'raises an alarm'
  | 'falls silent when it is healed'
  | 'serves a stale read and falls silent'
  | 'sends what is no reply'
  | 'gives an error that clients may not get';

const everyCommands = 15;

/** One state behind three ports, without replication: torture has to see what it does wrong. */
export class FakeCluster implements ClusterUnderTest {
  readonly unexpectedExits: readonly string[] = [];
  endpoints: readonly Endpoint[] = [];
  readonly sessionAddresses: readonly string[] = [];
  readonly #misdeed: InjectedBug;
  readonly #state = new Map<string, RedisState>();
  /** What each key was before its last write. */
  readonly #before = new Map<string, RedisState>();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #commands = 0;
  #isSilent = false;

  static async create(misdeed: InjectedBug, replicas = 3): Promise<FakeCluster> {
    const group = new FakeCluster(misdeed);
    for (let i = 0; i < replicas; i += 1) {
      const server = createServer({ noDelay: true }, (socket) => group.#serve(socket, i));
      server.listen(0, '127.0.0.1');
      group.#servers.push(server);
      await once(server, 'listening');
    }
    group.endpoints = group.#servers.map((server) => {
      const address = server.address();
      if (address === null || typeof address === 'string') throw new Error('no port');
      return { host: '127.0.0.1', port: address.port };
    });
    return group;
  }

  private constructor(misdeed: InjectedBug) {
    this.#misdeed = misdeed;
  }

  start(): void {}

  heal(): Promise<void> {
    this.#isSilent = this.#misdeed.includes('falls silent');
    return Promise.resolve();
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #serve(socket: Socket, replica: number): void {
    this.#sockets.add(socket);
    socket.on('error', () => {});
    // A command is `*count` and then `$length` and a word for each; no word has a line break.
    let lines: string[] = [];
    const reader = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY });
    reader.on('error', () => {});
    reader.on('line', (line) => {
      lines.push(line);
      if (lines.length <= 2 * Number(lines[0]?.slice(1))) return;
      const words = lines.filter((_, i) => i > 0 && i % 2 === 0);
      lines = [];
      if (!this.#isSilent) socket.write(this.#reply(words, replica));
    });
  }

  #reply([command = '', key = '', value]: readonly string[], replica: number): string {
    if (command === 'RSL.STATUS') return this.#status();
    if (command === 'RSL.SNAPSHOT') return this.#snapshot(replica);
    const input = { command, key, ...(value === undefined ? {} : { value }) } as RedisInput;
    const state = this.#state.get(key) ?? null;
    const isOdd = ++this.#commands % everyCommands === 0;
    if (isRead(input)) return encode(this.#read(input, state, { isOdd, replica }));
    const first = applyCommand(state, input);
    if (isOdd && this.#misdeed === 'loses a write that it acknowledged')
      return encode(first.output);
    this.#before.set(key, state);
    const isTwice = isOdd && this.#misdeed === 'executes twice';
    this.#state.set(key, isTwice ? applyCommand(first.state, input).state : first.state);
    if (isOdd && this.#misdeed === 'executes what it rejected') return '-RSL_NOT_LEADER nobody\r\n';
    if (isOdd && this.#misdeed === 'gives an error that clients may not get') return '-ERR no\r\n';
    if (isOdd && this.#misdeed === 'sends what is no reply') return 'what?\r\n';
    return encode(first.output);
  }

  #read(
    input: RedisInput,
    state: RedisState,
    at: { isOdd: boolean; replica: number },
  ): RedisOutput {
    const isStale = at.isOdd && this.#misdeed.startsWith('serves a stale read');
    if (isStale) return applyCommand(this.#before.get(input.key) ?? null, input).output;
    const isOther = at.replica === 2 && this.#misdeed === 'has another state on one replica';
    if (isOther && input.key.endsWith('7')) return applyCommand(null, input).output;
    return applyCommand(state, input).output;
  }

  #snapshot(replica: number): string {
    const isOther = replica === 2 && this.#misdeed === 'has another snapshot on one replica';
    return encode(JSON.stringify({ meta: { slot: 1, digest: isOther ? 'b' : 'a' } }));
  }

  #status(): string {
    const alarms = this.#misdeed === 'raises an alarm' ? 1 : 0;
    return encode(
      JSON.stringify({ self: 1, pendingCommands: 0, executedThrough: 1, counters: { alarms } }),
    );
  }
}

function encode(output: RedisOutput): string {
  if (output === null) return '$-1\r\n';
  if (typeof output === 'number') return `:${output}\r\n`;
  if (typeof output === 'string') return `$${Buffer.byteLength(output)}\r\n${output}\r\n`;
  return `*${output.length}\r\n${output.map(encode).join('')}`;
}
