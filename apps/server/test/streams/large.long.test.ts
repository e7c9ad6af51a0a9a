/** Checks the limits that the guide gives for streams, with millions of entries. */
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { expect, test } from 'vitest';

test('the commands work on a stream of 3,000,000 entries', { timeout: 600_000 }, async () => {
  const original = new Database();
  const additions = bundleOf(
    ...Array.from({ length: 1_000 }, () => 'XADD s * event done job 12345'),
  );
  for (let i = 0; i < 3_000; i++) original.replica.executeNow(additions);
  /** Returns the start of the reply. The work budget is full for each command. */
  const run = (database: Database, line: string): string => {
    database.advanceTime(1_000);
    return Buffer.from(database.replica.executeNow(bundleOf(line)).subarray(0, 60)).toString();
  };
  run(original, 'XGROUP CREATE s g 0');
  for (let i = 0; i < 2; i++)
    expect(run(original, 'XREADGROUP GROUP g c COUNT 70000 STREAMS s >')).toContain('*70000\r');
  const database = await original.copy();
  expect(database.machine.keyspace.usedBytes).toBe(original.machine.keyspace.usedBytes);
  for (const [line, reply] of [
    ['XRANGE s - +', 'too much work'],
    ['XREVRANGE s + - COUNT 80000', '*80000\r'],
    ['XPENDING s g - + 80000', '*80000\r'],
    ['XREADGROUP GROUP g c COUNT 50000 STREAMS s 0', '*50000\r'],
    ['XAUTOCLAIM s g d 0 0 COUNT 30000', '*30000\r'],
    ['XGROUP DELCONSUMER s g c', ':110000\r'],
    ['XTRIM s MAXLEN ~ 0', ':10000\r'],
    ['XTRIM s MAXLEN 1000000', ':1990000\r'],
    ['DEL s', ':1\r'],
  ] as const)
    expect(run(database, line), line).toContain(reply);
});
