/**
 * Runs a machine's pending effects while its replica leads, and proposes their completion.
 *
 * Attempts start only right after a linearizable read barrier. The replica has then executed every
 * completion that was decided earlier, so neither a replay nor a new leader repeats a completed
 * effect, and a leader without a quorum starts none.
 */
import { type Clock, InvalidOptionError, type Logger, type Replica, RslError } from '@rsl/core';
import { checkOptionNames, resolveLogger, systemClock } from '@rsl/core/internal';
import { ExceptionLogLimit } from '@rsl/core/protocol';
import type { Invocation } from '../definition.ts';
import { effectIdsOf, encodeCompletion, payloadOf, type PendingEffect } from './effect-codec.ts';
import type { Effect, EffectContext, Effects } from './effect.ts';
import { Fifo } from './fifo.ts';
import type { Outbox } from './outbox.ts';

/** The part of a replica that is needed to run effects. */
export interface EffectReplica
  extends Pick<Replica, 'barrier' | 'ended' | 'limits' | 'proposeMany' | 'status'> {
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
   * Starts no more attempts. If any are running or not yet recorded as complete, returns a promise
   * that waits up to 1 s for them, so that the next leader need not repeat them.
   */
  drain(): Promise<void> | undefined;
}

type Handler = (payload: unknown, context: EffectContext) => unknown;

interface RunnerMachine {
  readonly outbox: Outbox;
  /** The value of `EffectContext.commands`. */
  readonly commands: object;
  readonly effects: Effects<Record<string, unknown>>;
}

interface Job {
  readonly effect: PendingEffect;
  attempts: number;
  /** When the next attempt may start, or when the running one times out. */
  dueAtMs: number;
}

/** The work for one kind of effect. */
interface Kind extends Effect {
  readonly handler: Handler;
  /** Queue n holds the jobs whose backoff has doubled n − 1 times, so each is sorted by time. */
  readonly queues: Fifo<Job>[];
  /** In the order of their timeouts. */
  readonly running: Map<Job, AbortController>;
}

const tickMs = 50;
const backoffMsMin = 100;
const drainMs = 1_000;
/** The wait after the replica has refused a barrier or a completion. */
const pauseMs = 200;
/** No attempt starts while this many successes await their completion. A crash repeats them all. */
const uncompletedMax = 256;
const keyBytesMax = 32;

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

