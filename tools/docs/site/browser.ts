/** Uses the built site in Chromium: searches it, and draws every diagram in both color schemes. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium, type Page } from 'playwright-core';

/** Each query, and a page that it must find. */
const searches = { 'kill the leader': 'tutorial.html', startNode: 'api/node.html#startnode' };

export async function checkInBrowser(
  home: URL,
  withDiagrams: readonly string[],
): Promise<string[]> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const executablePath = folders.map((folder) => join(folder, 'chromium')).find(existsSync);
  if (executablePath === undefined) return ['Install chromium to check the search and diagrams.'];
  const browser = await chromium.launch({ executablePath });
  try {
    const page = await browser.newPage();
    // Only detects a hang.
    page.setDefaultTimeout(90_000);
    const problems: string[] = [];
    const report = (problem: string): void => void problems.push(`${page.url()}: ${problem}`);
    page.on('pageerror', (error) => report(error.message));
    page.on('console', (message) => {
      if (message.type() === 'error') report(message.text());
    });
    page.on('request', (request) => {
      if (!request.url().startsWith(home.origin)) report(`external request ${request.url()}`);
    });
    for (const [query, target] of Object.entries(searches)) await search(page, home, query, target);
    for (const path of withDiagrams) {
      await page.goto(new URL(path, home).href);
      for (const error of await findDiagramErrors(page)) report(error);
    }
    return problems;
  } finally {
    await browser.close();
  }
}

async function search(page: Page, home: URL, query: string, target: string): Promise<void> {
  await page.goto(home.href);
  // The button does nothing until Vue has mounted the page.
  await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined");
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill(query);
  await page.locator(`.VPLocalSearchBox a[href*="${target}"]`).first().click();
  await page.waitForURL(({ href }) => href.includes(target));
  await page.locator('.vp-doc h1').waitFor();
}

async function findDiagramErrors(page: Page): Promise<Set<string>> {
  const errors: string[] = [];
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    const theme = colorScheme === 'dark' ? 'dark' : 'default';
    const pending = page.locator(`.diagram:not([data-theme=${theme}])`);
    await pending.first().waitFor({ state: 'detached' });
    errors.push(...(await page.locator('.diagram:not(:has(svg))').allTextContents()));
  }
  return new Set(errors);
}
