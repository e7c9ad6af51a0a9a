/**
 * Runs the bank as three processes, kills all of them, and restores them from a snapshot. The
 * optional argument is a directory of certificates.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { restoreBackup } from '@rsl/snapshot/offline';
import getPort from 'get-port';

const [certs] = process.argv.slice(2);
const flags = certs === undefined ? [] : ['--certs', resolve(certs)];
const cwd = await mkdtemp(join(tmpdir(), 'rsl-bank-'));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;
const addresses = [await freeAddress(), await freeAddress(), await freeAddress()];
const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** Starts a program, and resolves with the first line that it prints. */
async function start(program: string, args: readonly string[]): Promise<string> {
  const argv = [join(import.meta.dirname, program), ...flags, ...args];
  const child = spawn(process.execPath, argv, { cwd, stdio: ['ignore', 'pipe', 2] });
  running.add(child.on('exit', () => running.delete(child)));
  assert.ok(child.stdout);
  for await (const line of createInterface(child.stdout)) return line;
  throw new Error(`${program} ${args.join(' ')} exited without printing anything`);
}

const startServer = (id: number, isNewGroup: boolean): Promise<string> =>
  start('server.js', [
    ...(isNewGroup && id === 1 ? ['--create-group'] : []),
    `${id}`,
    ...addresses,
  ]);
const runClient = (): Promise<string> => start('client.js', addresses);
const expected = (id: number, balance: number, alice: number | string): string =>
  `server-${id} has ${balance}, alice has ${alice}`;

async function checkServers(
  ids: number[],
  balance: number,
  alice: number | string,
  { isNewGroup = false } = {},
): Promise<void> {
  const lines = ids.map((id) => expected(id, balance, alice));
  assert.deepEqual(await Promise.all(ids.map((id) => startServer(id, isNewGroup))), lines);
}

async function stopAll(signal: NodeJS.Signals): Promise<void> {
  const exits = [...running].map((child) => once(child, 'exit'));
  for (const child of running) child.kill(signal);
  await Promise.all(exits);
}

await checkServers([1, 2, 3], 5, 'no account', { isNewGroup: true });
assert.equal(await runClient(), 'alice has 1');

// A majority is enough to continue. Server 1 starts last, so its state includes every deposit.
await stopAll('SIGKILL');
await checkServers([2, 3], 10, 1);
assert.equal(await runClient(), 'alice has 2');
await checkServers([1], 10, 2);
console.log('the state is intact after kill -9 of all three servers');

// The servers save a snapshot on SIGTERM. Delete every log, and keep only the snapshot of server 1.
await stopAll('SIGTERM');
const backup = join(cwd, 'backup');
await rename(join(cwd, 'data/1/snapshots'), backup);
await rm(join(cwd, 'data'), { recursive: true });
for (const id of [1, 2, 3]) {
  await restoreBackup({ backup, to: join(cwd, `data/${id}/snapshots`), group: 'default' });
}
await checkServers([1, 2, 3], 15, 2, { isNewGroup: true });
assert.equal(await runClient(), 'alice has 3');
console.log('the state is intact after a restore from a snapshot, without any log');

// Given a fourth address, server 1 adds that server and then moves the leadership. The new server
// has no data, and the logs begin after the restore, so it must copy a snapshot.
await stopAll('SIGTERM');
addresses.push(await freeAddress());
await Promise.all([checkServers([1, 2, 3], 20, 3), checkServers([4], 5, 3)]);
console.log('a fourth server has joined, and the leadership has moved');

await stopAll('SIGTERM');
await rm(cwd, { recursive: true });
