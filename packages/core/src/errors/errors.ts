/** The error classes of all packages. See codes.ts for what each code means and what to do. */
import { inspect } from 'node:util';
import type { TransferFailure } from '../paxos/messages.ts';
import type { Slot } from '../paxos/slot.ts';
import { errorCodes, type Outcome, type RslErrorCode } from './codes.ts';

export { errorCodes, type Outcome, type RslErrorCode };

/**
 * The base class of all errors from these packages. Match on `code`, which never changes once
 * released, and use `outcome` to decide whether a command is safe to retry.
 */
export class RslError extends Error {
  override readonly name: string = 'RslError';
  readonly code: RslErrorCode;
  readonly outcome: Outcome;

  constructor(code: RslErrorCode, outcome: Outcome, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.outcome = outcome;
  }
}

/** No leader accepted the command or read before the timeout. */
export class NotLeaderError extends RslError {
  override readonly name = 'NotLeaderError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_NOT_LEADER', 'not-executed', message, options);
  }
}

/** A client reached no replica of its group before the timeout. */
export class UnreachableError extends RslError {
  override readonly name = 'UnreachableError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_UNREACHABLE', 'not-executed', message, options);
  }
}

/** Every address that a client tried serves another group or protocol, or failed a TLS check. */
export class ClientRefusedError extends RslError {
  override readonly name = 'ClientRefusedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_CLIENT_REFUSED', 'not-executed', message, options);
  }
}

/** A client's user name or password is wrong, or it has presented no credentials. */
export class AuthenticationError extends RslError {
  override readonly name = 'AuthenticationError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_AUTH_FAILED', 'not-executed', message, options);
  }
}

/** A client's role does not allow the call, or its certificate specifies no role. */
export class PermissionDeniedError extends RslError {
  override readonly name = 'PermissionDeniedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_PERMISSION_DENIED', 'not-executed', message, options);
  }
}

/** A bounded queue is full. Retry with backoff. */
export class OverloadedError extends RslError {
  override readonly name = 'OverloadedError';
  /** The name of the limit that was reached, such as `pendingCommandsMax`. */
  readonly limit: string;
  constructor(limit: string, message: string) {
    super('RSL_OVERLOADED', 'not-executed', message);
    this.limit = limit;
  }
}

/** The command may or may not execute. */
export class OutcomeUnknownError extends RslError {
  override readonly name = 'OutcomeUnknownError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_OUTCOME_UNKNOWN', 'unknown', message, options);
  }
}

/** The call's AbortSignal fired. `cause` is the signal's reason. */
export class AbortedError extends RslError {
  override readonly name = 'AbortedError';
  constructor(cause: unknown) {
    super('RSL_ABORTED', 'not-executed', 'aborted by the caller before it took effect', { cause });
  }
}

/** A read with `{ atLeast: slot }` timed out before the replica had executed `slot`. */
export class SlotNotReachedError extends RslError {
  override readonly name = 'SlotNotReachedError';
  readonly slot: number;
  constructor(slot: number) {
    const advice = 'increase the timeout or read from another replica';
    super('RSL_SLOT_NOT_REACHED', 'none', `timed out waiting for slot ${slot}; ${advice}`);
    this.slot = slot;
  }
}

/** The replica, client or runtime (a host for many groups) was closed or has stopped. */
export class ClosedError extends RslError {
  override readonly name = 'ClosedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_CLOSED', 'not-executed', message, options);
  }
}

/** An encoded command exceeds `commandBytesMax`. */
export class CommandTooLargeError extends RslError {
  override readonly name = 'CommandTooLargeError';
  constructor(bytes: number, bytesMax: number, limit = 'commandBytesMax') {
    const message = `a command of ${bytes} bytes is larger than ${limit}, ${bytesMax} bytes`;
    super('RSL_COMMAND_TOO_LARGE', 'not-executed', message);
  }
}

/** `bootstrap` did not complete, or conflicts with an earlier bootstrap. */
export class BootstrapError extends RslError {
  override readonly name = 'BootstrapError';
  constructor(code: 'RSL_ALREADY_BOOTSTRAPPED' | 'RSL_BOOTSTRAP_INCOMPLETE', message: string) {
    super(code, 'none', message);
  }
}

/** Why leadership was not transferred. */
export type TransferErrorReason = TransferFailure | 'caller-not-a-member';

