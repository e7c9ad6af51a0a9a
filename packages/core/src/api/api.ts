/** The public interface of a replica: its methods, their options, and its events. */
import type { CallOptions, ProposeOptions, ReadLevel, ResultListener } from './call-types.ts';
import type { ElectionControls } from './election-api.ts';
import type { RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { CommandCodec, ExecutedHook } from '../ports/state-machine.ts';
import type { PeerAddress } from '../ports/transport.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { GroupHealth, StopVerdict } from './health.ts';
import type { ReplicaInternals } from './replica-internals.ts';
import type { RelayLoad, RelayOptions, SessionCommandRange, SessionLookup } from './relay-types.ts';
import type { PeerReport, ReplicaStatus } from './replica-status.ts';
import type { SkipProgress, SkipSlotOptions } from './skips.ts';
import type { TypedEmitter } from './typed-emitter.ts';
import type { ReplicaHistograms, ReplicaMetrics } from './replica-metrics.ts';

export type { CallOptions, ProposeOptions, ReadLevel, ResultListener };

/** Options for closing a replica. */
export interface CloseOptions {
  /** Whether a leader transfers leadership first (the default). If false, it stops at once. */
  readonly transfer?: boolean;
}

/**
 * One term as leader. Another replica may become leader before this one finds out, so protect any
 * action that requires mutual exclusion with `fencingToken`.
 */
export interface Leadership {
  readonly ballot: Ballot;
  /**
   * 34 hexadecimal digits. Compared as strings, a later leadership always has a greater token, also
   * in a group that is restored from this group's backup. Attach it to every request to an external
   * system; that system should record the greatest token it has seen and reject smaller ones.
   */
  readonly fencingToken: string;
  /**
   * Aborts when this replica steps down, is about to campaign again, or stops. It aborts before the
   * `following` or `stopped` event, and may already be aborted when `leading` is delivered. As with
   * any AbortSignal, an error thrown by a listener becomes an uncaught exception. With
   * `isolation: 'thread'`, the signal may abort late if the calling thread is busy.
   */
  readonly signal: AbortSignal;
}

/**
 * Maps each event to its arguments. Listeners run asynchronously, in the order of the events. Each
 * `leading` is followed by at most one `recovered` with the same ballot and then, unless the
 * replica stops, by `following`.
 *
 * An `error` or `stopped` listener that throws or rejects causes an uncaught exception. Failures of
 * other listeners are only logged.
 */
export interface ReplicaEvents {
  /** This replica became leader. It may not have executed all earlier slots yet. */
  leading: [leadership: Leadership];
  /** The leader has executed every slot that earlier leaders may have decided. */
  recovered: [leadership: Leadership];
  /**
   * This replica is not the leader. `leader` is undefined if no leader is known. `cookie` is that
   * leader's `leaderCookie`, and the event is emitted again whenever the cookie changes.
   */
  following: [
    event: { readonly leader: ReplicaId | undefined; readonly cookie?: string | undefined },
  ];
  /** The group was created, or this replica learned of a configuration. */
  configuration: [event: { readonly membership: Membership }];
  peer: [event: { readonly id: ReplicaId; readonly up: boolean }];
  /**
   * The replica failed, and `stopped` follows. If neither event has a listener, the error becomes
   * an uncaught exception once the replica has closed, which ends the process. Removal from the
   * group (RSL_RETIRED) is not a failure: it is logged, and reported only by `stopped`.
   */
  error: [error: RslError];
  /**
   * The replica stopped; `error` is undefined after `close`. This is always the last event and is
   * emitted once. Listeners added afterwards receive it too.
   */
  stopped: [event: { readonly error: RslError | undefined }];
}

/** A client session. Each command executes at most once, however often it is resent. */
export interface Session<C = Uint8Array, R = Uint8Array> {
  /** Unique within the group and never reused. */
  readonly id: SessionId;
  /**
   * Aborts when the session is closed or expires, or its replica stops. The state machine's
   * `sessionEnded` hook may run some time before this signal aborts.
   */
  readonly ended: AbortSignal;
  /**
   * Like `Replica.propose`, but the state machine also receives the session ID. Rejects with
   * RSL_SESSION_EXPIRED after the session ends, or RSL_OVERLOADED beyond 4,096 pending commands.
   */
  propose(command: C, options?: ProposeOptions): Promise<R>;
  /** Like `Replica.proposeMany`, within this session. */
  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void;
  /** Ends the session on every replica, and resolves once it has ended on this one. Idempotent. */
  close(options?: CallOptions): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** Options for `openSession`. `timeoutMs` and `signal` apply only to opening the session. */
export interface SessionOptions extends CallOptions {
  /**
   * The session expires after this long without a command or keep-alive: 1 s to 24 h, default 30 s.
   * The replica sends keep-alives automatically. Time without a working leader does not count.
   */
  readonly ttlMs?: number;
}

/** Commands in one buffer: command `i` is `bytes.subarray(offsets[i], offsets[i + 1])`. */
export interface PackedCommands {
  readonly bytes: Uint8Array;
  readonly offsets: Uint32Array;
}

/** The commands of one call, either in separate buffers or packed into one. */
export type CommandList = readonly Uint8Array[] | PackedCommands;

/**
 * For gateways that serve remote clients, each with its own session. Such a client may resend a
 * command through any replica, and the command still executes only once. A command fails with
 * RSL_SESSION_EXPIRED if its session has ended, or with RSL_RESULT_GONE if the client resends it
 * after acknowledging its result.
 */
export interface SessionRelay {
  /**
   * Opens a session that expires after `ttlMs` (1,000 to 86,400,000) without use. `owner`, 1 to 64
   * visible ASCII characters, is replicated with the session and returned by `lookUp`.
   */
  open(ttlMs: number, options?: CallOptions & { readonly owner?: string }): Promise<SessionId>;
  /**
   * Looks up a session in this replica's state. Session IDs are easy to guess, so check the owner
   * before letting a client use a session.
   */
  lookUp(session: SessionId): SessionLookup;
  /**
   * Like `Replica.proposeMany`, but takes ownership of the bytes, and validates each command with
   * the codec.
   *
   * Throws only if `range` or `timeoutMs` is invalid. `results` receives all other errors, possibly
   * before this method returns. A rejected command does not affect the other commands. The outcome
   * `not-executed` applies only to this attempt: another copy of a resent command may execute.
   */
  propose(
    range: SessionCommandRange,
    commands: CommandList,
    results: ResultListener,
    options?: RelayOptions,
  ): void;
  /** The size up to which a client should fill multicalls. 0 if it should send none. */
  readonly multicallBytesMax: number;
  /** The codec's `countCalls`, if it has one. */
  readonly countCalls?: CommandCodec<unknown, unknown>['countCalls'];
  /** What a client needs in order to pace its calls. */
  readonly load: RelayLoad;
  /** Resets the session's expiry timer. For `acknowledged`, see `SessionCommandRange`. */
  keepAlive(session: SessionId, acknowledged: number, options?: CallOptions): Promise<void>;
  /** Ends the session on every replica. Rejects with RSL_SESSION_EXPIRED if it already ended. */
  close(session: SessionId, options?: CallOptions): Promise<void>;
}

/** The commands that were executed in one slot. They are identical on every replica. */
export interface ExecutedSlot<C = Uint8Array> {
  readonly slot: Slot;
  /** Replicated time in Unix milliseconds. Only `resetTime` makes it decrease. */
  readonly timeMs: number;
  /**
   * The commands in execution order; a resent command appears only where it was executed. May be
   * empty, for example if the slot only advanced time or is listed in `skip`. If the commands are
   * raw bytes, they can be kept but not modified. With a machine from `defineMachine`, the runs of
   * timers come first, with `isTimer`, and a call that has failed has the code of its `error`.
   */
  readonly commands: readonly C[];
  /** The other handlers of such a machine that have run in the slot, if any. */
  readonly hooks?: readonly ExecutedHook[];
}

/** Options for `Replica.executed`. */
export interface ExecutedStreamOptions {
  /** The first slot to yield, 1 to 2^53 − 1. Defaults to the next slot this replica executes. */
  readonly from?: Slot;
  /** Ends the stream with RSL_ABORTED. */
  readonly signal?: AbortSignal;
}

/** A running replica. Call its methods only from the thread that started it. */
export interface Replica<C = Uint8Array, R = Uint8Array>
  extends TypedEmitter<ReplicaEvents>,
    ElectionControls {
  readonly id: ReplicaId;
  /** For the other `@rsl` packages only. An object that wraps a replica must pass it on. */
  readonly internals: ReplicaInternals;
  /** The limits in effect, including defaults. */
  readonly limits: Limits;
  /**
   * Executes a command once on every replica and resolves with its result. Works on any replica:
   * the command is forwarded to the leader, and resent to the next leader if it is known not to
   * have executed. Rejects with an RslError whose `outcome` indicates whether the command may still
   * execute. Commands execute in the order proposed, unless the leader changes in between.
   * If the command's handler throws an ApplicationError, the call rejects with a copy of it.
   */
  propose(command: C, options?: ProposeOptions): Promise<R>;
  /**
   * Proposes encoded commands without a promise for each. If it throws, no command is sent. Unlike
   * `propose`, it does not copy the commands, so leave each unchanged until it has its result.
   */
  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void;
  /** Opens a session, which lasts until it is closed or this replica stops. */
  openSession(options?: SessionOptions): Promise<Session<C, R>>;
  /** Manages sessions on behalf of remote clients. */
  readonly relay: SessionRelay;
  /**
   * Waits until the local state is safe to read at `level`, and resolves with the slot that the
   * state reflects. Rejects with RSL_NOT_LEADER or RSL_SLOT_NOT_REACHED on timeout, or with
   * RSL_OVERLOADED if too many reads are pending (`pendingReadsMax`).
   */
  barrier(level: ReadLevel, options?: CallOptions): Promise<Slot>;
  /**
   * Call right after reading the state, and await the result before you reveal what you have read.
   * Returns undefined if there is nothing to wait for, as while all voters have the same runtime.
   * Otherwise resolves once a quorum has recorded the same outcomes for the slots executed so far.
   * Rejects like `barrier`. The results of commands wait in the same way by themselves.
   */
  confirm(options?: CallOptions): Promise<void> | undefined;
  /**
   * The last slot that the state machine has executed. To learn which slot a read reflects, read
   * the state and this property without an `await` in between.
   */
  readonly executedThrough: Slot;
  /**
   * Streams every executed slot once and in order, including slots without commands and slots
   * replayed at startup. A consumer can resume on any replica by passing `from`. A slow consumer
   * does not slow the replica, which buffers only the newest `streamBytesMax` bytes of slots.
   *
   * The stream ends on `close`. It fails with RSL_STREAM_BEHIND if its next slot is not buffered,
   * RSL_CLOSED if the replica fails, or RSL_OVERLOADED if `pendingCallsMax` streams are waiting. It
   * omits undecodable commands. Throws RSL_INVALID_OPTION if the codec has no `decodeCommand`.
   */
  executed(options?: ExecutedStreamOptions): AsyncIterable<ExecutedSlot<C>>;
  /**
   * Creates the group. Call it once in the life of a group, on one of `members`, and never as part
   * of a normal start: a replica cannot tell a lost log from a new one, so it would create a second
   * group if its peers were out of reach. A replica that is not among `members` never creates the
   * group, but waits to learn of it.
   *
   * Waits until all `members` are up and have agreed on the configuration, and resolves with
   * `created` once a quorum has stored it durably. Rejects with RSL_CREATION_INCOMPLETE on
   * timeout, after which the call may be repeated, and with RSL_INVALID_OPTION if `members` omits
   * a replica of the `peers` option.
   *
   * If the group exists, nothing changes. The call rejects with RSL_GROUP_EXISTS if this
   * replica was already in the group when it started, or if the group still has its first
   * configuration and `members` contradicts it. Otherwise it resolves with `already-exists`,
   * which also waits until a quorum has stored the group. The exception is a replica that a member
   * refuses to admit, as after the loss of its data: it resolves on that one member's word.
   */
  createGroup(
    members: readonly PeerAddress[],
    options?: CallOptions,
  ): Promise<'created' | 'already-exists'>;
  /**
   * Sets replicated time back to the time a quorum agrees on. Use it after a majority of clocks
   * ran ahead, and correct the clocks first. The state machine's `timeReset` runs on every replica,
   * and the call resolves once it has run locally. Rejects with RSL_CLOCKS_DISAGREE, or with the
   * errors of `propose`.
   */
  resetTime(options?: CallOptions): Promise<void>;
  /**
   * Asks this replica to skip `slot`: to drop all of its commands, because one of them stops every
   * member. The skip takes effect once every member has been asked, and has proved that it never
   * finished the slot. Repeat the call on all members until they report `isAgreed`, as `rsl skip`
   * does, because a replica holds the slot back for only 10 s after a call.
   *
   * Skipped commands fail with RSL_SLOT_SKIPPED. Rejects with RSL_INVALID_OPTION if a member has
   * finished the slot, or if the slot is in no member's log.
   */
  skipSlot(slot: Slot, options?: SkipSlotOptions): Promise<SkipProgress>;
  /**
   * Resolves with the commands that this replica's log has for `slot`, or with undefined if it has
   * none. The slot may be undecided, and may hold repetitions. Needs `codec.decodeCommand`.
   */
  readSlot(slot: Slot): Promise<ExecutedSlot<C> | undefined>;
  /**
   * Makes the voter `to` the leader, and resolves with its ID once it leads. Without `to`, the
   * leader picks another voter. Works on any member, and changes nothing if `to` already leads.
   * Commands wait during the handover and then run on the new leader. If the target does not take
   * over within an election timeout, the old leader resumes.
   *
   * Rejects with RSL_TRANSFER_FAILED, whose `reason` says why. After a timeout or an abort, the
   * transfer may still happen. See docs/guide/leadership.md.
   */
  transferLeadership(to?: ReplicaId, options?: CallOptions): Promise<ReplicaId>;
  /**
   * Resolves once this replica leads. Asks the leader to hand over or, if there is none, starts an
   * election without waiting for a timeout. Keeps trying while this replica is behind or cut off,
   * without disturbing the group. Rejects like `transferLeadership`.
   */
  campaign(options?: CallOptions): Promise<void>;
  /**
   * Replaces this replica's `leaderCookie`; undefined or an empty string removes it. If this
   * replica leads, the members see the change with the next heartbeat. The cookie is neither stored
   * nor replicated. Throws RSL_INVALID_OPTION beyond 1,024 bytes of UTF-8.
   */
  setLeaderCookie(cookie: string | undefined): void;
  /**
   * Sets an application-defined number, such as this member's load, which the leader shows in this
   * member's `progress`. A voter sends it with every vote and heartbeat reply, and an observer
   * sends it every 500 ms. It is 0 after each start. Throws RSL_INVALID_OPTION unless `payload`
   * is an integer from 0 to 2^64 − 1.
   */
  setVotePayload(payload: bigint | number): void;
  /**
   * Resolves with the last report of each other member, even one that is now down, and of each
   * connected replica that is joining. Sends no message. Rejects with RSL_CLOSED if this replica
   * has stopped.
   */
  peerReports(): Promise<readonly PeerReport[]>;
  /**
   * Has every member probe its disk and its links, and resolves with the health that this new
   * evidence shows. Takes a few round trips if all connected members are in order. Otherwise takes
   * 2 s, or two vote timeouts up to 20 s. Rejects with RSL_CLOSED if this replica has stopped.
   */
  checkHealth(): Promise<GroupHealth>;
  /**
   * Says whether the group stays writable if member `id`, by default this replica, is stopped now.
   * Uses `checkHealth`. The answer reserves nothing, so stop one member at a time, and ask again.
   * The answer is no for an ID that is not a member.
   */
  canStop(id?: ReplicaId): Promise<StopVerdict>;
  /** Returns the current status. Also works after the replica has stopped. */
  status(): ReplicaStatus;
  /** Returns the measurements since the start, or since the last call with `reset`. */
  metrics(options?: { readonly reset?: boolean }): ReplicaMetrics;
  /** Returns bucket counts that are never reset, for monitoring systems such as Prometheus. */
  histograms(): ReplicaHistograms;
  /**
   * Aborts when the replica stops, with its error or RSL_CLOSED as the reason. Use it to release
   * resources. To keep a failure from becoming an uncaught exception, you still need an `error` or
   * `stopped` listener.
   */
  readonly ended: AbortSignal;
  /**
   * Closes the replica, and rejects new calls at once. A leader first transfers leadership, which
   * takes a few round trips. It waits up to two election timeouts or one second, whichever is
   * less, and up to 10 s if slow links or disks have made the timeouts grow. A follower waits up to
   * two heartbeat intervals for its last votes to be decided. The replica then fails pending calls,
   * and closes the log and transport. Idempotent, but a call with `transfer: false` stops waiting.
   *
   * If the disk hangs, closes the transport and rejects with RSL_STORAGE_STALLED once a write to
   * the log has made no progress for `timings.diskStallMsMax`. Other slow work, such as a save, has
   * no time limit. If the replica has already failed with that error, resolves within 2 s instead.
   * Until the write returns, the directory stays locked, and any exit of the process becomes a
   * SIGKILL, because Node would wait for the stuck thread forever.
   */
  close(options?: CloseOptions): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
