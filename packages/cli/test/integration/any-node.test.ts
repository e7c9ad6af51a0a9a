/** `rsl` and `connectAdmin` with a local node, a node without a group, and a group on a host. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectAdmin, silentLogger as logger, startHost, startNode } from '@rsl/node';
import getPort from 'get-port';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { exitCodeOf } from '../../src/common/failure.ts';
import { box as machine } from '../machine.ts';
import { rsl, rslJson } from '../run.ts';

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
  await expect(rsl('snapshot', 'pause', ...flags)).rejects.toThrow('expected one address');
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
  await rsl('init', '--address', address);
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
    await rsl('init', ...on(group));
    await rsl('call', 'put', JSON.stringify(group), ...on(group));
  }
  await rsl('backup', '--to', join(folder, 'backup'), ...on('other'));
  await expect(rsl('leader', ...on('none'))).rejects.toThrow('has no group "none"');
  const source = ['--data', dataDir, '--group', 'A/b'];
  const recover = ['recover', ...source, '--to', dataDir, '--new-group', 'recovered', '--yes'];
  await expect(rsl(...recover)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await host.close();

  await expect(rsl('replay', '--data', dataDir)).rejects.toThrow('A/b, other');
  expect(await rslJson('replay', ...source)).toHaveProperty('slot');
  await rsl(...recover);
  await rsl('restore', join(folder, 'backup'), '--data', dataDir, '--group', 'restored');
  host = await open();
  await expect(host.startNode({ machine, group: 'A/b' })).rejects.toThrow('was recovered');
  for (const [group, value] of Object.entries({ recovered: 'A/b', restored: 'other' })) {
    await host.startNode({ machine, group });
    await rsl('init', ...on(group));
    expect(await rslJson('query', 'get', ...on(group))).toBe(value);
  }
});