/** `transferLeadership` or `campaign` did not make the target the leader. */
export class TransferError extends RslError {
  override readonly name = 'TransferError';
  readonly reason: TransferErrorReason;
  constructor(reason: TransferErrorReason, message: string) {
    super('RSL_TRANSFER_FAILED', 'none', message);
    this.reason = reason;
  }
}

/** The requested slot was deleted by log truncation. The log starts at `firstSlot`. */
export class LogTruncatedError extends RslError {
  override readonly name = 'LogTruncatedError';
  readonly firstSlot: number;
  constructor(slot: number, firstSlot: number, advice?: string) {
    const problem = `slot ${slot} is truncated; the log starts at ${firstSlot}`;
    super('RSL_LOG_TRUNCATED', 'none', advice === undefined ? problem : `${problem}; ${advice}`);
    this.firstSlot = firstSlot;
  }
}

/** Durable log data is corrupt. */
export class CorruptionError extends RslError {
  override readonly name = 'CorruptionError';
  readonly file: string;
  /** Byte offset in `file`. */
  readonly offset: number;
  constructor(
    file: string,
    offset: number,
    problem: string,
    advice = 'keep the file for diagnosis, and replace this member or restore the file',
  ) {
    super('RSL_LOG_CORRUPT', 'none', `${file}, byte ${offset}: ${problem}; ${advice}`);
    this.file = file;
    this.offset = offset;
  }
}

/** A problem with the disk or the data directory; `code` identifies which. */
export class StorageError extends RslError {
  override readonly name = 'StorageError';
  constructor(
    code:
      | 'RSL_LOG_UNSYNCED'
      | 'RSL_STORAGE_FAILED'
      | 'RSL_STORAGE_FULL'
      | 'RSL_STORAGE_LOCKED'
      | 'RSL_STORAGE_UNUSABLE'
      | 'RSL_WRONG_STATE'
      | 'RSL_WRONG_STORE',
    message: string,
    options?: ErrorOptions,
  ) {
    super(code, errorCodes[code].outcome, message, options);
  }
}

/** The replica's store (its log) was replaced by an older copy, so it may have forgotten votes. */
export class StoreRollbackError extends RslError {
  override readonly name = 'StoreRollbackError';
  constructor(position: number, peerPosition?: number) {
    const from = peerPosition === undefined ? 'a later position' : `position ${peerPosition}`;
    const problem = `the store was rolled back from ${from} to ${position}`;
    const advice = 'restart the replica to rejoin as a non-voter with a new store ID';
    super('RSL_STORE_ROLLBACK', 'none', `${problem}; ${advice}`);
  }
}

/** Bytes received from a peer are malformed. */
export class FrameError extends RslError {
  override readonly name = 'FrameError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_FRAME_INVALID', 'none', message, options);
  }
}

/** One side refused a connection between two replicas, for example because of a wrong ID. */
export class PeerRefusedError extends RslError {
  override readonly name = 'PeerRefusedError';
  constructor(message: string) {
    super('RSL_PEER_REFUSED', 'none', message);
  }
}

/**
 * Why a client could not connect:
 *
 * - `refused`: nothing listens at the address.
 * - `dns`: the host name could not be resolved.
 * - `unreachable`: another network error, such as a missing route.
 * - `timeout`: the connection or its handshake took too long.
 * - `closed`: the other end closed the connection during the handshake.
 * - `not-rsl`: another kind of server answered.
 * - `incompatible`: the handshake was corrupt or has another version.
 * - `peer-port`: the port accepts only replicas.
 * - `not-serving`: the replica does not serve clients at the moment.
 * - `too-many-connections`: the replica has reached its limit on client connections.
 * - `tls`: one end refused the certificate of the other, or only one end uses TLS.
 */
export type ConnectFailureReason =
  | 'refused'
  | 'dns'
  | 'unreachable'
  | 'timeout'
  | 'closed'
  | 'not-rsl'
  | 'incompatible'
  | 'peer-port'
  | 'not-serving'
  | 'too-many-connections'
  | 'tls';

/** A client's attempt to connect to one address failed. The message starts with the address. */
export class ConnectError extends RslError {
  override readonly name = 'ConnectError';
  readonly address: string;
  readonly reason: ConnectFailureReason;
  constructor(address: string, reason: ConnectFailureReason, text: string, options?: ErrorOptions) {
    super('RSL_CONNECT_FAILED', 'none', `${address}: ${text}`, options);
    this.address = address;
    this.reason = reason;
  }
}

