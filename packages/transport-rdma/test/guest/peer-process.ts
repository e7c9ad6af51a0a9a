import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { RslError } from '@rsl/core';
import type { RdmaOptions } from '../../src/index.ts';
import { TestPeer } from '../test-peer.ts';
import { until } from '../until.ts';

/** The first argument of this program when it is a peer. */
export const peerRole = 'as-peer';

/** What a peer is asked for; it answers each with a report. */
type Order =
  | { readonly kind: 'report' }
  | { readonly kind: 'flood'; readonly frames: number; readonly bytes: number };

/** What a peer has seen of replica 1. */
export interface PeerReport {
  readonly address: string;
  readonly frames: number;
  readonly upCount: number;
  readonly isUp: boolean;
  readonly lastDownReason: string;
}

/** Replica 2 in a process of its own, which can be stopped and killed. */
export class PeerProcess {
  readonly address: string;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess, { address }: PeerReport) {
    this.#child = child;
    this.address = address;
  }

  /** `within` are programs that start others with less than we have. */
  static async start(options: RdmaOptions, within: readonly string[] = []): Promise<PeerProcess> {
    const [node = '', program = ''] = process.argv;
    const command = [...within, node, program, peerRole, JSON.stringify(options)];
    const child = spawn(command[0] ?? node, command.slice(1), {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const report = await reportOf(child);
    if (typeof report === 'string') throw new Error(report);
    return new PeerProcess(child, report);
  }

  async request(order: Order): Promise<PeerReport> {
    const report = reportOf(this.#child);
    this.#child.send(order);
    return (await report) as PeerReport;
  }

  report(): Promise<PeerReport> {
    return this.request({ kind: 'report' });
  }

  /** From now on it does nothing at all; its device goes on. */
  async stop(): Promise<void> {
    this.#child.kill('SIGSTOP');
    const stat = `/proc/${this.#child.pid}/stat`;
    await until('it has stopped', () => readFileSync(stat, 'utf8').includes(') T '));
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  async kill(): Promise<void> {
    const ended = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await ended;
  }
}

/** A text is why it could not open. */
async function reportOf(child: ChildProcess): Promise<PeerReport | string> {
  const ended = new AbortController();
  const onExit = (code: number | null): void => ended.abort(new Error(`it ended: ${code}`));
  child.once('exit', onExit);
  try {
    const [report] = (await once(child, 'message', { signal: ended.signal })) as [
      PeerReport | string,
    ];
    return report;
  } finally {
    child.off('exit', onExit);
  }
}

/** The process itself: does what it is told, until it is killed or its parent has ended. */
export async function runPeerProcess(options: RdmaOptions): Promise<void> {
  const say = (report: PeerReport | string): Promise<unknown> =>
    new Promise((resolve) => process.send?.(report, resolve));
  const member = await TestPeer.open(2, options).catch(async (error: unknown) => {
    await say(`${(error as RslError).code}: ${(error as RslError).message}`);
    process.exit();
  });
  const report = async (): Promise<void> => {
    const { frames, upEvents, up, transport } = member;
    const lastDownReason = member.lastDownReason(1);
    const seen: PeerReport = {
      address: transport.address,
      frames,
      upCount: upEvents.length,
      isUp: up.has(1),
      lastDownReason,
    };
    await say(seen);
  };
  const obey = async (order: Order): Promise<void> => {
    if (order.kind === 'flood') await member.flood(1, order.frames, order.bytes);
    await report();
  };
  process.on('message', (order: Order) => void obey(order));
  process.on('disconnect', () => process.exit());
  await report();
}
