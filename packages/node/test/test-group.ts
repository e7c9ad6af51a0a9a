/** Starts nodes of the bank in this process, with real files and TCP, for one test. */
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Logger } from '@rsl/core';
import getPort, { portNumbers } from 'get-port';
import { onTestFinished } from 'vitest';
import { type NodeOptions, type RslNode, startNode } from '../src/index.ts';
import { bank } from './bank.ts';

export type BankNode = RslNode<typeof bank>;
export type BankOptions = Partial<NodeOptions<typeof bank>>;

/** Long enough for a busy machine. No test waits for it to expire. */
export const patiently = { timeoutMs: 60_000 };

/**
 * Stays below the ephemeral range, where an outgoing connection could take the port first. Up to
 * eight test workers get separate ranges, because a port is unbound while its owner restarts.
 */
export function freePort(): Promise<number> {
  const first = 10_000 + 2_800 * (Number(process.env['VITEST_POOL_ID'] ?? 0) % 8);
  const port = portNumbers(randomInt(first, first + 2_700), first + 2_799);
  return getPort({ host: '127.0.0.1', port });
}

export class TestGroup {
  readonly folder = mkdtempSync(join(tmpdir(), 'rsl-node-'));
  /** The warnings and errors of all nodes, each as `<ID>: <message>`. */
  readonly warnings: string[] = [];
  readonly #ports: readonly number[];
  readonly #nodes = new Map<number, BankNode>();

  /** Reserves addresses for the IDs 1 to `size`. */
  static async create(size = 6): Promise<TestGroup> {
    const ports: number[] = [];
    while (ports.length < size) ports.push(await freePort());
    return new TestGroup(ports);
  }

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    onTestFinished(async () => {
      await this.stop(...this.#nodes.keys());
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  address(id: number): string {
    return `127.0.0.1:${this.#ports[id - 1]}`;
  }

  members(...ids: readonly number[]): Record<number, string> {
    return Object.fromEntries(ids.map((id) => [id, this.address(id)]));
  }

  dataDir(id: number): string {
    return join(this.folder, String(id));
  }

  options(id: number, ids: readonly number[]): NodeOptions<typeof bank> {
    const warn = (_: object, message: string): void => void this.warnings.push(`${id}: ${message}`);
    const logger: Logger = { debug() {}, info() {}, warn, error: warn };
    const members = this.members(...ids);
    // Small segments, because a new log writes a whole segment before it is ready.
    const log = { segmentBytes: 256 * 1024 };
    return { machine: bank, id, members, dataDir: this.dataDir(id), log, logger };
  }

  async start(id: number, ids: readonly number[], options: BankOptions = {}): Promise<BankNode> {
    const node = await startNode({ ...this.options(id, ids), ...options });
    this.#nodes.set(id, node);
    return node;
  }

  /** Starts the nodes, creates their group, and opens the account `alice` with a balance of 5. */
  async startWithAccount(ids: readonly number[], options: BankOptions = {}): Promise<BankNode> {
    for (const id of ids) await this.start(id, ids, options);
    const node = this.node(ids[0] ?? 1);
    await node.createGroup();
    await node.commands.open('alice', patiently);
    await node.commands.deposit({ id: 'alice', amount: 5n }, patiently);
    return node;
  }

  node(id: number): BankNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} was not started`);
    return node;
  }

  balanceOn(id: number): Promise<bigint | undefined> {
    return this.node(id).queries.balance('alice', patiently);
  }

  async stop(...ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.node(id).close()));
  }

  async wipe(id: number): Promise<void> {
    await this.stop(id);
    rmSync(this.dataDir(id), { recursive: true });
  }
}

export const idsOf = (node: BankNode): number[] => node.members.list().map(({ id }) => id);
