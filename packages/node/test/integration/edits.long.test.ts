/** Ordinary edits take effect and keep the data, in development and in production. */
import { createRequire } from 'node:module';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { filesOf, spawnApp, withMain } from '@rsl/fixtures/node/app-process.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { test } from 'vitest';
import { deployEdits } from '../edits/deploy-scenario.ts';
import { connectTo, edits, firstSources, Payer } from '../edits/edits.ts';

test.each([
  ['a restart', false],
  ['kill -9', true],
])('under tsx watch, eleven edits each take effect after %s', async (_, kills) => {
  const app = new TestApp();
  const listen = `127.0.0.1:${await freePort()}`;
  app.write(filesOf(withMain(firstSources), 'ts'));
  const tsx = createRequire(import.meta.url).resolve('tsx/cli');
  const args = [tsx, 'watch', '--clear-screen=false', 'main.ts'];
  const watcher = spawnApp(app, args, { dataDir: 'data', listen });
  let [pid, previous] = [await watcher.started(), firstSources];
  const payer = new Payer(connectTo(listen));
  for (const { check, sources } of edits) {
    await payer.pay();
    if (kills) process.kill(pid, 'SIGKILL');
    const edited = Object.entries(sources).filter(([name, text]) => text !== previous[name]);
    app.write(filesOf(Object.fromEntries(edited), 'ts'));
    [pid, previous] = [await watcher.started(), sources];
    await check(payer.pay, payer.client);
    await payer.expectReceipts();
  }
});

test.each(['rolling', 'at once'] as const)('three processes get eleven edits: %s', (way) =>
  deployEdits(edits, way),
);
