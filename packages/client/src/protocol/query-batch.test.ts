/** Tests how a batch of queries is answered, and how the failures of queries are reported. */
import { expect, test } from 'vitest';
import { OverloadedError, RslError } from '@rsl/core';
import {
  encodeQueries,
  decodeQueries,
  executeQueries,
  readResponse,
  shortenResponse,
} from './query-batch.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (buffer: Uint8Array): string => new TextDecoder().decode(buffer);

const run = (queries: readonly string[], query: (bytes: Uint8Array) => Uint8Array): Uint8Array =>
  executeQueries(decodeQueries(encodeQueries(queries.map(bytes))), query);

/** Returns the result or error code of each query. */
function outcomesOf(response: Uint8Array | undefined = new Uint8Array(0)): string[] {
  const { count, failures, offsets } = readResponse(response, 99);
  return Array.from(
    { length: count },
    (_, i) => failures.get(i)?.code ?? text(response.subarray(offsets[i], offsets[i + 1])),
  );
}

function echo(query: Uint8Array): Uint8Array {
  if (text(query) === 'bug') throw Object.create(null);
  if (text(query) === 'busy') throw new OverloadedError('someMax', 'busy');
  return text(query) === 'text' ? ('text' as never) : query;
}

test('copies each result, so the state machine may reuse its buffer', () => {
  const scratch = new Uint8Array(1);
  const length = (query: Uint8Array): Uint8Array => scratch.fill(48 + query.length);
  expect(outcomesOf(run(['', 'a', 'bcd'], length))).toEqual(['0', '1', '3']);
});

test('fails only the query that throws or returns no bytes, and keeps an RslError', () => {
  const response = run(['a', 'bug', 'busy', 'text', 'b'], echo);
  const failed = 'RSL_QUERY_FAILED';
  expect(outcomesOf(response)).toEqual(['a', failed, 'RSL_OVERLOADED', failed, 'b']);
  expect(readResponse(response, 5).failures.get(2)).toStrictEqual(
    new OverloadedError('someMax', 'busy'),
  );
});

test('ends a response once it is full, but never omits the first result', () => {
  expect(
    readResponse(
      run(new Array(9).fill(''), () => new Uint8Array(100_000)),
      9,
    ).count,
  ).toBe(3);
  expect(
    readResponse(
      run(['', ''], () => new Uint8Array(2_000_000)),
      2,
    ).count,
  ).toBe(1);
});

test('shortens a response by halves, and then fails its only query', () => {
  const tooLarge = new RslError('RSL_QUERY_FAILED', 'too large');
  const large = 'x'.repeat(500);
  const two = shortenResponse(run([large, 'bug', 'a', 'b'], echo), tooLarge) as Uint8Array;
  expect(outcomesOf(two)).toEqual([large, 'RSL_QUERY_FAILED']);
  const one = shortenResponse(two, tooLarge) as Uint8Array;
  expect(outcomesOf(one)).toEqual([large]);
  const failed = shortenResponse(one, tooLarge) as Uint8Array;
  expect(outcomesOf(failed)).toEqual(['RSL_QUERY_FAILED']);
  expect(shortenResponse(failed, tooLarge)).toBeUndefined();
});

test('rejects an empty batch and a malformed response', () => {
  expect(() => run([], echo)).toThrow('empty query batch');
  expect(() => readResponse(bytes('wrong'), 1)).toThrow(
    expect.objectContaining({ code: 'RSL_FRAME_INVALID' }),
  );
});
