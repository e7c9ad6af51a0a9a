/** The cost of changing a part of a long string, and how such changes meet saves and rollbacks. */
import { Readable } from 'node:stream';
import { Database, parseStateCommand, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, test } from 'vitest';
import { estimateCommand } from '../../src/bundle/estimate.ts';
import { outOfMemory, stringTooLong } from '../../src/state/error-messages.ts';
import { PagedString } from '../../src/state/paged-string.ts';
import { stateLimits } from '../../src/state/state-limits.ts';
import { Work, workLimits } from '../../src/state/work.ts';

const lastBit = 8 * stateLimits.stringBytesMax - 1;

test.each(['SETBIT k 9 1', 'BITFIELD k INCRBY u8 #9 1', 'SETRANGE k 9 a', 'APPEND k a'])(
  '%s on the largest string is cheap, and replaces one page',
  (line) => {
    const database = new Database();
    database.run('SETBIT', 'k', lastBit - 8, 1);
    const { keyspace } = database.machine;
    const pagesOf = (): readonly string[] => {
      const value = keyspace.find('k')?.value;
      return value instanceof PagedString ? value.pages : [];
    };
    const [words, before, work] = [line.split(' '), [...pagesOf()], new Work().reset(Infinity)];
    estimateCommand(stateCommandNamed(words[0] ?? ''), keyspace, parseStateCommand(words)[1], work);
    expect(work.steps).toBeLessThanOrEqual(workLimits.cheapStepsMax);
    database.run(...words);
    expect(pagesOf().filter((page, i) => page !== before[i])).toHaveLength(1);
  },
);

test('the largest bitmap can be counted, searched and combined, but cannot grow', () => {
  const database = new Database();
  const run = (line: string): unknown => {
    database.advanceTime(1_000);
    return database.run(...line.split(' '));
  };
  expect(run(`SETBIT k ${lastBit} 1`)).toBe(0);
  expect(run(`SETBIT k ${lastBit + 1} 1`)).toEqual(respError(stringTooLong));
  expect(run(`BITFIELD k SET u1 0 1 SET u2 ${lastBit} 0`)).toEqual(respError(stringTooLong));
  expect(run('BITOP OR copy k k')).toBe(stateLimits.stringBytesMax);
  expect([run('BITCOUNT copy'), run('BITPOS copy 1')]).toEqual([1, lastBit]);
  expect(JSON.stringify(run('BITOP OR copy k k k k'))).toContain('too much work');
});

test('BITOP pads sources that end in different pages with zeros', () => {
  const database = new Database();
  for (const [key, length] of Object.entries({ a: 40_001, b: 16_384, c: 20_003 }))
    database.run('SET', key, '\xff'.repeat(length));
  const counts = ['AND', 'OR', 'XOR'].map((operation) => {
    expect(database.run('BITOP', operation, 'result', 'b', 'a', 'c')).toBe(40_001);
    return Number(database.run('BITCOUNT', 'result')) / 8;
  });
  expect(counts).toEqual([16_384, 40_001, 40_001 - 20_003 + 16_384]);
});

test('a bit far beyond the end is refused if the gap does not fit in memory', () => {
  const database = new Database();
  database.replica.memoryBytesMax = 1_000_000;
  expect(database.run('SETBIT', 'k', lastBit, 1)).toEqual(respError(outOfMemory));
  expect(database.run('BITFIELD', 'k', 'SET', 'u1', lastBit, 1)).toEqual(respError(outOfMemory));
  expect(database.run('EXISTS', 'k')).toBe(0);
});

test.each([10, 5_000])('a rollback restores a bitmap of %i bytes, plain or paged', (length) => {
  const database = new Database();
  database.run('SET', 'plain', 'a'.repeat(length));
  database.run('SETRANGE', 'paged', 0, 'a'.repeat(length));
  const observe = (key: string) => [database.run('GET', key), database.run('MEMORY', 'USAGE', key)];
  for (const key of ['plain', 'paged']) {
    const before = observe(key);
    const writes = ['SETBIT $ 0 1', 'BITFIELD $ SET i64 70000 -1', 'APPEND $ b', 'BITOP NOT $ $'];
    const lines = [...writes, `SETBIT $ ${lastBit + 1} 1`].map((line) => line.replaceAll('$', key));
    expect(JSON.stringify(database.runBundle(lines))).toContain('EXECABORT');
    expect(observe(key)).toEqual(before);
  }
});

test('a save in progress does not see later bits', async () => {
  const [database, copy] = [new Database(), new Database()];
  database.run('SETBIT', 'k', 2_000_000, 1);
  const save = database.machine.save(1);
  database.run('SETBIT', 'k', 1_000_000, 1);
  await copy.machine.load(Readable.from(save));
  expect([copy.run('BITCOUNT', 'k'), database.run('BITCOUNT', 'k')]).toEqual([1, 2]);
  expect(copy.machine.keyspace.usedBytes).toBe(database.machine.keyspace.usedBytes);
});
