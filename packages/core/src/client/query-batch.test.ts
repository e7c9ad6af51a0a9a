/** Tests how query batches are split into frames and how their failures are reported. */
import { expect, test } from 'vitest';
import { encodeSegment } from '../codec/segment.ts';
import type { RslError } from '../errors/errors.ts';
import { executeQueryBatch, sendQueryBatch } from './query-batch.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (buffer: Uint8Array): string => new TextDecoder().decode(buffer);

/** Sends a batch to a fake replica. Returns the outcome of each query and the frame count. */
async function runBatch(
  queries: readonly string[],
  respond: (queries: Uint8Array) => Uint8Array,
  [countMax, bytesMax] = [1_000, 1_000_000],
): Promise<{ readonly outcomes: readonly string[]; readonly frames: number }> {
  const outcomes: string[] = [];
  let frames = 0;
  const record = (i: number, outcome: string): void => {
    outcomes[i] = outcomes[i] === undefined ? outcome : `${outcomes[i]}, again ${outcome}`;
  };
  const results = {
    result: (i: number, result: Uint8Array) => record(i, text(result)),
    resultRange: (i: number, buffer: Uint8Array, start: number, end: number) =>
      record(i, text(buffer.subarray(start, end))),
    error: (i: number, { code }: RslError) => record(i, code),
  };
  const request = async (payload: Uint8Array): Promise<Uint8Array> => {
    frames += 1;
    return respond(payload);
  };
  await sendQueryBatch({ queries: queries.map(bytes), results, request }, countMax, bytesMax);
  return { outcomes, frames };
}

const twice = (query: Uint8Array): Uint8Array => bytes(`${text(query)}${text(query)}`);

test('copies each result, so the state machine may reuse its buffer', async () => {
  const scratch = new Uint8Array(1);
  const length = (query: Uint8Array): Uint8Array => {
    scratch[0] = 48 + query.length;
    return scratch;
  };
  const { frames, outcomes } = await runBatch(['', 'a', 'bcd'], (buffer) =>
    executeQueryBatch(buffer, length, 99),
  );
  expect([frames, outcomes]).toEqual([1, ['0', '1', '3']]);
});

test('splits a batch by count and size, and sends a large query by itself', async () => {
  const respond = (buffer: Uint8Array): Uint8Array => executeQueryBatch(buffer, twice, 99);
  expect(await runBatch(['a', 'b', 'c', 'd', 'e'], respond, [2, 99])).toMatchObject({ frames: 3 });
  const { frames, outcomes } = await runBatch(['aa', 'b', 'cccc', 'd'], respond, [9, 3]);
  expect([frames, outcomes]).toEqual([3, ['aaaa', 'bb', 'cccccccc', 'dd']]);
});

test('resends only the queries whose results did not fit in the response', async () => {
  const large = 'x'.repeat(50_000);
  const queries = Array.from({ length: 20 }, (_, i) => `${i} ${large}`);
  const { frames, outcomes } = await runBatch(queries, (buffer) =>
    executeQueryBatch(buffer, twice, 200_000),
  );
  expect(outcomes).toEqual(queries.map((query) => query + query));
  expect(frames).toBeGreaterThan(5);
});

test('fails only the query whose result is too large', async () => {
  const { frames, outcomes } = await runBatch(['a', 'abc', 'b', 'def'], (buffer) =>
    executeQueryBatch(buffer, twice, 5),
  );
  expect([frames, outcomes]).toEqual([1, ['aa', 'RSL_QUERY_FAILED', 'bb', 'RSL_QUERY_FAILED']]);
});

test.each([
  ['a malformed response', () => bytes('wrong'), 'RSL_FRAME_INVALID'],
  ['too many results', () => executeQueryBatch(threeQueries(), twice, 99), 'RSL_FRAME_INVALID'],
  ['a failed request', () => Promise.reject(new Error('closed')) as never, 'RSL_QUERY_FAILED'],
])('fails each query once after %s', async (_, respond, code) => {
  const { outcomes } = await runBatch(['a', 'b'], respond);
  expect(outcomes).toEqual([code, code]);
});

test('rejects an empty batch', () => {
  expect(() => executeQueryBatch(encodeQueries([]), twice, 99)).toThrow('empty query batch');
});

const threeQueries = (): Uint8Array => encodeQueries(['a', 'b', 'c']);

function encodeQueries(texts: readonly string[]): Uint8Array {
  return encodeSegment({ origin: 0, runId: 0, firstSequence: 0 }, texts.map(bytes));
}
