import type { EngineLayer } from '@rsl/core/protocol';
import { createChangeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /**
   * A member whose store was lost, or put back to an older copy, takes its own place with the new
   * one as soon as it has caught up (S2). Otherwise somebody has to say so: `change({ renew })`.
   */
  readonly renewsLostStores: boolean;
}

/** Of a configuration; what others send of larger ones is refused. */
const membersMax = 255;

/** The half of the layer of configurations that decides. */
export const createChangeEngineLayer = ({
  renewsLostStores,
}: ChangeEngineOptions): EngineLayer => ({
  codec: createChangeCodec(membersMax),
  wrap: (createProtocol, layerContext) => (membership, restored) =>
    new ConfigurationChain({
      createProtocol,
      membership,
      restored,
      layerContext,
      renewsLostStores,
    }),
});
