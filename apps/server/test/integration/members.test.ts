import { cpSync, lstatSync, renameSync, rmSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

// An operator's day, with real processes and the command line.

vi.setConfig({ testTimeout: 120_000 });

let group: ServerGroup;

/** Of a server that may run: all but the lock that it holds. */
const copy = (from: string, to: string): void =>
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });

afterEach(async () => {
  await group.remove();
});

test('a group is formed once, grows by who joins, and lets go of who is removed', async () => {
  group = await ServerGroup.of([1, 2, 3, 4]);
  await group.formed(1, 2, 3);
  const again = await group.ask(2, 'init', '--members', group.list(1, 2, 3));
  expect(JSON.parse(again.output)).toEqual({ outcome: 'already', members: [1, 2, 3] });
  const others = await group.ask(2, 'init', '--members', group.list(1, 2));
  expect(others.exitCode).toBe(1);
  expect(others.said).toMatch(/^rsl-server: RSL_ALREADY_FORMED: the group has members 1, 2, 3, /);

  const client = await group.connect(1);
  expect(await client.call('SET', 'a', 'kept')).toBe('OK');
  await group.join(4, 2);
  await group.at(4).event('newcomer');
  const replaced = await group.ask(3, 'members', 'replace', '1', group.list(4));
  expect(JSON.parse(replaced.output)).toMatchObject({ number: 2, members: [2, 3, 4], awaits: [] });

  // Nothing is sent any more, so what closes the connection is the server that goes.
  await client.closed();
  expect(await group.at(1).exitCode).toBe(0);
  expect(await group.at(1).lastWords()).toMatch(/^rsl-server: RSL_RETIRED: [^\n]+ 2, 3, 4\. /);

  // What the store knows is right, whatever the command line says, or does not say.
  await group.stop(2);
  group.start(2, '--members', group.list(1, 2, 3), '--bootstrap');
  await group.at(2).event('following');
  await group.stop(4);
  group.start(4);
  const newest = await group.connect(4);
  expect(await newest.call('SET', 'a', 'changed')).toBe('OK');
  const listed = await group.ask(4, 'members', 'list');
  expect(listed.output).toMatch(/^configuration 2, from slot \d+ on\nid {2}role /);
  expect(listed.output.match(/^\d+ +voter/gm)).toEqual(['2   voter', '3   voter', '4   voter']);
  const info = await newest.call('INFO', 'members');
  expect(info).toEqual(expect.stringContaining('rsl_members_number:2\r\n'));
  newest.close();
  expect(group.at(2).lines.filter(({ level }) => Number(level) >= 50)).toEqual([]);
});

test('a change that cannot be is refused, with the rule that says so', async () => {
  group = await ServerGroup.of([1, 2]);
  await group.formed(1);
  const refused = await group.ask(1, 'members', 'remove', '2');
  expect(refused.exitCode).toBe(1);
  expect(refused.said).toMatch(
    /^rsl-server: RSL_ILLEGAL_CHANGE: 2 is no member \(rule known-member\)/,
  );
  // Nobody is there who could be added: it says whom it waits for, and gives up.
  const late = await group.ask(1, 'members', 'add', group.list(2), '--timeout', '2');
  expect(late.exitCode).toBe(3);
  expect(late.said).toMatch(/^waits for 2: not heard of yet\nrsl-server: RSL_CHANGE_UNFINISHED: /);
  const wrong = await group.ask(1, 'members', 'add', 'two');
  expect(wrong.exitCode).toBe(2);
});

test('a directory of another member, or an old copy of its own, gives no vote', async () => {
  group = await ServerGroup.of([1, 2, 3]);
  await group.formed(1, 2, 3);
  await group.stop(3);
  const old = `${group.folder}/old`;
  copy(group.data(3), old);
  group.start(3);
  const client = await group.connect(1);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  await group.at(3).event('following');
  await group.stop(3);

  rmSync(group.data(3), { recursive: true });
  copy(group.data(1), group.data(3));
  expect(await group.start(3).exitCode).toBe(1);
  expect(await group.at(3).lastWords()).toContain('RSL_WRONG_STORE');

  rmSync(group.data(3), { recursive: true });
  copy(old, group.data(3));
  await group.start(3).event('newcomer');
  const reader = await group.connect(3);
  expect(await reader.call('GET', 'a')).toBe('1');
  // Two of three votes are there; without the second there is one, whatever the copy says.
  await group.stop(2);
  client.send('set a 2\r\n');
  expect(JSON.stringify(await client.reply())).toMatch(/RSL_(NOT_LEADER|OUTCOME_UNKNOWN)/);

  // Once it has a vote of its own again, two are enough.
  group.start(2);
  const renewed = await group.ask(1, 'members', 'renew', '3');
  expect(renewed).toMatchObject({ exitCode: 0 });
  await group.stop(2);
  expect(await reader.call('SET', 'a', '3')).toBe('OK');
  client.close();
  reader.close();
});

test('data that was moved to another disk goes on, once the operator says so', async () => {
  // Files that were copied look like an older copy; of all members at once, like a lost majority.
  group = await ServerGroup.of([1, 2, 3]);
  await group.formed(1, 2, 3);
  const before = await group.connect(1);
  expect(await before.call('SET', 'a', 'kept')).toBe('OK');
  before.close();
  for (const id of [1, 2, 3]) {
    await group.stop(id);
    renameSync(group.data(id), `${group.folder}/old-${id}`);
    copy(`${group.folder}/old-${id}`, group.data(id));
  }
  for (const id of [1, 2, 3]) group.start(id, '--moved');
  const after = await group.connect(1);
  expect(await after.call('GET', 'a')).toBe('kept');
  after.close();
  // From now on they are what they were.
  for (const id of [1, 2, 3]) await group.stop(id);
  for (const id of [1, 2, 3]) group.start(id);
  const later = await group.connect(2);
  expect(await later.call('SET', 'a', 'changed')).toBe('OK');
  later.close();
});

test('a member that has lost its disk votes again by itself, if that is wanted', async () => {
  group = await ServerGroup.of([1, 2, 3], '--renew-lost-stores');
  await group.formed(1, 2, 3);
  await group.stop(3);
  rmSync(group.data(3), { recursive: true });
  group.start(3, '--members', group.list(1, 2, 3));
  const client = await group.connect(1);
  while (!JSON.stringify(await client.call('RSL.MEMBERS', 'LIST')).includes('number\\":2')) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  await group.stop(2);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  client.close();
});
