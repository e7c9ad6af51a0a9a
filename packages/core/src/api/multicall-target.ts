/** What `@rsl/machine` needs from a replica or a client to pack many calls into one command. */
import type { RslError } from '../errors/errors.ts';
import type { AbortListeners } from '../system/abort-listeners.ts';
import type { ProposeOptions, ResultListener } from './call-types.ts';

/** A call that ends early if its signal aborts. */
export interface Cancelable {
  cancel(reason: unknown): void;
}

/**
 * The callers that await a *multicall*: one command that holds many calls. A call is *given up* if
 * it times out or is aborted before the others. A `call` is an index in the command's bytes.
 */
export interface Multicall extends ResultListener {
  /** How many calls have not been given up. */
  readonly pendingCount: number;
  /** How many calls have been given up, but are still in the command's bytes. */
  readonly givenUpCount: number;
  /** No pending call has an earlier deadline. */
  readonly nextDeadlineMs: number;
  /** Returns the pending calls whose deadlines have passed, and advances `nextDeadlineMs`. */
  takeOverdue(nowMs: number): readonly number[];
  giveUp(call: number, error: RslError): void;
  /** Returns the command without the calls that were given up, and renumbers the others. */
  removeGivenUp(command: Uint8Array): Uint8Array;
  /** Only on a client; see `RelayOptions.onCallFailed`. */
  onCallFailed(call: number, error: RslError): void;
}

/** The part of `ProposalApi` that the calls in multicalls share with single commands. */
export interface MulticallProposals {
  readonly aborts: AbortListeners<Cancelable>;
  /** Returns the deadline of a call. Throws if an option is invalid, or the signal has aborted. */
  checkCall(options: ProposeOptions): number;
  computeDeadline(): number;
  /** `deadlineMs` is the latest among the calls. Returns the command's sequence number. */
  proposeMulticall(command: Uint8Array, multicall: Multicall, deadlineMs: number): number;
  cancel(sequence: number, reason: unknown, call: number): void;
  /** Calls `flush` once, before any other command is accepted. */
  beforeNextProposal(flush: () => void): void;
  flushHeldCommands(): void;
}

/** A replica or a client, as the coalescer uses it. Only `propose` is public. */
export interface MulticallTarget {
  readonly proposals: MulticallProposals;
  /** How many calls at the start of a burst are proposed individually. */
  readonly singleCallsPerBurst: number;
  /** Calls `run` once the burst that has just begun is over. */
  afterBurst(run: () => void): void;
  /** Returns how large a multicall may be now. Either number is 0 if none would be accepted. */
  multicallCapacity(): { readonly calls: number; readonly bytes: number };
  /**
   * Returns the fraction of a multicall that one call fills, or undefined if no call of that kind
   * has been timed yet; see `CommandCodec.forEachCall`.
   */
  callShareOf(kind: number): number | undefined;
  propose(call: unknown, options?: ProposeOptions): Promise<unknown>;
}
