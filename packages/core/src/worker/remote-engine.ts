import { asRslError } from '../errors/as-rsl-error.ts';
import type { Counters } from '../metrics/counters.ts';
import type { Engine, EngineMetrics, EngineStatus } from '../boundary.ts';
import type { LocalApplication } from '../application/local-application.ts';
import { Histogram } from '../metrics/histogram.ts';
import { ClosedError, type RslError } from '../errors/errors.ts';
import type { Limits, Timings } from '../limits.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { LayerResponse, LayerRequest } from '../ports/layer.ts';
import type { PeerAddress } from '../ports/transport.ts';
import { unreachable } from '../unreachable.ts';
import { SharedStatusReader, type StatusUpdate } from './shared-status.ts';
import { CommandFeed } from './command-feed.ts';
import { deserializeError } from './serialized-error.ts';
import { readSlot } from './ring-records.ts';
import { writeLogEvent } from './remote-logger.ts';
import { RingReader, RingWriter } from './ring.ts';
import { StagingCredit } from './staged-segments.ts';
import {
  wakeMessage,
  type EngineEvent,
  type WorkerRequest,
  type WorkerResponse,
  type SharedBuffers,
} from './messages.ts';

export interface RemoteEngineOptions {
  readonly self: ReplicaId;
  readonly application: LocalApplication;
  readonly shared: SharedBuffers;
  readonly limits: Limits;
  readonly timings: Timings;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Of this thread. */
  readonly counters: Counters;
  readonly send: (order: WorkerRequest) => void;
  /** The application cannot go on. */
  readonly onFailure: (error: RslError) => void;
}

/** Slots are executed for so long at a time, at least one: then others get their turn. */
const turnMsMax = 5;

interface Bootstrap {
  readonly resolve: (result: 'bootstrapped' | 'already-bootstrapped') => void;
  readonly reject: (error: Error) => void;
}

/** The engine, as its application sees it from another thread. */
export class RemoteEngine implements Engine {
  readonly #options: RemoteEngineOptions;
  readonly #slots: RingReader;
  readonly #board: SharedStatusReader;
  readonly #feed: CommandFeed;
  readonly #bootstraps = new Map<number, Bootstrap>();
  readonly #stopTicks: () => void;
  #bootstrapCalls = 0;
  #resets = 0;
  #isTurnDue = false;
  #end: { readonly failure: RslError | undefined } | undefined;

  /** The application has executed everything through `executedThrough`, and begins there. */
  constructor(options: RemoteEngineOptions, executedThrough: Slot) {
    this.#options = options;
    const { application, clock, limits, send, shared, timings } = options;
    this.#slots = new RingReader(shared.slots);
    this.#board = new SharedStatusReader(shared.status);
    const ring = new RingWriter(shared.commands, () => send(wakeMessage));
    const credit = new StagingCredit(shared.staged, limits.stagedBytesMax);
    const feed = { application, ring, sharedStatus: this.#board, credit, limits };
    this.#feed = new CommandFeed(feed, executedThrough);
    this.#stopTicks = clock.everyMs(timings.tickMs, () => this.#tick());
    send({ kind: 'begin', executedThrough });
  }

  get hasEnded(): boolean {
    return this.#end !== undefined;
  }

  // ---- callers

  wake(): void {
    if (this.#isTurnDue || this.#end !== undefined) return;
    this.#isTurnDue = true;
    this.#options.clock.defer(() => {
      this.#isTurnDue = false;
      this.#turn();
    });
  }

  get refusesCommands(): boolean {
    return this.#board.readLeaderInfo().refusesCommands;
  }

  bootstrap(
    members: readonly PeerAddress[],
    deadlineMs: number,
  ): Promise<'bootstrapped' | 'already-bootstrapped'> {
    const { clock, send } = this.#options;
    this.#bootstrapCalls += 1;
    const callId = this.#bootstrapCalls;
    return new Promise((resolve, reject) => {
      this.#bootstraps.set(callId, { resolve, reject });
      send({ kind: 'bootstrap', callId, members, timeoutMs: deadlineMs - clock.nowMs() });
    });
  }

