/**
 * Collects the results of a slot's commands, then passes them to the callers on this replica. Also
 * hashes the slot's outcomes, which replicas compare to detect divergence. Errors are always
 * hashed, but results are hashed only in a sample of the slots.
 *
 * Some commands, such as duplicates, do not execute. A `position` is an index into all commands of
 * the slot, whereas `i` is an index into the commands that execute.
 */
import { crc32 } from '@rsl/bytes';
import type { BatchReader } from '../codec/batch.ts';
import { mixHash } from '../codec/checksum-history.ts';
import { CommandExceptionError, messageOf, OverloadedError, RslError } from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { BatchResults, SlotContext } from '../ports/state-machine.ts';
import {
  sessionLimits,
  slotResultBytesMaxOf,
  smallResultBytes,
} from '../sessions/session-limits.ts';
import type { HeldResults, ResultSink } from '../proposals/held-results.ts';
import type { ProposalQueue } from '../proposals/proposal-queue.ts';
import type { CommandOutcome, RejectionReason, SlotPlan } from './slot-plan.ts';

interface DispatcherHooks {
  /** Called for each unexpected exception that the state machine reports through `recordError`. */
  readonly onException: (exception: unknown, code: string) => void;
  /** Called for each local call that its slot has refused for overload. */
  readonly onRefused?: ((count: number, error: OverloadedError) => void) | undefined;
}

export class ResultDispatcher implements BatchResults {
  readonly #self: ReplicaId;
  /** The commands in these slots never run, but their sessions treat a retry as a duplicate. */
  readonly #skippedSlots: ReadonlySet<number>;
  readonly #reader: BatchReader;
  readonly #plan: SlotPlan;
  readonly #runId: number;
  readonly #pending: ProposalQueue['pending'];
  readonly #held: HeldResults;
  /** For each command, its sequence number in `#pending`, or 0 if no local caller awaits it. */
  #sequences = new Float64Array(16);
  #hasLocalCommands = false;
  /** True if every replica hashes the results of this slot. */
  #isSampled = false;
  /** The index of the last command in this slot that has failed, or -1. */
  #lastFailed = -1;
  /** The index of the last command in this slot for which `summarize` was called, or -1. */
  #lastSummarized = -1;
  /** The errors that local callers receive instead of results, by position. */
  readonly #errors = new Map<number, RslError>();
  /** The heap that the messages of their causes take. */
  #causeBytes = 0;
  /**
   * The size of this slot's results for sessions, and for other local callers. They are counted
   * apart, so that all replicas retain the same results.
   */
  #sessionBytes = 0;
  #localBytes = 0;
  resultCount = 0;
  /** A hash of this slot's errors and, if the slot is sampled, of its other results. */
  outcomesHash = 0;
  readonly #hooks: DispatcherHooks;

  constructor(
    self: ReplicaId,
    reader: BatchReader,
    plan: SlotPlan,
    proposals: ProposalQueue,
    options: DispatcherHooks & { readonly skippedSlots: ReadonlySet<number> },
  ) {
    this.#skippedSlots = options.skippedSlots;
    this.#hooks = options;
    this.#self = self;
    this.#reader = reader;
    this.#plan = plan;
    this.#runId = proposals.runId;
    this.#pending = proposals.pending;
    this.#held = proposals.held;
  }

