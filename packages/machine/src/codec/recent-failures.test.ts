/** Tests the bounds on the memory of the errors that RecentFailures keeps. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { CommandExceptionError } from '@rsl/core';
import { expect, test } from 'vitest';
import { RecentFailures } from './recent-failures.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const MiB = 1024 * 1024;

/** Executes a slot in which `count` handlers throw an error with a message of `length`. */
function fail(failures: RecentFailures, count: number, length: number): void {
  failures.beginSlot();
  for (let call = 0; call < count; call += 1) {
    const cause = new Error(Buffer.alloc(2 * length, '€', 'utf16le').toString('utf16le'));
    failures.add('1.0', call, new CommandExceptionError('fail', 1, { cause }));
  }
}

const countOf = (failures: RecentFailures): number => [...failures.errorsOf('1.0')].length;

test.each([
  [10_000, 10],
  [300, 100_000],
])('%i errors of %i characters in one slot keep less than 8 MiB', (count, length) => {
  const failures = new RecentFailures();
  const measure = (): number => (collectGarbage(), process.memoryUsage().heapUsed);
  fail(failures, count, length);
  const withErrors = measure();
  expect(countOf(failures)).toBeGreaterThan(10);
  failures.beginSlot();
  expect(withErrors - measure()).toBeLessThan(8 * MiB);
  expect(failures.isEmpty).toBe(true);
});

test("another group's slot drops the errors of an idle group if they exceed 1 MiB", () => {
  const [few, many] = [new RecentFailures(), new RecentFailures()];
  fail(few, 10, 10);
  fail(many, 1_000, 10);
  expect([countOf(few), countOf(many)]).toEqual([10, 1_000]);
  few.beginSlot();
  expect([countOf(few), countOf(many)]).toEqual([10, 0]);
});
