/**
 * Decides which non-members this replica admits: *joiners*, which a pending change adds, and
 * *leaving* members, which were removed but still hand over their log and serve their clients.
 */
import {
  type ExtraPeer,
  type Member,
  type Membership,
  memberOf,
  type ReplicaId,
} from '@rsl/core/protocol';
import { anyStore } from './change-rules.ts';
import type { PeerTracker } from './peer-tracker.ts';

export interface ExtraPeersContext {
  readonly peers: PeerTracker;
  /** How long a removed member keeps running after the hand-over. */
  readonly lingerMs: number;
  onChanged(peers: readonly ExtraPeer[]): void;
}

export class ExtraPeers {
  readonly #context: ExtraPeersContext;
  #joiners: readonly Member[] = [];
  #leaving: readonly Member[] = [];
  /** When every member was first known to have the slots of earlier configurations. */
  #handedOverAtMs = Infinity;

  constructor(context: ExtraPeersContext) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#joiners.length + this.#leaving.length === 0;
  }

  get leavingIds(): readonly ReplicaId[] {
    return this.#leaving.map(({ id }) => id);
  }

  onConfigurationStarted({ members, previous }: Membership): void {
    const ids = new Set(members.map(({ id }) => id));
    const removed = [...this.#leaving, ...previous].filter(({ id }) => !ids.has(id));
    this.#handedOverAtMs = Infinity;
    this.#set([], removed);
  }

  /** Admits the replicas that `target` adds to `current`, and no other joiners. */
  setPendingChange(target: Membership | undefined, current: Membership): void {
    if (target === undefined && this.#joiners.length === 0) return;
    const isNew = ({ id, store }: Member): boolean => memberOf(current, id, store) === undefined;
    const joiners = target?.members.filter(isNew) ?? [];
    if (JSON.stringify(joiners) !== JSON.stringify(this.#joiners))
      this.#set(joiners, this.#leaving);
  }

  /** Called on each tick after the hand-over. Ends the admission of removed members in due time. */
  onHandedOver(nowMs: number): void {
    this.#handedOverAtMs = Math.min(this.#handedOverAtMs, nowMs);
    if (this.#leaving.length === 0) return;
    const { lingerMs, peers } = this.#context;
    const isOver = nowMs - this.#handedOverAtMs >= lingerMs + peers.peerTimeoutMs;
    // A removed member that has stopped has no commands left to complete, even if it restarts.
    const kept = this.#leaving.filter(({ id }) => !isOver && peers.isConnected(id));
    if (kept.length < this.#leaving.length) this.#set(this.#joiners, kept);
  }

  #set(joiners: readonly Member[], leaving: readonly Member[]): void {
    if (joiners.length + leaving.length === 0 && this.isEmpty) return;
    this.#joiners = joiners;
    this.#leaving = leaving;
    this.#context.onChanged([
      ...leaving.map((member) => toExtraPeer(member, 'leaving')),
      ...joiners.map((member) => toExtraPeer(member, 'joiner')),
    ]);
  }
}

function toExtraPeer({ addresses, id, store }: Member, name: ExtraPeer['class']): ExtraPeer {
  return { id, addresses, class: name, store: store === anyStore ? undefined : store };
}
