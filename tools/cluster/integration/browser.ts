/** Opens the dashboard in headless Chromium, and finds its parts by their accessible names. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, expect, type TestContext } from 'vitest';

/** Only detects a hang. It is below the timeout of a test, whose error would not name the step. */
const stepTimeoutMs = 90_000;

/** Keeps each text that the banner or the toast has had, since a test may look too late. */
const recordStatusTexts = `
  window.statusTexts = { Health: [], Result: [] };
  new MutationObserver(() => {
    for (const [name, texts] of Object.entries(statusTexts)) {
      const text = document.querySelector('[role=status][aria-label=' + name + ']')?.textContent;
      if (text && text !== texts.at(-1)) texts.push(text);
    }
  }).observe(document, { characterData: true, childList: true, subtree: true });`;

let browser: Browser | undefined;
afterAll(() => browser?.close());

/** Returns a blank page that is closed after the test. Skips the test if Chromium is missing. */
export async function createPage(context: TestContext): Promise<DashboardPage> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const executablePath = folders.map((folder) => join(folder, 'chromium')).find(existsSync);
  if (executablePath === undefined) return context.skip('chromium is not installed');
  browser ??= await chromium.launch({ executablePath });
  const page = await browser.newPage();
  page.setDefaultTimeout(stepTimeoutMs);
  await page.addInitScript(recordStatusTexts);
  context.onTestFinished(() => page.close());
  return new DashboardPage(page);
}

export class DashboardPage {
  readonly page: Page;
  /** Console errors, which include failed requests and CSP violations, and uncaught exceptions. */
  readonly errors: string[] = [];

  constructor(page: Page) {
    this.page = page;
    page.on('pageerror', (error) => this.errors.push(error.message));
    page.on('console', (message) => {
      if (message.type() === 'error') this.errors.push(message.text());
    });
  }

  panel(name: string): Locator {
    return this.page.getByRole('region', { name, exact: true });
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog');
  }

  /** The row of one member, or the rows of all. */
  rows(id?: number): Locator {
    const name = new RegExp(`^Member ${id ?? '\\d+'}\\b`);
    return this.page.getByRole('row').filter({ has: this.page.getByRole('rowheader', { name }) });
  }

  get banner(): Locator {
    return this.page.getByRole('status', { name: 'Health' });
  }

  waitForBanner(title: string): Promise<void> {
    return this.banner.getByText(title, { exact: true }).waitFor();
  }

  /** The texts that the banner (`Health`) or the toast (`Result`) has had since the page loaded. */
  listTexts(name: 'Health' | 'Result'): Promise<string[]> {
    return this.page.evaluate(`statusTexts.${name}`);
  }

  slowestPollMs(): Promise<number> {
    return this.page.evaluate(`Math.max(...performance.getEntriesByType('resource')
      .filter(({ name }) => name.endsWith('api/dashboard')).map(({ duration }) => duration))`);
  }

  listButtonsUnderToast(): Promise<string[]> {
    return this.page.evaluate(`(() => {
      const a = document.querySelector('[aria-label=Result]').getBoundingClientRect();
      const overlaps = (b) =>
        a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      return [...document.querySelectorAll('button:not([aria-label=Result] *)')]
        .filter((button) => overlaps(button.getBoundingClientRect()))
        .map((button) => button.textContent);
    })()`);
  }

  /** Resolves once the page has noticed. Headless Chromium never hides a page by itself. */
  async hide(): Promise<void> {
    await this.page.evaluate(`new Promise((resolve) => Object.defineProperty(document, 'hidden', {
      configurable: true,
      get: () => (resolve(), true),
    }))`);
  }

  async show(): Promise<void> {
    await this.page.evaluate(`delete document.hidden;
      document.dispatchEvent(new Event('visibilitychange', { bubbles: true }))`);
  }

  /** Waits until one of the `candidates` is shown as the leader, and returns its ID. */
  async waitForLeader(candidates: readonly number[]): Promise<number> {
    const row = this.rows().filter({ has: this.page.getByText('Leader', { exact: true }) });
    const name = new RegExp(`^Member (${candidates.join('|')})\\b`);
    return Number(name.exec(await row.getByRole('rowheader', { name }).innerText())?.[1]);
  }

  /** Confirms the open dialog, expects the action to succeed, and returns the toast's text. */
  async confirm(name: string): Promise<string | undefined> {
    await this.page.evaluate('statusTexts.Result = []');
    await this.dialog.getByRole('button', { name }).click();
    const failure = this.dialog.getByRole('alert');
    const hasEnded = async (): Promise<boolean> =>
      (await this.listTexts('Result')).length + (await failure.count()) > 0;
    await expect.poll(hasEnded, { timeout: stepTimeoutMs }).toBe(true);
    expect(await failure.allInnerTexts()).toEqual([]);
    return (await this.listTexts('Result')).at(-1);
  }

  async expectAccessible(): Promise<void> {
    await this.page.evaluate(axe.source);
    const violations = await this.page.evaluate<axe.Result[]>(
      'axe.run().then((r) => r.violations)',
    );
    expect(
      violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
    ).toEqual([]);
  }

  async expectToFitPhone(): Promise<void> {
    await this.page.setViewportSize({ width: 360, height: 740 });
    expect(await this.page.evaluate('document.documentElement.scrollWidth')).toBe(360);
  }
}
