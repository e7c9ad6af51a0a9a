/**
 * The engine's side of a replica's election settings. Passes changes to the protocol, and reports
 * a stalled log, which explains to a leader why this replica's votes are late.
 */
import type { Timings } from '../../limits.ts';
import { canLead, type ElectionPolicy } from '../../paxos/election/policy.ts';
import type { Input } from '../../paxos/input.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { EngineContext } from '../engine-context.ts';
import type { GroupCommit } from '../group-commit.ts';

/** The current settings. They outlive each configuration's protocol, which starts with a copy. */
export interface ElectionState {
  policy: ElectionPolicy;
  /** Shared with the engine's other components and with the layers. */
  readonly timings: Timings & { electionTimeoutMsMin: number };
}

type ElectionControlContext = Pick<
  EngineContext,
  'clock' | 'counters' | 'logger' | 'pushInput' | 'self'
>;

export class ElectionControl {
  readonly #context: ElectionControlContext;
  readonly #state: ElectionState;
  readonly #groupCommit: GroupCommit;
  /** Resolves the calls of `setPolicy` whose inputs are still queued. */
  readonly #pendingChanges: (() => void)[] = [];
  #oldestAppend: { readonly number: number; readonly seenAtMs: number } | undefined;
  #isLogStalled = false;
  /** Makes the application ask its `canLead` hook again. Undefined unless it has such a hook. */
  #notifyOfHandover: (() => void) | undefined;
  #heldHandover: { readonly input: Input; readonly untilMs: number } | undefined;

  constructor(context: ElectionControlContext, state: ElectionState, groupCommit: GroupCommit) {
    this.#context = context;
    this.#state = state;
    this.#groupCommit = groupCommit;
  }

  get canLead(): boolean {
    return canLead(this.#state.policy, this.#context.self.id);
  }

  /** Resolves once the protocol has the policy. The caller must have scheduled a turn. */
  setPolicy(policy: ElectionPolicy): Promise<void> {
    const { logger, pushInput } = this.#context;
    this.#state.policy = policy;
    this.#state.timings.electionTimeoutMsMin = policy.electionTimeoutMsMin;
    logger.info({ ...policy }, 'election settings changed');
    pushInput({ kind: 'policy', policy });
    return new Promise((resolve) => this.#pendingChanges.push(resolve));
  }

  /** Called when no input is queued, so that no message can follow an earlier policy any more. */
  onInputsDrained(): void {
    while (this.#pendingChanges.length > 0) this.#pendingChanges.shift()?.();
  }

  /** See `EngineCalls.awaitHandover`. */
  awaitHandover(): Promise<void> {
    this.#releaseHandover();
    return new Promise((resolve) => {
      this.#notifyOfHandover = resolve;
    });
  }

  /** Returns true if it has kept a `timeout-now` back, to get a fresh answer from `canLead`. */
  holdsBack(input: Input & { kind: 'message' }): boolean {
    const notify = this.#notifyOfHandover;
    if (input.message.kind !== 'timeout-now') return false;
    if (notify === undefined && this.#heldHandover === undefined) return false;
    const untilMs = this.#context.clock.nowMs() + this.#state.timings.heartbeatMs;
    this.#heldHandover = { untilMs, ...this.#heldHandover, input };
    this.#notifyOfHandover = undefined;
    notify?.();
    return true;
  }

  onTick(nowMs: number): void {
    // If the hook is slow or its thread is blocked, its last answer applies.
    if (nowMs >= (this.#heldHandover?.untilMs ?? Infinity)) this.#releaseHandover();
    const number = this.#groupCommit.oldestPendingAppend;
    if (number !== this.#oldestAppend?.number)
      this.#oldestAppend = number === undefined ? undefined : { number, seenAtMs: nowMs };
    const pendingMs = nowMs - (this.#oldestAppend?.seenAtMs ?? nowMs);
    const isLogStalled = pendingMs > this.#state.timings.leaderStallMs / 2;
    // The input is repeated, because the protocol of each configuration starts without it.
    if (isLogStalled || this.#isLogStalled)
      this.#context.pushInput({ kind: 'log-stall', isLogStalled });
    this.#isLogStalled = isLogStalled;
  }

  onStalled(slot: Slot): void {
    this.#context.counters.increment('stalledTerms');
    const message = 'stepping down because a slot stays undecided; check the network to the peers';
    this.#context.logger.warn({ slot }, message);
  }

  #releaseHandover(): void {
    if (this.#heldHandover !== undefined) this.#context.pushInput(this.#heldHandover.input);
    this.#heldHandover = undefined;
  }
}
