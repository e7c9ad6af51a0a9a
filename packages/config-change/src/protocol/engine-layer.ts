/** The engine side of the layer, which wraps the protocol in a `ConfigurationChain`. */
import type { EngineLayer } from '@rsl/core/protocol';
import { createChangeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /**
   * Automatically renews a member whose store was lost or rolled back, once its new store has
   * caught up. Defaults to false, which requires an explicit `change({ renew })`.
   */
  readonly renewsLostStores: boolean;
}

/** The codec rejects configurations with more members. */
const membersMax = 255;

export const createChangeEngineLayer = (options: ChangeEngineOptions): EngineLayer => ({
  codec: createChangeCodec(membersMax),
  wrap: (createProtocol, layerContext) => (membership, restored) =>
    new ConfigurationChain({ ...options, createProtocol, membership, restored, layerContext }),
});