  /**
   * Starts a slot. `live` is false during log replay, when no caller is waiting. `previousTimeMs`
   * is the replicated time before the slot.
   */
  begin(live: boolean, valueChecksum: number, previousTimeMs: number): void {
    this.resultCount = this.#sessionBytes = this.#localBytes = 0;
    // Hash the number of executing commands, to detect a command that only some replicas refuse
    // (for example, as a duplicate).
    this.outcomesHash = mixHash(0, this.#plan.count);
    const startsInterval = intervalOf(this.#plan.timeMs) !== intervalOf(previousTimeMs);
    this.#isSampled = startsInterval || isSampled(this.#reader, valueChecksum);
    this.#lastFailed = -1;
    this.#lastSummarized = -1;
    if (this.#errors.size > 0) this.#clearErrors();
    this.#hasLocalCommands = false;
    if (live) this.#markLocalCommands();
    this.#plan.timer?.begin(live, this.#hasLocalCommands);
  }

  /** True if the result of command `i` is needed for the hash, a session or a local caller. */
  isWanted(i: number): boolean {
    return (this.#isSampled && i !== this.#lastSummarized) || this.#isAwaited(i);
  }

  #isAwaited(i: number): boolean {
    return this.#plan.isResultRetained(i) || this.#isLocal(this.#plan.positionOf(i));
  }

  push(result: Uint8Array, error?: RslError): void {
    const i = this.resultCount;
    this.resultCount = i + 1;
    if (this.#isSampled && i !== this.#lastFailed && i !== this.#lastSummarized) {
      this.outcomesHash = mixHash(mixHash(this.outcomesHash, result.length), crc32(result));
    }
    const plan = this.#plan;
    // If the state machine pushes too many results, `StateMachineRunner` reports the error.
    if (i >= plan.count) return;
    if (this.#isAwaited(i)) this.#store(i, result, error);
    if (i < plan.count - 1) plan.warnIfSlow?.();
    else plan.timer?.onLastResult(plan, this.#sessionBytes + this.#localBytes);
  }

  #store(i: number, result: Uint8Array, error: RslError | undefined): void {
    const plan = this.#plan;
    const { length } = result;
    const bytes = plan.isResultRetained(i)
      ? (this.#sessionBytes += length)
      : (this.#localBytes += length);
    // The factor spares a machine that stops producing large results once it has reached the limit.
    if (
      length > smallResultBytes &&
      bytes - length >= 2 * slotResultBytesMaxOf(plan.memoryBytesMax)
    )
      plan.dropResult(i);
    else plan.storeResult(i, result);
    if (error !== undefined) this.#storeError(plan.positionOf(i), error);
  }

  /** A handler's exception can have any size, so only the first ones of a slot are kept. */
  #storeError(position: number, error: RslError): void {
    if (!this.#isLocal(position)) return;
    this.#errors.set(position, error);
    if (!(error instanceof CommandExceptionError)) return;
    // A character may take two bytes, and the stack repeats the message.
    this.#causeBytes += 4 * messageOf(error.cause).length;
    if (this.#causeBytes > slotResultBytesMaxOf(this.#plan.memoryBytesMax) / 2)
      this.#errors.set(position, new CommandExceptionError(error.command, error.slot));
  }

  #clearErrors(): void {
    this.#errors.clear();
    this.#causeBytes = 0;
  }

  /**
   * Records that the current command has failed, and hashes `code` instead of its result. If the
   * command consists of several operations, `part` identifies the one that failed. In that case,
   * `code` is hashed in addition to the result.
   */
  recordError(code: string, exception?: unknown, part?: number): void {
    const errorMarker = ~this.resultCount; // The command's index, inverted to mark a failure.
    let hash = mixHash(this.outcomesHash, errorMarker);
    if (part === undefined) this.#lastFailed = this.resultCount;
    else hash = mixHash(hash, part);
    for (let i = 0; i < code.length; i += 1) hash = mixHash(hash, code.charCodeAt(i));
    this.outcomesHash = hash;
    if (exception !== undefined) this.#hooks.onException(exception, code);
  }

  countRefusal(error: OverloadedError): void {
    if (this.#isLocal(this.#plan.positionOf(this.resultCount))) this.#hooks.onRefused?.(1, error);
  }

  /** Hashes `summary`, a cheap stand-in for the current command's result, instead of the result. */
  summarize(summary: number): void {
    this.#lastSummarized = this.resultCount;
    this.outcomesHash = mixHash(mixHash(this.outcomesHash, this.resultCount), summary);
  }

  /** Settles local proposals. If the slot was skipped, `skipError` replaces the missing results. */
  dispatch(skipError?: RslError): void {
    if (!this.#hasLocalCommands) return;
    this.#hasLocalCommands = false;
    const hasErrors = this.#errors.size > 0;
    for (let position = 0; position < this.#reader.count; position += 1) {
      const sequence = this.#sequences[position] as number;
      if (sequence === 0) continue;
      if (hasErrors && this.#errors.has(position)) {
        this.#settle(sequence, this.#errors.get(position));
      } else if (this.#plan.hasResult(position)) {
        const count = hasErrors ? 1 : this.#countConsecutiveResults(position);
        this.#sink.resolveRange(sequence, count, this.#plan.results, position);
        position += count - 1;
      } else this.#settle(sequence, this.#plan.outcomeAt(position) ?? skipError);
    }
    if (hasErrors) this.#clearErrors();
  }

  get #sink(): ResultSink {
    return this.#held.slot === 0 ? this.#pending : this.#held;
  }

  /** Counts the commands from `first` on that have results and consecutive sequence numbers. */
  #countConsecutiveResults(first: number): number {
    const sequences = this.#sequences;
    const firstSequence = sequences[first] as number;
    const { count } = this.#reader;
    let end = first + 1;
    for (; end < count; end += 1) {
      const isConsecutive = sequences[end] === firstSequence + (end - first);
      if (!isConsecutive || !this.#plan.hasResult(end)) break;
    }
    return end - first;
  }

  /** Resolves a local proposal with its result, or rejects it with the matching error. */
  #settle(sequence: number, outcome: CommandOutcome | RslError | undefined): void {
    if (outcome === undefined || outcome === 'stale') return;
    if (outcome instanceof RslError) this.#sink.reject(sequence, outcome);
    else if (outcome === 'gone' && this.#skippedSlots.size > 0)
      this.#sink.reject(sequence, maybeSkippedError());
    else if (typeof outcome === 'string') {
      const error = rejectionError(outcome, this.#plan);
      if (error instanceof OverloadedError) this.#hooks.onRefused?.(1, error);
      this.#sink.reject(sequence, error);
    } else this.#sink.resolve(sequence, outcome);
  }

  #isLocal(position: number): boolean {
    return this.#hasLocalCommands && (this.#sequences[position] as number) > 0;
  }

  /**
   * A sub-batch holds consecutive commands from one replica. `runId` changes at every restart, so
   * commands that were proposed before a restart do not count as local.
   */
  readonly isLocalSubBatch = (header: { origin: number; runId: number }): boolean =>
    header.origin === this.#self && header.runId === this.#runId;

  /** Fills `#sequences`. */
  #markLocalCommands(): void {
    const { count, subBatches } = this.#reader;
    const { isLocalSubBatch } = this;
    this.#hasLocalCommands = subBatches.some(isLocalSubBatch);
    if (!this.#hasLocalCommands) return;
    if (this.#sequences.length < count) this.#sequences = new Float64Array(2 * count);
    let offset = 0;
    for (const subBatch of subBatches) {
      const { firstSequence } = subBatch;
      const isLocal = isLocalSubBatch(subBatch);
      for (let i = 0; i < subBatch.count; i += 1) {
        const sequence = firstSequence + i;
        this.#sequences[offset + i] = isLocal && this.#pending.isPending(sequence) ? sequence : 0;
      }
      offset += subBatch.count;
    }
  }
}

/**
 * A slot within both of these limits is always sampled. A slot that is n times as large is sampled
 * with probability 1/n, which keeps the average cost per slot about the same.
 */
const sampledCommandsPerSlot = 2;
const sampledBytesPerSlot = 1_024;
/** On average, at least one in this many slots is sampled, however large the slots are. */
const samplingPeriodMax = 64;
/**
 * The first slot in each interval of this length (in replicated time) is always sampled, so that
 * results are compared even if slots are infrequent.
 */
const samplingIntervalMs = 500;

const intervalOf = (timeMs: number): number => Math.floor(timeMs / samplingIntervalMs);

/**
 * True if every replica should compute and hash the results of this slot. Under light load, slots
 * are small and all are sampled. The choice depends only on the decided value, so all replicas
 * agree.
 */
function isSampled({ bytes, count }: BatchReader, valueChecksum: number): boolean {
  const cost = Math.max(count / sampledCommandsPerSlot, bytes.length / sampledBytesPerSlot);
  return valueChecksum % Math.min(samplingPeriodMax, Math.ceil(cost)) === 0;
}

const maybeSkippedError = (): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    'the command either executed earlier or was in a skipped slot; read the state to find out',
  );

function rejectionError(
  reason: Exclude<RejectionReason, 'stale'>,
  { memoryBytesMax, version: groupVersion }: SlotContext,
): RslError {
  const { sessionWindowMax } = sessionLimits;
  switch (reason) {
    case 'expired':
      return new RslError('RSL_SESSION_EXPIRED', 'the session has ended; open a new one');
    case 'version':
      return new RslError(
        'RSL_VERSION_NOT_ACTIVE',
        `the command is not part of application version ${groupVersion}, which the group runs; ` +
          'retry once every voter has been upgraded',
      );
    case 'clocks-disagree': {
      const message = 'no quorum of members agrees on the time; correct their clocks, then retry';
      return new RslError('RSL_CLOCKS_DISAGREE', message);
    }
    case 'gone':
      return new RslError(
        'RSL_RESULT_GONE',
        'the command executed earlier, but its result was discarded',
      );
    case 'dropped':
      return new RslError(
        'RSL_RESULT_GONE',
        'the command executed, but the results of its slot were too large to keep ' +
          `(memoryBytesMax = ${memoryBytesMax}); send fewer such commands at a time`,
      );
    case 'too-many-sessions':
      return new OverloadedError(
        'memoryBytesMax',
        `the group or this user has too many open sessions (memoryBytesMax = ${memoryBytesMax}); ` +
          'close clients that are not needed, or give more memory to the member that offers the ' +
          'least in status().members',
      );
    case 'window-full':
      return new OverloadedError(
        'sessionWindowMax',
        `too many unacknowledged session results (sessionWindowMax = ${sessionWindowMax}); ` +
          'wait for results before sending more commands',
      );
  }
}
