/** Exchanges reports about the voters' heaps, so that the application can limit commands. */
import type { HeapReport } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';

export class HeapRelay implements Component {
  readonly #context: EngineContext;
  #voters: readonly ReplicaId[] = [];
  /** The application's latest report, which every status request carries. */
  ownReport: HeapReport | undefined;

  constructor(context: EngineContext) {
    this.#context = context;
  }

  onReport(from: ReplicaId, report: HeapReport): void {
    const { application, peers } = this.#context;
    // The group does not depend on an observer, so an observer's heap must not stop commands.
    if (peers.isMember(from) && this.#voters.includes(from)) application.onHeapNews(from, report);
  }

  onMembership(): void {
    const { application, tracker } = this.#context;
    const { voters } = tracker.quorum;
    for (const id of this.#voters)
      if (!voters.includes(id)) application.onHeapNews(id, 'not-a-voter');
    this.#voters = voters;
  }

  onPeer({ id }: PeerIdentity, isUp: boolean): void {
    const { application, tracker } = this.#context;
    if (!isUp && tracker.hasMemberId(id)) application.onHeapNews(id, 'disconnected');
  }
}
