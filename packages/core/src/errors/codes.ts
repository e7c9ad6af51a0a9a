/** The table of error codes, from which docs/reference/errors.md is generated. */

/**
 * What happened to the command that an error concerns.
 * - `not-executed`: it did not execute and never will, so a retry is safe.
 * - `executed`: it executed exactly once.
 * - `unknown`: it may execute once or not at all. A retry is safe only within a client session.
 * - `none`: the error is not about any particular command.
 */
export type Outcome = 'not-executed' | 'executed' | 'unknown' | 'none';

interface CodeDescription {
  /** The subclass of RslError, if errors with this code have fields of their own. */
  readonly class?: string;
  readonly outcome: Outcome;
  readonly meaning: string;
  readonly action: string;
}

const descriptions = {
  RSL_NOT_LEADER: {
    outcome: 'not-executed',
    meaning: 'The call timed out: there is no leader, or the replica is cut off or too busy.',
    action: 'Retry. If the error persists, check that a majority of members is up and connected.',
  },
  RSL_UNREACHABLE: {
    outcome: 'not-executed',
    meaning: 'A client reached no replica in time, or `fetchNow` could not download a snapshot.',
    action: 'The message says what each address answered. Check the addresses and the replicas.',
  },
  RSL_CLIENT_REFUSED: {
    outcome: 'not-executed',
    meaning: "All of a client's addresses serve another group or protocol, or failed a TLS check.",
    action: 'The message says what each address answered. Correct `group`, `addresses` or `tls`.',
  },
  RSL_AUTH_FAILED: {
    outcome: 'not-executed',
    meaning: 'A client sent a wrong user name or password, or no credentials at all.',
    action: "Correct `auth` or the replicas' `users`, or use a certificate that names a role.",
  },
  RSL_PERMISSION_DENIED: {
    outcome: 'not-executed',
    meaning: "A client's role does not allow the call, or its certificate names no role.",
    action: 'Connect as a user that has the role named in the message.',
  },
  RSL_OVERLOADED: {
    class: 'OverloadedError',
    outcome: 'not-executed',
    meaning:
      'Too many calls wait ahead of this one for its timeout, a bounded queue is full, or a ' +
      'budget of memory is used up.',
    action: 'Retry with backoff and jitter. `limit` names the limit that was reached.',
  },
  RSL_EFFECT_BACKLOG_FULL: {
    outcome: 'not-executed',
    meaning: 'The command recorded a side effect whose backlog was full, and was undone.',
    action:
      'Retry with backoff. See in `rsl status` whether the effects fail or are held, or raise ' +
      "the effect's `concurrencyMax` or `backlogMax`. In an effect's function, use the " +
      '`commands` of its context, which a full backlog admits.',
  },
  RSL_TIMER_BACKLOG_FULL: {
    outcome: 'not-executed',
    meaning: 'The command scheduled a timer while too many were pending, and was undone.',
    action: 'Retry later, or drop timers that have been set aside.',
  },
  RSL_HEAP_FULL: {
    outcome: 'not-executed',
    meaning:
      'A member is running out of heap memory, so only commands that free memory are accepted.',
    action:
      'Send commands that the machine lists in `freesMemory`, or restart the member that the ' +
      'message names with a larger heap. Other commands are then accepted again.',
  },
  RSL_OUTCOME_UNKNOWN: {
    outcome: 'unknown',
    meaning: 'The call timed out, or the replica closed, after the command was proposed.',
    action: 'Read the state to check whether the command took effect before you retry it.',
  },
  RSL_ABORTED: {
    outcome: 'not-executed',
    meaning: 'The call was canceled through its AbortSignal before the command was sent.',
    action: 'No action is needed.',
  },
  RSL_CLOSED: {
    outcome: 'not-executed',
    meaning: 'The replica was closed or stopped before it could handle the call.',
    action: 'Find the cause in the `stopped` event or `status().reason`, then restart the replica.',
  },
  RSL_SESSION_EXPIRED: {
    outcome: 'unknown',
    meaning:
      'The session has ended or never existed, so this attempt did not execute the command. If ' +
      'the command was sent before, that earlier attempt may have executed.',
    action: 'Open a new session, and read the state to check whether the last commands executed.',
  },
  RSL_RESULT_GONE: {
    outcome: 'executed',
    meaning:
      'The command already executed in this session, but its result is unavailable: it was ' +
      'acknowledged by the client, is no longer retained, or is too large.',
    action: 'Do not retry the command. Read the state to see its effect.',
  },
  RSL_QUERY_FAILED: {
    class: 'QueryFailedError',
    outcome: 'none',
    meaning: 'The state machine does not support queries, or failed to answer this one.',
    action: "See the message. If the query threw, the replica's log has the stack.",
  },
  RSL_TIME_LIMIT: {
    outcome: 'not-executed',
    meaning: 'A query, a watch or a schema ran for longer than `queryTimeoutMs`.',
    action:
      'Do not retry the same call. Look for an endless loop, or a regular expression that ' +
      'backtracks. If the call just has much to do, split it, or raise the limit on every node.',
  },
  RSL_SLOT_NOT_REACHED: {
    outcome: 'none',
    meaning: 'An `atLeast` read timed out before the replica had executed the requested slot.',
    action:
      'Increase the timeout or read from another replica. If the error persists, compare ' +
      '`executedThrough` across the replicas to see whether this one is lagging.',
  },
  RSL_COMMAND_TOO_LARGE: {
    outcome: 'not-executed',
    meaning: 'A call is larger than `commandBytesMax`.',
    action: 'Split the command, or raise the limit on every replica before you send it again.',
  },
  RSL_COMMAND_UNREADABLE: {
    outcome: 'not-executed',
    meaning: "The state machine's codec cannot decode the command.",
    action: 'Use the same codec as the replicas, and only values that the codec supports.',
  },
  RSL_INVALID_ARGUMENT: {
    class: 'InvalidArgumentError',
    outcome: 'not-executed',
    meaning: "The call's schema rejected its argument, threw, or returned a promise.",
    action: 'Correct the parts of the argument that `issues` lists.',
  },
  RSL_UNSUPPORTED_VALUE: {
    outcome: 'not-executed',
    meaning:
      'A value in the state, in an argument or in a query result is not plain data. A command ' +
      'that stores such a value, or reads, changes or returns too much, is undone.',
    action:
      'Replace the value that the message names, or split the command; see docs/guide/machines.md.',
  },
  RSL_INVALID_MACHINE: {
    outcome: 'none',
    meaning:
      "The state machine's code broke a rule. For example, its module cannot be copied, a " +
      'command read `process.env` or returned a promise, or a query tried to change the state. ' +
      'This is often the `cause` of another error.',
    action: 'Change the code that the message names; see docs/guide/machines.md.',
  },
  RSL_SIMULATION_FAILED: {
    outcome: 'none',
    meaning:
      '`simulateMachine` found a bug. The error is a `SimulationFailedError` from ' +
      '`@rsl/simulator`, with the fields `kind` and `seed`.',
    action: 'Replay the seed that the message names; see docs/guide/testing.md.',
  },
  RSL_COMMAND_EXCEPTION: {
    class: 'CommandExceptionError',
    outcome: 'executed',
    meaning:
      'The handler of a command threw an exception other than ApplicationError. Its changes to ' +
      'the state and its effects were undone, on every replica.',
    action: 'Correct the argument, or fix the handler and deploy it.',
  },
  RSL_GROUP_EXISTS: {
    outcome: 'none',
    meaning:
      'The group was not created, because the replica restarted with an existing group, or ' +
      'because the group exists with different members, or one member has agreed to those.',
    action:
      'Create a group only once, not at every start. Compare your member list with ' +
      '`status().members`. Never delete the log of a replica that has a group. If an attempt ' +
      'failed halfway, and all members are running but none has a group, stop them, and start ' +
      'over with new data directories. If the old ones were restored or recovered, first ' +
      'restore the same backup or recovered snapshot into each new one.',
  },
  RSL_CREATION_INCOMPLETE: {
    outcome: 'none',
    meaning: 'Group creation timed out before it reached every member.',
    action: 'Start the missing members, then try again with the same member list.',
  },
  RSL_ILLEGAL_CHANGE: {
    class: 'IllegalChangeError',
    outcome: 'not-executed',
    meaning: 'A membership change was rejected and had no effect. `rule` names the violated rule.',
    action: 'Fix the problem described in the message, then retry.',
  },
  RSL_CHANGE_UNFINISHED: {
    outcome: 'unknown',
    meaning: 'A membership change timed out. It may still take effect, or may already have.',
    action:
      'Check the current members. If they are unchanged, make sure that the members named in the ' +
      'message are up and connected, then retry.',
  },
  RSL_RETIRED: {
    class: 'RetiredError',
    outcome: 'not-executed',
    meaning: 'This replica was removed from its group, and no other member needs its data.',
    action:
      "Use one of the members listed in the message. This replica's data can be deleted. On a " +
      'host, use `deleteGroup`, because other groups share the directory.',
  },
  RSL_LOG_TRUNCATED: {
    class: 'LogTruncatedError',
    outcome: 'none',
    meaning: 'The requested slot has been removed from the log by compaction.',
    action:
      'Use a snapshot that covers that slot. A replica with a truncated log needs the snapshots ' +
      'option, even if its state machine keeps its state on disk.',
  },
  RSL_LOG_CORRUPT: {
    class: 'CorruptionError',
    outcome: 'none',
    meaning: 'Durable log data failed its checksum. This is damage, not an interrupted write.',
    action:
      'Keep the files, and do not put older copies in their place. Replace this member only if ' +
      'a majority of the voters runs without it. Otherwise follow "The log is corrupt" in ' +
      'docs/guide/operations.md.',
  },
  RSL_LOG_UNSYNCED: {
    outcome: 'none',
    meaning:
      'The machine went down before the log was synced, or its persistent memory had an unsafe ' +
      'shutdown, so the replica may have lost promises and votes.',
    action:
      'Keep the data directory. If a majority of the voters runs without this replica, start it ' +
      'with a new one, and `renew` it. Otherwise use `rsl recover`; see docs/guide/backup.md.',
  },
  RSL_SNAPSHOT_CORRUPT: {
    class: 'SnapshotCorruptError',
    outcome: 'none',
    meaning: 'A snapshot, or a copy of one, is corrupt and will not be loaded.',
    action: 'Check the disk. The replica uses an older snapshot, or fetches one from a peer.',
  },
  RSL_SNAPSHOT_GONE: {
    outcome: 'none',
    meaning: 'The snapshot was deleted, or replaced by another snapshot of the same slot.',
    action: 'List the snapshots again and open one of those.',
  },
  RSL_DIVERGED: {
    class: 'DivergedError',
    outcome: 'not-executed',
    meaning:
      'Replicas got different results or states from the same slots. Either the state machine ' +
      'is not deterministic or hardware is faulty. A replica that disagrees with a quorum ' +
      'sets its snapshots aside and stops. If no quorum agrees, the replicas that disagree ' +
      'reject reads and new commands with this error.',
    action:
      'Restart a replica that has stopped, which repairs it. Find the cause in the commands that ' +
      'the message names; see "Divergence" in docs/guide/operations.md.',
  },
  RSL_REPLAY_MISMATCH: {
    class: 'ReplayMismatchError',
    outcome: 'none',
    meaning:
      'The replica did not start, because its code gives other results or writes for its ' +
      'log than the slots gave originally. The code is not deterministic, or depends on a ' +
      'package, runtime or processor that has changed. The data is intact.',
    action:
      'Restart no other member. Start with the previous packages and runtime again, and follow ' +
      'the guide that the message names, which also covers code that cannot reproduce its log.',
  },
  RSL_UPGRADE_FAILED: {
    outcome: 'not-executed',
    meaning:
      'The group cannot run, because its first release has failed, as when a migration threw on ' +
      'a restored backup. The data is intact.',
    action: 'Correct what the message names, and restart the members.',
  },
  RSL_RELEASE_MISSING: {
    outcome: 'not-executed',
    meaning:
      'The member has no copy of a release that its group has run, so it neither leads nor ' +
      'serves. Clients try another member.',
    action: "Finish the deploy, or start the member with the group's release.",
  },
  RSL_INCOMPATIBLE: {
    outcome: 'none',
    meaning:
      'The replica stopped or did not start, because it is too old for its group or its data, ' +
      'has a limit set too low, lacks an option that the group uses, or cannot load an earlier ' +
      'release that it needs. Its data is intact. The offline tools also report this error for ' +
      'data in a newer format, or in one from before commit 0fd7b2993.',
    action: 'Change the RSL version, code or option that the message names, and start again.',
  },
  RSL_TRANSFER_FAILED: {
    class: 'TransferError',
    outcome: 'none',
    meaning: '`transferLeadership` or `campaign` did not make the target the leader.',
    action: '`reason` and the message say why. After a `timeout`, check which member leads.',
  },
  RSL_CLOCKS_DISAGREE: {
    outcome: 'not-executed',
    meaning: '`resetTime` was refused, because no quorum of members agrees on the time.',
    action: "Correct the members' clocks, wait for the `clocks-disagree` alarm to end, and retry.",
  },
  RSL_VERSION_NOT_ACTIVE: {
    outcome: 'not-executed',
    meaning:
      "The group's release lacks the command or query, or its schema would drop a key that the " +
      "member's own release accepts. With a byte-level machine, the command " +
      'needs an application version that some voter lacks, or that `groupVersionMax` holds back.',
    action: 'Finish the deploy, then retry. `status().members` shows what each member runs.',
  },
  RSL_STORAGE_FAILED: {
    outcome: 'unknown',
    meaning:
      "A write or fsync failed, or the state machine's own store did. The replica stops, because " +
      'the state on disk is unknown.',
    action: 'Repair the disk and restart the replica. Recovery determines what was written.',
  },
  RSL_STORAGE_FULL: {
    outcome: 'not-executed',
    meaning: 'The log or the snapshot store is out of space. The failed write stored nothing.',
    action:
      'Retry later: a snapshot may be about to truncate the log. If the error lasts, free or add ' +
      'disk space, or add the snapshots option. Replicas resume by themselves.',
  },
  RSL_STORAGE_LOCKED: {
    outcome: 'none',
    meaning: 'Another process is using the directory.',
    action: 'Stop that process. If it runs a different replica, give each its own directory.',
  },
  RSL_STORAGE_STALLED: {
    outcome: 'unknown',
    meaning:
      'A write to the disk has not returned for `timings.diskStallMsMax`. The replica stops. Its ' +
      'directory stays locked until the write returns or the process ends.',
    action: 'Check the disk and the kernel log, then restart the process.',
  },
  RSL_STORAGE_UNUSABLE: {
    outcome: 'none',
    meaning: 'The directory cannot be created, read or written.',
    action: 'Check its path, owner and permissions, and that the file system is not read-only.',
  },
  RSL_WRONG_STATE: {
    outcome: 'none',
    meaning:
      'The state that the state machine keeps on disk (see its `open` function) does not match ' +
      'the log, and no snapshot can replace it. It may be left over from another group, or from ' +
      'an earlier group of the same name. Offline tools report this error for any stored state.',
    action:
      'Check that the data directory is the right one, and then do what the message says. Keep ' +
      "the state machine's files, which may be the last copy of their data.",
  },
  RSL_WRONG_STORE: {
    outcome: 'none',
    meaning:
      'The data directory belongs to another group or replica, ' +
      'or is left over from a group that disaster recovery has replaced with a new one. ' +
      'This error also occurs if the log was swapped for another log.',
    action: 'Start each replica with its own directory and its current log, never with a copy.',
  },
  RSL_STORE_ROLLBACK: {
    outcome: 'none',
    meaning:
      "The replica's data was replaced by an older copy: its peers have seen a later version. " +
      'Because it may have lost promises and votes, it no longer counts as a voter.',
    action:
      'Restart the replica, which rejoins as a non-voter. Then make it a voter again with a ' +
      'membership change that lists it under `renew`. That needs a majority of the voters ' +
      'without this replica. If there is none, see docs/guide/backup.md.',
  },
  RSL_STATE_MACHINE_FAILED: {
    class: 'StateMachineFailedError',
    outcome: 'unknown',
    meaning:
      'A handler overflowed the stack, or a byte-level state machine threw or returned the wrong ' +
      'number of results. The replica stops.',
    action:
      'The slot fails again on every restart, unless it only needs more stack. Follow "A slot ' +
      'stops every member" in docs/guide/operations.md.',
  },
  RSL_LOAD_FAILED: {
    outcome: 'unknown',
    meaning:
      "The state machine's `load` or `open` threw, or a snapshot could not be read fully. The " +
      'replica stops, because its state is unknown. A restore reports this error for a backup ' +
      'that cannot be loaded, and writes nothing.',
    action: "Fix the problem in the error's `cause`, then restart the replica to load again.",
  },
  RSL_ENGINE_FAILED: {
    outcome: 'unknown',
    meaning: "The worker thread of `isolation: 'thread'` exited unexpectedly. The replica stops.",
    action: "Check the error's `cause`, then restart the replica.",
  },
  RSL_SLOT_SKIPPED: {
    outcome: 'not-executed',
    meaning: 'An operator skipped the slot of this call, or of an earlier call like it.',
    action: 'Retry the call. If its command stays blocked, deploy a fix or run `rsl unblock`.',
  },
  RSL_STREAM_BEHIND: {
    class: 'StreamBehindError',
    outcome: 'none',
    meaning: 'A `Replica.executed` stream needs a slot before a snapshot or `streamBytesMax`.',
    action: 'Reread the state and stream from its `executedThrough` + 1, or use `readHistory`.',
  },
  RSL_FRAME_INVALID: {
    outcome: 'none',
    meaning: 'A peer sent a frame (message) that is malformed or has an unsupported version.',
    action: 'Check for a wrong address or version. The replica closes the connection.',
  },
  RSL_PEER_REFUSED: {
    outcome: 'none',
    meaning: 'A connection was refused: wrong group or version, or a wrong or duplicate ID.',
    action: 'Compare the group names, addresses and replica IDs on both sides.',
  },
  RSL_CONNECT_FAILED: {
    class: 'ConnectError',
    outcome: 'none',
    meaning: 'A client could not connect to one address. `reason` says why.',
    action: 'Check the address, and that a replica serves clients there.',
  },
  RSL_LISTEN_FAILED: {
    outcome: 'none',
    meaning: 'The transport cannot listen on the address.',
    action: 'Check that the address belongs to this machine and is not already in use.',
  },
  RSL_DEVICE_UNAVAILABLE: {
    outcome: 'none',
    meaning: 'A required device or native addon is not available.',
    action: 'Install the component named in the message.',
  },
  RSL_UNSUPPORTED_ENVIRONMENT: {
    outcome: 'none',
    meaning:
      'The version of Node is not supported, its permission model forbids something that the ' +
      'library needs, esbuild cannot run, a bundler has separated the library from the files ' +
      'that its worker threads load, or fake timers have replaced a function that it needs.',
    action: 'Change what the message names; see docs/reference/runtimes.md.',
  },
  RSL_DUPLICATE_CORE: {
    outcome: 'none',
    meaning: 'An object passed between two installed copies of `@rsl/core` or `@rsl/machine`.',
    action: 'Upgrade the packages that need the older copy (see the message); run `npm dedupe`.',
  },
  RSL_INVALID_OPTION: {
    class: 'InvalidOptionError',
    outcome: 'not-executed',
    meaning: 'An option is missing, out of range, or in conflict with another option.',
    action: 'Correct the option named in the message.',
  },
  RSL_INTERNAL: {
    outcome: 'unknown',
    meaning: 'An unexpected exception, which indicates a bug in this library. The replica stops.',
    action: "Report the bug, including the error's `cause`, and restart the replica.",
  },
  RSL_CONTRACT_VIOLATION: {
    outcome: 'unknown',
    meaning: 'An internal assertion failed (development build only): a bug in this library.',
    action: 'Report the bug, including the error message.',
  },
} satisfies Record<string, CodeDescription>;

/** An error code. Codes never change once published; docs/reference/errors.md describes each. */
export type RslErrorCode = keyof typeof descriptions;

/** For each error code: its outcome, what it means and what to do about it. */
export const errorCodes: Readonly<Record<RslErrorCode, CodeDescription>> = descriptions;
