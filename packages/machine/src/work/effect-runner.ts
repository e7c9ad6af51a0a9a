/**
 * Runs a machine's pending effects while its replica leads, and reports their outcomes to the log.
 *
 * Except for the first attempt at an effect that was recorded under this leader, the start of each
 * attempt is reported before it runs, so that the next leader knows of it if this process dies.
 * An attempt that follows an interrupted one starts right after that report has executed, and any
 * other needs an `EffectLease`. Either way the replica has just had a quorum, and has executed the
 * successes that were decided earlier, so it does not repeat a completed effect.
 */
import { type Clock, InvalidOptionError, type Logger, type Replica, RslError } from '@rsl/core';
import {
  checkOptionNames,
  ExceptionLogLimit,
  resolveLogger,
  systemClock,
  errorForLog,
} from '@rsl/core/protocol';
import type { Invocation } from '../definition/definition.ts';
import type { Effect, EffectContext, Effects } from '../definition/effect.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import { AttemptContext } from './attempt-context.ts';
import { EffectLease, leaseWaitMs } from './effect-lease.ts';
import { HeldEffects } from './held-effects.ts';
import { type Job, needsReport } from './job.ts';
import { JobQueue } from './job-queue.ts';
import type { PendingWork } from './pending-work.ts';
import { pause, Reporter } from './reporter.ts';
import { isAttemptOpen, isGuilty, isInterrupted, isSuspect, Trials } from './suspects.ts';
import { updateKinds, updatesPerReportMax } from './work-commands.ts';
import { effectIdsOf, isSetAside, payloadOf, toErrorText, type WorkItem } from './work-item.ts';

/** The part of a replica that is needed to run effects. */
export interface EffectReplica
  extends Pick<Replica, 'barrier' | 'confirm' | 'ended' | 'limits' | 'proposeMany' | 'status'> {
  /** Proposes the commands that an effect's function calls. */
  readonly propose: Replica<Invocation, unknown>['propose'];
  /** Adds a listener, as `Replica.on` does. */
  on(event: 'leading' | 'following', listener: () => void): unknown;
}

/** Options for `MachineInstance.runEffects`. */
export interface RunEffectsOptions {
  /** One function for each of the machine's `effects`. */
  readonly handlers: object;
  readonly logger?: Logger;
  readonly clock?: Clock | undefined;
}

/** Runs effects until its replica stops. */
export interface EffectRunner {
  /**
   * Starts no more attempts. If any are running or not yet reported, returns a promise that waits
   * up to 1 s for them, so that the next leader need not repeat them. It then aborts the others,
   * and waits up to 0.5 s more to report that, so that the close is not taken for a crash.
   */
  drain(): Promise<void> | undefined;
}

type Handler = (payload: unknown, context: EffectContext) => unknown;

interface RunnerMachine {
  readonly work: PendingWork;
  /** The value of `EffectContext.commands`. */
  readonly commands: object;
  readonly effects: Effects<Record<string, unknown>>;
  readonly release: Pick<ActiveRelease, 'copies' | 'isOutdated' | 'timeLimit'>;
}

interface Attempt {
  readonly job: Job;
  readonly queue: JobQueue;
  readonly controller: AbortController;
  /** Saves reading `controller.signal`, which would create the signal. */
  isAborted: boolean;
  readonly timeoutAtMs: number;
}

/** One kind of effect. */
interface Kind extends Effect {
  /** An internal option, with which tests shorten the longest wait after a failure. */
  readonly backoffMsMax?: number;
  readonly handler: Handler;
  /** In the order of their timeouts. An aborted attempt stays until it settles or times out. */
  readonly running: Set<Attempt>;
}

/** The effects that wait for this replica, during one period in which it leads. */
interface Leadership {
  readonly queues: ReadonlyMap<string, JobQueue>;
  readonly trials: Trials;
  /** An earlier leader may have tried the effects with lower IDs. */
  readonly firstOwnId: number;
  /** The local time from which those effects may run. */
  readonly inheritsAtMs: number;
  readonly lease: EffectLease;
  readonly held: HeldEffects;
  /** `queuing` until all inherited effects are in `queues`, and `trial` while suspects run. */
  phase: 'queuing' | 'open' | 'trial';
}

