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
  /**
   * How long a removed replica keeps running, so that its pending commands can complete, before it
   * stops with RSL_RETIRED. This period starts once no member needs the removed replica's log. The
   * members admit a removed replica for as long, so give them all the same value. From 0 to
   * 3,600,000 ms; defaults to 5,000.
   */
  readonly lingerMs: number;
}

export const createChangeEngineLayer = (options: ChangeEngineOptions): EngineLayer => ({
  codec: changeCodec,
  wrap: (createProtocol, layerContext) => (membership, restored) =>
    new ConfigurationChain({ ...options, createProtocol, membership, restored, layerContext }),
});
