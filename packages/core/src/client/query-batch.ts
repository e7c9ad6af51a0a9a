/**
 * Sends many queries in one frame and their results in another. Each frame holds a segment: a
 * header followed by a list of byte strings, the same format as for commands. A failed query has an
 * empty result, and its error is in a second segment that follows the results.
 */
import type { ResultListener } from '../api.ts';
import {
  checkSegment,
  checkSegments,
  iterateCommands,
  encodeSegment,
  commandOffsetsOf,
  visitCommands,
} from '../codec/segment.ts';
import { FrameError, QueryFailedError, RslError } from '../errors/errors.ts';
import { parseJsonObject } from './client-messages.ts';
import { SegmentBuilder } from './segment-builder.ts';

/** In a segment of commands, these fields identify the sender. Queries do not use them. */
const blankHeader = { origin: 0, runId: 0, firstSequence: 0 } as const;
const emptyBytes = new Uint8Array(0);

/** Limits on one response. The client resends any queries whose results did not fit. */
const resultsMax = 4_096;
const responseBytesMax = 256 * 1024;
const errorMessageLengthMax = 1_000;

/**
 * Runs the queries in a segment and returns the encoded response. Results are copied, so `query`
 * may reuse its buffer. Throws FrameError if the segment is malformed or empty.
 */
export function executeQueryBatch(
  queries: Uint8Array,
  query: (bytes: Uint8Array) => Uint8Array,
  resultBytesMax: number,
): Uint8Array {
  const header = checkSegment(queries);
  if (header.count === 0) throw new FrameError('empty query batch');
  const results = new SegmentBuilder();
  const failures = new SegmentBuilder();
  const offsets = commandOffsetsOf(queries, header);
  for (let i = 0; i < header.count; i += 1) {
    const usedBytes = results.usedBytes + failures.usedBytes;
    if (results.count >= resultsMax || usedBytes >= responseBytesMax) break;
    try {
      const result = query(queries.subarray(offsets[i], offsets[i + 1]));
      if (result.length > resultBytesMax) throw tooLargeError(result.length, resultBytesMax);
      results.add(result, 0, result.length);
    } catch (error) {
      const message = String(error).slice(0, errorMessageLengthMax);
      const failure = Buffer.from(JSON.stringify({ at: results.count, message }));
      failures.add(failure, 0, failure.length);
      results.add(emptyBytes, 0, 0);
    }
  }
  const encoded = results.encode(blankHeader);
  return failures.count === 0 ? encoded : Buffer.concat([encoded, failures.encode(blankHeader)]);
}

const tooLargeError = (bytes: number, max: number): RangeError =>
  new RangeError(`result of ${bytes} bytes exceeds the limit of ${max}; send the query by itself`);

export interface QueryBatch {
  readonly queries: readonly Uint8Array[];
  readonly results: Required<ResultListener>;
  /** Sends one frame of queries and resolves with the response. */
  readonly request: (queries: Uint8Array) => Promise<Uint8Array>;
}

/**
 * Sends the queries in frames of at most `countMax` queries and `bytesMax` bytes. A query larger
 * than that is sent alone. Resolves once every query has a result or an error, and never rejects.
 */
export async function sendQueryBatch(
  batch: QueryBatch,
  countMax: number,
  bytesMax: number,
): Promise<void> {
  const { queries } = batch;
  const frames: Promise<void>[] = [];
  for (let from = 0; from < queries.length; ) {
    let to = from + 1;
    let bytes = queries[from]?.length ?? 0;
    for (; to < queries.length && to - from < countMax; to += 1) {
      bytes += queries[to]?.length ?? 0;
      if (bytes > bytesMax) break;
    }
    frames.push(sendRange(batch, from, to));
    from = to;
  }
  await Promise.all(frames);
}

/** Sends queries `[from, to)`, and resends those whose results did not fit in the response. */
async function sendRange(
  { request, queries, results }: QueryBatch,
  from: number,
  to: number,
): Promise<void> {
  let next = from;
  try {
    while (next < to) {
      const response = await request(encodeSegment(blankHeader, queries.slice(next, to)));
      next += deliverResults(response, to - next, next, results);
    }
  } catch (error) {
    const failure = error instanceof RslError ? error : new QueryFailedError(String(error));
    for (; next < to; next += 1) results.error(next, failure);
  }
}

/** Delivers the results in a response, starting at query `firstIndex`. Returns their count. */
function deliverResults(
  bytes: Uint8Array,
  countMax: number,
  firstIndex: number,
  results: Required<ResultListener>,
): number {
  const [header, failuresHeader] = checkSegments(bytes);
  if (header === undefined || header.count === 0 || header.count > countMax) {
    throw new FrameError(`expected 1 to ${countMax} query results`);
  }
  const failures = new Map<number, string>();
  if (failuresHeader !== undefined) {
    for (const failure of iterateCommands(bytes.subarray(header.bytes), failuresHeader)) {
      const { at: index, message } = parseJsonObject(failure);
      if (typeof index !== 'number' || typeof message !== 'string') {
        throw new FrameError('malformed query failure: expected an index and a message');
      }
      failures.set(index, message);
    }
  }
  visitCommands(bytes, header, (i, start, end) => {
    const message = failures.get(i);
    if (message === undefined) results.resultRange(firstIndex + i, bytes, start, end);
    else results.error(firstIndex + i, new QueryFailedError(message));
  });
  return header.count;
}
