/** Snapshots and log compaction, with real processes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

vi.setConfig({ testTimeout: 120_000 });

const frequentSnapshots = ['--snapshot-every-slots', '50', '--retain-slots', '10'];

let folder: string;
let members: string;
const running = new Set<ServerProcess>();

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-server-'));
});

afterEach(async () => {
  for (const server of running) {
    server.signal('SIGKILL');
    await server.exitCode;
  }
  running.clear();
  rmSync(folder, { recursive: true });
});

async function allocateMembers(count: number): Promise<void> {
  const ports = await Promise.all(Array.from({ length: count }, freePort));
  members = ports.map((port, i) => `${i + 1}=127.0.0.1:${port}`).join(',');
}

function start(id: number, ...options: readonly string[]): ServerProcess {
  const args = ['--id', `${id}`, '--members', members, '--data', join(folder, `${id}`)];
  const server = new ServerProcess('start', ...args, '--client', '127.0.0.1:0', ...options);
  running.add(server);
  return server;
}

async function stop(server: ServerProcess, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  server.signal(signal);
  await server.exitCode;
  running.delete(server);
}

async function connect(server: ServerProcess): Promise<RedisClient> {
  return RedisClient.connect(await server.clientPort());
}

async function fetchStatus(server: ServerProcess) {
  return { ...(await server.call('node.status')), snapshots: await server.call('snapshot.list') };
}

type Status = Awaited<ReturnType<typeof fetchStatus>>;

const countLoads = ({ lines }: ServerProcess): number =>
  lines.filter(({ msg }) => msg === 'snapshot loaded').length;

/** Writes sequentially, so that each command takes a separate slot. */
async function write(client: RedisClient, from: number, count: number): Promise<void> {
  for (let n = from; n < from + count; n++) {
    expect(await client.call('SET', `key-${n % 60}`, `${n}`)).toBe('OK');
  }
}

const waitForStatus = (
  server: ServerProcess,
  condition: (status: Status) => boolean,
): Promise<Status> =>
  vi.waitUntil(() => fetchStatus(server).then((status) => condition(status) && status), {
    timeout: 60_000,
  });

/** Runs `rsl-server`, and returns its stdout and exit code. */
async function runCli(...args: readonly string[]): Promise<{ out: string; code: number | null }> {
  const server = new ServerProcess(...args);
  const code = await server.exitCode;
  return { out: server.output, code };
}

test('the log stays short under load, and a restart loads a snapshot', async () => {
  await allocateMembers(1);
  const first = await start(1, ...frequentSnapshots).createGroup();
  const client = await connect(first);
  let logSlotsMax = 0;
  for (let n = 0; n < 1_000; n += 100) {
    await write(client, n, 100);
    const { firstSlot, executedThrough } = await fetchStatus(first);
    logSlotsMax = Math.max(logSlotsMax, executedThrough - firstSlot);
  }
  // The log reaches back to the older of two retained snapshots, and a third may be in progress.
  expect(logSlotsMax).toBeLessThan(400);
  // A third snapshot exists briefly, until the oldest is deleted.
  await waitForStatus(first, ({ firstSlot, snapshots: { stored, inProgress } }) => {
    return firstSlot > 800 && stored.length === 2 && inProgress.length === 0;
  });
  client.close();
  await stop(first, 'SIGKILL');

  const second = start(1, ...frequentSnapshots);
  const restartedClient = await connect(second);
  expect(await second.waitForEvent('snapshot-loading')).toMatchObject({ slot: expect.any(Number) });
  expect(await restartedClient.call('GET', 'key-39')).toBe('999');
  expect(await restartedClient.call('DBSIZE')).toBe(60);
  await expect.poll(() => countLoads(second)).toBe(1);
  restartedClient.close();
});

