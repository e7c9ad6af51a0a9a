/** Tests flow control and coalescing in EngineEventQueue. */
import { expect, test } from 'vitest';
import { EngineEventQueue, queuedEventsMax, coalesceEvents } from './engine-event-queue.ts';
import type { EngineEvent } from './messages.ts';

const leading = (round: number): EngineEvent => ({
  kind: 'leading',
  initialSlot: 0,
  ballot: { configuration: 1, round, proposer: 1 },
});
const ended: EngineEvent = { kind: 'leadership-ended' };
const following: EngineEvent = { kind: 'following', payload: { leader: 2 } };
const peer = (id: number, up: boolean): EngineEvent => ({ kind: 'peer', payload: { id, up } });
const logLine: EngineEvent = { kind: 'log', level: 'warn', fields: {}, message: 'slow' };

function createFixture() {
  const sent: (readonly EngineEvent[])[] = [];
  return { sent, queue: new EngineEventQueue((events) => void sent.push(events)) };
}

test('keeps one message in flight and batches later events into the next', () => {
  const { queue, sent } = createFixture();
  queue.add(leading(1));
  queue.flush();
  queue.add(ended);
  queue.add(following);
  queue.flush();
  expect(sent).toEqual([[leading(1)]]);
  queue.onAck();
  expect(sent).toEqual([[leading(1)], [ended, following]]);
});

test('stays bounded without acks and still delivers the final state', () => {
  // The application may stall indefinitely.
  const { queue, sent } = createFixture();
  queue.add(leading(1));
  queue.flush();
  for (let round = 2; round < 10_000; round += 1) {
    for (const event of [ended, following, peer(2, false), logLine, peer(2, true), leading(round)])
      queue.add(event);
    queue.flush();
    expect(queue.size).toBeLessThanOrEqual(queuedEventsMax);
  }
  queue.onAck();
  const delivered = sent.at(-1) ?? [];
  const roles = delivered.filter(({ kind }) => kind === 'leading' || kind === 'leadership-ended');
  // The first leadership ends before the last one begins.
  expect(roles[0]).toEqual(ended);
  expect(roles.at(-1)).toEqual(leading(9_999));
  expect(delivered.findLast(({ kind }) => kind === 'peer')).toEqual(peer(2, true));
  expect(queue.logLinesDropped).toBeGreaterThan(0);
  expect(delivered.at(-1)).toMatchObject({ fields: { dropped: queue.logLinesDropped } });
});

test('coalescing keeps the latest event per peer and role changes since the last end', () => {
  const events = [
    peer(2, true),
    leading(1),
    ended,
    logLine,
    peer(2, false),
    peer(3, true),
    following,
  ];
  expect(coalesceEvents(events)).toEqual([ended, peer(2, false), peer(3, true), following]);
});
