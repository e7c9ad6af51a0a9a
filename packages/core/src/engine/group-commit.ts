/**
 * Combines the records that the protocol produces in one pass of the event loop into a single log
 * append. Messages that depend on those records are sent only after the append is durable.
 *
 * A pass may produce too much data for one append, for example when a new leader votes again for
 * all undecided values. The records are then split into several appends, which wait here until the
 * log has room. Splitting is safe, because only the records of one `add` call must be atomic. The
 * log keeps appends in order, so a crash loses only the latest calls, whose messages were not sent.
 *
 * IDs such as (P2) refer to rules in docs/internals/protocol.md.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import { spanChannel } from '../api/spans.ts';
import type { RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import { sameBallot } from '../paxos/ballot.ts';
import type { Send } from '../paxos/effect.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { DurableMessage } from '../paxos/messages.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Metrics } from '../metrics/metrics.ts';

/** The records of one append, and the messages and callbacks that wait for them to be durable. */
interface Write {
  records: LogRecord[];
  readonly sends: Send<DurableMessage>[];
  readonly callbacks: (() => void)[];
  /** The size of the values, plus `recordOverheadBytes` for each record. */
  bytes: number;
}

/** Added to the size of each record, so that the byte limits also bound the number of records. */
const recordOverheadBytes = 128;
/**
 * Keeps empty appends, which the byte limit does not count, from piling up on a slow disk. An empty
 * append is made when a message has no records but must wait for earlier ones to be durable.
 */
const appendsInFlightMax = 4_096;

export class GroupCommit {
  readonly #log: Pick<LogStore, 'append'>;
  readonly #inFlightBytesMax: number;
  readonly #appendBytesMax: number;
  readonly #deliver: (send: Send<DurableMessage>) => void;
  readonly #fail: (error: RslError) => void;
  readonly #metrics: Metrics | undefined;
  /** The writes that have not been appended, oldest first. New records join the last one. */
  readonly #waiting: Write[] = [];
  /** The callbacks of `whenDurable`, which `flush` attaches to the last write. */
  readonly #callbacks: (() => void)[] = [];
  #inFlightBytes = 0;
  /** True if the last `flush` left writes waiting. */
  #isBacklogged = false;
  #isClosed = false;
  /** `#completedAppends` and `#hasFailed` are used only by assertions. */
  #completedAppends = 0;
  #hasFailed = false;
  appends = 0; // The number of appends started.
  #appendsInFlight = 0;
  /** Bytes that were added and are not yet durable. Grows while the disk is stalled. */
  pendingBytes = 0;

  constructor(
    log: Pick<LogStore, 'append'>,
    { logQueueBytesMax }: Pick<Limits, 'logQueueBytesMax'>,
    deliver: (send: Send<DurableMessage>) => void,
    fail: (error: RslError) => void,
    metrics?: Metrics,
  ) {
    this.#log = log;
    this.#inFlightBytesMax = logQueueBytesMax;
    // Limit an append to a quarter of the queue. Several appends in flight keep the disk busy,
    // whereas one huge append could take so long that the log would seem stalled.
    this.#appendBytesMax = logQueueBytesMax / 4;
    this.#deliver = deliver;
    this.#fail = fail;
    this.#metrics = metrics;
  }

