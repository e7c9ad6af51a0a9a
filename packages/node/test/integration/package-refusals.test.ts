/** Tests that a refusal inside a package names it, with advice for code that cannot be edited. */
import { inspect } from 'node:util';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { type AppMachine, log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { connect, startNode } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';

/** The application imports `@acme/lib`, whose dependency `inner` evaluates `expression`. */
const filesOf = (expression: string) => ({
  'node_modules/@acme/lib/package.json': '{}',
  'node_modules/@acme/lib/index.js':
    "const inner = require('inner'); module.exports = (argument) => inner(argument);",
  'node_modules/inner/package.json': '{}',
  'node_modules/inner/index.js': `module.exports = (argument) => void (${expression});`,
});
const head = "import lib from '@acme/lib';";
const named = '(in the package inner, which @acme/lib uses)';
const offer = 'list @acme/lib under `external`';

test.each([
  'performance.now()',
  "require('os').hostname()",
  'clearTimeout(setTimeout(() => {}))',
  "[require][0]('./index.js')",
])('a package that evaluates %s is offered `external`, which works', async (expression) => {
  const [app, files] = [new TestApp(), filesOf(expression)];
  const node = await app.start(machineSource('lib()', head), files);
  const error = (await node.commands.run().catch((e) => e)) as Error & { cause: Error };
  for (const text of ['index.js:8: ', named, offer])
    for (const whole of [error.message, error.cause.stack]) expect(whole).toContain(text);
  await node.close();
  const source = machineSource('[lib()]', head, "external: ['@acme/lib'],");
  expect((await app.runOnce(source, files)).value).toEqual([undefined]);
});

test.each([
  ['crypto.randomUUID()', 'use the package in the caller'],
  ['process.exit(1)', 'makes it throw'],
])('a package that evaluates %s is not offered `external`', async (expression, advice) => {
  const node = await new TestApp().start(machineSource('lib()', head), filesOf(expression));
  const { message } = (await node.commands.run().catch((e) => e)) as Error;
  for (const text of [named, advice]) expect(message).toContain(text);
  expect(message).not.toContain(`, ${offer}`);
});

test("a refusal in the application's callback does not blame the package", async () => {
  const source = machineSource('lib(() => performance.now())', head);
  const node = await new TestApp().start(source, filesOf('argument()'));
  await expect(node.commands.run()).rejects.toThrow('between replicas; use `now` or `timeMs`');
});

test.each([
  ['top-level code', machineSource('1', `${head} lib();`)],
  ['state', machineSource('1', head, 'state: () => ({ id: lib() }),')],
])('a refusal in %s names the package', async (_, source) => {
  const start = new TestApp().start(source, filesOf('crypto.randomUUID()'));
  await expect(start).rejects.toThrow(/index\.js:\d+: .*which @acme\/lib uses\); .*in the caller/);
});

test('each kind of handler names the package, to its caller or in the log', async () => {
  const app = new TestApp();
  const files = filesOf('queueMicrotask(() => {})');
  const sourceWith = (migrations: string): string => `${head}
    import { defineMachine, timer } from '@rsl/node';
    export const machine = defineMachine({
      module: import.meta.url,
      state: () => ({}),
      timers: { fire: timer() },
      schemas: { run: { '~standard': { validate: (value) => ({ value: value && lib() }) } } },
      commands: {
        run: () => lib(),
        fire: () => lib(),
        plan: (_, __, { timers }) => void timers.after(0).fire(),
      },
      queries: { read: () => lib() },
      migrate: { ${migrations} },
    });`;
  const lines: string[] = [];
  const warn = (fields: object, message: string): void =>
    void lines.push(`${message} ${inspect(fields, { depth: 5 })}`);
  const address = `127.0.0.1:${await freePort()}`;
  async function start(migrations: string) {
    const { machine } = await app.deploy(sourceWith(migrations), files);
    const logger = { ...app.logger, warn, error: warn };
    const { dataDir } = app;
    const node = await startNode({ machine, id: 1, members: { 1: address }, dataDir, log, logger });
    onTestFinished(() => node.close());
    return node;
  }
  const expectLogged = (handler: string) =>
    expect
      .poll(() => lines.join('\n'), { timeout: patiently.timeoutMs })
      .toMatch(new RegExp(`index\\.js:\\d+: ${handler} called .*package inner.*${offer}`));
  const node = await start('');
  await node.createGroup();
  const client = connect<AppMachine>({ addresses: [address] });
  onTestFinished(() => client.close());

  await expect(client.commands.run(false, patiently)).rejects.toThrow(named);
  await expectLogged('run');
  await expect(client.commands.run(true, patiently)).rejects.toThrow(named);
  await expect(node.queries.read(0, patiently)).rejects.toThrow(named);
  await expect(client.queries.read(0, patiently)).rejects.toMatchObject({
    code: 'RSL_QUERY_FAILED',
  });
  await expectLogged('read');
  await Reflect.get(node.commands, 'plan')(undefined, patiently);
  await expectLogged('fire');
  await node.close();
  await start('2: () => lib()');
  await expectLogged('migration 2');
});
