/** Applies randomly generated faults and membership changes to a `TestCluster`. */
import type { ReplicaId } from '@rsl/core';
import { memberOf, votersOf } from '@rsl/core/protocol';
import { memberAddressOf } from '@rsl/fixtures/config-change/memberships.ts';
import { SeededRandom } from '@rsl/testing';
import type { MembersEdit } from '../../src/api.ts';
import { applyEdit, isRefusal } from '../../src/protocol/change-rules.ts';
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
  | { readonly kind: 'restart' | 'isolate' | 'rejoin'; readonly id: ReplicaId }
  | {
      readonly kind: 'change';
      readonly id: ReplicaId;
      readonly members: readonly ReplicaId[];
      readonly operation: 'swap' | 'promote' | 'demote' | 'renew';
      readonly isForced: boolean;
    };

const lingerMs = 1_000;

/** Seven replicas, of which three are initially members. */
export class Scenario {
  readonly cluster: TestCluster;
  readonly #retiredAtMs = new Map<ReplicaId, number>();
  readonly #deleted = new Set<ReplicaId>();
  #hasWiped = false;
  #commandCount = 0;

  constructor() {
    this.cluster = new TestCluster([1, 2, 3], { renewsLostStores: true });
    for (const id of [4, 5, 6, 7]) this.cluster.join(id, 1);
  }

  apply(action: ScenarioAction): void {
    const { cluster } = this;
    if (action.kind === 'run')
      return this.#run(action.ms, action.lossPercent, new SeededRandom(action.seed));
    const { id } = action;
    if (this.#deleted.has(id)) return;
    if (cluster.node(id).chain === undefined)
      return action.kind === 'restart' ? cluster.restart(id) : undefined;
    switch (action.kind) {
      case 'propose':
        return this.propose();
      case 'campaign':
        return cluster.step(id, { kind: 'campaign' });
      case 'read':
        cluster.read(id);
        return;
      case 'save':
        return this.#save(cluster.node(id));
      case 'wipe':
        return this.#wipe(id);
      case 'crash':
        return cluster.crash(id, action.durableAppends);
      case 'isolate':
        return cluster.isolate(id);
      case 'rejoin':
        return cluster.rejoin(id);
      case 'change':
        return this.#change(action);
      case 'restart':
    }
  }

  /** Proposes a command on the leader, if there is one. */
  propose(): void {
    const { leader } = this.cluster;
    this.#commandCount += 1;
    if (leader !== undefined) this.cluster.propose(leader, `${this.#commandCount}`);
  }

  /** Ends all faults: reconnects and restarts every replica that has not retired. */
  heal(): void {
    const { cluster } = this;
    for (const { chain, id } of cluster.nodes.values()) {
      if (this.#deleted.has(id)) continue;
      cluster.rejoin(id);
      if (chain === undefined) cluster.restart(id);
    }
  }

  /** Runs without faults until there is a leader and every voter has executed every slot. */
  recover(timeoutMs: number): void {
    const { cluster } = this;
    for (const endMs = cluster.nowMs + timeoutMs; !this.#isRecovered; this.#stopRetired()) {
      check(cluster.nowMs < endMs, () => `the cluster did not recover: ${this.#summary}`);
      cluster.wait(10);
      this.#installSnapshots();
    }
  }

  get #isRecovered(): boolean {
    const { checker, leader } = this.cluster;
    const voters = votersOf(checker.newestConfiguration).map(({ id }) => this.cluster.node(id));
    const isCaughtUp = ({ chain, executed }: ChainNode): boolean =>
      chain !== undefined && executed.length === checker.highestSlot;
    return leader !== undefined && voters.every(isCaughtUp);
  }

  get #summary(): string {
    const { checker, nodes } = this.cluster;
    const describeNode = ({ chain, executed, id, membership }: ChainNode): string =>
      chain === undefined
        ? `${id} is down`
        : `${id} ${chain.view.role} in ${membership.number}, ${executed.length} slots`;
    const voters = votersOf(checker.newestConfiguration).map(({ id }) => id);
    return `voters ${voters.join()}; ${[...nodes.values()].map(describeNode).join('; ')}`;
  }

