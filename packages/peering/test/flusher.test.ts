/** Tests when the flusher runs early flushes. */
import type { Clock } from '@rsl/core';
import { expect, test } from 'vitest';
import { Flusher } from '../src/connection/flusher.ts';

function setUp() {
  const endOfTurnCallbacks: (() => void)[] = [];
  const earlyCallbacks: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => 0,
    wallMs: () => 0,
    everyMs: () => () => {},
    defer: (run) => void endOfTurnCallbacks.push(run),
  };
  return {
    endOfTurnCallbacks,
    earlyCallbacks,
    flusher: new Flusher(clock, (run) => void earlyCallbacks.push(run)),
  };
}

test('flushes all connections in one callback before the end of the turn', () => {
  const { endOfTurnCallbacks, flusher, earlyCallbacks } = setUp();
  const flushed: string[] = [];
  for (const name of ['a', 'b']) flusher.add({ flush: () => void flushed.push(name) });
  expect([earlyCallbacks.length, endOfTurnCallbacks.length, flushed]).toEqual([1, 0, []]);
  earlyCallbacks.pop()?.();
  expect(flushed).toEqual(['a', 'b']);
});

test('yields to the event loop when a sender writes after every flush', () => {
  const { endOfTurnCallbacks, flusher, earlyCallbacks } = setUp();
  const connection = { flush: (): void => {} };
  let flushes = 0;
  for (; endOfTurnCallbacks.length === 0 && flushes < 1_000; flushes += 1) {
    flusher.add(connection);
    earlyCallbacks.pop()?.();
  }
  expect(flushes).toBe(65);
  endOfTurnCallbacks.pop()?.();
  flusher.add(connection);
  expect([earlyCallbacks.length, endOfTurnCallbacks.length]).toEqual([1, 0]);
});
