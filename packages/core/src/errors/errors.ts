/**
 * The errors of all packages. See codes.ts for what each code means and what to do. A code has a
 * class only if its errors have fields of their own.
 */
import { inspect } from 'node:util';
import type { TransferFailure } from '../paxos/messages.ts';
import type { Slot } from '../paxos/slot.ts';
import { errorCodes, type Outcome, type RslErrorCode } from './codes.ts';

export { errorCodes, type Outcome, type RslErrorCode };

/**
 * The base class of all errors from these packages. Match on `code`, which never changes once
 * published, and use `outcome` to decide whether a command is safe to retry.
 */
export class RslError extends Error {
  override readonly name: string = 'RslError';
  readonly code: RslErrorCode;
  readonly outcome: Outcome;

  /** `options.outcome` defaults to the outcome that `errorCodes` lists for `code`. */
  constructor(
    code: RslErrorCode,
    message: string,
    options?: ErrorOptions & { readonly outcome?: Outcome },
  ) {
    super(message, options);
    this.code = code;
    this.outcome = options?.outcome ?? errorCodes[code].outcome;
  }
}

/** True if `error` is an RslError and, if `code` is given, has that code. */
export const isRslError = <Code extends RslErrorCode>(
  error: unknown,
  code?: Code,
): error is RslError & { readonly code: Code } =>
  error instanceof RslError && (code === undefined || error.code === code);

/** A bounded queue is full, or a budget of memory is used up. Retry with backoff. */
export class OverloadedError extends RslError {
  override readonly name = 'OverloadedError';
  /** The name of the limit that was reached, such as `pendingCommandsMax`. */
  readonly limit: string;
  constructor(limit: string, message: string) {
    super('RSL_OVERLOADED', message);
    this.limit = limit;
  }
}

/** Why leadership was not transferred. */
export type TransferErrorReason = TransferFailure | 'caller-not-a-member';

/** `transferLeadership` or `campaign` did not make the target the leader. */
export class TransferError extends RslError {
  override readonly name = 'TransferError';
  readonly reason: TransferErrorReason;
  constructor(reason: TransferErrorReason, message: string) {
    super('RSL_TRANSFER_FAILED', message);
    this.reason = reason;
  }
}

