/** Plugs reconfiguration into the engine (the Paxos driver) by wrapping its protocol. */
import type { EngineLayer } from '@rsl/core/protocol';
import { changeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /**
   * Whether to re-add a member automatically after its data was lost or rolled back. Such a replica
   * gets a new store ID (the random ID of its log). The configuration still lists the old ID, so
   * the replica is no longer a member. If true, the replica is re-added once it has caught up. If
   * false (the default), you must call `change({ renew })`.
   */
  readonly renewsLostStores: boolean;
  /**
   * How long a removed replica keeps running, so that its pending commands can complete. The period
   * starts once no member needs the replica's log. The replica then stops with RSL_RETIRED.
   *
   * Use the same value everywhere, because the other members keep serving the removed replica for
   * their own `lingerMs`. From 0 to 3,600,000 ms; defaults to 5,000.
   */
  readonly lingerMs: number;
}

export const createChangeEngineLayer = (options: ChangeEngineOptions): EngineLayer => ({
  codec: changeCodec,
  wrap: (createProtocol, layerContext) => (membership, restored) =>
    new ConfigurationChain({ ...options, createProtocol, membership, restored, layerContext }),
});
