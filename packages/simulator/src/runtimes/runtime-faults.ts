/** Restarts members on other runtimes, cuts them off, and changes the membership. */
import { RslError } from '@rsl/core';
import type { MembersChange } from '@rsl/node/internal';
import type { SeededRandom } from '@rsl/testing';
import type { HostProcess } from '../system/host.ts';
import type { Runtime } from './ledger-machine.ts';
import { addressesOf, type RuntimeGroup } from './runtime-group.ts';
import type { RuntimeMember } from './runtime-member.ts';
import type { RuntimeOperator } from './runtime-operator.ts';

export const runtimeFaultKinds = [
  'restart',
  'majorityRestart',
  'partition',
  'snapshot',
  'wipe',
  'addition',
  'replacement',
  'majorityReplacement',
] as const;

export type RuntimeFaultKind = (typeof runtimeFaultKinds)[number];

export interface RuntimeFaultOptions {
  readonly random: SeededRandom;
  /** The runtimes that a node may start on. */
  readonly runtimes: readonly Runtime[];
  /** How long a node may be down or cut off. Answers in transit must be able to arrive first. */
  readonly absencesMs: readonly number[];
}

const changeTimeoutMs = 2_000;
const nodesMax = 8;

export class RuntimeFaults {
  readonly #group: RuntimeGroup;
  readonly #operator: RuntimeOperator;
  readonly #random: SeededRandom;
  readonly #options: RuntimeFaultOptions;
  /** One disk is lost at a time, and not during a change, so that a quorum always has its data. */
  #wiped: RuntimeMember | undefined;
  /** Stays true after a call that has failed, because its change may still take effect. */
  #isChanging = false;
  /** The process whose call for a change is pending. */
  #changeCaller: HostProcess | undefined;
  /** The simulated time at which the last fault so far ends. */
  #endMs = 0;

  constructor(group: RuntimeGroup, operator: RuntimeOperator, options: RuntimeFaultOptions) {
    this.#group = group;
    this.#operator = operator;
    this.#random = options.random;
    this.#options = options;
  }

  /** A fault that strikes a majority spares `spared`. */
  inject(kind: RuntimeFaultKind, spared?: RuntimeMember): void {
    const random = this.#random;
    const { members, voters } = this.#group;
    const runtime = random.pick(this.#options.runtimes);
    const others = voters.filter((voter) => voter !== spared);
    const majority = this.#pickSome(others, Math.floor(voters.length / 2) + 1);
    const victim = random.pick(members);
    const faults: Record<RuntimeFaultKind, () => void> = {
      restart: () => this.#restart(victim, runtime),
      majorityRestart: () => majority.forEach((member) => this.#restart(member, runtime)),
      partition: () => this.#partition(this.#pickSome(members, 1 + random.nextInt(2))),
      snapshot: () => members.forEach((member) => this.#saveSnapshot(member)),
      wipe: () => this.#wipe(victim, runtime),
      addition: () => this.#change(voters.length < 5 ? 2 : 0, [], runtime),
      replacement: () => this.#change(1, [random.pick(voters)], runtime),
      majorityReplacement: () => this.#change(majority.length, majority, runtime),
    };
    faults[kind]();
  }

  #pickSome(members: readonly RuntimeMember[], count: number): RuntimeMember[] {
    const rest = [...members];
    while (rest.length > count) rest.splice(this.#random.nextInt(rest.length), 1);
    return rest;
  }

  #restart(member: RuntimeMember, runtime: Runtime, whileDown?: () => void): void {
    const group = this.#group;
    if (member.node === undefined || !group.limits.mayStop(member)) return;
    const way = this.#random.pick(['close', 'transfer', 'kill', 'kill', 'power loss'] as const);
    const downMs = this.#random.pick(this.#options.absencesMs);
    const startLater = (): void => {
      whileDown?.();
      member.downUntilMs = this.#noteEnd(downMs);
      group.world.schedule(downMs, () => {
        const isAllowed = group.limits.mayStartOn(member, runtime, group.all);
        if (!isAllowed) group.count('changes outside the design');
        this.#operator.startOn(member, isAllowed ? runtime : member.runtime);
      });
    };
    group.count(way);
    member.downUntilMs = this.#noteEnd(downMs);
    if (way === 'close' || way === 'transfer')
      return void member.close({ transfer: way === 'transfer' }).then(startLater);
    if (way === 'kill') member.kill();
    else member.losePower();
    startLater();
  }

  #partition(side: readonly RuntimeMember[]): void {
    if (!this.#group.limits.mayCutLinks) return;
    const forMs = this.#random.pick(this.#options.absencesMs);
    this.#group.count('partition');
    this.#group.partition(side, forMs);
    this.#noteEnd(forMs);
  }

  #saveSnapshot({ node, running }: RuntimeMember): void {
    running?.call(() => node?.snapshots.saveNow()).catch(this.#ignoreRslError);
  }

  /** The node renews its own membership once it has caught up. */
  #wipe(member: RuntimeMember, runtime: Runtime): void {
    if (!this.#isSettled) return;
    this.#restart(member, runtime, () => member.wipe());
    if (member.node !== undefined) return;
    this.#group.count('wipe');
    this.#wiped = member;
  }

  get #isSettled(): boolean {
    const { members } = this.#group;
    const statuses = members.map(({ node, running }) => running?.enter(() => node?.status()));
    const wiped = statuses[members.indexOf(this.#wiped as RuntimeMember)];
    const isRenewed = ({ store }: { readonly store: string }): boolean => store === wiped?.store;
    if (statuses.every((status) => status?.members.some(isRenewed))) this.#wiped = undefined;
    return this.#wiped === undefined && !this.#isChanging;
  }

  #change(addedCount: number, removed: readonly RuntimeMember[], runtime: Runtime): void {
    const group = this.#group;
    const caller = this.#random.pick(group.members);
    const { node, running } = caller;
    if (!this.#isSettled || node === undefined || group.all.length + addedCount > nodesMax) return;
    const added = Array.from({ length: addedCount }, () => group.addNode(runtime));
    const observers = group.members.filter((member) => !group.voters.includes(member));
    const promoted = addedCount === 0 ? observers : [];
    if (added.length + promoted.length === 0) return;
    for (const member of added) this.#operator.startOn(member, runtime, caller.runtime);
    const staying = group.voters.filter((voter) => !removed.includes(voter));
    group.plannedVoters = [...staying, ...added, ...promoted];
    const change: MembersChange = {
      add: addressesOf(added),
      remove: removed.map(({ id }) => id),
      promote: promoted.map(({ id }) => id),
    };
    group.log(`node ${caller.id} requests ${JSON.stringify(change)}`);
    group.count('changes requested');
    this.#isChanging = true;
    this.#changeCaller = running;
    running
      ?.call(() => node.members.change(change, { timeoutMs: changeTimeoutMs }))
      .then(({ waitingFor }) => {
        group.count('changes completed');
        this.#isChanging = waitingFor.length > 0;
      }, this.#ignoreRslError)
      .finally(() => (this.#changeCaller = undefined));
  }

  get hasEnded(): boolean {
    return this.#group.world.nowMs >= this.#endMs && this.#changeCaller?.isKilled !== false;
  }

  #noteEnd(afterMs: number): number {
    const atMs = this.#group.world.nowMs + afterMs;
    this.#endMs = Math.max(this.#endMs, atMs);
    return atMs;
  }

  readonly #ignoreRslError = (error: unknown): void => {
    if (error instanceof RslError) this.#group.log(`a request fails: ${error.message}`);
    else this.#group.timeline.fail(error);
  };
}
