/** Takes a group of three processes with the default options from its creation to a restore. */
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { connect, type Machine, restoreBackup, type RslClient } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';
import { Server, serverSource } from './server-process.ts';

const files = {
  'prices.js': 'export const priceOf = (count) => 10 * count;',
  'schemas.js': `
    import { z } from 'zod';
    export const schemas = { buy: z.object({ count: z.int().positive() }) };`,
  'machine.js': `
    import { defineMachine } from '@rsl/node';
    import { priceOf } from './prices.js';
    import { schemas } from './schemas.js';
    export const machine = defineMachine({
      module: import.meta.url,
      state: () => ({ receipts: [] }),
      schemas,
      commands: {
        buy({ receipts }, { count }) {
          receipts.push(priceOf(count));
          return receipts.at(-1);
        },
      },
      queries: { receipts: ({ receipts }) => receipts },
    });`,
  'server.js': serverSource,
};

type Call<Args, Result> = (args: Args, options: typeof patiently) => Promise<Result>;
type Shop = Machine<
  unknown,
  { buy: Call<{ count: number }, number> },
  { receipts: Call<undefined, number[]> }
>;

const ids = [1, 2, 3];
const eventually = { timeout: patiently.timeoutMs };
const onAll = <T>(action: (id: number) => Promise<T>) => Promise.all(ids.map(action));

test('a group keeps its data through a failover, a deploy and a restore', async () => {
  const app = new TestApp();
  app.write(files);
  app.link('node_modules/zod', dirname(createRequire(import.meta.url).resolve('zod/package.json')));
  const addresses = await onAll(async () => `127.0.0.1:${await freePort()}`);
  const members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
  const dataDirOf = (id: number): string => join(app.dataDir, String(id));
  const servers = new Map<number, Server>();
  const server = (id: number): Server => servers.get(id) ?? expect.fail(`no server has ID ${id}`);
  function start(id: number): Promise<unknown> {
    servers.set(id, new Server(app.folder, { id, members, dataDir: dataDirOf(id) }));
    return server(id).nextReply();
  }
  function connectToGroup() {
    const client = connect<Shop>({ addresses });
    onTestFinished(() => client.close());
    return client;
  }
  /** Uses a new client, which stays with the node `id` instead of moving to the leader. */
  async function ask<T>(id: number, call: (client: RslClient<Shop>) => Promise<T>) {
    const client = connect<Shop>({ addresses: addresses.slice(id - 1, id), connectTo: 'any' });
    try {
      return await call(client);
    } finally {
      await client.close();
    }
  }
  const statuses = () => onAll((id) => ask(id, (client) => client.status(patiently)));
  const health = async () => (await statuses()).map((status) => status.health.kind);
  async function expectReceipts(expected: readonly number[]): Promise<void> {
    const all = await onAll((id) =>
      ask(id, ({ queries }) => queries.receipts(undefined, patiently)),
    );
    expect(all).toEqual(ids.map(() => expected));
  }

  // Create the group, and call it.
  await onAll(start);
  await server(1).call('createGroup', patiently);
  const client = connectToGroup();
  const buy = (count: number) => client.commands.buy({ count }, patiently);
  expect(await buy(1)).toBe(10);
  await expect(buy(-1)).rejects.toThrow('Too small');
  await expect.poll(health, eventually).toEqual(ids.map(() => 'healthy'));

  // Kill the leader during a call, which must still execute exactly once.
  const leader = (await client.status(patiently)).leader ?? expect.fail('there is no leader');
  const [receipt] = await Promise.all([buy(2), server(leader).kill()]);
  expect([receipt, await buy(3)]).toEqual([20, 30]);

  // Deploy new prices to one node at a time, starting with the killed one. The old prices apply
  // until the last node has restarted, and also when a node replays its log.
  app.write({ 'prices.js': 'export const priceOf = (count) => 11 * count;' });
  await start(leader);
  for (const id of ids.filter((other) => other !== leader)) {
    await expect.poll(health, eventually).toEqual(ids.map(() => 'healthy'));
    expect(await buy(4)).toBe(40);
    await server(id).stop();
    await start(id);
  }
  const isDeployed = async () =>
    (await statuses()).every(({ release }) => release?.active === release?.own);
  await expect.poll(isDeployed, eventually).toBe(true);
  expect(await buy(5)).toBe(55);
  await expectReceipts([10, 20, 30, 40, 40, 55]);

  // Back up, lose every disk, and restore. Only the command after the backup is lost.
  const backup = join(app.folder, 'backups');
  await server(2).call('backup', backup, patiently);
  await buy(6);
  await client.close();
  await onAll((id) => server(id).kill());
  rmSync(app.dataDir, { recursive: true });
  for (const id of ids) await restoreBackup({ backup, dataDir: dataDirOf(id) });
  await onAll(start);
  await server(1).call('createGroup', patiently);
  expect(await connectToGroup().commands.buy({ count: 7 }, patiently)).toBe(77);
  await expectReceipts([10, 20, 30, 40, 40, 55, 77]);
});
