/** A group whose members run the ledger, with its network and the checks of its answers. */
import type { ReplicaId, ReplicaStatus } from '@rsl/core';
import type { MemberAddresses } from '@rsl/node';
import type { SeededRandom } from '@rsl/testing';
import { Host } from '../system/host.ts';
import { SimNetwork } from '../system/network.ts';
import { SimWorld } from '../system/world.ts';
import { Timeline } from '../timeline.ts';
import { Trace } from '../trace.ts';
import { type Answer, AnswerChecker } from './answer-checker.ts';
import { DesignLimits } from './design-limits.ts';
import { type Runtime, runtimes } from './ledger-machine.ts';
import { RuntimeMember, type RuntimeMemberOptions } from './runtime-member.ts';

export interface RuntimeGroupOptions extends Pick<RuntimeMemberOptions, 'mode' | 'node'> {
  readonly voters: number;
  readonly observers: number;
  /** The first runtime of each voter, and then of each observer. Defaults to `old`. */
  readonly runtimes?: readonly Runtime[];
  readonly onTrace?: ((line: string) => void) | undefined;
}

export class RuntimeGroup {
  readonly #options: RuntimeGroupOptions;
  readonly #random: SeededRandom;
  #configuration: Pick<ReplicaStatus, 'configuration' | 'members'> | undefined;
  readonly world = new SimWorld();
  readonly timeline = new Timeline(this.world);
  readonly network: SimNetwork;
  readonly trace: Trace;
  readonly answers = new AnswerChecker();
  readonly limits: DesignLimits;
  /** Every node so far, in the order of their IDs, which start at 1. */
  readonly all: RuntimeMember[] = [];
  /** How often each kind of answer, fault and repair has occurred. */
  readonly counts: Record<string, number> = {};
  /** The voters after the latest membership change that was requested, which may yet happen. */
  plannedVoters: readonly RuntimeMember[] = [];
  onStarted: RuntimeMemberOptions['onStarted'] = () => {};

  constructor(options: RuntimeGroupOptions, random: SeededRandom) {
    this.#options = options;
    this.#random = random;
    this.trace = new Trace(options.onTrace);
    this.network = new SimNetwork(this.world, random.fork('network'));
    this.limits = new DesignLimits(this.network, () => [this.voters, this.plannedVoters]);
    this.timeline.describeNodes = () => this.all.map(describeMember);
  }

  /** The members of the newest configuration that any node has reported. */
  get members(): readonly RuntimeMember[] {
    return this.#memberStatuses()?.map(({ id }) => this.member(id)) ?? this.all;
  }

  get voters(): readonly RuntimeMember[] {
    const voters = this.#memberStatuses()?.filter(({ role }) => role === 'voter');
    return voters?.map(({ id }) => this.member(id)) ?? this.all;
  }

  #memberStatuses(): ReplicaStatus['members'] | undefined {
    for (const { node, running } of this.all) {
      const status = running?.enter(() => node?.status());
      if ((status?.configuration ?? 0) > (this.#configuration?.configuration ?? 0))
        this.#configuration = status;
    }
    return this.#configuration?.members;
  }

  member(id: ReplicaId): RuntimeMember {
    return this.all[id - 1] as RuntimeMember;
  }

  async create(): Promise<void> {
    const { observers, runtimes: initial = [], voters } = this.#options;
    const addNode = (): RuntimeMember => this.addNode(initial[this.all.length] ?? runtimes.old);
    for (let i = 0; i < voters; i += 1) addNode();
    for (const member of this.all) member.start();
    await this.timeline.runUntil('the nodes to start', () => this.all.every(({ node }) => node));
    const { node, running } = this.member(1);
    await this.finish(
      'the creation of the group',
      running?.call(() => node?.createGroup()),
    );
    if (observers === 0) return;
    const added = Array.from({ length: observers }, addNode);
    for (const member of added) member.start();
    const adding = running?.call(() => node?.members.add(addressesOf(added), { role: 'observer' }));
    await this.finish('the observers to join', adding);
  }

  /** Adds a host for a node, which is neither started nor a member yet. */
  addNode(runtime: Runtime): RuntimeMember {
    const { mode, node } = this.#options;
    const id = this.all.length + 1;
    // Only on loopback addresses may a machine have no `module`.
    const host = new Host(this.network, `127.0.1.${id}`, this.#random.fork(`host ${id}`));
    const options: RuntimeMemberOptions = {
      id,
      host,
      mode,
      node,
      peers: () => addressesOf(this.members),
      onStarted: (...args) => this.onStarted(...args),
      onEffect: (member, head) => this.onAnswer(member, { kind: 'effect', head }, 'the leader'),
      log: (line) => this.log(`node ${id} ${line}`),
    };
    this.all.push(new RuntimeMember(options, runtime));
    return this.member(id);
  }

  /** Checks an answer that has left `member`. */
  onAnswer(member: RuntimeMember, answer: Omit<Answer, 'origin'>, receiver: string): void {
    const { head, kind } = answer;
    const origin = `node ${member.id} to ${receiver} at ${this.world.nowMs.toFixed(1)} ms`;
    this.count(kind);
    this.log(`answer: ${kind} ${JSON.stringify(head)} from ${origin}`);
    this.limits.onAnswer(member, head.slot);
    try {
      this.answers.onAnswer({ ...answer, origin });
    } catch (error) {
      this.timeline.fail(error);
    }
  }

  /** Drops all packets between `side` and the other nodes. Clients still reach both. */
  partition(side: readonly RuntimeMember[], forMs: number): void {
    const untilMs = this.world.nowMs + forMs;
    this.log(`nodes ${side.map(({ id }) => id).join()} are cut off for ${forMs} ms`);
    for (const { host } of side)
      for (const other of this.all.filter((member) => !side.includes(member))) {
        this.network.link(host, other.host).cutUntilMs = untilMs;
        this.network.link(other.host, host).cutUntilMs = untilMs;
      }
  }

  /** Runs the simulation until `work` has settled, and returns its result. */
  async finish<T>(goal: string, work: T): Promise<Awaited<T>> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
      this.world.stop();
    };
    void Promise.resolve(work).then(settle, settle);
    await this.timeline.runUntil(goal, () => isSettled);
    return await work;
  }

  count(event: string): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1;
  }

  log(line: string): void {
    this.trace.record(`${this.world.nowMs.toFixed(1)} ${line}`);
  }
}

export const addressesOf = (members: readonly RuntimeMember[]): MemberAddresses =>
  Object.fromEntries(members.map(({ address, id }) => [id, address]));

function describeMember({ failure, id, node, running, runtime }: RuntimeMember): string {
  const prefix = `node ${id} on ${runtime.name}: `;
  const status = running?.enter(() => node?.status());
  if (status === undefined) return prefix + (failure?.message ?? (running ? 'starting' : 'down'));
  const { alarms, configuration, executedThrough, state } = status;
  const kinds = alarms.map(({ kind }) => kind).join();
  return `${prefix}${state}, configuration ${configuration}, slot ${executedThrough}, [${kinds}]`;
}
