/** Creates the part of the snapshot extension that wraps Paxos and transfers snapshots. */
import type { EngineLayer } from '@rsl/core/protocol';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import { snapshotCodec } from './snapshot-codec.ts';
import { SnapshotLayer } from './snapshot-layer.ts';
import { AwaitingSnapshotProtocol } from './awaiting-snapshot.ts';

export const createSnapshotEngineLayer = (options: SnapshotProtocolOptions): EngineLayer => ({
  codec: snapshotCodec,
  wrap: (createProtocol, layerContext) => (membership, restored) => {
    const { bufferedInputsMax } = options;
    const context = {
      self: layerContext.self,
      createProtocol,
      membership,
      restored,
      bufferedInputsMax,
    };
    const inner = restored.isAwaitingSnapshot
      ? new AwaitingSnapshotProtocol(context)
      : createProtocol(membership, restored);
    return new SnapshotLayer(inner, layerContext, options);
  },
});
