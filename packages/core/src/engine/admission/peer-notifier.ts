/**
 * Reports each peer that may read the log, and has connected or disconnected, to the engine's
 * components, the protocol and the application.
 */
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { Admission } from './admission.ts';

export class PeerNotifier implements Component {
  readonly #context: EngineContext;
  readonly #admission: Admission;

  constructor(context: EngineContext, admission: Admission) {
    this.#context = context;
    this.#admission = admission;
  }

  onTick(): void {
    this.flush();
  }

  /** Applies the pending changes of the peers' classes, and reports the result. */
  flush(): void {
    this.#admission.flush();
    this.report();
  }

  report(): void {
    if (this.#admission.peerChanges.length === 0) return;
    const { all, application, inbox, lifecycle, quiescence } = this.#context;
    for (const { peer, up } of this.#admission.peerChanges.splice(0)) {
      quiescence.wake();
      all.onPeer(peer, up);
      if (lifecycle.protocol !== undefined) inbox.push({ kind: 'connection', peer: peer.id, up });
      application.emit('peer', { id: peer.id, up });
    }
  }
}
