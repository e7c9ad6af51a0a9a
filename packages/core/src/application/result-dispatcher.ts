/** Collects the results of a slot's commands, then passes them to the callers on this replica. */
import type { BatchReader } from '../codec/batch.ts';
import {
  OutcomeUnknownError,
  OverloadedError,
  ResultGoneError,
  RslError,
  SessionExpiredError,
} from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { BatchResults } from '../ports/state-machine.ts';
import { sessionLimits } from '../sessions/session-limits.ts';
import type { ProposalQueue } from '../proposals/proposal-queue.ts';
import type { CommandOutcome, RejectionReason, SlotPlan } from './slot-plan.ts';

export class ResultDispatcher implements BatchResults {
  readonly #self: ReplicaId;
  /** True if some slots are skipped, so the original of a duplicate may never have executed. */
  readonly #hasSkippedSlots: boolean;
  readonly #reader: BatchReader;
  readonly #plan: SlotPlan;
  readonly #proposals: ProposalQueue;
  /** For each command, its sequence number in `#proposals`, or 0 if no local caller awaits it. */
  #sequences = new Float64Array(16);
  #hasLocalCommands = false;
  resultCount = 0;

  constructor(
    self: ReplicaId,
    reader: BatchReader,
    plan: SlotPlan,
    proposals: ProposalQueue,
    hasSkippedSlots = false,
  ) {
    this.#hasSkippedSlots = hasSkippedSlots;
    this.#self = self;
    this.#reader = reader;
    this.#plan = plan;
    this.#proposals = proposals;
  }

  /** Starts a slot. `live` is false during log replay, when no caller is waiting. */
  begin(live: boolean): void {
    this.resultCount = 0;
    this.#hasLocalCommands = false;
    if (live) this.#findLocalCommands();
  }

  /** `i` counts only the commands that execute, whereas a position counts all of the commands. */
  isWanted(i: number): boolean {
    return this.#plan.isResultRetained(i) || this.#isLocal(this.#plan.positionOf(i));
  }

  push(result: Uint8Array): void {
    const i = this.resultCount;
    this.resultCount = i + 1;
    if (i < this.#plan.count && this.isWanted(i)) this.#plan.storeResult(i, result);
  }

  /** Settles local proposals. If the slot was skipped, `skipError` replaces the missing results. */
  dispatch(skipError?: RslError): void {
    if (!this.#hasLocalCommands) return;
    this.#hasLocalCommands = false;
    for (let position = 0; position < this.#reader.count; position += 1) {
      const sequence = this.#sequences[position] as number;
      if (sequence === 0) continue;
      if (this.#plan.hasResult(position)) {
        const { results } = this.#plan;
        const [start, end] = [results.start(position), results.end(position)];
        this.#proposals.resolve(sequence, results.bytes, start, end);
      } else this.#settle(sequence, this.#plan.outcomeAt(position) ?? skipError);
    }
  }

  #settle(sequence: number, outcome: CommandOutcome | RslError | undefined): void {
    if (outcome === undefined) return;
    if (outcome instanceof RslError) this.#proposals.reject(sequence, outcome);
    else if (outcome === 'gone' && this.#hasSkippedSlots)
      this.#proposals.reject(sequence, maybeSkippedError());
    else if (typeof outcome === 'string') this.#proposals.reject(sequence, rejectionError(outcome));
    else this.#proposals.resolve(sequence, outcome);
  }

  #isLocal(position: number): boolean {
    return this.#hasLocalCommands && (this.#sequences[position] as number) > 0;
  }

  /** Fills `#sequences`. A segment is a run of commands; `runId` changes at every restart. */
  #findLocalCommands(): void {
    const { count, segments } = this.#reader;
    const { runId } = this.#proposals;
    const isLocalSegment = (header: { origin: number; runId: number }): boolean =>
      header.origin === this.#self && header.runId === runId;
    this.#hasLocalCommands = segments.some(isLocalSegment);
    if (!this.#hasLocalCommands) return;
    if (this.#sequences.length < count) this.#sequences = new Float64Array(2 * count);
    let offset = 0;
    for (const segment of segments) {
      const { firstSequence } = segment;
      const isLocal = isLocalSegment(segment);
      for (let i = 0; i < segment.count; i += 1) {
        const sequence = firstSequence + i;
        this.#sequences[offset + i] = isLocal && this.#proposals.isPending(sequence) ? sequence : 0;
      }
      offset += segment.count;
    }
  }
}

const maybeSkippedError = (): RslError =>
  new OutcomeUnknownError(
    'the command either executed earlier or was in a skipped slot; read the state to find out',
  );

function rejectionError(reason: RejectionReason): RslError {
  const { sessionsMax, sessionWindowMax } = sessionLimits;
  switch (reason) {
    case 'expired':
      return new SessionExpiredError('the session has ended; open a new one');
    case 'gone':
      return new ResultGoneError('the command executed earlier, but its result was discarded');
    case 'too-many-sessions': {
      const message = `too many open sessions (sessionsMax = ${sessionsMax}); try again later`;
      return new OverloadedError('sessionsMax', message);
    }
    case 'window-full':
      return new OverloadedError(
        'sessionWindowMax',
        `too many unacknowledged session results (sessionWindowMax = ${sessionWindowMax}), ` +
          'or they are too large; wait for results before sending more commands',
      );
  }
}
