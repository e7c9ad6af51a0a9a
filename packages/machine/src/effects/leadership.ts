/**
 * Decides which effects start when, during one period in which this replica leads.
 *
 * Except for the first attempt at an effect that was recorded under this leader, the start of each
 * attempt is reported before it runs, so that the next leader knows of it if this process dies.
 * An attempt that follows an interrupted one starts right after that report has executed, and any
 * other needs an `EffectLease`. Either way the replica has just had a quorum, and has executed the
 * successes that were decided earlier, so it does not repeat a completed effect.
 */
import type { Clock, Replica } from '@rsl/core';
import type { PendingWork } from '../work/pending-work.ts';
import { isAttemptOpen, isGuilty, isInterrupted, isSuspect } from '../work/suspects.ts';
import { updateKinds, updatesPerReportMax } from '../work/work-commands.ts';
import { isSetAside, toErrorText, type WorkItem } from '../work/work-item.ts';
import type { Attempts, Kind } from './attempts.ts';
import { EffectLease, leaseWaitMs } from './effect-lease.ts';
import { createJob, type Inheritance, isJobStale, type Job } from './job.ts';
import { JobQueue } from './job-queue.ts';
import { awaitBarrier, pause, type Reporter } from './reporter.ts';
import { Trials } from './trials.ts';
import { UnconfirmedEffects } from './unconfirmed-effects.ts';
import type { WorkLog } from './work-log.ts';

/** What all leaderships of a replica share. */
export interface LeadershipParts {
  readonly replica: Pick<Replica, 'barrier' | 'confirm' | 'ended'>;
  readonly clock: Clock;
  readonly work: PendingWork;
  readonly kinds: ReadonlyMap<string, Kind>;
  readonly attempts: Attempts;
  readonly reporter: Reporter;
  readonly log: WorkLog;
  readonly isDraining: () => boolean;
  /** These have `startDueJobs` called: at once, or in a later turn of the event loop. */
  readonly update: () => void;
  readonly deferUpdate: () => void;
}

const backoffMsMin = 100;
const defaultBackoffMsMax = 60_000;
/** No attempt starts while this many updates are unreported. A crash repeats their effects. */
const unreportedMax = 2 * updatesPerReportMax;
/** Attempts start one after another for this long, before the event loop gets a turn. */
export const sliceMs = 20;
/** A new leader queues a large backlog over several turns, so that its heartbeats go on. */
const enqueuedPerTurn = 4_096;
const guiltyMessage = 'two leaders died while this effect ran alone';

const isPendingEffect = (item: WorkItem | undefined): item is WorkItem =>
  item?.kind === 'effect' && !isSetAside(item);

/** Includes the cause, because the message of a failed `fetch` says nothing without it. */
function describeFailure(thrown: unknown): string {
  try {
    const { cause, message = thrown } = Object(thrown) as { cause?: unknown; message?: unknown };
    return String(message) + (cause instanceof Error ? `: ${cause.message}` : '');
  } catch {
    return 'an exception that cannot be converted to text';
  }
}

export class Leadership {
  readonly #parts: LeadershipParts;
  readonly #queues = new Map<string, JobQueue>();
  readonly #trials = new Trials();
  readonly #inheritance: Inheritance;
  readonly #lease: EffectLease;
  readonly #held: UnconfirmedEffects;
  /** `queuing` until all inherited effects are in the queues, and `trial` while suspects run. */
  #phase: 'queuing' | 'open' | 'trial' = 'queuing';
  #hasEnded = false;

