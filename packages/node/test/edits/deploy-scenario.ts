/** Deploys edits to three processes under load. */
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { filesOf, spawnApp, withMain } from '@rsl/fixtures/node/app-process.ts';
import { type Files, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect } from 'vitest';
import { connectTo, type Edit, firstSources, Payer } from './edits.ts';

const ids = [1, 2, 3];
const eventually = { timeout: patiently.timeoutMs };

/** Keeps 16 calls open until the result is called. Only the schema may refuse a call. */
function startLoad({ pay }: Payer): () => Promise<unknown> {
  let isRunning = true;
  async function call(cents: number): Promise<void> {
    while (isRunning) {
      await pay(cents).catch((error: unknown) => {
        if (cents >= 10 || !String(error).includes('too little')) throw error;
      });
    }
  }
  const ended = Promise.all(Array.from({ length: 16 }, (_, i) => call(9 + i)));
  ended.catch(() => {}); // The caller gets the error.
  return () => ((isRunning = false), ended);
}

export async function deployEdits(edits: readonly Edit[], way: 'rolling' | 'at once') {
  const app = new TestApp();
  const addresses: string[] = [];
  for (const _ of ids) addresses.push(`127.0.0.1:${await freePort()}`);
  const members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
  const processes = new Map<number, ReturnType<typeof spawnApp>>();
  const clients = addresses.map((address) => connectTo(address));
  const write = (sources: Files): void => app.write(filesOf(withMain(sources), 'js'));
  async function restart(id: number): Promise<void> {
    await processes.get(id)?.stop('SIGKILL');
    const options = { id, members, dataDir: join(app.folder, `data-${id}`) };
    const started = spawnApp(app, ['main.js'], options);
    processes.set(id, started);
    await started.started();
  }
  const statuses = () => Promise.all(clients.map((client) => client.status(patiently)));
  const isHealthy = async () => (await statuses()).every((s) => s.health.kind === 'healthy');
  const isDeployed = async () =>
    (await statuses()).every(({ release }) => release?.active === release?.own);

  write(firstSources);
  await Promise.all(ids.map(restart));
  const payer = new Payer(connectTo(...addresses));
  await payer.pay();
  for (const { check, sources } of edits) {
    const stopLoad = startLoad(payer);
    write(sources);
    if (way === 'at once') await Promise.all(ids.map(restart));
    for (const id of way === 'rolling' ? ids : []) {
      await expect.poll(isHealthy, eventually).toBe(true);
      await restart(id);
    }
    await expect.poll(isDeployed, eventually).toBe(true);
    await check(payer.pay, payer.client);
    await stopLoad();
  }
  // Use new clients, because the others may have left their nodes during the restarts.
  for (const address of addresses) await payer.expectReceipts(connectTo(address));
}
