/** What `@rsl/machine` needs from a replica or a client to pack many calls into one command. */
import type { RslError } from '../errors/errors.ts';
import type { ResultListener } from './api.ts';

export interface MulticallListener extends ResultListener {
  /** Only on a client; see `RelayOptions.onCallFailed`. */
  callFailed(call: number, error: RslError): void;
}

/** A replica or a client, as the coalescer uses it. Only `propose` is public. */
export interface MulticallTarget {
  /** How many calls at the start of a burst are proposed individually. */
  readonly singleCallsPerBurst: number;
  /** Calls `run` once the burst that has just begun is over. */
  afterBurst(run: () => void): void;
  /** Returns how large a multicall may be now. Either number is 0 if none would be accepted. */
  multicallCapacity(): { readonly calls: number; readonly bytes: number };
  /** Returns the fraction of a multicall that one call fills; see `CommandCodec.forEachCall`. */
  callShareOf(kind: number): number;
  propose(call: unknown): Promise<unknown>;
  /** Proposes a command that counts as `calls` commands towards `pendingCommandsMax`. */
  proposeMulticall(bytes: Uint8Array, calls: number, listener: MulticallListener): void;
  /** Calls `flush` once, before any other command is accepted. */
  beforeNextProposal(flush: () => void): void;
}