  /** The replica must have executed what the earlier leaders have reported. */
  constructor(parts: LeadershipParts) {
    const { clock, deferUpdate, kinds, log, replica, update, work } = (this.#parts = parts);
    const onKeyFailed = log.onKeyFailed.bind(log);
    for (const [name, kind] of kinds) this.#queues.set(name, new JobQueue(kind, onKeyFailed));
    this.#inheritance = { firstOwnId: work.nextId, inheritsAtMs: clock.nowMs() + leaseWaitMs };
    const isNeeded = (): boolean => !this.#hasEnded;
    const barrier = (): Promise<void> => awaitBarrier(replica, clock, isNeeded);
    const recover = (): Promise<void> => pause(clock, replica.ended).then(barrier);
    this.#lease = new EffectLease(clock, barrier, update);
    this.#held = new UnconfirmedEffects({ replica, isNeeded, recover, onConfirmed: deferUpdate });
  }

  get hasQueued(): boolean {
    return !this.#trials.isEmpty || [...this.#queues.values()].some(({ isEmpty }) => !isEmpty);
  }

  /** True while an attempt runs, or waits only for the report of its start. */
  get isRunning(): boolean {
    if (!this.#parts.attempts.isEmpty) return true;
    for (const { starting } of this.#queues.values()) if (starting.size > 0) return true;
    return false;
  }

  get #mayStart(): boolean {
    return !this.#hasEnded && !this.#parts.isDraining();
  }

  end(): void {
    this.withdrawStarts();
    this.#hasEnded = true;
  }

  /** Ends the attempts that were reported ahead, or the next leader would take them for a crash. */
  withdrawStarts(): void {
    for (const { ahead } of this.#queues.values()) {
      for (const { attempt, effect } of ahead)
        this.#parts.reporter.add([updateKinds.withdrawn, effect.id, attempt]);
      ahead.clear();
    }
  }

  // ---- queuing

  /** Queues the effects that are pending already. No attempt starts before this has finished. */
  async inherit(): Promise<void> {
    const { attempts, clock, deferUpdate, work } = this.#parts;
    const runningIds = attempts.listEffectIds();
    const [suspects, others]: [WorkItem[], WorkItem[]] = [[], []];
    for (const item of work.items.values()) {
      if (isPendingEffect(item) && !runningIds.has(item.id))
        (isSuspect(item) ? suspects : others).push(item);
    }
    const confirmation = suspects.length + others.length > 0 ? this.#held.confirm() : undefined;
    if (confirmation !== undefined) await confirmation;
    if (this.#hasEnded) return;
    this.#enqueue(suspects);
    for (let i = 0; i < others.length; i += enqueuedPerTurn) {
      if (i > 0) await new Promise<void>((resolve) => clock.defer(resolve));
      if (this.#hasEnded) return;
      this.#enqueue(others.slice(i, i + enqueuedPerTurn));
    }
    this.#phase = 'open';
    deferUpdate();
  }

  /** Holds an effect that is new or has changed, until its slot is confirmed. */
  admit(effect: WorkItem): void {
    this.#held.add(effect);
    this.#parts.deferUpdate();
  }

  enqueueConfirmed(): void {
    this.#enqueue(this.#held.take());
  }

  #enqueue(effects: readonly WorkItem[]): void {
    if (effects.length === 0) return;
    const { clock, kinds, log, reporter } = this.#parts;
    const dueAtMs = clock.nowMs();
    const suspects: Job[] = [];
    for (const effect of effects) {
      const queue = this.#queues.get(effect.name);
      const attempt = effect.status.started + 1;
      const previous = { hasHung: false, isInterrupted: isInterrupted(effect) };
      const job = createJob(this.#inheritance, { effect, attempt, dueAtMs, ...previous });
      if (queue === undefined) log.onUnknownEffect(effect);
      else if (isGuilty(effect)) {
        reporter.add([updateKinds.setAside, effect.id, guiltyMessage]);
        log.onEffectSetAside(effect, guiltyMessage);
      } else if (isSuspect(effect)) suspects.push(job);
      else queue.add(job);
    }
    if (suspects.length > 0) this.#trials.add(suspects, (name) => kinds.get(name) as Kind);
  }

  /** Queues the next attempt after one that has failed, with exponential backoff. */
  retry({ attempt, effect }: Job, err: unknown, hasHung: boolean): void {
    const { clock, deferUpdate, kinds, log, reporter, work } = this.#parts;
    const { backoffMsMax = defaultBackoffMsMax } = kinds.get(effect.name) as Kind;
    const current = work.items.get(effect.id);
    // A migration has rewritten the effect, or another leader has ended it.
    if (current?.name !== effect.name || current.payload !== effect.payload)
      return isPendingEffect(current) ? this.admit(current) : deferUpdate();
    const earlierFailures = Math.max(0, attempt - 1 - current.status.withdrawn);
    const retryInMs = Math.min(backoffMsMax, backoffMsMin * 2 ** earlierFailures);
    const dueAtMs = clock.nowMs() + retryInMs;
    // Other leaders may have made attempts while this one was running.
    const next = Math.max(attempt, current.status.started) + 1;
    const previous = { hasHung, isInterrupted: next > attempt + 1 && isInterrupted(current) };
    const job = createJob(this.#inheritance, {
      effect: current,
      attempt: next,
      dueAtMs,
      ...previous,
    });
    this.#queues.get(effect.name)?.add(job);
    work.backlogOf('effect', effect.name).failures += 1;
    const message = reporter.fitText(toErrorText(describeFailure(err)));
    if (message !== current.status.message && work.canDescribeFailure(current))
      reporter.add([updateKinds.describedFailing, effect.id, message]);
    log.onAttemptFailed(effect, { attempt, retryInMs, err });
  }

  // ---- starting

  startDueJobs(nowMs: number): void {
    const [queues, trials] = [this.#queues, this.#trials];
    if (this.#phase === 'trial' && !this.isRunning) {
      trials.onEnded(nowMs);
      this.#phase = 'open';
    }
    if (this.#phase !== 'open' || this.#parts.reporter.size >= unreportedMax) return;
    const hasTrials = !trials.isEmpty && nowMs >= this.#inheritance.inheritsAtMs;
    const isReserved = hasTrials && trials.tryReserve(nowMs);
    if (!isReserved) for (const queue of queues.values()) this.#reportAhead(queue, nowMs);
    let needsLease = false;
    for (const queue of queues.values()) needsLease ||= queue.needsLease;
    if (needsLease) this.#lease.renewIfDue(nowMs);
    if (!isReserved) for (const name of queues.keys()) this.#startJobsOf(name);
    // A trial need not wait for its turn if no other effect runs, or is about to.
    if (!hasTrials || this.isRunning || (needsLease && !isReserved)) return;
    this.#phase = 'trial';
    const jobs = trials.take(nowMs);
    for (const job of jobs) queues.get(job.effect.name)?.starting.add(job);
    void this.#reportAndStart(jobs);
  }

  #startJobsOf(name: string): void {
    const { attempts, clock, deferUpdate, kinds, work } = this.#parts;
    const { concurrencyMax, running } = kinds.get(name) as Kind;
    const queue = this.#queues.get(name) as JobQueue;
    if (queue.isEmpty) return;
    const reported: Job[] = [];
    let untilMs: number | undefined;
    // An effect's function runs within this loop, and may take long or close the node.
    while (running.size + queue.starting.size < concurrencyMax && this.#mayStart) {
      const startMs = clock.nowMs();
      if (startMs >= (untilMs ??= startMs + sliceMs)) {
        deferUpdate();
        break;
      }
      const job = queue.take(startMs, this.#lease.isHeld(startMs));
      if (job === undefined) break;
      const current = work.items.get(job.effect.id);
      if (!isPendingEffect(current)) queue.release(job);
      else if (isJobStale(job, current)) {
        queue.release(job);
        this.admit(current);
      } else if (job.isInterrupted) {
        queue.starting.add(job);
        reported.push(job);
      } else void attempts.run(job, queue, startMs);
    }
    if (reported.length > 0) void this.#reportAndStart(reported);
  }

  #reportAhead(queue: JobQueue, nowMs: number): void {
    const { deferUpdate, reporter } = this.#parts;
    const jobs: Job[] = [];
    for (let job; (job = queue.takeAhead(nowMs)) !== undefined;) {
      reporter.add([updateKinds.started, job.effect.id, job.attempt]);
      jobs.push(job);
    }
    if (jobs.length === 0) return;
    void reporter.flush().then(() => {
      for (const job of jobs) queue.onReported(job);
      deferUpdate();
    });
  }

  async #reportAndStart(jobs: Job[]): Promise<void> {
    const { attempts, clock, deferUpdate, log, reporter, work } = this.#parts;
    const isSolo = this.#phase === 'trial' && jobs.length === 1;
    const kind = isSolo ? updateKinds.startedSolo : updateKinds.started;
    for (const { attempt, effect } of jobs) reporter.add([kind, effect.id, attempt]);
    await reporter.flush();
    for (const job of jobs) {
      const { attempt, effect } = job;
      const queue = this.#queues.get(effect.name) as JobQueue;
      queue.starting.delete(job);
      const current = work.items.get(effect.id);
      const mayStart = this.#mayStart && isPendingEffect(current);
      if (mayStart && isAttemptOpen(current, attempt)) {
        if (isSolo) log.onSoloAttempt(effect, attempt);
        void attempts.run(job, queue, clock.nowMs());
        continue;
      }
      queue.release(job);
      reporter.add([updateKinds.failed, effect.id, attempt]);
      // A former leader has used this number, so the log would not count a death in the attempt.
      if (mayStart) this.admit(current);
    }
    deferUpdate();
  }
}
