/** The commands that edit the middle of a list, on lists that have several blocks. */
import { Database, parseStateCommand, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { expect, test } from 'vitest';
import { estimateCommand } from '../../src/bundle/estimate.ts';
import { Work } from '../../src/state/work.ts';

const items = Array.from({ length: 3_000 }, (_, i) => String(i % 2_000));

function createDatabase(): Database {
  const database = new Database();
  database.run('RPUSH', 'l', ...items.slice(10));
  database.run('LPUSH', 'l', ...items.slice(0, 10).reverse());
  return database;
}

test.each([
  ['LSET l 3 x', items.with(3, 'x')],
  ['LSET l 700 x', items.with(700, 'x')],
  ['LSET l -1 x', items.with(-1, 'x')],
  ['LINSERT l BEFORE 700 x', items.toSpliced(700, 0, 'x')],
  ['LINSERT l AFTER 1900 x', items.toSpliced(1_901, 0, 'x')],
  ['LREM l 0 5', items.filter((item) => item !== '5')],
  ['LREM l 0 900', items.filter((item) => item !== '900')],
  ['LREM l -2 5', items.filter((item) => item !== '5')],
  ['LREM l -1 5', items.toSpliced(2_005, 1)],
  ['LTRIM l 600 -601', items.slice(600, -600)],
  ['LTRIM l 600 609', items.slice(600, 610)],
])('%s changes the list, but not an open save', (line, expected) => {
  const database = createDatabase();
  const before = Buffer.concat([...database.machine.save(1)]);
  const save = database.machine.save(1);
  database.runBundle(line);
  expect(database.run('LRANGE', 'l', 0, -1)).toEqual(expected);
  expect(Buffer.concat([...save]).equals(before)).toBe(true);
});

test.each([
  ['LREM l 1 0', 2],
  ['LREM l 1 missing', 3_000],
  ['LPOS l missing MAXLEN 500', 500],
  ['LTRIM l 0 9', 10],
  ['LTRIM l 1 -1', 1],
])('%s is estimated at %i steps, without exceeding the available steps', (line, steps) => {
  const words = line.split(' ');
  const work = new Work().reset(100);
  const { keyspace } = createDatabase().machine;
  estimateCommand(stateCommandNamed(words[0] ?? ''), keyspace, parseStateCommand(words)[1], work);
  expect(work.steps).toBe(steps);
  expect(work.estimationSteps).toBeLessThanOrEqual(101);
});
