/**
 * The parts of `node:worker_threads` that a node uses by default. The only thread that can be
 * started is the file log's writer, whose production loop runs here in steps.
 */
import { EventEmitter } from 'node:events';
import { WriterLoop } from '@rsl/log-file/internal';
import type { HostProcess } from './host.ts';

const wakeUpMs = 0.05;

export class SimMessagePort extends EventEmitter {
  readonly #process: HostProcess;
  /** The messages that wait for `receiveMessageOnPort`, because the port has no listener. */
  readonly inbox: { readonly message: unknown }[] = [];
  other: SimMessagePort = this;

  constructor(process: HostProcess) {
    super();
    this.#process = process;
  }

  postMessage(message: unknown): void {
    const { other } = this;
    if (other.listenerCount('message') === 0) other.inbox.push({ message });
    else this.#process.schedule(wakeUpMs, () => other.emit('message', message));
  }

  ref(): void {}

  unref(): void {}

  close(): void {}
}

export function createMessageChannel(process: HostProcess): object {
  const [port1, port2] = [new SimMessagePort(process), new SimMessagePort(process)];
  port1.other = port2;
  port2.other = port1;
  return { port1, port2 };
}

interface WorkerOptions {
  readonly name?: string;
  readonly workerData: ConstructorParameters<typeof WriterLoop>[0];
}

export class SimWriterThread extends EventEmitter {
  readonly #process: HostProcess;
  readonly #loop: WriterLoop;
  /** The pending step or sleep. Its event does nothing once this has been replaced. */
  #next: { readonly mayRestart: boolean } | undefined;

  constructor(process: HostProcess, { name, workerData }: WorkerOptions) {
    super();
    if (name !== 'rsl-log-writer')
      throw new Error(`the simulator cannot start the worker thread ${name ?? 'without a name'}`);
    this.#process = process;
    this.#loop = new WriterLoop(workerData);
    process.threadWakers.add(this.#wake);
    this.#scheduleStep(false);
  }

  ref(): void {}

  unref(): void {}

  /** A step that only follows another starts over, so that a new write takes the full latency. */
  readonly #wake = (): void => {
    if (this.#next?.mayRestart === true) this.#scheduleStep(false);
  };

  /** The disk's latency passes before the step, so a crash in that time prevents the write. */
  #scheduleStep(hasTimedOut: boolean, mayRestart = false): void {
    const process = this.#process;
    const next = (this.#next = { mayRestart });
    const latencyMs = process.host.disk.hooks.latencyMs('durable-write');
    process.schedule(latencyMs, () => this.#next === next && this.#step(hasTimedOut));
  }

  #step(hasTimedOut: boolean): void {
    const process = this.#process;
    this.#next = undefined;
    process.isOnOtherThread = true;
    const waitMs = this.#loop.step(hasTimedOut);
    process.isOnOtherThread = false;
    if (waitMs === 0) return this.#scheduleStep(false, /* mayRestart */ true);
    if (waitMs === undefined) {
      process.threadWakers.delete(this.#wake);
      return process.schedule(wakeUpMs, () => this.emit('exit', 0));
    }
    const sleep = (this.#next = { mayRestart: true });
    if (waitMs < Infinity)
      process.schedule(waitMs, () => this.#next === sleep && this.#scheduleStep(true));
  }
}
