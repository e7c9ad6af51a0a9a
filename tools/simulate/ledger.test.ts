import { expect, test } from 'vitest';
import { read } from '../repo/conventions/source-files.ts';
import { type Run, withRun } from './ledger.ts';

const run: Run = {
  day: 'today',
  which: '1–9',
  simulatedSeconds: 5_400,
  commands: 100,
  faults: { loss: 2 },
  build: 'source',
  machine: 'mine',
  traceHash: 'abc',
};

test('runs add up: long ones by themselves, faults by kind', () => {
  const empty = '| runs |\n|-|\n\n| day |\n|-|\n\n| fault |\n|-|\n';
  const long = { ...run, which: '1–2, long', faults: { loss: 1, crash: 4 } };
  expect(withRun(withRun(empty, run), long).split('\n\n')).toEqual([
    '| runs |\n|-|\n| dense | 1.5 | 100 | 2 |\n| long | 1.5 | 100 | 5 |\n| all | 3.0 | 200 | 7 |',
    expect.stringContaining('abc |\n| today | 1–2, long | 1.5 | 100 | 5 | source | mine | abc |'),
    '| fault |\n|-|\n| crash | 4 |\n| loss | 3 |\n',
  ]);
});

test('the sums in docs/testing.md are those of its rows', () => {
  const text = read('docs/testing.md');
  const nothing = { ...run, simulatedSeconds: 0, commands: 0, faults: {} };
  expect(withRun(text, nothing).replace(/\| today .*\n/, '')).toBe(text);
});

test('a document without a ledger is told', () => {
  expect(() => withRun('# Testing\n', run)).toThrow('no table');
});
