/**
 * Decides which non-members have access to this replica:
 * - *Joiners* are being added by a pending membership change.
 * - *Leaving* members were removed, but still serve their log and their clients.
 *
 * The *hand-over* from the leaving members is complete once every current member has caught up to
 * the start of the current configuration. See "Who is a member" in ARCHITECTURE.md.
 */
import type { Member, Membership, ReplicaId } from '@rsl/core';
import { type ExtraPeer, memberOf } from '@rsl/core/protocol';
import { placeholderStoreId } from './change-rules.ts';
import type { ChangeTimeouts } from './change-timeouts.ts';
import type { PeerTracker } from './peer-tracker.ts';

export interface ExtraPeersContext {
  readonly peers: PeerTracker;
  readonly timeouts: Pick<ChangeTimeouts, 'graceMs' | 'lingerMs' | 'peerMs'>;
  onChanged(peers: readonly ExtraPeer[]): void;
}

export class ExtraPeers {
  readonly #context: ExtraPeersContext;
  #joiners: readonly Member[] = [];
  #leaving: readonly Member[] = [];
  /** When the hand-over was first known to be complete. */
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

  /** Replaces the joiners with the replicas that `target` adds to `current`. */
  setPendingChange(target: Membership | undefined, current: Membership): void {
    if (target === undefined && this.#joiners.length === 0) return;
    const isNew = ({ id, store }: Member): boolean => memberOf(current, id, store) === undefined;
    const joiners = target?.members.filter(isNew) ?? [];
    if (JSON.stringify(joiners) !== JSON.stringify(this.#joiners))
      this.#set(joiners, this.#leaving);
  }

  /** Revokes each leaving member's access once it disconnects, or has had the time to stop. */
  onTickAfterHandover(nowMs: number): void {
    this.#handedOverAtMs = Math.min(this.#handedOverAtMs, nowMs);
    if (this.#leaving.length === 0) return;
    const { peers, timeouts } = this.#context;
    const { graceMs, lingerMs, peerMs } = timeouts;
    const isLingerOver = nowMs - this.#handedOverAtMs >= graceMs + lingerMs + peerMs;
    // A leaving member now needs access only to complete its pending commands. If it has
    // disconnected, assume that it has stopped and has none.
    const kept = this.#leaving.filter(({ id }) => !isLingerOver && peers.isConnected(id));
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

function toExtraPeer({ addresses, id, store }: Member, peerClass: ExtraPeer['class']): ExtraPeer {
  return {
    id,
    addresses,
    class: peerClass,
    store: store === placeholderStoreId ? undefined : store,
  };
}
