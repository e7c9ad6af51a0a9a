import { expect, test } from 'vitest';
import { encodeSegment } from '../codec/segment.ts';
import type { RslError } from '../errors/errors.ts';
import { executeQueryBatch, sendQueryBatch } from './query-batch.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (of: Uint8Array): string => new TextDecoder().decode(of);

/** Asks a replica that is a function; gives what came for each question. */
async function asked(
  questions: readonly string[],
  ask: (questions: Uint8Array) => Uint8Array,
  [countMax, bytesMax] = [1_000, 1_000_000],
): Promise<{ readonly heard: readonly string[]; readonly frames: number }> {
  const heard: string[] = [];
  let frames = 0;
  const hear = (i: number, what: string): void => {
    heard[i] = heard[i] === undefined ? what : `${heard[i]}, again ${what}`;
  };
  const results = {
    result: (i: number, answer: Uint8Array) => hear(i, text(answer)),
    resultRange: (i: number, all: Uint8Array, start: number, end: number) =>
      hear(i, text(all.subarray(start, end))),
    error: (i: number, { code }: RslError) => hear(i, code),
  };
  const one = async (questionBytes: Uint8Array): Promise<Uint8Array> => {
    frames += 1;
    return ask(questionBytes);
  };
  await sendQueryBatch(
    { queries: questions.map(bytes), results, request: one },
    countMax,
    bytesMax,
  );
  return { heard, frames };
}

const twice = (question: Uint8Array): Uint8Array => bytes(`${text(question)}${text(question)}`);

test('answers come one by one, also from the same bytes each time', async () => {
  const scratch = new Uint8Array(1);
  const length = (question: Uint8Array): Uint8Array => {
    scratch[0] = 48 + question.length;
    return scratch;
  };
  const { frames, heard } = await asked(['', 'a', 'bcd'], (all) =>
    executeQueryBatch(all, length, 99),
  );
  expect([frames, heard]).toEqual([1, ['0', '1', '3']]);
});

test('a frame has so many questions and so many bytes of them; a large one is alone', async () => {
  const ask = (all: Uint8Array): Uint8Array => executeQueryBatch(all, twice, 99);
  expect(await asked(['a', 'b', 'c', 'd', 'e'], ask, [2, 99])).toMatchObject({ frames: 3 });
  const { frames, heard } = await asked(['aa', 'b', 'cccc', 'd'], ask, [9, 3]);
  expect([frames, heard]).toEqual([3, ['aaaa', 'bb', 'cccccccc', 'dd']]);
});

test('what finds no room in an answer is asked again, and only that', async () => {
  const large = 'x'.repeat(50_000);
  const questions = Array.from({ length: 20 }, (_, i) => `${i} ${large}`);
  const { frames, heard } = await asked(questions, (all) => executeQueryBatch(all, twice, 200_000));
  expect(heard).toEqual(questions.map((question) => question + question));
  expect(frames).toBeGreaterThan(5);
});

test('an answer that is too large fails alone', async () => {
  const { frames, heard } = await asked(['a', 'abc', 'b', 'def'], (all) =>
    executeQueryBatch(all, twice, 5),
  );
  expect([frames, heard]).toEqual([1, ['aa', 'RSL_QUERY_FAILED', 'bb', 'RSL_QUERY_FAILED']]);
});

test.each([
  ['no segment', () => bytes('wrong'), 'RSL_FRAME_INVALID'],
  ['more answers than questions', () => executeQueryBatch(three(), twice, 99), 'RSL_FRAME_INVALID'],
  ['nobody answers', () => Promise.reject(new Error('gone')) as never, 'RSL_QUERY_FAILED'],
])('%s: each question hears of it once', async (_, ask, code) => {
  const { heard } = await asked(['a', 'b'], ask);
  expect(heard).toEqual([code, code]);
});

test('no question at all is no question', () => {
  expect(() => executeQueryBatch(questionsOf([]), twice, 99)).toThrow('asks nothing');
});

const three = (): Uint8Array => questionsOf(['a', 'b', 'c']);

function questionsOf(texts: readonly string[]): Uint8Array {
  return encodeSegment({ origin: 0, epoch: 0, firstSequence: 0 }, texts.map(bytes));
}
