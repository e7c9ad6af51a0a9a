/** `rsl-server backup`, `restore` and `replay`, with real processes. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

vi.setConfig({ testTimeout: 120_000 });

let folder: string;
const running = new Set<ServerProcess>();

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'rsl-backup-'));
});

afterEach(async () => {
  for (const server of running) {
    server.signal('SIGKILL');
    await server.exitCode;
  }
  running.clear();
  fs.rmSync(folder, { recursive: true });
});

async function startGroup(name: string, count: number, ...options: readonly string[]) {
  const ports = await Promise.all(Array.from({ length: count }, freePort));
  const members = ports.map((port, i) => `${i + 1}=127.0.0.1:${port}`).join(',');
  const servers = ports.map((_, i) => {
    const replicaArgs = ['--id', `${i + 1}`, '--data', join(folder, name, `${i + 1}`)];
    const args = [...replicaArgs, '--members', members, '--client', '127.0.0.1:0', '--group', name];
    return new ServerProcess('start', ...args, ...options);
  });
  for (const server of servers) running.add(server);
  await servers[0]?.createGroup();
  return servers;
}

async function stopServers(servers: readonly ServerProcess[]): Promise<void> {
  for (const server of servers) {
    server.signal('SIGTERM');
    await server.exitCode;
    running.delete(server);
  }
}

async function connectToFirst([server]: readonly ServerProcess[]): Promise<RedisClient> {
  return RedisClient.connect(await (server as ServerProcess).clientPort());
}

/** Returns the flags for reaching the first server of the group `old`. */
const flagsOfFirst = async ([server]: readonly ServerProcess[]): Promise<string[]> => [
  '--group',
  'old',
  '--address',
  await (server as ServerProcess).address(),
];

/** Runs `rsl-server`. Returns its last line of output as JSON, or the exit code if it fails. */
async function runCli(
  ...args: readonly string[]
): Promise<Record<string, unknown> | number | null> {
  const server = new ServerProcess(...args);
  const code = await server.exitCode;
  if (code !== 0) return code;
  return JSON.parse(server.output.trim().split('\n').at(-1) ?? '') as Record<string, unknown>;
}

test('a new group starts from a backup that is restored on each member', async () => {
  const oldServers = await startGroup('old', 1);
  const client = await connectToFirst(oldServers);
  for (const [key, value] of Object.entries({ a: '1', b: '2' })) {
    await client.call('SET', key, value);
  }
  const to = join(folder, 'backup');
  const backup = await runCli('backup', ...(await flagsOfFirst(oldServers)), '--to', to);
  await client.call('SET', 'a', 'later');
  client.close();
  await stopServers(oldServers);

  const data = (id: number): string => join(folder, 'new', `${id}`);
  const restored = [];
  for (const id of [1, 2, 3]) {
    const replicaArgs = ['--data', data(id), '--group', 'new'];
    restored.push(await runCli('restore', to, ...replicaArgs));
  }
  const [first] = restored as [Record<string, unknown>];
  expect(first).toMatchObject({ slot: (backup as { slot: number }).slot + 10 ** 12 });
  expect(restored).toMatchObject(restored.map(() => ({ digest: first['digest'] })));
  expect(await runCli('restore', to, '--data', data(1), '--group', 'new')).toEqual(first);
  const nonEmptyArgs = ['--data', join(folder, 'old', '1'), '--group', 'new'];
  expect(await runCli('restore', to, ...nonEmptyArgs)).toBe(2);

  const servers = await startGroup('new', 3);
  const firstClient = await connectToFirst(servers);
  expect(await firstClient.call('GET', 'a')).toBe('1');
  expect(await firstClient.call('SET', 'c', '3')).toBe('OK');
  const thirdClient = await connectToFirst(servers.slice(2));
  expect(await thirdClient.call('MGET', 'a', 'b', 'c')).toEqual(['1', '2', '3']);
  for (const connection of [firstClient, thirdClient]) connection.close();
});

test('a server that is cut off from its group makes no backup', async () => {
  const servers = await startGroup('old', 3, '--timeout-ms', '1000');
  const flags = await flagsOfFirst(servers);
  const to = join(folder, 'backup');
  const client = await connectToFirst(servers);
  await expect.poll(() => client.call('SET', 'a', '1'), { timeout: 60_000 }).toBe('OK');
  client.close();
  await stopServers(servers.slice(1));
  const backup = new ServerProcess('backup', ...flags, '--timeout', '1', '--to', to);
  expect(await backup.exitCode).toBe(1);
  expect(await backup.waitForStderr()).toContain('may lack recent commands');
  expect(fs.existsSync(to)).toBe(false);
  expect(await runCli('snapshot', 'save', ...flags)).toHaveProperty('digest');
});

test('replays a stopped replica to a chosen slot without modifying its files', async () => {
  const servers = await startGroup('one', 1, '--snapshot-every-slots', '20');
  const client = await connectToFirst(servers);
  const slots: number[] = [];
  for (let n = 1; n <= 50; n++) {
    await client.call('SET', `key-${n}`, 'x');
    slots.push(Number(await client.call('RSL.SLOT')));
  }
  client.close();
  const data = join(folder, 'one', '1');
  // The replica writes its decided-through slot to the log only periodically.
  while ((await openDecidedLog(join(data, 'log'))).decidedThrough < (slots[49] as number));
  await stopServers(servers);
  const readFiles = () =>
    (fs.readdirSync(data, { recursive: true }) as string[])
      .filter((name) => fs.statSync(join(data, name)).isFile())
      .map((name) => [name, fs.readFileSync(join(data, name)).toString('base64')]);
  const before = readFiles();
  const replayThroughKey = async (n: number) =>
    runCli('replay', '--data', data, '--through', `${slots[n - 1]}`);
  for (const n of [45, 50]) {
    expect(await replayThroughKey(n)).toMatchObject({ slot: slots[n - 1], keys: n });
  }
  const to = join(folder, 'replayed');
  const fullReplay = await runCli('replay', '--data', data, '--to', to);
  expect(fullReplay).toMatchObject({ slot: slots[49], keys: 50 });
  expect((fullReplay as { from: number }).from).toBeGreaterThan(0);
  expect(readFiles()).toEqual(before);
  expect(await runCli('replay', '--data', data, '--through', '1000000')).toBe(2);
  const replicaArgs = ['--data', join(folder, 'again')];
  expect(await runCli('restore', to, ...replicaArgs)).toMatchObject({
    slot: (slots[49] as number) + 10 ** 12,
  });
});

test('replays an archive to a time, and restores the result', async () => {
  const servers = await startGroup('old', 1);
  const client = await connectToFirst(servers);
  const archive = join(folder, 'archive');
  running.add(
    new ServerProcess('backup', '--follow', '--to', archive, ...(await flagsOfFirst(servers))),
  );
  await client.call('SET', 'early', 'x');
  await sleep(20);
  const time = new Date().toISOString();
  await sleep(20);
  await client.call('SET', 'late', 'x');
  client.close();
  const latest = () => runCli('replay', '--archive', archive).then((result) => Object(result));
  await expect.poll(latest, { timeout: 60_000 }).toMatchObject({ keys: 2, unverifiedSlots: 0 });
  const to = join(folder, 'replayed');
  expect(await runCli('replay', '--archive', archive, '--at', time, '--to', to)).toMatchObject({
    keys: 1,
  });
  expect(await runCli('restore', to, '--data', join(folder, 'again'))).toHaveProperty('digest');
});
