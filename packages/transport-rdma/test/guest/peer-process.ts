/** Runs replica 2 in a child process, so that a test can stop or kill it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { RslError } from '@rsl/core';
import { TestPeer, type TestOptions } from '../test-peer.ts';
import { until } from '../until.ts';

/** The first argument that makes the guest program run as the child process. */
export const peerRole = 'as-peer';

/** The child answers every request with a report. */
type PeerRequest = { readonly kind: 'report' | 'send-vote' };

/** The child's address, and what it has observed of replica 1. */
export interface PeerReport {
  readonly address: string;
  readonly frames: number;
  readonly upCount: number;
  readonly isUp: boolean;
  readonly lastDownReason: string;
}

const children = new Set<ChildProcess>();

/** A child that a failed test has left stopped would block the removal of the device forever. */
export function killPeerProcesses(): void {
  for (const child of children) child.kill('SIGKILL');
}

export class PeerProcess {
  readonly address: string;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess, { address }: PeerReport) {
    this.#child = child;
    this.address = address;
  }

  /** `prefix` is a wrapper command, such as one that lowers resource limits. */
  static async start(options: TestOptions, prefix: readonly string[] = []): Promise<PeerProcess> {
    const [node = '', program = ''] = process.argv;
    const command = [...prefix, node, program, peerRole, JSON.stringify(options)];
    const child = spawn(command[0] ?? node, command.slice(1), {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    children.add(child);
    const report = await receiveReport(child);
    if (typeof report === 'string') throw new Error(report);
    return new PeerProcess(child, report);
  }

  async request(request: PeerRequest): Promise<PeerReport> {
    const report = receiveReport(this.#child);
    this.#child.send(request);
    return (await report) as PeerReport;
  }

  report(): Promise<PeerReport> {
    return this.request({ kind: 'report' });
  }

  /** Suspends the process. The device continues to acknowledge messages. */
  async stop(): Promise<void> {
    this.#child.kill('SIGSTOP');
    const stat = `/proc/${this.#child.pid}/stat`;
    await until('the process has stopped', () => readFileSync(stat, 'utf8').includes(') T '));
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  async kill(): Promise<void> {
    const exited = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await exited;
  }
}

/** Returns the next report, or an error message if the child failed to open its transport. */
async function receiveReport(child: ChildProcess): Promise<PeerReport | string> {
  const exited = new AbortController();
  const onExit = (code: number | null): void =>
    exited.abort(new Error(`the peer process exited with code ${code}`));
  child.once('exit', onExit);
  try {
    const [report] = (await once(child, 'message', { signal: exited.signal })) as [
      PeerReport | string,
    ];
    return report;
  } finally {
    child.off('exit', onExit);
  }
}

/** The child's entry point. Serves requests until it is killed or its parent exits. */
export async function runPeerProcess(options: TestOptions): Promise<void> {
  const sendToParent = (report: PeerReport | string): Promise<unknown> =>
    new Promise((resolve) => process.send?.(report, resolve));
  const peer = await TestPeer.open(2, options).catch(async (error: unknown) => {
    await sendToParent(`${(error as RslError).code}: ${(error as RslError).message}`);
    process.exit();
  });
  const sendReport = async (): Promise<void> => {
    const { frames, upEvents, up, transport } = peer;
    const lastDownReason = peer.lastDownReason(1);
    const state: PeerReport = {
      address: transport.address,
      frames,
      upCount: upEvents.length,
      isUp: up.has(1),
      lastDownReason,
    };
    await sendToParent(state);
  };
  const handleRequest = async (request: PeerRequest): Promise<void> => {
    if (request.kind === 'send-vote') peer.sendFrame(1, new Uint8Array(1), 'votes');
    await sendReport();
  };
  process.on('message', (request: PeerRequest) => void handleRequest(request));
  process.on('disconnect', () => process.exit());
  await sendReport();
}
