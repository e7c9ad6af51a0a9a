import type { Clock } from '@rsl/core';
import { expect, test } from 'vitest';
import { Flusher } from '../src/connection/context.ts';

function stage() {
  const atEndOfTurn: (() => void)[] = [];
  const sooner: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => 0,
    wallMs: () => 0,
    everyMs: () => () => {},
    defer: (run) => void atEndOfTurn.push(run),
  };
  return { atEndOfTurn, sooner, flusher: new Flusher(clock, (run) => void sooner.push(run)) };
}

test('what is said to clients leaves before the turn ends, with one wake-up for all', () => {
  const { atEndOfTurn, flusher, sooner } = stage();
  const flushed: string[] = [];
  for (const name of ['a', 'b']) flusher.add({ flush: () => void flushed.push(name) });
  expect([sooner.length, atEndOfTurn.length, flushed]).toEqual([1, 0, []]);
  sooner.pop()?.();
  expect(flushed).toEqual(['a', 'b']);
});

test('who sends more after every flush does not keep the turn from ending', () => {
  const { atEndOfTurn, flusher, sooner } = stage();
  const connection = { flush: (): void => {} };
  let flushes = 0;
  for (; atEndOfTurn.length === 0 && flushes < 1_000; flushes += 1) {
    flusher.add(connection);
    sooner.pop()?.();
  }
  expect(flushes).toBe(65);
  atEndOfTurn.pop()?.();
  flusher.add(connection);
  expect([sooner.length, atEndOfTurn.length]).toEqual([1, 0]);
});
