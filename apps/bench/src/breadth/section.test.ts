/** Tests that an operation of `rsl-bench breadth` counts only if its result is right. */
import { beforeEach, expect, test, vi } from 'vitest';
import { importOptional, MissingPackageError } from './optional-packages.ts';
import { type Operation, Section } from './section.ts';
import { type Meter, repeat, repeatSync } from './timing.ts';

beforeEach(() => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  return () => log.mockRestore();
});

const meterOf =
  (cost: number, result: unknown): Meter =>
  async () => ({ cost, result });

async function measure(operation: Operation, filter = '') {
  const settings = { filter, scale: 1, isSmall: true, directory: '', profile: undefined };
  const section = new Section({ name: 'scans', ...settings });
  await section.measure('a sum', operation);
  return section.outcomes;
}

test('an operation with the result of its floor is reported with its ratio', async () => {
  expect(await measure({ rsl: meterOf(6, [1]), floor: meterOf(2, [1]) })).toEqual([
    { kind: 'measured', title: 'scans: a sum', unit: 'us', rsl: 6, floor: 2, ratio: 3 },
  ]);
});

test.each<[string, Operation, RegExp]>([
  ['another result', { rsl: meterOf(1, 1), floor: meterOf(1, 2) }, /is 1, but should be 2/],
  ['an unexpected result', { rsl: meterOf(1, 1), floor: meterOf(1, 1), expected: 0 }, /be 0/],
  ['no result', { rsl: meterOf(1, undefined), floor: meterOf(1, undefined) }, /no result/],
  ['an error', { rsl: () => Promise.reject(new Error('full')), floor: meterOf(1, 1) }, /full/],
])('an operation with %s fails', async (_, operation, reason) => {
  expect(await measure(operation)).toEqual([
    { kind: 'failed', title: 'scans: a sum', reason: expect.stringMatching(reason) },
  ]);
});

test('an operation that the filter excludes does not run', async () => {
  const rsl = vi.fn(meterOf(1, 1));
  expect(await measure({ rsl, floor: rsl }, '^arrays')).toEqual([]);
  expect(rsl).not.toHaveBeenCalled();
  expect(await measure({ rsl, floor: rsl }, '^scans: A SUM')).toHaveLength(1);
});

test('a repeated call has the result of the first call, whatever later calls change', async () => {
  const [synchronous, asynchronous]: [number[], number[]] = [[], []];
  const samples = [
    await repeatSync((n) => (synchronous.push(n), synchronous))(0),
    await repeat(async (n) => (asynchronous.push(n), asynchronous), { width: 3 })(0),
  ];
  expect(samples.map(({ result }) => result)).toEqual([[0], [0]]);
  expect(asynchronous.slice(0, 4)).toEqual([0, 1, 2, 3]);
  expect(samples.every(({ cost }) => cost > 0 && cost < Infinity)).toBe(true);
});

test('only an optional package that is itself missing skips a section', async () => {
  const fail = (name: string) => () => {
    const error = new Error(`Cannot find package '${name}' imported from main.js`);
    return Promise.reject(Object.assign(error, { code: 'ERR_MODULE_NOT_FOUND' }));
  };
  await expect(importOptional('one', fail('one'))).rejects.toThrow(MissingPackageError);
  await expect(importOptional('one', fail('other'))).rejects.toThrow(/Cannot find package/);
});
