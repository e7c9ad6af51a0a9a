/**
 * Keeps track of how far this replica may have executed, in this run and all earlier ones. A slot
 * may be skipped only if it lies beyond that point on every member.
 *
 * The recorded outcomes cannot tell, because they follow the replies, and a crash loses the last
 * ones. So whenever execution pauses, the replica writes an *execution limit* into its `start`
 * record. A replica that has a leader is not paused, and so no command waits for this write.
 *
 * Invariant: no slot is admitted beyond what a restart would conclude from any `start` record that
 * it could find. The exception is a log that refuses all writes.
 */
import type { SkipReport } from '../../codec/status-codec.ts';
import type { RslError } from '../../errors/errors.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';

/** Longer than an ordinary election, which would otherwise end with one more write. */
const leaderlessMsMin = 1_000;

interface ExecutionLimitDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'lastReplyOf'>;
}

/** A slot after which none has executed. After a crash, it is unknown until a quorum replies. */
type Bound = Slot | 'unknown';

/**
 * - `starting`: this run has written no record, so no slot is admitted.
 * - `paused`: the newest record has a limit, so no slot after `through` is admitted.
 * - `resuming`: the same, until the record that lifts the limit is durable.
 * - `running`: that record is durable, and any slot is admitted.
 */
type State =
  | { readonly kind: 'starting' | 'running' }
  | { readonly kind: 'paused' | 'resuming'; readonly through: Slot };

export class ExecutionLimit implements Component {
  readonly #deps: ExecutionLimitDeps;
  #earlierRuns: Bound;
  #admittedThrough: Slot = 0;
  #state: State = { kind: 'starting' };
  #leaderlessSinceMs: number | undefined;
  /** The last slot that a state machine on another thread executed, if it has failed since. */
  failedAfter: Slot | undefined;

  constructor(deps: ExecutionLimitDeps) {
    this.#deps = deps;
    this.#earlierRuns = boundAtStartup(deps);
  }

  get admittedThrough(): Slot {
    return this.#admittedThrough;
  }

