/**
 * The main thread's proxy for an engine (protocol, log and transport) on a worker thread. The
 * *application* is the main thread's part of the replica, which runs the state machine.
 */
import { isDeepStrictEqual } from 'node:util';
import { unreachable } from '@rsl/contracts';
import { stoppedHealth } from '../api/health.ts';
import { spanChannel } from '../api/spans.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import type { Counters } from '../metrics/counters.ts';
import type {
  Engine,
  EngineCalls,
  EngineHistograms,
  EngineMetrics,
  EngineStatus,
  ServiceEffect,
  ServiceInput,
} from '../boundary.ts';
import type { LocalApplication } from '../application/local-application.ts';
import { addSuspects, RslError } from '../errors/errors.ts';
import { logStopReason } from '../api/events.ts';
import { describeConnections } from '../engine/members/connection-report.ts';
import type { Limits, Timings } from '../limits.ts';
import { recordIntervalMsMin } from '../paxos/learning/decided-through-writer.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import { emptyMetrics, SharedStatusReader, type StatusUpdate } from './shared-status.ts';
import { CommandFeed } from './command-feed.ts';
import { deserializeError, type SerializedError } from './serialized-error.ts';
import { decodeSlotRecord } from './ring-records.ts';
import { writeLogEvent } from './forwarding-logger.ts';
import { RingReader, RingWriter } from './ring.ts';
import { StagingCredit } from './staged-sub-batches.ts';
import {
  wakeMessage,
  type EngineEvent,
  type MessageToEngine,
  type MessageFromEngine,
  type SharedBuffers,
} from './messages.ts';

export interface EngineProxyOptions {
  readonly self: ReplicaId;
  readonly application: LocalApplication;
  readonly shared: SharedBuffers;
  readonly limits: Limits;
  readonly timings: Timings;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly counters: Counters;
  readonly send: (request: MessageToEngine) => void;
  /** Called after a failure in the application has stopped the replica. */
  readonly onFailure: (error: RslError) => void;
}

/** How long the main thread may execute slots before it yields to the event loop. */
const executeMsMax = 5;
const conditionIntervalMs = 500;

interface PendingCall {
  readonly name: keyof EngineCalls;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class EngineProxy implements Engine {
  readonly #options: EngineProxyOptions;
  /** The shared-memory ring buffer through which the engine sends decided slots. */
  readonly #slotRing: RingReader;
  readonly #sharedStatus: SharedStatusReader;
  /** Sends commands and reads to the engine. */
  readonly #commandFeed: CommandFeed;
  readonly #calls = new Map<number, PendingCall>();
  /** Undefined until `start`. */
  #stopTicks: (() => void) | undefined;
  #lastCallId = 0;
  /**
   * How many metrics resets have been requested. The engine's metrics are stale until the engine
   * reports the same count.
   */
  #resetCount = 0;
  #isWakeScheduled = false;
  #wasTracing = false;
  #outcomesSentAtMs = -Infinity;
  /** What the last `outcomes` message said. */
  #sentOutcomes = { through: 0, awaitedSlot: 0 };
  #outcomesWantedThrough = 0;
  #sentCondition: { readonly condition?: object; readonly atMs: number } = { atMs: -Infinity };
  #stopped: { readonly failure: RslError | undefined } | undefined;

  constructor(options: EngineProxyOptions) {
    this.#options = options;
    const { application, clock, limits, send, shared } = options;
    this.#slotRing = new RingReader(shared.slots);
    this.#sharedStatus = new SharedStatusReader(shared.status);
    const ring = new RingWriter(shared.commands, () => send(wakeMessage));
    // Limits the bytes of commands that are queued on the worker thread.
    const credit = new StagingCredit(shared.releasedBytes, limits.stagedBytesMax);
    const sharedStatus = this.#sharedStatus;
    this.#commandFeed = new CommandFeed({ application, ring, sharedStatus, credit, limits, clock });
  }

  /** Call once the saved state is loaded. The engine then sends the decided slots after it. */
  start(): void {
    const { application, clock, send, timings } = this.#options;
    const { executedThrough, isAwaitingSnapshot, stateThrough } = application.progress;
    send({ kind: 'state-restored', through: stateThrough, isAwaitingSnapshot });
    this.#stopTicks = clock.everyMs(timings.tickMs, () => this.#tick());
    send({ kind: 'start', executedThrough });
  }

  get isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  // ---- calls from the application

  wake(): void {
    if (this.#isWakeScheduled || this.#stopped !== undefined) return;
    this.#isWakeScheduled = true;
    this.#options.clock.defer(() => {
      this.#isWakeScheduled = false;
      this.#executeSlotsAndSendCommands();
    });
  }

