/** Tests the history check on histories with unknown outcomes. */
import { expect, test } from 'vitest';
import { read } from '../../repo/conventions/source-files.ts';
import type { RedisOperation } from './history.ts';
import { checkHistory } from './check-history.ts';

test('reaches a verdict on a recorded history in which 32 of 84 outcomes are unknown', () => {
  const lines = read('tools/e2e/torture/many-unknown.jsonl').trim().split('\n');
  const history = lines.map((line) => JSON.parse(line) as RedisOperation);
  expect(checkHistory(history)).toEqual({ keys: 1 });
});

test('allows an unobserved write to have happened, but only with its actual length', () => {
  const [client, key] = ['a', 'register:1'];
  const set = { command: 'SET', key, value: '<1>' } as const;
  const withLength = (output: number): RedisOperation[] => [
    { client, input: set, output: undefined, startMs: 0, endMs: undefined },
    { client, input: { command: 'STRLEN', key }, output, startMs: 1, endMs: 2 },
  ];
  expect(checkHistory(withLength(3))).toEqual({ keys: 1 });
  expect(() => checkHistory(withLength(4))).toThrow('not linearizable');
});
