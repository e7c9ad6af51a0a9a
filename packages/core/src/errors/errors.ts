import type { Slot } from '../paxos/slot.ts';
import { errorCodes, type Outcome, type RslErrorCode } from './codes.ts';

export { errorCodes, type Outcome, type RslErrorCode };

/**
 * The base of every error of these packages. `code` never changes once released; `outcome` answers
 * the one question that every caller has after a failure. Messages say what to do next.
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

export class NotLeaderError extends RslError {
  override readonly name = 'NotLeaderError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_NOT_LEADER', 'not-executed', message, options);
  }
}

export class OverloadedError extends RslError {
  override readonly name = 'OverloadedError';
  /** The limit that was reached, as in `Limits`. */
  readonly limit: string;
  constructor(limit: string, message: string) {
    super('RSL_OVERLOADED', 'not-executed', message);
    this.limit = limit;
  }
}

export class OutcomeUnknownError extends RslError {
  override readonly name = 'OutcomeUnknownError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_OUTCOME_UNKNOWN', 'unknown', message, options);
  }
}

export class AbortedError extends RslError {
  override readonly name = 'AbortedError';
  constructor(reason: unknown) {
    super('RSL_ABORTED', 'not-executed', 'aborted by the caller before it was proposed', {
      cause: reason,
    });
  }
}

export class SlotNotReachedError extends RslError {
  override readonly name = 'SlotNotReachedError';
  readonly slot: number;
  constructor(slot: number) {
    const why = 'was not executed here before the deadline; wait longer, or read elsewhere';
    super('RSL_SLOT_NOT_REACHED', 'none', `slot ${slot} ${why}`);
    this.slot = slot;
  }
}

export class ClosedError extends RslError {
  override readonly name = 'ClosedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_CLOSED', 'not-executed', message, options);
  }
}

export class CommandTooLargeError extends RslError {
  override readonly name = 'CommandTooLargeError';
  constructor(bytes: number, bytesMax: number) {
    super(
      'RSL_COMMAND_TOO_LARGE',
      'not-executed',
      `a command of ${bytes} bytes is larger than commandBytesMax, ${bytesMax} bytes`,
    );
  }
}

export class BootstrapError extends RslError {
  override readonly name = 'BootstrapError';
  constructor(code: 'RSL_ALREADY_BOOTSTRAPPED' | 'RSL_BOOTSTRAP_INCOMPLETE', message: string) {
    super(code, 'none', message);
  }
}

export class LogTruncatedError extends RslError {
  override readonly name = 'LogTruncatedError';
  readonly firstSlot: number;
  constructor(slot: number, firstSlot: number) {
    super(
      'RSL_LOG_TRUNCATED',
      'none',
      `slot ${slot} is below the first slot that the log keeps, ${firstSlot}`,
    );
    this.firstSlot = firstSlot;
  }
}

export class CorruptionError extends RslError {
  override readonly name = 'CorruptionError';
  readonly file: string;
  /** Byte offset in `file`. */
  readonly offset: number;
  constructor(file: string, offset: number, what: string) {
    super(
      'RSL_LOG_CORRUPT',
      'none',
      `${file}, byte ${offset}: ${what}; keep the file; replace this member or restore the file`,
    );
    this.file = file;
    this.offset = offset;
  }
}

/** Errors of a medium that have nothing to add but their code, message and cause. */
export class StorageError extends RslError {
  override readonly name = 'StorageError';
  constructor(
    code:
      | 'RSL_LOG_UNSYNCED'
      | 'RSL_STORAGE_FAILED'
      | 'RSL_STORAGE_FULL'
      | 'RSL_STORAGE_LOCKED'
      | 'RSL_STORAGE_UNUSABLE'
      | 'RSL_WRONG_STORE',
    message: string,
    options?: ErrorOptions,
  ) {
    super(code, errorCodes[code].outcome, message, options);
  }
}

