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
  await group.destroy();
});

test('a group is formed once, grows by who joins, and lets go of who is removed', async () => {
  group = await ServerGroup.create([1, 2, 3, 4]);
  await group.bootstrap(1, 2, 3);
  const again = await group.runCli(2, 'init', '--members', group.formatMembers(1, 2, 3));
  expect(JSON.parse(again.output)).toEqual({ outcome: 'already-bootstrapped', members: [1, 2, 3] });
  const others = await group.runCli(2, 'init', '--members', group.formatMembers(1, 2));
  expect(others.exitCode).toBe(1);
  expect(others.stderr).toMatch(
    /^rsl-server: RSL_ALREADY_BOOTSTRAPPED: the group has members 1, 2, 3, /,
  );

  const client = await group.connect(1);
  expect(await client.call('SET', 'a', 'kept')).toBe('OK');
  await group.join(4, 2);
  await group.server(4).waitForEvent('non-voter');
  const replaced = await group.runCli(3, 'members', 'replace', '1', group.formatMembers(4));
  expect(JSON.parse(replaced.output)).toMatchObject({
    number: 2,
    members: [2, 3, 4],
    waitingFor: [],
  });

  // Nothing is sent any more, so what closes the connection is the server that goes.
  await client.waitForClose();
  expect(await group.server(1).exitCode).toBe(0);
  expect(await group.server(1).waitForStderr()).toMatch(
    /^rsl-server: RSL_RETIRED: [^\n]+ 2, 3, 4\. /,
  );

  // What the store knows is right, whatever the command line says, or does not say.
  await group.stop(2);
  group.start(2, '--members', group.formatMembers(1, 2, 3), '--bootstrap');
  await group.server(2).waitForEvent('following');
  await group.stop(4);
  group.start(4);
  const newest = await group.connect(4);
  expect(await newest.call('SET', 'a', 'changed')).toBe('OK');
  const listed = await group.runCli(4, 'members', 'list');
  expect(listed.output).toMatch(/^configuration 2, from slot \d+ on\nid {2}role /);
  expect(listed.output.match(/^\d+ +voter/gm)).toEqual(['2   voter', '3   voter', '4   voter']);
  const info = await newest.call('INFO', 'members');
  expect(info).toEqual(expect.stringContaining('rsl_members_configuration:2\r\n'));
  newest.close();
  expect(group.server(2).lines.filter(({ level }) => Number(level) >= 50)).toEqual([]);
});

test('a change that cannot be is refused, with the rule that says so', async () => {
  group = await ServerGroup.create([1, 2]);
  await group.bootstrap(1);
  const refused = await group.runCli(1, 'members', 'remove', '2');
  expect(refused.exitCode).toBe(1);
  expect(refused.stderr).toMatch(
    /^rsl-server: RSL_ILLEGAL_CHANGE: 2 is no member \(rule known-member\)/,
  );
  // Nobody is there who could be added: it says whom it waits for, and gives up.
  const late = await group.runCli(1, 'members', 'add', group.formatMembers(2), '--timeout', '2');
  expect(late.exitCode).toBe(3);
  expect(late.stderr).toMatch(
    /^waits for 2: not heard of yet\nrsl-server: RSL_CHANGE_UNFINISHED: /,
  );
  const wrong = await group.runCli(1, 'members', 'add', 'two');
  expect(wrong.exitCode).toBe(2);
});

test('a directory of another member, or an old copy of its own, gives no vote', async () => {
  group = await ServerGroup.create([1, 2, 3]);
  await group.bootstrap(1, 2, 3);
  await group.stop(3);
  const old = `${group.folder}/old`;
  copy(group.dataDirectory(3), old);
  group.start(3);
  const client = await group.connect(1);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  await group.server(3).waitForEvent('following');
  await group.stop(3);

  rmSync(group.dataDirectory(3), { recursive: true });
  copy(group.dataDirectory(1), group.dataDirectory(3));
  expect(await group.start(3).exitCode).toBe(1);
  expect(await group.server(3).waitForStderr()).toContain('RSL_WRONG_STORE');

  rmSync(group.dataDirectory(3), { recursive: true });
  copy(old, group.dataDirectory(3));
  await group.start(3).waitForEvent('non-voter');
  const reader = await group.connect(3);
  expect(await reader.call('GET', 'a')).toBe('1');
  // Two of three votes are there; without the second there is one, whatever the copy says.
  await group.stop(2);
  client.send('set a 2\r\n');
  expect(JSON.stringify(await client.reply())).toMatch(/RSL_(NOT_LEADER|OUTCOME_UNKNOWN)/);

  // Once it has a vote of its own again, two are enough.
  group.start(2);
  const renewed = await group.runCli(1, 'members', 'renew', '3');
  expect(renewed).toMatchObject({ exitCode: 0 });
  await group.stop(2);
  expect(await reader.call('SET', 'a', '3')).toBe('OK');
  client.close();
  reader.close();
});

test('data that was moved to another disk goes on, once the operator says so', async () => {
  // Files that were copied look like an older copy; of all members at once, like a lost majority.
  group = await ServerGroup.create([1, 2, 3]);
  await group.bootstrap(1, 2, 3);
  const before = await group.connect(1);
  expect(await before.call('SET', 'a', 'kept')).toBe('OK');
  before.close();
  for (const id of [1, 2, 3]) {
    await group.stop(id);
    renameSync(group.dataDirectory(id), `${group.folder}/old-${id}`);
    copy(`${group.folder}/old-${id}`, group.dataDirectory(id));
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
  group = await ServerGroup.create([1, 2, 3], '--renew-lost-stores');
  await group.bootstrap(1, 2, 3);
  await group.stop(3);
  rmSync(group.dataDirectory(3), { recursive: true });
  group.start(3, '--members', group.formatMembers(1, 2, 3));
  const client = await group.connect(1);
  while (!JSON.stringify(await client.call('RSL.MEMBERS', 'LIST')).includes('number\\":2')) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  await group.stop(2);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  client.close();
});
