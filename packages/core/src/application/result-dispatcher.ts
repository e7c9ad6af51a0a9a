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

/** Takes the results of one slot, and gives them to this replica's callers once it is executed. */
export class ResultDispatcher implements BatchResults {
  readonly #self: ReplicaId;
  /** Some slots are skipped: what sessions take for executed may have been in one of them. */
  readonly #hasSkips: boolean;
  readonly #reader: BatchReader;
  readonly #plan: SlotPlan;
  readonly #proposals: ProposalQueue;
  /** For each command of the slot the caller's sequence, or 0 if it is nobody's here. */
  #sequences = new Float64Array(16);
  #hasOwn = false;
  resultCount = 0;

  constructor(
    self: ReplicaId,
    reader: BatchReader,
    plan: SlotPlan,
    proposals: ProposalQueue,
    hasSkips = false,
  ) {
    this.#hasSkips = hasSkips;
    this.#self = self;
    this.#reader = reader;
    this.#plan = plan;
    this.#proposals = proposals;
  }

  begin(live: boolean): void {
    this.resultCount = 0;
    this.#hasOwn = false;
    if (live) this.#findOwn();
  }

  isWanted(i: number): boolean {
    return this.#plan.isResultRetained(i) || this.#isOwn(this.#plan.positionOf(i));
  }

  push(result: Uint8Array): void {
    const i = this.resultCount;
    this.resultCount = i + 1;
    if (i < this.#plan.count && this.isWanted(i)) this.#plan.storeResult(i, result);
  }

  /** `skipped`: why what has no answer has none; without it, nobody waits for it here. */
  dispatch(skipped?: RslError): void {
    if (!this.#hasOwn) return;
    this.#hasOwn = false;
    for (let place = 0; place < this.#reader.count; place += 1) {
      const sequence = this.#sequences[place] as number;
      if (sequence === 0) continue;
      if (this.#plan.hasResult(place)) {
        const { results } = this.#plan;
        const [start, end] = [results.start(place), results.end(place)];
        this.#proposals.resolve(sequence, results.bytes, start, end);
      } else this.#say(sequence, this.#plan.outcomeAt(place) ?? skipped);
    }
  }

  #say(sequence: number, answer: CommandOutcome | RslError | undefined): void {
    if (answer === undefined) return;
    if (answer instanceof RslError) this.#proposals.reject(sequence, answer);
    else if (answer === 'gone' && this.#hasSkips) this.#proposals.reject(sequence, maybeSkipped());
    else if (typeof answer === 'string') this.#proposals.reject(sequence, errorOf(answer));
    else this.#proposals.resolve(sequence, answer);
  }

  #isOwn(place: number): boolean {
    return this.#hasOwn && (this.#sequences[place] as number) > 0;
  }

  #findOwn(): void {
    const { count, segments } = this.#reader;
    const { epoch } = this.#proposals;
    const isOwn = (s: { origin: number; epoch: number }): boolean =>
      s.origin === this.#self && s.epoch === epoch;
    this.#hasOwn = segments.some(isOwn);
    if (!this.#hasOwn) return;
    if (this.#sequences.length < count) this.#sequences = new Float64Array(2 * count);
    let at = 0;
    for (const segment of segments) {
      const { firstSequence } = segment;
      const own = isOwn(segment);
      for (let i = 0; i < segment.count; i += 1) {
        const sequence = firstSequence + i;
        this.#sequences[at + i] = own && this.#proposals.isPending(sequence) ? sequence : 0;
      }
      at += segment.count;
    }
  }
}

const maybeSkipped = (): RslError =>
  new OutcomeUnknownError(
    'executed before, or in a slot that is skipped: read back what it would have changed',
  );

function errorOf(refusal: RejectionReason): RslError {
  const { sessionsMax, sessionWindowMax } = sessionLimits;
  switch (refusal) {
    case 'expired':
      return new SessionExpiredError('this session has ended; open another one');
    case 'gone':
      return new ResultGoneError('executed before, and its result is not kept any more');
    case 'too-many-sessions':
      return new OverloadedError('sessionsMax', `${sessionsMax} sessions are open; try later`);
    case 'window-full':
      return new OverloadedError(
        'sessionWindowMax',
        `more than ${sessionWindowMax} results of this session are not acknowledged, or more ` +
          'bytes of them than are kept; wait for results before sending more',
      );
  }
}