  #run(ms: number, lossPercent: number, random: SeededRandom): void {
    const { cluster } = this;
    for (const endMs = cluster.nowMs + ms; cluster.nowMs < endMs; this.#stopRetired()) {
      cluster.tick();
      this.#installSnapshots();
      for (let steps = 0; steps < 60; steps += 1) {
        const node = random.pick(cluster.running);
        if (node !== undefined && random.chance(30)) cluster.sync(node.id, 1);
        const { inFlight } = cluster;
        if (inFlight.length === 0) continue;
        const [packet] = inFlight.splice(
          random.chance(70) ? 0 : random.nextInt(inFlight.length),
          1,
        );
        if (packet === undefined) continue;
        if (packet.from !== packet.to && random.chance(lossPercent)) continue;
        if (packet.from !== packet.to && random.chance(5)) inFlight.push(packet);
        cluster.deliverPacket(packet);
      }
    }
  }

  /** Stands in for @rsl/snapshot: installs a peer's state on each replica that is behind. */
  #installSnapshots(): void {
    const { cluster } = this;
    for (const node of cluster.running) {
      const isBehind = node.events.some(({ kind }) => kind === 'snapshot-needed');
      node.events = [];
      if (!isBehind) continue;
      const source = cluster.running.find(
        ({ executed, appliedMembership }) =>
          appliedMembership !== undefined && executed.length > node.executed.length,
      );
      if (source !== undefined) cluster.install(node.id, source.id);
    }
  }

  #save(node: ChainNode): void {
    if (node.appliedMembership === undefined || node.executed.length === 0) return;
    node.disk.snapshot = node.snapshot;
    this.cluster.step(node.id, { kind: 'truncate', before: node.executed.length });
  }

  /** Wipes at most one store per scenario, and only if no configuration has under three voters. */
  #wipe(id: ReplicaId): void {
    const { checker, nodes, running } = this.cluster;
    const targets = [...this.cluster.calls.targets.values()].map((call) => call.target);
    const memberships = [...checker.configurations.values(), ...targets];
    const hasFewVoters = memberships.some((membership) => votersOf(membership).length < 3);
    const other = running.find((node) => node.id !== id);
    if (this.#hasWiped || hasFewVoters || nodes.get(id) === undefined || other === undefined)
      return;
    this.#hasWiped = true;
    this.cluster.wipe(id, other.id);
  }

  #change({ operation, id, isForced, members: chosen }: ScenarioAction & { kind: 'change' }): void {
    const { cluster } = this;
    const { members } = cluster.node(id).membership;
    const ids = members.map((member) => member.id);
    const existing = chosen.filter((chosenId) => ids.includes(chosenId));
    const others = chosen.filter((chosenId) => !ids.includes(chosenId));
    for (const otherId of others) {
      if (this.#deleted.delete(otherId)) cluster.wipe(otherId, id);
      // An operator would not delete a replica that is about to be added again.
      const node = cluster.node(otherId);
      node.notifications = node.notifications.filter(({ kind }) => kind !== 'retired');
    }
    const edits: Record<typeof operation, MembersEdit> = {
      swap: { remove: existing, add: others.map(memberAddressOf) },
      promote: { promote: existing },
      demote: { demote: existing },
      renew: { renew: existing },
    };
    const next = applyEdit(cluster.node(id).membership, edits[operation], 7);
    if (this.#hasWiped && !isRefusal(next) && votersOf(next).length < 3) return;
    cluster.change(id, edits[operation], { isForced, timeoutMs: 5_000 });
  }

  /** Stops each retired replica after `lingerMs`. Its data then counts as deleted (R5). */
  #stopRetired(): void {
    const { checker, nowMs, running } = this.cluster;
    for (const { id, membership, notifications, store } of running) {
      const isMember = [membership, checker.newestConfiguration].some((configuration) =>
        memberOf(configuration, id, store),
      );
      const isRetired = notifications.some(({ kind }) => kind === 'retired') && !isMember;
      if (!isRetired) this.#retiredAtMs.delete(id);
      else if (nowMs - (this.#retiredAtMs.get(id) ?? nowMs) >= lingerMs) {
        this.#deleted.add(id);
        this.cluster.crash(id);
      } else if (!this.#retiredAtMs.has(id)) this.#retiredAtMs.set(id, nowMs);
    }
  }
}