/** The requested slot was deleted by log truncation. The log starts at `firstSlot`. */
export class LogTruncatedError extends RslError {
  override readonly name = 'LogTruncatedError';
  readonly firstSlot: number;
  constructor(slot: number, firstSlot: number, advice?: string) {
    const problem = `slot ${slot} is truncated; the log starts at ${firstSlot}`;
    super('RSL_LOG_TRUNCATED', advice === undefined ? problem : `${problem}; ${advice}`);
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
    advice = 'keep the files, and follow "The log is corrupt" in docs/guide/operations.md',
  ) {
    super('RSL_LOG_CORRUPT', `${file}, byte ${offset}: ${problem}; ${advice}`);
    this.file = file;
    this.offset = offset;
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
 * - `other-account`: the replica admits only the account that runs it, and root.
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
  | 'other-account'
  | 'tls';

/** A client's attempt to connect to one address failed. The message starts with the address. */
export class ConnectError extends RslError {
  override readonly name = 'ConnectError';
  readonly address: string;
  readonly reason: ConnectFailureReason;
  constructor(address: string, reason: ConnectFailureReason, text: string, options?: ErrorOptions) {
    super('RSL_CONNECT_FAILED', `${address}: ${text}`, options);
    this.address = address;
    this.reason = reason;
  }
}

/** The option named by `option` is missing, out of range, or in conflict with another. */
export class InvalidOptionError extends RslError {
  override readonly name = 'InvalidOptionError';
  readonly option: string;
  constructor(option: string, message: string, options?: ErrorOptions) {
    super('RSL_INVALID_OPTION', `${option}: ${message}`, options);
    this.option = option;
  }
}

/**
 * Throw this from a command or query handler to fail the call without stopping the replica. The
 * caller gets an ApplicationError with the same fields. The command's changes and effects are
 * undone. This class does not extend RslError.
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

/** Returns the message of an error, or describes any other thrown value. Never throws. */
export function messageOf(cause: unknown): string {
  try {
    const message: unknown = cause instanceof Error ? cause.message : cause;
    return typeof message === 'string' ? message : inspect(message);
  } catch {
    return 'a value that cannot be printed';
  }
}

/** One problem that a schema found in an argument. */
export interface ArgumentIssue {
  readonly message: string;
  /** The keys that lead to the invalid value, as in `['items', 0]`. May be empty. */
  readonly path: readonly (string | number)[];
}

/** A call's schema rejected its argument, or threw. */
export class InvalidArgumentError extends RslError {
  override readonly name = 'InvalidArgumentError';
  /** The first issues: at most 50, with about 4,000 characters in all. Long texts are cut off. */
  readonly issues: readonly ArgumentIssue[];
  constructor(message: string, issues: readonly ArgumentIssue[], options?: ErrorOptions) {
    super('RSL_INVALID_ARGUMENT', message, options);
    this.issues = issues;
  }
}

/** A command's handler threw. `cause` is the exception, if the caller is on the replica. */
export class CommandExceptionError extends RslError {
  override readonly name = 'CommandExceptionError';
  /** The name of the command. */
  readonly command: string;
  readonly slot: number;
  /** If the exception is no longer available, omit `cause`. There may still be `advice`. */
  constructor(
    command: string,
    slot: number,
    thrown: { readonly cause?: unknown; readonly advice?: string | undefined } = {},
  ) {
    const advice = thrown.advice
      ? ` for the line or the package. In your own code, ${thrown.advice}`
      : '';
    const hint = `see the replicas' logs${advice}`;
    const detail = 'cause' in thrown ? messageOf(thrown.cause).slice(0, 500) : hint;
    const message = `the command ${command} threw an exception in slot ${slot}: ${detail}`;
    super('RSL_COMMAND_EXCEPTION', message, thrown);
    this.command = command;
    this.slot = slot;
  }
}

/** A query was not answered. */
export class QueryFailedError extends RslError {
  override readonly name = 'QueryFailedError';
  /** The name of the query, if its handler threw. */
  readonly query: string | undefined;
  constructor(message: string, options?: ErrorOptions & { readonly query?: string }) {
    super('RSL_QUERY_FAILED', message, options);
    this.query = options?.query;
  }
}

/** The state machine failed while executing `slot`, and the replica stopped. */
export class StateMachineFailedError extends RslError {
  override readonly name = 'StateMachineFailedError';
  readonly slot: number;
  constructor(slot: number, cause: unknown) {
    const message =
      `the state machine failed at slot ${slot}: ${messageOf(cause)}. If the cause is local, ` +
      'such as a small stack, remove it and restart this replica. Otherwise this recurs on every ' +
      'restart. A node whose machine has `module` then waits for `rsl skip`. Other replicas need ' +
      `a fix, or a start with skip: [${slot}] (rsl-server: --skip-slot ${slot}); see ` +
      'docs/guide/operations.md';
    super('RSL_STATE_MACHINE_FAILED', message, { cause });
    this.slot = slot;
  }
}

/** The evidence that two replicas have diverged. */
export interface DivergenceFinding {
  /** The first slot known to differ. The cause may be in an earlier slot. */
  readonly slot: number;
  /** The last slot known to be equal. */
  readonly suspectAfter?: number | undefined;
  /** What differs: the decided values, what the slots wrote and returned, or the whole state. */
  readonly subject: 'values' | 'outcomes' | 'state';
  /** Which side disagrees with a quorum. `unknown` if no quorum is known to agree. */
  readonly verdict: 'this-replica' | 'other-replica' | 'unknown';
  /** The IDs of the replicas that differ from this replica. */
  readonly others: readonly number[];
  /** The commands and hooks that ran in the slots that may differ, if they are known. */
  readonly suspects?: string | undefined;
  /** Names the JavaScript runtimes and processors of the replicas, if those differ. */
  readonly runtimeDifference?: string | undefined;
}

/** Follows a sentence that names two different JavaScript runtimes or processors. */
export const runtimeAdvice =
  'Results of `**`, Math.exp, Intl and local times can differ between those; see "Changing the ' +
  'runtime or the processor" in docs/guide/operations.md';

/** Replicas got different results or states from the same slots. */
export class DivergedError extends RslError {
  override readonly name = 'DivergedError';
  /** The first slot known to differ. */
  readonly slot: number;
  /** The last slot known to be equal, or 0. */
  readonly suspectAfter: number;
  /** The IDs of the replicas that differ from this replica. */
  readonly others: readonly number[];
  /** What differs. */
  readonly subject: DivergenceFinding['subject'];
  /** Which side disagrees with a quorum. */
  readonly verdict: DivergenceFinding['verdict'];

  /** Pass `remedy`, advice for the operator, only for a divergence from before the last restart. */
  constructor(found: DivergenceFinding, remedy?: string) {
    const { slot, subject, suspectAfter = 0, verdict, others, suspects, runtimeDifference } = found;
    const ids = `${others.length === 1 ? 'replica' : 'replicas'} ${others.join(', ')}`;
    const problem = {
      'this-replica': 'this replica has diverged from a quorum',
      'other-replica': `${ids} diverged from a quorum`,
      unknown: `this replica and ${ids} have diverged, and no quorum agrees`,
    }[verdict];
    const evidence = {
      values: 'the decided values differ',
      outcomes: 'the writes, results or errors of commands differ',
      state: 'the saved states differ',
    }[subject];
    const isRepairable = verdict === 'this-replica' && subject !== 'values';
    const restart = isRepairable ? 'restart it, and it loads the snapshot of a peer; ' : '';
    const advice = `${restart}see "Divergence" in docs/guide/operations.md`;
    const isExact = suspectAfter === slot - 1 && subject !== 'state';
    const place = `${isExact ? 'in' : 'at or before'} slot ${slot}`;
    const finding = `${evidence} ${place}${describeSuspects(suspects)}`;
    const message =
      remedy === undefined
        ? `${problem}: ${finding}; ${advice}`
        : `this replica had diverged before it restarted: ${finding}; ${remedy}; ${advice}`;
    // No runtime can change a decided value.
    const mayBeRuntime = runtimeDifference !== undefined && subject !== 'values';
    const runtimes = mayBeRuntime ? `. ${runtimeDifference}. ${runtimeAdvice}` : '';
    super('RSL_DIVERGED', message + runtimes);
    this.slot = slot;
    this.suspectAfter = suspectAfter;
    this.others = others;
    this.subject = subject;
    this.verdict = verdict;
  }
}

const describeSuspects = (suspects: string | undefined): string =>
  suspects === undefined ? '' : `, after it ran ${suspects}`;

/** Completes a `DivergedError` from the engine's own thread, which cannot ask what has run. */
export function addSuspects(
  error: RslError,
  describeSlots: (after: number, through: number) => string | undefined,
): RslError {
  const { slot, suspectAfter } = error as Partial<DivergedError>;
  if (error.code !== 'RSL_DIVERGED' || slot === undefined || suspectAfter === undefined)
    return error;
  const suspects = describeSuspects(describeSlots(suspectAfter, slot));
  const insert = (text: string): string => text.replace(/ slot \d+(?=;)/, (one) => one + suspects);
  if (error.stack !== undefined) error.stack = insert(error.stack);
  error.message = insert(error.message);
  return error;
}

/** A `Replica.executed` iterator needs a slot that the replica does not retain. */
export class StreamBehindError extends RslError {
  override readonly name = 'StreamBehindError';
  /** The slot that the stream would have yielded next. */
  readonly slot: Slot;
  /** The oldest slot that this replica still retains for streams. */
  readonly firstSlot: Slot;
  constructor(slot: Slot, firstSlot: Slot, wasSkipped = false) {
    const problem = `the stream is at slot ${slot}, but the oldest retained slot is ${firstSlot}`;
    const cause = wasSkipped
      ? 'this replica has continued from a snapshot or a stored state, as after a restart'
      : 'only the newest slots are kept (streamBytesMax)';
    const advice =
      'Read the current state and `executedThrough`, then stream from the next slot. To miss no ' +
      'slot, read the history from an archive instead (`readHistory`, `rsl backup --follow`)';
    super('RSL_STREAM_BEHIND', `${problem}, because ${cause}. ${advice}`);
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
    super('RSL_SNAPSHOT_CORRUPT', `${file}, byte ${offset}: ${problem}`, options);
    this.file = file;
    this.offset = offset;
  }
}

/** A membership change was rejected and had no effect. */
export class IllegalChangeError extends RslError {
  override readonly name = 'IllegalChangeError';
  /** The violated rule. docs/guide/reconfiguration.md lists the rules. */
  readonly rule: string;
  constructor(rule: string, reason: string) {
    super('RSL_ILLEGAL_CHANGE', `${reason} (rule ${rule})`);
    this.rule = rule;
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
    super('RSL_RETIRED', `${problem}; the members are ${members.join(', ')}`);
    this.configuration = configuration;
    this.members = members;
  }
}

/** RSL_FRAME_INVALID: bytes received from a peer are malformed. */
export const frameError = (message: string, options?: ErrorOptions): RslError =>
  new RslError('RSL_FRAME_INVALID', message, options);

/** RSL_ABORTED: the call's AbortSignal fired. `cause` is the signal's reason. */
export const abortedError = (cause: unknown): RslError =>
  new RslError('RSL_ABORTED', 'aborted by the caller before it took effect', { cause });

/** RSL_LISTEN_FAILED: a transport cannot listen on `address`. */
export function listenError(address: string, cause: unknown): RslError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const isInUse = (cause as { readonly code?: unknown } | undefined)?.code === 'EADDRINUSE';
  const advice = isInUse ? '; stop the process that uses this port, or choose another' : '';
  const message = `cannot listen on ${address}: ${reason}${advice}`;
  return new RslError('RSL_LISTEN_FAILED', message, { cause });
}

/** RSL_SNAPSHOT_GONE: the snapshot was deleted or replaced. */
export function snapshotGoneError(
  snapshot: { readonly slot: number } | { readonly digest: string },
): RslError {
  const name =
    'slot' in snapshot ? `of slot ${snapshot.slot}` : `with digest ${snapshot.digest.slice(0, 64)}`;
  return new RslError('RSL_SNAPSHOT_GONE', `the snapshot ${name} was deleted or replaced`);
}

/** RSL_COMMAND_UNREADABLE: the state machine's codec cannot decode the command. */
export function commandUnreadableError(cause?: unknown): RslError {
  // Truncate the codec's message, which may quote the whole command.
  const detail = cause === undefined ? '' : `: ${messageOf(cause).slice(0, 200)}`;
  const message = `failed to decode a command; use the same codec as the replicas${detail}`;
  return new RslError('RSL_COMMAND_UNREADABLE', message, cause === undefined ? {} : { cause });
}

/** Returns RSL_COMMAND_TOO_LARGE for a command of `bytes`. `limit` names the limit `bytesMax`. */
export function commandTooLargeError(
  bytes: number,
  bytesMax: number,
  limit = 'commandBytesMax',
): RslError {
  const message = `a command of ${bytes} bytes is larger than ${limit}, ${bytesMax} bytes`;
  return new RslError('RSL_COMMAND_TOO_LARGE', message);
}

export function slotNotReachedError(slot: number): RslError {
  const advice = 'increase the timeout or read from another replica';
  return new RslError('RSL_SLOT_NOT_REACHED', `timed out waiting for slot ${slot}; ${advice}`);
}

export function slotSkippedError(slot: number): RslError {
  const message = `the command was not executed because its slot, ${slot}, is in the skip list`;
  return new RslError('RSL_SLOT_SKIPPED', message);
}

export function storeRollbackError(position: number, peerPosition?: number): RslError {
  const from = peerPosition === undefined ? 'a later position' : `position ${peerPosition}`;
  const problem = `the store was rolled back from ${from} to ${position}`;
  const advice = 'restart the replica to rejoin as a non-voter with a new store ID';
  return new RslError('RSL_STORE_ROLLBACK', `${problem}; ${advice}`);
}

export function loadFailedError(slot: number, cause: unknown): RslError {
  const message =
    `the state machine failed to load the snapshot of slot ${slot}: ${messageOf(cause)}. Its ` +
    'state is unknown; fix the cause and restart the replica';
  return new RslError('RSL_LOAD_FAILED', message, { cause });
}

export function engineFailedError(cause: unknown): RslError {
  const message = `the engine thread failed: ${messageOf(cause)}; restart the replica`;
  return new RslError('RSL_ENGINE_FAILED', message, { cause });
}

/** Makes `instanceof` work for errors from another installed or bundled copy of this package. */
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

/** Names each class after its key. `instanceof` relies on these names, which minifiers change. */
export function restoreClassNames(classes: Readonly<Record<string, object>>): void {
  for (const [name, errorClass] of Object.entries(classes))
    Object.defineProperty(errorClass, 'name', { value: name });
}

restoreClassNames({
  CommandExceptionError,
  ConnectError,
  CorruptionError,
  DivergedError,
  IllegalChangeError,
  InvalidArgumentError,
  InvalidOptionError,
  LogTruncatedError,
  OverloadedError,
  QueryFailedError,
  RetiredError,
  SnapshotCorruptError,
  StateMachineFailedError,
  StreamBehindError,
  TransferError,
});
recognizeOtherCopies(RslError, Symbol.for('rsl.RslError'));
recognizeOtherCopies(ApplicationError, Symbol.for('rsl.ApplicationError'));
