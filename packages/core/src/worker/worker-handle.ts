import type { RslError } from '../errors/errors.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import type { Logger } from '../ports/logger.ts';
import { EngineFailedError } from './engine-failed-error.ts';
import { deserializeError } from './serialized-error.ts';
import type { RemoteEngine } from './remote-engine.ts';
import { writeLogEvent } from './remote-logger.ts';
import type { WorkerRequest, WorkerResponse } from './messages.ts';

export type OpenedResponse = Extract<WorkerResponse, { kind: 'opened' }>;

/** What carries words to an engine elsewhere. */
export interface WorkerConnection {
  post(order: WorkerRequest): void;
  /** Log and transport are closed: nothing of it need stay. */
  terminate(): void;
}

/** An engine elsewhere, from its start to its end. */
export class WorkerHandle {
  readonly #carrier: WorkerConnection;
  readonly #logger: Logger;
  /** Its ports are open. */
  readonly opened: Promise<OpenedResponse>;
  /** It takes part in its group. */
  readonly running: Promise<void>;
  readonly #gone: Promise<void>;
  #onOpened!: (report: OpenedResponse) => void;
  #onRuns!: () => void;
  #onFailed!: (error: RslError) => void;
  #onGone!: () => void;
  #engine: RemoteEngine | undefined;
  #failure: RslError | undefined;
  #isClosing = false;
  #isGone = false;

  constructor(carrier: WorkerConnection, logger: Logger) {
    this.#carrier = carrier;
    this.#logger = logger;
    const failed = new Promise<never>((_, reject) => (this.#onFailed = reject));
    const opened = new Promise<OpenedResponse>((resolve) => (this.#onOpened = resolve));
    const runs = new Promise<void>((resolve) => (this.#onRuns = resolve));
    this.#gone = new Promise((resolve) => (this.#onGone = resolve));
    this.opened = Promise.race([opened, failed]);
    this.running = Promise.race([runs, failed]);
    // Whoever starts it awaits one of them at a time.
    for (const each of [failed, this.opened, this.running]) each.catch(() => undefined);
  }

  /** From now on the engine hears what is said. */
  attachEngine(engine: RemoteEngine): void {
    this.#engine = engine;
    if (this.#failure !== undefined) engine.end(this.#failure);
  }

  send(order: WorkerRequest): void {
    if (!this.#isGone) this.#carrier.post(order);
  }

  /** Resolves once log and transport are closed and nothing of it is left. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.send({ kind: 'close' });
    await this.#gone;
  }

  // ---- what the carrier brings

  onMessage(report: WorkerResponse): void {
    if (report.kind === 'opened') return this.#onOpened(report);
    if (report.kind === 'running') {
      this.#engine?.onMessage(report);
      return this.#onRuns();
    }
    if (report.kind === 'closed') return this.#carrier.terminate();
    if (report.kind === 'stopped' && report.error !== undefined)
      this.#onFailed(asRslError(deserializeError(report.error)));
    if (this.#engine !== undefined) return this.#engine.onMessage(report);
    if (report.kind !== 'events') return;
    for (const happening of report.events)
      if (happening.kind === 'log') writeLogEvent(this.#logger, happening);
    this.send({ kind: 'events-ack' });
  }

  /** It cannot be started. */
  failStartup(error: RslError): void {
    this.#onFailed(error);
  }

  /** It ended by itself, and says no more. */
  onError(cause: unknown): void {
    if (this.#isClosing || this.#failure !== undefined) return;
    this.#failure = new EngineFailedError(cause);
    this.#onFailed(this.#failure);
    if (this.#engine === undefined || this.#engine.hasEnded) return;
    const { code } = this.#failure;
    this.#logger.error({ code, err: this.#failure }, 'the replica stops');
    this.#engine.end(this.#failure);
  }

  /** Nothing of it is left. */
  onExit(): void {
    this.#isGone = true;
    this.onError(new Error('its thread has ended'));
    this.#onGone();
  }
}
