/**
 * Hosts the engine (protocol, log and transport) on a worker thread. On the main thread's `start`
 * request, the log is replayed into the state machine. The engine starts on the `run` request.
 */
import { unreachable } from '@rsl/contracts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { missingSlotError } from '../errors/missing-slot.ts';
import type { LocalEngine } from '../engine/local-engine.ts';
import { type Instrumentation, createInstrumentation } from '../metrics/instrumentation.ts';
import {
  checksumAt,
  createEngine,
  describeLog,
  type EngineFactories,
  type EngineResources,
  openEngineResources,
  startEngine,
} from '../engine/open-engine.ts';
import type { GroupId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { Random } from '../ports/random.ts';
import type { RslError } from '../errors/errors.ts';
import {
  emptyMetrics,
  engineMetricsOf,
  SharedStatusWriter,
  type StatusUpdate,
} from './shared-status.ts';
import { EngineEventQueue } from './engine-event-queue.ts';
import { serializeError } from './serialized-error.ts';
import { createForwardingLogger } from './forwarding-logger.ts';
import { ApplicationProxy } from './application-proxy.ts';
import { RingReader, RingWriter } from './ring.ts';
import {
  type EngineStartupData,
  type MessageFromEngine,
  type MessageToEngine,
  type OutcomesMessage,
  wakeMessage,
} from './messages.ts';

export interface EngineWorkerOptions {
  readonly data: EngineStartupData;
  readonly factories: EngineFactories;
  readonly clock: Clock;
  readonly random: Random;
  readonly send: (response: MessageFromEngine) => void;
}

const statusIntervalMs = 20;
const metricsIntervalMs = 200;
/** The main thread counts as blocked once it has sent no `condition` message for this long. */
const blockedAfterMs = 4_000;

export class EngineWorker {
  readonly #options: EngineWorkerOptions;
  readonly #context: OpenContext;
  readonly #instrumentation: Instrumentation;
  readonly #events: EngineEventQueue;
  /** Stands in for the state machine and its callers, which are on the main thread. */
  readonly #application: ApplicationProxy;
  readonly #sharedStatus: SharedStatusWriter;
  readonly #stopTicks: () => void;
  #opening: Promise<EngineResources> | undefined;
  #resources: EngineResources | undefined;
  #engine: LocalEngine | undefined;
  /** Resolves the pending `findSnapshotSlot` call with the main thread's answer. */
  #onSnapshotSlot: ((slot: Slot) => void) | undefined;
  /** Resumes the replay, which waits for the state machine. */
  #onPoll: (() => void) | undefined;
  /** True if nothing can be replayed, because the replica must first fetch a snapshot. */
  #isAwaitingSnapshot = false;
  #isRunning = false;
  #isWatchingLog = false;
  #failure: StatusUpdate['failure'];
  #metricsResetCount = 0;
  /** The ticks of this thread since the last `condition` message. A pause of both adds none. */
  #silentTicks = 0;
  #lastStatusMs = 0;
  #lastMetricsMs = -Infinity;
  #metrics = emptyMetrics;
  #histograms: StatusUpdate['histograms'];
  #closing: Promise<void> | undefined;

  constructor(options: EngineWorkerOptions) {
    this.#options = options;
    const { data, clock, random, send } = options;
    const { group, self, limits, timings, shared } = data;
    this.#events = new EngineEventQueue((events) => send({ kind: 'events', events }));
    const logger = createForwardingLogger((event) => this.#events.add(event));
    const findSnapshotSlot = (id: GroupId): Promise<Slot> =>
      new Promise((resolve) => {
        this.#onSnapshotSlot = resolve;
        send({ kind: 'find-snapshot-slot', group: id });
      });
    this.#context = { group, self, limits, clock, random, logger, findSnapshotSlot };
    this.#instrumentation = createInstrumentation(data, clock, logger, data);
    this.#sharedStatus = new SharedStatusWriter(shared.status);
    this.#application = new ApplicationProxy({
      runId: data.runId,
      clock,
      inputRing: new RingReader(shared.commands),
      releasedBytes: shared.releasedBytes, // Flow control for the commands buffered on this thread.
      slotRing: new RingWriter(shared.slots, () => send(wakeMessage)),
      onEvent: (event) => {
        this.#events.add(event);
        this.#engine?.wake();
      },
      onReadsReady: (reads) => send({ kind: 'reads-ready', reads }),
      sendAgreement: send,
      hasSnapshots: data.installed.hasSnapshots,
      sendToService: send,
      onSnapshotInstalled: (slot) => send({ kind: 'snapshot-installed', slot }),
      onTurnEnd: () => this.#onTurnEnd(),
      onStopped: (failure) => this.#onStopped(failure),
    });
    this.#stopTicks = clock.everyMs(timings.tickMs, () => this.#tick());
  }

  /** Opens the log and transport and sends `opened`. On failure, reports the error and closes. */
  async open(): Promise<void> {
    const { data, factories, send } = this.#options;
    try {
      this.#opening = openEngineResources(factories, this.#context, data.skips);
      const resources = await this.#opening;
      this.#resources = resources;
      const deps = { ...this.#instrumentation, application: this.#application };
      this.#engine = createEngine(data, this.#context, resources, deps);
      this.#events.flush();
      send({ kind: 'opened', ...describeLog(resources) });
    } catch (error) {
      this.#fail(error);
      await this.close();
    }
  }

  onMessage(request: MessageToEngine): void {
    try {
      this.#handle(request);
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Stops the engine and closes the log and transport. Idempotent. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #handle(request: MessageToEngine): void {
    switch (request.kind) {
      case 'wake':
        return this.#pollMainThread();
      case 'snapshot-slot':
        return this.#onSnapshotSlot?.(request.slot);
      case 'start':
        this.#replay(request.executedThrough).catch((error: unknown) => {
          if (this.#closing === undefined) this.#fail(error);
        });
        return;
      case 'run':
        return this.#startEngine();
      case 'outcomes':
        return this.#onOutcomes(request);
      case 'set-initial-state':
        return this.#engine?.groupCreator.setInitialState(request.initialState);
      case 'set-membership':
        return this.#engine?.groupCreator.setSnapshotMembership(request.membership);
      case 'snapshot-response':
      case 'change-submission':
        return this.#engine?.sendToWrapper(request);
      case 'read-checksum':
        return this.#sendChecksum(request.slot);
      case 'state-restored':
        this.#isAwaitingSnapshot = request.isAwaitingSnapshot;
        return this.#engine?.onStateRestored(request.through);
      case 'events-ack':
        return this.#events.onAck();
      case 'call':
        return this.#call(request);
      case 'condition':
        this.#silentTicks = 0;
        this.#application.condition = request.condition;
        return;
      case 'reset-metrics':
        this.#metricsResetCount += 1;
        this.#lastMetricsMs = -Infinity;
        // Called only to reset the histograms.
        this.#instrumentation.metrics.snapshot(/* counters */ {}, /* reset */ true);
        return;
      case 'take-spans':
        return; // Only a real thread answers this, because it has a channel of its own.
      case 'watch-log':
        return this.#watchLog();
      case 'close':
        if (request.failedAfter !== undefined) this.#engine?.onMachineFailed(request.failedAfter);
        void this.close();
        return;
      default:
        return unreachable(request);
    }
  }

  #onOutcomes(message: OutcomesMessage): void {
    this.#application.addOutcomes(message);
    if (!this.#isRunning) return;
    // The checksums of the same slots are in the ring.
    this.#application.drainRing();
    this.#engine?.wake();
  }

  #sendChecksum(slot: Slot): void {
    checksumAt(this.#resources as EngineResources, slot).then(
      (checksum) => this.#options.send({ kind: 'checksum', checksum }),
      (error: unknown) => this.#fail(error),
    );
  }

  async #replay(executedThrough: Slot): Promise<void> {
    const { log, recovered } = this.#resources as EngineResources;
    const application = this.#application;
    application.skipThrough(executedThrough);
    const measuredLog = this.#instrumentation.metrics.measureReads(log);
    const through = this.#isAwaitingSnapshot ? 0 : recovered.restored.decidedThrough;
    for (let next = executedThrough + 1; next <= through && this.#closing === undefined;) {
      const stored = await measuredLog.read(next, through, this.#context.limits.replyValueBytesMax);
      if (stored.length === 0) throw missingSlotError(next);
      for (const { slot, value } of stored) {
        while (application.isFull) await this.#nextPoll();
        application.execute(slot, value, /* live */ false);
      }
      next += stored.length;
    }
    application.drainRing();
    while (application.progress.executedThrough < through) await this.#nextPoll();
    if (this.#closing === undefined) this.#options.send({ kind: 'replayed' });
  }

  #nextPoll(): Promise<void> {
    return new Promise((resolve) => (this.#onPoll = resolve));
  }

  #pollMainThread(): void {
    const hasInput = this.#application.drainRing();
    this.#application.flushSlots();
    if (this.#isRunning && hasInput) this.#engine?.wake();
    this.#onPoll?.();
    this.#onPoll = undefined;
  }

  #startEngine(): void {
    const [engine, resources] = [this.#engine, this.#resources];
    if (engine === undefined || resources === undefined || this.#closing !== undefined) return;
    this.#isRunning = true;
    const start = { runId: this.#options.data.runId, isAwaitingSnapshot: this.#isAwaitingSnapshot };
    startEngine(engine, this.#context, resources, start);
    this.#options.send({ kind: 'running', update: this.#publishStatus() });
  }

  #call({ callId, name, args }: Extract<MessageToEngine, { kind: 'call' }>): void {
    const { send } = this.#options;
    const outcome: Promise<unknown> | undefined = this.#engine?.call(name, ...args);
    outcome?.then(
      (result) => {
        // Publish first, so that the caller sees a status that reflects the call.
        if (this.#isRunning) this.#publishStatus();
        send({ kind: 'call-resolved', callId, result });
      },
      (error: unknown) => send({ kind: 'call-rejected', callId, error: serializeError(error) }),
    );
  }

  #tick(): void {
    if (++this.#silentTicks * this.#options.data.timings.tickMs > blockedAfterMs)
      this.#application.condition = { ...this.#application.condition, isBlocked: true };
    try {
      this.#pollMainThread();
      if (this.#isRunning && this.#options.clock.nowMs() - this.#lastStatusMs >= statusIntervalMs)
        this.#publishStatus();
    } catch (error) {
      this.#fail(error);
    }
    this.#events.flush();
  }

  /** Called after each turn, which is one pass of the engine's event loop. */
  #onTurnEnd(): void {
    this.#publishLeaderInfo();
    if (this.#events.size === 0) return;
    // Publish first, so that an event listener sees a status that reflects the event.
    this.#publishStatus();
    this.#events.flush();
  }

  #publishStatus(): StatusUpdate {
    const engine = this.#engine as LocalEngine;
    const { metrics } = this.#instrumentation;
    this.#publishLeaderInfo();
    const nowMs = this.#options.clock.nowMs();
    if (nowMs - this.#lastMetricsMs >= metricsIntervalMs) {
      this.#lastMetricsMs = nowMs;
      this.#metrics = engineMetricsOf(metrics.snapshot(/* counters */ {}, /* reset */ false));
      this.#histograms = engineMetricsOf(metrics.totals());
    }
    this.#sharedStatus.writeRoundTripMs(engine.roundTripMs);
    const status = engine.status();
    const counters = {
      ...status.counters,
      subBatchesDropped: this.#application.commands.droppedCount,
      logLinesDropped: this.#events.logLinesDropped,
    };
    const resetCount = this.#metricsResetCount;
    const update = {
      status: { ...status, counters },
      metrics: this.#metrics,
      histograms: this.#histograms,
      resetCount,
      failure: this.#failure,
    };
    if (this.#sharedStatus.tryWriteStatus(update)) this.#lastStatusMs = nowMs;
    return update;
  }

  #publishLeaderInfo(): void {
    const engine = this.#engine as LocalEngine;
    const view = engine.protocol?.view;
    // The role 'phase2' means that this replica is the leader.
    const ballot = view?.role === 'phase2' ? view.ballot : view?.leader?.ballot;
    this.#sharedStatus.writeLeaderInfo({ ballot, isBlockedByFullLog: engine.isBlockedByFullLog });
  }

  #fail(error: unknown): void {
    const failure = asRslError(error);
    if (this.#isRunning && this.#engine !== undefined) this.#engine.fail(failure);
    else this.#onStopped(failure);
  }

  #onStopped(failure: RslError | undefined): void {
    this.#failure ??= failure && serializeError(failure);
    if (this.#isRunning) this.#publishStatus();
    this.#events.end();
    this.#options.send({ kind: 'stopped', error: failure && serializeError(failure) });
  }

  #watchLog(): void {
    if (this.#isWatchingLog || this.#engine === undefined) return;
    this.#isWatchingLog = true;
    this.#engine.writes.watchUntilClosed(() => this.#options.send({ kind: 'log-stalled' }));
  }

  async #close(): Promise<void> {
    if (this.#isRunning) this.#engine?.stop();
    this.#stopTicks();
    // Wait for an open in progress, so that its resources are closed too.
    const resources = await this.#opening?.catch(() => undefined);
    this.#watchLog();
    const close = async () => resources?.close();
    await (this.#engine?.writes.closeLog(close) ?? close());
    this.#events.end();
    this.#options.send({ kind: 'closed' });
  }
}
