/**
 * Stands in for the application (the state machine and its callers) on the protocol's thread.
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import { ByteReader } from '../codec/bytes.ts';
import { ChecksumHistory } from '../codec/checksum-history.ts';
import { initialGroupSettings } from '../codec/group-settings.ts';
import type { Condition } from '../codec/status-codec.ts';
import type { RslError } from '../errors/errors.ts';
import type { EmitEvent } from '../api/events.ts';
import type { Application, ExecutionProgress, HeapNews, ServiceEffect } from '../boundary.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { ReadId } from '../paxos/input.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import {
  decodeNumber,
  decodeProgress,
  decodeSubBatchRecord,
  encodeSlotRecord,
  type ProgressRecord,
} from './ring-records.ts';
import type { RingReader, RingWriter } from './ring.ts';
import { serializeError } from './serialized-error.ts';
import { StagedSubBatches } from './staged-sub-batches.ts';
import {
  type AgreementMessage,
  type OutcomesMessage,
  cancelReadRecordKind,
  checksumsRecordKind,
  type EngineEvent,
  progressRecordKind,
  readRecordKind,
  slotRecordKind,
  subBatchRecordKind,
} from './messages.ts';

export interface ApplicationProxyOptions {
  /** A random number that identifies this run of the replica. */
  readonly runId: number;
  readonly clock: Clock;
  /** The ring buffer that carries commands, reads and execution progress from the application. */
  readonly inputRing: RingReader;
  /** A shared counter of the bytes that have left the `commands` queue, for flow control. */
  readonly releasedBytes: SharedArrayBuffer;
  /** The ring buffer that carries decided slots to the state machine. */
  readonly slotRing: RingWriter;
  readonly onEvent: (event: EngineEvent) => void;
  readonly onReadsReady: (reads: readonly ReadId[]) => void;
  readonly sendAgreement: (message: AgreementMessage) => void;
  readonly hasSnapshots: boolean;
  readonly sendToService: (effect: ServiceEffect) => void;
  readonly onSnapshotInstalled: (slot: Slot) => void;
  readonly onTurnEnd: () => void;
  readonly onStopped: (failure: RslError | undefined) => void;
}

export class ApplicationProxy implements Application {
  readonly #options: ApplicationProxyOptions;
  /** The encoded commands that are waiting to be proposed, grouped into *sub-batches*. */
  readonly commands: StagedSubBatches;
  readonly progress: Mutable<ExecutionProgress> = {
    executedThrough: 0,
    timeMs: 0,
    highestBatchBallot: { configuration: 0, round: 0, proposer: 0 },
    wakeAtMs: undefined,
    timerBackoffMs: 0,
    dueCosts: undefined,
    sessions: { batchDueInMs: undefined },
    settings: initialGroupSettings,
    checksums: new ChecksumHistory(),
  };
  /**
   * This thread cannot see whether calls are pending, so `isIdle` and `awaitsDecisions` assume that
   * some are. As a result, the replica never suspends heartbeats for being idle.
   */
  readonly isIdle = false;
  readonly awaitsDecisions = true;
  /** The application's reads that `takeReadRequest` has not yet passed to the protocol. */
  #queuedReads: ReadId[] = [];
  /** Maps each combined read (see `takeReadRequest`) to the application's reads that it covers. */
  readonly #inFlightReads = new Map<ReadId, ReadId[]>();
  #lastReadId: ReadId = 0;
  #outcomes: OutcomesRecord[] = [];
  outcomesThrough: Slot = 0;
  /** The slots through which outcomes are wanted, and have been requested from the application. */
  readonly #outcomeRequests = { wanted: 0, sent: 0 };
  holdsAnswers = false;
  awaitedSlot: Slot = 0;
  /** The last slot that was passed to `execute`, or that the application's state includes. */
  #sentThrough: Slot = 0;
  /** The record of that slot, until the ring has room for it. */
  #unsentRecord: readonly Uint8Array[] | undefined;
  /** These two travel with the next slot, because a message could arrive after that slot. */
  readonly #newSkips: Slot[] = [];
  #peersExecutedThrough: Slot = 0;
  /** Set by the engine's worker. */
  condition: Condition = { alarms: [], isBlocked: false, refusesCalls: false };

