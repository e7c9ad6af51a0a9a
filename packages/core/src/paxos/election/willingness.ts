/** Decides whether and how soon this replica campaigns, and which members it votes for. */
import type { Executor } from '../executor.ts';
import type { Learner } from '../learner.ts';
import { electionTimeoutOf } from '../links/timeouts.ts';
import type { ReplicaId } from '../membership.ts';
import type { PaxosSettings } from '../settings.ts';
import {
  canLead,
  defaultEligibility,
  type ElectionPolicy,
  priorityMax,
  type Eligibility,
  withholdsVotes,
} from './policy.ts';

/** Lower than any priority that can be configured. */
const demotedPriority = -priorityMax - 1;

export class Willingness {
  readonly #self: ReplicaId;
  readonly #settings: PaxosSettings;
  readonly #executor: Executor;
  readonly #learner: Learner;
  #policy: Omit<ElectionPolicy, 'electionTimeoutMsMin'>;
  /** Until this time, the replica prefers any other leader to itself. */
  #demotedUntilMs = -Infinity;
  /** The last executed slot, and the time of the tick that first saw it executed. */
  #progress = { executedThrough: 0, atMs: -Infinity };
  isLogStalled = false;
  /** True during shutdown, so that no leader transfers leadership to this replica. */
  isClosing = false;

  constructor(settings: PaxosSettings, executor: Executor, learner: Learner) {
    this.#self = settings.self;
    this.#settings = settings;
    this.#executor = executor;
    this.#learner = learner;
    this.#policy = settings.policy ?? { ...defaultEligibility, withholdsVotesFrom: [] };
  }

  setPolicy(policy: ElectionPolicy): void {
    this.#policy = policy;
  }

  get priority(): number {
    return this.#policy.priority;
  }

  get canLead(): boolean {
    const { gate, isPaused } = this.#executor;
    return canLead(this.#policy, this.#self) && !isPaused && gate?.mayLead !== false;
  }

  withholdsVotesFrom(id: ReplicaId): boolean {
    return withholdsVotes(this.#policy, this.#self, id);
  }

  /** Ranks this replica below every other one until `untilMs`. It can still be elected. */
  demote(untilMs: number): void {
    this.#demotedUntilMs = untilMs;
  }

  /** Returns the eligibility to send in a heartbeat reply, or undefined if it is the default. */
  eligibility(nowMs: number): Eligibility | undefined {
    const { isLogStalled } = this;
    const canLead = this.canLead && !this.isClosing;
    const priority = nowMs < this.#demotedUntilMs ? demotedPriority : this.priority;
    if (priority === 0 && canLead && !isLogStalled) return undefined;
    return { priority, canLead, isLogStalled };
  }

  /**
   * Returns how long to wait after the election timeout, so that better candidates campaign first.
   * Call this on every tick.
   *
   * Returns `Infinity` while the replica is behind but catching up. That wait always ends, because
   * no new slots are decided without a leader.
   */
  campaignDelayMs(hasSkewedClock: boolean, nowMs: number): number {
    const timeoutMs = electionTimeoutOf(this.#settings);
    const { executedThrough } = this.#executor;
    if (executedThrough > this.#progress.executedThrough)
      this.#progress = { executedThrough, atMs: nowMs };
    const isBehind = executedThrough < this.#learner.knownThrough;
    if (isBehind && nowMs - this.#progress.atMs < timeoutMs) return Infinity;
    // Wait longer if demoted. A demoted replica has just stepped down as leader, and its followers'
    // election timers may have started later than its own.
    if (nowMs < this.#demotedUntilMs) return 2 * timeoutMs;
    return isBehind || hasSkewedClock ? timeoutMs : 0;
  }
}
