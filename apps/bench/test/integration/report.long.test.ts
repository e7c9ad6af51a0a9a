/** Opens the `--html` report in a headless browser. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { quickRunFlags, runBenchForJson } from './program.ts';

const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), 'rsl-report-'));
afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

/** Returns the DOM after the page's scripts have run, and their console messages. */
async function renderPage(file: string): Promise<{ page: string; messages: string[] }> {
  const profile = `--user-data-dir=${join(folder, 'profile')}`;
  const headless = ['--headless', '--no-sandbox', '--disable-gpu', profile];
  const args = [...headless, '--enable-logging=stderr', '--dump-dom', `file://${file}`];
  const { stdout, stderr } = await run('chromium', args);
  return { page: stdout, messages: stderr.split('\n').filter((line) => /CONSOLE/.test(line)) };
}

test('the report is self-contained and draws four charts', async (context) => {
  const browser = await run('chromium', ['--version']).catch(() => undefined);
  if (browser === undefined) context.skip('chromium is not installed');
  const file = join(folder, 'report.html');
  const singleRun = [...quickRunFlags, '--runs', '1', '--store', 'memory'];
  const flags = ['--in-flight', '64', '--curve', '1,16', '--html', file];
  const summary = (await runBenchForJson(...singleRun, ...flags)) as { commandsPerSecond: number };
  const { messages, page } = await renderPage(file);
  expect(messages).toEqual([]);
  for (const chart of ['curve', 'percentiles', 'timeline']) {
    expect(page).toMatch(new RegExp(`<div id="${chart}"><div[^>]*class="uplot`));
  }
  expect(page).toMatch(/<div id="stages"><svg[^]*>admission and batching</);
  expect(page).toContain(`${summary.commandsPerSecond.toLocaleString('en')} commands/s`);
  // The page loads no external resources.
  expect(page).not.toMatch(/(src|href)=/);
}, 120_000);
