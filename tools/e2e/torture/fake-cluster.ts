/** A fake cluster with deliberate bugs, for testing the torture suite itself. */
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

/** Most of these bugs affect only every `bugInterval`th command. */
export type InjectedBug =
  | 'has no bug'
  | 'loses an acknowledged write'
  | 'serves a stale read'
  | 'executes a write twice'
  | 'executes a rejected write'
  | 'has a different state on one replica'
  | 'has a different snapshot on one replica'
  | 'reports a violation'
  | 'hangs after the faults'
  | 'serves a stale read and hangs'
  | 'sends a malformed reply'
  | 'returns an unexpected error';

const bugInterval = 15;

/** Serves one shared state on several ports, without replication. */
export class FakeCluster implements ClusterUnderTest {
  readonly unexpectedExits: readonly string[] = [];
  endpoints: readonly Endpoint[] = [];
  readonly sessionAddresses: readonly string[] = [];
  readonly #bug: InjectedBug;
  readonly #state = new Map<string, RedisState>();
  /** The value of each key before its last write. */
  readonly #previousValues = new Map<string, RedisState>();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #commandCount = 0;
  #isHanging = false;

  static async create(bug: InjectedBug, replicas = 3): Promise<FakeCluster> {
    const cluster = new FakeCluster(bug);
    for (let i = 0; i < replicas; i += 1) {
      const server = createServer({ noDelay: true }, (socket) => cluster.#serve(socket, i));
      server.listen(0, '127.0.0.1');
      cluster.#servers.push(server);
      await once(server, 'listening');
    }
    cluster.endpoints = cluster.#servers.map((server) => {
      const address = server.address();
      if (address === null || typeof address === 'string') throw new Error('expected a TCP port');
      return { host: '127.0.0.1', port: address.port };
    });
    return cluster;
  }

  private constructor(bug: InjectedBug) {
    this.#bug = bug;
  }

  get admins(): ClusterUnderTest['admins'] {
    return this.endpoints.map((_, i) => ({ call: async (name) => this.#answer(name, i) as never }));
  }

  async start(): Promise<void> {}

  heal(): Promise<void> {
    this.#isHanging = this.#bug.includes('hangs');
    return Promise.resolve();
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #serve(socket: Socket, replica: number): void {
    this.#sockets.add(socket);
    socket.on('error', () => {});
    // A request is `*count`, then `$length` and a value per argument. No value has a line break.
    let lines: string[] = [];
    const reader = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY });
    reader.on('error', () => {});
    reader.on('line', (line) => {
      lines.push(line);
      if (lines.length <= 2 * Number(lines[0]?.slice(1))) return;
      const args = lines.filter((_, i) => i > 0 && i % 2 === 0);
      lines = [];
      if (!this.#isHanging) socket.write(this.#reply(args, replica));
    });
  }

  #reply([command = '', key = '', value]: readonly string[], replica: number): string {
    const input = { command, key, ...(value === undefined ? {} : { value }) } as RedisInput;
    const state = this.#state.get(key) ?? null;
    const isBuggy = ++this.#commandCount % bugInterval === 0;
    if (isRead(input)) return encode(this.#read(input, state, { isBuggy, replica }));
    const result = applyCommand(state, input);
    if (isBuggy && this.#bug === 'loses an acknowledged write') return encode(result.output);
    this.#previousValues.set(key, state);
    const executesTwice = isBuggy && this.#bug === 'executes a write twice';
    this.#state.set(key, executesTwice ? applyCommand(result.state, input).state : result.state);
    if (isBuggy && this.#bug === 'executes a rejected write') return '-RSL_NOT_LEADER retry\r\n';
    if (isBuggy && this.#bug === 'returns an unexpected error') return '-ERR no\r\n';
    if (isBuggy && this.#bug === 'sends a malformed reply') return 'what?\r\n';
    return encode(result.output);
  }

  #read(
    input: RedisInput,
    state: RedisState,
    { isBuggy, replica }: { isBuggy: boolean; replica: number },
  ): RedisOutput {
    const isStale = isBuggy && this.#bug.startsWith('serves a stale read');
    if (isStale) return applyCommand(this.#previousValues.get(input.key) ?? null, input).output;
    const hasDiverged = replica === 2 && this.#bug === 'has a different state on one replica';
    if (hasDiverged && input.key.endsWith('7')) return applyCommand(null, input).output;
    return applyCommand(state, input).output;
  }

  #answer(operation: string, replica: number): object {
    const hasDiverged = replica === 2 && this.#bug === 'has a different snapshot on one replica';
    if (operation === 'snapshot.save')
      return { meta: { slot: 1, digest: hasDiverged ? 'b' : 'a' } };
    const violations = this.#bug === 'reports a violation' ? 1 : 0;
    return { self: 1, pendingCommands: 0, executedThrough: 1, counters: { violations } };
  }
}

function encode(output: RedisOutput): string {
  if (output === null) return '$-1\r\n';
  if (typeof output === 'number') return `:${output}\r\n`;
  if (typeof output === 'string') return `$${Buffer.byteLength(output)}\r\n${output}\r\n`;
  return `*${output.length}\r\n${output.map(encode).join('')}`;
}
