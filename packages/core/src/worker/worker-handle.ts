/** Tracks the worker thread that runs the engine (protocol, log and transport) until it exits. */
import type { OpenedLog } from '../engine/open-engine.ts';
import { engineFailedError, type RslError } from '../errors/errors.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { logStopReason } from '../api/events.ts';
import type { GroupId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { OpenContext } from '../ports/factory.ts';
import { deserializeError } from './serialized-error.ts';
import type { EngineProxy } from './engine-proxy.ts';
import { writeLogEvent } from './forwarding-logger.ts';
import type { MessageToEngine, MessageFromEngine } from './messages.ts';

export interface WorkerConnection {
  post(request: MessageToEngine): void;
  /** Called after the engine has closed its log and transport. */
  terminate(): void;
}

export class WorkerHandle {
  readonly #connection: WorkerConnection;
  readonly #context: Pick<OpenContext, 'findSnapshotSlot' | 'logger'>;
  /** Resolves when the engine has opened its log and transport. */
  readonly opened: Promise<OpenedLog>;
  /** Resolves when the log has been replayed. The engine then waits for `run`. */
  readonly replayed: Promise<void>;
  /** Resolves when the engine has started. */
  readonly running: Promise<void>;
  readonly #exited: Promise<void>;
  #onOpened!: (response: OpenedLog) => void;
  #onReplayed!: () => void;
  #onRunning!: () => void;
  #onFailed!: (error: RslError) => void;
  #onExited!: () => void;
  #onChecksum: ((checksum: number | undefined) => void) | undefined;
  readonly #logStalled: Promise<void>;
  #onLogStalled!: () => void;
  readonly #failed: Promise<never>;
  #engine: EngineProxy | undefined;
  #failure: RslError | undefined;
  #isClosing = false;
  #hasExited = false;

  constructor(
    connection: WorkerConnection,
    context: Pick<OpenContext, 'findSnapshotSlot' | 'logger'>,
  ) {
    this.#connection = connection;
    this.#context = context;
    const failed = new Promise<never>((_, reject) => (this.#onFailed = reject));
    const opened = new Promise<OpenedLog>((resolve) => (this.#onOpened = resolve));
    const replayed = new Promise<void>((resolve) => (this.#onReplayed = resolve));
    const running = new Promise<void>((resolve) => (this.#onRunning = resolve));
    this.#exited = new Promise((resolve) => (this.#onExited = resolve));
    this.#logStalled = new Promise((resolve) => (this.#onLogStalled = resolve));
    this.#failed = failed;
    this.opened = Promise.race([opened, failed]);
    this.replayed = Promise.race([replayed, failed]);
    this.running = Promise.race([running, failed]);
    // Prevent unhandled rejections: a failure can reject a promise that startup is not awaiting.
    for (const promise of [failed, this.opened, this.replayed, this.running])
      promise.catch(() => undefined);
  }

  /** Forwards all further messages to `engine`. */
  attachEngine(engine: EngineProxy): void {
    this.#engine = engine;
    if (this.#failure !== undefined) engine.stopWith(this.#failure);
  }

  send(request: MessageToEngine): void {
    if (!this.#hasExited) this.#connection.post(request);
  }

  /** Resolves with the checksum of the slot's value in the log, if any. Calls must not overlap. */
  checksumAt(slot: Slot): Promise<number | undefined> {
    const answered = new Promise<number | undefined>((resolve) => (this.#onChecksum = resolve));
    this.send({ kind: 'read-checksum', slot });
    return Promise.race([answered, this.#failed]);
  }

  /** Calls `onStalled` if a write to the log hangs before `close` ends. */
  watchLog(onStalled: () => void): void {
    void this.#logStalled.then(onStalled);
    this.send({ kind: 'watch-log' });
  }

  /** Resolves once the log and transport are closed and the thread has exited. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.send({ kind: 'close' });
    await this.#exited;
  }

  // ---- events from the thread

  onMessage(response: MessageFromEngine): void {
    if (response.kind === 'opened') return this.#onOpened(response);
    if (response.kind === 'find-snapshot-slot') {
      void this.#sendSnapshotSlot(response.group);
      return;
    }
    if (response.kind === 'checksum') return this.#onChecksum?.(response.checksum);
    if (response.kind === 'replayed') return this.#onReplayed();
    if (response.kind === 'running') {
      this.#engine?.onMessage(response);
      return this.#onRunning();
    }
    if (response.kind === 'log-stalled') return this.#onLogStalled();
    if (response.kind === 'closed') return this.#connection.terminate();
    if (response.kind === 'stopped' && response.error !== undefined)
      this.#onFailed(asRslError(deserializeError(response.error)));
    if (this.#engine !== undefined) return this.#engine.onMessage(response);
    // Until an engine is attached, only log lines need handling.
    if (response.kind !== 'events') return;
    for (const event of response.events)
      if (event.kind === 'log') writeLogEvent(this.#context.logger, event);
    this.send({ kind: 'events-ack' });
  }

  async #sendSnapshotSlot(group: GroupId): Promise<void> {
    const slot = await this.#context.findSnapshotSlot?.(group).catch((error: unknown) => {
      this.#onFailed(asRslError(error));
    });
    this.send({ kind: 'snapshot-slot', slot: slot ?? 0 });
  }

  /** Rejects `opened`, `replayed` and `running`, unless they have already resolved. */
  failStartup(error: RslError): void {
    this.#onFailed(error);
  }

  /** Stops the replica because the thread has died. */
  onError(cause: unknown): void {
    if (this.#isClosing || this.#failure !== undefined) return;
    this.#failure = engineFailedError(cause);
    this.#onFailed(this.#failure);
    if (this.#engine === undefined || this.#engine.isStopped) return;
    logStopReason(this.#context.logger, this.#failure);
    this.#engine.stopWith(this.#failure);
  }

  onExit(): void {
    this.#hasExited = true;
    this.onError(new Error('it exited unexpectedly')); // Ignored after `close`.
    this.#onExited();
  }
}
