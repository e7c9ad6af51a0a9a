/** Plugs reconfiguration into the engine (the Paxos driver) by wrapping its protocol. */
import type { ProtocolWrapper } from '@rsl/core/protocol';
import { changeCodec } from './change-codec.ts';
import { ConfigurationChain } from './configuration-chain.ts';

export interface ChangeEngineOptions {
  /** See `ConfigChangeOptions`. */
  readonly renewsLostStores: boolean;
  /**
   * How long a removed replica keeps running, so that its pending commands can complete. The period
   * starts once no member needs the replica's log. The replica then stops with RSL_RETIRED.
   * The remaining members use their own `lingerMs` to decide when to revoke its access.
   */
  readonly lingerMs: number;
}

export const createChangeWrapper = (options: ChangeEngineOptions): ProtocolWrapper => ({
  codec: changeCodec,
  wrap: (createProtocol, replica) => (membership, restored) =>
    new ConfigurationChain({ ...options, createProtocol, membership, restored, replica }),
});