/** A transport cannot listen on its address. */
export class ListenError extends RslError {
  override readonly name = 'ListenError';
  constructor(address: string, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const isInUse = (cause as { readonly code?: unknown } | undefined)?.code === 'EADDRINUSE';
    const advice = isInUse ? '; stop the process that uses this port, or choose another' : '';
    super('RSL_LISTEN_FAILED', 'none', `cannot listen on ${address}: ${reason}${advice}`, {
      cause,
    });
  }
}

/** A required device or native addon is not available. */
export class DeviceUnavailableError extends RslError {
  override readonly name = 'DeviceUnavailableError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_DEVICE_UNAVAILABLE', 'none', message, options);
  }
}

/** The option named by `option` is missing, out of range, or in conflict with another. */
export class InvalidOptionError extends RslError {
  override readonly name = 'InvalidOptionError';
  readonly option: string;
  constructor(option: string, message: string, options?: ErrorOptions) {
    super('RSL_INVALID_OPTION', 'not-executed', `${option}: ${message}`, options);
    this.option = option;
  }
}

/**
 * Throw this from a command or query handler to fail the call without stopping the replica. The
 * caller gets an ApplicationError with the same fields. Changes made before the throw are not
 * rolled back, so validate before modifying the state. This class does not extend RslError.
 */
export class ApplicationError extends Error {
  override readonly name = 'ApplicationError';
  /** A machine-readable code defined by the application, such as `insufficient-funds`. */
  readonly code: string;
  /** Optional details. If they cannot be encoded, they are omitted and `message` says why. */
  readonly data: unknown;
  /** Always `executed`: the handler has run, so sending the command again would run it again. */
  readonly outcome = 'executed' satisfies Outcome;

  constructor(code: string, message: string, data?: unknown) {
    super(message);
    this.code = code;
    this.data = data;
  }
}

/** Describes any thrown value. Never throws. */
function messageOf(cause: unknown): string {
  try {
    const message: unknown = cause instanceof Error ? cause.message : cause;
    return typeof message === 'string' ? message : inspect(message);
  } catch {
    return 'a value that cannot be printed';
  }
}

/** A command's handler threw an exception other than ApplicationError. The replica continues. */
export class CommandExceptionError extends RslError {
  override readonly name = 'CommandExceptionError';
  /** `cause` is the exception, if it is still available. */
  constructor(slot: number, cause?: unknown) {
    const detail = cause === undefined ? "see the replicas' logs" : messageOf(cause).slice(0, 500);
    const message = `the command threw an exception in slot ${slot}: ${detail}`;
    super('RSL_COMMAND_EXCEPTION', 'executed', message, cause === undefined ? {} : { cause });
  }
}

/** The state machine's codec cannot decode the command. */
export class CommandUnreadableError extends RslError {
  override readonly name = 'CommandUnreadableError';
  constructor(cause?: unknown) {
    // Truncate the codec's message, which may quote the whole command.
    const detail = cause === undefined ? '' : `: ${messageOf(cause).slice(0, 200)}`;
    const message = `failed to decode a command; use the same codec as the replicas${detail}`;
    super('RSL_COMMAND_UNREADABLE', 'not-executed', message, cause === undefined ? {} : { cause });
  }
}

/** The state machine failed while executing `slot`, and the replica stopped. */
export class StateMachineFailedError extends RslError {
  override readonly name = 'StateMachineFailedError';
  readonly slot: number;
  constructor(slot: number, cause: unknown) {
    const message =
      `the state machine failed at slot ${slot}: ${messageOf(cause)}. This recurs on every ` +
      'restart. Fix the state machine or, if no replica has executed the slot, start all ' +
      `replicas once with skip: [${slot}] (rsl-server: --skip-slot ${slot}); see ` +
      'docs/guide/operations.md';
    super('RSL_STATE_MACHINE_FAILED', 'unknown', message, { cause });
    this.slot = slot;
  }
}

/** Loading a snapshot failed. The state is unknown, so the replica stopped. */
export class LoadFailedError extends RslError {
  override readonly name = 'LoadFailedError';
  /** The slot of the snapshot that was being loaded. */
  readonly slot: number;
  constructor(slot: number, cause: unknown) {
    const message =
      `the state machine failed to load the snapshot of slot ${slot}: ${messageOf(cause)}. Its ` +
      'state is unknown; fix the cause and restart the replica';
    super('RSL_LOAD_FAILED', 'unknown', message, { cause });
    this.slot = slot;
  }
}

