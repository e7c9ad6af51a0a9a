/** The API that a workload uses to call a simulated replica. Every result goes to the checkers. */
import {
  type ProposeOptions,
  type ReadLevel,
  type Replica,
  RslError,
  type SessionId,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { check } from './checkers/check.ts';
import type { SimProcess } from './nodes/process.ts';
import type { SimSession, UnansweredCommand } from './session.ts';
import type { SimWorld } from './system/world.ts';
import type { CheckerSet } from './checkers/checker-set.ts';
import { commandIdBytes, withCommandId } from './recording-state-machine.ts';

/** The error for a call to a replica that is not running, or that exits before it responds. */
export class ReplicaDownError extends Error {
  override readonly name = 'ReplicaDownError';
}

/**
 * Drives a simulated client for one *turn*: a few calls to one replica. The simulator catches
 * errors from those calls. To stay deterministic, take all randomness from `turn.random` and await
 * only the methods of `turn`.
 */
export type Workload = (turn: ClientTurn) => Promise<void>;

/** The dependencies of a `ClientTurn`, supplied by the simulator. */
export interface ClientTurnOptions {
  readonly client: number;
  readonly random: SeededRandom;
  readonly world: SimWorld;
  readonly process: SimProcess;
  readonly checkers: CheckerSet;
  /** Returns a command ID that is unique within the run. */
  readonly nextCommandId: () => number;
  readonly session: SimSession;
}

const refusalCodes = ['RSL_VERSION_NOT_ACTIVE', 'RSL_INVALID_ARGUMENT', 'RSL_PERMISSION_DENIED'];
const defaultTimeoutMs = 4_000;
/** The simulated time within which a call must end, allowing for slow clocks and late timers. */
export const callDeadlineMs = (timeoutMs: number): number => 1.5 * timeoutMs + 500;

/** A client's turn: a few calls to one replica. Timeouts default to 4 s of simulated time. */
export class ClientTurn {
  /** The client's index, starting at 0. */
  readonly client: number;
  readonly random: SeededRandom;
  readonly #options: ClientTurnOptions;
  /** How many times the process had been started when this turn began. */
  readonly #initialStartCount: number;

  constructor(options: ClientTurnOptions) {
    this.#options = options;
    this.client = options.client;
    this.random = options.random;
    this.#initialStartCount = options.process.startCount;
  }

  /** The ID of the replica that this turn calls. */
  get replica(): number {
    return this.#options.process.id;
  }

  /** The size of the largest command that the replica accepts from `propose`. */
  get commandBytesMax(): number {
    return this.#options.process.limits.commandBytesMax - commandIdBytes;
  }

  get nowMs(): number {
    return this.#options.world.nowMs;
  }

  /** The number of simulation events so far. Use it to order operations in a history. */
  get logicalTime(): number {
    return this.#options.world.steps;
  }

  /** The highest slot that any client has observed, in an acknowledgement or a read. */
  get highestObservedSlot(): Slot {
    return this.#options.checkers.reads.highestObservedSlot;
  }

  /** The replica's state machine. Read it after `read()` resolves, and never modify it. */
  get stateMachine(): StateMachine {
    const { stateMachine } = this.#options.process;
    if (stateMachine === undefined) throw new ReplicaDownError('the replica is not running');
    return stateMachine;
  }

  /** Proposes one command and returns its result. */
  propose(command: Uint8Array, options: ProposeOptions = {}): Promise<Uint8Array> {
    const { nextCommandId } = this.#options;
    const { exclusiveCommands, outcomes, reads } = this.#options.checkers;
    const id = nextCommandId();
    // `last` makes this the leader's final command in its term, and implies `exclusive`.
    const needsOwnSlot = options.exclusive === true || options.last === true;
    if (needsOwnSlot) exclusiveCommands.onExclusiveProposed(id);
    const { timeoutMs = defaultTimeoutMs } = options;
    return this.#trackCall(`command ${id}`, timeoutMs, async () => {
      const bytes = withCommandId(id, command);
      this.#expectOrder([id]);
      return this.#runningReplica.propose(bytes, { ...options, timeoutMs }).then(
        (result) => {
          if (this.#isReplicaAlive) reads.onAcknowledged(outcomes.onResult(id).slot);
          return result;
        },
        (error: unknown) => {
          if (this.#isReplicaAlive && error instanceof RslError)
            this.#options.checkers.runGuarded(() => outcomes.onError(id, error));
          throw error;
        },
      );
    });
  }

  /**
   * Proposes a zero-filled command of the given size, which includes the ID that the simulator
   * prepends. A command that is too small to hold an ID is sent without one.
   */
  async proposeOfSize(bytes: number, timeoutMs = defaultTimeoutMs): Promise<Uint8Array> {
    if (bytes >= commandIdBytes)
      return this.propose(new Uint8Array(bytes - commandIdBytes), { timeoutMs });
    const { outcomes } = this.#options.checkers;
    outcomes.countCommandWithoutId('proposed');
    return this.#trackCall(`a command of ${bytes} bytes`, timeoutMs, async () => {
      try {
        const result = await this.#runningReplica.propose(new Uint8Array(bytes), { timeoutMs });
        if (this.#isReplicaAlive) outcomes.countCommandWithoutId('acknowledged');
        return result;
      } catch (error) {
        const isRejected = error instanceof RslError && error.outcome === 'not-executed';
        if (this.#isReplicaAlive && isRejected)
          this.#options.checkers.runGuarded(() => outcomes.countCommandWithoutId('not-executed'));
        throw error;
      }
    });
  }

  /** Proposes several commands at once. Resolves when each has succeeded or failed. */
  proposeMany(commands: readonly Uint8Array[], timeoutMs = defaultTimeoutMs): Promise<void> {
    const { process, nextCommandId } = this.#options;
    const { outcomes, reads } = this.#options.checkers;
    const ids = commands.map(() => nextCommandId());
    return this.#trackCall(`${commands.length} commands`, timeoutMs, async () => {
      const bytes = commands.map((command, i) => withCommandId(ids[i] as number, command));
      this.#expectOrder(ids);
      let remaining = ids.length;
      await new Promise<void>((resolve) => {
        const onCommandFinished = (run: () => void): void => {
          if (this.#isReplicaAlive) this.#options.checkers.runGuarded(run);
          remaining -= 1;
          if (remaining === 0) resolve();
        };
        const result = (i: number): void =>
          onCommandFinished(() => reads.onAcknowledged(outcomes.onResult(ids[i] as number).slot));
        const error = (i: number, failure: RslError): void =>
          onCommandFinished(() => outcomes.onError(ids[i] as number, failure));
        process.replica?.proposeMany(bytes, { result, error }, { timeoutMs });
      });
    });
  }

  /** A switch of releases resends commands, and must keep their order. */
  #expectOrder(ids: readonly number[]): void {
    const { checkers, process } = this.#options;
    const { replica, stateMachine } = process;
    if (replica === undefined || stateMachine?.releases === undefined) return;
    for (const id of ids) checkers.outcomes.expectOrder(id, replica);
  }

  /**
   * Proposes a command in this client's session, which is opened if needed. Also resends the
   * session's unanswered commands. The checkers verify that each command executes at most once.
   * If the state machine has releases, its codec validates the command, as for a remote client.
   */
  async proposeInSession(command: Uint8Array, ttlMs: number): Promise<void> {
    const { nextCommandId, session } = this.#options;
    if (session.id === undefined) await this.#openSession(ttlMs);
    const { id } = session;
    if (id === undefined) return;
    const commandId = nextCommandId();
    session.enqueue(commandId, withCommandId(commandId, command));
    await Promise.all(session.unanswered.map((pending) => this.#sendInSession(id, pending)));
  }

  async #openSession(ttlMs: number): Promise<void> {
    const { process, session } = this.#options;
    await this.#trackCall('a session', defaultTimeoutMs, async () => {
      const id = await process.replica?.relay.open(ttlMs, { timeoutMs: defaultTimeoutMs });
      if (id !== undefined && session.id === undefined) session.begin(id);
    });
  }

  async #sendInSession(id: SessionId, pending: UnansweredCommand): Promise<void> {
    const { session } = this.#options;
    const timeoutMs = defaultTimeoutMs;
    const { acknowledgedThrough } = session;
    pending.attempts += 1;
    await this.#trackCall(`command ${pending.commandId} of session ${id}`, timeoutMs, async () => {
      const replica = this.#runningReplica;
      const sessionHeader = {
        session: id,
        firstSequence: pending.sequence,
        acknowledged: acknowledgedThrough,
      };
      await new Promise<void>((resolve) => {
        const result = (_: number, bytes: Uint8Array): void => {
          this.#options.checkers.runGuarded(() => this.#onSessionResult(id, pending, bytes));
          resolve();
        };
        const error = (_: number, failure: RslError): void => {
          if (this.#isReplicaAlive)
            this.#options.checkers.runGuarded(() => this.#onSessionError(id, pending, failure));
          resolve();
        };
        replica.relay.propose(sessionHeader, [pending.bytes], { result, error }, { timeoutMs });
      });
    });
  }

  #onSessionResult(id: SessionId, pending: UnansweredCommand, result: Uint8Array): void {
    const { session, checkers } = this.#options;
    if (!this.#isReplicaAlive || session.id !== id || !session.onResult(pending, result)) return;
    if (pending.wasGone) return; // It was counted as acknowledged then.
    checkers.reads.onAcknowledged(checkers.outcomes.onResult(pending.commandId).slot);
  }

  /**
   * Leaves a failed command to be resent, unless it was refused, none of its attempts can execute,
   * or its session has expired.
   */
  #onSessionError(id: SessionId, pending: UnansweredCommand, error: RslError): void {
    const { code, outcome } = error;
    const { commandId, sequence } = pending;
    const { session, checkers, process } = this.#options;
    if (session.id !== id) return;
    const isUnanswered = session.unanswered.some((other) => other.sequence === sequence);
    const isGone = code === 'RSL_RESULT_GONE' && isUnanswered;
    // A state on disk does not execute its slots again after a restart, so it loses their results.
    check(!isGone || process.stateMachine?.open !== undefined, () => {
      return `the result of command ${commandId} was evicted before it was delivered`;
    });
    if (isGone) {
      pending.wasGone = true;
      checkers.reads.onAcknowledged(checkers.outcomes.onResult(commandId).slot);
    }
    // The outcome `not-executed` applies only to one attempt.
    if (outcome === 'not-executed') pending.notExecutedAttempts += 1;
    // But every later attempt of a skipped command is a duplicate.
    const isNotExecuted =
      pending.notExecutedAttempts === pending.attempts || code === 'RSL_SLOT_SKIPPED';
    if (isNotExecuted) checkers.outcomes.onError(commandId, error);
    const mayBeSkipped = code === 'RSL_OUTCOME_UNKNOWN' && error.message.includes('skipped slot');
    if (isGone || isNotExecuted || mayBeSkipped || refusalCodes.includes(code))
      session.remove(sequence);
    if (code !== 'RSL_SESSION_EXPIRED') return;
    for (const remaining of session.unanswered)
      checkers.outcomes.onError(remaining.commandId, { outcome: 'unknown' });
    session.id = undefined;
  }

  /**
   * Waits until the replica can serve a read at `level`. Returns the slot that the read reflects.
   */
  read(level: ReadLevel = 'linearizable', timeoutMs = defaultTimeoutMs): Promise<Slot> {
    const { process } = this.#options;
    const { reads } = this.#options.checkers;
    const { highestObservedSlot } = reads;
    const description =
      typeof level === 'string' ? `a ${level} read` : `a read at ${level.atLeast}`;
    return this.#trackCall(description, timeoutMs, async () => {
      const replica = this.#runningReplica;
      const slot = await replica.barrier(level, { timeoutMs });
      if (!this.#isReplicaAlive) return slot;
      const { executedThrough } = replica.status();
      reads.onRead(process.id, minSlotFor(level, highestObservedSlot), slot, executedThrough);
      return slot;
    });
  }

  get #runningReplica(): Replica {
    const { replica } = this.#options.process;
    if (replica === undefined) throw new ReplicaDownError('the replica is not running');
    return replica;
  }

  /** False if the process has exited or restarted since this turn began. */
  get #isReplicaAlive(): boolean {
    const { process } = this.#options;
    return process.isUp && process.startCount === this.#initialStartCount;
  }

  /** Calls `run`, and lets the checkers detect a hang. Rejects if the process exits first. */
  async #trackCall<T>(description: string, timeoutMs: number, run: () => Promise<T>): Promise<T> {
    const { process, checkers, world } = this.#options;
    const { calls } = checkers;
    const call = calls.begin({ description, deadlineMs: world.nowMs + callDeadlineMs(timeoutMs) });
    let onExit = (): void => {};
    try {
      return await new Promise<T>((resolve, reject) => {
        onExit = () => reject(new ReplicaDownError(`${description}: the replica exited`));
        process.exitListeners.add(onExit);
        run().then(resolve, reject);
      });
    } finally {
      calls.end(call);
      process.exitListeners.delete(onExit);
    }
  }
}

/** Returns the lowest slot that a read at this level may reflect. */
function minSlotFor(level: ReadLevel, observedSlot: Slot): Slot {
  if (level === 'local') return 0;
  return level === 'linearizable' ? observedSlot : level.atLeast;
}
