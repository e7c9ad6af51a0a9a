/**
 * A group of three members, each with its own fate. A restart would hide a leak of memory, and a
 * replacement a leak of disk space, so:
 *
 * - The *survivor* runs from start to end, and leads except during a fault.
 * - The *restarted* member is killed again and again, and keeps its data directory.
 * - The *replaced* member gives way to one with a new ID again and again.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { SeededRandom } from '@rsl/testing';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { ServerProcess } from '../../cluster/servers.ts';
import { assertEventually } from '../torture/final-checks.ts';
import type { MemberPorts } from './load.ts';
import { probeEnvironment } from './measure.ts';
import type { Program } from './programs.ts';

export const roles = ['survivor', 'restarted', 'replaced'] as const;
export type Role = (typeof roles)[number];

export const faults = ['follower kills', 'leader kills', 'replacements'] as const;
export type Fault = (typeof faults)[number];

const host = { address: '127.0.0.1', commandPrefix: [] };
const portsPerMember = 4;
const adminPortOf = (peerPort: number): number => peerPort + 3;

export class Group {
  readonly program: Program;
  readonly #directory: string;
  readonly #random: SeededRandom;
  /** Every process that was ever a member, in the order of their IDs. */
  readonly all: ServerProcess[] = [];
  #replacedIndex = 2;

  constructor(program: Program, directory: string, random: SeededRandom) {
    this.program = program;
    this.#directory = directory;
    this.#random = random;
  }

  member(role: Role): ServerProcess {
    return this.all[
      role === 'replaced' ? this.#replacedIndex : roles.indexOf(role)
    ] as ServerProcess;
  }

  /** In the order of `roles`. */
  get ports(): MemberPorts[] {
    return roles.map((role) => {
      const { clientPort, peerPort } = this.member(role).options;
      return { peer: peerPort, redis: clientPort, admin: adminPortOf(peerPort) };
    });
  }

  async start(): Promise<void> {
    const first = await freePortRange(roles.length * portsPerMember);
    const ports = roles.map((_, i) => first + i * portsPerMember);
    const specs = ports.map((port, i) => `${i + 1}=127.0.0.1:${port}`);
    await Promise.all(ports.map((port) => this.#startMember(port, specs)));
    await this.program.create(this.member('survivor'));
    await this.restoreLeader();
  }

  /** Injects the fault, and waits until the group has recovered from it. */
  async inject(fault: Fault): Promise<void> {
    if (fault === 'replacements') await this.#replace();
    else {
      const victim = this.member(this.#random.chance(75) ? 'restarted' : 'replaced');
      if (fault === 'leader kills') await this.#makeLeader(victim);
      await this.#killAndRestart(victim);
    }
    await this.restoreLeader();
  }

  restoreLeader(): Promise<void> {
    return this.#makeLeader(this.member('survivor'));
  }

  /** Saves a snapshot of the same slot on every member, and compares their digests. */
  async checkStatesAgree(): Promise<void> {
    const saved = await this.#waitFor('snapshots of the same slot', async () => {
      const all = await Promise.all(roles.map((role) => this.program.save(this.member(role))));
      return all.every(({ meta }) => meta.slot === all[0]?.meta.slot) && all;
    });
    if (new Set(saved.map(({ meta }) => meta.digest)).size > 1)
      throw new Error(`${this.program.name}: the final states differ: ${JSON.stringify(saved)}`);
  }

  async #startMember(peerPort: number, memberSpecs: readonly string[]): Promise<ServerProcess> {
    const { name, nodeOptions, path } = this.program;
    const id = this.all.length + 1;
    const member = new ServerProcess({
      id,
      host,
      peerPort,
      clientPort: peerPort + 2,
      directory: join(this.#directory, `${name}-${id}`),
      logFile: join(this.#directory, `${name}-${id}.log`),
      members: memberSpecs.join(','),
      program: path,
      extraArgs: this.program.extraArgs(adminPortOf(peerPort)),
      environment: probeEnvironment(this.#directory, nodeOptions),
    });
    this.all.push(member);
    member.start();
    await this.#waitFor(`member ${id} to start`, () => this.program.status(member));
    return member;
  }

  async #killAndRestart(victim: ServerProcess): Promise<void> {
    // Some kills interrupt a save, and leave its temporary files behind.
    this.program.save(victim).catch(() => {});
    await delay(this.#random.nextInt(20));
    await victim.kill();
    // The group must get over the kill by itself, before the test intervenes.
    await this.#waitFor('a leader after the kill', async () => {
      const { leader } = await this.program.status(this.member('survivor'));
      return leader !== undefined && leader !== victim.id;
    });
    await this.restoreLeader();
    await delay(this.#random.nextInt(4_000));
    victim.start();
    const { executedThrough } = await this.program.status(this.member('survivor'));
    await this.#waitFor(
      `member ${victim.id} to catch up`,
      async () => (await this.program.status(victim)).executedThrough > executedThrough,
    );
  }

  /** The member that is removed may be leading, following or dead. */
  async #replace(): Promise<void> {
    const kept = [this.member('survivor'), this.member('restarted')];
    const removed = this.member('replaced');
    const specs = [...kept, removed].map(({ memberSpec }) => memberSpec);
    const added = await this.#startMember(await freePortRange(portsPerMember), specs);
    const state = this.#random.pick(['leading', 'following', 'dead']);
    if (state === 'leading') await this.#makeLeader(removed);
    if (state === 'dead') await removed.kill();
    await this.#waitFor(`member ${added.id} to replace ${removed.id}`, async () => {
      await this.program.replace(kept, removed, added);
      return true;
    });
    this.#replacedIndex = added.id - 1;
    await this.restoreLeader();
    await this.#waitFor(`member ${removed.id} to exit`, () => !removed.isRunning);
    rmSync(removed.options.directory, { recursive: true });
  }

  async #makeLeader(member: ServerProcess): Promise<void> {
    await this.#waitFor(`member ${member.id} to lead`, async () => {
      if ((await this.program.status(member)).state === 'leader') return true;
      await this.program.transfer(member, member.id);
      return false;
    });
  }

  /** Repeats `poll` while it throws or returns false. */
  #waitFor<T>(description: string, poll: () => Promise<T | false> | T | false): Promise<T> {
    const subject = `${description} (${this.program.name})`;
    return assertEventually(subject, hangTimeoutMs, async () => (await poll()) || undefined);
  }
}