export class LeaderEffectRunner implements EffectRunner {
  readonly #replica: EffectReplica;
  readonly #outbox: Outbox;
  readonly #commands: unknown;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #idOf: (effect: PendingEffect) => string;
  readonly #kinds = new Map<string, Kind>();
  /** The keys of the effects that have succeeded, until their completion has executed. */
  readonly #succeeded = new Set<string>();
  readonly #logLimit = new ExceptionLogLimit();
  #isLeading = false;
  #isStarting = false;
  #isCompleting = false;
  #pausedUntilMs = 0;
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
    this.#outbox = machine.outbox;
    this.#commands = machine.commands;
    this.#clock = clock;
    this.#logger = logger ?? resolveLogger(undefined, group, self);
    this.#idOf = effectIdsOf(group);
    for (const [name, effect] of Object.entries(machine.effects)) {
      const handler = (Reflect.get(handlers, name) as Handler).bind(handlers);
      this.#kinds.set(name, { ...effect, handler, queues: [], running: new Map() });
    }
    this.#outbox.onAdded = (effect) => this.#isLeading && this.#enqueue(effect);
    replica.on('leading', () => this.#onLeading());
    replica.on('following', () => this.#stopLeading('this node no longer leads'));
    replica.ended.addEventListener('abort', () => this.#onEnded());
    if (state === 'leader') this.#onLeading();
  }

  #onLeading(): void {
    if (this.#isLeading || this.#replica.ended.aborted) return;
    this.#isLeading = true;
    const running = [...this.#kinds.values()].flatMap((kind) => [...kind.running.keys()]);
    const runningKeys = new Set(running.map(({ effect }) => effect.key));
    for (const effect of this.#outbox.pending.values())
      if (!runningKeys.has(effect.key)) this.#enqueue(effect);
  }

  /** An aborted attempt still counts as running until it settles or times out. */
  #stopLeading(reason: string): void {
    if (!this.#isLeading) return;
    this.#isLeading = false;
    const error = new RslError('RSL_ABORTED', `${reason}; the next leader runs the effect again`);
    for (const { queues, running } of this.#kinds.values()) {
      queues.length = 0;
      for (const controller of running.values()) controller.abort(error);
    }
  }

  #onEnded(): void {
    this.#stopLeading('this node has stopped');
    for (const { running } of this.#kinds.values()) running.clear();
    this.#succeeded.clear();
    this.#update();
  }

  drain(): Promise<void> | undefined {
    const draining = (this.#draining ??= { untilMs: this.#clock.nowMs() + drainMs, resolves: [] });
    if (!this.#isBusy || this.#replica.ended.aborted) return undefined;
    return new Promise((resolve) => void draining.resolves.push(resolve));
  }

  get #isBusy(): boolean {
    for (const { running } of this.#kinds.values()) if (running.size > 0) return true;
    return this.#succeeded.size > 0;
  }

  #enqueue(effect: PendingEffect): void {
    const kind = this.#kinds.get(effect.name);
    if (kind === undefined) return this.#warnOfUnknown(effect.name);
    (kind.queues[0] ??= new Fifo()).add({ effect, attempts: 0, dueAtMs: this.#clock.nowMs() });
    if (this.#stopTicks !== undefined && kind.queues[0].size > 1) return;
    this.#stopTicks ??= this.#clock.everyMs(tickMs, this.#update);
    // Leave the slot that is executing.
    this.#clock.defer(this.#update);
  }

  /** A start refuses such code, but a snapshot from a peer can bring the effect later. */
  #warnOfUnknown(effect: string): void {
    if (!this.#logLimit.tryLog(effect, this.#clock.nowMs())) return;
    this.#logger.warn(
      { event: 'effect-unknown', effect },
      "a pending side effect cannot run, because the leader's code lacks it; deploy a release " +
        'that has it, or transfer the leadership',
    );
  }

  /** Does whatever is due, and keeps the timer running for as long as there is work. */
  readonly #update = (): void => {
    const nowMs = this.#clock.nowMs();
    let hasQueued = false;
    let canStart = false;
    for (const kind of this.#kinds.values()) {
      this.#expireAttempts(kind, nowMs);
      hasQueued ||= kind.queues.some((queue) => queue.size > 0);
      canStart ||= this.#nextQueue(kind, nowMs) !== undefined;
    }
    if (nowMs >= this.#pausedUntilMs) {
      if (canStart && !this.#isStarting) void this.#startAttempts();
      if (this.#succeeded.size > 0 && !this.#isCompleting) this.#proposeCompletion();
    }
    if (this.#draining !== undefined && (!this.#isBusy || nowMs >= this.#draining.untilMs))
      for (const resolve of this.#draining.resolves.splice(0)) resolve();
    if (hasQueued || this.#isBusy) this.#stopTicks ??= this.#clock.everyMs(tickMs, this.#update);
    else {
      this.#stopTicks?.();
      this.#stopTicks = undefined;
    }
  };

  /** Returns the queue whose first job should start now. Neither retries nor new jobs starve. */
  #nextQueue(kind: Kind, nowMs: number): Fifo<Job> | undefined {
    const hasRoom =
      kind.running.size < kind.concurrencyMax && this.#succeeded.size < uncompletedMax;
    if (!hasRoom || this.#draining !== undefined) return undefined;
    let next: Fifo<Job> | undefined;
    let earliestMs = nowMs;
    kind.queues.forEach((queue) => {
      const { first } = queue;
      if (first === undefined || first.dueAtMs > earliestMs) return;
      [next, earliestMs] = [queue, first.dueAtMs];
    });
    return next;
  }

  async #startAttempts(): Promise<void> {
    this.#isStarting = true;
    try {
      await this.#replica.barrier('linearizable');
      const nowMs = this.#clock.nowMs();
      for (const kind of this.#kinds.values()) this.#startDueJobs(kind, nowMs);
    } catch {
      this.#pausedUntilMs = this.#clock.nowMs() + pauseMs; // Only the barrier can throw.
    }
    this.#isStarting = false;
    this.#update();
  }

  #startDueJobs(kind: Kind, nowMs: number): void {
    for (let queue; (queue = this.#nextQueue(kind, nowMs)) !== undefined; ) {
      const job = queue.take() as Job;
      const { key } = job.effect;
      if (this.#outbox.pending.has(key) && !this.#succeeded.has(key)) void this.#attempt(kind, job);
    }
  }

  async #attempt(kind: Kind, { attempts, effect }: Job): Promise<void> {
    const job = { effect, attempts: attempts + 1, dueAtMs: this.#clock.nowMs() + kind.timeoutMs };
    const controller = new AbortController();
    kind.running.set(job, controller);
    const context = {
      id: this.#idOf(effect),
      attempt: job.attempts,
      recordedAtMs: effect.timeMs,
      signal: controller.signal,
      commands: this.#commands,
    };
    // Make an exception a rejection, so that it is handled after the other attempts have started.
    const run = async (): Promise<unknown> => kind.handler(payloadOf(effect), context);
    try {
      await run();
      // The function may have returned because of the abort, without having done its work.
      controller.signal.throwIfAborted();
      kind.running.delete(job);
      this.#succeeded.add(effect.key);
    } catch (error) {
      if (kind.running.has(job)) this.#onFailed(kind, job, error);
    }
    this.#update();
  }

  #expireAttempts(kind: Kind, nowMs: number): void {
    for (const [job, controller] of kind.running) {
      if (job.dueAtMs > nowMs) return;
      const message = `the effect did not finish within its timeoutMs of ${kind.timeoutMs}`;
      const error = new RslError('RSL_ABORTED', message);
      this.#onFailed(kind, job, error);
      controller.abort(error);
    }
  }

  #onFailed(kind: Kind, job: Job, err: unknown): void {
    kind.running.delete(job);
    if (!this.#isLeading) return;
    const { attempts: attempt, effect } = job;
    const nowMs = this.#clock.nowMs();
    const doublingsMax = Math.max(0, Math.ceil(Math.log2(kind.backoffMsMax / backoffMsMin)));
    const doublings = Math.min(attempt - 1, doublingsMax);
    const retryInMs = Math.min(kind.backoffMsMax, backoffMsMin * 2 ** doublings);
    job.dueAtMs = nowMs + retryInMs;
    (kind.queues[doublings + 1] ??= new Fifo()).add(job);
    this.#outbox.countFailure(effect.name);
    if (!this.#logLimit.tryLog(effect.name, nowMs)) return;
    const fields = { effect: effect.name, id: this.#idOf(effect), attempt, retryInMs, err };
    this.#logger.warn({ event: 'effect-failed', ...fields }, 'a side effect failed');
  }

  /** A former leader proposes its completions too. They are forwarded like any command. */
  #proposeCompletion(): void {
    for (const key of this.#succeeded)
      if (!this.#outbox.pending.has(key)) this.#succeeded.delete(key);
    const countMax = Math.floor(this.#replica.limits.commandBytesMax / keyBytesMax);
    const keys = [...this.#succeeded].slice(0, Math.max(1, Math.min(uncompletedMax, countMax)));
    if (keys.length === 0) return;
    const settle = (hasFailed: boolean): void => {
      this.#isCompleting = false;
      if (hasFailed) this.#pausedUntilMs = this.#clock.nowMs() + pauseMs;
      else for (const key of keys) this.#succeeded.delete(key);
      this.#clock.defer(this.#update);
    };
    this.#isCompleting = true;
    try {
      const listener = { result: () => settle(false), error: () => settle(true) };
      this.#replica.proposeMany([encodeCompletion(keys)], listener);
    } catch {
      settle(true);
    }
  }
}
