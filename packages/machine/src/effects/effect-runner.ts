/**
 * Connects a machine's pending work to its replica: begins and ends a `Leadership` as the replica
 * gains and loses the lead, updates it whenever something may be due, and drains it before a close.
 */
import { type Clock, InvalidOptionError, type Logger, type Replica, RslError } from '@rsl/core';
import { checkOptionNames, resolveLogger, systemClock } from '@rsl/core/protocol';
import type { Invocation } from '../definition/definition.ts';
import type { Effects } from '../definition/effect.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import type { PendingWork } from '../work/pending-work.ts';
import { effectIdsOf } from '../work/work-item.ts';
import { Attempts, type EffectFunction, type Kind } from './attempts.ts';
import { FailureReports } from './failure-reports.ts';
import { Leadership, type LeadershipParts, sliceMs } from './leadership.ts';
import { awaitBarrier, Reporter } from './reporter.ts';
import { WorkLog } from './work-log.ts';

/** The part of a replica that is needed to run effects. */
export interface EffectReplica
  extends Pick<Replica, 'barrier' | 'confirm' | 'ended' | 'limits' | 'proposeMany' | 'status'>,
    Partial<Pick<Replica, 'internals'>> {
  /** Proposes the commands that an effect's function calls. */
  readonly propose: Replica<Invocation, unknown>['propose'];
  /** Adds a listener, as `Replica.on` does. */
  on(event: 'leading' | 'following', listener: () => void): unknown;
}

/** Options for `MachineInstance.runEffects`. */
export interface RunEffectsOptions {
  /** One function for each of the machine's `effects`. Unused with `holdEffects`. */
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

interface RunnerMachine {
  readonly work: PendingWork;
  /** The value of `EffectContext.commands`. */
  readonly commands: object;
  readonly effects: Effects<Record<string, unknown>>;
  readonly release: Pick<ActiveRelease, 'copies' | 'timeLimit'>;
  /** If true, no effect is attempted. */
  readonly holdsEffects: boolean;
}

const tickMs = 50;
const drainMs = 1_000;
const reportAbortsMs = 500;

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

function createKinds({ effects, release }: RunnerMachine, handlers: object): Map<string, Kind> {
  const kinds = new Map<string, Kind>();
  for (const [name, effect] of Object.entries(effects)) {
    const handler = (Reflect.get(handlers, name) as EffectFunction).bind(handlers);
    const { key } = effect;
    const timed = key && {
      key: (payload: unknown) => release.timeLimit.run(`the key of ${name}`, () => key(payload)),
    };
    kinds.set(name, { ...effect, ...timed, handler, running: new Set() });
  }
  return kinds;
}

export class LeaderEffectRunner implements EffectRunner {
  readonly #parts: LeadershipParts;
  readonly #failures: FailureReports;
  readonly #holdsEffects: boolean;
  /** A new object each time that the replica begins to lead, and undefined while it does not. */
  #election: object | undefined;
  /** Defined once the replica has executed what the earlier leaders have reported. */
  #leadership: Leadership | undefined;
  #isUpdateDeferred = false;
  #sliceEndMs = -Infinity;
  #stopTicks: (() => void) | undefined;
  #draining: { readonly untilMs: number; readonly resolves: (() => void)[] } | undefined;

