/** Plugs reconfiguration into the engine (the Paxos driver) by wrapping its protocol. */
import type { EngineLayer } from '@rsl/core/protocol';
import { changeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /**
   * A replica stops being a member if its data is lost or rolled back. If this option is true, the
   * replica is added back automatically once it has caught up. If false (the default), you must
   * call `change({ renew })`.
   */
  readonly renewsLostStores: boolean;
  /**
   * How long a removed replica keeps running, so that its pending commands can complete. The period
   * starts once no member needs the replica's log. The replica then stops with RSL_RETIRED.
   *
   * The remaining members use their own `lingerMs` to decide when to revoke the removed replica's
   * access, so use the same value everywhere. From 0 to 3,600,000 ms; defaults to 5,000.
   */
  readonly lingerMs: number;
}

export const createChangeEngineLayer = (options: ChangeEngineOptions): EngineLayer => ({
  codec: changeCodec,
  wrap: (createProtocol, layerContext) => (membership, restored) =>
    new ConfigurationChain({ ...options, createProtocol, membership, restored, layerContext }),
});
