import { memberOf, type ReplicaId, votersOf } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/core/testing';
import { applyEdit, isRefusal, type MembersEdit } from '../../src/protocol/change-rules.ts';
import { memberAddressOf } from './fixture.ts';
import { check } from './safety-checker.ts';
import type { ChainNode } from './chain-node.ts';
import { TestCluster } from './test-cluster.ts';

export type ScenarioAction =
  | {
      readonly kind: 'run';
      readonly ms: number;
      readonly lossPercent: number;
      readonly seed: number;
    }
  | { readonly kind: 'propose' | 'campaign' | 'read' | 'save' | 'wipe'; readonly id: ReplicaId }
  | { readonly kind: 'crash'; readonly id: ReplicaId; readonly durableAppends: number }
  | { readonly kind: 'restart' | 'cut' | 'heal'; readonly id: ReplicaId }
  | {
      readonly kind: 'change';
      readonly id: ReplicaId;
      readonly members: readonly ReplicaId[];
      readonly operation: 'swap' | 'promote' | 'demote' | 'renew';
      readonly isForced: boolean;
    };

const lingerMs = 1_000;

/** Seven replicas, three of them members at first, to whom anything happens that may happen. */
export class Scenario {
  readonly cluster: TestCluster;
  readonly #leavesMs = new Map<ReplicaId, number>();
  readonly #ended = new Set<ReplicaId>();
  #wiped = false;
  #commands = 0;

  constructor() {
    this.cluster = new TestCluster([1, 2, 3], { renewsLostStores: true });
    for (const id of [4, 5, 6, 7]) this.cluster.join(id, 1);
  }

  apply(what: ScenarioAction): void {
    const { cluster } = this;
    if (what.kind === 'run')
      return this.#run(what.ms, what.lossPercent, new SeededRandom(what.seed));
    const { id } = what;
    if (this.#ended.has(id)) return;
    if (cluster.node(id).chain === undefined)
      return what.kind === 'restart' ? cluster.restart(id) : undefined;
    switch (what.kind) {
      case 'propose':
        return this.propose();
      case 'campaign':
        return cluster.step(id, { kind: 'campaign' });
      case 'read':
        return void cluster.read(id);
      case 'save':
        return this.#save(cluster.node(id));
      case 'wipe':
        return this.#wipe(id);
      case 'crash':
        return cluster.crash(id, what.durableAppends);
      case 'cut':
        return cluster.isolate(id);
      case 'heal':
        return cluster.rejoin(id);
      case 'change':
        return this.#change(what);
      case 'restart':
    }
  }

  /** Whoever leads is given a command. */
  propose(): void {
    const { leader } = this.cluster;
    this.#commands += 1;
    if (leader !== undefined) this.cluster.propose(leader, `${this.#commands}`);
  }

  /** Faults are over: whoever was not removed for good is up and reached. */
  heal(): void {
    const { cluster } = this;
    for (const { chain, id } of cluster.nodes.values()) {
      if (this.#ended.has(id)) continue;
      cluster.rejoin(id);
      if (chain === undefined) cluster.restart(id);
    }
  }

  /** All is quick and arrives, until somebody leads and all who vote have what anybody has. */
  recover(msMax: number): void {
    const { cluster } = this;
    for (const endMs = cluster.nowMs + msMax; !this.#isWhole; this.#bury()) {
      check(cluster.nowMs < endMs, () => `not whole again: ${this.#described}`);
      cluster.wait(10);
      this.#help();
    }
  }

  get #isWhole(): boolean {
    const { checker, leader } = this.cluster;
    const voters = votersOf(checker.newestConfiguration).map(({ id }) => this.cluster.node(id));
    const isEqual = ({ chain, executed }: ChainNode): boolean =>
      chain !== undefined && executed.length === checker.highestSlot;
    return leader !== undefined && voters.every(isEqual);
  }

  get #described(): string {
    const { checker, nodes } = this.cluster;
    const of = ({ chain, executed, id, membership }: ChainNode): string =>
      chain === undefined
        ? `${id} is down`
        : `${id} ${chain.view.role} in ${membership.number}, ${executed.length} slots`;
    const voters = votersOf(checker.newestConfiguration).map(({ id }) => id);
    return `${voters.join()} vote; ${[...nodes.values()].map(of).join('; ')}`;
  }

