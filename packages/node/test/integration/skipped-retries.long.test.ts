/** One skip repairs a group of three processes, although a caller retries the call that hangs. */
import { join } from 'node:path';
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, onTestFinished, test } from 'vitest';

const main = `
  import { setTimeout as sleep } from 'node:timers/promises';
  import { startNode } from '@rsl/node';
  import { machine } from './machine.js';
  const { isFixed, ...options } = JSON.parse(process.argv[2]);
  const limits = { batchBytesMax: 4096 };
  const node = await startNode({ machine, log: ${JSON.stringify(log)}, limits, ...options });
  const patiently = ${JSON.stringify(patiently)};
  const run = (text) => node.commands.run(text, patiently).catch((error) => error.code);
  // Each attempt has another argument, which fills a slot of its own.
  const attempt = (n) => run('a'.repeat(100_000) + n);
  if (options.id === 1 && options.skip === undefined) {
    await node.createGroup();
    await run('a');
    for (let n = 0; n < 4; n++) void attempt(n);
  } else if (options.id === 1) {
    // Without the fix, the command stays blocked.
    for (let n = 4; (await run('aa')) === 'RSL_SLOT_SKIPPED' && (isFixed || n < 30);) {
      void attempt(n++);
      await sleep(10);
    }
    const retry = await attempt(0);
    const values = (await node.queries.read(undefined, patiently)).filter(Boolean);
    console.log(JSON.stringify({ retry, values }));
  }`;

test.each([
  ['the same code', false],
  ['the fixed code', true],
])('the group serves again after a start with `skip` and %s', async (_, isFixed) => {
  const app = new TestApp();
  const members = (await TestGroup.create(3)).members(1, 2, 3);
  const output = { stdout: '', stderr: '' };
  const poll = (name: keyof typeof output) =>
    expect.poll(() => output[name], { timeout: patiently.timeoutMs });
  function startAll(pattern: string, options: object): () => Promise<void> {
    app.write({
      'main.js': main,
      'machine.js': machineSource(`${pattern}.test(argument) && argument`),
    });
    const runs = [1, 2, 3].map((id) =>
      app.exec('main.js', JSON.stringify({ id, members, dataDir: `data${id}`, ...options })),
    );
    const ended = Promise.allSettled(runs);
    for (const name of ['stdout', 'stderr'] as const)
      for (const { child } of runs) child[name]?.on('data', (text) => (output[name] += text));
    const killAll = async (): Promise<void> => {
      for (const { child } of runs) child.kill('SIGKILL');
      await ended;
    };
    onTestFinished(killAll);
    return killAll;
  }

  const killStuck = startAll('/^(a+)+$/', {});
  const advice = /in run, .* skip: \[(\d+)\]/;
  await poll('stderr').toMatch(advice);
  await killStuck();

  const slot = Number(advice.exec(output.stderr)?.[1]);
  const killRepaired = startAll(isFixed ? '/^a+$/' : '/^(a+)+$/', { isFixed, skip: [slot] });
  await poll('stdout').toContain('\n');
  await killRepaired();
  const retry = isFixed ? false : 'RSL_SLOT_SKIPPED';
  expect(JSON.parse(output.stdout)).toEqual({ retry, values: isFixed ? ['a', 'aa'] : ['a'] });

  // The replay fails or hangs unless it refuses the same calls.
  const rsl = packagePath('rsl', 'dist/production/main.js');
  await app.exec(rsl, 'replay', '--data', join(app.folder, 'data1'));
});
