/** A member that can be restarted with another revision. Each run has its own log file. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { ServerProcess, type ServerProcessOptions } from '../../cluster/servers.ts';
import type { Launcher } from './launcher.ts';
import type { Revision } from './revision.ts';

export interface MemberOptions extends ServerProcessOptions {
  readonly adminPort: number;
  readonly launcher: Launcher;
  readonly programOf: (revision: Revision) => string;
}

interface LogLine {
  /** As in pino: 40 is a warning, and 50 an error. */
  readonly level: number;
  readonly msg: string;
  readonly slot?: number;
  readonly event?: string;
  readonly executedThrough?: number;
}

/** A member logs these as warnings, but they mean that two revisions disagree. */
const incompatibility =
  /RSL_FRAME_INVALID|RSL_INCOMPATIBLE|diverged|version in common|unsupported|corrupt|has lost/;

export class Member {
  readonly options: MemberOptions;
  /** The current or last run. */
  server: ServerProcess;
  revision: Revision;
  /** A removed server reports that it has retired, which is otherwise a problem. */
  isRemoved = false;
  /** The version of the application's machine that the next run gets. */
  machineVersion: 1 | 2 = 1;
  #runCount = 0;
  #mayRefuseToStart = false;

  constructor(options: MemberOptions, revision: Revision) {
    this.options = options;
    this.server = new ServerProcess(options);
    this.revision = revision;
  }

  get id(): number {
    return this.options.id;
  }

  get clientAddress(): string {
    return `127.0.0.1:${this.options.clientPort}`;
  }

  get label(): string {
    return `member ${this.id} (${this.revision.name})`;
  }

  start(revision: Revision, groupVersionMax?: number): void {
    const { adminPort, directory, launcher, programOf } = this.options;
    const program = programOf(revision);
    const extraArgs = ['--admin', `127.0.0.1:${adminPort}`, '--retain-slots', '10'];
    if (groupVersionMax !== undefined) extraArgs.push('--group-version-max', `${groupVersionMax}`);
    this.#runCount += 1;
    const logFile = `${directory}-run-${this.#runCount}.log`;
    const environment = {
      ...launcher.environmentFor(revision, program),
      MIXED_MACHINE_VERSION: `${this.machineVersion}`,
    };
    this.#mayRefuseToStart = false;
    this.revision = revision;
    this.server = new ServerProcess({ ...this.options, program, extraArgs, logFile, environment });
    this.server.start();
  }

  /** Returns false if `revision` refuses the member's data by name, and then exits. */
  async tryStart(revision: Revision, groupVersionMax?: number): Promise<boolean> {
    this.start(revision, groupVersionMax);
    this.#mayRefuseToStart = true;
    const hasRefused = (): boolean =>
      !this.server.isRunning && this.#readLog().some((text) => text.includes('RSL_INCOMPATIBLE'));
    await pWaitFor(
      async () => hasRefused() || (await this.#probe('/livez')),
      waitOptions(`${this.label} to start, or to exit with RSL_INCOMPATIBLE`, 100),
    );
    this.#mayRefuseToStart = hasRefused();
    return !this.#mayRefuseToStart;
  }

  async stop(): Promise<void> {
    await this.server.stop();
    this.checkForProblems();
    assert.equal(this.server.exitCode, 0, `${this.label} did not stop cleanly`);
  }

  /** `/livez` succeeds once the process serves requests, and `/readyz` once it can vote. */
  async waitFor(probe: '/livez' | '/readyz'): Promise<void> {
    await pWaitFor(() => this.#probe(probe), waitOptions(`${probe} of ${this.label}`, 100));
  }

  /** The slots of the snapshots that this run has loaded, in order. */
  loadedSnapshots(): number[] {
    const lines = this.#readLog().map(parseLogLine);
    return lines.flatMap(({ msg, slot = 0 }) => (msg === 'snapshot loaded' ? slot : []));
  }

  /** The last slot that this run had executed when it had replayed its own log. */
  replayedThrough(): number {
    const lines = this.#readLog().map(parseLogLine);
    return lines.find(({ event }) => event === 'open')?.executedThrough ?? 0;
  }

  /** Throws if this run has crashed, logged an error, or met something that it cannot read. */
  checkForProblems(): void {
    if (this.#mayRefuseToStart) return;
    const problems = this.#readLog().filter((text) => {
      if (this.isRemoved && text.includes('RSL_RETIRED')) return false;
      const { level } = parseLogLine(text);
      return level >= 50 || (level === 40 && incompatibility.test(text));
    });
    problems.push(...this.server.unexpectedExits);
    if (problems.length > 0) throw new Error(`${this.label} failed:\n${problems.join('\n')}`);
  }

  async #probe(path: string): Promise<boolean> {
    try {
      const response = await fetch(`http://127.0.0.1:${this.options.adminPort}${path}`);
      await response.arrayBuffer();
      return response.ok;
    } catch {
      return false;
    }
  }

  #readLog(): string[] {
    const { logFile } = this.server.options;
    return existsSync(logFile) ? readFileSync(logFile, 'utf8').split('\n').slice(0, -1) : [];
  }
}

/** Text that is not JSON, such as the stack of a crash, counts as an error. */
const parseLogLine = (text: string): LogLine =>
  text.startsWith('{"') ? (JSON.parse(text) as LogLine) : { level: 50, msg: text };
