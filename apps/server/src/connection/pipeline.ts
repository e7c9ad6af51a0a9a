/**
 * Executes the commands of one connection in order, and writes their replies. It executes one *run*
 * at a time: a series of writes, a series of reads, or any other command; see `RunQueue`.
 */
import { unreachable } from '@rsl/contracts';
import {
  OverloadedError,
  type ReadLevel,
  type ResultListener,
  type RslError,
  isRslError,
} from '@rsl/core';
import type { WorkLane, WorkShare } from '@rsl/core/internal';
import type { BlockingCall } from '../blocking/blocked-command.ts';
import type { ClientLimits } from '../client-limits.ts';
import { Cursor } from '../encoding.ts';
import type { ServerContext } from '../server-commands/command-types.ts';
import {
  answeredCountOf,
  type CommandRun,
  type CompleteExec,
  createBundle,
  createReadRun,
  createWriteRun,
  memoryBytesOf,
  type ReadRun,
  replyCountOf,
  type WriteRun,
} from './command-run.ts';
import { isLocalFailure } from './discovering-hosts.ts';
import { formatErrorReply, limitReply } from './error-reply.ts';
import type { OutputBuffer } from './output-buffer.ts';
import type { Retrier, RetryQueue } from './retry-queue.ts';
import { RunQueue } from './run-queue.ts';

export interface PipelineCallbacks {
  /** Called when a run finishes or pauses, which may change `hasCapacity` and `memoryBytes`. */
  onProgress(): void;
  /** The replies to writes that have executed are missing, so the connection must be closed. */
  onRepliesLost(): void;
  /** Throws RSL_OVERLOADED if the user may not propose. */
  checkMemory(): void;
  /** Returns the user whose turns the connection takes. */
  user(): unknown;
  /** Set if the client can fail over. Replaces the error replies when this server cannot serve. */
  readonly onUnavailable?: (() => void) | undefined;
}

/** An error that ends a command without a reply. Only for the last command of a connection. */
export const noReply = Symbol('noReply');

/**
 * What the pipeline is doing. A *call* is a write or an async command in progress. It cannot be
 * withdrawn, so it keeps even a closed pipeline alive.
 */
type State =
  | 'between-runs'
  | 'output-full' // The next run waits until the client has read its replies.
  | 'running'
  | 'reads-paused' // The rest of the current run waits until the client has read its replies.
  | 'in-call'
  | 'closed-in-call'
  | 'closed';

/** One cursor serves all connections, because each use of it is synchronous. */
const cursor = new Cursor();

export class Pipeline implements ResultListener, Retrier {
  /** Call `advance` after adding commands. */
  readonly queue: RunQueue;
  readonly #server: ServerContext;
  readonly #limits: ClientLimits;
  readonly #output: OutputBuffer;
  readonly #workShare: WorkShare;
  readonly #lane: WorkLane;
  readonly #retries: RetryQueue;
  readonly #callbacks: PipelineCallbacks;
  #state: State = 'between-runs';
  /** Defined in the states `running`, `reads-paused` and `in-call`. */
  #currentRun: CommandRun | undefined;
  /** Keeps `advance` from recursing when a run finishes synchronously. */
  #isAdvancing = false;
  /**
   * Stops waiting for a read barrier or a transaction when the client disconnects. The transaction
   * may still execute, but its replies then need not be computed.
   */
  readonly #abortController = new AbortController();
  #onCallEnded: (() => void) | undefined;
  /**
   * The error of the last run, if it timed out. While this is set, the queue may be long.
   * Otherwise, during an outage, a client that sent 80 runs would wait for about ten timeouts in a
   * row, because only 8 runs are queued at a time.
   */
  #timeoutError: unknown;
  /** No run times out until `timeoutMs` after this time, so waits for the client do not count. */
  #resumedAtMs = 0;
  /** Whether this connection is included in `#workShare.busyCount`. */
  #isBusy = false;

