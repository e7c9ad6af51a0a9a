/** Tests the globals of Node through which a handler could reach its own process or host. */
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

const head = `
  import { processors } from 'pool';
  const uses = {
    absent: () => [typeof sessionStorage, typeof localStorage, typeof navigator.locks],
    allowed: () => [processors, navigator.userAgent],
    processors: () => navigator.hardwareConcurrency,
    disposal: () => void new AsyncDisposableStack().disposeAsync(),
    execve: () => process.execve(),
  };`;

test('a command gets nothing from them that differs between replicas', async () => {
  const app = new TestApp();
  app.write({
    'node_modules/pool/package.json': '{ "name": "pool", "version": "1.0.0", "type": "module" }',
    'node_modules/pool/index.js': 'export const processors = navigator.hardwareConcurrency;',
  });
  const { commands } = await app.start(machineSource('uses[argument]()', head));
  expect.soft(await commands.run('absent')).toEqual(['undefined', 'undefined', 'undefined']);
  expect.soft(await commands.run('allowed')).toEqual([1, navigator.userAgent]);
  for (const [name, text] of [
    ['processors', 'read navigator.hardwareConcurrency, which differs between replicas'],
    ['disposal', 'called AsyncDisposableStack.disposeAsync()'],
    ['execve', 'called process.execve()'],
  ])
    await expect.soft(commands.run(name)).rejects.toThrow(text);
});

test('top-level code cannot count the processors', async () => {
  const source = machineSource('count', 'const count = navigator.hardwareConcurrency;');
  await expect(new TestApp().start(source)).rejects.toThrow('navigator.hardwareConcurrency');
});
