import type { EngineLayer } from '@rsl/core/protocol';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import { snapshotCodec } from './snapshot-codec.ts';
import { SnapshotLayer } from './snapshot-layer.ts';
import { AwaitingSnapshotProtocol } from './awaiting-snapshot.ts';

/** The half of the snapshot layer that decides. */
export const createSnapshotEngineLayer = (options: SnapshotProtocolOptions): EngineLayer => ({
  codec: snapshotCodec,
  wrap: (createProtocol, about) => (membership, restored) => {
    const { self } = about;
    const { bufferedInputsMax } = options;
    const inner = restored.isAwaitingSnapshot
      ? new AwaitingSnapshotProtocol({
          self,
          createProtocol,
          membership,
          restored,
          bufferedInputsMax,
        })
      : createProtocol(membership, restored);
    return new SnapshotLayer(inner, about, options);
  },
});