/** The worker thread of `isolation: 'thread'` exited unexpectedly, and the replica stopped. */
export class EngineFailedError extends RslError {
  override readonly name = 'EngineFailedError';
  constructor(cause: unknown) {
    const message = `the engine thread failed: ${messageOf(cause)}; restart the replica`;
    super('RSL_ENGINE_FAILED', 'unknown', message, { cause });
  }
}

/** The command did not execute, because an operator skipped the slot it was decided in. */
export class SlotSkippedError extends RslError {
  override readonly name = 'SlotSkippedError';
  readonly slot: number;
  constructor(slot: number) {
    const message = `the command was not executed because its slot, ${slot}, is in the skip list`;
    super('RSL_SLOT_SKIPPED', 'not-executed', message);
    this.slot = slot;
  }
}

/** The evidence that two replicas have diverged. */
export interface DivergenceFinding {
  /** The first slot known to differ. The cause may be in an earlier slot. */
  readonly slot: number;
  /** What differs: the decided values, the results and errors of commands, or the whole state. */
  readonly subject: 'values' | 'outcomes' | 'state';
  /** Which side disagrees with a quorum. `unknown` if no quorum is known to agree. */
  readonly verdict: 'this-replica' | 'other-replica' | 'unknown';
  /** The IDs of the replicas that differ from this replica. */
  readonly others: readonly number[];
}

/** Replicas got different results or states from the same slots. */
export class DivergedError extends RslError {
  override readonly name = 'DivergedError';
  /** The first slot known to differ. */
  readonly slot: number;
  /** The IDs of the replicas that differ from this replica. */
  readonly others: readonly number[];
  /** What differs. */
  readonly subject: DivergenceFinding['subject'];
  /** Which side disagrees with a quorum. */
  readonly verdict: DivergenceFinding['verdict'];

  /** Pass `remedy`, advice for the operator, only for a divergence from before the last restart. */
  constructor({ slot, subject, verdict, others }: DivergenceFinding, remedy?: string) {
    const ids = `${others.length === 1 ? 'replica' : 'replicas'} ${others.join(', ')}`;
    const problem = {
      'this-replica': 'this replica has diverged from a quorum',
      'other-replica': `${ids} diverged from a quorum`,
      unknown: `this replica and ${ids} have diverged, and no quorum agrees`,
    }[verdict];
    const evidence = {
      values: 'the decided values differ',
      outcomes: 'the results or errors of commands differ',
      state: 'the saved states differ',
    }[subject];
    const advice = 'see "Divergence" in docs/guide/operations.md';
    const finding = `${evidence} at or before slot ${slot}`;
    const message =
      remedy === undefined
        ? `${problem}: ${finding}; ${advice}`
        : `this replica had diverged before it restarted: ${finding}; ${remedy}; ${advice}`;
    super('RSL_DIVERGED', 'not-executed', message);
    this.slot = slot;
    this.others = others;
    this.subject = subject;
    this.verdict = verdict;
  }
}

/** This replica's version, `layers` or `limits` are incompatible with its group. */
export class IncompatibleError extends RslError {
  override readonly name = 'IncompatibleError';
  constructor(message: string) {
    super('RSL_INCOMPATIBLE', 'none', message);
  }
}

/** The command needs a higher application version than the group runs. */
export class VersionNotActiveError extends RslError {
  override readonly name = 'VersionNotActiveError';
  constructor(message: string) {
    super('RSL_VERSION_NOT_ACTIVE', 'not-executed', message);
  }
}

/** A command's schema rejected its argument. */
export class InvalidArgumentError extends RslError {
  override readonly name = 'InvalidArgumentError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_INVALID_ARGUMENT', 'not-executed', message, options);
  }
}

/**
 * A value cannot be encoded without loss. The message says which part of the value is unsupported.
 */
export class UnsupportedValueError extends RslError {
  override readonly name = 'UnsupportedValueError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_UNSUPPORTED_VALUE', 'not-executed', message, options);
  }
}

/** The client's session has ended. The command may have executed on an earlier attempt. */
export class SessionExpiredError extends RslError {
  override readonly name = 'SessionExpiredError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_SESSION_EXPIRED', 'unknown', message, options);
  }
}

