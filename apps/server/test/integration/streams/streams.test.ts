/** What the comparison with Redis cannot check about streams: time, snapshots and limits. */
import { streamCreators } from '@rsl/fixtures/server/command-samples.ts';
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { respError, textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { afterEach, expect, test } from 'vitest';
import { outOfMemory } from '../../../src/state/error-messages.ts';
import { ReplicatedRandom } from '../../../src/state/random.ts';
import { workLimits } from '../../../src/state/work.ts';
import { decodePayload, encodePayload } from '../../../src/state-commands/keys/dump.ts';

const realLimits = { ...workLimits };
afterEach(() => void Object.assign(workLimits, realLimits));

const repeat = (count: number, line: string): string[] => Array.from({ length: count }, () => line);
const describeAll = (database: Database, key = 's'): string =>
  Buffer.from(database.replica.executeNow(bundleOf(`XINFO STREAM ${key} FULL COUNT 0`))).toString();

/** Returns a database whose stream `s` has `count` entries, and a group `g` that has read none. */
function createDatabase(count: number): Database {
  const database = new Database();
  database.runBundle('XGROUP CREATE s g 0 MKSTREAM', ...repeat(count, 'XADD s 1-* a b'));
  return database;
}

test('IDs and idle times follow replicated time, and survive a reset of that time', () => {
  const database = createDatabase(0);
  const { machine, replica } = database;
  const startMs = replica.timeMs;
  const read = 'XREADGROUP GROUP g c COUNT 1 STREAMS s >';
  const added = database.runBundle('XADD s * a b', 'XADD s * a b', read).slice(0, 2);
  expect(added).toEqual([`${startMs}-0`, `${startMs}-1`]);
  database.advanceTime(700);
  expect(database.run('XCLAIM', 's', 'g', 'd', 701, `${startMs}-0`)).toEqual([]);
  replica.timeMs -= 5_000;
  machine.keyspace.resetTime(startMs + 700, replica.timeMs);
  database.advanceTime(1);
  expect(database.runBundle('XADD s * a b', 'XADD t * a b', 'XPENDING s g - + 1')).toEqual([
    `${startMs}-2`,
    `${replica.timeMs}-0`,
    [[`${startMs}-0`, 'c', 701, 1]],
  ]);
});

test('only the replies that have idle times need the current time', () => {
  const { machine } = createDatabase(1);
  const query = (line: string): string => Buffer.from(machine.query(bundleOf(line))).toString();
  for (const line of ['XPENDING s g - + 1', 'XINFO CONSUMERS s g'])
    expect(query(line)).toContain('needs the current time');
  for (const line of ['XPENDING s g', 'XINFO GROUPS s', 'XINFO STREAM s FULL'])
    expect(query(line)).toMatch(/^\*/);
});

test('a snapshot, a copy and a dump keep the groups, and where trimming stops', async () => {
  const database = createDatabase(3_050);
  database.runBundle(
    'XREADGROUP GROUP g c COUNT 3000 STREAMS s >',
    'XAUTOCLAIM s g d 0 1-500',
    'XDEL s 1-7 1-150 1-3049',
    'XTRIM s MAXLEN 3030',
    'XGROUP CREATE s h 18446744073709551615-7 ENTRIESREAD 9223372036854775807',
    'COPY s copy',
  );
  database.run('RESTORE', 'restored', 0, textOf(database.run('DUMP', 's')));
  const loaded = await database.copy();
  const expected = describeAll(database);
  const keys = [
    [loaded, 's'],
    [database, 's'],
    [database, 'copy'],
    [database, 'restored'],
  ] as const;
  for (const [holder, key] of keys) {
    expect(describeAll(holder, key)).toEqual(expected);
    holder.runBundle(...repeat(51, `XADD ${key} 2-* a b`));
    const trims = [2_999, 2_900, 2].map((length) => `XTRIM ${key} MAXLEN ~ ${length}`);
    expect(holder.runBundle(...trims)).toEqual([82, 99, 2_800]);
  }
});

test('a save returns a large stream in pieces, as it was when the save began', () => {
  const database = createDatabase(4_000);
  database.runBundle('XREADGROUP GROUP g c STREAMS s >');
  const expected = [...database.machine.save(1)];
  const save = database.machine.save(1);
  database.runBundle('XADD s * a b', 'XDEL s 1-9', 'XACK s g 1-5', 'XTRIM s MAXLEN 7');
  expect(Buffer.concat([...save]).equals(Buffer.concat(expected))).toBe(true);
  expect(expected.length).toBeGreaterThan(2);
});

test('RESTORE refuses a forged stream, unless the stream is consistent', () => {
  const database = new Database();
  for (const words of streamCreators(['a', 'b', 'c', 'd'])) database.run(...words);
  database.runBundle('XREADGROUP GROUP g d COUNT 1 STREAMS stream >', 'XDEL stream 1 6');
  const { strings } = decodePayload(Buffer.from(textOf(database.run('DUMP', 'stream')), 'latin1'));
  const random = new ReplicatedRandom();
  const outcomes = new Set<string>();
  for (let i = 0; i < 1_000; i++) {
    const index = random.below(strings.length);
    const record = strings[index] as string;
    const at = random.below(record.length);
    const char = '\x00\x01\x02\x03\x04\xff0129-cd'[random.below(13)];
    const forged = [
      strings.with(index, record.slice(0, at) + char + record.slice(at + 1)),
      strings.with(index, record.slice(0, at)),
      strings.with(index, strings[random.below(strings.length)] as string),
      strings.toSpliced(index, 1),
    ][i % 4] as string[];
    const reply = database.run('RESTORE', 's', 0, encodePayload('stream', forged), 'REPLACE');
    outcomes.add(JSON.stringify(reply));
    if (reply !== 'OK') continue;
    const replies = database.runBundle(
      'XREADGROUP GROUP g c STREAMS s s 0 >',
      'XAUTOCLAIM s g d 0 0',
      'XADD s MINID ~ 3 * a b',
      'XINFO STREAM s FULL',
    );
    expect(JSON.stringify(replies)).not.toMatch(/EXCEPTION|malformed/);
    expect(database.run('RESTORE', 't', 0, textOf(database.run('DUMP', 's')), 'REPLACE')).toBe(
      'OK',
    );
  }
  expect(outcomes).toEqual(new Set(['"OK"', '{"text":"ERR Bad data format"}']));
});

test('while memory is full, consumers can empty a stream, up to the hard limit', () => {
  const database = createDatabase(4_000);
  const { usedBytes } = database.machine.keyspace;
  database.replica.memoryBytesMax = usedBytes - 1;
  const oom = respError(outOfMemory);
  const refused = ['XADD s * a b', 'XGROUP CREATE s h 0', 'XGROUP CREATECONSUMER s g c'];
  expect(database.runBundle(...refused)).toEqual([oom, oom, oom]);
  // Each pending entry takes 320 bytes, and the hard limit is 1 MiB higher.
  const read = 'XREADGROUP GROUP g c COUNT 2000 STREAMS s >';
  const script = "EVAL return(redis.call('xreadgroup',unpack(ARGV))) 0 GROUP g c STREAMS s >";
  expect(database.runBundle(read, read, script)).toEqual([expect.any(Array), oom, oom]);
  const shrinking = ['XACK s g 1-0', 'XDEL s 1-0', 'XGROUP DELCONSUMER s g c', 'XTRIM s MAXLEN 1'];
  expect(database.runBundle(...shrinking, 'XADD s 2 a b')).toEqual([1, 1, 1_999, 3_998, '2-0']);
});

test('a command that would do too much work has no effect, but trimming is always cheap', () => {
  const database = createDatabase(4_000);
  database.runBundle('XREADGROUP GROUP g c COUNT 3000 STREAMS s >');
  const before = describeAll(database);
  Object.assign(workLimits, { stepsMax: 5_000, readStepsMax: 5_000 });
  const ids = Array.from({ length: 1_000 }, (_, i) => `1-${i}`).join(' ');
  for (const line of [
    'XRANGE s - +',
    'XREVRANGE s + -',
    'XREAD STREAMS s 0',
    `XREAD COUNT 9 STREAMS ${repeat(500, 's').join(' ')} ${repeat(500, '0').join(' ')}`,
    'XREADGROUP GROUP g c STREAMS s >',
    'XREADGROUP GROUP g c STREAMS s 0',
    // Each read of the history includes the entries that the first read has delivered.
    'XREADGROUP GROUP g d COUNT 100 STREAMS s s s s > 0 0 0',
    'XPENDING s g IDLE 999999 - + 1',
    'XAUTOCLAIM s g d 999999 0 COUNT 999',
    `XCLAIM s g d 0 ${ids}`,
    `XACK s g ${ids}`,
    `XDEL s ${ids}`,
    'XGROUP DELCONSUMER s g c',
    'XINFO STREAM s FULL COUNT 0',
    'DUMP s',
  ]) {
    database.advanceTime(1_000);
    const tooMuch = respError(expect.stringContaining('too much work'));
    expect(database.runBundle(line), line.slice(0, 50)).toEqual([tooMuch]);
  }
  expect(database.runBundle('COPY s t', 'XTRIM t MAXLEN 1', 'XGROUP DESTROY t g')).toEqual([
    1, 3_999, 1,
  ]);
  Object.assign(workLimits, realLimits);
  expect(describeAll(database)).toEqual(before);
});

test('an undo log counts the entries that XADD trims, but not each change to a group', () => {
  const database = createDatabase(500);
  const { undoLog } = database.machine.keyspace;
  database.runBundle(repeat(500, 'XREADGROUP GROUP g c COUNT 1 STREAMS s >'));
  expect(undoLog.retainedBytes).toBeLessThan(1_000);
  const replace = `XADD s MAXLEN 1 * a ${'x'.repeat(100_000)}`;
  database.runBundle(replace, [replace]);
  expect(undoLog.retainedBytes).toBeGreaterThan(100_000);
});

test('a script cannot block on a stream', () => {
  const script = "EVAL return(redis.pcall('xread','BLOCK',0,'STREAMS','s','$')) 0";
  expect(new Database().runBundle(script)).toEqual([
    respError('ERR xread command is not allowed with BLOCK option from scripts'),
  ]);
});