const tickMs = 50;
const backoffMsMin = 100;
const defaultBackoffMsMax = 60_000;
const drainMs = 1_000;
const reportAbortsMs = 500;
/** No attempt starts while this many updates are unreported. A crash repeats their effects. */
const unreportedMax = 2 * updatesPerReportMax;
/** Attempts start one after another for this long, before the event loop gets a turn. */
const sliceMs = 20;
/** A new leader queues a large backlog over several turns, so that its heartbeats go on. */
const enqueuedPerTurn = 4_096;
const guiltyMessage = 'two leaders died while this effect ran alone';

/** Throws RSL_INVALID_OPTION unless `handlers` has exactly one function for each effect. */
export function checkEffectHandlers(effects: object, handlers: unknown = {}): void {
  const names = Object.keys(effects);
  // `checkOptionNames` would expect an AbortSignal in place of the handler of an effect `signal`.
  const given = 'signal' in effects ? { ...(handlers as object), signal: undefined } : handlers;
  checkOptionNames(given, Object.fromEntries(names.map((n) => [n, true])), 'effects.');
  for (const name of names) {
    if (typeof Reflect.get(handlers as object, name) === 'function') continue;
    const reason = 'expected the function that runs this effect, because any node may come to lead';
    throw new InvalidOptionError(`effects.${name}`, reason);
  }
}

/** Includes the cause, because the message of a failed `fetch` says nothing without it. */
function describeFailure(thrown: unknown): string {
  try {
    const { cause, message = thrown } = Object(thrown) as { cause?: unknown; message?: unknown };
    return String(message) + (cause instanceof Error ? `: ${cause.message}` : '');
  } catch {
    return 'an exception that cannot be converted to text';
  }
}

function createJob(
  { firstOwnId, inheritsAtMs }: Leadership,
  fields: Pick<Job, 'attempt' | 'dueAtMs' | 'effect' | 'hasHung' | 'isInterrupted'>,
): Job {
  const { attempt, effect, hasHung, isInterrupted } = fields;
  const isInherited = effect.id < firstOwnId;
  const dueAtMs = isInherited ? Math.max(fields.dueAtMs, inheritsAtMs) : fields.dueAtMs;
  return {
    effect,
    attempt,
    isInherited,
    isInterrupted,
    dueAtMs,
    hasHung,
    quotas: undefined,
    windowShare: 0,
    heapIndex: -1,
  };
}

/**
 * True if a former leader's late report has changed the effect since the job was queued. It has
 * either ended the interrupted attempt, or used the number that this leader reported ahead, in
 * which case the log would not count a death in the attempt.
 */
const isJobStale = (job: Job, current: WorkItem): boolean =>
  job.isInterrupted
    ? !isInterrupted(current)
    : needsReport(job) && !isAttemptOpen(current, job.attempt);

export class LeaderEffectRunner implements EffectRunner {
  readonly #replica: EffectReplica;
  readonly #work: PendingWork;
  readonly #release: RunnerMachine['release'];
  readonly #commands: unknown;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #idOf: (effect: WorkItem) => string;
  readonly #kinds = new Map<string, Kind>();
  readonly #reporter: Reporter;
  readonly #logLimit = new ExceptionLogLimit();
  /** A new object each time that the replica begins to lead, and undefined while it does not. */
  #election: object | undefined;
  /** Defined once the replica has executed what the earlier leaders have reported. */
  #leadership: Leadership | undefined;
  /** The last skipped slot for which this replica has proposed to narrow the blocks. */
  #narrowedThrough = 0;
  #hasBlamed = false;
  #isUpdateDeferred = false;
  #sliceEndMs = -Infinity;
  #stopTicks: (() => void) | undefined;
  #draining: { readonly untilMs: number; readonly resolves: (() => void)[] } | undefined;

