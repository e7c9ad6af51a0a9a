/**
 * The key-value store as a replicated state machine. Each replicated command is a bundle: a
 * sequence of Redis commands from one client. The bundle's result is the RESP-encoded replies.
 */
import {
  type Batch,
  type BatchResults,
  type OverloadedError,
  type Role,
  RslError,
  type SlotContext,
  type StateMachine,
} from '@rsl/core';
import { BundleExecutor } from './bundle/execute.ts';
import { inspectBundle, noBundleLimits } from './bundle/inspect-bundle.ts';
import { parseWaitingCommand } from './bundle/waiter-executor.ts';
import { Cursor, MalformedError } from './encoding.ts';
import { heapBytesNeededFor, type MemoryPlan } from './memory/memory-plan.ts';
import { nullReplySink } from './resp/reply-sink.ts';
import { ReplyWriter } from './resp/reply-writer.ts';
import { Slab } from './resp/slab.ts';
import { applicationVersion } from './state/application-version.ts';
import type { Keyspace } from './state/keyspace.ts';
import { loadKeyspace } from './state/load.ts';
import { saveKeyspace } from './state/save.ts';
import { UnloggedRead } from './state/scripts/unlogged-read.ts';
import { type Refusal, workLimits } from './state/work.ts';

/**
 * The size limit for one bundle's replies. Replicas compare results, and cache them in the
 * replicated state to answer retries. A change to this limit or to the text of a reply therefore
 * needs a new application version.
 */
const resultBytesMax = 64 * 1024 * 1024;

/** A bundle's result if its replies are not needed here, or exceed `resultBytesMax`. */
const noResult = Buffer.alloc(0);

/** Unlike the length of `batch.bytes`, this sum is sure to be the same on all replicas. */
function commandBytesOf(batch: Batch): number {
  let bytes = 0;
  for (let i = 0; i < batch.count; i++) bytes += batch.end(i) - batch.start(i);
  return bytes;
}

