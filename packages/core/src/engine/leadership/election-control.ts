/**
 * Passes changes of a replica's election settings to the protocol. Also tells the protocol when log
 * writes have stalled, so that the leader can learn why this replica's votes are late.
 */
import { canLead, type ElectionPolicy } from '../../paxos/election/policy.ts';
import type { Input } from '../../paxos/input.ts';
import { stallTimeoutOf } from '../../paxos/links/timeouts.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ElectionState } from '../engine-options.ts';

export class ElectionControl {
  readonly #deps: EngineContext;
  readonly #state: ElectionState;
  /** The resolve functions of the `setPolicy` calls that the protocol has not processed yet. */
  readonly #pendingChanges: (() => void)[] = [];
  #isLogStalled = false;
  /** The resolve function of the pending `awaitTakeoverRequest` call, if there is one. */
  #notifyOfRequest: (() => void) | undefined;
  #heldRequest: { readonly input: Input; readonly untilMs: number } | undefined;

  constructor(deps: EngineContext) {
    this.#deps = deps;
    this.#state = deps.electionState;
  }

  get canLead(): boolean {
    return canLead(this.#state.policy, this.#deps.self);
  }

  /**
   * Queues the policy for the protocol, and resolves once the protocol has processed it. The caller
   * must wake the engine, which runs the protocol.
   */
  setPolicy(policy: ElectionPolicy): Promise<void> {
    const { inbox, logger } = this.#deps;
    this.#state.policy = policy;
    this.#state.timings.electionTimeoutMsMin = policy.electionTimeoutMsMin;
    logger.info({ ...policy }, 'election settings changed');
    inbox.push({ kind: 'policy', policy });
    return new Promise((resolve) => this.#pendingChanges.push(resolve));
  }

  /**
   * Resolves the pending `setPolicy` calls. Call once the protocol has processed all queued inputs,
   * at which point it can no longer act on an earlier policy.
   */
  resolvePolicyChanges(): void {
    while (this.#pendingChanges.length > 0) this.#pendingChanges.shift()?.();
  }

  /**
   * Resolves when the leader next asks this replica to take over. The request is held back while
   * the application polls its `canLead` hook and updates the policy. The application then calls
   * this method again, which releases the request to the protocol.
   */
  awaitTakeoverRequest(): Promise<void> {
    this.#releaseRequest();
    return new Promise((resolve) => {
      this.#notifyOfRequest = resolve;
    });
  }

  /**
   * Holds `input`, a `timeout-now` (a leader's request to take over), while the application polls
   * `canLead`. Returns true if `input` is held, in which case the caller must not queue it.
   */
  tryHoldTakeoverRequest(input: Input & { kind: 'message' }): boolean {
    const notify = this.#notifyOfRequest;
    if (notify === undefined && this.#heldRequest === undefined) return false;
    const untilMs = this.#deps.clock.nowMs() + this.#state.timings.heartbeatMs;
    // A repeated request replaces the held one, but keeps the original deadline.
    this.#heldRequest = { untilMs, ...this.#heldRequest, input };
    this.#notifyOfRequest = undefined;
    notify?.();
    return true;
  }

  onTick(nowMs: number): void {
    // Stop waiting if the `canLead` hook is slow or its thread is blocked. Its last answer applies.
    if (nowMs >= (this.#heldRequest?.untilMs ?? Infinity)) this.#releaseRequest();
    const { links, writes } = this.#deps;
    const { timings } = this.#state;
    const isLogStalled = writes.pendingMs > stallTimeoutOf({ links, timings }) / 2;
    // Report a stall on every tick, because a configuration change creates a new protocol instance
    // that does not know about the stall.
    if (isLogStalled || this.#isLogStalled)
      this.#deps.inbox.push({ kind: 'log-stall', isLogStalled });
    this.#isLogStalled = isLogStalled;
  }

  close(): void {
    this.resolvePolicyChanges();
  }

  onSlotStalled(slot: Slot): void {
    this.#deps.counters.increment('stalledTerms');
    const message = 'stepping down because a slot stays undecided; check the network to the peers';
    this.#deps.logger.warn({ slot }, message);
  }

  #releaseRequest(): void {
    if (this.#heldRequest !== undefined) this.#deps.inbox.push(this.#heldRequest.input);
    this.#heldRequest = undefined;
  }
}
