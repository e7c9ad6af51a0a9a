/** Uses the dashboard of `npm start` in Chromium while members fail, restart and change. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { GroupOverview } from '@rsl/node/internal';
import pWaitFor from 'p-wait-for';
import { afterAll, beforeAll, expect, test, type TestContext, vi } from 'vitest';
import { waitOptions } from '../deadline.ts';
import { type LocalCluster, startCluster, stopCluster } from '../local-cluster.ts';
import { freePortRange } from '../ports.ts';
import { createPage, type DashboardPage } from './browser.ts';

const cli = fileURLToPath(
  new URL('../../../packages/cli/dist/production/main.js', import.meta.url),
);
const directory = mkdtempSync(join(tmpdir(), 'rsl-dashboard-faults-'));
/** While this file exists, a replica that is started does not become ready. */
const holdFile = join(directory, 'hold');
const port = await freePortRange(1);
const ids = [1, 2, 3];
const timeRange = /\d\d:\d\d:\d\d – \d\d:\d\d:\d\d/;
let cluster: LocalCluster;

async function start(name: string): Promise<void> {
  cluster = await startCluster(join(directory, name), () => {}, ['--dashboard-port', `${port}`]);
}

beforeAll(async () => {
  const preload = join(directory, 'hold.mjs');
  writeFileSync(
    preload,
    `import { existsSync } from 'node:fs';
    while (existsSync(${JSON.stringify(holdFile)})) await new Promise((r) => setTimeout(r, 50));`,
  );
  vi.stubEnv('NODE_OPTIONS', `--import=${pathToFileURL(preload).href}`);
  await start('first');
  vi.unstubAllEnvs();
});
afterAll(async () => {
  await stopCluster(cluster);
  rmSync(directory, { recursive: true, force: true });
});

async function act(name: 'kill' | 'restart', members: readonly number[]): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const send = async (id: number) => {
    const init = { method: 'POST', headers, body: JSON.stringify({ id }) };
    expect((await fetch(`${cluster.dashboardUrl}demo/${name}`, init)).status).toBe(200);
  };
  await Promise.all(members.map(send));
}

async function fetchOverview(): Promise<GroupOverview | undefined> {
  const response = await fetch(`${cluster.dashboardUrl}api/dashboard`);
  return ((await response.json()) as { overview?: GroupOverview }).overview;
}

async function open(context: TestContext): Promise<DashboardPage> {
  const ui = await createPage(context);
  await ui.page.setViewportSize({ width: 1280, height: 800 });
  await ui.page.goto(cluster.dashboardUrl);
  await ui.waitForBanner('Healthy');
  return ui;
}

const addressOf = (ui: DashboardPage, id: number): Promise<string> =>
  ui.rows(id).getByRole('rowheader').getByText('127.0.0.1').innerText();

const eventOf = (ui: DashboardPage, text: string | RegExp) =>
  ui.panel('Timeline').getByRole('listitem').filter({ hasText: text }).first();

test('five members, their controls and the curves fit 1280 × 800', async (context) => {
  const ui = await open(context);
  const response = await fetch(`${cluster.dashboardUrl}api/dashboard`);
  const data = (await response.json()) as { overview: GroupOverview };
  const [member] = data.overview.members;
  const members = [1, 2, 3, 4, 5].map((id) => {
    return { ...member, id, release: 'a'.repeat(16), applicationVersion: id === 2 ? 8 : 7 };
  });
  const replicas = members.map(({ id }) => ({ id, state: 'running' }));
  const health = { kind: 'healthy', failuresTolerated: 2, message: 'The group works.' };
  const json = { ...data, overview: { ...data.overview, health, members }, demo: { replicas } };
  await ui.page.route('**/api/dashboard', (route) => route.fulfill({ json }));
  await ui.rows(2).locator('mark').waitFor();
  expect(await ui.page.locator('mark').allInnerTexts()).toEqual([' application 8']);
  expect((await ui.rows(2).boundingBox())?.height).toBeLessThan(60);
  const { y = NaN, height = NaN } = (await ui.panel('Batch size').boundingBox()) ?? {};
  expect(y + height).toBeLessThanOrEqual(800);
  await ui.expectAccessible();
});

test('a toast covers no button, and leaves by itself', async (context) => {
  const ui = await open(context);
  await ui.page.clock.install();
  await ui.page.reload();
  await ui.button('Save snapshot').click();
  // With its clock paused, the page keeps the toast however slow this machine is.
  await ui.hide();
  await ui.page.clock.pauseAt(Date.now() + 3_600_000);
  await ui.dialog.getByRole('button', { name: 'Save snapshot' }).click();
  await ui.button('Dismiss').waitFor();
  for (const height of [800, 400]) {
    await ui.page.setViewportSize({ width: 1280, height });
    expect(await ui.listButtonsUnderToast()).toEqual([]);
  }
  const hasLeft = async (): Promise<boolean> => {
    await ui.page.clock.runFor(5_000);
    return (await ui.button('Dismiss').count()) === 0;
  };
  await pWaitFor(hasLeft, waitOptions('the toast to leave'));
});

test('adding a member that exists says so', async (context) => {
  const ui = await open(context);
  const address = await addressOf(ui, 2);
  await ui.button('Add member').click();
  await ui.dialog.getByLabel('ID', { exact: true }).fill('2');
  await ui.dialog.getByLabel('Peer address').fill(address);
  expect(await ui.confirm('Add member')).toContain('Member 2 is a member already');
});

