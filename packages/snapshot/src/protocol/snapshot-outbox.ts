import { LayerOutbox as OutboxOfLayer } from '@rsl/core/protocol';
import { type SnapshotRequest, snapshotChannel, type SnapshotMessage } from '../messages.ts';

/** Collects the effects of one step, in order. */
export class SnapshotOutbox extends OutboxOfLayer<SnapshotMessage, SnapshotRequest> {
  constructor() {
    super(snapshotChannel);
  }
}
