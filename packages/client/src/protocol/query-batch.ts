/**
 * Encodes many queries in one frame and their results in another. Queries and results use the same
 * format as commands: a *sub-batch*, which is a header followed by a list of byte strings. A failed
 * query has an empty result, and its error is in a second sub-batch that follows the results.
 */
import { inspect } from 'node:util';
import { QueryFailedError, RslError } from '@rsl/core';
import { frameError } from '@rsl/core/protocol';
import { crc32, plainViewOf } from '@rsl/bytes';
import { decodeSubBatch, SubBatchWriter } from '@rsl/core/internal';
import { checkWireError, parseJsonObject } from './client-messages.ts';
import { SubBatchBuilder } from './sub-batch-builder.ts';
import { fromWireError, toWireError } from './wire-error.ts';

/** The sub-batch header fields that identify the sender of commands. Queries do not use them. */
const blankHeader = { origin: 0, runId: 0, firstSequence: 0 } as const;
const emptyBytes = new Uint8Array(0);

/** The limits of one response. The client resends any queries that are left unanswered. */
const resultsMax = 4_096;
const responseBytesMax = 256 * 1024;

export const isResponseFull = (resultCount: number, bytes: number): boolean =>
  resultCount >= resultsMax || bytes >= responseBytesMax;

/** Results of this size may keep a slow network busy, so smaller output overtakes them. */
export const largeResultBytes = 16 * 1024;

const errorMessageLengthMax = 8_192;

/** `at` is the index of the query in its batch. A watch has none. */
export function encodeFailure(error: RslError, at?: number): Uint8Array {
  const message = error.message.slice(0, errorMessageLengthMax);
  return Buffer.from(JSON.stringify({ at, ...toWireError(error), message }));
}

/** Throws RSL_FRAME_INVALID. */
export const decodeFailure = (bytes: Uint8Array): RslError =>
  fromWireError(checkWireError(parseJsonObject(bytes)));

export function encodeQueries(queries: readonly Uint8Array[]): Uint8Array {
  const bytes = queries.reduce((sum, { length }) => sum + length, 0);
  const writer = new SubBatchWriter(blankHeader, queries.length, bytes);
  for (const query of queries) writer.add(query, 0, query.length);
  return writer.end();
}

/** Returns the number of queries in a sub-batch. A malformed one counts as one query. */
export function countQueries(queries: Uint8Array): number {
  try {
    return decodeSubBatch(queries).header.count;
  } catch {
    return 1;
  }
}

/** Returns the queries that one response can hold. Throws RSL_FRAME_INVALID if there is none. */
export function decodeQueries(queries: Uint8Array): Uint8Array[] {
  const { header, offsets } = decodeSubBatch(queries);
  if (header.count === 0) throw frameError('empty query batch');
  const view = plainViewOf(queries);
  const list: Uint8Array[] = [];
  for (let i = 0; i < Math.min(header.count, resultsMax); i += 1)
    list.push(view.subarray(offsets[i], offsets[i + 1]));
  return list;
}

/**
 * Runs `queries` and returns the encoded response. Results are copied, so `runQuery` may reuse its
 * buffer. Leaves the remaining queries unanswered once the response is full or `isTimeUp`.
 */
export function executeQueries<T>(
  queries: readonly T[],
  runQuery: (query: T) => Uint8Array,
  isTimeUp = (): boolean => false,
): Uint8Array {
  const response = new ResponseBuilder();
  for (const query of queries) {
    try {
      response.addResult(runQuery(query));
    } catch (error) {
      response.addFailure(asQueryError(error));
    }
    if (response.isFull || isTimeUp()) break;
  }
  return response.encode();
}

export function asQueryError(thrown: unknown): RslError {
  if (thrown instanceof RslError) return thrown;
  const reason = thrown instanceof Error ? String(thrown) : inspect(thrown);
  return new QueryFailedError(reason, { cause: thrown });
}

/** A result that is not bytes would corrupt the offsets of the other results. */
export function checkQueryResult(result: Uint8Array): Uint8Array {
  if (ArrayBuffer.isView(result)) return result;
  throw new TypeError('`query` must return a Uint8Array');
}

/**
 * Shortens a response that does not fit in a frame: keeps the first half of its results, or
 * replaces its only result with `tooLarge`. Returns undefined if that does not make it shorter.
 */
export function shortenResponse(bytes: Uint8Array, tooLarge: RslError): Uint8Array | undefined {
  const { count, failures, offsets } = readResponse(bytes, resultsMax);
  const response = new ResponseBuilder();
  if (count === 1) response.addFailure(tooLarge);
  const keptCount = Math.floor(count / 2);
  for (let i = 0; i < keptCount; i += 1) {
    const failure = failures.get(i);
    if (failure === undefined) response.addResult(bytes.subarray(offsets[i], offsets[i + 1]));
    else response.addFailure(failure);
  }
  const shortened = response.encode();
  return shortened.length < bytes.length ? shortened : undefined;
}

/** The outcomes of the first `count` queries of a request. */
export interface QueryResponse {
  readonly count: number;
  /** The result of query `i` lies between `offsets[i]` and `offsets[i + 1]` in the response. */
  readonly offsets: Uint32Array;
  readonly failures: ReadonlyMap<number, RslError>;
}

/**
 * Parses a response with at most `countMax` results. Throws RSL_FRAME_INVALID if it is malformed.
 */
export function readResponse(bytes: Uint8Array, countMax: number): QueryResponse {
  const { header, offsets } = decodeSubBatch(bytes);
  if (header.count === 0 || header.count > countMax)
    throw frameError(`expected 1 to ${countMax} query results`);
  const failures = new Map<number, RslError>();
  if (header.bytes < bytes.length) {
    const list = decodeSubBatch(bytes.subarray(header.bytes));
    if (list.header.bytes < list.bytes.length) throw frameError('trailing bytes in a response');
    for (let i = 0; i < list.header.count; i += 1) {
      const failure = parseJsonObject(list.bytes.subarray(list.offsets[i], list.offsets[i + 1]));
      const at = Number.isInteger(failure.at) ? (failure.at as number) : -1;
      if (at < 0 || at >= header.count || failures.has(at))
        throw frameError('a query failure has no valid index');
      failures.set(at, fromWireError(checkWireError(failure)));
    }
  }
  return { count: header.count, offsets, failures };
}

class ResponseBuilder {
  readonly #results = new SubBatchBuilder();
  readonly #failures = new SubBatchBuilder();

  get isFull(): boolean {
    return isResponseFull(this.#results.count, this.#results.usedBytes + this.#failures.usedBytes);
  }

  addResult(result: Uint8Array): void {
    this.#results.add(checkQueryResult(result), 0, result.length);
  }

  addFailure(error: RslError): void {
    const failure = encodeFailure(error, this.#results.count);
    this.#failures.add(failure, 0, failure.length);
    this.#results.add(emptyBytes, 0, 0);
  }

  encode(): Uint8Array {
    const results = this.#results.encode();
    if (this.#failures.count === 0) return results;
    return Buffer.concat([results, this.#failures.encode()]);
  }
}

/** Names a request in spans. Two clients share a name if their number and queries are equal. */
export const requestIdOf = ({ bytes, number }: { bytes: Uint8Array; number: number }): string =>
  `${number}.${crc32(bytes)}`;
