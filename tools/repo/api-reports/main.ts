/**
 * Compares each published library's API with its checked-in api-report.txt, so that a change to
 * the public API shows in review. `--write` updates the reports instead.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packages, root } from '../packages/tarballs.ts';
import { createReport } from './report.ts';

const { values } = parseArgs({ options: { write: { type: 'boolean' } } });

for (const name of packages) {
  const folder = join(root, 'packages', name);
  const path = join(folder, 'api-report.txt');
  const report = createReport(folder);
  if (values.write) writeFileSync(path, report);
  if (existsSync(path) && readFileSync(path, 'utf8') === report) continue;
  spawnSync('diff', ['-uN', path, '-'], { input: report, stdio: ['pipe', 'inherit', 'inherit'] });
  console.error(
    `The API of @rsl/${name} differs from its report. If the change is intended, run ` +
      '`npm run check -- api --write` and add a changeset.',
  );
  process.exitCode = 1;
}
