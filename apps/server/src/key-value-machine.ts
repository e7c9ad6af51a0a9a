/**
 * The key-value store as a replicated state machine. Each replicated command is a bundle: a
 * sequence of Redis commands from one client. The bundle's result is the RESP-encoded replies.
 */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { executeNext } from './bundle/execute.ts';
import { isReadOnlyBundle } from './bundle/read-only.ts';
import { Cursor, MalformedError } from './encoding.ts';
import { type ReplySink, nullReplySink } from './resp/reply-sink.ts';
import { ReplyWriter } from './resp/reply-writer.ts';
import { Slab } from './resp/slab.ts';
import { Keyspace } from './state/keyspace.ts';
import { loadKeyspace } from './state/load.ts';
import { saveKeyspace } from './state/save.ts';

/**
 * The size limit for one bundle's replies. Results are cached in the replicated state to answer
 * retries, so this limit and the text of every reply must be the same on all replicas and versions.
 */
const resultBytesMax = 64 * 1024 * 1024;

/** Returned if no client on this replica needs the result, or if it exceeds `resultBytesMax`. */
const noResult = Buffer.alloc(0);

export class KeyValueMachine implements StateMachine {
  #keyspace = new Keyspace();
  readonly #cursor = new Cursor();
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

  execute(batch: Batch, results: BatchResults): void {
    this.#keyspace.advanceTime(batch.timeMs);
    for (let i = 0; i < batch.count; i++) {
      this.#cursor.reset(batch.bytes, batch.start(i), batch.end(i));
      results.push(results.isWanted(i) ? this.#executeWithResult() : this.#executeWithoutResult());
    }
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

  /** Returns the next expiry time, or `timeMs + 1` if expired keys are still awaiting removal. */
  wakeAtMs(): number | undefined {
    const { expiries, timeMs } = this.#keyspace;
    const first = expiries.first;
    return first === undefined ? undefined : Math.max(first.expireAtMs, timeMs + 1);
  }

  save(): Iterable<Uint8Array> {
    return saveKeyspace(this.#keyspace);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#keyspace = await loadKeyspace(chunks);
  }

  #executeWithResult(): Uint8Array {
    this.#executeBundle(this.#writer);
    if (!this.#writer.overflowed) return this.#writer.take();
    this.#writer.clear();
    return noResult;
  }

  #executeWithoutResult(): Uint8Array {
    this.#executeBundle(nullReplySink);
    return noResult;
  }

  /** A remote client can propose a malformed bundle. All replicas then return the same error. */
  #executeBundle(reply: ReplySink): void {
    const cursor = this.#cursor;
    try {
      this.#writer.version = cursor.readByte() === 3 ? 3 : 2;
      while (cursor.offset < cursor.end) executeNext(cursor, this.#keyspace, reply);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      // This text means "not a valid command". Replies are replicated state, so it cannot change.
      reply.error(`ERR the log holds a command that is none: ${error.message}`);
    }
  }
}
