/** Tests that taking a lock has no effect on the rest of the process. */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { lockDirectory } from './directory-lock.ts';

test('Node still resolves symbolic links after a lock is taken, as `import` needs', async () => {
  const directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rsl-lock-')));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  fs.mkdirSync(join(directory, 'target'));
  fs.symlinkSync('target', join(directory, 'link'));
  for (const name of ['first.js', 'second.js'])
    fs.writeFileSync(join(directory, 'target', name), '');
  const { resolve } = createRequire(join(directory, 'main.js'));
  // An earlier test in this process may have left Node in the faulty state. A stat resets that.
  fs.statSync(directory);
  resolve('./target/first.js');

  const lock = await lockDirectory(directory);
  const resolved = resolve('./link/second.js');
  await lock.release();

  expect(resolved).toBe(join(directory, 'target', 'second.js'));
});
