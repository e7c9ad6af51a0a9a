/** `rsl` and `connectAdmin` with a local node, a node without a group, and a group on a host. */
import fs from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import { connectAdmin, silentLogger as logger, startHost, startNode } from '@rsl/node';
import { fileLog } from '@rsl/log-file';
import getPort from 'get-port';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { exitCodeOf } from '../../src/common/failure.ts';
import { box as machine } from '../machine.ts';
import { store, storedCounter } from '../on-disk.ts';

const folder = fs.mkdtempSync(join(tmpdir(), 'rsl-cli-'));
afterAll(() => fs.rmSync(folder, { recursive: true }));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;

async function startLocal(name: string) {
  const address = await freeAddress();
  const node = await startNode({ machine, dataDir: join(folder, name), listen: address, logger });
  onTestFinished(() => node.close());
  return { address, node };
}

test('values that JSON lacks survive a call, past an address that is down', async () => {
  const { address, node } = await startLocal('values');
  const flags = ['--address', `${await freeAddress()},${address}`];
  const value = {
    $map: [
      [{ $bigint: '18446744073709551616' }, { $set: [{ $bytes: 'AAE=' }, { $number: 'NaN' }] }],
      ['a', [{ $date: '2030-01-31T12:00:00.000Z' }, { $object: { $set: 1 } }]],
    ],
  };
  await rsl('call', 'put', JSON.stringify(value), ...flags);
  expect(await node.queries.get()).toBeInstanceOf(Map);
  expect(await rslJson('query', 'get', ...flags)).toEqual(value);
  expect(await rsl('query', 'get', ...flags)).toContain('18446744073709551616n => Set(2)');
  for (const bad of ['apple', '9007199254740993', '{"$map":[1]}'])
    expect(await rsl('call', 'put', bad, ...flags).catch(exitCodeOf)).toBe(2);
  expect(await rsl('set-aside', ...flags)).toBe('');
  expect(await rslJson('set-aside', 'retry', '7', ...flags)).toEqual({ count: 0 });
  await expect(rsl('snapshot', 'pause', ...flags)).rejects.toThrow('name it with --node ID');
});

test('a node checks operations, and serves four snapshots at a time', async () => {
  const { address, node } = await startLocal('limits');
  const all = await Promise.all([1, 2, 3, 4, 5].map(() => connectAdmin({ address })));
  onTestFinished(() => all.forEach((one) => one.close()));
  const [first, last] = [all[0], all[4]] as [(typeof all)[0], (typeof all)[0]];
  await expect(first.call('constructor' as never)).rejects.toThrow('no operation');
  await expect(first.call('node.status', { x: 1 })).rejects.toThrow(/^x: /);
  await expect(first.call('members.change', { cookie: 'x'.repeat(70_000) })).rejects.toThrow(
    '65536',
  );
  await expect(first.call('snapshot.read', { offset: 0 })).rejects.toThrow('no snapshot is open');
  await node.snapshots.saveNow();
  for (const one of all.slice(0, 4)) await one.call('snapshot.open-stored');
  await expect(last.call('snapshot.open-stored')).rejects.toMatchObject({ code: 'RSL_OVERLOADED' });
  first.close();
  await expect.poll(() => last.call('snapshot.open-stored')).toHaveProperty('digest');
});

test('a change exits with 3 if the node goes away during it, or else with 1', async () => {
  const address = await freeAddress();
  const dataDir = join(folder, 'away');
  const node = await startNode({ machine, id: 1, members: { 1: address }, dataDir, logger });
  expect(await rslJson('members', 'list', '--address', address)).toBe(null);
  await rsl('create-group', '--address', address);
  node.members.change = () => node.close().then(() => new Promise(() => {}));
  const remove = () => rsl('members', 'remove', '3', '--address', address).catch(exitCodeOf);
  expect([await remove(), await remove()]).toEqual([3, 1]);
});

