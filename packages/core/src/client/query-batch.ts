/**
 * Many questions in one frame, and their answers in another: each a segment that is nobody's. A
 * question that the state machine could not answer has nothing in that segment; why is told in a
 * second one behind it.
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

const nobodys = { origin: 0, epoch: 0, firstSequence: 0 } as const;
const nothing = new Uint8Array(0);

/** A replica answers so much of a frame at a time; the rest is asked again. */
const answersMax = 4_096;
const answerBytesMax = 256 * 1024;
const messageLengthMax = 1_000;

interface Failure {
  readonly at: number;
  readonly message: string;
}

const encodeQuestions = (questions: readonly Uint8Array[]): Uint8Array =>
  encodeSegment(nobodys, questions);

/** What `query` gives is copied before it is called again. FrameError for what are no questions. */
export function executeQueryBatch(
  questions: Uint8Array,
  query: (question: Uint8Array) => Uint8Array,
  oneBytesMax: number,
): Uint8Array {
  const header = checkSegment(questions);
  if (header.count === 0) throw new FrameError('a question that asks nothing');
  const answers = new SegmentBuilder();
  const failures = new SegmentBuilder();
  const places = commandOffsetsOf(questions, header);
  for (let i = 0; i < header.count; i += 1) {
    const bytes = answers.usedBytes + failures.usedBytes;
    if (answers.count >= answersMax || bytes >= answerBytesMax) break;
    try {
      const answer = query(questions.subarray(places[i], places[i + 1]));
      if (answer.length > oneBytesMax) throw new RangeError(tooLarge(answer, oneBytesMax));
      answers.add(answer, 0, answer.length);
    } catch (error) {
      const message = String(error).slice(0, messageLengthMax);
      const failure = Buffer.from(JSON.stringify({ at: answers.count, message }));
      failures.add(failure, 0, failure.length);
      answers.add(nothing, 0, 0);
    }
  }
  const encoded = answers.encode(nobodys);
  return failures.count === 0 ? encoded : Buffer.concat([encoded, failures.encode(nobodys)]);
}

const tooLarge = ({ length }: Uint8Array, max: number): string =>
  `the answer has ${length} bytes, more than the ${max} of one among many; ask it alone`;

/** Many questions of one call. */
export interface QueryBatch {
  readonly queries: readonly Uint8Array[];
  readonly results: Required<ResultListener>;
  /** Of one frame. */
  readonly request: (questions: Uint8Array) => Promise<Uint8Array>;
}

/**
 * Asks them all, so many and so many bytes of them in a frame; a large one goes alone. Resolves
 * once each has its answer, and never rejects.
 */
export async function sendQueryBatch(
  asked: QueryBatch,
  countMax: number,
  bytesMax: number,
): Promise<void> {
  const { queries } = asked;
  const frames: Promise<void>[] = [];
  for (let from = 0; from < queries.length; ) {
    let to = from + 1;
    let bytes = queries[from]?.length ?? 0;
    for (; to < queries.length && to - from < countMax; to += 1) {
      bytes += queries[to]?.length ?? 0;
      if (bytes > bytesMax) break;
    }
    frames.push(askSome(asked, from, to));
    from = to;
  }
  await Promise.all(frames);
}

/** Those from `from` up to `to`; again for what had no room in the answer. */
async function askSome(
  { request, queries, results }: QueryBatch,
  from: number,
  to: number,
): Promise<void> {
  let next = from;
  try {
    while (next < to) {
      const answers = await request(encodeQuestions(queries.slice(next, to)));
      next += readAnswers(answers, to - next, next, results);
    }
  } catch (error) {
    const why = error instanceof RslError ? error : new QueryFailedError(String(error));
    for (; next < to; next += 1) results.error(next, why);
  }
}

/** Tells `results` of each answer, the first as `first`; how many there are, of `countMax`. */
function readAnswers(
  bytes: Uint8Array,
  countMax: number,
  first: number,
  results: Required<ResultListener>,
): number {
  const [answers, why] = checkSegments(bytes);
  if (answers === undefined || answers.count === 0 || answers.count > countMax) {
    throw new FrameError('not as many answers as questions');
  }
  const failures = new Map<number, string>();
  if (why !== undefined) {
    for (const failure of iterateCommands(bytes.subarray(answers.bytes), why)) {
      const { at, message } = failureIn(failure);
      failures.set(at, message);
    }
  }
  visitCommands(bytes, answers, (i, start, end) => {
    const message = failures.get(i);
    if (message === undefined) results.resultRange(first + i, bytes, start, end);
    else results.error(first + i, new QueryFailedError(message));
  });
  return answers.count;
}

function failureIn(bytes: Uint8Array): Failure {
  const { at, message } = parseJsonObject(bytes);
  if (typeof at === 'number' && typeof message === 'string') return { at, message };
  throw new FrameError('a failure that does not say of what');
}
