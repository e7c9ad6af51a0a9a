import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { Cursor, MalformedError } from './bundle/cursor.ts';
import { executeNext } from './bundle/execute.ts';
import { isReadOnlyBundle } from './bundle/read-only.ts';
import { type ReplySink, nullReplySink } from './resp/reply-sink.ts';
import { ReplyWriter } from './resp/reply-writer.ts';
import { Slab } from './resp/slab.ts';
import { Keyspace } from './state/keyspace.ts';
import { loadKeyspace } from './state/load.ts';
import { saveKeyspace } from './state/save.ts';

/**
 * Of the replies of one bundle. Sessions keep them, as a part of the state: so it is the same for
 * everybody who executes the log, now and later, and no option (P9).
 */
const resultBytesMax = 64 * 1024 * 1024;

/** Nobody waits for it, or the replies were larger than may be kept. */
const noResult = Buffer.alloc(0);

/**
 * The keys and values as a replicated state machine. A command of the log is a bundle; its result
 * is RESP, ready to be sent, or empty if it became larger than 64 MiB.
 */
export class KeyValueMachine implements StateMachine {
  #keyspace = new Keyspace();
  readonly #cursor = new Cursor();
  readonly #writer: ReplyWriter;
  readonly #answers: ReplyWriter;

  /** `answerBytesMax`: of one query. */
  constructor(answerBytesMax: number, slab = new Slab()) {
    this.#writer = new ReplyWriter(slab, resultBytesMax);
    this.#answers = new ReplyWriter(slab, answerBytesMax);
  }

  /** What this replica has. Only to be read. */
  get keyspace(): Keyspace {
    return this.#keyspace;
  }

  execute(batch: Batch, results: BatchResults): void {
    this.#keyspace.advanceTime(batch.timeMs);
    for (let i = 0; i < batch.count; i++) {
      this.#cursor.reset(batch.bytes, batch.start(i), batch.end(i));
      results.push(results.isWanted(i) ? this.#heard() : this.#unheard());
    }
  }

  /** Executes the next command of a bundle that only reads. */
  read(cursor: Cursor, reply: ReplySink): void {
    executeNext(cursor, this.#keyspace, reply);
  }

  /** A bundle of a client elsewhere that only reads; its replies one after the other, as RESP. */
  query(question: Uint8Array): Uint8Array {
    const cursor = new Cursor().reset(question, 0, question.length);
    const version = cursor.readByte() === 3 ? 3 : 2;
    if (!isReadOnlyBundle(cursor)) throw new Error('a query only reads; propose what does more');
    const answers = this.#answers;
    answers.version = version;
    cursor.offset = 1;
    try {
      while (cursor.offset < cursor.end) executeNext(cursor, this.#keyspace, answers);
      if (answers.overflowed) throw new Error('the reply is larger than --max-output-bytes');
      return answers.take();
    } catch (error) {
      answers.clear();
      throw error;
    }
  }

  /** What one batch left over is due in the next moment. */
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

  #heard(): Uint8Array {
    this.#executeBundle(this.#writer);
    if (!this.#writer.overflowed) return this.#writer.take();
    this.#writer.clear();
    return noResult;
  }

  #unheard(): Uint8Array {
    this.#executeBundle(nullReplySink);
    return noResult;
  }

  /** Clients elsewhere propose any bytes; what is no bundle is answered the same way everywhere. */
  #executeBundle(reply: ReplySink): void {
    const cursor = this.#cursor;
    try {
      this.#writer.version = cursor.readByte() === 3 ? 3 : 2;
      while (cursor.offset < cursor.end) executeNext(cursor, this.#keyspace, reply);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      reply.error(`ERR the log holds a command that is none: ${error.message}`);
    }
  }
}