  constructor(
    server: ServerContext,
    output: OutputBuffer,
    retries: RetryQueue,
    callbacks: PipelineCallbacks,
  ) {
    this.#server = server;
    this.#limits = server.limits;
    this.#output = output;
    this.#workShare = server.workShare;
    this.#lane = server.workShare.requests;
    this.#retries = retries;
    this.#callbacks = callbacks;
    this.queue = new RunQueue(server, () => this.#updateBusy());
  }

  get isIdle(): boolean {
    return this.#currentRun === undefined && this.queue.isEmpty;
  }

  get #isClosed(): boolean {
    return this.#state === 'closed' || this.#state === 'closed-in-call';
  }

  get #isWaitingForClient(): boolean {
    return this.#state === 'output-full' || this.#state === 'reads-paused';
  }

  get isRunning(): boolean {
    return this.#currentRun !== undefined;
  }

  /** The blocking command, if it is waiting for an item. */
  get blocked(): BlockingCall | undefined {
    const { blockingCommand } = this.queue;
    return blockingCommand?.isWaiting === true ? blockingCommand : undefined;
  }

  /** The memory of the command that the replica would keep even after a close. */
  get inCallBytes(): number {
    const run = this.#currentRun;
    return this.#state === 'in-call' && run ? memoryBytesOf(run) + this.queue.execBytes : 0;
  }

  get hasCapacity(): boolean {
    return this.queue.hasRoom && (!this.queue.isLong || this.#timeoutError !== undefined);
  }

  /** Starts the next run unless one is in progress. */
  advance(): void {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    while (this.#state === 'between-runs' || this.#state === 'output-full') {
      if (this.#output.isFull) {
        this.#state = 'output-full';
        break;
      }
      this.#stopWaitingForClient();
      const next = this.queue.take();
      if (next === undefined) break;
      this.#setCurrentRun(next);
      if (!this.#tryPause(next)) this.#startRun(next);
    }
    this.#isAdvancing = false;
    this.#updateBusy();
  }

  /**
   * Updates the count of busy connections, which share the limits on pending work. A client that is
   * blocked or is not reading its replies is not counted, so it cannot reduce the others' shares.
   */
  #updateBusy(): void {
    const isBusy = !this.isIdle && !this.#isWaitingForClient && this.blocked === undefined;
    this.#workShare.busyCount += Number(isBusy) - Number(this.#isBusy);
    this.#isBusy = isBusy;
  }

  onOutputDrained(): void {
    this.#stopWaitingForClient();
    this.advance();
  }

  #stopWaitingForClient(): void {
    if (!this.#isWaitingForClient) return;
    const run = this.#currentRun;
    this.#resumedAtMs = performance.now();
    this.#setCurrentRun(run);
    if (run?.kind === 'read') this.#resumeReads(run);
  }

  #setCurrentRun(run: CommandRun | undefined): void {
    this.#currentRun = run;
    this.#state = run === undefined ? 'between-runs' : 'running';
  }

  close(): void {
    if (!this.#isClosed) this.#state = this.#state === 'in-call' ? 'closed-in-call' : 'closed';
    this.#currentRun = undefined;
    this.queue.close();
    this.#updateBusy();
    this.#retries.leave(this);
    this.#abortController.abort(noReply); // Without a reason, `abort` would create an error.
    this.queue.blockingCommand?.abandon();
  }

  /** Resolves once nothing else keeps the closed pipeline, and so its connection, alive. */
  async whenReleased(): Promise<void> {
    if (this.#state !== 'closed-in-call') return;
    await new Promise<void>((resolve) => (this.#onCallEnded = resolve));
  }

  #beginCall(): void {
    this.#state = this.#isClosed ? 'closed-in-call' : 'in-call';
  }

  #endCall(): void {
    if (this.#state === 'in-call') this.#state = 'running';
    else if (this.#state === 'closed-in-call') this.#state = 'closed';
    this.#onCallEnded?.();
  }

  /** Receives the replies to the current run's writes. `bytes` is empty if they were too large. */
  result(_index: number, bytes: Uint8Array): void {
    this.resultRange(0, bytes, 0, bytes.length);
  }

  resultRange(_index: number, bytes: Uint8Array, start: number, end: number): void {
    this.#endCall();
    if (this.#isClosed) return;
    // Ignore `outputBytesMax`: the writes have taken effect, so the client needs their replies.
    if (start === end) return this.#callbacks.onRepliesLost();
    const run = this.#currentRun;
    if (run?.kind === 'write') return this.#onWriteResult(run, bytes, start, end);
    this.#reply(bytes, start, end);
  }

  #reply(bytes: Uint8Array, start: number, end: number): void {
    this.#output.appendCopy(bytes, start, end);
    this.#finishRun();
  }

  #onWriteResult(run: WriteRun, bytes: Uint8Array, start: number, end: number): void {
    const acceptedEnd = run.progress.onResult(bytes, start, end);
    const { isComplete } = run.progress;
    // Slow scripts and a spent work budget are no outage, so they must not time out later runs.
    if (!isComplete || run.bundle.scriptCount > 0) this.#resumedAtMs = performance.now();
    if (acceptedEnd === start) return this.#retries.wait(this);
    this.#retries.leave(this);
    // Copy the bytes, because they are valid only during this call.
    if (run.complete)
      return this.#completeExec(run.complete, Buffer.from(bytes.subarray(start, end)));
    this.#output.appendCopy(bytes, start, acceptedEnd);
    if (isComplete) return this.#finishRun();
    // Queue the rest, so that it waits if the client is not reading its replies.
    this.#setCurrentRun(undefined);
    this.queue.putBack(run);
    this.advance();
  }

  #completeExec(complete: CompleteExec, result: Buffer): void {
    const hold = (bytes: number): boolean => {
      if (!this.#isClosed) this.queue.execBytes += bytes;
      this.#callbacks.onProgress();
      return !this.#isClosed;
    };
    if (!hold(result.length)) return;
    this.#beginCall();
    void complete(result, hold).then((reply) => {
      this.#endCall();
      if (!this.#isClosed) this.#reply(reply, 0, reply.length);
    });
  }

  /** Charges for work that cannot wait. The connection's next commands wait instead. */
  #charge<Result>(work: () => Result): Result {
    const startMs = this.#lane.clock.nowMs();
    const result = work();
    this.#lane.chargeOutOfTurn(startMs, this.#callbacks.user());
    return result;
  }

  /** Called by the retry queue. */
  retry(): void {
    this.#resumedAtMs = performance.now();
    if (this.#currentRun?.kind === 'write') this.#propose(this.#currentRun);
  }

  /** Called when the current run starts to wait for the client or, if it blocks, for an item. */
  onWaiting(): void {
    this.#updateBusy();
    this.#callbacks.onProgress();
  }

  error(_index: number, error: unknown): void {
    this.#endCall();
    this.#failRun(error);
  }

  /** Returns true if the run will start later, after a blocked client of another server. */
  #tryPause(run: CommandRun): boolean {
    const isLocalRead = run.kind === 'read' && run.level !== 'linearizable';
    const { waiters } = this.#server;
    if (run.kind === 'reply' || isLocalRead || !waiters.hasWaiters) return false;
    return waiters.tryPause(() => (this.#isClosed ? undefined : this.#startRun(run)));
  }

  #startRun(run: CommandRun): void {
    // Do not start an expired run. Its writes could execute although the client gets a timeout.
    if (this.#hasExpired(run)) return this.#failRun(this.#refuseExpired(run));
    switch (run.kind) {
      case 'write':
        return this.#propose(run);
      case 'read':
        return this.#whenReadable(run.level, run.receivedAtMs, () => this.#executeReads(run));
      case 'reply':
        this.#output.append(Buffer.from(run.latin1, 'latin1'));
        return this.#finishRun();
      case 'blocking':
        return run.command.start(this, this.#retries);
      case 'async':
        return this.#runAsync(run);
      case 'slot':
        return this.#whenReadable('local', run.receivedAtMs, (slot) => {
          this.#output.reply.integer(slot);
          this.#flushAndFinishRun();
        });
      case 'watch':
        return this.#whenReadable('linearizable', run.receivedAtMs, () => this.#watch(run));
      case 'exec':
        return this.#exec(run);
      default:
        return unreachable(run);
    }
  }

  #propose({ bundle, progress, receivedAtMs }: WriteRun): void {
    try {
      this.#callbacks.checkMemory();
      const timeoutMs = this.#remainingMs(receivedAtMs);
      const bytes = this.#server.waiters.addHeader(progress.nextProposal());
      this.#beginCall();
      if (bundle.hasTransaction) return this.#proposeAbortably(bytes, timeoutMs);
      this.#server.replica.proposeMany([bytes], this, { timeoutMs });
    } catch (error) {
      this.error(0, error);
    }
  }

  #proposeAbortably(bundle: Uint8Array, timeoutMs: number): void {
    const { signal } = this.#abortController;
    this.#server.replica.propose(bundle, { signal, timeoutMs }).then(
      (bytes) => this.result(0, bytes),
      (error: RslError) => this.error(0, error),
    );
  }

  /** Calls `onReady` once the local state is current enough for a read at `level`. */
  #whenReadable(level: ReadLevel, receivedAtMs: number, onReady: (slot: number) => void): void {
    const { replica, waiters } = this.#server;
    const { signal } = this.#abortController;
    replica.barrier(level, { signal, timeoutMs: this.#remainingMs(receivedAtMs) }).then(
      (slot) => {
        if (this.#isClosed) return;
        if (level !== 'linearizable' || !waiters.hasReadyKeys) return onReady(slot);
        // Blocked clients go first. The second barrier fails if the replica has since diverged.
        const resume = (): void => this.#whenReadable('local', performance.now(), onReady);
        void waiters.serveReadyKeys().then(resume);
      },
      (error: unknown) => this.#failRun(error),
    );
  }

  /** Calls `barrier` again, so that the reads fail if the replica has since diverged or stopped. */
  #resumeReads(run: ReadRun): void {
    this.#whenReadable('local', performance.now(), () => this.#executeReads(run));
  }

  /** Like `resumeReads`, but in the connection's next turn. */
  async #deferReads(run: ReadRun): Promise<void> {
    await this.#lane.turn(this.#callbacks.user());
    try {
      await this.#server.replica.barrier('local', { timeoutMs: this.#limits.timeoutMs });
      if (!this.#isClosed) this.#executeReads(run, /* hasTurn */ true);
    } catch (error) {
      this.#failRun(error);
    }
  }

  /** Continues the run once replicated time is current. */
  #refreshTime(run: ReadRun): void {
    this.#server.timeRefresher.refresh().then(
      () => {
        run.hasCurrentTime = true;
        if (!this.#isClosed) this.#resumeReads(run);
      },
      (error: unknown) => this.#failRun(error),
    );
  }

  #executeReads(run: ReadRun, hasTurn = false): void {
    const [lane, output] = [this.#lane, this.#output];
    if (hasTurn ? lane.isSliceOver : lane.mustWait) {
      void this.#deferReads(run);
      return;
    }
    const startMs = lane.clock.nowMs();
    const { reply } = output;
    const { bytes } = run.bundle;
    let needsTime = false;
    let execReply: Buffer | undefined;
    reply.version = run.bundle.version;
    cursor.reset(bytes, run.offset, bytes.length);
    while (cursor.offset < cursor.end && !output.isFull) {
      const replyStart = reply.length;
      needsTime = !this.#server.machine.tryRead(cursor, reply, run.hasCurrentTime);
      if (needsTime) break;
      limitReply(reply, replyStart, this.#limits.outputBytesMax);
      if (run.complete) execReply = reply.takeFrom(replyStart);
      else run.answered += 1;
      run.offset = cursor.offset;
      output.scheduleFlush();
      if (lane.shouldYield(startMs)) break;
    }
    lane.charge(startMs, this.#callbacks.user());
    if (needsTime) return this.#refreshTime(run);
    if (run.complete && execReply) return this.#completeExec(run.complete, execReply);
    if (run.offset === bytes.length) return this.#finishRun();
    if (!output.isFull) {
      void this.#deferReads(run);
      return;
    }
    this.#state = 'reads-paused';
    this.onWaiting();
  }

  #runAsync({ handler, respVersion }: CommandRun & { kind: 'async' }): void {
    this.#beginCall();
    this.#charge(handler).then(
      (writeReply) => {
        this.#endCall();
        if (this.#isClosed) return;
        const { reply } = this.#output;
        const replyStart = reply.length;
        reply.version = respVersion;
        this.#charge(() => writeReply(reply));
        limitReply(reply, replyStart, this.#limits.outputBytesMax);
        this.#flushAndFinishRun();
      },
      (error: unknown) => this.error(0, error),
    );
  }

  #flushAndFinishRun(): void {
    this.#output.scheduleFlush();
    this.#finishRun();
  }

  #watch({ keys, watches }: CommandRun & { kind: 'watch' }): void {
    for (const key of keys) watches.add(key, this.#server.machine.keyspace.versionOf(key));
    this.#output.reply.simple('OK');
    this.#flushAndFinishRun();
  }

  #exec(run: CommandRun & { kind: 'exec' }): void {
    const { transaction, watches, respVersion, receivedAtMs } = run;
    if (watches.hasFailed) {
      this.#output.reply.error('EXECABORT Transaction discarded because a WATCH before it failed');
      return this.#flushAndFinishRun();
    }
    const bundle = createBundle(respVersion, transaction.length + watches.bytes);
    bundle.addExec(watches.versions, transaction);
    const next = bundle.hasWrites
      ? createWriteRun(bundle, receivedAtMs)
      : createReadRun(bundle, 'linearizable', receivedAtMs);
    next.complete = run.complete;
    this.queue.onReplaced(run, next);
    this.#setCurrentRun(next);
    this.#startRun(next);
  }

  /** The time left until a run times out. `receivedAtMs` is when its first command arrived. */
  #remainingMs(receivedAtMs: number): number {
    return Math.max(1, Math.ceil(this.#limits.timeoutMs - this.#elapsedMs(receivedAtMs)));
  }

  #elapsedMs(receivedAtMs: number): number {
    return performance.now() - Math.max(receivedAtMs, this.#resumedAtMs);
  }

  #refuseExpired(run: CommandRun): RslError {
    // If the previous run timed out for lack of a leader, report that cause rather than overload.
    const earlier = this.#timeoutError;
    if (isRslError(earlier, 'RSL_NOT_LEADER')) return earlier;
    const problem = `the command waited ${this.#limits.timeoutMs} ms for earlier commands`;
    const message = `${problem} and was not executed; retry with backoff`;
    const error = new OverloadedError('timeoutMs', message);
    this.#server.replica.relay.load.onRefused(replyCountOf(run) - answeredCountOf(run), error);
    return error;
  }

  #hasExpired(run: CommandRun): boolean {
    if (run.kind === 'reply' || run.kind === 'async') return false;
    return this.#elapsedMs(run.receivedAtMs) >= this.#limits.timeoutMs;
  }

  /** Answers every remaining command of the current run, if there is one, with the error. */
  #failRun(error: unknown): void {
    const run = this.#currentRun;
    if (run === undefined) return;
    if (error === noReply) return this.#finishRun();
    this.#retries.leave(this, /* hasFailed */ true);
    const { onUnavailable } = this.#callbacks;
    // Discovery and admin commands keep their errors, and a blocking command may wait for long.
    if (onUnavailable !== undefined && run.kind !== 'async') {
      const hasTimedOut = run.kind !== 'blocking' && this.#hasExpired(run);
      if (hasTimedOut || isLocalFailure(error)) return onUnavailable();
    }
    if (run.kind === 'watch') run.watches.hasFailed = true;
    const text = formatErrorReply(this.#server, error, replyCountOf(run) - answeredCountOf(run));
    for (let i = replyCountOf(run); i > answeredCountOf(run); i--) {
      this.#output.reply.error(text);
      this.#output.scheduleFlush();
    }
    this.#finishRun(run.kind !== 'blocking' && this.#hasExpired(run) ? error : undefined);
  }

  #finishRun(timeoutError?: unknown): void {
    const run = this.#currentRun;
    if (run === undefined) return;
    this.#setCurrentRun(undefined);
    if (run.kind !== 'reply') this.#timeoutError = timeoutError;
    this.queue.onAnswered(run);
    this.advance();
    this.#callbacks.onProgress();
  }
}
