/** Collects, in order, the messages and other effects of one step of the snapshot protocol. */
import type { ReplicaId } from '@rsl/core';
import { EffectBuffer } from '@rsl/core/protocol';
import type { PeerMessage, SnapshotRequest } from '../messages.ts';

export class SnapshotOutbox extends EffectBuffer {
  send(to: ReplicaId, message: PeerMessage): void {
    this.add({ kind: 'snapshot-send', to, message });
  }

  /** Sends a request to the `SnapshotService`. A `bytes` property may be transferred to it. */
  sendToApplication(request: SnapshotRequest): void {
    this.add({ kind: 'snapshot-request', request });
  }
}
