/** Hosts with real files and TCP: their nodes, clients, options and directories. */
import fs from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { createAuthority, issueClientCertificate, issueMemberCertificate } from '@rsl/certificates';
import type { StateMachine } from '@rsl/core';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { TestHosts } from '@rsl/fixtures/node/test-hosts.ts';
import { expect, test, vi } from 'vitest';
import type { HostedNodeOptions } from '../../src/host/api.ts';
import { defineMachine, hashPassword, startHost, startNode } from '../../src/index.ts';

const eventually = { timeout: patiently.timeoutMs };

test('groups keep separate data across a restart, and a client reaches each', async () => {
  const hosts = await TestHosts.start(3);
  const groups = ['../log', 'Orders', 'orders', 'é'.repeat(64)];
  await Promise.all(groups.map((group, i) => hosts.createGroup(group, BigInt(i))));
  await hosts.node(1, 'orders').snapshots.saveNow();
  await Promise.all(hosts.ids.map((id) => hosts.host(id).close({ transfer: false })));

  for (const id of hosts.ids) {
    const host = await hosts.startHost(id);
    expect(host.listGroups()).toEqual(groups);
    expect(host.listNodes().size).toBe(0);
    await Promise.all(host.listGroups().map((group) => hosts.startNode(id, group)));
  }
  const balances = groups.map((group) =>
    hosts.connect(group).commands.deposit({ id: 'alice', amount: 10n }, patiently),
  );
  expect(await Promise.all(balances)).toEqual([10n, 11n, 12n, 13n]);
  expect(fs.readdirSync(hosts.places.dataDir(1))).toEqual(['groups', 'log']);
  expect(hosts.places.warnings.filter((text) => text.includes('no-such-group'))).toEqual([]);
  const counters = () => hosts.node(1, 'orders').status().counters;
  await vi.waitFor(() => expect(counters()['quiescences']).toBeGreaterThan(0), eventually);
});

test('a client moves on from a host that does not run its group', async () => {
  const hosts = await TestHosts.start(2);
  const node = await hosts.createGroup('bank', 5n, [2]);
  const client = hosts.connect('bank');
  expect(await client.queries.balance('alice', patiently)).toBe(5n);
  await expect(hosts.connect('other').status(patiently)).rejects.toMatchObject({
    code: 'RSL_CLIENT_REFUSED',
    message: expect.stringContaining('a host that has no group "other"'),
  });

  // A stopped group may start again, so its clients wait instead of failing.
  await node.close();
  const depositing = client.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  await vi.waitFor(async () => {
    const asking = client.status({ timeoutMs: 100 });
    await expect(asking).rejects.toThrow('group "bank" is not running on this host');
  }, eventually);
  await hosts.startNode(2, 'bank', { members: hosts.places.members(2) });
  expect(await depositing).toBe(6n);
});

test('a certificate is valid only in its group, and a password in all groups', async () => {
  const authority = await createAuthority();
  const password = 'correct horse';
  const users = `ann read-write ${await hashPassword(password, { cost: 10 })}\n`;
  const memberTls = (id: number) => issueMemberCertificate(authority, { group: undefined, id });
  const hosts = await TestHosts.start(2, async (id) => ({ tls: await memberTls(id), users }));
  await Promise.all([hosts.createGroup('a', 1n), hosts.createGroup('b', 2n)]);
  const tls = await issueClientCertificate(authority, { group: 'a', name: 'x', role: 'read-only' });
  const auth = { username: 'ann', password };
  const onlyCa = { ca: tls.ca };
  const balanceOf = (...args: Parameters<TestHosts['connect']>) =>
    hosts.connect(...args).queries.balance('alice', patiently);

  expect(await balanceOf('a', { tls })).toBe(1n);
  expect(await balanceOf('b', { tls: onlyCa, auth })).toBe(2n);
  const denied = { code: 'RSL_PERMISSION_DENIED' };
  const opening = hosts.connect('a', { tls }).commands.open('bob', patiently);
  await expect(opening).rejects.toMatchObject(denied);
  for (const group of ['b', 'missing'])
    await expect(balanceOf(group, { tls, auth })).rejects.toMatchObject(denied);
  await expect(balanceOf('a', { tls: await memberTls(1) })).rejects.toMatchObject(denied);
  const authFailed = { code: 'RSL_AUTH_FAILED' };
  await expect(balanceOf('b', { tls: onlyCa })).rejects.toMatchObject(authFailed);

  for (const id of hosts.ids) hosts.host(id).reloadUsers(users.replace('ann', 'bob'));
  await expect(balanceOf('a', { tls: onlyCa, auth })).rejects.toMatchObject(authFailed);
});

