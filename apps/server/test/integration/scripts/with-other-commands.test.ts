/** Checks that a script and the commands around it stay within their shared limits. */
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { execCommandId } from '../../../src/bundle/framing.ts';
import { encodeServerBundle } from '../../../src/bundle/server-bundle.ts';
import { eventFlagsCommand } from '../../../src/state-commands/pubsub.ts';
import { LuaEngine } from '../../../src/lua/lua-engine.ts';

test('the replies of scripts count towards the limit of their bundle only', () => {
  const database = new Database();
  database.run('SETRANGE', 'long', 20_900_000, 'x');
  database.run('SETRANGE', 'short', 200_000, 'x');
  const script = "EVAL return(redis.call('get','short')) 0";
  database.runBundle(script);
  database.advanceTime(1_000);
  const result = database.replica.executeNow(bundleOf('GET long', 'GET long', script, script));
  expect(result.length).toBeGreaterThan(41_800_000);
  expect(Buffer.from(result.subarray(-200)).toString()).toContain('no effect: its reply');
  expect(database.runBundle(script)[0]).toHaveLength(200_001);
});

test.each(['SET', 'RPUSH'])('%s in a transaction cannot use memory that a script took', (name) => {
  const database = new Database();
  database.replica.memoryBytesMax = 2 ** 20;
  const fill = "EVAL for\ti=1,15\tdo\tredis.call('setrange',i,1e5,'x')end 0";
  const replies = database.runBundle([fill, `${name} a ${'x'.repeat(900_000)}`], 'DBSIZE');
  expect(replies).toEqual([{ text: expect.stringMatching(/^EXECABORT .*OOM/) }, 0]);
});

test('a script may overshoot the memory limit that its own transaction has reached', () => {
  const database = new Database();
  database.replica.memoryBytesMax = 2 ** 20;
  const script = "EVAL return(redis.call('incr','n')) 0";
  expect(database.runBundle(['SETRANGE a 1100000 x', script])).toEqual([[1_100_001, 1]]);
});

test('the replies of a session are limited to what its client can receive', () => {
  const database = new Database();
  database.run('SETRANGE', 'long', 5_000_000, 'x');
  database.replica.session = 'a';
  const script = "EVAL return(redis.call('getdel','long')) 0";
  expect(database.runBundle(script, 'GETDEL long', ['DEL a', script])).toEqual([
    { text: expect.stringContaining('had no effect: its reply') },
    { text: expect.stringContaining('too much work') },
    { text: expect.stringMatching(/^EXECABORT/) },
  ]);
  expect(database.run('STRLEN', 'long')).toBe(5_000_001);
});

test('a transaction cannot contain the commands that only servers propose', () => {
  const setFlags = encodeServerBundle(eventFlagsCommand, [5]).subarray(1);
  const header = Buffer.of(
    2,
    3 + setFlags.length,
    execCommandId,
    /* watched */ 0,
    /* commands */ 1,
  );
  const { machine, replica } = new Database();
  expect(String(replica.executeNow(Buffer.concat([header, setFlags])))).toContain('not allowed');
  expect(machine.keyspace.pubsub.eventFlags).toBe(0);
});

test('the replica is warned of logged scripts and costly commands, and of nothing else', () => {
  const database = new Database();
  const isWarnedOf = (...words: (string | number)[]): boolean => {
    database.replica.slowExecutionWarnings = 0;
    database.run(...words);
    return database.replica.slowExecutionWarnings > 0;
  };
  expect(isWarnedOf('SADD', 's', 1)).toBe(false);
  expect(isWarnedOf('SRANDMEMBER', 's', -60_000)).toBe(true);
  expect(isWarnedOf('EVAL', 'return 1', 0)).toBe(true);
  database.replica.slowExecutionWarnings = 0;
  database.machine.query(bundleOf('EVAL_RO return(1) 0'));
  expect(database.replica.slowExecutionWarnings).toBe(0);
});

test('a script that has no steps left is refused before it reaches the engine', () => {
  const run = vi.spyOn(LuaEngine.prototype, 'run');
  onTestFinished(() => run.mockRestore());
  const database = new Database();
  database.run('PING');
  Object.assign(database.machine.keyspace.scripts.meter.levels, { burst: 1e7, reserve: 1e7 });
  const overloaded = { text: expect.stringContaining('RSL_OVERLOADED') };
  expect(database.runBundle('EVAL return 0', 'SCRIPT LOAD return')).toEqual([
    overloaded,
    overloaded,
  ]);
  expect(run).not.toHaveBeenCalled();
});
