/** Tests how `ProposalQueue` builds sub-batches for session commands. */
import { expect, test } from 'vitest';
import type { ResultListener } from '../api/api.ts';
import { checkSubBatch, iterateCommands } from '../codec/sub-batch.ts';
import { OverloadedError, RslError } from '../errors/errors.ts';
import { defaultLimits } from '../limits.ts';
import { controlMarker, type SessionRef } from './proposal-ring.ts';
import { deadlineError, ProposalQueue } from './proposal-queue.ts';

const ballot = (round: number) => ({ configuration: 1, round, proposer: 1 });
const noListener: ResultListener = { result: () => undefined, error: () => undefined };
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const createQueue = (): ProposalQueue =>
  new ProposalQueue({ self: 3, runId: 5, limits: defaultLimits });
const sessionRef = (slot: number, acknowledged = 0): SessionRef => ({
  slot,
  offset: 1,
  acknowledged,
});

/** Summarizes a sub-batch as its session, its first sequence and its commands. */
function summarize(subBatch: Uint8Array): readonly (string | number)[] {
  const header = checkSubBatch(subBatch);
  const { firstSequence, isControl, session } = header;
  const texts = [...iterateCommands(subBatch, header)].map((bytes) =>
    Buffer.from(bytes).toString(),
  );
  if (session === undefined) return [isControl ? 'control' : 'plain', firstSequence, ...texts];
  const { slot, offset, acknowledged } = session;
  const label = `${slot}.${offset} from ${session.firstSequence}, has ${acknowledged}`;
  return [label, firstSequence, ...texts];
}

const takeAll = (queue: ProposalQueue, round = 1): (readonly (string | number)[])[] =>
  queue.takeSubBatches(ballot(round), 100, 10_000).map(summarize);

function add(
  queue: ProposalQueue,
  texts: string,
  session?: SessionRef | typeof controlMarker,
  firstSessionSequence?: number,
): number {
  return queue.add(texts.split(' ').map(bytesOf), noListener, 1e9, {
    session,
    firstSessionSequence,
  });
}

test('uses separate sub-batches for each session, control commands and plain commands', () => {
  // Consecutive sequences must not join two different sessions.
  const queue = createQueue();
  const [sessionA, sessionB] = [sessionRef(8), sessionRef(9)];
  add(queue, 'a b', sessionA, 1);
  add(queue, 'c', sessionB, 3);
  add(queue, 'd');
  add(queue, 'e', controlMarker);
  add(queue, 'f', sessionB, 4);
  expect(takeAll(queue)).toEqual([
    ['8.1 from 1, has 0', 1, 'a', 'b'],
    ['9.1 from 3, has 0', 3, 'c'],
    ['plain', 4, 'd'],
    ['control', 5, 'e'],
    ['9.1 from 4, has 0', 6, 'f'],
  ]);
  expect(takeAll(queue)).toEqual([]);
});

test('combines consecutive calls of one session into one sub-batch', () => {
  const queue = createQueue();
  const sessionA = sessionRef(8);
  add(queue, 'a b', sessionA, 1);
  add(queue, 'c', sessionA, 3);
  expect(takeAll(queue)).toEqual([['8.1 from 1, has 0', 1, 'a', 'b', 'c']]);
});

test('starts a new sub-batch at a gap in the session sequences', () => {
  // The client relays 1, 2 and 5. In a single sub-batch, 5 would become 3.
  const queue = createQueue();
  const sessionA = sessionRef(8);
  add(queue, 'a b', sessionA, 1);
  add(queue, 'e', sessionA, 5);
  add(queue, 'a', sessionA, 1);
  expect(takeAll(queue)).toEqual([
    ['8.1 from 1, has 0', 1, 'a', 'b'],
    ['8.1 from 5, has 0', 3, 'e'],
    ['8.1 from 1, has 0', 4, 'a'],
  ]);
});

test('does not reuse the session sequence of a cancelled command', () => {
  const queue = createQueue();
  const sessionA = sessionRef(8);
  const first = add(queue, 'a b c', sessionA, 1);
  queue.pending.cancel(first + 1, 'enough');
  expect(takeAll(queue)).toEqual([
    ['8.1 from 1, has 0', 1, 'a'],
    ['8.1 from 3, has 0', 3, 'c'],
  ]);
});

