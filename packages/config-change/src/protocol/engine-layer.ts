/** Plugs reconfiguration into the engine (the Paxos driver) by wrapping its protocol. */
import type { EngineLayer } from '@rsl/core/protocol';
import { createChangeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /**
   * Whether a member whose data was lost or rolled back is re-added under its new store ID once it
   * has caught up. Defaults to false, in which case the application must call `change({ renew })`.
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
