/** Runs three nodes of the shop with default options, and their clients, in child processes. */
import { type ChildProcess, execFile, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, openSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { waitUntil } from '../../../cluster/deadline.ts';
import { freePortRange } from '../../../cluster/ports.ts';
import type { Callers } from './callers.ts';
import type { ClientSettings, NodeOperations, NodeSettings } from './process.ts';

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const ids = [1, 2, 3];

type Operation<T, Name extends keyof T> = Extract<T[Name], (...args: never[]) => unknown>;

export interface Child<T = Callers> {
  readonly process: ChildProcess;
  call<Name extends keyof T>(
    name: Name,
    ...args: Parameters<Operation<T, Name>>
  ): Promise<Awaited<ReturnType<Operation<T, Name>>>>;
}

export interface Conditions extends Pick<NodeSettings, 'costMs'> {
  /** Applies to all peers and clients. */
  readonly roundTripMs: number;
}

export class ShopGroup {
  /** In order of ID, which counts from 1. */
  nodes: readonly Child<NodeOperations>[] = [];
  readonly addresses: readonly string[];
  readonly adminPorts: readonly number[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'rsl-e2e-'));
  readonly #cleanups: (() => unknown)[] = [];
  #lastId = ids.length;

  private constructor(firstPort: number) {
    this.addresses = ids.map((id) => `127.0.0.1:${firstPort + id}`);
    this.adminPorts = ids.map((id) => firstPort + 3 + id);
  }

  /** Calls `use` with a healthy group. */
  static async run(
    conditions: Conditions,
    use: (group: ShopGroup) => Promise<void>,
  ): Promise<void> {
    const firstPort = await freePortRange(10);
    const group = new ShopGroup(firstPort);
    try {
      await group.#start(firstPort, conditions);
      await use(group);
    } catch (error) {
      console.error(`The nodes' data and logs are in ${group.#folder}.`);
      throw error;
    } finally {
      await Promise.all(group.#cleanups.map(async (cleanup) => cleanup()));
    }
    rmSync(group.#folder, { recursive: true });
  }

  onClose(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  startClients(clients: number, sessionTtlMs = 30_000): Promise<Child> {
    return this.#fork({
      id: (this.#lastId += 1),
      addresses: this.addresses,
      clients,
      sessionTtlMs,
    });
  }

  statuses() {
    return Promise.all(this.nodes.map((node) => node.call('status')));
  }

  runRsl(...args: string[]): Promise<{ readonly exitCode: unknown; readonly output: string }> {
    const program = pathOf('../../../../packages/cli/dist/production/main.js');
    const env = { RSL_ADDRESS: this.addresses.join() };
    return new Promise((resolve) => {
      const child = execFile(process.execPath, [program, ...args], { env }, (error, out, err) =>
        resolve({ exitCode: error === null ? 0 : error.code, output: out + err }),
      );
      // An operator has another computer. Here, the program's start would take a member's core.
      if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
    });
  }

  async #start(firstPort: number, { costMs, roundTripMs }: Conditions): Promise<void> {
    const members = Object.fromEntries(this.addresses.map((address, i) => [i + 1, address]));
    const startNode = (id: number) => {
      const port = firstPort + id + (roundTripMs > 0 ? 6 : 0);
      if (roundTripMs > 0) this.#forwardSlowly(firstPort + id, port, roundTripMs);
      const [dataDir, adminPort] = [join(this.#folder, `${id}`), firstPort + 3 + id];
      const listen = `127.0.0.1:${port}`;
      return this.#fork<NodeOperations>({ id, members, listen, dataDir, adminPort, costMs });
    };
    this.nodes = await Promise.all(ids.map(startNode));
    await this.nodes[0]?.call('createGroup');
    await waitUntil('all members to vote', async () =>
      (await this.statuses()).every(({ health }) => health.failuresTolerated === 1),
    );
  }

  #forwardSlowly(fromPort: number, toPort: number, roundTripMs: number): void {
    const forward = (from: Socket, to: Socket): void => {
      from.on('data', (bytes) => setTimeout(() => to.write(bytes), roundTripMs / 2));
      from.on('close', () => setTimeout(() => to.destroy(), roundTripMs / 2));
      from.on('error', () => {}); // `close` follows.
    };
    const server = createServer({ noDelay: true }, (inbound) => {
      const outbound = connect({ host: '127.0.0.1', port: toPort, noDelay: true });
      forward(inbound, outbound);
      forward(outbound, inbound);
    });
    server.listen(fromPort, '127.0.0.1');
    this.onClose(() => server.close());
  }

  async #fork<T>(settings: ClientSettings | NodeSettings): Promise<Child<T>> {
    const log = openSync(join(this.#folder, `${settings.id}.log`), 'w');
    const child = fork(pathOf('process.ts'), [JSON.stringify(settings)], {
      execArgv: [...process.execArgv, '--expose-gc'],
      serialization: 'advanced',
      stdio: ['ignore', log, log, 'ipc'],
    });
    const exited = once(child, 'exit');
    this.onClose(() => (child.kill('SIGKILL'), exited));
    const replies = new Map<number, (result: never) => void>();
    child.on('message', ([callId, result]: [number, never]) => replies.get(callId)?.(result));
    const waitForReply = (callId: number) =>
      new Promise<never>((resolve, reject) => {
        replies.set(callId, resolve);
        void exited.then(() => reject(new Error(`Process ${settings.id} has exited.`)));
      });
    await waitForReply(0);
    return {
      process: child,
      call(name, ...args) {
        const callId = replies.size;
        // A failure to send means that the process has exited, which rejects the call.
        child.send([callId, name, args], () => {});
        return waitForReply(callId);
      },
    };
  }
}
