/** Collects, in order, the messages and other effects of one step of the snapshot protocol. */
import { LayerOutbox } from '@rsl/core/protocol';
import { type SnapshotRequest, snapshotChannel, type SnapshotMessage } from '../messages.ts';

export class SnapshotOutbox extends LayerOutbox<SnapshotMessage, SnapshotRequest> {
  constructor() {
    super(snapshotChannel);
  }
}
