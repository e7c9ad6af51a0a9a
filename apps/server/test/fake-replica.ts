/** A single-member replica without a log or a network. */
import { EventEmitter } from 'node:events';
import {
  type Alarm,
  type CallOptions,
  defaultLimits,
  type GroupHealth,
  type ReadLevel,
  type Replica,
  type ReplicaEvents,
  type ReplicaMetrics,
  type ReplicaStatus,
  type ResultListener,
  RslError,
  type SessionId,
  type SessionRelay,
  type StateMachine,
  type StopVerdict,
} from '@rsl/core';

type Proposal = { readonly commands: readonly Uint8Array[]; readonly results: ResultListener };

/** The time on the members' clocks. */
const clockMs = 1_700_000_000_000;

/**
 * Executes proposals in order, in the next event loop turn. `pause` defers proposals and barriers
 * until `resume`, and `failNext` makes the next one fail.
 */
export class FakeReplica extends EventEmitter<ReplicaEvents> implements Replica {
  readonly id = 1;
  health: GroupHealth = {
    kind: 'healthy',
    failuresTolerated: 0,
    message: 'The group works.',
    members: [{ id: 1, isVoting: true, canStop: false, problem: undefined, alarms: [] }],
  };
  readonly ended = new AbortController().signal;
  readonly limits = defaultLimits;
  /** Replicated time, which only the test advances. */
  timeMs = clockMs;
  /** The group's application version. */
  version = 1;
  /** The group's memory limit. */
  memoryBytesMax = 2 ** 30;
  alarms: readonly Alarm[] = [];
  /** If false, the state machine is told that no result is needed, as on another replica. */
  wantsResults = true;
  /** If true, results are wanted for comparison, unless they are summarized. */
  comparesResults = false;
  /** The session in which commands appear to be sent. */
  session: SessionId | undefined;
  readonly summaries: number[] = [];
  slowExecutionWarnings = 0;
  progressReports = 0;
  /** The signal of each call of `propose`. */
  readonly signals: (AbortSignal | undefined)[] = [];
  /** The arguments of every `recordError` call. */
  readonly recordedErrors: { readonly code: string; readonly exception: unknown }[] = [];
  /** The proposals and barriers so far, in order. */
  readonly calls: ('propose' | ReadLevel)[] = [];
  readonly #machine: StateMachine;
  #election: ReplicaStatus['election'] = {
    priority: 0,
    canLead: true,
    withholdsVotesFrom: [],
    electionTimeoutMsMin: 300,
    leaderCookie: undefined,
  };
  #slot = 0;
  #isPaused = false;
  #isScheduled = false;
  #failures: RslError[] = [];
  #pending: (() => void)[] = [];

  constructor(machine: StateMachine) {
    super();
    this.#machine = machine;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#schedule();
  }

  failNext(error: RslError): void {
    this.#failures.push(error);
  }

  /** Executes an empty batch at the new time. */
  advanceTime(byMs: number): void {
    this.timeMs += byMs;
    this.#execute([]);
  }

  /** Sets replicated time back to `timeMs`, as an operator's `resetTime` does. */
  setTimeBack(timeMs: number): void {
    const context = {
      slot: this.#slot + 1,
      timeMs,
      version: this.version,
      memoryBytesMax: this.memoryBytesMax,
      live: true,
      requestSnapshot: () => {},
    };
    this.#machine.timeReset?.(this.timeMs, context);
    this.timeMs = timeMs;
    this.#execute([]);
  }

  async resetTime(): Promise<void> {
    const failure = this.#failures.shift();
    if (failure !== undefined) throw failure;
    this.setTimeBack(clockMs);
  }

  async transferLeadership(): Promise<number> {
    throw new Error('the fake replica has no peers');
  }

  async campaign(): Promise<void> {}

  /** Executes one command synchronously. */
  executeNow(command: Uint8Array): Uint8Array {
    return this.#execute([command])[0] as Uint8Array;
  }

  /** Executes several commands in one slot. */
  executeSlot(commands: readonly Uint8Array[]): Uint8Array[] {
    return this.#execute(commands);
  }

  setLeaderCookie(): void {}

  setVotePayload(): void {}

  async setPriority(priority: number): Promise<void> {
    this.#election = { ...this.#election, priority };
  }

  async setCanLead(canLead: boolean): Promise<void> {
    this.#election = { ...this.#election, canLead };
  }

  async withholdVotes(from: readonly number[] | 'all'): Promise<void> {
    this.#election = { ...this.#election, withholdsVotesFrom: from === 'all' ? [2, 3] : from };
  }

  async setElectionTimeout(electionTimeoutMsMin: number): Promise<void> {
    this.#election = { ...this.#election, electionTimeoutMsMin };
  }

  openSession(): never {
    throw new Error('the fake replica does not support sessions');
  }

  get relay(): SessionRelay {
    throw new Error('the fake replica does not support sessions');
  }

  async propose(command: Uint8Array, options: CallOptions = {}): Promise<Uint8Array> {
    this.signals.push(options.signal);
    return await new Promise((resolve, reject) => {
      this.proposeMany([command], {
        result: (_, bytes) => resolve(bytes),
        error: (_, error) => reject(error),
      });
    });
  }

  proposeMany(commands: readonly Uint8Array[], results: ResultListener): void {
    this.calls.push('propose');
    const failure = this.#failures.shift();
    if (failure?.code === 'RSL_OVERLOADED') throw failure;
    this.#pending.push(() => {
      if (failure === undefined) this.#executeProposal({ commands, results });
      else for (const i of commands.keys()) results.error(i, failure);
    });
    this.#schedule();
  }

  async barrier(level: ReadLevel, _options?: CallOptions): Promise<number> {
    this.calls.push(level);
    const failure = this.#failures.shift();
    return await new Promise((resolve, reject) => {
      this.#pending.push(() => {
        if (failure === undefined) resolve(this.#slot);
        else reject(failure);
      });
      this.#schedule();
    });
  }

  get executedThrough(): number {
    return this.#slot;
  }

  executed(): AsyncIterable<never> {
    throw new RslError('RSL_CLOSED', 'the fake replica does not retain executed commands');
  }

  async createGroup(): Promise<'created' | 'already-exists'> {
    return 'already-exists';
  }

  setMetadata(): void {}

  async peerReports(): Promise<never[]> {
    return [];
  }

  histograms(): ReturnType<Replica['histograms']> {
    const { counters: _, elapsedMs: __, ...measured } = this.metrics();
    const entries = Object.keys(measured).map((name) => [name, { count: 0, sum: 0, buckets: [] }]);
    return Object.fromEntries(entries);
  }

  async checkHealth(): Promise<GroupHealth> {
    return this.health;
  }

  async canStop(id: number = this.id): Promise<StopVerdict> {
    return { canStop: id !== this.id, message: `About member ${id}.` };
  }

  status(): ReplicaStatus {
    const addresses = { tcp: '127.0.0.1:7001' };
    const store = '0000000000000001';
    return {
      group: 'fake',
      self: 1,
      store,
      state: 'leader',
      reason: undefined,
      alarms: this.alarms,
      health: this.health,
      timeouts: { electionMs: 300, voteMs: 400, roundTripMs: 1, writeMs: 99 },
      settings: {
        protocolVersion: 1,
        applicationVersion: this.version,
        payloadBytesMax: 1_048_576,
        memoryBytesMax: this.memoryBytesMax,
      },
      release: undefined,
      isQuiescent: false,
      leader: 1,
      leaderCookie: undefined,
      groupId: undefined,
      restoredFrom: undefined,
      noLeaderReason: undefined,
      election: this.#election,
      ballot: { configuration: 1, round: 1, proposer: 1 },
      configuration: 1,
      peers: [],
      members: [
        {
          id: 1,
          store,
          role: 'voter',
          addresses,
          connected: true,
          applicationVersion: 1,
          memoryBytesMax: this.memoryBytesMax,
          release: undefined,
          election: this.#election,
        },
      ],
      firstSlot: 1,
      proposedThrough: this.executedThrough,
      dispatchedThrough: this.#slot,
      skippedSlots: [],
      executedThrough: this.#slot,
      timeMs: this.timeMs,
      pendingCommands: this.#pending.length,
      pendingBytes: 0,
      effects: [],
      timers: [],
      log: { mode: 'none', bytesUsed: 0, bytesFree: 0 },
      counters: {},
    };
  }

  metrics({ reset = false } = {}): ReplicaMetrics {
    const emptyHistogram = { count: 0, min: 0, mean: 0, p50: 0, p90: 0, p99: 0, p999: 0, max: 0 };
    return {
      elapsedMs: reset ? 1 : 2,
      counters: {},
      commandUs: emptyHistogram,
      decideUs: emptyHistogram,
      appendUs: emptyHistogram,
      logReadUs: emptyHistogram,
      logReadBytes: emptyHistogram,
      executeUs: emptyHistogram,
      turnUs: emptyHistogram,
      turnDelayUs: emptyHistogram,
      batchCommands: emptyHistogram,
      batchBytes: emptyHistogram,
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async close(): Promise<void> {
    const error = new RslError('RSL_CLOSED', 'the fake replica is closed');
    this.#failures.push(error);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.#isPaused) return;
      for (const run of this.#pending.splice(0)) run();
    });
  }

  #executeProposal({ commands, results }: Proposal): void {
    for (const [i, command] of commands.entries()) {
      const version = this.#machine.commandVersion?.(command, 0, command.length) ?? 1;
      if (version > this.version)
        results.error(i, new RslError('RSL_VERSION_NOT_ACTIVE', 'too new'));
      else results.result(i, this.executeNow(command));
    }
  }

  #execute(commands: readonly Uint8Array[]): Uint8Array[] {
    const ends: number[] = [];
    for (const command of commands) ends.push((ends.at(-1) ?? 0) + command.length);
    const results: Uint8Array[] = [];
    let summarized = -1;
    this.#machine.execute(
      {
        slot: ++this.#slot,
        timeMs: this.timeMs,
        version: this.version,
        memoryBytesMax: this.memoryBytesMax,
        live: true,
        requestSnapshot: () => {},
        warnOfSlowExecution: () => void this.slowExecutionWarnings++,
        reportProgress: () => void this.progressReports++,
        count: commands.length,
        bytes: Buffer.concat(commands),
        start: (i) => ends[i - 1] ?? 0,
        end: (i) => ends[i] ?? 0,
        session: () => this.session,
      },
      {
        isWanted: (i) => this.wantsResults || (this.comparesResults && i !== summarized),
        summarize: (summary) => {
          summarized = results.length;
          this.summaries.push(summary);
        },
        push: (result) => results.push(result),
        recordError: (code, exception) => this.recordedErrors.push({ code, exception }),
      },
    );
    return results;
  }
}