  constructor(options: ApplicationProxyOptions) {
    this.#options = options;
    this.commands = new StagedSubBatches(options.runId, options.releasedBytes);
  }

  readonly leadership = {
    begin: (ballot: Ballot, initialSlot: Slot) =>
      this.#options.onEvent({ kind: 'leading', ballot, initialSlot }),
    markRecovered: (ballot: Ballot) => this.#options.onEvent({ kind: 'recovered', ballot }),
    end: () => this.#options.onEvent({ kind: 'leadership-ended' }),
  };

  readonly emit: EmitEvent = (event, payload) => {
    if (
      event === 'following' ||
      event === 'configuration' ||
      event === 'peer' ||
      event === 'report' ||
      event === 'alarms'
    )
      this.#options.onEvent({ kind: event, payload } as EngineEvent);
  };

  /** Handles all records in the ring. Returns true if there were any. */
  drainRing(): boolean {
    const { inputRing } = this.#options;
    let count = 0;
    do {
      while (inputRing.read((kind, bytes) => this.#onRecord(kind, bytes))) count += 1;
    } while (!inputRing.requestWakeup()); // The request fails if another record has arrived.
    return count > 0;
  }

  /** Continues after `slot`, which the application has restored or loaded from a snapshot. */
  skipThrough(slot: Slot): void {
    this.#sentThrough = slot;
    this.progress.executedThrough = Math.max(this.progress.executedThrough, slot);
  }

  get isFull(): boolean {
    return this.#unsentRecord !== undefined;
  }

  /** `live` is false while the log is replayed at startup. */
  execute(slot: Slot, value: Value, live = true): void {
    requires(
      () => slot === this.#sentThrough + 1 && !this.isFull,
      'remote-3: no slot is omitted or sent twice (P7)',
    );
    this.#sentThrough = slot;
    const [peersExecutedThrough, skips] = [this.#peersExecutedThrough, this.#newSkips.splice(0)];
    this.#unsentRecord = encodeSlotRecord({
      slot,
      live,
      isHeld: this.holdsAnswers,
      value,
      peersExecutedThrough,
      skips,
    });
    this.flushSlots();
  }

  onSkipAgreed(slot: Slot): void {
    this.#newSkips.push(slot);
  }

  onPeerExecuted(through: Slot): void {
    this.#peersExecutedThrough = Math.max(this.#peersExecutedThrough, through);
  }

  /** Writes what did not fit in the ring earlier, as far as there is room now. */
  flushSlots(): void {
    const { slotRing } = this.#options;
    if (this.#unsentRecord === undefined) slotRing.flush();
    else if (slotRing.tryWrite(slotRecordKind, this.#unsentRecord)) this.#unsentRecord = undefined;
  }

  addOutcomes({ awaitedSlot, records, through }: OutcomesMessage): void {
    this.#outcomes.push(...records);
    this.outcomesThrough = through;
    this.awaitedSlot = awaitedSlot;
    this.requestOutcomes(this.#outcomeRequests.wanted);
  }

  /** Keeps one request outstanding, so that none pile up while the application is blocked. */
  requestOutcomes(through: Slot): void {
    const requests = this.#outcomeRequests;
    requests.wanted = through;
    if (through <= this.outcomesThrough || requests.sent > this.outcomesThrough) return;
    requests.sent = through;
    this.#options.sendAgreement({ kind: 'request-outcomes', through });
  }

  releaseAnswers(through: Slot): void {
    this.#options.sendAgreement({ kind: 'release-answers', through });
  }

  endProbation(): void {
    this.#options.sendAgreement({ kind: 'end-probation' });
  }

  get hasOutcomes(): boolean {
    return this.#outcomes.length > 0;
  }

  takeOutcomes(): readonly OutcomesRecord[] {
    return this.#outcomes.splice(0);
  }

  onReleaseMissing(id: string | undefined): void {
    this.#options.onEvent({ kind: 'release-missing', id });
  }

  sendToService(effect: ServiceEffect): void {
    this.#options.sendToService(effect);
  }

  onSnapshotInstalled(slot: Slot): void {
    this.skipThrough(slot);
    this.#options.onSnapshotInstalled(slot);
  }

  /** Combines all queued reads into one read for the protocol, and returns that read's ID. */
  takeReadRequest(): ReadId | undefined {
    if (this.#queuedReads.length === 0) return undefined;
    this.#lastReadId += 1;
    this.#inFlightReads.set(this.#lastReadId, this.#queuedReads);
    this.#queuedReads = [];
    return this.#lastReadId;
  }

  onReadReady(read: ReadId): void {
    const reads = this.#inFlightReads.get(read);
    this.#inFlightReads.delete(read);
    if (reads !== undefined && reads.length > 0) this.#options.onReadsReady(reads);
  }

  /** Drops the commands and the combined reads that no caller waits for. Returns those reads. */
  expire(nowMs: number): readonly ReadId[] {
    this.commands.expire(nowMs);
    const canceled: ReadId[] = [];
    for (const [read, reads] of this.#inFlightReads) {
      if (reads.length > 0) continue;
      this.#inFlightReads.delete(read);
      canceled.push(read);
    }
    return canceled;
  }

  setDivergence(error: RslError | undefined): void {
    this.#options.onEvent({ kind: 'divergence', error: error && serializeError(error) });
  }

  onHeapNews(member: ReplicaId, news: HeapNews): void {
    this.#options.onEvent({ kind: 'heap', member, news });
  }

  onTurnEnd(): void {
    this.#options.onTurnEnd();
  }

  close(failure: RslError | undefined): void {
    this.#options.onStopped(failure);
  }

  #onRecord(kind: number, bytes: Uint8Array): void {
    switch (kind) {
      case subBatchRecordKind: {
        const { ballot, subBatch, timeoutMs } = decodeSubBatchRecord(bytes);
        return this.commands.add(ballot, subBatch, this.#options.clock.nowMs() + timeoutMs);
      }
      case progressRecordKind:
        return this.#onProgress(decodeProgress(bytes, this.progress.settings));
      case checksumsRecordKind:
        this.progress.checksums = ChecksumHistory.read(new ByteReader(bytes));
        return;
      case readRecordKind:
        this.#queuedReads.push(decodeNumber(bytes));
        return;
      case cancelReadRecordKind:
        return this.#cancelRead(decodeNumber(bytes));
      default:
        throw new RangeError(`unknown ring record kind ${kind}`);
    }
  }

  #onProgress(progress: ProgressRecord): void {
    const before = this.progress.executedThrough;
    const { hasSnapshots } = this.#options;
    const sentThrough = this.#sentThrough;
    requires(
      () => progress.executedThrough >= before,
      'remote-1: executedThrough never decreases (P7)',
    );
    requires(
      () => progress.executedThrough <= sentThrough,
      'remote-2: only sent slots are executed, unless a snapshot is loaded (P7)',
      () => !hasSnapshots, // The condition under which this check applies.
    );
    // A loaded snapshot can put the application ahead of the sent slots. Report no more than
    // `sentThrough`, which `onSnapshotInstalled` will advance.
    const executedThrough = Math.min(progress.executedThrough, sentThrough);
    Object.assign(this.progress, progress, { executedThrough });
  }

  #cancelRead(read: ReadId): void {
    const isOther = (id: ReadId): boolean => id !== read;
    this.#queuedReads = this.#queuedReads.filter(isOther);
    for (const [id, reads] of this.#inFlightReads)
      this.#inFlightReads.set(id, reads.filter(isOther));
  }
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
