/** The way out of a slot that never ends: the next start names it, a skip, and then the fix. */
import { once } from 'node:events';
import fs from 'node:fs';
import { join } from 'node:path';
import { log, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

type Place = 'command' | 'timer' | 'sessionEnded' | 'migration';

/** Returns a machine that runs `body` in `place`, and then records that. */
const sourceOf = (place: Place | undefined, body = ''): string => `
  import { writeSync } from 'node:fs';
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
  if (action === 'command' || action === 'timer') await node.commands[action]();
  const setAside = await node.setAside.list();
  if (action === 'retry') await node.setAside.retry(setAside.map(({ id }) => id));
  while (node.status().timers.some(({ pending }) => pending > 0)) await new Promise(setImmediate);
  const { failed, own } = node.status().release;
  const steps = await node.queries.steps();
  console.log(JSON.stringify({ steps, setAside: setAside.length, hasFailed: failed === own }));
  await node.close();`;

const hang = "writeSync(1, 'stuck'); for (;;);";
const exhaust = "writeSync(1, 'stuck'); for (const all = []; ; ) all.push({ all });";

test.each([
  ['command', 'hangs', hang],
  ['command', 'exhausts memory', exhaust],
  ['timer', 'hangs', hang],
  ['sessionEnded', 'hangs', hang],
  ['migration', 'hangs', hang],
] as const)('a %s that %s is named, skipped and fixed', async (place, _, body) => {
  const app = new TestApp();
  const run = (options: object) =>
    app.exec('--max-old-space-size=256', 'main.js', JSON.stringify(options));
  app.write({ 'main.js': main, 'machine.js': sourceOf(undefined) });
  await run({});

  app.write({ 'machine.js': sourceOf(place, body) });
  const marker = join(app.dataDir, 'executing-slot');
  const stuck = run({ action: place });
  const ended = stuck.catch((error: unknown) => error);
  try {
    await Promise.race([once(stuck.child.stdout as never, 'data'), ended]);
    if (body === exhaust) await ended;
    const readMarker = () => fs.readFileSync(marker, 'utf8');
    await expect.poll(readMarker, { timeout: patiently.timeoutMs }).toMatch(/^(\d+) \1\n$/);
  } finally {
    stuck.child.kill('SIGKILL');
    expect(await ended).toMatchObject({ stdout: 'stuck' });
  }

  const slot = Number.parseInt(fs.readFileSync(marker, 'utf8'), 10);
  const { stderr, stdout } = await run({ skip: [slot] });
  expect(stderr).toContain(`every member with skip: [${slot}]`);
  const setAside = place === 'timer' || place === 'sessionEnded' ? 1 : 0;
  const hasFailed = place === 'migration';
  expect(JSON.parse(stdout)).toEqual({ steps: ['initial'], setAside, hasFailed });

  app.write({ 'machine.js': sourceOf(place) });
  const fixed = await run({ action: setAside > 0 ? 'retry' : place });
  expect(JSON.parse(fixed.stdout)).toMatchObject({ steps: ['initial', place], hasFailed: false });
});
