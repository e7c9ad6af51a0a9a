/**
 * The key-value store as a replicated state machine. Each replicated command is a bundle: a
 * sequence of Redis commands from one client. The bundle's result is the RESP-encoded replies.
 */
import type { Batch, BatchResults, Role, SlotContext, StateMachine } from '@rsl/core';
import { bundleRoleOf } from './bundle/bundle-role.ts';
import { bundleVersionOf } from './bundle/bundle-version.ts';
import { executeNext } from './bundle/execute.ts';
import { isReadOnlyBundle } from './bundle/read-only.ts';
import { Cursor } from './encoding.ts';
import { type ReplySink, nullReplySink } from './resp/reply-sink.ts';
import { ReplyWriter } from './resp/reply-writer.ts';
import { Slab } from './resp/slab.ts';
import { applicationVersion } from './state/application-version.ts';
import { Keyspace } from './state/keyspace.ts';
import { loadKeyspace } from './state/load.ts';
import { saveKeyspace } from './state/save.ts';

/**
 * The size limit for one bundle's replies. Replicas compare results, and cache them in the
 * replicated state to answer retries. A change to this limit or to the text of a reply therefore
 * needs a new application version.
 */
const resultBytesMax = 64 * 1024 * 1024;

/** Returned if no client on this replica needs the result, or if it exceeds `resultBytesMax`. */
const noResult = Buffer.alloc(0);

export class KeyValueMachine implements StateMachine {
  readonly version = applicationVersion;
  #keyspace = new Keyspace();
  readonly #cursor = new Cursor();
  /** Separate from `#cursor`, so that proposing never disturbs execution. */
  readonly #proposalCursor = new Cursor();
  readonly #writer: ReplyWriter;
  readonly #queryWriter: ReplyWriter;

  constructor(queryReplyBytesMax: number, slab = new Slab()) {
    this.#writer = new ReplyWriter(slab, resultBytesMax);
    this.#queryWriter = new ReplyWriter(slab, queryReplyBytesMax);
  }

  /** Callers must not modify the keyspace. */
  get keyspace(): Keyspace {
    return this.#keyspace;
  }

  commandVersion(bytes: Uint8Array, start: number, end: number): number | undefined {
    const cursor = this.#proposalCursor.reset(bytes, start, end);
    cursor.readByte(); // The RESP version.
    return bundleVersionOf(cursor);
  }

  commandRole(bundle: Uint8Array): Role {
    const cursor = this.#proposalCursor.reset(bundle, 0, bundle.length);
    cursor.readByte(); // The RESP version.
    return bundleRoleOf(cursor);
  }

  queryRole(bundle: Uint8Array): Role {
    return this.commandRole(bundle);
  }

  execute(batch: Batch, results: BatchResults): void {
    this.#keyspace.groupVersion = batch.version;
    this.#keyspace.advanceTime(batch.timeMs);
    for (let i = 0; i < batch.count; i++) {
      this.#cursor.reset(batch.bytes, batch.start(i), batch.end(i));
      const isWanted = results.isWanted(i);
      this.#executeBundle(isWanted ? this.#writer : nullReplySink, results);
      results.push(isWanted ? this.#takeResult() : noResult);
    }
  }

  timeReset(previousTimeMs: number, { timeMs }: SlotContext): void {
    this.#keyspace.resetTime(previousTimeMs, timeMs);
  }

  /** Executes the next command of a read-only bundle. */
  read(cursor: Cursor, reply: ReplySink): void {
    executeNext(cursor, this.#keyspace, reply);
  }

  /** Executes a read-only bundle from @rsl/core/client, and returns its RESP-encoded replies. */
  query(bundle: Uint8Array): Uint8Array {
    const cursor = new Cursor().reset(bundle, 0, bundle.length);
    const version = cursor.readByte() === 3 ? 3 : 2;
    if (!isReadOnlyBundle(cursor)) throw new Error('a query must be read-only; propose it instead');
    const writer = this.#queryWriter;
    writer.version = version;
    cursor.offset = 1;
    try {
      while (cursor.offset < cursor.end) executeNext(cursor, this.#keyspace, writer);
      if (writer.overflowed) throw new Error('the reply is larger than --max-output-bytes');
      return writer.take();
    } catch (error) {
      writer.clear();
      throw error;
    }
  }

  wakeAtMs(): number | undefined {
    return this.#keyspace.nextExpiryMs;
  }

  save(version: number): Iterable<Uint8Array> {
    return saveKeyspace(this.#keyspace, version);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#keyspace = await loadKeyspace(chunks);
  }

  #takeResult(): Uint8Array {
    if (!this.#writer.overflowed) return this.#writer.take();
    this.#writer.clear();
    return noResult;
  }

  /** The commands have the same effects and errors whether or not `reply` keeps their replies. */
  #executeBundle(reply: ReplySink, results: BatchResults): void {
    const cursor = this.#cursor;
    if (cursor.offset < cursor.end) this.#writer.version = cursor.readByte() === 3 ? 3 : 2;
    while (cursor.offset < cursor.end) executeNext(cursor, this.#keyspace, reply, results);
  }
}