test('an operator can save, list and copy a snapshot while the server runs', async () => {
  await allocateMembers(1);
  const server = await start(1).createGroup();
  const client = await connect(server);
  await client.call('SET', 'large', 'x'.repeat(500_000));
  await client.call('APPEND', 'large', 'y'.repeat(500_000));
  const clientArgs = ['--address', await server.address()];
  const to = join(folder, 'copy');
  expect((await runCli('snapshot', 'copy', ...clientArgs, '--to', to)).code).toBe(2);

  const saved = JSON.parse((await runCli('snapshot', 'save', ...clientArgs)).out) as Record<
    string,
    unknown
  >;
  expect(saved).toMatchObject({
    location: expect.stringContaining(join(folder, '1', 'snapshots')),
  });
  expect(JSON.parse((await runCli('snapshot', 'list', ...clientArgs)).out)).toEqual({
    slot: saved['slot'],
    bytes: saved['bytes'],
    digest: saved['digest'],
  });
  const copied = await runCli('snapshot', 'copy', ...clientArgs, '--to', to);
  expect(JSON.parse(copied.out)).toMatchObject({ digest: saved['digest'] });
  const report = await inspectSnapshots(to, { verify: true });
  expect(report.damageCount).toBe(0);
  expect(report.snapshots).toHaveLength(1);
  // A repeated copy finds the snapshot already there and prints the same result.
  expect((await runCli('snapshot', 'copy', ...clientArgs, '--to', to)).out).toBe(copied.out);

  expect(await client.call('SAVE')).toBe('OK');
  expect(await client.call('BGSAVE')).toBe('Background saving started');
  expect(Number(await client.call('LASTSAVE'))).toBeGreaterThan(1_700_000_000);
  client.close();
});

test('pausing stops automatic snapshots but not manual ones', async () => {
  await allocateMembers(1);
  const server = await start(1, ...frequentSnapshots).createGroup();
  const client = await connect(server);
  const clientArgs = ['--address', await server.address()];
  expect((await runCli('snapshot', 'pause', ...clientArgs)).code).toBe(0);
  await write(client, 0, 200);
  const paused = await fetchStatus(server);
  expect(paused.snapshots).toMatchObject({ stored: [], isSavingPaused: true });
  expect(await client.call('SAVE')).toBe('OK');
  expect((await fetchStatus(server)).snapshots.stored).toHaveLength(1);
  expect((await runCli('snapshot', 'resume', ...clientArgs)).code).toBe(0);
  await write(client, 0, 100);
  await waitForStatus(server, ({ snapshots }) => snapshots.stored.length > 1);
  client.close();
});

test('a replica that is behind the compacted log catches up from a snapshot', async () => {
  await allocateMembers(3);
  const servers = [1, 2, 3].map((id) => start(id, ...frequentSnapshots));
  await servers[0]?.createGroup();
  const clients = await Promise.all(servers.map(connect));
  const [client1, client2, client3] = clients as [RedisClient, RedisClient, RedisClient];
  await write(client3, 0, 20);
  const { executedThrough } = await fetchStatus(servers[2] as ServerProcess);
  client3.close();
  await stop(servers[2] as ServerProcess);

  await write(client1, 0, 600);
  for (const server of servers.slice(0, 2))
    await waitForStatus(server, ({ firstSlot }) => firstSlot > executedThrough + 1);
  for (const client of [client1, client2]) client.close();
  // A leader also serves slots from memory. After a restart it has only those in its log.
  for (const server of servers.slice(0, 2)) await stop(server);
  for (const id of [1, 2]) start(id, ...frequentSnapshots);
  const restarted = start(3, ...frequentSnapshots);
  const restartedClient = await connect(restarted);
  await vi.waitUntil(() => countLoads(restarted) > 0, { timeout: 60_000 });
  expect(await restarted.waitForEvent('snapshot-copied')).toMatchObject({
    slot: expect.any(Number),
  });
  expect(await restartedClient.call('GET', 'key-59')).toBe('599');
  expect(await restartedClient.call('SET', 'key-59', 'and it takes part')).toBe('OK');
  restartedClient.close();
});
