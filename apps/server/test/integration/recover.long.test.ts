/** `rsl-server recover` with real processes, after two of three members are permanently lost. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { afterEach, expect, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

vi.setConfig({ testTimeout: 240_000 });

let group: ServerGroup;

afterEach(async () => {
  await group.destroy();
});

async function runCli(...args: readonly string[]) {
  const command = new ServerProcess(...args);
  const stderr = await command.waitForStderr();
  return { exitCode: await command.exitCode, output: command.output, stderr };
}

async function kill(id: number): Promise<void> {
  group.server(id).signal('SIGKILL');
  await group.server(id).exitCode;
}

/** Writes one key at a time, waiting for each acknowledgement. */
async function writeKeys(client: RedisClient, from: number, to: number): Promise<void> {
  for (let n = from; n <= to; n++) expect(await client.call('SET', `key-${n}`, `${n}`)).toBe('OK');
}

const readKeys = async (client: RedisClient, to: number): Promise<unknown> =>
  client.call('MGET', ...Array.from({ length: to }, (_, i) => `key-${i + 1}`));

const expectedValues = (to: number): string[] => Array.from({ length: to }, (_, i) => `${i + 1}`);

test("a new group starts from the survivor's state and can add members", async () => {
  group = await ServerGroup.create([1, 2, 3]);
  await group.createGroup(1, 2, 3);
  const client = await group.connect(1);
  await writeKeys(client, 1, 5);
  // The only quorum left is replicas 1 and 3, so every acknowledged write reaches replica 3.
  await kill(2);
  await writeKeys(client, 6, 40);
  // The kill comes before the newest decisions are logged, so only votes remain for those slots.
  await Promise.all([kill(1), kill(3)]);
  client.close();
  for (const id of [1, 2]) rmSync(group.dataDirectory(id), { recursive: true });

  const to = join(group.folder, 'new', '3');
  const recoverArgs = ['recover', '--data', group.dataDirectory(3), '--to', to];
  const unconfirmed = await runCli(...recoverArgs);
  expect(unconfirmed).toMatchObject({ exitCode: 2, output: '' });
  expect(unconfirmed.stderr).toMatch(/with 40 keys.*What may be lost.*replica 2 \(voter\)/s);
  expect(unconfirmed.stderr).toMatch(/nothing was written.*--yes/);
  expect(existsSync(to)).toBe(false);

  const confirmed = await runCli(...recoverArgs, '--yes');
  expect(confirmed).toMatchObject({ exitCode: 0 });
  const initialState = JSON.parse(confirmed.output) as {
    slot: number;
    digest: string;
    from: string;
  };
  expect(readdirSync(to)).toEqual(['snapshots']);
  const abandoned = group.start(3);
  expect(await abandoned.exitCode).toBe(1);
  const stderr = await abandoned.waitForStderr();
  expect(stderr).toContain('RSL_WRONG_STORE');
  expect(stderr).toContain(`continues as a new group in ${to}`);

  await group.start(3, '--data', to, '--members', group.formatMembers(3)).createGroup();
  const survivor = await group.connect(3);
  expect(await readKeys(survivor, 40)).toEqual(expectedValues(40));
  await writeKeys(survivor, 41, 42);
  await group.join(1, 3);
  await group.join(2, 3);
  const added = await group.runCli(3, 'members', 'add', group.formatMembers(1, 2));
  expect(added).toMatchObject({ exitCode: 0 });
  survivor.close();
  await group.stop(3);
  const other = await group.connect(2);
  await writeKeys(other, 43, 43);
  expect(await readKeys(other, 43)).toEqual(expectedValues(43));
  other.close();

  // Every member permanently records the origin of the group.
  const { output } = await runCli('inspect', 'log', join(group.dataDirectory(1), 'log'), '--json');
  const { stores } = JSON.parse(output.trim().split('\n').at(-1) ?? '') as {
    stores: readonly { configuration: { initialState: object } }[];
  };
  const { digest, from, slot } = initialState;
  expect(stores[0]?.configuration.initialState).toEqual({ digest, from, slot });
});