  get #allRuns(): Bound {
    if (this.#earlierRuns === 'unknown') return 'unknown';
    const { executedThrough } = this.#deps.application.progress;
    return Math.max(this.#earlierRuns, this.#admittedThrough, executedThrough);
  }

  /** Says whether this replica can prove that it has never finished `slot`. */
  proofFor(slot: Slot): Extract<SkipReport['state'], 'checking' | 'uncertain' | 'unexecuted'> {
    if (this.#earlierRuns === 'unknown') return 'checking';
    if (slot <= this.#earlierRuns) return 'uncertain';
    // An admitted slot is about to finish, or to leave a marker.
    return slot > (this.#allRuns as Slot) ? 'unexecuted' : 'checking';
  }

  /** The last slot in which this replica may have voted. */
  get lastSlot(): Slot {
    const { application, log } = this.#deps;
    const { lastSlot, lostTail } = log.info();
    return Math.max(lastSlot, lostTail?.through ?? 0, application.progress.executedThrough);
  }

  /** Records this start, and calls `then` once that is durable. */
  recordStart(then: () => void): void {
    const bound = this.#allRuns;
    const { kind } = this.#state;
    if (kind === 'running' || kind === 'resuming') return this.#write(/* isPaused */ false, then);
    if (bound === 'unknown' || this.#deps.recovered.startCount === 0) this.#resume(0, then);
    else this.#pause(bound, then);
  }

  /** Returns whether `slot` may execute now. If not, a turn is scheduled once it may. */
  tryAdmit(slot: Slot): boolean {
    const state = this.#state;
    if (state.kind !== 'running' && !('through' in state && slot <= state.through)) {
      if (state.kind === 'paused') this.#resume(state.through);
      // A log that is out of space may get more only after further slots have executed.
      if (this.#deps.appends.rejection === undefined) return false;
    }
    this.#admittedThrough = slot;
    this.#leaderlessSinceMs = undefined;
    return true;
  }

  #pause(through: Slot, then = (): void => {}): void {
    this.#state = { kind: 'paused', through };
    this.#write(/* isPaused */ true, then);
  }

  #resume(through: Slot, then = (): void => {}): void {
    const resuming = (this.#state = { kind: 'resuming', through });
    this.#write(/* isPaused */ false, () => {
      if (this.#state === resuming) this.#state = { kind: 'running' };
      this.#leaderlessSinceMs = undefined;
      this.#deps.inbox.scheduleTurn();
      then();
    });
  }

  onTick(nowMs: number): void {
    if (this.#state.kind !== 'running') return;
    if (this.#earlierRuns === 'unknown') this.#boundEarlierRuns();
    const { application, lifecycle } = this.#deps;
    // A limit that included a slot in which another thread hangs would prevent its skip.
    const isExecuting = this.#admittedThrough > application.progress.executedThrough;
    if (isExecuting || lifecycle.protocol?.view.leader !== undefined) {
      this.#leaderlessSinceMs = undefined;
      return;
    }
    this.#leaderlessSinceMs ??= nowMs;
    if (nowMs - this.#leaderlessSinceMs >= leaderlessMsMin) this.#tryPause();
  }

  /** An earlier run executed only decided slots, and every quorum has a vote in each of those. */
  #boundEarlierRuns(): void {
    const { disk, peers, poller, self, tracker } = this.#deps;
    const { voters } = tracker.quorum;
    const lastSlotOf = (id: ReplicaId): Slot | undefined => {
      if (id === self) return this.lastSlot;
      return peers.isMember(id) ? poller.lastReplyOf(id)?.lastSlot : undefined;
    };
    const known = voters.map(lastSlotOf).filter((slot) => slot !== undefined);
    if (voters.length === 0 || known.length < tracker.quorum.size) return;
    this.#earlierRuns = Math.max(...known);
    if (!disk.isLow) this.#write(/* isPaused */ false, () => {});
  }

  close(failure: RslError | undefined): void {
    const hasMachineFailed = failure?.code === 'RSL_STATE_MACHINE_FAILED';
    if (failure !== undefined && !hasMachineFailed) return;
    const { executedThrough } = this.#deps.application.progress;
    const lastSlot = this.failedAfter ?? (hasMachineFailed ? executedThrough : undefined);
    // The slot that has failed was admitted, but not executed.
    if (lastSlot !== undefined) this.#admittedThrough = lastSlot;
    if (this.#state.kind !== 'starting') this.#tryPause();
  }

  #tryPause(): void {
    const [bound, state] = [this.#allRuns, this.#state];
    const isRecorded = state.kind === 'paused' && state.through === bound;
    if (bound !== 'unknown' && !isRecorded && !this.#deps.disk.isLow) this.#pause(bound);
  }

  #write(isPaused: boolean, then: () => void): void {
    const { persist, recovered, runId: nonce } = this.#deps;
    const record = { kind: 'start', count: recovered.startCount + 1, nonce } as const;
    const slot = this.#allRuns;
    persist(slot === 'unknown' ? record : { ...record, limit: { slot, isPaused } }, then);
  }
}

function boundAtStartup({ recovered, skipPlan }: ExecutionLimitDeps): Bound {
  const { executionLimit, outcomes, startCount } = recovered;
  if (startCount === 0) return 0;
  if (executionLimit === undefined) return 'unknown';
  if (executionLimit.isPaused) return executionLimit.slot;
  // The last run has ended within this slot, and no run before that has got so far.
  const { isReplay = true, slot = 0 } = skipPlan.options.unfinished ?? {};
  const isFirstAttempt = !isReplay && slot > Math.max(executionLimit.slot, outcomes?.through ?? 0);
  return isFirstAttempt ? slot - 1 : 'unknown';
}
