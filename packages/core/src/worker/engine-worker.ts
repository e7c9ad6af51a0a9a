import { asRslError } from '../errors/as-rsl-error.ts';
import type { LocalEngine } from '../engine/local-engine.ts';
import { type Instrumentation, createInstrumentation } from '../metrics/instrumentation.ts';
import { Histogram } from '../metrics/histogram.ts';
import {
  createEngine,
  type EnginePorts,
  type EngineResources,
  openPorts,
  startEngine,
} from '../engine/open-engine.ts';
import type { RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { PortContext } from '../ports/port.ts';
import type { Random } from '../ports/random.ts';
import type { RslError } from '../errors/errors.ts';
import { unreachable } from '../unreachable.ts';
import { SharedStatusWriter, type StatusUpdate } from './shared-status.ts';
import { EngineEventQueue } from './engine-event-queue.ts';
import { serializeError } from './serialized-error.ts';
import { createRemoteLogger } from './remote-logger.ts';
import { RemoteApplication } from './remote-application.ts';
import { RingReader, RingWriter } from './ring.ts';
import { SlotFeed } from './slot-feed.ts';
import {
  wakeMessage,
  type EngineThreadData,
  type WorkerRequest,
  type WorkerResponse,
} from './messages.ts';

export interface EngineWorkerOptions {
  readonly data: Omit<EngineThreadData, 'layers' | 'log' | 'port' | 'transport'>;
  readonly ports: EnginePorts;
  readonly clock: Clock;
  readonly random: Random;
  readonly send: (report: WorkerResponse) => void;
}

const none = new Histogram().distribution();

/** How old the status is, at most, that callers see, and what was measured. */
const noticeMs = 20;
const measuresMs = 200;

/** An engine, and the stand-in of its application: all that is on the engine's thread. */
export class EngineWorker {
  readonly #options: EngineWorkerOptions;
  readonly #context: PortContext;
  readonly #measures: Instrumentation;
  readonly #happenings: EngineEventQueue;
  readonly #application: RemoteApplication;
  readonly #board: SharedStatusWriter;
  readonly #stopTicks: () => void;
  #opening: Promise<EngineResources> | undefined;
  #opened: EngineResources | undefined;
  #feed: SlotFeed | undefined;
  #host: LocalEngine | undefined;
  /** Its application has opened its state machine, and takes slots. */
  #hasBegun = false;
  /** It takes part once these slots are executed. */
  #replayThrough: Slot = 0;
  #runs = false;
  #resets = 0;
  #noticeAtMs = 0;
  #measuredAtMs = -Infinity;
  #measured = { appendUs: none, decideUs: none, turnDelayUs: none, turnUs: none };
  #closing: Promise<void> | undefined;

  constructor(options: EngineWorkerOptions) {
    this.#options = options;
    const { data, ports, clock, random, send } = options;
    const { group, self, limits, timings, shared } = data;
    this.#happenings = new EngineEventQueue((events) => send({ kind: 'events', events }));
    const logger = createRemoteLogger((happening) => this.#happenings.add(happening));
    this.#context = { group, self, limits, clock, random, logger };
    this.#measures = createInstrumentation(data, clock, logger);
    this.#board = new SharedStatusWriter(shared.status);
    this.#application = new RemoteApplication({
      epoch: data.epoch,
      commands: new RingReader(shared.commands),
      staged: shared.staged,
      feed: () => this.#feed as SlotFeed,
      onEvent: (happening) => {
        this.#happenings.add(happening);
        this.#host?.wake();
      },
      onReadsReady: (reads) => send({ kind: 'reads-ready', reads }),
      hasLayers: ports.layers.length > 0,
      onLayerRequest: (channel, request) => send({ kind: 'layer-request', channel, request }),
      onSnapshotInstalled: (slot) => send({ kind: 'installed', slot }),
      onTurnEnd: () => this.#turnEnded(),
      onStopped: (failure) => this.#stopped(failure),
    });
    this.#stopTicks = clock.everyMs(timings.tickMs, () => this.#tick());
  }

  /** Opens log and transport, and says so; or says why not, and ends. */
  async open(): Promise<void> {
    const { data, ports, send } = this.#options;
    try {
      this.#opening = openPorts(ports, this.#context);
      const opened = await this.#opening;
      this.#opened = opened;
      const { restored, info, membership } = opened.recovered;
      this.#feed = this.#feedOf(opened);
      const { timings, peers, lease, epoch } = data;
      const parts = { ...this.#measures, application: this.#application };
      this.#host = createEngine({ timings, peers, lease, epoch }, this.#context, opened, parts);
      this.#happenings.flush();
      const { firstSlot, decidedThrough } = restored;
      const { initialState, group } = membership ?? {};
      send({ kind: 'opened', store: info.store, group, initialState, firstSlot, decidedThrough });
    } catch (error) {
      this.#failed(error);
      await this.close();
    }
  }

  /** Whatever its application wants of it beside the commands. */
  onMessage(order: WorkerRequest): void {
    try {
      this.#obey(order);
    } catch (error) {
      this.#failed(error);
    }
  }

  /** Ends what runs, closes log and transport; a second call waits too. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #obey(order: WorkerRequest): void {
    switch (order.kind) {
      case 'wake':
        return this.#takeIn();
      case 'begin': {
        this.#begin(order.executedThrough, (this.#opened as EngineResources).recovered.restored);
        return this.#takeIn();
      }
      case 'set-initial-state':
        return this.#host?.bootstrapper.setInitialState(order.initialState);
      case 'set-membership':
        return this.#host?.bootstrapper.setMembership(order.membership);
      case 'layer-response':
        return this.#host?.handleLayerResponse(order.channel, order.response);
      case 'events-ack':
        return this.#happenings.onAck();
      case 'bootstrap':
        return this.#bootstrap(order);
      case 'reset-metrics':
        this.#resets += 1;
        this.#measuredAtMs = -Infinity;
        this.#measures.metrics.snapshot({}, true);
        return;
      case 'close':
        void this.close();
        return;
      default:
        return unreachable(order);
    }
  }

  #begin(executedThrough: Slot, { decidedThrough, firstSlot }: RestoredState): void {
    this.#hasBegun = true;
    this.#application.progress.executedThrough = executedThrough;
    // Without a state nothing is replayed: what is to come follows the one that is loaded.
    const isAwaitingSnapshot = executedThrough < firstSlot - 1;
    this.#replayThrough = isAwaitingSnapshot ? executedThrough : decidedThrough;
    this.#feed?.start(executedThrough, this.#replayThrough);
  }

  #takeIn(): void {
    const isNew = this.#application.drainRing();
    const opened = this.#opened;
    const host = this.#host;
    if (this.#runs) {
      if (isNew) host?.wake();
    } else if (this.#hasBegun && opened !== undefined && host !== undefined) {
      const { executedThrough } = this.#application.progress;
      if (executedThrough >= this.#replayThrough) this.#run(host, opened);
    }
  }

  #run(host: LocalEngine, opened: EngineResources): void {
    this.#runs = true;
    startEngine(host, this.#context, opened, this.#options.data.epoch);
    this.#options.send({ kind: 'running', update: this.#show() });
  }

  #feedOf({ log }: EngineResources): SlotFeed {
    const { data, send } = this.#options;
    return new SlotFeed({
      ring: new RingWriter(data.shared.slots, () => send(wakeMessage)),
      log,
      readBytesMax: data.limits.replyValueBytesMax,
      whenDurable: (run) => (this.#runs ? this.#host?.whenDurable(run) : run()),
      onFailure: (error) => this.#failed(error),
    });
  }

  #bootstrap({ callId, members, timeoutMs }: Extract<WorkerRequest, { kind: 'bootstrap' }>): void {
    const { clock, send } = this.#options;
    const answer = (result: Extract<WorkerResponse, { kind: 'bootstrapped' }>['result']): void =>
      send({ kind: 'bootstrapped', callId, result });
    this.#host
      ?.bootstrap(members, clock.nowMs() + timeoutMs)
      .then(answer, (error: unknown) => answer(serializeError(error)));
  }

  // ---- what it shows

  #tick(): void {
    try {
      this.#takeIn();
      this.#feed?.pump();
      if (this.#runs && this.#options.clock.nowMs() - this.#noticeAtMs >= noticeMs) this.#show();
    } catch (error) {
      this.#failed(error);
    }
    this.#happenings.flush();
  }

  #turnEnded(): void {
    this.#showOutlook();
    if (this.#happenings.size === 0) return;
    // Whoever hears of it and looks at the status sees it.
    this.#show();
    this.#happenings.flush();
  }

  #show(): StatusUpdate {
    const host = this.#host as LocalEngine;
    const { metrics } = this.#measures;
    this.#showOutlook();
    const nowMs = this.#options.clock.nowMs();
    if (nowMs - this.#measuredAtMs >= measuresMs) {
      this.#measuredAtMs = nowMs;
      const { appendUs, decideUs, turnDelayUs, turnUs } = metrics.snapshot({}, false);
      this.#measured = { appendUs, decideUs, turnDelayUs, turnUs };
    }
    const status = host.status();
    const { logReadCount = 0 } = this.#feed ?? {};
    const counters = {
      ...status.counters,
      slotFeedLogReads: logReadCount,
      segmentsDropped: this.#application.commands.dropped,
      logLinesDropped: this.#happenings.logLinesDropped,
    };
    const shown = { status: { ...status, counters }, metrics: this.#measured };
    const notice = { ...shown, resetCount: this.#resets };
    if (this.#board.tryWriteStatus(notice)) this.#noticeAtMs = nowMs;
    return notice;
  }

  #showOutlook(): void {
    const host = this.#host as LocalEngine;
    const view = host.protocol?.view;
    const ballot = view?.role === 'phase2' ? view.ballot : view?.leader?.ballot;
    this.#board.writeLeaderInfo({ ballot, refusesCommands: host.refusesCommands });
  }

  // ---- the end

  #failed(error: unknown): void {
    const failure = asRslError(error);
    if (this.#runs && this.#host !== undefined) this.#host.fail(failure);
    else this.#stopped(failure);
  }

  #stopped(failure: RslError | undefined): void {
    if (this.#runs) this.#show();
    this.#feed?.stop();
    this.#happenings.end();
    this.#options.send({
      kind: 'stopped',
      error: failure === undefined ? undefined : serializeError(failure),
    });
  }

  async #close(): Promise<void> {
    if (this.#runs) this.#host?.stop();
    this.#feed?.stop();
    this.#stopTicks();
    // What is being opened has to be there to be closed.
    const opened = await this.#opening?.catch(() => undefined);
    await opened?.close();
    this.#happenings.end();
    this.#options.send({ kind: 'closed' });
  }
}
