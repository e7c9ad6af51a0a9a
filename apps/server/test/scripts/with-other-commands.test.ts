/** Checks that a script and the commands around it stay within their shared limits. */
import { expect, test } from 'vitest';
import { encodeMemoryLimit } from '../../src/memory/limit-monitor.ts';
import { bundleOf, Database } from '../database.ts';

test('the replies of scripts count towards the limit of their bundle only', () => {
  const database = new Database();
  database.run('SETRANGE', 'long', 20_900_000, 'x');
  database.run('SETRANGE', 'short', 200_000, 'x');
  const script = "EVAL return(redis.call('get','short')) 0";
  database.runBundle(script);
  database.advanceTime(1_000);
  const result = database.replica.executeNow(bundleOf('GET long', 'GET long', script, script));
  expect(result.length).toBeGreaterThan(42_000_000);
  expect(Buffer.from(result.subarray(-100)).toString()).toContain('RSL_OVERLOADED');
  expect(database.runBundle(script)[0]).toHaveLength(200_001);
});

test.each(['SET', 'RPUSH'])('%s in a transaction cannot use memory that a script took', (name) => {
  const database = new Database();
  database.replica.executeNow(encodeMemoryLimit(1, 2 ** 20, [1]));
  const fill = "EVAL for\ti=1,1e9\tdo\tredis.call('setrange',i,1e5,'x')end 0";
  database.runBundle([fill, `${name} a ${'x'.repeat(900_000)}`]);
  const { memoryLimits, usedBytes } = database.machine.keyspace;
  expect(usedBytes).toBeGreaterThan(memoryLimits.bytesMax);
  expect(usedBytes).toBeLessThanOrEqual(memoryLimits.hardLimitBytes);
});