test('a group on a host is created, backed up, replayed, recovered and restored', async () => {
  const [address, dataDir] = [await freeAddress(), join(folder, 'host')];
  const open = () => startHost({ id: 1, members: { 1: address }, dataDir, logger });
  const on = (group: string): string[] => ['--address', address, '--group', group];
  let host = await open();
  onTestFinished(() => host.close());
  for (const group of ['A/b', 'other']) {
    await host.startNode({ machine, group });
    await rsl('create-group', ...on(group));
    await rsl('call', 'put', JSON.stringify(group), ...on(group));
  }
  await rsl('backup', '--to', join(folder, 'backup'), ...on('other'));
  await expect(rsl('leader', ...on('none'))).rejects.toThrow('has no group "none"');
  const source = ['--data', dataDir, '--group', 'A/b'];
  const recover = ['recover', ...source, '--to', dataDir, '--new-group', 'recovered', '--yes'];
  await expect(rsl(...recover)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  const restore = ['restore', join(folder, 'backup'), '--data', dataDir];
  await expect(rsl(...restore)).rejects.toThrow('--group');
  await expect(rsl(...restore, '--group', 'x')).rejects.toHaveProperty(
    'code',
    'RSL_STORAGE_LOCKED',
  );
  await host.close();
  await expect(rsl(...restore, '--group', 'other')).rejects.toThrow('use another group name');
  await expect(rsl(...restore.with(1, join(folder, 'none')), '--group', 'x')).rejects.toThrow();
  expect(fs.readdirSync(join(dataDir, 'groups'))).toHaveLength(2);

  await expect(rsl('replay', '--data', dataDir)).rejects.toThrow('A/b, other');
  expect(await rslJson('replay', ...source)).toHaveProperty('slot');
  await rsl(...recover);
  await rsl('restore', join(folder, 'backup'), '--data', dataDir, '--group', 'restored');
  host = await open();
  await expect(host.startNode({ machine, group: 'A/b' })).rejects.toThrow('was recovered');
  for (const [group, value] of Object.entries({ recovered: 'A/b', restored: 'other' })) {
    await host.startNode({ machine, group });
    await rsl('create-group', ...on(group));
    expect(await rslJson('query', 'get', ...on(group))).toBe(value);
  }
});

function captureStderr(): () => string {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  return () => write.mock.calls.map(([text]) => String(text)).join('');
}

test('a command for one node finds it by ID, and never acts on a random one', async () => {
  const members = { 1: await freeAddress(), 2: await freeAddress() };
  const start = async (id: number, listed: Record<number, string>) => {
    const dataDir = join(folder, `member-${id}`);
    const node = await startNode({ machine, id, members: listed, dataDir, logger });
    onTestFinished(() => node.close());
    return node;
  };
  const [, second] = await Promise.all([start(1, members), start(2, members)]);
  const all = ['--address', Object.values(members).join()];
  await rsl('create-group', ...all);
  const balancer = net.createServer((socket) => {
    const upstream = net.connect(Number(members[1].split(':')[1]), '127.0.0.1');
    for (const end of [socket, upstream]) end.on('error', () => {});
    socket.pipe(upstream).pipe(socket);
  });
  const port = await getPort();
  await new Promise<void>((resolve) => balancer.listen(port, '127.0.0.1', resolve));
  onTestFinished(() => void balancer.close());
  const balanced = ['--address', `127.0.0.1:${port}`];
  const stderr = captureStderr();

  await expect(rsl('can-stop', ...balanced)).rejects.toThrow('is not its own address');
  await expect(rsl('snapshot', 'pause', ...balanced)).rejects.toThrow('--node ID');
  const paused = await rslJson('snapshot', 'pause', '--node', '2', ...balanced);
  expect(paused).toEqual({ self: 2, isSavingPaused: true });
  expect(second.snapshots.isSavingPaused).toBe(true);
  await rsl('snapshot', 'list', '--node', '2', ...all);
  expect(stderr()).toContain('member 2 has paused saving');
  await expect(rsl('snapshot', 'list', '--node', '9', ...all)).rejects.toThrow('find member 9');

  await rsl('members', 'remove', '9', ...all);
  expect(stderr()).toContain('nothing was changed (not a member: 9)');
  await rsl('members', 'add', `2=${members[2]}`, ...all);
  expect(stderr()).toContain('nothing was changed (already a member: 2)');
  const address = await freeAddress();
  await start(3, { ...members, 3: address });
  await rsl('members', 'add', `3=${address}`, '--observer', ...all);
  process.exitCode = 0;
  await expect.poll(() => second.members.list().at(-1)).toMatchObject({ id: 3, role: 'observer' });
});

test('addresses of two groups with the same name are refused', async () => {
  const addresses = [(await startLocal('old')).address, (await startLocal('new')).address];
  const removal = rsl('members', 'remove', '2', '--address', addresses.join());
  await expect(removal).rejects.toThrow('different groups');
});

test('a copy that loses its connection exits with 1, and keeps what it has', async () => {
  const { address, node } = await startLocal('interrupted');
  await node.snapshots.saveNow();
  const open = node.snapshots.open.bind(node.snapshots);
  node.snapshots.open = async (meta) => {
    const reader = await open(meta);
    const read = async (offset: number) => {
      if (offset === 0) return reader.read(0, 8);
      await node.close();
      throw new Error('closed');
    };
    return { meta, read, verify: reader.verify.bind(reader), close: () => reader.close() };
  };
  const to = join(folder, 'partial');
  expect(await rsl('snapshot', 'copy', '--to', to, '--address', address).catch(exitCodeOf)).toBe(1);
  expect(fs.readdirSync(to).join()).toContain('copy-');
});

test('replay reads the log that the node last used, and refuses an outdated copy', async () => {
  const [data, log] = [join(folder, 'moved'), join(folder, 'fast-disk')];
  const node = await startNode({ machine, dataDir: data, log: fileLog(log), logger });
  await node.commands.put('first');
  fs.cpSync(log, join(data, 'log'), { recursive: true, filter: (path) => !path.includes('lock.') });
  await node.commands.put('second');
  const slot = node.status().executedThrough;
  await node.close();
  const replayed = (await rslJson('replay', '--data', data)) as { slot: number };
  expect(replayed.slot).toBeGreaterThanOrEqual(slot);
  const stale = rsl('replay', '--data', data, '--log', join(data, 'log'));
  await expect(stale).rejects.toThrow('the node last used');
  fs.renameSync(log, `${log}-2`);
  await expect(rsl('replay', '--data', data)).rejects.toThrow('pass its current path');
  expect(await rslJson('replay', '--data', data, '--log', `${log}-2`)).toEqual(replayed);
});

test('each replay of a state on disk gets an empty directory, which is then deleted', async () => {
  const [data, module] = [join(folder, 'on-disk'), join(import.meta.dirname, '../on-disk.ts')];
  const node = await startNode({
    machine: storedCounter,
    dataDir: data,
    store: () => store(data),
    logger,
  });
  await node.commands.add();
  await node.close();
  const scratch = fs.mkdtempSync(join(folder, 'scratch-'));
  vi.stubEnv('TMPDIR', scratch);
  onTestFinished(() => void vi.unstubAllEnvs());
  const replay = () => rslJson('replay', '--data', data, '--machine', module);
  expect(await replay()).toEqual(await replay());
  expect(fs.readdirSync(scratch)).toEqual([]);
});
