/** Tests requesting and serving decided values. */
import { expect, test } from 'vitest';
import { Acceptor } from '../acceptor.ts';
import { zeroBallot } from '../ballot.ts';
import { Executor } from '../executor.ts';
import { Learner } from '../learner.ts';
import { LogCatchUp } from './log-catch-up.ts';
import { Outbox } from '../outbox.ts';
import { Proposer } from '../proposer.ts';
import { Quorum } from '../quorum.ts';
import {
  batch,
  group,
  learnReply,
  filterByKind,
  sentMessagesOf,
  settingsOf,
} from '../../../test/paxos/fixture.ts';

/** Creates replica 2, which has dispatched `texts` and truncated its log to `firstSlot`. */
function createFixture(texts: readonly string[] = [], cacheBytesMax = 1_000, firstSlot = 1) {
  const settings = settingsOf(2, { limits: { replyValueBytesMax: 7 } });
  const executor = new Executor(group(3), 0);
  const learner = new Learner(executor, new Map(), cacheBytesMax);
  const acceptor = new Acceptor({
    self: 2,
    firstSlot: 1,
    promised: zeroBallot,
    votes: new Map(),
    configuration: 1,
    lost: new Map(),
    voteAheadSlotsMax: 16,
    replyValueBytesMax: 7,
    learner,
  });
  const out = new Outbox();
  for (const [i, text] of texts.entries()) learner.decide(i + 1, batch(text));
  learner.dispatchDecided(new Map(), out);
  acceptor.truncate(firstSlot);
  out.drain();
  const membership = group(3);
  const quorum = new Quorum(membership);
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  const context = { membership, acceptor, executor, learner, proposer };
  return { repair: new LogCatchUp(settings, context), learner, out };
}

const request = (fromSlot: number, bytesMax = 100) =>
  ({ kind: 'learn-request', fromSlot, bytesMax }) as const;

test('requests the first missing slot, from the leader first', () => {
  const { repair, learner, out } = createFixture();
  repair.onTick(3, 0, out);
  expect(out.drain()).toEqual([]);
  learner.noteDecidedThrough(4);
  // Reordered 2a messages leave brief gaps, so the first tick sends nothing.
  repair.onTick(3, 10, out);
  expect(out.drain()).toEqual([]);
  repair.onTick(3, 35, out);
  expect(sentMessagesOf(out.drain(), 3)).toEqual([request(1, 7)]);
  repair.onTick(3, 135, out);
  expect(out.drain()).toEqual([]);
  repair.onTick(3, 235, out);
  expect(sentMessagesOf(out.drain(), 1)).toEqual([request(1, 7)]);
});

test('requests from another member if there is no leader', () => {
  const { repair, learner, out } = createFixture();
  learner.noteDecidedThrough(1);
  repair.onTick(undefined, 0, out);
  repair.onTick(undefined, 25, out);
  expect(sentMessagesOf(out.drain(), 1)).toHaveLength(1);
});

test('serves cached values within the requested and the configured byte limits', () => {
  const { repair, out } = createFixture(['a', 'b', 'c', 'ddddddddd']);
  const countServed = (fromSlot: number, bytesMax?: number) => {
    repair.onRequest(3, request(fromSlot, bytesMax), 0, out);
    return filterByKind(sentMessagesOf(out.drain(), 3), 'learn-reply')[0]?.values.length;
  };
  expect([
    countServed(1),
    countServed(1, 4),
    countServed(1, 0),
    countServed(4),
    countServed(5),
  ]).toEqual([3, 2, 1, 1, undefined]);
});

test('asks the engine to serve values that are only in the log', () => {
  const { repair, out } = createFixture(['a', 'b', 'c'], 2);
  repair.onRequest(3, request(1), 0, out);
  expect(out.drain()).toEqual([
    {
      kind: 'serve',
      to: 3,
      fromSlot: 1,
      through: 3,
      bytesMax: 7,
      firstSlot: 1,
      decidedThrough: 3,
    },
  ]);
});

test('serves no values for truncated slots', () => {
  // The reply carries `firstSlot`, so that the requester can ask for a snapshot instead.
  const { repair, out } = createFixture(['a', 'b', 'c'], 1_000, 3);
  repair.onRequest(3, request(1), 0, out);
  expect(sentMessagesOf(out.drain(), 3)).toEqual([
    learnReply(1, [], { firstSlot: 3, decidedThrough: 3 }),
  ]);
});

test('persists an unsolicited reply and notes its decidedThrough', () => {
  const { repair, learner, out } = createFixture();
  repair.onReply(1, learnReply(1, ['a'], { decidedThrough: 9 }), 3, 0, out);
  expect(learner.knownThrough).toBe(9);
  expect(out.drain().map((e) => e.kind)).toEqual(['persist']);
});

test('requests more immediately after a reply with new values', () => {
  const { repair, learner, out } = createFixture();
  learner.noteDecidedThrough(9);
  repair.onTick(1, 0, out);
  repair.onTick(1, 25, out);
  expect(sentMessagesOf(out.drain(), 1)).toEqual([request(1, 7)]);
  repair.onReply(1, learnReply(1, ['a', 'b'], { decidedThrough: 9 }), 3, 26, out);
  expect(sentMessagesOf(out.drain(), 1)).toEqual([request(3, 7)]);
});

test('emits behind for an empty reply only if the needed slot was truncated', () => {
  const { repair, out } = createFixture();
  repair.onReply(1, learnReply(1, []), 3, 0, out);
  expect(out.drain()).toEqual([]);
  repair.onReply(1, learnReply(1, [], { firstSlot: 5, decidedThrough: 8 }), 3, 0, out);
  expect(out.drain()).toEqual([{ kind: 'snapshot-needed', neededSlot: 1, peer: 1 }]);
});

test('also requests from the most recent senders of hints', () => {
  const { repair, learner, out } = createFixture();
  repair.onDecidedHint(2, 9);
  expect(learner.knownThrough).toBe(0);
  for (let id = 10; id <= 20; id += 1) repair.onDecidedHint(id, 1);
  repair.onDecidedHint(20, 2);
  expect(learner.knownThrough).toBe(2);
  const recipients: number[] = [];
  for (let nowMs = 0; nowMs < 20_000; nowMs += 100) {
    repair.onTick(undefined, nowMs, out);
    for (const effect of out.drain()) if (effect.kind === 'send') recipients.push(effect.to);
  }
  expect([...new Set(recipients)].sort((a, b) => a - b)).toEqual([
    1, 3, 13, 14, 15, 16, 17, 18, 19, 20,
  ]);
});