export class KeyValueMachine implements StateMachine {
  readonly version = applicationVersion;
  /** This member's `--max-memory`. The group enforces the lowest value of any member. */
  readonly memoryBytesMax: number | undefined;
  /** Counts the commands and transactions refused since startup, except during log replay. */
  readonly refusals: Record<Refusal, number> = { memory: 0, 'too-costly': 0, busy: 0 };
  #isLive = true; // False during log replay.
  /** True once a snapshot or a valid bundle has shown that rsl-server wrote the stored data. */
  #isFormatConfirmed = false;
  readonly #executor = new BundleExecutor((refusal) => {
    if (this.#isLive) this.refusals[refusal]++;
  });
  readonly #capacityBytes: number;
  /** Limits the work of one read or query. Limiting their rate is up to the caller. */
  readonly #read = new UnloggedRead();
  readonly #cursor = new Cursor();
  /** Separate from `#cursor`, so that proposing never disturbs execution. */
  readonly #proposalCursor = new Cursor();
  readonly #writer: ReplyWriter;
  readonly #queryWriter: ReplyWriter;

  /** If the keys outgrow `memory.capacityBytes`, the replica stops with an error. */
  constructor(queryReplyBytesMax: number, memory?: Omit<MemoryPlan, 'safeBytesMax'>) {
    const slab = new Slab();
    this.memoryBytesMax = memory?.bytesMax;
    this.#capacityBytes = memory?.capacityBytes ?? Infinity;
    this.#writer = new ReplyWriter(slab, resultBytesMax);
    this.#queryWriter = new ReplyWriter(slab, queryReplyBytesMax);
  }

  /** Callers must not modify the keyspace. */
  get keyspace(): Keyspace {
    return this.#executor.keyspace;
  }

  get lastBatchCommands(): number {
    return this.#executor.commandsInSlot;
  }

  /** `listener` is called for each read that is refused for overload. The replica counts writes. */
  onReadRefused(listener: (error: OverloadedError) => void): void {
    this.#executor.onReadRefused = listener;
  }

  get hasWaitingClients(): boolean {
    const { pubsub, waiters } = this.keyspace;
    return waiters.listener?.hasBlockedClients === true || pubsub.listener?.hasSubscribers === true;
  }

  commandVersion(bytes: Uint8Array, start: number, end: number): number | undefined {
    return inspectBundle(this.#proposalCursor.reset(bytes, start, end)).version;
  }

  commandRole(bundle: Uint8Array): Role {
    return inspectBundle(this.#proposalCursor.reset(bundle, 0, bundle.length)).role;
  }

  queryRole(bundle: Uint8Array): Role {
    return this.commandRole(bundle);
  }

  execute(batch: Batch, results: BatchResults): void {
    const { keyspace } = this;
    const writer = this.#writer;
    keyspace.groupVersion = batch.version;
    const keysBefore = keyspace.size;
    keyspace.beginSlot(batch.timeMs, batch.memoryBytesMax, commandBytesOf(batch));
    // Expired keys are the only work for which the next slot is needed at once.
    if (keyspace.size < keysBefore) batch.reportProgress?.();
    keyspace.waiters.updateReadiness();
    keyspace.random.beginSlot(batch.slot, batch.timeMs);
    this.#executor.beginSlot(batch);
    this.#isLive = batch.live;
    for (let i = 0; i < batch.count; i++) {
      if (!this.#isFormatConfirmed) this.#confirmFormat(batch, i);
      const cursor = this.#cursor.reset(batch.bytes, batch.start(i), batch.end(i));
      if (cursor.offset < cursor.end) writer.version = cursor.readByte() === 3 ? 3 : 2;
      const isWanted = results.isWanted(i);
      const reply = isWanted ? writer : nullReplySink;
      const { replyBytesMax, sessionReplyBytesMax } = workLimits;
      const bytesMax = batch.session(i) === undefined ? replyBytesMax : sessionReplyBytesMax;
      this.#executor.executeLogged(cursor, reply, results, i, bytesMax);
      this.#checkCapacity(keyspace.usedBytes);
      // `results.isWanted(i)` can become false during execution, because the replies of a costly
      // bundle are not compared between replicas.
      results.push(isWanted ? this.#takeResult(results.isWanted(i)) : noResult);
    }
    this.#isLive = true;
    keyspace.waiters.listener?.onStateChanged();
  }

  timeReset(previousTimeMs: number, { timeMs }: SlotContext): void {
    this.keyspace.resetTime(previousTimeMs, timeMs);
  }

  /**
   * Executes the next command or transaction of a read-only bundle from a Redis connection. Returns
   * false, and advances neither `cursor` nor `reply`, if it needs the current time and lacks it.
   * It has the time once a slot newer than the read has executed, or if an old time is acceptable.
   */
  tryRead(cursor: Cursor, reply: ReplyWriter, hasCurrentTime: boolean): boolean {
    const read = this.#read.reset(hasCurrentTime);
    const { offset } = cursor;
    const replyStart = reply.length;
    this.#executor.executeOneRead(cursor, reply, read);
    if (!read.lacksTime) return true;
    cursor.offset = offset;
    reply.truncate(replyStart);
    reply.overflowed = false;
    return false;
  }

  /** Executes a read-only bundle from @rsl/client, and returns its RESP-encoded replies. */
  query(bundle: Uint8Array): Uint8Array {
    const cursor = new Cursor().reset(bundle, 0, bundle.length);
    if (!inspectBundle(cursor).isReadOnly)
      throw new Error('a query must be read-only; propose it instead');
    const writer = this.#queryWriter;
    writer.version = bundle[0] === 3 ? 3 : 2;
    cursor.offset = 1; // Rewind to just after the RESP version.
    try {
      this.#executor.executeQuery(cursor, writer, this.#read.reset(/* hasCurrentTime */ false));
      if (writer.overflowed) throw new Error('the reply is larger than --max-output-bytes');
      return writer.take();
    } catch (error) {
      writer.clear();
      throw error;
    }
  }

  wakeAtMs(): number | undefined {
    const { nextExpiryMs = Infinity, pubsub, timeMs, timeOffsetMs, waiters } = this.keyspace;
    // Convert to the group's time. The expiry clock is ahead if an operator has set that time back.
    const otherMs = Math.min(pubsub.counts.nextExpiryMs, waiters.wakeAtMs(timeMs)) - timeOffsetMs;
    const firstMs = Math.min(nextExpiryMs, otherMs);
    return firstMs === Infinity ? undefined : firstMs;
  }

  save(version: number): Iterable<Uint8Array> {
    return saveKeyspace(this.keyspace, version);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { pubsub, waiters } = this.keyspace;
    try {
      const checkSize = (bytes: number): void => this.#checkCapacity(bytes);
      this.#executor.keyspace = await loadKeyspace(chunks, checkSize, parseWaitingCommand);
    } catch (error) {
      if (error instanceof MalformedError)
        error.message += '; check whether another application wrote the snapshot';
      throw error;
    }
    this.#isFormatConfirmed = true;
    this.keyspace.pubsub.listener = pubsub.listener;
    pubsub.listener?.onSnapshotLoaded();
    this.keyspace.waiters.listener = waiters.listener;
    waiters.listener?.onStateChanged();
  }

  /**
   * Throws RSL_INCOMPATIBLE if the command is not a bundle, which means that another application
   * wrote the log. A client cannot cause this error, because malformed bundles are refused before
   * they enter the log.
   */
  #confirmFormat(batch: Batch, index: number): void {
    const [start, end] = [batch.start(index), batch.end(index)];
    try {
      const cursor = this.#cursor.reset(batch.bytes, start, end);
      const isKnown = inspectBundle(cursor, noBundleLimits).version !== undefined;
      const respVersion = batch.bytes[start];
      this.#isFormatConfirmed =
        isKnown && end - start > 1 && (respVersion === 2 || respVersion === 3);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw new RslError(
        'RSL_INCOMPATIBLE',
        `slot ${batch.slot} holds a command of another application, not of rsl-server; check ` +
          "--data and --members, or open the data with that application's own state machine",
      );
    }
  }

  #takeResult(isWanted: boolean): Uint8Array {
    if (isWanted && !this.#writer.overflowed) return this.#writer.take();
    this.#writer.clear();
    return noResult;
  }

  /** Throws an error with advice if the keys outgrow the heap, before V8 aborts the process. */
  #checkCapacity(usedBytes: number): void {
    if (usedBytes <= this.#capacityBytes) return;
    const heapMiB = Math.ceil(heapBytesNeededFor(usedBytes) / 2 ** 20);
    throw new RslError(
      'RSL_INCOMPATIBLE',
      `this server has too little memory: the group's keys take ${usedBytes} bytes, but its heap ` +
        `can hold only ${this.#capacityBytes}; restart it with ` +
        `NODE_OPTIONS=--max-old-space-size=${heapMiB} or more, and raise any container limit`,
    );
  }
}
