/** Creates the wrapper around Paxos that transfers snapshots and truncates the log. */
import type { ProtocolWrapper } from '@rsl/core/protocol';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import { snapshotCodec } from './snapshot-codec.ts';
import { SnapshotProtocol } from './snapshot-protocol.ts';
import { AwaitingSnapshotProtocol } from './awaiting-snapshot.ts';

export const createSnapshotWrapper = (options: SnapshotProtocolOptions): ProtocolWrapper => ({
  codec: snapshotCodec,
  wrap: (createProtocol, replica) => (membership, restored) => {
    const { bufferedInputsMax } = options;
    const context = {
      self: replica.self,
      createProtocol,
      membership,
      restored,
      bufferedInputsMax,
    };
    const inner = restored.isAwaitingSnapshot
      ? new AwaitingSnapshotProtocol(context)
      : createProtocol(membership, restored);
    return new SnapshotProtocol(inner, replica, options);
  },
});
