/**
 * Queues log lines for stdout or stderr. If the destination blocks or fails, lines may be dropped,
 * but nothing else is affected.
 */
import { type LogOutlet, openLogOutlet } from './log-outlet.ts';

export const queuedLogBytesMax = 1024 * 1024;
const pollMs = 50;
/** The interval between retries of a failed destination. Logging a line also causes a retry. */
const retryMs = 1_000;
/** At exit, a destination counts as stuck after this long without progress. */
const stuckMs = 1_000;
const exitWaitMsMax = 3_000;
const exitPollMs = 5;
const lineFeed = 0x0a;

interface Line {
  bytes: Uint8Array;
  /** The number of dropped lines that this line reports, or 0 for an ordinary line. */
  readonly reportedDrops: number;
}

/** Options for a `LogSink`. */
export interface LogSinkOptions {
  /** 1 for stdout or 2 for stderr. Tests pass a function that opens a fake destination. */
  readonly destination: number | (() => LogOutlet);
  /** Formats the notice about dropped lines, which is written once the destination works again. */
  formatNotice(droppedCount: number): string;
}

/**
 * Writes lines without blocking, throwing or keeping the process alive. Queues up to 1 MiB of lines
 * for a slow destination. At process exit, it spends up to 3 s flushing the queue, and gives up
 * after 1 s without progress.
 */
export class LogSink {
  readonly #options: LogSinkOptions;
  /** The writer for the destination, opened on first use. */
  #outlet: LogOutlet | undefined;
  readonly #unsent: Line[] = [];
  /** The lines that the outlet has accepted, but has not yet reported as written or failed. */
  readonly #sent: Line[] = [];
  /** How many bytes of the first unsent line the outlet has accepted. */
  #offset = 0;
  #queuedBytes = 0;
  #droppedLines = 0;
  #unreportedDrops = 0;
  #hasFailed = false;
  /** A failure cut a line short, so the next line must begin with a line break. */
  #isMidLine = false;
  #progressAtMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: LogSinkOptions) {
    this.#options = options;
  }

  /** The number of lines that were lost so far. */
  get droppedLines(): number {
    return this.#droppedLines;
  }

  /** Writes `text` and a line break. Queues the line if the destination has no room for it. */
  write(text: string): void {
    const line = this.#encode(text, /* reportedDrops */ 0);
    if (this.#queuedBytes + line.bytes.length > queuedLogBytesMax) this.#countDropped(line);
    else this.#enqueue(line);
    this.#flush();
  }

  #encode(text: string, reportedDrops: number): Line {
    // Replace NUL, which an outlet may use as a separator. Do not encode with `Buffer.from`: a
    // small Buffer keeps its whole pool alive, so the queue could hold far more memory than it
    // counts.
    const bytes = new TextEncoder().encode(`${text.replaceAll('\0', ' ')}\n`);
    return { bytes, reportedDrops };
  }

  #enqueue(line: Line): void {
    if (this.#queuedBytes === 0) this.#progressAtMs = performance.now();
    this.#unsent.push(line);
    this.#queuedBytes += line.bytes.length;
  }

  #flush(): void {
    this.#send();
    if (!this.#hasFailed) this.#sendNotice();
    if (this.#timer !== undefined || this.#queuedBytes + this.#unreportedDrops === 0) return;
    const onTimer = (): void => {
      this.#timer = undefined;
      this.#sendNotice();
      this.#flush();
    };
    this.#timer = setTimeout(onTimer, this.#hasFailed ? retryMs : pollMs).unref();
  }

  #sendNotice(): void {
    const count = this.#unreportedDrops;
    if (count === 0 || this.#queuedBytes > 0) return;
    this.#unreportedDrops = 0;
    this.#enqueue(this.#encode(this.#options.formatNotice(count), count));
    this.#send();
  }

  #send(): void {
    for (let line = this.#unsent[0]; line !== undefined; line = this.#unsent[0]) {
      if (this.#isMidLine) this.#prependLineBreak(line);
      let isWritten = true;
      try {
        const acceptedBytes = this.#open().write(line.bytes, this.#offset);
        if (acceptedBytes === 0) break;
        this.#offset += acceptedBytes;
        this.#progressAtMs = performance.now();
        if (this.#offset < line.bytes.length) continue;
      } catch {
        isWritten = false;
        const wasAlreadyMidLine = line.bytes[0] === lineFeed;
        this.#isMidLine = this.#offset > 0 || wasAlreadyMidLine;
      }
      this.#offset = 0;
      this.#unsent.shift();
      // An outlet with `takeWriteOutcomes` reports later whether the line was really written.
      if (isWritten && this.#outlet?.takeWriteOutcomes !== undefined) this.#sent.push(line);
      else this.#finish(line, isWritten);
    }
    for (const isWritten of this.#outlet?.takeWriteOutcomes?.() ?? []) {
      const line = this.#sent.shift();
      if (line !== undefined) this.#finish(line, isWritten);
    }
  }

  #prependLineBreak(line: Line): void {
    const bytes = new Uint8Array(1 + line.bytes.length);
    bytes[0] = lineFeed;
    bytes.set(line.bytes, 1);
    line.bytes = bytes;
    this.#queuedBytes += 1;
    this.#isMidLine = false;
  }

  #open(): LogOutlet {
    if (this.#outlet !== undefined) return this.#outlet;
    const { destination } = this.#options;
    if (typeof destination === 'function') return (this.#outlet = destination());
    this.#outlet = openLogOutlet(destination);
    process.once('exit', () => this.#flushAtExit());
    return this.#outlet;
  }

  #finish(line: Line, isWritten: boolean): void {
    this.#queuedBytes -= line.bytes.length;
    this.#progressAtMs = performance.now();
    this.#hasFailed = !isWritten;
    if (!isWritten) this.#countDropped(line);
  }

  #countDropped({ reportedDrops }: Line): void {
    const isNotice = reportedDrops > 0;
    if (!isNotice) this.#droppedLines += 1;
    // If a notice of 5 dropped lines is itself dropped, the next notice must include those 5.
    this.#unreportedDrops += isNotice ? reportedDrops : 1;
  }

  /** Flushes the queue at process exit. Waits synchronously, because the event loop has ended. */
  #flushAtExit(): void {
    const deadlineMs = performance.now() + exitWaitMsMax;
    const cell = new Int32Array(new SharedArrayBuffer(4));
    for (this.#flush(); this.#queuedBytes > 0; this.#flush()) {
      if (performance.now() >= Math.min(deadlineMs, this.#progressAtMs + stuckMs)) return;
      Atomics.wait(cell, 0, 0, exitPollMs); // Sleeps, because nothing notifies `cell`.
    }
  }
}
