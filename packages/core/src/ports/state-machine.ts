/** The interfaces that users implement: the state machine and the encoding of its commands. */
import type { Alarm } from './alarm.ts';
import type { ReleaseId } from '../codec/group-settings.ts';
import type { OverloadedError, RslError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { Role } from './client-transport.ts';
import type { Heap } from './heap.ts';
import type { Logger } from './logger.ts';
import type { SlotWatchdog } from './slot-watchdog.ts';

/** Describes the slot that is being executed. Only `live` differs between replicas. */
export interface SlotContext {
  readonly slot: Slot;
  /** Replicated time in Unix milliseconds. Only `Replica.resetTime` can make it decrease. */
  readonly timeMs: number;
  /** The application version that the group runs in this slot; see `StateMachine.version`. */
  readonly version: number;
  /** The group's memory limit in this slot; see `StateMachine.memoryBytesMax`. */
  readonly memoryBytesMax: number;
  /** False while the log is being replayed at startup. Use it to avoid repeating side effects. */
  readonly live: boolean;
  /**
   * Requests a snapshot of the state after exactly this slot. Every replica that executes the slot
   * saves the snapshot in the background. Needs @rsl/snapshot, whose README has the details.
   */
  readonly requestSnapshot: () => void;
  /** Only for a machine with `open`: the `StoredPosition.history` of the state after this slot. */
  readonly history?: string | undefined;
  /** Only for `execute` and `slotSkipped`: the group's protocol version. Absent means 1. */
  readonly protocolVersion?: number | undefined;
  /** Absent if the leader has set no quotas for this slot; see `StateMachine.hasDueWork`. */
  readonly quotas?: DueWorkQuotas | undefined;
}

/**
 * How much *due work* one slot may run: handlers that no caller has sent, such as timers. The
 * leader has written it into the slot, so it is the same on every replica and in every replay.
 */
export interface DueWorkQuotas {
  /** Use one meter for each source of work in the slot. Each meter has the whole quotas. */
  createMeter(): DueWorkMeter;
}

/** Counts and times the handlers of one source of due work. */
export interface DueWorkMeter {
  /**
   * Returns false if the handler must wait for a later slot, which `wakeAtMs` should ask for.
   * Handlers with the same `name` are expected to take equally long.
   */
  tryStart(name: string): boolean;
  /** Call when the handler that was started last has ended. */
  end(): void;
}

/** The position of a state that is kept on disk. A new state has slot 0 and version 1. */
export interface StoredPosition {
  /** The last slot whose changes are all durable. */
  readonly slot: Slot;
  /** The application version in effect at that slot. */
  readonly version: number;
  /**
   * An opaque text that identifies the log that the state was built from. Store the value that the
   * slot's context has. Without it, the replica cannot tell the state from one that another group
   * left behind, and rebuilds the state from a snapshot at every start.
   */
  readonly history?: string | undefined;
}

/** The member that opens a state on disk. Lets the state refuse every other member. */
export interface StateOwner {
  /** An opaque text. Store it once `check` has passed. Keep it through loads, and out of saves. */
  readonly id: string;
  /**
   * Throws RSL_WRONG_STATE unless the stored `id` is this member's. Call it before you change
   * anything. `location` names the state in the message, as the path of its file does.
   */
  check(storedId: string, location: string): void;
}

/** The commands of one slot. */
export interface Batch extends SlotContext {
  /** The number of commands; 0 if the batch only advances time. */
  readonly count: number;
  /**
   * Command `i` is `bytes.subarray(start(i), end(i))`. The bytes may be kept but not changed. They
   * may be a view at any `byteOffset` of a larger buffer, which stays in memory while they do.
   */
  readonly bytes: Uint8Array;
  /** Returns the offset of command `i` in `bytes`. */
  start(i: number): number;
  /** Returns the offset just past the end of command `i`. */
  end(i: number): number;
  /** Returns the session that command `i` was sent in, if any. */
  session(i: number): SessionId | undefined;
  /**
   * Call this before work that may block the thread for longer than a heartbeat interval, so that
   * the pause causes no election. Every replica must call it for the same slots. On the leader, it
   * costs one message to each follower. It has no effect with `isolation: 'thread'`, which does
   * not need it, and is absent in offline tools.
   */
  readonly warnOfSlowExecution?: (() => void) | undefined;
  /**
   * Calls `warnOfSlowExecution` if the slot has already taken long. It is cheap, and the replica
   * calls it after each result. Call it between the parts of a command that has many.
   */
  readonly warnIfSlow?: (() => void) | undefined;
  /**
   * Call this in a slot that has done some of the work that was due; see `StateMachine.wakeAtMs`.
   * It may be called until `endSlot` returns, and may be absent in offline tools.
   */
  readonly reportProgress?: (() => void) | undefined;
}

/**
 * Collects one result per command, in order. Replicas compare all errors and a sample of the
 * results to detect divergence, so neither may depend on `live` or on the replica.
 */
export interface BatchResults {
  /** False if nothing will read result `i`. You may then push an empty result in its place. */
  isWanted(i: number): boolean;
  /**
   * Adds the result of the next command. The bytes are copied, so the buffer can be reused. If
   * `error` is given, a caller that waits on this replica receives it instead of the result.
   *
   * Push each result before you start the next command, so that the replica can time the commands.
   * Once a slot's results take too much memory, further large ones are lost (RSL_RESULT_GONE).
   */
  push(result: Uint8Array, error?: RslError): void;
  /**
   * Records that a command has failed, so that replicas can compare their failures. Call it just
   * before pushing the command's result, whether or not the result is wanted.
   *
   * - `code` is compared instead of the result, so the error's message may change between versions.
   * - `exception` is logged and counted. Pass it if the failure was unexpected. Wrap it in a
   *   `CommandExceptionError` to have the command's name logged too.
   * - `part` says which operation failed, in a command that has several, such as a transaction. If
   *   you pass `part`, the result is compared too, so leave the error's message out of the result.
   */
  recordError(code: string, exception?: unknown, part?: number): void;
  /**
   * Makes replicas compare `summary`, a 32-bit integer, instead of the next result to be pushed.
   * Use it for a result that is expensive to build: for example, pass the length of a long list.
   * `isWanted` is then true for that result only if a caller or session awaits it.
   *
   * Every replica must call `summarize` for the same results, whether or not they are wanted. This
   * method is absent if results are not compared, as in offline tools.
   */
  summarize?(summary: number): void;
  /**
   * Reports that the current command, or one part of it, was refused for overload. The replica that
   * proposed it counts it in `callsRefused`. This method is absent in offline tools.
   */
  countRefusal?(error: OverloadedError): void;
}

/** The side effects of one kind that have been recorded, and have not been completed. */
export interface EffectBacklog {
  readonly name: string;
  readonly pending: number;
  /** The pending effects with a failed attempt. */
  readonly failing: number;
  /** The effects that wait for an operator to retry or drop them. Not counted in `pending`. */
  readonly setAside: number;
  /** The number of pending effects at which a command that records another one fails. */
  readonly backlogMax: number;
  /** The replicated time at which the oldest pending effect was recorded, in Unix milliseconds. */
  readonly oldestTimeMs: number | undefined;
  /** The attempts that have failed on this replica since it started. */
  readonly failures: number;
}

/** The timers that have been scheduled for one command, and have not run successfully. */
export interface TimerBacklog {
  /** The name of the command. Failed calls of the `sessionEnded` hook appear under that name. */
  readonly name: string;
  readonly pending: number;
  /** The timers that wait for an operator to retry or drop them. Not counted in `pending`. */
  readonly setAside: number;
  /** The replicated time at which the first pending timer is or was due, in Unix milliseconds. */
  readonly dueAtMs: number | undefined;
}

/** The work that a state machine has recorded, and has not completed. */
export interface Backlogs {
  readonly effects: readonly EffectBacklog[];
  readonly timers: readonly TimerBacklog[];
}

/**
 * The application being replicated. It must be deterministic: the same batches in the same order
 * must produce the same results and snapshots on every replica, so it must not read clocks, random
 * numbers or other outside state. An exception stops the replica with RSL_STATE_MACHINE_FAILED.
 * To report a fault of the machine's own store, throw an RslError with RSL_STORAGE_FAILED instead.
 */
export interface StateMachine {
  /**
   * The highest application version that this code supports: 1 to 65,535, and 1 by default. Raise
   * it when you add a command or change a result, the effect of a command or the snapshot format.
   * The group moves to a version once all voters support it, at the same slot on every replica.
   * Until then, the code must keep the behavior of the older version, `Batch.version`. See
   * docs/guide/upgrades.md.
   */
  readonly version?: number;
  /**
   * The memory that this replica offers for what every replica must hold, in bytes. Defaults to a
   * quarter of the replica's `heap`, or to 1 GiB without one. The group's limit is the lowest offer
   * of any member, from its first command on. It bounds sessions and results, and a machine may
   * bound its state by `SlotContext.memoryBytesMax`. See docs/reference/limits.md.
   */
  readonly memoryBytesMax?: number | undefined;
  /**
   * Lets the group switch between releases of the code, instead of moving between versions. If you
   * wrap a machine from `defineMachine`, pass its `releases` on.
   */
  readonly releases?: Releases | undefined;
  /**
   * Lets the replica recover from a slot that hangs or ends the process. `keepReleases` from
   * `@rsl/releases` gives one to a machine from `defineMachine`.
   */
  readonly watchdog?: SlotWatchdog | undefined;
  /**
   * Names the libraries that results can depend on, such as `SQLite 3.50.4`. While they differ
   * between the voters, an answer waits until a quorum has recorded the same outcome. Read before
   * `open`, and must not change.
   */
  readonly runtimeParts?: readonly string[] | undefined;
  /**
   * The value of the `batchCommands` metric for the last `execute`. Defaults to `batch.count`. Set
   * it if one command can hold several, so that the metric counts each of them.
   */
  readonly lastBatchCommands?: number;
  /**
   * Set this to true while local clients, such as subscribers, wait for the effects of other
   * clients' commands. A follower then executes each slot as soon as possible. A follower on which
   * nobody is waiting may execute a slot up to `heartbeatMs` and a tick late. Default: false.
   */
  readonly hasWaitingClients?: boolean;
  /**
   * The machine's own alarms: at most one of each kind, without `member`. The replica reads them
   * after a log replay, a `load` and each live slot, and logs and reports them like its other
   * alarms. Never modify the array: replace it when something in it changes, and only then.
   */
  readonly alarms?: readonly Alarm[];
  /**
   * Returns the application version that introduced a command, or undefined if this code does not
   * know the command. Called on the replica that proposes it. The command fails with
   * RSL_VERSION_NOT_ACTIVE if it is unknown or the group runs a lower version, and with
   * RSL_COMMAND_UNREADABLE if this method throws. The command is the range [start, end) of `bytes`.
   */
  commandVersion?(bytes: Uint8Array, start: number, end: number): number | undefined;
  /**
   * Returns the role that a remote client needs for a command. Every command needs at least
   * `read-write`, even if this method returns `read-only` or undefined.
   *
   * Called before the command enters the log, on the replica that serves the client. Not called for
   * admin clients. The bytes are untrusted: parse them exactly as `execute` does. If this method
   * throws, the command fails with RSL_COMMAND_UNREADABLE.
   */
  commandRole?(command: Uint8Array): Role | undefined;
  /**
   * Like `commandRole`, but for a query, and the default is `read-only`. If this method throws, the
   * query fails.
   */
  queryRole?(query: Uint8Array): Role | undefined;
  /**
   * Returns true for a command that is accepted while a heap is full, because it frees memory.
   * Other commands then fail with RSL_HEAP_FULL, as does a command for which this method throws.
   * Called before the command enters the log, and only while a heap is full.
   */
  freesMemory?(command: Uint8Array): boolean;
  /**
   * Returns true for a command that finishes work which the group has already accepted, such as the
   * report of a side effect. Such commands overtake the others on this replica for up to half of
   * the time, and overload does not refuse them. Called only for a command that is proposed alone,
   * without options for its slot and without a session. An exception counts as false.
   */
  isUrgent?(command: Uint8Array): boolean;
  /** Executes the commands of one slot in order, and pushes exactly `batch.count` results. */
  execute(batch: Batch, results: BatchResults): void;
  /**
   * Returns the state as of this call, as chunks that the replica takes ownership of. Commands keep
   * executing while the chunks are read, and must not affect the content of the chunks. An empty
   * chunk only gives the replica a chance to yield to the event loop.
   *
   * The replica requests the first chunk synchronously, so `save` may be a generator, provided that
   * it captures all of its state (by copy, or copy-on-write) before its first `yield` or `await`.
   * If the replica stops reading early, it calls the iterator's `return`. The replica may call
   * `save` again before it has read an earlier result to the end, so results must be independent.
   *
   * `version` is the group's application version. If it is 2, save in the format of version 2, even
   * if this code supports version 3. All replicas must save the same bytes. `heap` is the
   * heap that the replica watches, if any, for a machine that needs much memory to save.
   */
  save(version: number, heap?: Heap): Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  /**
   * Replaces the entire state with one that `save(version)` produced. A machine with `open` must
   * not report its old position after a crash that has interrupted this call.
   */
  load(chunks: AsyncIterable<Uint8Array>, version: number): Promise<void>;
  /**
   * Only for a state machine that persists its own state. Resolves to the last slot that the stored
   * state reflects (0 if none), together with that slot's `history` and, optionally, its `version`.
   * A bare slot number is a position without a history.
   *
   * If the history matches the log, execution resumes after that slot. If it is another group's,
   * the replica fails with RSL_WRONG_STATE. Otherwise it calls `load` and executes the later slots
   * again, or fails in the same way if it can get no snapshot. Offline tools pass no `owner`. See
   * docs/guide/large-state.md.
   */
  open?(owner?: StateOwner): Promise<Slot | (Partial<StoredPosition> & { readonly slot: Slot })>;
  /**
   * Called once the replica has started. Call `onFault` if the machine's own store turns out to be
   * unusable between slots, as in a query. The replica then stops with that error.
   */
  watchStore?(onFault: (error: RslError) => void): void;
  /**
   * Releases the machine's resources. Called once, when the replica has closed, failed or failed to
   * start, even if `open` has not run, and when an offline tool such as `replay` has finished. All
   * saves and loads have ended by then, and the machine is not used again. An exception is logged,
   * and rejects `Replica.close`.
   */
  close?(): void | Promise<void>;
  /**
   * Returns the replicated time of the next scheduled event (such as an expiry), if any. At that
   * time the leader proposes an empty batch, so that replicated time advances without commands.
   *
   * While the time is in the past, the leader proposes one empty batch after another, so work can
   * be spread over many slots. Each of them must call `Batch.reportProgress`, unless it leaves
   * nothing due. Otherwise the leader backs off to two slots per second, and the replicas raise the
   * alarm `timer-stuck` after about two seconds. NaN counts as a time in the past, and Infinity as
   * no event.
   */
  wakeAtMs?(): number | undefined;
  /**
   * Set this if the machine limits its timers or `sessionEnded` by `SlotContext.quotas`. The leader
   * then sets quotas by the time that such work has recently taken, once all voters support
   * protocol version 2. Must not change. If you wrap a machine from `defineMachine`, pass it on.
   */
  readonly hasDueWork?: boolean | undefined;
  /** Describes the machine's pending work, for `ReplicaStatus.effects` and `.timers`. */
  backlogs?(): Backlogs;
  /**
   * Answers a client's query from the current state, without modifying the state. The result is
   * copied at once, so its buffer can be reused. If this method throws, the replica keeps running.
   * A thrown RslError is passed on to the client. Any other exception becomes RSL_QUERY_FAILED.
   */
  query?(query: Uint8Array): Uint8Array;
  /**
   * Called when a session is closed or expires, so that state tied to it can be deleted. Runs after
   * the commands of the slot, in the same order on every replica.
   */
  sessionEnded?(session: SessionId, context: SlotContext): void;
  /**
   * Returns an error while no new session may be opened. The replica that serves the caller then
   * fails the request with that error, before it enters the log. Open sessions are not affected.
   */
  sessionRefusal?(): RslError | undefined;
  /**
   * Called last in each slot for which `execute` was called, after any `sessionEnded`, unless the
   * slot fails with an error such as RSL_REPLAY_MISMATCH. A machine with `open` must commit the
   * slot here and no earlier, because a restart would not repeat the checks of a committed slot.
   */
  endSlot?(context: SlotContext): void;
  /**
   * Called in place of `execute`, `sessionEnded` and `endSlot` for a slot that an operator has
   * skipped, after any `timeReset`. `endedSessions` are the sessions that the slot has ended.
   * Use it to keep what crashed or hung from running again in a later slot.
   *
   * `commands` are those that the slot would have executed, and are valid only during the call.
   * They are undefined if only an offline replay skips the slot. The group may then have executed
   * the later slots, so the machine must not refuse their commands.
   */
  slotSkipped?(
    endedSessions: readonly SessionId[],
    context: SlotContext,
    commands?: readonly Uint8Array[],
  ): void;
  /**
   * Called when `Replica.resetTime` has moved replicated time back from `previousTimeMs` to
   * `context.timeMs`, before the commands of that slot. Shift stored deadlines here.
   */
  timeReset?(previousTimeMs: number, context: SlotContext): void;
  /**
   * Called after each slot. Returns what `Replica.executed` cannot tell from the commands, if there
   * is anything. It is used only with a codec that has `decodeCommands`.
   */
  takeNotes?(): SlotNotes | undefined;
}

/** A handler of a machine from `defineMachine` that has run without being a command. */
export interface ExecutedHook {
  /** A `deploy` is a switch to another release of the code, with its migrations. */
  readonly name: 'sessionEnded' | 'deploy';
  /** The session's ID, or the release's ID and the versions of the state before and after. */
  readonly args: unknown;
  /** If it has failed, and so changed nothing: the code of its error. */
  readonly error?: string;
}

/** What has happened in a slot apart from the commands in the log, such as timers and failures. */
export interface SlotNotes {
  /** The memory that the notes keep, which counts towards `streamBytesMax`. */
  readonly bytes: number;
  /** Returns the slot as the stream yields it, given the commands that the machine has received. */
  describe(commands: readonly Uint8Array[]): {
    readonly commands: readonly unknown[];
    readonly hooks?: readonly ExecutedHook[];
  };
}

/** Lets a codec refuse single calls of a remote client's multicall, while the others execute. */
export interface CallGate {
  /**
   * Returns the error for a call that needs `role` (by default `read-write`), or undefined if such
   * a call may enter the log. See `StateMachine.commandRole` and `StateMachine.freesMemory`.
   */
  refusalOf(role: Role | undefined, freesMemory: boolean): RslError | undefined;
  /** Reports that the validated command leaves out its call number `call`, counted from 0. */
  onRefused(call: number, error: RslError): void;
}

/** Converts the user's commands, queries and results to and from bytes. */
export interface CommandCodec<C, R> {
  /** Encodes a command for replication. The library takes ownership of the returned bytes. */
  encodeCommand(command: C): Uint8Array;
  /** Decodes a result. If it throws, `propose` rejects with that error. */
  decodeResult(bytes: Uint8Array): R;
  /**
   * If defined, `propose` calls this instead of `decodeResult`, to avoid a copy per command. The
   * result is `bytes.subarray(start, end)` and is valid only during the call.
   */
  decodeResultRange?(bytes: Uint8Array, start: number, end: number): R;
  /**
   * Decodes a command. Required for `Replica.executed`, which omits any command that fails to
   * decode. Also validates commands from clients: if it throws, the command is rejected with
   * RSL_COMMAND_UNREADABLE. It should reject deeply nested data, which could overflow the stack on
   * some replicas but not on others.
   */
  decodeCommand?(bytes: Uint8Array): C;
  /** Used in place of `decodeCommand` by `Replica.executed`, if one command can hold several. */
  decodeCommands?(bytes: Uint8Array): C[];
  /**
   * Validates a remote client's command, in place of `decodeCommand`, and returns the bytes to
   * propose. Throws an RslError to reject the command before it enters the log. `gate` is passed
   * only for a multicall. For `isResent`, see `RelayOptions.isResent`.
   */
  validateCommand?(bytes: Uint8Array, gate?: CallGate, isResent?: boolean): Uint8Array;
  /** Receives the replica's `commandBytesMax` at its start, to refuse a larger command early. */
  setCommandBytesMax?(bytes: number): void;
  /**
   * If the range [start, end) is a *multicall*, a command that holds many calls, returns their
   * number. The bytes are untrusted: `validateCommand` must verify the number, and this method must
   * not throw. Without it, clients send no multicalls.
   */
  countCalls?(bytes: Uint8Array, start: number, end: number): number | undefined;
  /**
   * Calls `visit` for the calls in the command [start, end), with a *kind* from 0 to 1,023 and a
   * positive count. Replicas learn how long the calls of each kind take, and size batches by that.
   * By default, a command's kind is its first byte. The bytes are untrusted, and this method must
   * not throw.
   */
  forEachCall?(
    bytes: Uint8Array,
    start: number,
    end: number,
    visit: (kind: number, count: number) => void,
  ): void;
  /**
   * Given the result of a multicall that has just executed, returns the errors that say more than
   * the result does. Each comes with the index of its call.
   */
  callErrorsOf?(result: Uint8Array): Iterable<readonly [number, RslError]>;
  /** Encodes a query. By default, queries are passed through as bytes. */
  encodeQuery?(query: unknown): Uint8Array;
  /** Decodes the bytes that `StateMachine.query` returned. */
  decodeQueryResult?(bytes: Uint8Array): unknown;
}

/**
 * Lets a state machine run each slot with the *release* (the version of its code) that the group
 * ran at that slot. A machine from `defineMachine` has releases. See docs/guide/upgrades.md.
 */
export interface Releases {
  /** The release that this replica was started with. Its version is `StateMachine.version`. */
  readonly own: ReleaseId;
  /** The releases that it can run, including `own`. Fixed until the replica restarts. */
  readonly available: readonly ReleaseId[];
  /**
   * Called before the replica opens a durable log. If `store` keeps nothing, later code could not
   * replay that log, so this method warns, or throws an RslError to refuse the start.
   */
  checkDurableLog?(logger: Logger): void;
  /**
   * Called after the replay, before the replica announces `own`. Makes that release durable. It may
   * delete old releases, except for `retained`, which is needed to undo the latest migration.
   */
  store(retained?: ReleaseId): Promise<void>;
  /** Stores again each release in use that another program has deleted. Never throws. */
  replaceDeleted?(): void;
  /** Throws RSL_RELEASE_MISSING, or RSL_INCOMPATIBLE with a reason, unless `id` can run. */
  check(id: ReleaseId): void;
  /**
   * Runs release `id` from now on, on a state that it has taken over before, as in a snapshot.
   * Without an ID, the group has no release yet, and no code of the application may run in a slot.
   */
  activate(id: ReleaseId | undefined): void;
  /**
   * Lets release `id` take over the state, at the start of a slot. If that fails, undoes it, keeps
   * the active release, and returns the reason. It must fail on all replicas or on none. If
   * the state comes from a backup, `savedBy` may name the release that saved it.
   */
  switchTo(
    id: ReleaseId,
    context: SlotContext & { readonly savedBy?: ReleaseId | undefined },
  ): string | undefined;
  /** The top-level fields that have data, but that the switch just executed has left undeclared. */
  readonly unusedFields?: readonly string[];
  /**
   * Takes a command that `codec.encodeCommand` returned under an earlier release, and returns what
   * to propose under the active one. Throws an RslError to fail the command.
   */
  recheck(command: Uint8Array): Uint8Array;
  /**
   * A 32-bit checksum of all writes, results and pending work of the last slot. It is read just
   * before and after `endSlot`. It is stored in the log and compared between replicas, so it must
   * not depend on restarts, loads, queries, saves, or which results are wanted.
   */
  readonly slotChecksum: number;
  /**
   * True if `slotChecksum` covers the writes to a state on disk under the active release. The
   * `history` that `endSlot` gets then includes the running checksums, and must be the one stored.
   */
  readonly hashesStore?: boolean;
  /**
   * Names what has run after `slot`, for an error message: `the command add, migration 2`. May omit
   * what has run only after `through`.
   */
  describeSlotsAfter(slot: Slot, through?: Slot): string;
}
