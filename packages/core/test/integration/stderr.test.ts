/** A failure of stderr must cost the default logger only its lines. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

test('a process survives logging to a closed pipe', async () => {
  const program = fileURLToPath(new URL('../stderr-process.ts', import.meta.url));
  const child = spawn(process.execPath, [...process.execArgv, program]);
  await once(child.stderr.destroy(), 'close');
  child.stdin.end();
  expect(await Promise.all([text(child.stdout), once(child, 'exit')])).toEqual(['4\n', [0, null]]);
});
