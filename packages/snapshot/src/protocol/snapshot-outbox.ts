/** Collects, in order, the messages and other effects of one step of the snapshot protocol. */
import { LayerOutbox } from '@rsl/core/protocol';
import { type SnapshotRequest, snapshotChannel, type PeerMessage } from '../messages.ts';

export class SnapshotOutbox extends LayerOutbox<PeerMessage, SnapshotRequest> {
  constructor() {
    super(snapshotChannel);
  }
}
