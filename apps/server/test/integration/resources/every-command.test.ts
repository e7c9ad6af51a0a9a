/** Checks the accounting of memory and work for every state command, including future ones. */
import {
  items,
  long,
  samples,
  streamCreators,
  types,
} from '@rsl/fixtures/server/command-samples.ts';
import {
  bundleOf,
  Database,
  parseStateCommand,
  stateCommandNamed,
} from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, test } from 'vitest';
import {
  estimateCommand,
  needsWorkEstimate,
  isFarFromMemoryLimit,
} from '../../../src/bundle/estimate.ts';
import { outOfMemory } from '../../../src/state/error-messages.ts';
import { MemoryLimits } from '../../../src/state/memory-limits.ts';
import { Work } from '../../../src/state/work.ts';
import { stateCommands } from '../../../src/state-commands/state-commands.ts';

/** To save time, creates a large hash, set, sorted set or stream only if `line` names it. */
function createDatabase(line = ''): Database {
  const database = new Database();
  const itemsFor = (key: string): string[] => (line.includes(` ${key}`) ? items : []);
  database.run('MSET', 'string', long, 'number', 9);
  database.run('RPUSH', 'list', long, ...items, long);
  database.run('HSET', 'hash', 'long', long, ...itemsFor('hash').flatMap((item) => [item, item]));
  database.run('HSET', 'small-hash', 'long', long);
  database.run('SADD', 'set', long, ...itemsFor('set'));
  database.run('SADD', 'small-set', long);
  database.run('ZADD', 'zset', 0, long, ...itemsFor('zset').flatMap((item, i) => [i / 7, item]));
  for (const words of streamCreators(itemsFor('stream'))) database.run(...words);
  database.run('EXPIRE', 'list', 99);
  return database;
}

function linesOf(name: string): string[] {
  const forms = (samples[name] ?? '').split(' | ');
  const lines = forms.flatMap((form) => types.map((key) => `${name} ${form.replace('$', key)}`));
  return [...new Set(lines.map((line) => line.trim()))];
}

test('every state command has samples', () => {
  expect(Object.keys(samples).sort()).toEqual(stateCommands.map(({ name }) => name).sort());
});

test('every command stays within its estimate, and counts memory as a load does', async () => {
  for (const line of stateCommands.flatMap(({ name }) => linesOf(name))) {
    const [title, words] = [line.slice(0, 40), line.split(' ')];
    const database = createDatabase(line);
    const { keyspace } = database.machine;
    const work = new Work().reset(Infinity);
    const [command, [, args]] = [stateCommandNamed(words[0] ?? ''), parseStateCommand(words)];
    estimateCommand(command, keyspace, args, work);
    const usedBefore = keyspace.usedBytes;
    // The shortcuts allow only what the estimate allows.
    expect(needsWorkEstimate(command, args) || work.steps === 0, title).toBe(true);
    keyspace.memoryLimits = new MemoryLimits(usedBefore + work.growthBytes - 1);
    expect(!needsWorkEstimate(command, args) && isFarFromMemoryLimit(keyspace, args), title).toBe(
      false,
    );
    // An open save makes the command copy the entry.
    keyspace.openView();
    const reply = database.replica.executeNow(bundleOf(line));
    const growthBytesMax = work.growthBytes + work.drainingGrowthBytes;
    expect(keyspace.usedBytes - usedBefore, title).toBeLessThanOrEqual(growthBytesMax);
    expect(reply.length, title).toBeLessThanOrEqual(work.replyBytes + 100);
    const replyItems = Number(/^\*(\d+)/.exec(String(reply))?.[1] ?? 0);
    expect(replyItems, title).toBeLessThanOrEqual(work.itemSteps + words.length);
    expect((await database.copy()).machine.keyspace.usedBytes, title).toBe(keyspace.usedBytes);
    database.run('DEL', ...types, 'a', 'b');
    expect(keyspace.usedBytes, title).toBe(0);
  }
});

test('when memory is full, exactly the commands with the flag denyoom fail', () => {
  for (const { flags, name } of stateCommands) {
    const database = createDatabase();
    database.replica.memoryBytesMax = 1;
    const [reply] = database.runBundle(linesOf(name)[0] ?? '');
    if (flags.includes('denyoom')) expect(reply, name).toEqual(respError(outOfMemory));
    else expect(reply, name).not.toEqual(respError(outOfMemory));
  }
});
