/**
 * Combines all records that the protocol produces in one pass of the event loop into a single log
 * append. Messages that depend on those records are sent only after the append is durable.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import type { RslError } from '../errors/errors.ts';
import { sameBallot } from '../paxos/ballot.ts';
import type { Send } from '../paxos/effect.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { DurableMessage } from '../paxos/messages.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Metrics } from '../metrics/metrics.ts';

export class GroupCommit {
  readonly #log: Pick<LogStore, 'append'>;
  readonly #deliver: (send: Send<DurableMessage>) => void;
  readonly #fail: (error: RslError) => void;
  readonly #metrics: Metrics | undefined;
  #records: LogRecord[] = [];
  #sends: Send<DurableMessage>[] = [];
  #queuedBytes = 0;
  #needsFlush = false;
  #callbacks: (() => void)[] = [];
  /** `#completedAppends` and `#hasFailed` are used only by contracts. */
  #completedAppends = 0;
  #hasFailed = false;
  appends = 0;
  #appendsInFlight = 0;
  /** Bytes of values appended but not yet durable. Grows while the disk is stalled. */
  pendingBytes = 0;

  constructor(
    log: Pick<LogStore, 'append'>,
    deliver: (send: Send<DurableMessage>) => void,
    fail: (error: RslError) => void,
    metrics?: Metrics,
  ) {
    this.#log = log;
    this.#deliver = deliver;
    this.#fail = fail;
    this.#metrics = metrics;
  }

  /** True if no append is queued or in flight. */
  get isIdle(): boolean {
    return !this.#needsFlush && this.#appendsInFlight === 0;
  }

  /** The number of the oldest append that is not durable yet, if any. */
  get oldestPendingAppend(): number | undefined {
    return this.#appendsInFlight === 0 ? undefined : this.appends - this.#appendsInFlight + 1;
  }

  /** Queues records for the next `flush`, and messages to send once the records are durable. */
  add(records: readonly LogRecord[], sends: readonly Send<DurableMessage>[]): void {
    for (const record of records) {
      this.#records.push(record);
      this.#queuedBytes += valueBytesOf(record);
    }
    for (const send of sends) this.#queueSend(send);
    this.#needsFlush = true;
  }

  flush(): void {
    if (!this.#needsFlush) return;
    const sends = this.#sends;
    const callbacks = this.#callbacks;
    const records = this.#records;
    const bytes = this.#queuedBytes;
    this.pendingBytes += bytes;
    this.#queuedBytes = 0;
    this.#needsFlush = false;
    this.#records = [];
    this.#sends = [];
    this.#callbacks = [];
    this.appends += 1;
    this.#appendsInFlight += 1;
    const { appends } = this;
    const startedMs = this.#metrics?.onAppendStart() ?? 0;
    this.#log.append(records, (error) => {
      this.pendingBytes -= bytes;
      this.#appendsInFlight -= 1;
      this.#metrics?.onAppendEnd(startedMs, records.length, bytes);
      if (CONTRACTS) this.#completedAppends += 1;
      requires(() => this.#completedAppends === appends, 'commit-1 appends complete in order (P2)');
      requires(
        () => !this.#hasFailed,
        'commit-2 no append succeeds after one has failed (P2, S4)',
        () => error === undefined,
      );
      invariant(() => this.pendingBytes >= 0, 'commit-3 pending bytes are never negative');
      if (CONTRACTS && error !== undefined) this.#hasFailed = true;
      if (error !== undefined) return this.#fail(error);
      for (const send of sends) this.#deliver(send);
      for (const run of callbacks) run();
    });
  }

  /** Calls `run` once all records up to and including the next `flush` are durable. */
  whenDurable(run: () => void): void {
    this.#callbacks.push(run);
    this.#needsFlush = true;
  }

  /** A 2b also covers earlier slots, so it replaces a queued 2b with the same peer and ballot. */
  #queueSend(send: Send<DurableMessage>): void {
    const { message, to } = send;
    if (message.kind === '2b') {
      const earlierIndex = this.#sends.findIndex(
        (s) =>
          s.to === to && s.message.kind === '2b' && sameBallot(s.message.ballot, message.ballot),
      );
      if (earlierIndex >= 0) this.#sends.splice(earlierIndex, 1);
    }
    this.#sends.push(send);
    ensures(
      () => this.#sends.filter((s) => s.to === to && s.message === message).length === 1,
      'commit-4 a message waiting for a write is queued once (P2)',
    );
  }
}

function valueBytesOf(record: LogRecord): number {
  if (record.kind === 'vote') return record.vote.value.bytes.length;
  return record.kind === 'decided' ? record.value.bytes.length : 0;
}
