/** A log on persistent memory is refused unchanged if it is foreign. */
import fs from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { expect, test } from 'vitest';
import type { Start } from '../../foreign/steps.ts';
import { expectDone, expectRefused, Workspace, write } from '../../foreign/table.ts';

const workspace = new Workspace();

/** Creates a log, and returns a step that starts its node with an empty data directory. */
async function createLog(): Promise<[directory: string, step: Start & { nvm: string }]> {
  const directory = workspace.newDirectory();
  const [address, nvm] = [`127.0.0.1:${await freePort()}`, join(directory, 'log.nvm')];
  const step = { kind: 'node', address, nvm } as const;
  await expectDone({ ...step, dataDir: workspace.newDirectory() });
  write(directory, `log.nvm.${'0'.repeat(36)}.new`);
  return [directory, { ...step, dataDir: workspace.newDirectory() }];
}

test.each([
  ["another member's", { id: 2 }, /replica 1, not 2; give each replica its own file/],
  ["another group's", { group: 'other' }, /not "other"; give each replica its own file/],
])('%s log is refused', async (_, other, error) => {
  const [directory, step] = await createLog();
  await expectRefused(directory, { ...step, ...other }, error);
  await expectDone({ ...step, ...other, nvm: join(directory, 'own.nvm') });
});

test("another program's file is refused", async () => {
  const [directory, step] = await createLog();
  write(directory, 'log.nvm', 'Other data. '.repeat(500_000));
  await expectRefused(directory, step, /not an @rsl\/log-nvm file.*pass the path of a new one/);
  await expectDone({ ...step, nvm: join(directory, 'own.nvm') });
});

test('a copy is refused until the operator says that it has moved', async () => {
  const [directory, step] = await createLog();
  const nvm = join(directory, 'copy.nvm');
  fs.copyFileSync(step.nvm, nvm);
  await expectRefused(directory, { ...step, nvm }, /is a copy.*moved: true/);
  await expectDone({ ...step, nvm, moved: true });
  await expectDone({ ...step, nvm });
});

test('a log that root has left is refused', async () => {
  const [directory, step] = await createLog();
  const dataDir = join(directory, 'data');
  await workspace.expectRepairedAfterRoot(directory, 'log.nvm', { ...step, dataDir });
  expect(fs.existsSync(dataDir)).toBe(true);
});