/** The command executed, but its result is unavailable. */
export class ResultGoneError extends RslError {
  override readonly name = 'ResultGoneError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_RESULT_GONE', 'executed', message, options);
  }
}

/** The state machine does not support queries, or failed to answer one. */
export class QueryFailedError extends RslError {
  override readonly name = 'QueryFailedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_QUERY_FAILED', 'none', message, options);
  }
}

/** A `Replica.executed` iterator fell more than `streamBytesMax` behind the state machine. */
export class StreamBehindError extends RslError {
  override readonly name = 'StreamBehindError';
  /** The slot that the stream would have yielded next. */
  readonly slot: Slot;
  /** The oldest slot that this replica still retains for streams. */
  readonly firstSlot: Slot;
  constructor(slot: Slot, firstSlot: Slot) {
    const problem = `the stream is at slot ${slot}, but the oldest retained slot is ${firstSlot}`;
    const advice = 'read the current state and `executedThrough`, then stream from the next slot';
    super('RSL_STREAM_BEHIND', 'none', `${problem} (streamBytesMax); ${advice}`);
    this.slot = slot;
    this.firstSlot = firstSlot;
  }
}

/** A snapshot's content has changed since it was saved, or the file is not a snapshot. */
export class SnapshotCorruptError extends RslError {
  override readonly name = 'SnapshotCorruptError';
  readonly file: string;
  /** Byte offset in `file`. */
  readonly offset: number;
  constructor(file: string, offset: number, problem: string, options?: ErrorOptions) {
    super('RSL_SNAPSHOT_CORRUPT', 'none', `${file}, byte ${offset}: ${problem}`, options);
    this.file = file;
    this.offset = offset;
  }
}

/** The snapshot was deleted or replaced. */
export class SnapshotGoneError extends RslError {
  override readonly name = 'SnapshotGoneError';
  constructor(snapshot: { readonly slot: number } | { readonly digest: string }) {
    const name =
      'slot' in snapshot
        ? `of slot ${snapshot.slot}`
        : `with digest ${snapshot.digest.slice(0, 64)}`;
    super('RSL_SNAPSHOT_GONE', 'none', `the snapshot ${name} was deleted or replaced`);
  }
}

/** A membership change was rejected and had no effect. */
export class IllegalChangeError extends RslError {
  override readonly name = 'IllegalChangeError';
  /** The violated rule. docs/guide/reconfiguration.md lists the rules. */
  readonly rule: string;
  constructor(rule: string, reason: string) {
    super('RSL_ILLEGAL_CHANGE', 'not-executed', `${reason} (rule ${rule})`);
    this.rule = rule;
  }
}

/** A membership change timed out, and may still take effect. */
export class ChangeUnfinishedError extends RslError {
  override readonly name = 'ChangeUnfinishedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_CHANGE_UNFINISHED', 'unknown', message, options);
  }
}

/** This replica was removed from its group, and no other member needs its data. */
export class RetiredError extends RslError {
  override readonly name = 'RetiredError';
  /** The number of a configuration that excludes this replica. */
  readonly configuration: number;
  /** The IDs of the current members, as far as this replica knows. */
  readonly members: readonly number[];
  constructor(configuration: number, members: readonly number[]) {
    const problem = `this replica is not a member as of configuration ${configuration}`;
    super('RSL_RETIRED', 'not-executed', `${problem}; the members are ${members.join(', ')}`);
    this.configuration = configuration;
    this.members = members;
  }
}

/** Makes `instanceof` work for errors from another installed copy of this package. */
function recognizeOtherCopies(baseClass: { readonly prototype: Error }, key: symbol): void {
  Object.defineProperty(baseClass.prototype, key, { value: baseClass });
  Object.defineProperty(baseClass, Symbol.hasInstance, {
    value(this: typeof Error, error: unknown): boolean {
      if (typeof error !== 'object' || error === null) return false;
      if (Object.prototype.isPrototypeOf.call(this.prototype, error)) return true;
      const otherClass: unknown = Reflect.get(error, key);
      if (otherClass === undefined || otherClass === baseClass) return false;
      // `this` is the class to the right of `instanceof`. Match a subclass by the error's code.
      return this === baseClass || errorCodes[(error as RslError).code]?.class === this.name;
    },
  });
}

recognizeOtherCopies(RslError, Symbol.for('rsl.RslError'));
recognizeOtherCopies(ApplicationError, Symbol.for('rsl.ApplicationError'));