  constructor(
    replica: EffectReplica,
    machine: RunnerMachine,
    { clock = systemClock, handlers, logger }: RunEffectsOptions,
  ) {
    const { commands, holdsEffects, release, work } = machine;
    this.#holdsEffects = holdsEffects;
    if (!holdsEffects) checkEffectHandlers(machine.effects, handlers);
    const { group, self, state } = replica.status();
    const idOf = effectIdsOf(group);
    const log = new WorkLog(logger ?? resolveLogger(undefined, group, self), clock, idOf);
    const kinds = holdsEffects ? new Map<string, Kind>() : createKinds(machine, handlers);
    const reporter = new Reporter(replica, clock, this.#deferUpdate);
    const attempts = new Attempts({
      kinds,
      clock,
      reporter,
      commands,
      idOf,
      onFailed: (job, error, hasHung) => this.#leadership?.retry(job, error, hasHung),
      onSettled: (nowMs) => this.#onAttemptSettled(nowMs),
    });
    const isDraining = (): boolean => this.#draining !== undefined;
    const callbacks = { isDraining, update: this.#update, deferUpdate: this.#deferUpdate };
    this.#parts = { replica, clock, work, kinds, attempts, reporter, log, ...callbacks };
    const failures = (this.#failures = new FailureReports(work, reporter, release.copies.watchdog));
    work.listener = {
      onEffectAdded: (effect) => this.#leadership?.admit(effect),
      onFailed: (timer, exception) => {
        this.#deferUpdate();
        log.onTimerSetAside(timer, exception);
      },
      onSlotSkipped: () => {
        failures.reportGuiltyHandler();
        this.#deferUpdate();
      },
      onLoaded: () => {
        failures.reportGuiltyHandler();
        if (this.#election !== undefined) void this.#takeOver();
      },
    };
    failures.reportGuiltyHandler();
    replica.on('leading', () => this.#election === undefined && void this.#takeOver());
    replica.on('following', () => this.#stopLeading('this node no longer leads'));
    replica.ended.addEventListener('abort', () => this.#onEnded());
    if (state === 'leader') void this.#takeOver();
  }

  async #takeOver(): Promise<void> {
    const { clock, kinds, replica, reporter } = this.#parts;
    this.#endLeadership();
    const election = (this.#election = {});
    await reporter.flush();
    if (kinds.size > 0) await awaitBarrier(replica, clock, () => this.#election === election);
    if (this.#election !== election || replica.ended.aborted) return;
    if (this.#holdsEffects) return this.#deferUpdate();
    this.#leadership = new Leadership(this.#parts);
    await this.#leadership.inherit();
  }

  #endLeadership(): void {
    this.#leadership?.end();
    this.#election = this.#leadership = undefined;
  }

  #stopLeading(reason: string): void {
    this.#endLeadership();
    const message = `${reason}; the next leader runs the effect again`;
    this.#parts.attempts.abortAll(new RslError('RSL_ABORTED', message));
  }

  #onEnded(): void {
    this.#stopLeading('this node has stopped');
    this.#parts.attempts.clear();
    this.#update();
  }

  drain(): Promise<void> | undefined {
    const draining = (this.#draining ??= {
      untilMs: this.#parts.clock.nowMs() + drainMs,
      resolves: [],
    });
    this.#leadership?.withdrawStarts();
    if (!this.#isBusy) return undefined;
    this.#deferUpdate();
    return new Promise((resolve) => void draining.resolves.push(resolve));
  }

  #updateDrain(nowMs: number): void {
    if (this.#draining === undefined) return;
    const { resolves, untilMs } = this.#draining;
    if (nowMs >= untilMs) this.#stopLeading('this node is closing');
    const hasReported = this.#parts.reporter.size === 0 || nowMs >= untilMs + reportAbortsMs;
    if (nowMs >= untilMs ? hasReported : !this.#isBusy)
      for (const resolve of resolves.splice(0)) resolve();
  }

  get #isBusy(): boolean {
    const { attempts, replica, reporter } = this.#parts;
    const isRunning = this.#leadership?.isRunning ?? !attempts.isEmpty;
    return !replica.ended.aborted && (isRunning || reporter.size > 0);
  }

  /** Starts the next attempts at once, unless the event loop is due for a turn. */
  #onAttemptSettled(nowMs: number): void {
    this.#deferUpdate();
    if (this.#draining === undefined && nowMs < this.#sliceEndMs)
      this.#leadership?.startDueJobs(nowMs);
  }

  /** Leaves the slot that is executing, and lets several events share one update. */
  readonly #deferUpdate = (): void => {
    if (this.#isUpdateDeferred) return;
    this.#isUpdateDeferred = true;
    this.#parts.clock.defer(() => {
      this.#isUpdateDeferred = false;
      this.#update();
    });
  };

  /** Does whatever is due, and keeps the timer running for as long as there is work. */
  readonly #update = (): void => {
    const { attempts, clock } = this.#parts;
    const nowMs = clock.nowMs();
    this.#sliceEndMs = nowMs + sliceMs;
    attempts.expire(nowMs);
    this.#updateDrain(nowMs);
    const leadership = this.#draining === undefined ? this.#leadership : undefined;
    if (leadership !== undefined) {
      leadership.enqueueConfirmed();
      this.#failures.reportMessages();
      leadership.startDueJobs(nowMs);
    } else if (this.#holdsEffects && this.#election !== undefined && this.#draining === undefined)
      this.#failures.reportMessages();
    if (leadership?.hasQueued === true || this.#isBusy)
      this.#stopTicks ??= clock.everyMs(tickMs, this.#update);
    else {
      this.#stopTicks?.();
      this.#stopTicks = undefined;
    }
  };
}