  #run(ms: number, lost: number, random: SeededRandom): void {
    const { cluster } = this;
    for (const endMs = cluster.nowMs + ms; cluster.nowMs < endMs; this.#bury()) {
      cluster.tick();
      this.#help();
      for (let steps = 0; steps < 60; steps += 1) {
        const node = random.pick(cluster.running);
        if (node !== undefined && random.chance(30)) cluster.sync(node.id, 1);
        const { inFlight } = cluster;
        if (inFlight.length === 0) continue;
        const [letter] = inFlight.splice(
          random.chance(70) ? 0 : random.nextInt(inFlight.length),
          1,
        );
        if (letter === undefined) continue;
        if (letter.from !== letter.to && random.chance(lost)) continue;
        if (letter.from !== letter.to && random.chance(5)) inFlight.push(letter);
        cluster.deliverPacket(letter);
      }
    }
  }

  /** What the layer of snapshots would do for who is behind. */
  #help(): void {
    const { cluster } = this;
    for (const node of cluster.running) {
      const isBehind = node.events.some(({ kind }) => kind === 'behind');
      node.events = [];
      if (!isBehind) continue;
      const giver = cluster.running.find(
        ({ executed, appliedMembership }) =>
          appliedMembership !== undefined && executed.length > node.executed.length,
      );
      if (giver !== undefined) cluster.install(node.id, giver.id);
    }
  }

  #save(node: ChainNode): void {
    if (node.appliedMembership === undefined || node.executed.length === 0) return;
    node.disk.snapshot = node.snapshot;
    this.cluster.step(node.id, { kind: 'truncate', before: node.executed.length });
  }

  /** One store, of at least three that vote now and voted before. */
  #wipe(id: ReplicaId): void {
    const { checker, nodes, running } = this.cluster;
    const wanted = [...this.cluster.calls.targets.values()].map((call) => call.wanted);
    const known = [...checker.configurations.values(), ...wanted];
    const few = known.some((m) => votersOf(m).length < 3);
    const other = running.find((node) => node.id !== id);
    if (this.#wiped || few || nodes.get(id) === undefined || other === undefined) return;
    this.#wiped = true;
    this.cluster.wipe(id, other.id);
  }

  #change({ operation, id, isForced, members: of }: ScenarioAction & { kind: 'change' }): void {
    const { cluster } = this;
    const { members } = cluster.node(id).membership;
    const ids = members.map((one) => one.id);
    const known = of.filter((one) => ids.includes(one));
    const others = of.filter((one) => !ids.includes(one));
    for (const one of others) {
      if (this.#ended.delete(one)) cluster.wipe(one, id);
      // Nobody deletes what is to be a member again.
      const node = cluster.node(one);
      node.notifications = node.notifications.filter((order) => order.kind !== 'retired');
    }
    const edits: Record<typeof operation, MembersEdit> = {
      swap: { remove: known, add: others.map(memberAddressOf) },
      promote: { promote: known },
      demote: { demote: known },
      renew: { renew: known },
    };
    const next = applyEdit(cluster.node(id).membership, edits[operation], 7);
    if (this.#wiped && !isRefusal(next) && votersOf(next).length < 3) return;
    cluster.change(id, edits[operation], { isForced, timeoutMs: 5_000 });
  }

  /** Who was removed and is told that nobody needs it ends, and its data is deleted (R5). */
  #bury(): void {
    const { checker, nowMs, running } = this.cluster;
    for (const { id, membership, notifications, store } of running) {
      const isMember = [membership, checker.newestConfiguration].some((m) =>
        memberOf(m, id, store),
      );
      const isRetired = notifications.some(({ kind }) => kind === 'retired') && !isMember;
      if (!isRetired) this.#leavesMs.delete(id);
      else if (nowMs - (this.#leavesMs.get(id) ?? nowMs) >= lingerMs) {
        this.#ended.add(id);
        this.cluster.crash(id);
      } else if (!this.#leavesMs.has(id)) this.#leavesMs.set(id, nowMs);
    }
  }
}
