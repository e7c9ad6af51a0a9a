import type { Clock } from '@rsl/core';
import { expect, test } from 'vitest';
import { Flusher } from '../src/surroundings.ts';

function stage() {
  const atEndOfTurn: (() => void)[] = [];
  const sooner: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => 0,
    wallMs: () => 0,
    everyMs: () => () => {},
    soon: (run) => void atEndOfTurn.push(run),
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

test('a connection that has more after every flush does not keep the turn from ending', () => {
  const { atEndOfTurn, flusher, sooner } = stage();
  const endless = { flush: (): void => flusher.add(endless) };
  flusher.add(endless);
  sooner.pop()?.();
  expect([sooner.length, atEndOfTurn.length]).toEqual([0, 1]);
});