  constructor(
    replica: EffectReplica,
    machine: RunnerMachine,
    { clock = systemClock, handlers, logger }: RunEffectsOptions,
  ) {
    checkEffectHandlers(machine.effects, handlers);
    const { group, self, state } = replica.status();
    this.#replica = replica;
    this.#work = machine.work;
    this.#release = machine.release;
    this.#commands = machine.commands;
    this.#clock = clock;
    this.#logger = logger ?? resolveLogger(undefined, group, self);
    this.#idOf = effectIdsOf(group);
    this.#reporter = new Reporter(replica, clock, () => this.#deferUpdate());
    for (const [name, effect] of Object.entries(machine.effects)) {
      const handler = (Reflect.get(handlers, name) as Handler).bind(handlers);
      const { key } = effect;
      const timed = key && {
        key: (payload: unknown) =>
          this.#release.timeLimit.run(`the key of ${name}`, () => key(payload)),
      };
      this.#kinds.set(name, { ...effect, ...timed, handler, running: new Set() });
    }
    this.#work.listener = {
      onEffectAdded: (effect) => this.#admit(effect),
      onFailed: (item, err) => this.#onTimerFailed(item, err),
      onSlotSkipped: () => {
        this.#blame();
        this.#deferUpdate();
      },
      onLoaded: () => {
        this.#blame();
        if (this.#election !== undefined) void this.#takeOver();
      },
    };
    this.#blame();
    replica.on('leading', () => this.#election === undefined && void this.#takeOver());
    replica.on('following', () => this.#stopLeading('this node no longer leads'));
    replica.ended.addEventListener('abort', () => this.#onEnded());
    if (state === 'leader') void this.#takeOver();
  }

  // ---- leadership

  async #takeOver(): Promise<void> {
    const election = (this.#election = {});
    this.#withdrawStarts();
    this.#leadership = undefined;
    await this.#reporter.flush();
    if (this.#kinds.size > 0) await this.#awaitBarrier(() => this.#election === election);
    if (this.#election !== election || this.#replica.ended.aborted) return;
    const onKeyFailed = (effect: WorkItem, err: unknown): void =>
      this.#warn('effect-key-failed', effect, { err }, "a side effect's `key` function threw");
    const queues = new Map<string, JobQueue>();
    for (const [name, kind] of this.#kinds) queues.set(name, new JobQueue(kind, onKeyFailed));
    const { items, nextId } = this.#work;
    const isNeeded = (): boolean => this.#election === election;
    const barrier = (): Promise<void> => this.#awaitBarrier(isNeeded);
    const recover = (): Promise<void> => pause(this.#clock, this.#replica.ended).then(barrier);
    const onConfirmed = (): void => this.#deferUpdate();
    const leadership: Leadership = {
      queues,
      trials: new Trials(),
      firstOwnId: nextId,
      inheritsAtMs: this.#clock.nowMs() + leaseWaitMs,
      lease: new EffectLease(this.#clock, barrier, this.#update),
      held: new HeldEffects({ replica: this.#replica, isNeeded, recover, onConfirmed }),
      phase: 'queuing',
    };
    this.#leadership = leadership;
    const runningIds = new Set(this.#attempts.map(({ job }) => job.effect.id));
    const [suspects, others]: [WorkItem[], WorkItem[]] = [[], []];
    for (const item of items.values()) {
      if (this.#isPendingEffect(item) && !runningIds.has(item.id))
        (isSuspect(item) ? suspects : others).push(item);
    }
    const confirmation =
      suspects.length + others.length > 0 ? leadership.held.confirm() : undefined;
    if (confirmation !== undefined) await confirmation;
    if (this.#leadership !== leadership) return;
    this.#enqueue(suspects);
    for (let i = 0; i < others.length; i += enqueuedPerTurn) {
      if (i > 0) await new Promise<void>((resolve) => this.#clock.defer(resolve));
      if (this.#leadership !== leadership) return;
      this.#enqueue(others.slice(i, i + enqueuedPerTurn));
    }
    leadership.phase = 'open';
    this.#deferUpdate();
  }

  async #awaitBarrier(isNeeded: () => boolean): Promise<void> {
    const replica = this.#replica;
    while (isNeeded() && !replica.ended.aborted) {
      try {
        await replica.barrier('linearizable');
        return;
      } catch {
        await pause(this.#clock, replica.ended);
      }
    }
  }

  #stopLeading(reason: string): void {
    this.#withdrawStarts();
    this.#election = this.#leadership = undefined;
    const error = new RslError('RSL_ABORTED', `${reason}; the next leader runs the effect again`);
    for (const attempt of this.#attempts) this.#abort(attempt, error);
  }

  /** Ends the attempts that were reported ahead, or the next leader would take them for a crash. */
  #withdrawStarts(): void {
    for (const { ahead } of this.#leadership?.queues.values() ?? []) {
      for (const { attempt, effect } of ahead)
        this.#reporter.add([updateKinds.withdrawn, effect.id, attempt]);
      ahead.clear();
    }
  }

  #onEnded(): void {
    this.#stopLeading('this node has stopped');
    for (const { running } of this.#kinds.values()) running.clear();
    this.#update();
  }

  drain(): Promise<void> | undefined {
    const draining = (this.#draining ??= { untilMs: this.#clock.nowMs() + drainMs, resolves: [] });
    this.#withdrawStarts();
    if (!this.#isBusy) return undefined;
    this.#deferUpdate();
    return new Promise((resolve) => void draining.resolves.push(resolve));
  }

  #updateDrain(nowMs: number): void {
    if (this.#draining === undefined) return;
    const { resolves, untilMs } = this.#draining;
    if (nowMs >= untilMs) this.#stopLeading('this node is closing');
    const hasReported = this.#reporter.size === 0 || nowMs >= untilMs + reportAbortsMs;
    if (nowMs >= untilMs ? hasReported : !this.#isBusy)
      for (const resolve of resolves.splice(0)) resolve();
  }

  get #attempts(): Attempt[] {
    return [...this.#kinds.values()].flatMap(({ running }) => [...running]);
  }

  get #isRunning(): boolean {
    for (const { running } of this.#kinds.values()) if (running.size > 0) return true;
    for (const { starting } of this.#leadership?.queues.values() ?? [])
      if (starting.size > 0) return true;
    return false;
  }

  get #isBusy(): boolean {
    return !this.#replica.ended.aborted && (this.#isRunning || this.#reporter.size > 0);
  }

  // ---- choosing what runs

  #isPendingEffect(item: WorkItem | undefined): boolean {
    return item?.kind === 'effect' && !isSetAside(item);
  }

  /** Queues an effect that is new or has changed, once its slot is confirmed. */
  #admit(effect: WorkItem): void {
    if (this.#leadership === undefined) return;
    this.#leadership.held.add(effect);
    this.#deferUpdate();
  }

  #enqueue(effects: readonly WorkItem[]): void {
    const leadership = this.#leadership;
    if (leadership === undefined || effects.length === 0) return;
    const dueAtMs = this.#clock.nowMs();
    const suspects: Job[] = [];
    for (const effect of effects) {
      const queue = leadership.queues.get(effect.name);
      const attempt = effect.status.started + 1;
      const previous = { hasHung: false, isInterrupted: isInterrupted(effect) };
      const job = createJob(leadership, { effect, attempt, dueAtMs, ...previous });
      if (queue === undefined) this.#warnOfUnknown(effect);
      else if (isGuilty(effect)) this.#setAside(effect);
      else if (isSuspect(effect)) suspects.push(job);
      else queue.add(job);
    }
    if (suspects.length > 0) leadership.trials.add(suspects, (name) => this.#kindOf(name));
  }

  #kindOf(name: string): Kind {
    return this.#kinds.get(name) as Kind;
  }

  /** Leaves the slot that is executing, and lets several events share one update. */
  #deferUpdate(): void {
    if (this.#isUpdateDeferred) return;
    this.#isUpdateDeferred = true;
    this.#clock.defer(() => {
      this.#isUpdateDeferred = false;
      this.#update();
    });
  }

  /**
   * Lets the commands of a skipped slot run again with other arguments. A leader that was started
   * with new code leaves them blocked, so that no call can stop the group before the switch.
   */
  #narrowBlocks(): void {
    const slot = this.#work.blocklist.narrowableThrough;
    if (slot <= this.#narrowedThrough || this.#release.isOutdated) return;
    this.#narrowedThrough = slot;
    this.#reporter.add([updateKinds.narrowed, slot, 0]);
  }

  /**
   * Names the handler in which an earlier process has ended, once its slot is skipped. Any replica
   * does this, because the leader may never have reached the slot.
   */
  #blame(): void {
    const { handler = '', slot = 0 } = this.#release.copies.watchdog?.unfinished ?? {};
    if (this.#hasBlamed || handler === '' || !this.#work.hasSuspectsIn(slot)) return;
    this.#hasBlamed = true;
    this.#reporter.add([updateKinds.blamed, slot, handler]);
  }

  /** Does whatever is due, and keeps the timer running for as long as there is work. */
  readonly #update = (): void => {
    const nowMs = this.#clock.nowMs();
    this.#sliceEndMs = nowMs + sliceMs;
    for (const kind of this.#kinds.values()) this.#expireAttempts(kind, nowMs);
    this.#updateDrain(nowMs);
    const leadership = this.#draining === undefined ? this.#leadership : undefined;
    let hasQueued = false;
    if (leadership !== undefined) {
      this.#enqueue(leadership.held.take());
      this.#reportMessages();
      this.#narrowBlocks();
      this.#startDueJobs(leadership, nowMs);
      const { queues, trials } = leadership;
      hasQueued = !trials.isEmpty || [...queues.values()].some(({ isEmpty }) => !isEmpty);
    }
    if (hasQueued || this.#isBusy) this.#stopTicks ??= this.#clock.everyMs(tickMs, this.#update);
    else {
      this.#stopTicks?.();
      this.#stopTicks = undefined;
    }
  };

  #startDueJobs(leadership: Leadership, nowMs: number): void {
    const { queues, trials } = leadership;
    if (leadership.phase === 'trial' && !this.#isRunning) {
      trials.onEnded(nowMs);
      leadership.phase = 'open';
    }
    if (leadership.phase !== 'open' || this.#reporter.size >= unreportedMax) return;
    const hasTrials = !trials.isEmpty && nowMs >= leadership.inheritsAtMs;
    const isReserved = hasTrials && trials.tryReserve(nowMs);
    if (!isReserved) for (const queue of queues.values()) this.#reportAhead(queue, nowMs);
    let needsLease = false;
    for (const queue of queues.values()) needsLease ||= queue.needsLease;
    if (needsLease) leadership.lease.renewIfDue(nowMs);
    if (!isReserved) for (const name of queues.keys()) this.#startJobsOf(name, leadership);
    // A trial need not wait for its turn if no other effect runs, or is about to.
    if (!hasTrials || this.#isRunning || (needsLease && !isReserved)) return;
    leadership.phase = 'trial';
    const jobs = trials.take(nowMs);
    for (const job of jobs) queues.get(job.effect.name)?.starting.add(job);
    void this.#reportAndStart(leadership, jobs);
  }

  #startJobsOf(name: string, leadership: Leadership): void {
    const { concurrencyMax, running } = this.#kindOf(name);
    const { lease, queues } = leadership;
    const queue = queues.get(name) as JobQueue;
    if (queue.isEmpty) return;
    const reported: Job[] = [];
    let untilMs: number | undefined;
    // An effect's function runs within this loop, and may take long or close the node.
    while (running.size + queue.starting.size < concurrencyMax && this.#mayStart(leadership)) {
      const startMs = this.#clock.nowMs();
      if (startMs >= (untilMs ??= startMs + sliceMs)) {
        this.#deferUpdate();
        break;
      }
      const job = queue.take(startMs, lease.isHeld(startMs));
      if (job === undefined) break;
      const current = this.#work.items.get(job.effect.id);
      if (current === undefined || !this.#isPendingEffect(current)) queue.release(job);
      else if (isJobStale(job, current)) {
        queue.release(job);
        this.#admit(current);
      } else if (job.isInterrupted) {
        queue.starting.add(job);
        reported.push(job);
      } else void this.#attempt(job, queue, startMs);
    }
    if (reported.length > 0) void this.#reportAndStart(leadership, reported);
  }

  #mayStart(leadership: Leadership): boolean {
    return this.#leadership === leadership && this.#draining === undefined;
  }

  // ---- attempts

  #reportAhead(queue: JobQueue, nowMs: number): void {
    const jobs: Job[] = [];
    for (let job; (job = queue.takeAhead(nowMs)) !== undefined; ) {
      this.#reporter.add([updateKinds.started, job.effect.id, job.attempt]);
      jobs.push(job);
    }
    if (jobs.length === 0) return;
    void this.#reporter.flush().then(() => {
      for (const job of jobs) queue.onReported(job);
      this.#deferUpdate();
    });
  }

  async #reportAndStart(leadership: Leadership, jobs: Job[]): Promise<void> {
    const isSolo = leadership.phase === 'trial' && jobs.length === 1;
    const kind = isSolo ? updateKinds.startedSolo : updateKinds.started;
    for (const { attempt, effect } of jobs) this.#reporter.add([kind, effect.id, attempt]);
    await this.#reporter.flush();
    for (const job of jobs) {
      const { attempt, effect } = job;
      const queue = leadership.queues.get(effect.name) as JobQueue;
      queue.starting.delete(job);
      const current = this.#work.items.get(effect.id);
      const mayStart = this.#mayStart(leadership) && this.#isPendingEffect(current);
      if (mayStart && isAttemptOpen(current as WorkItem, attempt)) {
        if (isSolo) this.#warnOfSuspect(effect, attempt);
        void this.#attempt(job, queue, this.#clock.nowMs());
        continue;
      }
      queue.release(job);
      this.#reportFailure(job);
      // A former leader has used this number, so the log would not count a death in the attempt.
      if (mayStart) this.#admit(current as WorkItem);
    }
    this.#deferUpdate();
  }

  async #attempt(job: Job, queue: JobQueue, startMs: number): Promise<void> {
    const { effect } = job;
    const kind = this.#kindOf(effect.name);
    const controller = new AbortController();
    const timeoutAtMs = startMs + kind.timeoutMs;
    const attempt: Attempt = { job, queue, controller, isAborted: false, timeoutAtMs };
    kind.running.add(attempt);
    const context = new AttemptContext(this.#idOf(effect), job, controller, this.#commands);
    // Make an exception a rejection, so that it is handled after the other attempts have started.
    const run = async (): Promise<unknown> => kind.handler(payloadOf(effect), context);
    try {
      await run();
      // The function may have returned because of the abort, without having done its work.
      if (attempt.isAborted) controller.signal.throwIfAborted();
      kind.running.delete(attempt);
      queue.release(job);
      this.#reporter.add([updateKinds.succeeded, effect.id, job.attempt]);
    } catch (error) {
      if (!attempt.isAborted) this.#reportFailure(job);
      if (kind.running.has(attempt)) this.#retry(attempt, error, /* hasHung */ false);
    }
    this.#deferUpdate();
    const leadership = this.#leadership;
    const nowMs = this.#clock.nowMs();
    queue.recordDuration(nowMs - startMs);
    if (leadership !== undefined && this.#mayStart(leadership) && nowMs < this.#sliceEndMs)
      this.#startDueJobs(leadership, nowMs);
  }

  #reportFailure({ attempt, effect }: Job): void {
    this.#reporter.add([updateKinds.failed, effect.id, attempt]);
  }

  #abort(attempt: Attempt, error: RslError): void {
    if (attempt.isAborted) return;
    attempt.isAborted = true;
    this.#reportFailure(attempt.job);
    attempt.controller.abort(error);
  }

  #expireAttempts({ running, timeoutMs }: Kind, nowMs: number): void {
    for (const attempt of running) {
      if (attempt.timeoutAtMs > nowMs) return;
      const message = `the effect did not finish within its timeoutMs of ${timeoutMs}`;
      const error = new RslError('RSL_ABORTED', message);
      this.#abort(attempt, error);
      attempt.queue.recordDuration(timeoutMs);
      this.#retry(attempt, error, /* hasHung */ true);
    }
  }

  #retry(failed: Attempt, err: unknown, hasHung: boolean): void {
    const { attempt, effect } = failed.job;
    const { backoffMsMax = defaultBackoffMsMax, running } = this.#kindOf(effect.name);
    running.delete(failed);
    failed.queue.release(failed.job);
    const current = this.#work.items.get(effect.id);
    // A migration has rewritten the effect, or another leader has ended it.
    if (current?.name !== effect.name || current.payload !== effect.payload)
      return this.#isPendingEffect(current)
        ? this.#admit(current as WorkItem)
        : this.#deferUpdate();
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    const earlierFailures = Math.max(0, attempt - 1 - current.status.withdrawn);
    const retryInMs = Math.min(backoffMsMax, backoffMsMin * 2 ** earlierFailures);
    const dueAtMs = this.#clock.nowMs() + retryInMs;
    // Other leaders may have made attempts while this one was running.
    const next = Math.max(attempt, current.status.started) + 1;
    const previous = { hasHung, isInterrupted: next > attempt + 1 && isInterrupted(current) };
    const job = createJob(leadership, { effect: current, attempt: next, dueAtMs, ...previous });
    leadership.queues.get(effect.name)?.add(job);
    this.#work.backlogOf('effect', effect.name).failures += 1;
    const message = this.#fitIntoReport(toErrorText(describeFailure(err)));
    if (message !== current.status.message && this.#work.canDescribeFailure(current))
      this.#reporter.add([updateKinds.describedFailing, effect.id, message]);
    this.#warn('effect-failed', effect, { attempt, retryInMs, err }, 'a side effect failed');
  }

  // ---- work that is set aside, and the log

  #setAside(effect: WorkItem): void {
    this.#reporter.add([updateKinds.setAside, effect.id, guiltyMessage]);
    const fields = { event: 'effect-set-aside', effect: effect.name, id: this.#idOf(effect) };
    const message = `setting a side effect aside, because ${guiltyMessage}`;
    this.#logger.error({ ...fields, setAsideId: effect.id }, message);
  }

  #onTimerFailed(timer: WorkItem, exception: unknown): void {
    const { id, name } = timer;
    this.#deferUpdate();
    if (!this.#logLimit.tryLog(`timer ${name}`, this.#clock.nowMs())) return;
    const err = errorForLog(exception, payloadOf(timer));
    const fields = { event: 'timer-set-aside', command: name, setAsideId: id, err };
    this.#logger.error(fields, 'a timer or sessionEnded failed, and is set aside');
  }

  /** Replicates this replica's messages of errors, so that they outlast it. */
  #reportMessages(): void {
    for (const [id, message] of this.#work.localMessages) {
      if (message.isReported) continue;
      message.isReported = true;
      this.#reporter.add([updateKinds.described, id, this.#fitIntoReport(message.text)]);
    }
  }

  #fitIntoReport(text: string): string {
    // A character takes at most three bytes.
    return text.slice(0, Math.floor((this.#replica.limits.commandBytesMax - 24) / 3));
  }

  #warnOfSuspect(effect: WorkItem, attempt: number): void {
    this.#logger.warn(
      { event: 'effect-suspected', effect: effect.name, id: this.#idOf(effect), attempt },
      'running a side effect alone, because leaders have died while it ran',
    );
  }

  #warnOfUnknown(effect: WorkItem): void {
    const message =
      "a pending side effect cannot run, because the leader's code lacks it; it is set aside " +
      'when the group switches to that code';
    this.#warn('effect-unknown', effect, {}, message);
  }

  #warn(event: string, effect: WorkItem, fields: object, message: string): void {
    if (!this.#logLimit.tryLog(effect.name, this.#clock.nowMs())) return;
    const error = 'err' in fields && { err: errorForLog(fields.err, payloadOf(effect)) };
    const id = this.#idOf(effect);
    this.#logger.warn({ event, effect: effect.name, id, ...fields, ...error }, message);
  }
}