export class StoreRollbackError extends RslError {
  override readonly name = 'StoreRollbackError';
  constructor(position: number, remembered: number) {
    super(
      'RSL_STORE_ROLLBACK',
      'none',
      `this store is at position ${position}, and was at ${remembered} once: it is an older ` +
        'copy. It has a new store id now; start it again, it takes part without a vote',
    );
  }
}

export class FrameError extends RslError {
  override readonly name = 'FrameError';
  constructor(message: string) {
    super('RSL_FRAME_INVALID', 'none', message);
  }
}

export class PeerRefusedError extends RslError {
  override readonly name = 'PeerRefusedError';
  constructor(message: string) {
    super('RSL_PEER_REFUSED', 'none', message);
  }
}

export class ListenError extends RslError {
  override readonly name = 'ListenError';
  constructor(address: string, cause: unknown) {
    super('RSL_LISTEN_FAILED', 'none', `cannot listen on ${address}: ${String(cause)}`, { cause });
  }
}

export class DeviceUnavailableError extends RslError {
  override readonly name = 'DeviceUnavailableError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_DEVICE_UNAVAILABLE', 'none', message, options);
  }
}

export class InvalidOptionError extends RslError {
  override readonly name = 'InvalidOptionError';
  readonly option: string;
  constructor(option: string, message: string) {
    super('RSL_INVALID_OPTION', 'not-executed', `${option}: ${message}`);
    this.option = option;
  }
}

/**
 * What a command may not do, said by the `execute` of a typed machine. Thrown there it is no fault:
 * it becomes the command's result, on every replica, and `propose` rejects with a
 * CommandFailedError. What the command had changed before stays changed; so check first, then
 * change.
 */
export class ApplicationError extends Error {
  override readonly name = 'ApplicationError';
  /** The application's own, for programs: `insufficient-funds`. */
  readonly code: string;
  /** Plain data, as the machine's codec encodes it. */
  readonly data: unknown;

  constructor(code: string, message: string, data?: unknown) {
    super(message);
    this.code = code;
    this.data = data;
  }
}

/** The command was executed, once and everywhere, and this is its result: an ApplicationError. */
export class CommandFailedError extends RslError {
  override readonly name = 'CommandFailedError';
  /** `code` and `data` of the ApplicationError. */
  readonly applicationCode: string;
  readonly data: unknown;

  constructor(applicationCode: string, message: string, data: unknown) {
    super('RSL_APPLICATION', 'executed', message);
    this.applicationCode = applicationCode;
    this.data = data;
  }
}

export class StateMachineFailedError extends RslError {
  override readonly name = 'StateMachineFailedError';
  readonly slot: number;
  constructor(slot: number, cause: unknown) {
    const what = cause instanceof Error ? cause.message : String(cause);
    super(
      'RSL_STATE_MACHINE_FAILED',
      'unknown',
      `the state machine failed at slot ${slot}: ${what}. It does so again at every start. Mend ` +
        'it; or, if no replica has executed that slot, start every one of them with ' +
        `skip: [${slot}] (rsl-server: --skip-slot ${slot}) as docs/guide/operations.md says`,
      { cause },
    );
    this.slot = slot;
  }
}

/** What the state machine holds now is not known: only another start tells. */
export class LoadFailedError extends RslError {
  override readonly name = 'LoadFailedError';
  /** Of the image that was being loaded. */
  readonly slot: number;
  constructor(slot: number, cause: unknown) {
    const what = cause instanceof Error ? cause.message : String(cause);
    super(
      'RSL_LOAD_FAILED',
      'unknown',
      `the state machine could not load the state after slot ${slot}: ${what}. Its state is not ` +
        'known; mend what the message says, and start the replica again',
      { cause },
    );
    this.slot = slot;
  }
}

export class SlotSkippedError extends RslError {
  override readonly name = 'SlotSkippedError';
  readonly slot: number;
  constructor(slot: number) {
    super(
      'RSL_SLOT_SKIPPED',
      'not-executed',
      `the command is in slot ${slot}, which this replica was told to skip: nobody executes it`,
    );
    this.slot = slot;
  }
}

