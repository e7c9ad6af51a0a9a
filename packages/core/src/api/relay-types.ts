/** The arguments and results of `SessionRelay`, through which a gateway serves remote clients. */
import type { OverloadedError, RslError } from '../errors/errors.ts';
import type { Role } from '../ports/client-transport.ts';
import type { SessionId } from '../sessions/session-key.ts';

/** Identifies consecutive commands of a session. The client numbers its commands from 1. */
export interface SessionCommandRange {
  readonly session: SessionId;
  readonly firstSequence: number;
  /** The client has every result through this sequence number and won't resend those commands. */
  readonly acknowledged: number;
  /** If true, the range is one command that executes alone in its slot. Defaults to false. */
  readonly isExclusive?: boolean;
}

/**
 * The result of looking up a session: its owner if it is open, or one of these values:
 * - `ended`: the session is not open and never will be.
 * - `unknown`: this replica has not executed the slot that would have opened the session.
 */
export type SessionLookup = { readonly owner: string | undefined } | 'ended' | 'unknown';

/** Options for `SessionRelay.propose`. */
export interface RelayOptions {
  /** Defaults to 10,000. */
  readonly timeoutMs?: number;
  /** The client's role, which is checked against `StateMachine.commandRole`. Default: `admin`. */
  readonly role?: Role;
  /**
   * The client has sent these commands before, and got no answer. Validating them may have hung a
   * replica, so the codec should limit its time even where that is costly. Default: false.
   */
  readonly isResent?: boolean;
  /**
   * Is asked before each call is validated, because that can take long. If it returns an error, the
   * call is refused with it.
   */
  readonly refuseIfLate?: () => RslError | undefined;
  /**
   * Command `i` is a multicall, and its call number `call`, counted from 0, was refused or has
   * thrown. Called before the command's outcome is reported. That outcome may come from another
   * attempt, so only the command's result says whether the call has failed.
   */
  readonly onCallFailed?: (i: number, call: number, error: RslError) => void;
}

/** How busy a replica is, for a gateway that lets its clients pace their calls. */
export interface RelayLoad {
  /** How long the links and disks take to decide a command of this replica, in whole ms. */
  roundTripMs(): number;
  /** The time since a command of this replica last executed. Infinity if none has. */
  sinceLastResultMs(): number;
  /** How long these commands take to execute, judging by this replica's recent slots. */
  executionMsOf(commands: { readonly bytes: Uint8Array; readonly offsets: Uint32Array }): number;
  /**
   * Counts calls that the gateway or a client has refused for overload: with `error`, or else as
   * late. They appear in the counter `callsRefused`, and can raise the alarm `overloaded`.
   */
  onRefused(count: number, error?: OverloadedError): void;
}
