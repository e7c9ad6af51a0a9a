/** Records the commands of the torture clients and their outcomes, for the checker. */
import { errorCodes } from '@rsl/core';
import type { Operation } from '@rsl/simulator';
import { ErrorReply, NotSentError, ReplyLostError, type Reply } from '../../cluster/connection.ts';
import { isRead, type RedisInput, type RedisOutput } from './redis-model.ts';

export type RedisOperation = Operation<RedisInput, RedisOutput>;

interface Counts {
  acknowledged: number;
  /** May have been executed: the connection was lost, or the server reported an unknown outcome. */
  unknown: number;
  /** Reported as not executed. Omitted from the history, so any visible effect is a violation. */
  rejected: number;
}

export class History {
  readonly #operations: RedisOperation[] = [];
  readonly #counts = new Map<string, Counts>();
  readonly #unknownWrites = new Map<string, number>();
  /** Replies that a correct server never sends. */
  readonly unexpectedReplies: string[] = [];
  acknowledged = 0;

  get operations(): readonly RedisOperation[] {
    return this.#operations;
  }

  unknownWritesTo(key: string): number {
    return this.#unknownWrites.get(key) ?? 0;
  }

  countsByCommand(): Record<string, Counts> {
    return Object.fromEntries([...this.#counts].toSorted(([a], [b]) => a.localeCompare(b)));
  }

  /** Calls `send` and records the outcome. Returns the output, or undefined if there is none. */
  async record(
    client: string,
    input: RedisInput,
    send: () => Promise<Reply>,
  ): Promise<RedisOutput | undefined> {
    const counts = this.#countsOf(input.command);
    const startMs = performance.now();
    let reply: Reply;
    try {
      reply = await send();
    } catch (error) {
      if (error instanceof NotSentError) return undefined;
      if (!(error instanceof ReplyLostError)) this.unexpectedReplies.push(String(error));
      return this.#addUnknown({ client, input, startMs }, counts);
    }
    const endMs = performance.now();
    if (reply instanceof ErrorReply) {
      if (this.#isRejection(reply, input)) counts.rejected += 1;
      else this.#addUnknown({ client, input, startMs }, counts);
      return undefined;
    }
    counts.acknowledged += 1;
    this.acknowledged += 1;
    const output = reply as RedisOutput;
    this.#operations.push({ client, input, output, startMs, endMs });
    return output;
  }

  #addUnknown(
    operation: Pick<RedisOperation, 'client' | 'input' | 'startMs'>,
    counts: Counts,
  ): undefined {
    counts.unknown += 1;
    if (isRead(operation.input)) return;
    const { key } = operation.input;
    this.#unknownWrites.set(key, this.unknownWritesTo(key) + 1);
    this.#operations.push({ ...operation, output: undefined, endMs: undefined });
  }

  #isRejection(reply: ErrorReply, input: RedisInput): boolean {
    const entry = Object.entries(errorCodes).find(([code]) => code === reply.code);
    if (entry === undefined) {
      this.unexpectedReplies.push(`${input.command} ${input.key}: ${reply.text}`);
    }
    return entry?.[1].outcome === 'not-executed';
  }

  #countsOf(command: string): Counts {
    const counts = this.#counts.get(command) ?? { acknowledged: 0, unknown: 0, rejected: 0 };
    this.#counts.set(command, counts);
    return counts;
  }
}
