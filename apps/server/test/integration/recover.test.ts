import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import type { RedisClient } from '../redis-client.ts';
import { ServerGroup } from '../server-group.ts';
import { ServerProcess } from '../server-process.ts';

// The worst day of an operator, with real processes: two of three are gone for good.

vi.setConfig({ testTimeout: 240_000 });

let group: ServerGroup;

afterEach(async () => {
  await group.destroy();
});

async function run(...args: readonly string[]) {
  const command = new ServerProcess(...args);
  const said = await command.waitForStderr();
  return { exitCode: await command.exitCode, output: command.output, said };
}

async function kill(id: number): Promise<void> {
  group.server(id).signal('SIGKILL');
  await group.server(id).exitCode;
}

/** Each one after it was acknowledged. */
async function write(client: RedisClient, from: number, to: number): Promise<void> {
  for (let n = from; n <= to; n++) expect(await client.call('SET', `key-${n}`, `${n}`)).toBe('OK');
}

const read = async (client: RedisClient, to: number): Promise<unknown> =>
  client.call('MGET', ...Array.from({ length: to }, (_, i) => `key-${i + 1}`));

const numbers = (to: number): string[] => Array.from({ length: to }, (_, i) => `${i + 1}`);

test('what reached the survivor goes on as a new group, and grows again', async () => {
  group = await ServerGroup.create([1, 2, 3]);
  await group.bootstrap(1, 2, 3);
  const client = await group.connect(1);
  await write(client, 1, 5);
  // From here on a majority is the first and the third: whatever is acknowledged has reached it.
  await kill(2);
  await write(client, 6, 40);
  // No time to say what was decided: the votes of the last half second are all that is left.
  await Promise.all([kill(1), kill(3)]);
  client.close();
  for (const id of [1, 2]) rmSync(group.dataDirectory(id), { recursive: true });

  const to = join(group.folder, 'new', '3');
  const recover = ['recover', '--data', group.dataDirectory(3), '--to', to];
  const asked = await run(...recover);
  expect(asked).toMatchObject({ exitCode: 2, output: '' });
  expect(asked.said).toMatch(/with 40 keys.*What may be lost.*replica 2 \(voter\)/s);
  expect(asked.said).toMatch(/nothing was written.*--yes/);
  expect(existsSync(to)).toBe(false);

  const done = await run(...recover, '--yes');
  expect(done).toMatchObject({ exitCode: 0 });
  const initialState = JSON.parse(done.output) as { slot: number; digest: string; from: string };
  expect(readdirSync(to)).toEqual(['snapshots']);
  const old = group.start(3);
  expect(await old.exitCode).toBe(1);
  const said = await old.waitForStderr();
  expect(said).toContain('RSL_WRONG_STORE');
  expect(said).toContain(`went on as a new group, from ${to}`);

  group.start(3, '--data', to, '--members', group.formatMembers(3), '--bootstrap');
  const survivor = await group.connect(3);
  expect(await read(survivor, 40)).toEqual(numbers(40));
  await write(survivor, 41, 42);
  await group.join(1, 3);
  await group.join(2, 3);
  const grown = await group.runCli(3, 'members', 'add', group.formatMembers(1, 2));
  expect(grown).toMatchObject({ exitCode: 0 });
  survivor.close();
  await group.stop(3);
  const other = await group.connect(2);
  await write(other, 43, 43);
  expect(await read(other, 43)).toEqual(numbers(43));
  other.close();

  // Where the group came from can be seen on every member, for ever.
  const { output } = await run('inspect', 'log', join(group.dataDirectory(1), 'log'), '--json');
  const { stores } = JSON.parse(output.trim().split('\n').at(-1) ?? '') as {
    stores: readonly { configuration: { initialState: object } }[];
  };
  const { digest, from, slot } = initialState;
  expect(stores[0]?.configuration.initialState).toEqual({ digest, from, slot });
});