test('uses the current acknowledged sequence on each send', () => {
  const queue = createQueue();
  const sessionA = sessionRef(8);
  add(queue, 'a', sessionA, 5);
  sessionA.acknowledged = 3;
  expect(takeAll(queue)).toEqual([['8.1 from 5, has 3', 1, 'a']]);
  sessionA.acknowledged = 4;
  queue.abandonOlderBallots(ballot(2));
  expect(takeAll(queue, 2)).toEqual([['8.1 from 5, has 4', 1, 'a']]);
});

test('keeps sub-batches within both limits, including their headers', () => {
  const queue = createQueue();
  for (let slot = 1; slot <= 20; slot += 1) add(queue, 'abcd', sessionRef(slot), 1);
  // Each sub-batch has a 64-byte header, a 4-byte end offset and a 4-byte command.
  expect(queue.takeSubBatches(ballot(1), 100, 3 * 72)).toHaveLength(3);
  expect(queue.takeSubBatches(ballot(1), 100, 4 * 72 - 1)).toHaveLength(3);
  expect(queue.takeSubBatches(ballot(1), 5, 1e6)).toHaveLength(5);
  expect(queue.takeSubBatches(ballot(1), 100, 1), 'at least one').toHaveLength(1);
  expect(queue.pending.queuedCount).toBe(8);
});

test('rejects a command once and releases its bytes', () => {
  const queue = createQueue();
  const errors: string[] = [];
  const sink: ResultListener = {
    ...noListener,
    error: (i, { code }) => void errors.push(`${i} ${code}`),
  };
  const first = queue.add(['a', 'b'].map(bytesOf), sink, 1e9, { session: sessionRef(8) });
  takeAll(queue);
  queue.pending.reject(first + 1, new RslError('RSL_RESULT_GONE', 'gone'));
  queue.pending.reject(first + 1, new RslError('RSL_RESULT_GONE', 'gone'));
  expect(errors).toEqual(['1 RSL_RESULT_GONE']);
  expect([queue.pending.count, queue.pending.bytes]).toEqual([1, 1]);
  queue.abandonOlderBallots(ballot(2));
  queue.pending.reject(first, new RslError('RSL_RESULT_GONE', 'gone'));
  expect([queue.pending.count, queue.pending.queuedCount]).toEqual([0, 0]);
  expect(takeAll(queue, 2)).toEqual([]);
});

test('after a snapshot install, resends session commands and fails plain ones', () => {
  const queue = createQueue();
  const errors: string[] = [];
  const sink: ResultListener = {
    result: () => undefined,
    error: (i, { code, outcome }) => errors.push(`${i} ${code} ${outcome}`),
  };
  const session = sessionRef(8);
  queue.add([bytesOf('a'), bytesOf('b')], sink, 1e9, { session });
  queue.add([bytesOf('c')], sink, 1e9);
  queue.add([bytesOf('d')], sink, 1e9, { session: controlMarker });
  takeAll(queue);
  queue.add([bytesOf('e')], sink, 1e9);
  queue.onSnapshotInstalled();
  expect(errors).toEqual(['0 RSL_OUTCOME_UNKNOWN unknown']);
  expect(takeAll(queue, 2)).toEqual([
    ['8.1 from 1, has 0', 1, 'a', 'b'],
    ['control', 4, 'd'],
    ['plain', 5, 'e'],
  ]);
  // The copies sent in ballot 1 may be in the snapshot, so a higher ballot proves nothing.
  queue.abandonOlderBallots(ballot(2));
  expect(takeAll(queue, 2)).toEqual([]);
});

test('a command that a snapshot may include is never reported as not executed', () => {
  const endings = [
    (queue: ProposalQueue) =>
      queue.pending.reject(1, new OverloadedError('sessionWindowMax', 'full')),
    (queue: ProposalQueue) => {
      // This rules out the second copy, but not the first.
      queue.abandonOlderBallots(ballot(2));
      queue.pending.expire(1e9, deadlineError);
    },
  ];
  for (const end of endings) {
    const queue = createQueue();
    const outcomes: string[] = [];
    const listener: ResultListener = { ...noListener, error: (_, e) => outcomes.push(e.outcome) };
    queue.add([bytesOf('a')], listener, 1e9, { session: sessionRef(8) });
    takeAll(queue);
    queue.onSnapshotInstalled();
    takeAll(queue);
    end(queue);
    expect(outcomes).toEqual(['unknown']);
  }
});
