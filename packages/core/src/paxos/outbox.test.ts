/** Tests the collection of effects. */
import { expect, test } from 'vitest';
import { Outbox } from './outbox.ts';

test('returns effects in the order they were added, in full or since a mark', () => {
  const out = new Outbox();
  out.add({ kind: 'violation', reason: 'first' });
  const mark = out.length;
  out.add({ kind: 'violation', reason: 'second' });
  expect(out.effectsSince(mark)).toEqual([{ kind: 'violation', reason: 'second' }]);
  expect(out.drain()).toHaveLength(2);
  expect(out.drain()).toEqual([]);
});