/** Members have made different states of the same slots (P7). */
export class DivergedError extends RslError {
  override readonly name = 'DivergedError';
  /** After which the states were compared. */
  readonly slot: number;
  /** Replicas that have another state than this one. */
  readonly others: readonly number[];

  constructor(slot: number, verdict: 'here' | 'elsewhere' | 'unknown', others: readonly number[]) {
    const whose = {
      here: 'this replica has another state than a quorum',
      elsewhere: `replicas ${others.join(', ')} have another state than a quorum`,
      unknown: `replicas ${others.join(', ')} have another state than this one`,
    }[verdict];
    super('RSL_DIVERGED', 'unknown', `after slot ${slot} ${whose}`);
    this.slot = slot;
    this.others = others;
  }
}

export class SessionExpiredError extends RslError {
  override readonly name = 'SessionExpiredError';
  constructor(message: string) {
    super('RSL_SESSION_EXPIRED', 'unknown', message);
  }
}

export class ResultGoneError extends RslError {
  override readonly name = 'ResultGoneError';
  constructor(message: string) {
    super('RSL_RESULT_GONE', 'executed', message);
  }
}

export class QueryFailedError extends RslError {
  override readonly name = 'QueryFailedError';
  constructor(message: string, options?: ErrorOptions) {
    super('RSL_QUERY_FAILED', 'none', message, options);
  }
}

export class StreamBehindError extends RslError {
  override readonly name = 'StreamBehindError';
  /** The slot that the stream would have given next. */
  readonly slot: Slot;
  /** The oldest slot that this replica still keeps for streams. */
  readonly firstSlot: Slot;
  constructor(slot: Slot, firstSlot: Slot) {
    super(
      'RSL_STREAM_BEHIND',
      'none',
      `slot ${slot} is not kept any more, the first one is ${firstSlot} (streamBytesMax); read ` +
        'the state and `executedThrough` together, and begin anew after that slot',
    );
    this.slot = slot;
    this.firstSlot = firstSlot;
  }
}

/** Its bytes are not those that were committed, or are no snapshot. */
export class SnapshotCorruptError extends RslError {
  override readonly name = 'SnapshotCorruptError';
  readonly file: string;
  /** Byte offset in `file`. */
  readonly offset: number;
  constructor(file: string, offset: number, what: string) {
    super('RSL_SNAPSHOT_CORRUPT', 'none', `${file}, byte ${offset}: ${what}`);
    this.file = file;
    this.offset = offset;
  }
}

export class SnapshotGoneError extends RslError {
  override readonly name = 'SnapshotGoneError';
  constructor(slot: number) {
    super('RSL_SNAPSHOT_GONE', 'none', `the snapshot of slot ${slot} is not kept any more`);
  }
}

/** A change of the members was refused, and nothing has changed. */
export class IllegalChangeError extends RslError {
  override readonly name = 'IllegalChangeError';
  /** Which rule says so: docs/guide/reconfiguration.md has them all. */
  readonly rule: string;
  constructor(rule: string, why: string) {
    super('RSL_ILLEGAL_CHANGE', 'not-executed', `${why} (rule ${rule})`);
    this.rule = rule;
  }
}

/** Whether the members change is not known yet. */
export class ChangeUnfinishedError extends RslError {
  override readonly name = 'ChangeUnfinishedError';
  constructor(message: string) {
    super('RSL_CHANGE_UNFINISHED', 'unknown', message);
  }
}

/** This replica was removed, and the others have all that it had. */
export class RetiredError extends RslError {
  override readonly name = 'RetiredError';
  /** Number of the configuration that it was told of, and is not in. */
  readonly configuration: number;
  /** Ids of the members that the group has now, as far as this replica knows. */
  readonly members: readonly number[];
  constructor(configuration: number, members: readonly number[]) {
    const left = `this replica is no member since configuration ${configuration}`;
    super('RSL_RETIRED', 'not-executed', `${left}; the members are ${members.join(', ')}`);
    this.configuration = configuration;
    this.members = members;
  }
}
