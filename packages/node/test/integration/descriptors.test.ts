/** A node in a process that runs out of file descriptors. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('../descriptors-process.ts', import.meta.url));

test('a node recovers after its application has used up all descriptors', async ({ signal }) => {
  const { dataDir, log, members } = (await TestGroup.create(1)).options(1, [1]);
  const options = JSON.stringify({ id: 1, members, dataDir, log, isolation: 'thread' });
  const command = [process.execPath, ...process.execArgv, program, options];
  const args = ['-c', 'ulimit -n 256 && exec "$@"', 'sh', ...command];
  const { stdout } = await promisify(execFile)('sh', args, { signal });
  const failedSave = expect.stringContaining('EMFILE');
  expect(JSON.parse(stdout)).toEqual({ failedSave, isSaved: true, tags: 10 });
});