test('a node that fails stops alone, even without a listener', async () => {
  const hosts = await TestHosts.start(1);
  const healthy = await hosts.createGroup('healthy', 5n);
  const machine: StateMachine = {
    execute() {
      throw new Error('a bug');
    },
    async *save() {},
    async load() {},
  };
  const host = hosts.host(1);
  const broken = await host.startNode({ group: 'broken', machine });
  await broken.createGroup();
  await expect(broken.replica.propose(Uint8Array.of(1), patiently)).rejects.toThrow();
  const reports = join(host.directoryOf('broken'), 'reports');
  await vi.waitFor(() => expect(fs.readdirSync(reports)).toHaveLength(1), eventually);

  expect([...host.listNodes().keys()]).toEqual(['healthy']);
  expect(await healthy.commands.deposit({ id: 'alice', amount: 1n }, patiently)).toBe(6n);
  expect(await host.deleteGroup('broken')).toBe(true);
  expect(fs.existsSync(host.directoryOf('broken'))).toBe(false);
});

test('a failure of the shared log closes the host with an error', async () => {
  const hosts = await TestHosts.start(1, async () => ({
    // Without syncs, the log writes on this thread, where the mock below applies.
    log: { segmentBytes: 256 * 1024, sync: 'none' },
  }));
  const node = await hosts.createGroup('bank', 5n);
  const failure = new Promise((resolve) => hosts.host(1).once('error', resolve));
  const write = vi.spyOn(fs, 'writeSync').mockImplementation(() => {
    throw Object.assign(new Error('I/O error'), { code: 'EIO' });
  });
  await node.commands.open('bob', patiently).catch(() => {});
  write.mockRestore();
  expect(await failure).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await expect(hosts.startNode(1, 'bank')).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('calls for one group take effect in order', async () => {
  const hosts = await TestHosts.start(1);
  const host = hosts.host(1);
  const [unknown, first, duplicate, deleted, again, second] = await Promise.allSettled([
    host.deleteGroup('bank'),
    hosts.startNode(1, 'bank'),
    hosts.startNode(1, 'bank'),
    host.deleteGroup('bank'),
    host.deleteGroup('bank'),
    hosts.startNode(1, 'bank'),
  ]);
  expect([unknown, deleted, again]).toMatchObject([false, true, false].map((value) => ({ value })));
  expect(duplicate).toMatchObject({ reason: { code: 'RSL_STORAGE_LOCKED' } });
  if (first.status === 'rejected' || second.status === 'rejected') throw new Error('no node');
  expect(first.value.status().state).toBe('stopped');
  expect(second.value.status().store).not.toBe(first.value.status().store);

  void second.value.close({ transfer: false });
  const third = await hosts.startNode(1, 'bank');
  expect(third.status().store).toBe(second.value.status().store);
});

test('closing a host rejects a start in progress, and releases everything', async () => {
  const hosts = await TestHosts.start(1);
  const host = hosts.host(1);
  let closing: Promise<void> | undefined;
  const plain = defineMachine({ state: () => ({}), commands: { noop() {} } });
  const machine = {
    ...plain,
    create() {
      closing = host.close();
      return plain.create();
    },
  };
  const calls = [host.startNode({ group: 'bank', machine }), host.deleteGroup('bank')];
  const closed = { reason: { code: 'RSL_CLOSED' } };
  expect(await Promise.allSettled(calls)).toMatchObject([closed, closed]);
  await closing;
  expect((await hosts.startHost(1)).listGroups()).toEqual(['bank']);
});

test('invalid options are refused, and store nothing', async () => {
  const hosts = await TestHosts.start(1);
  const cases: [option: string, options: object][] = [
    ['group', { group: undefined }],
    ['group', { group: '' }],
    ['group', { group: 'é'.repeat(65) }],
    ['group', { group: '\ud800' }],
    ['machine', { machine: {} }],
    ['dataDir', { dataDir: 'elsewhere' }],
    ['isolation', { isolation: 'thread' }],
    ['snapshots', { snapshots: { store: { open() {} } } }],
    ['snapshots.keep', { snapshots: { keep: 0 } }],
    ['reports', { reports: 'elsewhere' }],
    ['limits.commandBytesMax', { limits: { commandBytesMax: 2 ** 21 } }],
    ['timings.heartbeatMs', { timings: { heartbeatMs: -1, electionTimeoutMsMin: 1, tickMs: 1 } }],
    ['members.1', { members: { 1: '127.0.0.1:1' } }],
  ];
  for (const [option, options] of cases) {
    const starting = hosts.startNode(1, 'bank', options as HostedNodeOptions<typeof bank>);
    await expect(starting).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION', option });
  }
  expect(hosts.host(1).listGroups()).toEqual([]);
});

test("a host and a single node refuse each other's directories", async () => {
  const hosts = await TestHosts.start(1);
  const { places } = hosts;
  await hosts.createGroup('bank', 5n);
  await expect(startHost(hosts.options(1))).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await hosts.host(1).close();
  const wrongStore = (text: string) => ({
    code: 'RSL_WRONG_STORE',
    message: expect.stringContaining(text),
  });
  await expect(startNode(places.options(1, [1]))).rejects.toMatchObject(wrongStore('startHost'));
  const otherId = { ...hosts.options(1), id: 2, members: { 2: places.address(1) } };
  await expect(startHost(otherId)).rejects.toMatchObject(wrongStore('belongs to host 1'));
  await (await hosts.startHost(1)).close();

  const dataDir = places.dataDir(2);
  await (await startNode({ ...places.options(1, [1]), dataDir })).close();
  await expect(hosts.startHost(1, { dataDir })).rejects.toMatchObject(wrongStore('startNode'));
});

test('a backup of one group becomes a new group', async () => {
  const hosts = await TestHosts.start(2);
  const backup = join(hosts.places.folder, 'backups');
  await (await hosts.createGroup('bank', 5n)).backup(backup, patiently);
  await expect(hosts.host(1).restoreBackup({ group: 'bank', backup })).rejects.toThrow('already');
  const failing = hosts.host(1).restoreBackup({ group: 'copy', backup: join(backup, 'missing') });
  await expect(failing).rejects.toMatchObject({ option: 'backup' });
  expect(hosts.host(1).listGroups()).toEqual(['bank']);

  for (const id of hosts.ids) {
    const { location } = await hosts.host(id).restoreBackup({ group: 'copy', backup });
    expect(fs.existsSync(location)).toBe(true);
    expect(hosts.host(id).listGroups()).toEqual(['bank', 'copy']);
    await hosts.startNode(id, 'copy');
  }
  await hosts.node(1, 'copy').createGroup();
  expect(await hosts.connect('copy').queries.balance('alice', patiently)).toBe(5n);
});

test("a backup is refused anywhere in the host's directory", async () => {
  const hosts = await TestHosts.start(1);
  const node = await hosts.createGroup('bank', 5n);
  await hosts.startNode(1, 'other');
  for (const path of ['groups/other/snapshots', 'groups/backups', 'backups']) {
    const backup = node.backup(join(hosts.places.dataDir(1), path), patiently);
    await expect(backup).rejects.toMatchObject({ option: 'directory' });
  }
  expect(hosts.host(1).listGroups()).toEqual(['bank', 'other']);
});

test('closing a host rejects the starts that are waiting, which leave no directory', async () => {
  const hosts = await TestHosts.start(1);
  const groups = Array.from({ length: 30 }, (_, i) => `group-${10 + i}`);
  const early = await hosts.startNode(1, 'early');
  // Vitest fails the run if any other rejection is unhandled.
  const starts = Promise.allSettled(groups.map((group) => hosts.startNode(1, group)));
  for (let pass = 0; pass < 3; pass += 1) await setImmediate();
  await hosts.host(1).close();

  const states = (await starts).map((start) =>
    start.status === 'fulfilled' ? start.value.status().state : start.reason.code,
  );
  for (const state of states) expect(state).toBeOneOf(['stopped', 'RSL_CLOSED']);
  expect(states.at(-1)).toBe('RSL_CLOSED');
  expect(early.status().state).toBe('stopped');
  // At most one start has begun in each pass, and one more had already got its turn.
  const directories = fs.readdirSync(join(hosts.places.dataDir(1), 'groups'));
  expect(['early', ...groups.slice(0, 4)]).toEqual(expect.arrayContaining(directories));
  await hosts.startHost(1);
  for (const group of [groups[0], groups[29]]) await hosts.startNode(1, group as string);
});
