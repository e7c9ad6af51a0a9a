/** Runs three HTTP servers, kills one, and replaces it with a server that copies a snapshot. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connectAdmin, type MemberAddresses } from '@rsl/node';
import getPort from 'get-port';

const folder = await mkdtemp(join(tmpdir(), 'rsl-http-cluster-'));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;

async function startServer(id: number, members: MemberAddresses, ...action: string[]) {
  const program = join(import.meta.dirname, 'server.js');
  const args = [program, `${id}`, JSON.stringify(members), join(folder, `${id}`), ...action];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  process.on('exit', () => child.kill('SIGKILL'));
  const [url] = (await once(createInterface(child.stdout), 'line')) as [string];
  return {
    async call(method: string, path: string, body?: string, status = 200): Promise<unknown> {
      const response = await fetch(`${url}/${path}`, { method, body: body ?? null });
      const result: unknown = await response.json();
      assert.equal(response.status, status, `${method} ${path}: ${JSON.stringify(result)}`);
      return result;
    },
    async stop(signal: NodeJS.Signals): Promise<unknown> {
      child.kill(signal);
      return (await once(child, 'exit'))[0];
    },
  };
}

const members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
const [first, second, third] = await Promise.all([
  startServer(1, members, 'create-group'),
  startServer(2, members),
  startServer(3, members),
]);

// Any server accepts writes, and a read on any other server reflects them.
for (let i = 0; i < 100; i += 1) await first.call('PUT', `keys/key-${i}`, `value ${i}`);
assert.equal(await second.call('GET', 'keys/key-99'), 'value 99');
await third.call('GET', 'keys/missing', undefined, 404);
await third.call('PUT', `keys/${'too-long'.repeat(20)}`, 'value', 400);

// Server 3 is lost for good. The other two still form a majority.
await third.stop('SIGKILL');
await Promise.all([first, second].map((server) => server.call('GET', 'keys/key-0')));
// `connectAdmin` does from code what an operator does with the `rsl` command.
const admin1 = await connectAdmin({ address: members[1] });
const admin2 = await connectAdmin({ address: members[2] });
await Promise.all([admin1, admin2].map((admin) => admin.call('snapshot.save')));
await second.call('PUT', 'keys/greeting', 'hello');

// Replace server 3 with a new one, which has no data.
const added = { 4: await freeAddress() };
const fourth = await startServer(4, { ...members, ...added });
await admin1.call('members.change', { remove: 3, add: added }, { timeoutMs: 60_000 });
assert.equal(await fourth.call('GET', 'keys/key-0'), 'value 0');
const admin4 = await connectAdmin({ address: added[4] });
const { firstSlot, members: list } = await admin4.call('node.status');
for (const admin of [admin1, admin2, admin4]) admin.close();
const roles = list.map(({ id, role }) => `${id} ${role}`);
assert.deepEqual(roles, ['1 voter', '2 voter', '4 voter']);

// Its log lacks the first writes, so they came from a snapshot.
assert.ok(firstSlot > 100, `the log of server 4 begins at slot ${firstSlot}`);

// Server 4 votes: without server 1, it forms a majority with server 2.
assert.equal(await first.stop('SIGTERM'), 0);
assert.equal(await fourth.call('GET', 'keys/greeting'), 'hello');
await fourth.call('PUT', 'keys/greeting', 'goodbye');
assert.equal(await second.call('GET', 'keys/greeting'), 'goodbye');
console.log(`server 4 replaced server 3, and its log begins at slot ${firstSlot}`);

assert.deepEqual(await Promise.all([second.stop('SIGTERM'), fourth.stop('SIGTERM')]), [0, 0]);
await rm(folder, { recursive: true });
