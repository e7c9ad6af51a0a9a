/** Tests that `AppendQueue` keeps appends in order across rejections. */
import { expect, test } from 'vitest';
import { RslError } from '../../errors/errors.ts';
import type { LogRecord } from '../../paxos/log-record.ts';
import { AppendQueue } from './append-queue.ts';

test('repeats rejected appends in order, before any later one (S5)', () => {
  const submitted: { records: readonly LogRecord[]; done: (error?: RslError) => void }[] = [];
  const queue = new AppendQueue(
    { append: (records, done) => void submitted.push({ records, done }) },
    { wake() {} },
  );
  const completed: unknown[] = [];
  const append = (slot: number): void =>
    queue.append([{ kind: 'decided-through', slot }], (error) => completed.push(error ?? slot));
  const full = new RslError('RSL_STORAGE_FULL', 'full');
  for (const slot of [1, 2, 3]) append(slot);
  submitted.shift()?.done();
  submitted.shift()?.done(full);
  append(4);
  queue.retryIfDue(0);
  expect(submitted).toHaveLength(1);
  submitted.shift()?.done(full);
  expect([completed, queue.rejection]).toEqual([[1], full]);

  queue.retryIfDue(0);
  expect(submitted.map(({ records }) => records[0])).toMatchObject(
    [2, 3, 4].map((slot) => ({ slot })),
  );
  for (const { done } of submitted) done();
  expect([completed, queue.rejection]).toEqual([[1, 2, 3, 4], undefined]);
});
