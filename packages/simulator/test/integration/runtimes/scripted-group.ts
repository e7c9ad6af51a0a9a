/** A simulated group whose runtimes a test changes step by step. */
import { SeededRandom } from '@rsl/testing';
import { type Caller, Callers } from '../../../src/runtimes/callers.ts';
import { type Runtime, runtimes } from '../../../src/runtimes/ledger-machine.ts';
import { RuntimeGroup, type RuntimeGroupOptions } from '../../../src/runtimes/runtime-group.ts';
import { RuntimeOperator } from '../../../src/runtimes/runtime-operator.ts';
import { withSimulatedSystem } from '../../../src/system/system-calls.ts';

export const { next, old } = runtimes;

export class ScriptedGroup {
  readonly group: RuntimeGroup;
  readonly callers: Callers;
  readonly operator: RuntimeOperator;
  readonly #local = new Map<number, Caller>();

  constructor(options: Partial<RuntimeGroupOptions>) {
    const defaults = { voters: 3, observers: 0, mode: 'inline', node: {} } as const;
    this.group = new RuntimeGroup({ ...defaults, ...options }, new SeededRandom(1));
    this.callers = new Callers(this.group);
    this.operator = new RuntimeOperator(this.group, this.callers, { mayAct: true });
    this.group.onStarted = (member, node, running) =>
      this.#local.set(member.id, this.callers.addLocal(member, node, running));
  }

  /** Returns the caller in the process of a node. */
  on(id: number): Caller {
    return this.#local.get(id) as Caller;
  }

  clientOf(id: number): Caller {
    return this.callers.addRemote([this.group.member(id)], new SeededRandom(id));
  }

  wait(forMs: number) {
    return this.group.timeline.advance(forMs);
  }

  /** Returns in the instant in which `work` settles. */
  finish<T>(work: T) {
    return this.group.finish('a step of the script', work);
  }

  call<T>(id: number, run: (node: NonNullable<ReturnType<RuntimeGroup['member']>['node']>) => T) {
    const { node, running } = this.group.member(id);
    if (node === undefined || running === undefined) throw new Error(`node ${id} is down`);
    return running.call(() => run(node)) as Promise<Awaited<T>>;
  }

  /** Appends an entry through a node, and fails unless it is acknowledged. */
  async append(id: number, kind: 'plain' | 'computed') {
    const error = await this.finish(this.callers.append(this.on(id), kind));
    if (error !== undefined) throw error;
  }

  lead(id: number) {
    return this.finish(this.call(id, (node) => node.campaign()));
  }

  kill(...ids: number[]) {
    for (const id of ids) this.group.member(id).kill();
  }

  async close(...ids: number[]) {
    for (const id of ids) await this.finish(this.group.member(id).close({ transfer: false }));
  }

  /** Returns once each node has started, or failed to. */
  async start(runtime: Runtime, ...ids: number[]) {
    const members = ids.map((id) => this.group.member(id));
    for (const member of members) this.operator.startOn(member, runtime);
    while (!members.every(({ failure, node }) => node ?? failure)) await this.wait(1);
  }

  async saveSnapshots(...ids: number[]) {
    for (const id of ids) await this.finish(this.call(id, (node) => node.snapshots.saveNow()));
  }

  setDiskLatency(latencyMs: number, ...ids: number[]) {
    for (const id of ids) this.group.member(id).host.disk.hooks.latencyMs = () => latencyMs;
  }

  cutOff(id: number, forMs: number) {
    this.group.partition([this.group.member(id)], forMs);
  }
}

/** Runs `script` on a new group, lets an operator repair the group, and checks every answer. */
export function runScript(
  options: Partial<RuntimeGroupOptions> & { readonly isUnused?: boolean },
  script: (scripted: ScriptedGroup) => Promise<void>,
) {
  return withSimulatedSystem(async () => {
    const scripted = new ScriptedGroup(options);
    await scripted.group.create();
    await scripted.lead(1);
    if (options.isUnused !== true) {
      await scripted.append(1, 'plain');
      await scripted.wait(600);
    }
    await script(scripted);
    scripted.operator.supervise();
    await scripted.wait(1_000);
    await scripted.operator.recover();
    if (scripted.group.counts['restores from a backup']) throw new Error('no restart has helped');
  });
}