test('a failover in a hidden tab gets the time range of the gap', async (context) => {
  const ui = await open(context);
  const first = await ui.waitForLeader(ids);
  await ui.hide();
  await act('kill', [first]);
  const hasNewLeader = async () => ((await fetchOverview())?.leader ?? first) !== first;
  await pWaitFor(hasNewLeader, waitOptions('a new leader'));
  await ui.show();
  expect(await eventOf(ui, 'the page was hidden').innerText()).toMatch(timeRange);
  expect(await eventOf(ui, `Member ${first} became unreachable`).innerText()).toMatch(timeRange);
  await act('restart', [first]);
});

test('a lost quorum gets advice, and no action that needs a quorum', async (context) => {
  const ui = await open(context);
  const address = await addressOf(ui, 1);
  await ui.button('Remove member 2').click();
  await act('kill', [2, 3]);
  await ui.dialog.getByText('not possible while the group is unavailable').waitFor();
  expect(await ui.button('Remove member').isDisabled()).toBe(true);
  await ui.page.reload();
  const advice =
    /The quorum is lost\. Start at least 1 of members 2, 3 .* docs\/guide\/backup\.md#/;
  await ui.banner.getByText(advice).waitFor();
  await eventOf(ui, 'unavailable').waitFor();
  const offered = ui.panel('Members').getByRole('button', { disabled: false });
  expect(await offered.allInnerTexts()).toEqual(['Save snapshot']);
  const args = [cli, 'status', '--address', address, '--timeout', '90'];
  const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringMatching(advice) });
  await act('restart', [2, 3]);
});

test('a member cannot be killed by a second click while it starts', async (context) => {
  const ui = await open(context);
  const posts: string[] = [];
  ui.page.on('request', (request) => {
    if (request.method() === 'POST') posts.push(new URL(request.url()).pathname);
  });
  await ui.button('Kill member 3').click();
  writeFileSync(holdFile, '');
  context.onTestFinished(() => rmSync(holdFile, { force: true }));
  await ui.button('Restart member 3').click();
  const button = ui.panel('Local demo').getByRole('button', { name: 'member 3' });
  await button.click({ force: true });
  await ui.button('Starting member 3').click({ force: true });
  await ui.page.reload();
  await ui.button('Starting member 3').click({ force: true });
  expect(await button.isDisabled()).toBe(true);
  rmSync(holdFile);
  await ui.button('Kill member 3').click({ trial: true });
  expect(posts).toEqual(['/demo/kill', '/demo/restart']);
});

test('a transfer, a removal and an addition show no outage', async (context) => {
  const ui = await open(context);
  // The page polls once a second, and so would miss most short outages.
  const kinds = new Set<string | undefined>();
  let slowestMs = 0;
  let isDone = false;
  const sample = async (): Promise<boolean> => {
    const startMs = performance.now();
    kinds.add((await fetchOverview())?.health.kind);
    slowestMs = Math.max(slowestMs, performance.now() - startMs);
    return isDone;
  };
  const sampling = pWaitFor(sample);
  context.onTestFinished(() => void (isDone = true));

  // The page's own member becomes the leader if it is not, and is then removed.
  const { leader, self = 0 } = (await fetchOverview()) ?? {};
  const other = (self % 3) + 1;
  for (const id of leader === self ? [other, self] : [self]) {
    await ui.button(`Make leader: member ${id}`).click();
    await ui.confirm('Transfer leadership');
    await ui.waitForLeader([id]);
  }
  const address = await addressOf(ui, self);
  await ui.button(`Remove member ${self}`).click();
  expect(await ui.confirm('Remove member')).toContain(`Member ${self} was removed`);
  await ui.page.getByText('2 of 2', { exact: true }).waitFor();
  await ui.button(`Restart member ${self}`).click();
  await ui.button(`Kill member ${self}`).waitFor();
  await ui.button('Add member').click();
  await ui.dialog.getByLabel('ID', { exact: true }).fill(`${self}`);
  await ui.dialog.getByLabel('Peer address').fill(address);
  expect(await ui.confirm('Add member')).toContain(`Member ${self} was added`);
  await ui.page.getByText('3 of 3', { exact: true }).waitFor();
  isDone = true;
  await sampling;

  // A busy machine can cause a true outage. A member looks for two seconds before it reports one.
  const hasShownOutage =
    kinds.has('unavailable') ||
    (await ui.listTexts('Health')).some((text) => text.startsWith('Unavailable'));
  const longestMs = Math.max(slowestMs, await ui.slowestPollMs());
  expect(hasShownOutage && longestMs < 2_000).toBe(false);
});

test('the timeline marks an outage of all members, and a new group clears it', async (context) => {
  const ui = await open(context);
  await act('kill', ids);
  await eventOf(ui, 'No data since this time').waitFor();
  await ui.banner.getByText('No member is running').waitFor();
  await act('restart', ids);
  await ui.waitForBanner('Healthy');
  const gap = eventOf(ui, 'could not reach the group');
  expect(await gap.innerText()).toMatch(timeRange);

  await stopCluster(cluster);
  await ui.waitForBanner('Stale data');
  await start('second');
  await gap.waitFor({ state: 'hidden' });
  expect(await ui.panel('Timeline').innerText()).not.toMatch(/restarted|reach/);
});
