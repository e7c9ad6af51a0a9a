/** Ordinary edits take effect and keep the data, in development and in production. */
import { createRequire } from 'node:module';
import { test } from 'vitest';
import { connectTo, filesOf, spawnApp, withMain } from '../edits/app-process.ts';
import { deployEdits } from '../edits/deploy-scenario.ts';
import { edits, firstSources, Payer } from '../edits/edits.ts';
import { TestApp } from '../test-app.ts';
import { freePort } from '../test-group.ts';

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