  status(): EngineStatus {
    const status = { ...this.#notice().status, counters: this.counters() };
    if (this.#end === undefined) return status;
    const { failure } = this.#end;
    const reason = failure && { code: failure.code, message: failure.message };
    const members = status.members.map((m) => ({ ...m, connected: m.id === this.#options.self }));
    return { ...status, state: 'stopped', reason, members };
  }

  counters(): Record<string, number> {
    return { ...this.#notice().status.counters, ...this.#options.counters.counts };
  }

  metrics(reset: boolean): EngineMetrics {
    const { metrics, resetCount } = this.#notice();
    const isReset = resetCount === this.#resets;
    if (reset) {
      this.#resets += 1;
      this.#options.send({ kind: 'reset-metrics' });
    }
    return isReset ? metrics : nothingMeasured;
  }

  handleLayerResponse(channel: number, response: LayerResponse): void {
    this.#options.send({ kind: 'layer-response', channel, response });
  }

  stop(): void {
    this.end(undefined);
  }

  // ---- the other thread

  /** Whatever the engine says beside the slots. */
  onMessage(report: WorkerResponse): void {
    switch (report.kind) {
      case 'wake':
        return this.#turn();
      case 'reads-ready':
        for (const read of report.reads) this.#options.application.onReadReady(read);
        return;
      case 'layer-request':
        return this.#obey(report.channel, report.request);
      case 'installed':
        this.#options.application.onSnapshotInstalled(report.slot);
        return this.wake();
      case 'events':
        for (const happening of report.events) this.#tell(happening);
        return this.#options.send({ kind: 'events-ack' });
      case 'bootstrapped':
        return this.#onBootstrapped(report);
      case 'stopped':
        return this.end(report.error && asRslError(deserializeError(report.error)));
      case 'running':
        return this.#board.setInitialStatus(report.update);
      // Who starts and ends the thread hears these.
      case 'opened':
      case 'closed':
        return;
      default:
        return unreachable(report);
    }
  }

  /** The replica ends: here at once, and the engine, which must not lead on, when it hears. */
  end(failure: RslError | undefined): void {
    if (this.#end !== undefined) return;
    this.#end = { failure };
    this.#stopTicks();
    const { application } = this.#options;
    application.leadership.end();
    application.close(failure);
    const why = new ClosedError('the replica ended before the group was formed');
    for (const { reject } of this.#bootstraps.values()) reject(why);
    this.#bootstraps.clear();
    this.#options.send({ kind: 'close' });
    application.emit('stopped', { error: failure });
  }

  #tick(): void {
    const { application, clock } = this.#options;
    this.#feed.cancelReads(application.expire(clock.nowMs()));
    this.#turn();
  }

  #turn(): void {
    if (this.#end !== undefined) return;
    try {
      this.#execute();
      if (this.#end === undefined) this.#feed.pump();
    } catch (error) {
      this.fail(error);
    }
  }

  /** The application cannot go on (P7). */
  fail(error: unknown): void {
    if (this.#end !== undefined) return;
    const failure = asRslError(error);
    this.#options.logger.error({ code: failure.code, err: failure }, 'the replica stops');
    this.end(failure);
    this.#options.onFailure(failure);
  }

  /** Whatever it throws ends the replica. */
  #obey(channel: number, order: LayerRequest): void {
    if (this.#end !== undefined) return;
    try {
      this.#options.application.handleLayerRequest(channel, order);
    } catch (error) {
      this.fail(error);
    }
  }

  /** Executes what has come, for a while. */
  #execute(): void {
    const { application, clock } = this.#options;
    const take = (_: number, bytes: Uint8Array): void => {
      const { slot, live, value } = readSlot(bytes);
      // One that was on its way when a layer loaded a later state.
      if (slot <= application.progress.executedThrough) return;
      application.execute(slot, value, live);
    };
    // A layer loads another state: what comes meanwhile is behind it, or in it.
    if (application.isLoading) return;
    const untilMs = clock.nowMs() + turnMsMax;
    do {
      while (this.#slots.read(take)) {
        if (this.#end !== undefined) return;
        if (clock.nowMs() >= untilMs) return this.wake();
      }
    } while (!this.#slots.requestWakeup());
  }

  #tell(happening: EngineEvent): void {
    if (this.#end !== undefined && happening.kind !== 'log') return;
    const { application, logger } = this.#options;
    switch (happening.kind) {
      case 'leading':
        return application.leadership.begin(happening.ballot);
      case 'recovered':
        return application.leadership.recover(happening.ballot);
      case 'leadership-ended':
        return application.leadership.end();
      case 'following':
        return application.emit('following', happening.payload);
      case 'configuration':
        return application.emit('configuration', happening.payload);
      case 'peer':
        return application.emit('peer', happening.payload);
      case 'log':
        return writeLogEvent(logger, happening);
      default:
        return unreachable(happening);
    }
  }

  #onBootstrapped({ callId, result }: Extract<WorkerResponse, { kind: 'bootstrapped' }>): void {
    const waiting = this.#bootstraps.get(callId);
    this.#bootstraps.delete(callId);
    if (typeof result === 'string') waiting?.resolve(result);
    else waiting?.reject(deserializeError(result));
  }

  /** It comes with the word that the engine runs. */
  #notice(): StatusUpdate {
    const notice = this.#board.readStatus();
    if (notice === undefined) throw new ClosedError('the engine has not started');
    return notice;
  }
}

const none = new Histogram().distribution();
const nothingMeasured = { appendUs: none, decideUs: none, turnDelayUs: none, turnUs: none };