  /** True if nothing is queued, and no append in flight has records. */
  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#callbacks.length === 0 && this.pendingBytes === 0;
  }

  /** True if the next append starts with a vote. */
  get hasWaitingVote(): boolean {
    return this.#waiting[0]?.records[0]?.kind === 'vote';
  }

  /** Queues records that are written atomically, and messages to send once they are durable. */
  add(records: readonly LogRecord[], sends: readonly Send<DurableMessage>[]): void {
    let bytes = 0;
    for (const record of records) bytes += valueBytesOf(record) + recordOverheadBytes;
    const write = this.#findOrAddWrite(bytes);
    // Most writes have one record, and a `push` to an empty array allocates room for 17.
    if (write.records.length === 0) write.records = records.slice();
    else for (const record of records) write.records.push(record);
    write.bytes += bytes;
    this.pendingBytes += bytes;
    for (const send of sends) queueSend(write.sends, send);
  }

  /**
   * Calls `run` once all records are durable, including any added between now and the next `flush`.
   */
  whenDurable(run: () => void): void {
    this.#callbacks.push(run);
  }

  /** Appends the writes that fit in the log's queue. The rest follow as earlier ones complete. */
  flush(): void {
    if (this.#callbacks.length > 0) {
      const { callbacks } = this.#findOrAddWrite(/* bytes */ 0);
      for (const run of this.#callbacks.splice(0)) callbacks.push(run);
    }
    for (let write = this.#waiting[0]; write !== undefined; write = this.#waiting[0]) {
      if (!this.#canAppend(write)) break;
      this.#waiting.shift();
      this.#append(write);
    }
    this.#isBacklogged = this.#waiting.length > 0;
  }

  /** Stops appending. Call before the log's `close` or `changeStoreId`. */
  close(): void {
    this.#isClosed = true;
  }

  #findOrAddWrite(bytes: number): Write {
    const last = this.#waiting.at(-1);
    if (last !== undefined) {
      const isFull = bytes > 0 && last.bytes > 0 && last.bytes + bytes > this.#appendBytesMax;
      if (!isFull) return last;
    }
    const write: Write = { records: [], sends: [], callbacks: [], bytes: 0 };
    this.#waiting.push(write);
    return write;
  }

  /**
   * True if the write may be appended now. The byte limit applies only while other bytes are in
   * flight, so that a write above the limit does not wait forever.
   */
  #canAppend({ bytes }: Write): boolean {
    if (this.#isClosed || this.#appendsInFlight >= appendsInFlightMax) return false;
    return this.#inFlightBytes === 0 || this.#inFlightBytes + bytes <= this.#inFlightBytesMax;
  }

  #append({ bytes, callbacks, records, sends }: Write): void {
    this.#inFlightBytes += bytes;
    this.appends += 1;
    this.#appendsInFlight += 1;
    const appendNumber = this.appends;
    const startedMs = this.#metrics?.onAppendStart() ?? 0;
    this.#log.append(records, (error) => {
      this.pendingBytes -= bytes;
      this.#inFlightBytes -= bytes;
      this.#appendsInFlight -= 1;
      const valueBytes = bytes - records.length * recordOverheadBytes;
      this.#metrics?.onAppendEnd(startedMs, records.length, valueBytes);
      if (CONTRACTS) this.#completedAppends += 1;
      requires(
        () => this.#completedAppends === appendNumber,
        'commit-1: appends complete in order (P2)',
      );
      requires(
        () => !this.#hasFailed,
        'commit-2: no append succeeds after one has failed (P2, S4)',
        () => error === undefined, // Checked only if this append succeeded.
      );
      invariant(() => this.pendingBytes >= 0, 'commit-3: pending bytes are never negative');
      if (CONTRACTS && error !== undefined) this.#hasFailed = true;
      if (error !== undefined) return this.#fail(error);
      if (spanChannel.hasSubscribers) this.#metrics?.publishAppend(startedMs, records);
      for (const send of sends) this.#deliver(send);
      for (const run of callbacks) run();
      if (this.#isBacklogged) this.flush();
    });
  }
}

/**
 * Adds `send` to `sends`. A 2b or lease grant is cumulative, so it replaces a queued message with
 * the same kind, recipient and ballot.
 */
function queueSend(sends: Send<DurableMessage>[], send: Send<DurableMessage>): void {
  const { message, to } = send;
  if (message.kind === '2b' || message.kind === 'lease-grant') {
    const earlierIndex = sends.findIndex(
      (s) =>
        s.to === to &&
        s.message.kind === message.kind &&
        sameBallot(s.message.ballot, message.ballot),
    );
    if (earlierIndex >= 0) sends.splice(earlierIndex, 1);
  }
  sends.push(send);
  ensures(
    () => sends.filter((s) => s.to === to && s.message === message).length === 1,
    'commit-4: a message waiting for a write is queued once (P2)',
  );
}

function valueBytesOf(record: LogRecord): number {
  if (record.kind === 'vote') return record.vote.value.bytes.length;
  return record.kind === 'decided' ? record.value.bytes.length : 0;
}
