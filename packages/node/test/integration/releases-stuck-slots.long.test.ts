/** The way out of a slot that never ends: the log names it, a skip, and then the fix. */
import fs from 'node:fs';
import { join } from 'node:path';
import { log, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

type Place = 'command' | 'timer' | 'sessionEnded' | 'migration';

/** Returns a machine that runs `body` in `place`, and then records that. */
const sourceOf = (place: Place | undefined, body = ''): string => `
  import { defineMachine, timer } from '@rsl/node';
  function step(state, place) {
    if (place !== '${place}') return;
    ${body}
    state.steps.push(place);
  }
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ steps: ['initial'] }),
    timers: { due: timer() },
    commands: {
      command: (state) => step(state, 'command'),
      timer: (state, _, { timers }) => timers.after(0).due(),
      due: (state) => step(state, 'timer'),
    },
    sessionEnded: (state) => step(state, 'sessionEnded'),
    ${place === 'migration' ? "migrate: { 2: (state) => step(state, 'migration') }," : ''}
    queries: { steps: (state) => state.steps },
  });`;

const main = `
  import { startNode } from '@rsl/node';
  import { machine } from './machine.js';
  const { action, skip } = JSON.parse(process.argv[2]);
  const node = await startNode({ machine, dataDir: 'data', log: ${JSON.stringify(log)}, skip });
  if (action === 'sessionEnded') await (await node.openSession()).close();
  if (action === 'command' || action === 'timer')
    await node.commands[action](undefined, { timeoutMs: ${patiently.timeoutMs} });
  const hasTimers = () => node.status().timers.some(({ pending }) => pending > 0);
  while (hasTimers()) await new Promise(setImmediate);
  const setAside = await node.setAside.list();
  if (action === 'retry') await node.setAside.retry(setAside.map(({ id }) => id));
  while (hasTimers()) await new Promise(setImmediate);
  const { failed, own } = node.status().release;
  const steps = await node.queries.steps();
  console.log(JSON.stringify({ steps, setAside: setAside.length, hasFailed: failed === own }));
  await node.close();`;

const hang = "/^(a+)+$/.test('a'.repeat(64) + '!');";
const exhaust = 'Array.from({ length: 10_000 }, () => new Array(100_000).fill(0.5));';

test.each([
  ['command', 'hangs', hang, 'command'],
  ['command', 'exhausts memory', exhaust, 'command'],
  ['timer', 'hangs', hang, 'due'],
  ['sessionEnded', 'hangs', hang, 'sessionEnded'],
  ['migration', 'hangs', hang, 'migration 2'],
] as const)('a %s that %s is named, skipped and fixed', async (place, _, body, handler) => {
  const app = new TestApp();
  const run = (options: object) =>
    app.exec('--max-old-space-size=256', 'main.js', JSON.stringify(options));
  app.write({ 'main.js': main, 'machine.js': sourceOf(undefined) });
  await run({});

  app.write({ 'machine.js': sourceOf(place, body) });
  const marker = join(app.dataDir, 'executing-slot');
  const stuck = run({ action: place });
  const ended = stuck.catch((error: unknown) => error);
  let output = '';
  stuck.child.stderr?.on('data', (text: string) => (output += text));
  try {
    if (body === exhaust) await ended;
    const expected = body === exhaust ? 'out of memory' : `in ${handler}, is still running`;
    await expect.poll(() => output, { timeout: patiently.timeoutMs }).toContain(expected);
  } finally {
    stuck.child.kill('SIGKILL');
    await ended;
  }

  const slot = Number.parseInt(fs.readFileSync(marker, 'utf8'), 10);
  // The timer hangs before the outcome of the call that has set it is recorded.
  if (place === 'timer')
    await expect(run({ skip: [slot - 1, slot] })).rejects.toThrow(`has executed slot ${slot - 1}`);
  const { stderr, stdout } = await run({ skip: [slot] });
  expect(stderr).toContain(`slot ${slot}, in ${handler}`);
  if (body === hang && place !== 'migration') expect(output).toContain(`skip: [${slot}]`);
  // A sound migration of a large state causes the same report.
  expect(/rsl warning: slot .*no time limit/.test(output)).toBe(place === 'migration');
  const setAside = place === 'timer' || place === 'sessionEnded' ? 1 : 0;
  const hasFailed = place === 'migration';
  expect(JSON.parse(stdout)).toEqual({ steps: ['initial'], setAside, hasFailed });

  // The caller tries again, after a restart without the option.
  const retry = run({ action: place });
  if (place === 'command') await expect(retry).rejects.toThrow('RSL_SLOT_SKIPPED');
  else expect(JSON.parse((await retry).stdout)).toMatchObject({ setAside: 2 * setAside });

  app.write({ 'machine.js': sourceOf(place) });
  const fixed = await run({ action: setAside > 0 ? 'retry' : place });
  const steps = setAside > 0 ? ['initial', place, place] : ['initial', place];
  expect(JSON.parse(fixed.stdout)).toMatchObject({ steps, hasFailed: false });
});
