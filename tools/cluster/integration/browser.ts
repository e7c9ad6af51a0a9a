/** Opens the dashboard in headless Chromium, and finds its parts by their accessible names. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, expect, type TestContext } from 'vitest';

/** Only detects a hang. It is below the timeout of a test, whose error would not name the step. */
const stepTimeoutMs = 90_000;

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

  waitForBanner(title: string): Promise<void> {
    return this.page
      .getByRole('status', { name: 'Health' })
      .getByText(title, { exact: true })
      .waitFor();
  }

  /** Waits until one of the `candidates` is shown as the leader, and returns its ID. */
  async waitForLeader(candidates: readonly number[]): Promise<number> {
    const row = this.rows().filter({ has: this.page.getByText('Leader', { exact: true }) });
    const name = new RegExp(`^Member (${candidates.join('|')})\\b`);
    return Number(name.exec(await row.getByRole('rowheader', { name }).innerText())?.[1]);
  }

  /** Confirms the open dialog, and expects the action to succeed. */
  async confirm(name: string): Promise<void> {
    await this.dialog.getByRole('button', { name }).click();
    const failure = this.dialog.getByRole('alert');
    await this.button('Dismiss').or(failure).waitFor();
    expect(await failure.allInnerTexts()).toEqual([]);
    await this.button('Dismiss').click();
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
