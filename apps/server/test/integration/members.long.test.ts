/** Membership changes through the command line, with real processes. */
import { cpSync, lstatSync, renameSync, rmSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

vi.setConfig({ testTimeout: 120_000 });

let group: ServerGroup;

/** Copies a data directory, except for the lock socket of a running server. */
const copyData = (from: string, to: string): void =>
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });

afterEach(async () => {
  await group.destroy();
});

test('creates the group once, then replaces a member with a server that joined', async () => {
  group = await ServerGroup.create([1, 2, 3, 4]);
  await group.createGroup(1, 2, 3);
  const repeated = await group.runCli(2, 'create-group');
  expect(JSON.parse(repeated.output)).toEqual({
    outcome: 'already-exists',
    members: [1, 2, 3],
  });

  const client = await group.connect(1);
  expect(await client.call('SET', 'a', 'kept')).toBe('OK');
  await group.join(4, 2);
  await group.server(2).waitForEvent('peer-refused');
  const replaced = await group.runCli(3, 'members', 'replace', '1', group.formatMembers(4));
  expect(JSON.parse(replaced.output)).toMatchObject({
    configuration: 2,
    members: [2, 3, 4],
    waitingFor: [],
  });

  // The client is idle, so the connection can only be closed by the removed server.
  await client.waitForClose();
  expect(await group.server(1).exitCode).toBe(0);
  expect(await group.server(1).waitForStderr()).toMatch(
    /^rsl-server: RSL_RETIRED: [^\n]+ 2, 3, 4\. /,
  );

  // The stored membership applies even if --members is outdated or missing.
  await group.stop(2);
  group.start(2, '--members', group.formatMembers(1, 2, 3));
  await group.server(2).waitForEvent('following');
  await group.stop(4);
  group.start(4);
  const newMember = await group.connect(4);
  expect(await newMember.call('SET', 'a', 'changed')).toBe('OK');
  const listed = await group.runCli(4, 'members', 'list');
  expect(listed.output).toMatch(/^configuration 2, from slot \d+\nid {2}role /);
  expect(listed.output.match(/^\d+ +voter/gm)).toEqual(['2   voter', '3   voter', '4   voter']);
  newMember.close();
  expect(group.server(2).lines.filter(({ level }) => Number(level) >= 50)).toEqual([]);
});

test('reports an illegal, unfinished or malformed change with its own exit code', async () => {
  group = await ServerGroup.create([1, 2]);
  await group.createGroup(1);
  const illegal = await group.runCli(1, 'members', 'promote', '2');
  expect(illegal.exitCode).toBe(1);
  expect(illegal.stderr).toMatch(
    /^rsl-server: RSL_ILLEGAL_CHANGE: 2 is not a member \(rule known-member\)/,
  );
  // Server 2 is not running, so the command reports that it is waiting, and then times out.
  const timedOut = await group.runCli(
    1,
    'members',
    'add',
    group.formatMembers(2),
    '--timeout',
    '2',
  );
  expect(timedOut.exitCode).toBe(3);
  expect(timedOut.stderr).toMatch(
    /^waiting for member 2 \(no contact yet\)\nrsl-server: RSL_CHANGE_UNFINISHED: /,
  );
  const malformed = await group.runCli(1, 'members', 'add', 'two');
  expect(malformed.exitCode).toBe(2);
});

test("a replica does not vote with another member's data or a stale copy of its own", async () => {
  group = await ServerGroup.create([1, 2, 3]);
  await group.createGroup(1, 2, 3);
  await group.stop(3);
  const staleCopy = `${group.folder}/old`;
  copyData(group.dataDirectory(3), staleCopy);
  group.start(3);
  const client = await group.connect(1);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  await group.server(3).waitForEvent('following');
  await group.stop(3);

  rmSync(group.dataDirectory(3), { recursive: true });
  copyData(group.dataDirectory(1), group.dataDirectory(3));
  expect(await group.start(3).exitCode).toBe(1);
  expect(await group.server(3).waitForStderr()).toContain('RSL_WRONG_STORE');

  rmSync(group.dataDirectory(3), { recursive: true });
  copyData(staleCopy, group.dataDirectory(3));
  expect(await group.start(3).exitCode).toBe(1);
  expect(await group.server(3).waitForStderr()).toMatch(/RSL_WRONG_STORE.* is a copy/);

  // The error advises an empty directory.
  rmSync(group.dataDirectory(3), { recursive: true });
  const restarted = group.start(3, '--members', group.formatMembers(1, 2, 3));
  const hasAlarm = () => restarted.lines.some(({ alarm }) => alarm === 'needs-renewal');
  await restarted.waitForEvent('ready');
  await expect.poll(hasAlarm).toBe(true);
  const reader = await group.connect(3);
  expect(await reader.call('GET', 'a')).toBe('1');
  // The empty replica does not vote, so stopping replica 2 leaves the group without a quorum.
  await group.stop(2);
  client.send('set a 2\r\n');
  expect(JSON.stringify(await client.reply())).toMatch(/RSL_(NOT_LEADER|OUTCOME_UNKNOWN)/);

  // Once replica 3 is renewed, replicas 1 and 3 are a quorum.
  group.start(2);
  const renewed = await group.runCli(1, 'members', 'renew', '3');
  expect(renewed).toMatchObject({ exitCode: 0 });
  await group.stop(2);
  expect(await reader.call('SET', 'a', '3')).toBe('OK');
  client.close();
  reader.close();
});

test('replicas retain their votes after a move to another disk with --moved', async () => {
  // Copied files may be stale, so without --moved all three members would refuse to start.
  group = await ServerGroup.create([1, 2, 3]);
  await group.createGroup(1, 2, 3);
  const before = await group.connect(1);
  expect(await before.call('SET', 'a', 'kept')).toBe('OK');
  before.close();
  for (const id of [1, 2, 3]) {
    await group.stop(id);
    renameSync(group.dataDirectory(id), `${group.folder}/old-${id}`);
    copyData(`${group.folder}/old-${id}`, group.dataDirectory(id));
  }
  for (const id of [1, 2, 3]) group.start(id, '--moved');
  const after = await group.connect(1);
  expect(await after.call('GET', 'a')).toBe('kept');
  after.close();
  // Later starts do not need --moved.
  for (const id of [1, 2, 3]) await group.stop(id);
  for (const id of [1, 2, 3]) group.start(id);
  const later = await group.connect(2);
  expect(await later.call('SET', 'a', 'changed')).toBe('OK');
  later.close();
});

test('with --renew-lost-stores, a member that lost its disk becomes a voter again', async () => {
  group = await ServerGroup.create([1, 2, 3], '--renew-lost-stores');
  await group.createGroup(1, 2, 3);
  await group.stop(3);
  rmSync(group.dataDirectory(3), { recursive: true });
  group.start(3, '--members', group.formatMembers(1, 2, 3));
  const client = await group.connect(1);
  while ((await group.server(1).call('members.list'))?.number !== 2) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  await group.stop(2);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  client.close();
});