  get roundTripMs(): number {
    return this.#sharedStatus.readRoundTripMs();
  }

  get isBlockedByFullLog(): boolean {
    return this.#sharedStatus.readLeaderInfo().isBlockedByFullLog;
  }

  call<Name extends keyof EngineCalls>(
    name: Name,
    ...args: Parameters<EngineCalls[Name]>
  ): ReturnType<EngineCalls[Name]> {
    this.#lastCallId += 1;
    const callId = this.#lastCallId;
    return new Promise<unknown>((resolve, reject) => {
      this.#calls.set(callId, { name, resolve, reject });
      if (this.#stopped === undefined) this.#options.send({ kind: 'call', callId, name, args });
      else this.#rejectCalls(this.#stopped.failure);
    }) as ReturnType<EngineCalls[Name]>;
  }

  status(): EngineStatus {
    const update = this.#readStatus();
    this.#stopIfFailed(update);
    // Copy the parts that a caller might sort or edit, because later reads return the same update.
    const status = {
      ...update.status,
      members: update.status.members.map((member) => ({ ...member })),
      peers: update.status.peers.map((peer) => ({ ...peer })),
      log: { ...update.status.log },
      counters: this.counters(),
    };
    if (this.#stopped === undefined) return status;
    const { failure } = this.#stopped;
    const reason = failure && { code: failure.code, message: failure.message };
    const { self } = this.#options;
    const members = status.members.map(({ progress: _progress, ...m }) => ({
      ...m,
      connected: m.id === self,
    }));
    const health = stoppedHealth(self, failure);
    return { ...status, state: 'stopped', reason, members, health };
  }

  describeConnections(): string {
    return describeConnections(this.#readStatus().status, this.#options.self);
  }

  counters(): Record<string, number> {
    return Object.assign({}, this.#readStatus().status.counters, this.#options.counters.counts);
  }

  metrics(reset: boolean): EngineMetrics {
    const { metrics, resetCount } = this.#readStatus();
    const isCurrent = resetCount === this.#resetCount;
    if (reset) {
      this.#resetCount += 1;
      this.#options.send({ kind: 'reset-metrics' });
    }
    return structuredClone(isCurrent ? metrics : emptyMetrics);
  }

  histograms(): EngineHistograms | undefined {
    return structuredClone(this.#readStatus().histograms);
  }

  sendToWrapper(input: ServiceInput): void {
    this.#options.send(input);
  }

  stop(): void {
    this.#stopIfFailed(this.#sharedStatus.readStatus());
    if (this.#stopped === undefined) this.#sendOutcomes();
    this.stopWith(undefined);
  }

  /**
   * Stops the application if the shared status shows a failure. The status may show it before the
   * `stopped` message arrives, and calls must fail as soon as the failure is visible.
   */
  #stopIfFailed(update: StatusUpdate | undefined): void {
    if (this.#stopped !== undefined || update?.failure === undefined) return;
    this.stopWith(this.#errorOf(update.failure));
  }

  // ---- messages from the engine thread

  onMessage(message: MessageFromEngine): void {
    switch (message.kind) {
      case 'wake':
        return this.#executeSlotsAndSendCommands();
      case 'reads-ready':
        for (const read of message.reads) this.#options.application.onReadReady(read);
        return;
      case 'release-answers':
        if (this.#stopped === undefined) this.#options.application.releaseAnswers(message.through);
        return;
      case 'request-outcomes':
        this.#outcomesWantedThrough = message.through;
        return this.#executeSlotsAndSendCommands();
      case 'end-probation':
        return this.#options.application.endProbation();
      case 'snapshot-request':
      case 'change-notification':
        return this.#sendToService(message);
      case 'snapshot-installed':
        this.#options.application.onSnapshotInstalled(message.slot);
        return this.wake();
      case 'events':
        for (const event of message.events) this.#onEvent(event);
        return this.#options.send({ kind: 'events-ack' });
      case 'spans':
        for (const span of message.spans) spanChannel.publish(span);
        return;
      case 'call-resolved':
        return this.#takeCall(message.callId)?.resolve(message.result);
      case 'call-rejected':
        return this.#takeCall(message.callId)?.reject(deserializeError(message.error));
      case 'stopped':
        return this.stopWith(message.error && this.#errorOf(message.error));
      case 'running':
        return this.#sharedStatus.setInitialStatus(message.update);
      // `WorkerHandle` handles these kinds.
      case 'checksum':
      case 'replayed':
      case 'find-snapshot-slot':
      case 'opened':
      case 'log-stalled':
      case 'closed':
        return;
      default:
        return unreachable(message);
    }
  }

  /** Stops the application immediately, and asks the engine to step down and close. */
  stopWith(failure: RslError | undefined): void {
    if (this.#stopped !== undefined) return;
    this.#stopped = { failure };
    this.#stopTicks?.();
    const { application } = this.#options;
    application.leadership.end();
    application.close(failure);
    this.#rejectCalls(failure);
    const hasMachineFailed = failure?.code === 'RSL_STATE_MACHINE_FAILED';
    const failedAfter = hasMachineFailed ? application.progress.executedThrough : undefined;
    this.#options.send({ kind: 'close', failedAfter });
    application.emit('stopped', { error: failure });
  }

  #tick(): void {
    const { application, clock } = this.#options;
    this.#commandFeed.cancelReads(application.expire(clock.nowMs()));
    this.#commandFeed.scheduleChecksums();
    this.#executeSlotsAndSendCommands();
    this.#sendConditionIfDue(clock.nowMs());
    const isTracing = spanChannel.hasSubscribers;
    if (isTracing || this.#wasTracing) this.#options.send({ kind: 'take-spans', isTracing });
    this.#wasTracing = isTracing;
    const isDue = clock.nowMs() - this.#outcomesSentAtMs >= recordIntervalMsMin;
    // The engine takes no records before it runs, and a replay may yet be refused.
    const isRunning = this.#stopped === undefined && !application.progress.isVerifyingReplay;
    if (isDue && isRunning && application.hasOutcomes) this.#sendOutcomes();
  }

  #sendConditionIfDue(atMs: number): void {
    if (this.#stopped !== undefined) return;
    const [{ condition }, sent] = [this.#options.application, this.#sentCondition];
    if (atMs - sent.atMs < conditionIntervalMs && isDeepStrictEqual(condition, sent.condition))
      return;
    this.#sentCondition = { condition, atMs };
    this.#options.send({ kind: 'condition', condition });
  }

  /** Starts the engine after the replay. Its first turn writes what the replay has recorded. */
  run(): void {
    if (this.#stopped === undefined) this.#sendOutcomes();
    // The engine must know the settings of a restored state before it proposes anything.
    this.#executeSlotsAndSendCommands();
    this.#sendConditionIfDue(this.#options.clock.nowMs());
    this.#options.send({ kind: 'run' });
  }

  #sendOutcomes(): void {
    const { application, clock, send } = this.#options;
    this.#outcomesSentAtMs = clock.nowMs();
    const records = application.takeOutcomes();
    const { awaitedSlot, outcomesThrough: through } = application;
    this.#sentOutcomes = { through, awaitedSlot };
    send({ kind: 'outcomes', records, through, awaitedSlot });
  }

  /** True if an answer, here or on a peer, may be waiting for what `#sendOutcomes` would send. */
  get #areOutcomesUrgent(): boolean {
    const [{ application }, sent] = [this.#options, this.#sentOutcomes];
    if (application.progress.isVerifyingReplay) return false;
    if (application.awaitedSlot > sent.awaitedSlot) return true;
    const isWanted = application.holdsAnswers || this.#outcomesWantedThrough > sent.through;
    return isWanted && application.outcomesThrough > sent.through;
  }

  #executeSlotsAndSendCommands(): void {
    if (this.#stopped !== undefined) return;
    try {
      this.#executeSlots();
      if (this.#stopped !== undefined) return;
      const isUrgent = this.#areOutcomesUrgent;
      if (isUrgent) this.#commandFeed.scheduleChecksums();
      this.#commandFeed.pump();
      if (isUrgent) this.#sendOutcomes();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Stops the replica because the application cannot continue. */
  fail(error: unknown): void {
    if (this.#stopped !== undefined) return;
    const failure = asRslError(error);
    // Before `start`, it is enough to fail the startup, which closes everything.
    if (this.#stopTicks === undefined) return this.#options.onFailure(failure);
    logStopReason(this.#options.logger, failure);
    const { isVerifyingReplay } = this.#options.application.progress;
    // See `OutcomeWriter.close`.
    if (failure.code === 'RSL_STATE_MACHINE_FAILED' && !isVerifyingReplay) this.#sendOutcomes();
    this.stopWith(failure);
    this.#options.onFailure(failure);
  }

  #sendToService(effect: ServiceEffect): void {
    if (this.#stopped !== undefined) return;
    try {
      this.#options.application.sendToService(effect);
    } catch (error) {
      this.fail(error);
    }
  }

  /** Executes slots from the ring until the ring is empty or `executeMsMax` has passed. */
  #executeSlots(): void {
    const { application, clock } = this.#options;
    const executeRecord = (_: number, bytes: Uint8Array): void => {
      const { slot, live, isHeld, value, peersExecutedThrough, skips } = decodeSlotRecord(bytes);
      for (const skipped of skips) application.onSkipAgreed(skipped);
      application.onPeerExecuted(peersExecutedThrough);
      // A snapshot that was loaded while this slot waited in the ring may already include the slot.
      if (slot <= application.progress.executedThrough) return;
      application.holdsAnswers = isHeld;
      application.execute(slot, value, live);
    };
    // While a snapshot is being loaded, slots stay in the ring.
    if (application.isLoading) return;
    const untilMs = clock.nowMs() + executeMsMax;
    // Empty the ring, then ask to be woken for the next slot. Repeat if a slot arrived in between.
    do {
      while (this.#slotRing.read(executeRecord)) {
        if (this.#stopped !== undefined) return;
        if (clock.nowMs() >= untilMs) return this.wake();
      }
    } while (!this.#slotRing.requestWakeup());
  }

  #onEvent(event: EngineEvent): void {
    if (this.#stopped !== undefined && event.kind !== 'log') return;
    const { application, logger } = this.#options;
    switch (event.kind) {
      case 'leading':
        return application.leadership.begin(event.ballot, event.initialSlot);
      case 'recovered':
        return application.leadership.markRecovered(event.ballot);
      case 'leadership-ended':
        return application.leadership.end();
      case 'divergence':
        return application.setDivergence(event.error && this.#errorOf(event.error));
      case 'heap':
        return application.onHeapNews(event.member, event.news);
      case 'release-missing':
        return application.onReleaseMissing(event.id);
      case 'following':
        return application.emit('following', event.payload);
      case 'configuration':
        return application.emit('configuration', event.payload);
      case 'alarms':
        return application.emit('alarms', event.payload);
      case 'report':
        return application.emit('report', event.payload);
      case 'peer':
        return application.emit('peer', event.payload);
      case 'log':
        return writeLogEvent(logger, event);
      default:
        return unreachable(event);
    }
  }

  #errorOf(serialized: SerializedError): RslError {
    const error = asRslError(deserializeError(serialized));
    return addSuspects(error, (...slots) => this.#options.application.describeSlotsAfter(...slots));
  }

  #takeCall(callId: number): PendingCall | undefined {
    const call = this.#calls.get(callId);
    this.#calls.delete(callId);
    return call;
  }

  #rejectCalls(cause: RslError | undefined): void {
    for (const { name, reject } of this.#calls.values())
      reject(new RslError('RSL_CLOSED', `the replica stopped before ${name} completed`, { cause }));
    this.#calls.clear();
  }

  /**
   * Returns the latest status, which is always available once the `running` message has arrived.
   */
  #readStatus(): StatusUpdate {
    const update = this.#sharedStatus.readStatus();
    if (update === undefined) throw new RslError('RSL_CLOSED', 'the engine has not started');
    return update;
  }
}
