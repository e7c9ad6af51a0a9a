/** Plugs reconfiguration into the engine (the Paxos driver) by wrapping its protocol. */
import type { EngineLayer } from '@rsl/core/protocol';
import { changeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /**
   * A replica whose data was lost or rolled back gets a new store ID, and so stops being a member.
   * If true, it is re-added once it has caught up. By default, `change({ renew })` must be called.
   */
  readonly renewsLostStores: boolean;
}

export const createChangeEngineLayer = (options: ChangeEngineOptions): EngineLayer => ({
  codec: changeCodec,
  wrap: (createProtocol, layerContext) => (membership, restored) =>
    new ConfigurationChain({ ...options, createProtocol, membership, restored, layerContext }),
});
