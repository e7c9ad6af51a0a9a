// The page with charts, in a browser.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { runBenchForJson, quickRunFlags } from './program.ts';

const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), 'rsl-report-'));
afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

/** The page as it is once its scripts have run, and what they complained about. */
async function opened(file: string): Promise<{ page: string; complaints: string[] }> {
  const profile = `--user-data-dir=${join(folder, 'profile')}`;
  const quiet = ['--headless', '--no-sandbox', '--disable-gpu', profile];
  const args = [...quiet, '--enable-logging=stderr', '--dump-dom', `file://${file}`];
  const { stdout, stderr } = await run('chromium', args);
  return { page: stdout, complaints: stderr.split('\n').filter((line) => /CONSOLE/.test(line)) };
}

test('a page of its own shows the measurement in three charts', async (context) => {
  const browser = await run('chromium', ['--version']).catch(() => undefined);
  if (browser === undefined) context.skip('there is no chromium to open the page in');
  const file = join(folder, 'report.html');
  const once = [...quickRunFlags, '--runs', '1', '--store', 'memory'];
  const wanted = ['--in-flight', '64', '--curve', '1,16', '--html', file];
  const summary = (await runBenchForJson(...once, ...wanted)) as { commandsPerSecond: number };
  const { complaints, page } = await opened(file);
  expect(complaints).toEqual([]);
  for (const chart of ['curve', 'percentiles', 'timeline']) {
    expect(page).toMatch(new RegExp(`<div id="${chart}"><div[^>]*class="uplot`));
  }
  expect(page).toContain(`${summary.commandsPerSecond.toLocaleString('en')} commands/s`);
  // Nothing is fetched from anywhere.
  expect(page).not.toMatch(/(src|href)=/);
}, 120_000);
